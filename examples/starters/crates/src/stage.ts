/** The picture: renderer, light, and a camera that follows one player and always looks along -z. */
import {
  Color,
  DirectionalLight,
  HemisphereLight,
  PerspectiveCamera,
  Plane,
  Raycaster,
  Scene,
  Vector2,
  Vector3,
  type Vector3Like,
  WebGLRenderer,
} from 'three'
import { yardModel } from './models.ts'

const GRASS = '#86c765'
const GROUND = new Plane(new Vector3(0, 1, 0), -0.75)

export class Stage {
  readonly scene = new Scene()
  readonly #renderer: WebGLRenderer
  readonly #camera = new PerspectiveCamera(30, 1, 5, 150)
  readonly #focus = new Vector3()
  readonly #point = new Vector3()
  readonly #ray = new Raycaster()

  constructor(canvas: HTMLCanvasElement) {
    this.#renderer = new WebGLRenderer({ canvas, antialias: devicePixelRatio < 2, powerPreference: 'high-performance' })
    this.#renderer.shadowMap.enabled = true
    const sun = new DirectionalLight('#fff3d6', 2)
    sun.position.set(-17, 24, 9)
    sun.castShadow = true
    sun.shadow.mapSize.set(1024, 1024)
    sun.shadow.normalBias = 0.06
    Object.assign(sun.shadow.camera, { left: -20, right: 20, top: 20, bottom: -20, near: 5, far: 60 })
    this.scene.background = new Color(GRASS)
    this.scene.add(yardModel(), sun, new HemisphereLight('#dff0ff', '#c9b48a', 1.5))
    const fillPage = () => {
      this.#renderer.setPixelRatio(Math.min(devicePixelRatio, 2))
      this.#renderer.setSize(innerWidth, innerHeight, false)
      this.#camera.aspect = innerWidth / innerHeight
      // Upright phones see less to the sides, so they get a wider lens.
      this.#camera.fov = this.#camera.aspect < 1 ? 46 : 30
      this.#camera.updateProjectionMatrix()
    }
    addEventListener('resize', fillPage)
    fillPage()
  }

  follow({ x, z }: Vector3Like, seconds: number): void {
    // A wide screen shows most of the yard, so its camera moves less.
    const share = this.#camera.aspect < 1 ? 0.9 : 0.25
    this.#focus.lerp(this.#point.set(x * share, 2.5, z * 0.4), 1 - Math.exp(-5 * seconds))
    this.#camera.position.copy(this.#focus).add(this.#point.set(0, 19, 31))
    this.#camera.lookAt(this.#focus)
    this.#camera.updateMatrixWorld()
  }

  /** Where on the screen a point is, as a value for the style `translate`. */
  onScreen(x: number, y: number, z: number): string {
    const point = this.#point.set(x, y, z).project(this.#camera)
    return `${((point.x + 1) / 2) * innerWidth}px ${((1 - point.y) / 2) * innerHeight}px`
  }

  /** The place in the yard under a pixel. The result's `y` is the world's `z`, as `aimFrom` wants it. */
  readonly toWorld = ({ x, y }: { x: number; y: number }) => {
    this.#ray.setFromCamera(new Vector2((2 * x) / innerWidth - 1, 1 - (2 * y) / innerHeight), this.#camera)
    const point = this.#ray.ray.intersectPlane(GROUND, this.#point) ?? this.#ray.ray.at(100, this.#point)
    return { x: point.x, y: point.z }
  }

  draw(): void {
    this.#renderer.render(this.scene, this.#camera)
  }
}
