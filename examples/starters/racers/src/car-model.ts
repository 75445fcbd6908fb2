/** The cars, made of boxes, and how they lean, steer and follow the ground. */
import { CylinderGeometry, Group, Mesh, MeshLambertMaterial } from 'three'
import { clamp } from 'tickmesh'
import type { EntityOf } from 'tickmesh/client'
import { boxes } from './boxes.ts'
import type { game } from './game.ts'
import { heightAt } from './scenery.ts'

export type Car = EntityOf<typeof game, 'car'>

const COLORS = ['#ff5a4e', '#3d8bff', '#ffc531', '#35c46a', '#b565ff', '#ff8a30', '#28c8d4', '#ff6fb5'] as const

export function colorOf(seat: number): string {
  return COLORS[(seat - 1) % COLORS.length] ?? COLORS[0]
}

const DARK = '#23262e'
const GLASS = '#bfe6f7'
const tyre = new CylinderGeometry(0.46, 0.46, 0.42, 12).rotateX(Math.PI / 2)
const rubber = new MeshLambertMaterial({ color: DARK })

export class CarModel {
  readonly group = new Group()
  readonly #body: Mesh
  readonly #wheels: readonly Mesh[]

  constructor(seat: number) {
    const paint = colorOf(seat)
    this.#body = boxes([
      [[3.6, 0.55, 1.7], [0, 0.62, 0], paint],
      [[1.7, 0.5, 1.4], [-0.25, 1.12, 0], GLASS],
      [[1.3, 0.12, 1.45], [-0.3, 1.42, 0], paint],
      [[0.5, 0.1, 1.9], [-1.7, 1.3, 0], paint],
      [[0.2, 0.5, 1.2], [-1.6, 1.05, 0], DARK],
      [[0.4, 0.25, 1.9], [1.75, 0.42, 0], DARK],
      [[0.1, 0.2, 0.35], [1.8, 0.72, -0.55], '#fff6cf'],
      [[0.1, 0.2, 0.35], [1.8, 0.72, 0.55], '#fff6cf'],
      [[0.1, 0.18, 1.4], [-1.82, 0.72, 0], '#ff3b30'],
    ])
    this.#wheels = [-0.88, 0.88, -0.88, 0.88].map((side, index) => {
      const wheel = new Mesh(tyre, rubber)
      wheel.position.set(index < 2 ? 1.15 : -1.15, 0.46, side)
      return wheel
    })
    this.group.rotation.order = 'YZX'
    this.group.add(this.#body, ...this.#wheels)
  }

  show({ x, y, angle, spin, boost }: Car): void {
    // A crash spins a car faster than its wheels can steer.
    const turn = clamp(spin, -3, 3)
    const [dirX, dirY] = [Math.cos(angle), Math.sin(angle)]
    const slope = (alongX: number, alongY: number) =>
      (heightAt(x + alongX, y + alongY) - heightAt(x - alongX, y - alongY)) / 2
    this.group.position.set(x, heightAt(x, y) + 0.1, y)
    this.group.rotation.set(-Math.atan(slope(-dirY, dirX)), -angle, Math.atan(slope(dirX, dirY)))
    this.#body.rotation.set(turn * 0.05, 0, boost > 0 ? 0.06 : 0)
    for (const wheel of this.#wheels.slice(0, 2)) wheel.rotation.y = -turn * 0.25
  }
}
