/** The picture: renderer, light, and a camera that chases one car. */
import {
  Color,
  DirectionalLight,
  Fog,
  HemisphereLight,
  PCFShadowMap,
  PerspectiveCamera,
  Scene,
  Vector3,
  WebGLRenderer,
} from 'three'
import type { Car } from './car-model.ts'
import { heightAt, scenery } from './scenery.ts'

const SKY = '#a9e1f7'

export class Stage {
  readonly scene = new Scene()
  readonly #renderer: WebGLRenderer
  readonly #camera = new PerspectiveCamera(60, 1, 1, 700)
  readonly #sun = new DirectionalLight('#fff3d6', 2.6)
  readonly #point = new Vector3()
  #direction = 0
  #speed = 0

  constructor(canvas: HTMLCanvasElement) {
    this.#renderer = new WebGLRenderer({ canvas, antialias: devicePixelRatio < 2, powerPreference: 'high-performance' })
    this.#renderer.shadowMap.enabled = true
    this.#renderer.shadowMap.type = PCFShadowMap
    this.scene.background = new Color(SKY)
    this.scene.fog = new Fog(SKY, 120, 420)
    this.#sun.castShadow = true
    this.#sun.shadow.mapSize.set(1024, 1024)
    Object.assign(this.#sun.shadow.camera, { left: -45, right: 45, top: 45, bottom: -45, near: 10, far: 200 })
    this.#sun.shadow.normalBias = 0.15
    this.scene.add(scenery(), this.#sun, this.#sun.target, new HemisphereLight('#dff4ff', '#8fae70', 1.7))
    const fillPage = () => {
      this.#renderer.setPixelRatio(Math.min(devicePixelRatio, 2))
      this.#renderer.setSize(innerWidth, innerHeight, false)
      this.#camera.aspect = innerWidth / innerHeight
    }
    addEventListener('resize', fillPage)
    fillPage()
  }

  /** Moves the camera behind a car. It follows where the car goes more than where it points, so drifts show. */
  chase(car: Car, seconds: number): void {
    const speed = Math.hypot(car.vx, car.vy)
    const going = speed > 6 ? Math.atan2(car.vy, car.vx) : car.angle
    const turn = Math.atan2(Math.sin(going - this.#direction), Math.cos(going - this.#direction))
    const isFar = this.#point.set(car.x, 0, car.y).distanceTo(this.#sun.target.position) > 30
    this.#direction += turn * (isFar ? 1 : 1 - Math.exp(-6 * seconds))
    this.#speed += (speed - this.#speed) * (1 - Math.exp(-3 * seconds))
    const [dirX, dirY] = [Math.cos(this.#direction), Math.sin(this.#direction)]
    const [behind, ground] = [8.5 + this.#speed * 0.05, heightAt(car.x, car.y)]
    const [x, y] = [car.x - dirX * behind, car.y - dirY * behind]
    this.#camera.position.set(x, Math.max(ground + 4.2, heightAt(x, y) + 2.5), y)
    this.#camera.lookAt(car.x + dirX * 7, ground + 1.5, car.y + dirY * 7)
    // Upright phones see less to the sides, so they get a wider lens.
    this.#camera.fov = (this.#camera.aspect < 1 ? 72 : 56) + this.#speed * 0.35
    this.#camera.updateProjectionMatrix()
    this.#sun.target.position.set(car.x, 0, car.y)
    this.#sun.position.set(car.x + 35, 70, car.y - 25)
  }

  /** Where on the screen a point above a car is, in pixels. Undefined if it is behind the camera or far away. */
  screenPlace({ x, y }: Car): { readonly left: number; readonly top: number } | undefined {
    const point = this.#point.set(x, heightAt(x, y) + 2.6, y)
    if (point.distanceTo(this.#camera.position) > 70) return undefined
    point.project(this.#camera)
    if (point.z > 1) return undefined
    return { left: ((point.x + 1) / 2) * innerWidth, top: ((1 - point.y) / 2) * innerHeight }
  }

  draw(): void {
    this.#renderer.render(this.scene, this.#camera)
  }
}
