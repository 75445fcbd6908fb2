/** What cars leave behind: smoke, sparks, and marks on the road. */
import { Color, Group, IcosahedronGeometry, InstancedMesh, MeshBasicMaterial, Object3D, PlaneGeometry } from 'three'
import type { Car } from './car-model.ts'
import { heightAt } from './scenery.ts'

const PUFFS = 120
const MARKS = 500

interface Puff {
  readonly x: number
  readonly y: number
  readonly size: number
  age: number
}

export class Trails {
  readonly group = new Group()
  readonly #smoke = new InstancedMesh(new IcosahedronGeometry(0.5), new MeshBasicMaterial(), PUFFS)
  readonly #marks = new InstancedMesh(
    new PlaneGeometry(1.1, 0.3).rotateX(-Math.PI / 2),
    new MeshBasicMaterial({ color: '#2c2f38', transparent: true, opacity: 0.55 }),
    MARKS,
  )
  readonly #puffs: Puff[] = []
  readonly #place = new Object3D()
  readonly #color = new Color()
  #puff = -1
  #mark = 0

  constructor() {
    this.#place.scale.setScalar(0)
    this.#place.updateMatrix()
    for (let index = 0; index < MARKS; index++) this.#marks.setMatrixAt(index, this.#place.matrix)
    for (let index = 0; index < PUFFS; index++) this.#smoke.setMatrixAt(index, this.#place.matrix)
    this.#smoke.frustumCulled = false
    this.#marks.frustumCulled = false
    this.group.add(this.#smoke, this.#marks)
  }

  /** Call it in each frame for each car. */
  follow(car: Car): void {
    const [dirX, dirY] = [Math.cos(car.angle), Math.sin(car.angle)]
    const sideways = Math.abs(car.vy * dirX - car.vx * dirY)
    if (car.boost > 0) this.#addPuff(car.x - dirX * 2, car.y - dirY * 2, '#ffb52e', 0.7)
    if (sideways < 4) return
    for (const side of [-0.8, 0.8]) {
      const [x, y] = [car.x - dirX * 1.2 - dirY * side, car.y - dirY * 1.2 + dirX * side]
      this.#addMark(x, y, Math.atan2(car.vy, car.vx))
      if (Math.random() < 0.4) this.#addPuff(x, y, car.charge > 25 ? '#ff9d2e' : '#eef3f6', 0.5 + sideways * 0.05)
    }
  }

  update(seconds: number): void {
    for (const [index, puff] of this.#puffs.entries()) {
      puff.age += seconds
      const size = puff.size * Math.sin(Math.PI * Math.min(1, 0.25 + puff.age * 1.5))
      this.#place.position.set(puff.x, heightAt(puff.x, puff.y) + 0.4 + puff.age * 1.6, puff.y)
      this.#place.rotation.set(puff.age, index, 0)
      this.#place.scale.setScalar(Math.max(0, size))
      this.#place.updateMatrix()
      this.#smoke.setMatrixAt(index, this.#place.matrix)
    }
    this.#smoke.instanceMatrix.needsUpdate = true
  }

  #addPuff(x: number, y: number, color: string, size: number): void {
    this.#puff = (this.#puff + 1) % PUFFS
    this.#puffs[this.#puff] = { x, y, size, age: 0 }
    this.#smoke.setColorAt(this.#puff, this.#color.set(color))
    if (this.#smoke.instanceColor) this.#smoke.instanceColor.needsUpdate = true
  }

  #addMark(x: number, y: number, direction: number): void {
    this.#mark = (this.#mark + 1) % MARKS
    this.#place.position.set(x, heightAt(x, y) + 0.17, y)
    this.#place.rotation.set(0, -direction, 0)
    this.#place.scale.setScalar(1)
    this.#place.updateMatrix()
    this.#marks.setMatrixAt(this.#mark, this.#place.matrix)
    this.#marks.instanceMatrix.needsUpdate = true
  }
}
