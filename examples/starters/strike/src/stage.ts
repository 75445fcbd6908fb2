/** The picture: sky, light, the level, the camera in a soldier's eyes, and the gun in its hands. */
import {
  BufferAttribute,
  Color,
  DirectionalLight,
  Fog,
  HemisphereLight,
  Mesh,
  MeshBasicMaterial,
  PerspectiveCamera,
  Scene,
  SphereGeometry,
  Vector3,
  WebGLRenderer,
} from 'three'
import arenaUrl from '../level/arena.glb?url'
import { type Aim, eyesOf, type Place } from './game.ts'
import { loadGltf } from './load-gltf.ts'
import { Gun, type SeenSoldier } from './models.ts'

const [HAZE, ZENITH] = ['#fbe6cf', '#3f93ea']

export class Stage {
  readonly scene = new Scene()
  readonly camera = new PerspectiveCamera(70, 1, 0.1, 500)
  shotMs = Number.NEGATIVE_INFINITY
  readonly #renderer: WebGLRenderer
  /** The gun is drawn after the world, so it never sinks into a wall. */
  readonly #hands = new Scene()
  readonly #holder = this.camera.clone()
  readonly #gun = new Gun()
  #stride = 0
  #fallen = 0

  constructor(canvas: HTMLCanvasElement) {
    this.#renderer = new WebGLRenderer({ canvas, antialias: devicePixelRatio < 2, powerPreference: 'high-performance' })
    this.#renderer.autoClear = false
    // Only the level casts shadows, so they are drawn once.
    Object.assign(this.#renderer.shadowMap, { enabled: true, autoUpdate: false })
    this.scene.fog = new Fog(HAZE, 30, 210)
    this.scene.add(sky(), ...lights(true))
    this.#hands.add(this.#holder.add(this.#gun), ...lights(false))
    const fillPage = () => {
      this.#renderer.setPixelRatio(Math.min(devicePixelRatio, 2))
      this.#renderer.setSize(innerWidth, innerHeight, false)
      this.camera.aspect = innerWidth / innerHeight
      // Upright phones see less to the sides, so they get a wider lens.
      this.camera.fov = this.camera.aspect < 1 ? 95 : 70
      this.camera.updateProjectionMatrix()
    }
    addEventListener('resize', fillPage)
    fillPage()
  }

  async loadLevel(): Promise<void> {
    const { scene } = await loadGltf(arenaUrl)
    scene.traverse((object) => {
      object.castShadow = true
      object.receiveShadow = true
    })
    this.scene.add(scene)
    this.#renderer.shadowMap.needsUpdate = true
  }

  /** Puts the camera into a soldier's eyes. Returns true when a foot touches the ground. */
  lookFrom(me: SeenSoldier, { yaw, pitch }: Aim, nowMs: number, seconds: number): boolean {
    this.#fallen = me.health > 0 ? 0 : Math.min(1, this.#fallen + 3 * seconds)
    this.camera.position.copy(eyesOf(me)).y -= this.#fallen * (me.height - 0.6)
    this.camera.rotation.set(pitch, yaw, 0.5 * this.#fallen, 'YXZ')
    this.camera.updateMatrixWorld()
    this.#holder.copy(this.camera, false)

    // Only the gun sways and kicks. The camera stays true, because shots go where it looks.
    const before = this.#stride
    const pace = me.grounded ? Math.hypot(me.vx, me.vz) : 0
    this.#stride += 1.1 * pace * seconds
    const sway = 0.0015 * pace
    const kick = Math.exp((this.shotMs - nowMs) / 60)
    const side = Math.min(0.27, 0.2 * this.camera.aspect)
    this.#gun.position.set(
      side + sway * Math.sin(this.#stride),
      -0.24 + sway * Math.cos(2 * this.#stride),
      -0.56 + 0.05 * kick,
    )
    this.#gun.rotation.set(0.02 + 0.05 * kick, 0.04, 0)
    this.#gun.visible = me.health > 0
    this.#gun.show(me, nowMs - this.shotMs)
    return Math.floor(before / Math.PI) !== Math.floor(this.#stride / Math.PI)
  }

  get muzzle(): Place {
    return this.#gun.muzzle
  }

  /** Where on the screen a point is, as a value for the style `translate`. Undefined if it is behind the camera. */
  onScreen({ x, y, z }: Place): string | undefined {
    const point = new Vector3(x, y, z).project(this.camera)
    return point.z > 1 ? undefined : `${((point.x + 1) / 2) * innerWidth}px ${((1 - point.y) / 2) * innerHeight}px`
  }

  draw(): void {
    this.#renderer.clear()
    this.#renderer.render(this.scene, this.camera)
    this.#renderer.clearDepth()
    this.#renderer.render(this.#hands, this.camera)
  }
}

function lights(castShadow: boolean) {
  const sun = new DirectionalLight('#ffe9c0', 1.9)
  sun.position.set(-22, 48, 30)
  sun.castShadow = castShadow
  sun.shadow.mapSize.set(2048, 2048)
  sun.shadow.normalBias = 0.08
  sun.shadow.radius = 2
  Object.assign(sun.shadow.camera, { left: -40, right: 40, top: 36, bottom: -36, near: 10, far: 120 })
  return [sun, new HemisphereLight('#cfe0ff', '#fff0d6', 2.3)]
}

function sky(): Mesh {
  const dome = new SphereGeometry(300, 16, 32)
  const points = dome.getAttribute('position')
  const colours = Array.from({ length: points.count }, (_, n) => {
    const height = Math.max(0, points.getY(n) / 300)
    return [...new Color(HAZE).lerp(new Color(ZENITH), 1 - (1 - height) ** 5)]
  })
  dome.setAttribute('color', new BufferAttribute(new Float32Array(colours.flat()), 3))
  return new Mesh(dome.scale(-1, 1, 1), new MeshBasicMaterial({ vertexColors: true, fog: false }))
}
