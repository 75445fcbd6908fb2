/**
 * Copies a box's `x`, `y`, `vx` and `vy` to an array and back. One `moveBox` serves several entity types, so V8 would
 * not inline their accessors, and would allocate each number. Hence this file goes to the world's memory where it can.
 */

import { ROUNDING } from '../fields/quantize.ts'
import { noteMove, phase, RowView } from '../fields/row-view.ts'
import type { CompiledField, CompiledGame } from '../game/compiled-game.ts'

export interface PlacedBox {
  readonly x: number
  readonly y: number
}

export interface MovingBox {
  x: number
  y: number
  vx: number
  vy: number
}

const NAMES = ['x', 'y', 'vx', 'vy'] as const

/** For each of `NAMES`: where its values start, and its step and raw range. */
interface Columns {
  /** How many of `NAMES`, from the first, can be copied directly. Only the accessors can handle the others. */
  readonly count: number
  readonly offsets: Int32Array
  readonly steps: Float64Array
  readonly min: Int32Array
  readonly max: Int32Array
}

/** The key is the prototype of an entity type's objects. */
const columnsByType = /* @__PURE__ */ new WeakMap<object, Columns>()

function columnsOf(view: RowView): Columns {
  const prototype = Object.getPrototypeOf(view) as object
  let columns = columnsByType.get(prototype)
  if (columns === undefined) {
    columns = findColumns(view)
    columnsByType.set(prototype, columns)
  }
  return columns
}

function findColumns(view: RowView & { readonly type?: string; readonly world: { game?: CompiledGame } }) {
  const entity = view.world.game?.entities.find(({ name }) => name === view.type)
  const plain: CompiledField[] = []
  for (const wanted of NAMES) {
    const found = entity?.fields.find(({ name }) => name === wanted)
    if (!found || !['int', 'fixed'].includes(found.field.kind) || found.field.visibility === 'server') break
    plain.push(found)
  }
  return {
    count: plain.length,
    offsets: Int32Array.from(plain, ({ offset }) => offset),
    steps: Float64Array.from(NAMES, (wanted) => {
      const field = entity?.fields.find(({ name }) => name === wanted)?.field
      return field === undefined || field.kind === 'float32' ? 0 : field.step
    }),
    min: Int32Array.from(plain, ({ field }) => field.rawMin),
    max: Int32Array.from(plain, ({ field }) => field.rawMax),
  }
}

/** A game may have loaded its own copy of Tickmesh, so no result may depend on `instanceof`. */
export function isEntity(box: object): box is RowView {
  return '_parts' in box
}

const NO_STEPS = /* @__PURE__ */ new Float64Array(4)

/** The steps to which the box's fields round, in the order of `NAMES`. They are 0 for floats and plain objects. */
export function stepsOf(box: object): Float64Array {
  return isEntity(box) ? columnsOf(box).steps : NO_STEPS
}

export function readPosition(box: PlacedBox, numbers: Float64Array): void {
  const columns = box instanceof RowView && columnsOf(box)
  if (columns && columns.count >= 2) return readColumns(box, columns, 2, numbers)
  numbers[0] = box.x
  numbers[1] = box.y
}

export function readBox(box: MovingBox, numbers: Float64Array): void {
  const columns = box instanceof RowView && columnsOf(box)
  if (!columns || columns.count < NAMES.length) {
    numbers[0] = box.x
    numbers[1] = box.y
    numbers[2] = box.vx
    numbers[3] = box.vy
    return
  }
  readColumns(box, columns, NAMES.length, numbers)
}

function readColumns({ ints, row }: RowView, columns: Columns, count: number, numbers: Float64Array): void {
  for (let index = 0; index < count; index++)
    numbers[index] = (ints[(columns.offsets[index] as number) + row] as number) * (columns.steps[index] as number)
}

export function writeBox(box: MovingBox, numbers: Float64Array): void {
  if (box instanceof RowView && !box.locked && writeInRange(box, numbers)) return
  box.x = numbers[0] as number
  box.y = numbers[1] as number
  box.vx = numbers[2] as number
  box.vy = numbers[3] as number
}

/** Returns false if the accessors must write the numbers, because they report one that is out of range. */
function writeInRange(view: RowView, numbers: Float64Array): boolean {
  const columns = columnsOf(view)
  // A room notes each write of its rules.
  if (columns.count < NAMES.length || (!phase.isInSteps && view.world.undo !== undefined)) return false
  noteMove(view)
  for (let index = 0; index < NAMES.length; index++) {
    const raw = (numbers[index] as number) / (columns.steps[index] as number) + ROUNDING - ROUNDING
    const clamped = Math.min(Math.max(raw, columns.min[index] as number), columns.max[index] as number)
    if (clamped !== raw && !view.world.clamping) return false
    view.ints[(columns.offsets[index] as number) + view.row] = clamped
  }
  return true
}
