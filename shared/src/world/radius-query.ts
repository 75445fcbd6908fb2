/** Finds the entities of a table whose centres are in a circle, in the order of their rows. */
import { FULL_TEXTS } from '#texts'
import type { Finder } from '../collision/hit-finder.ts'
import type { SpatialIndex } from '../collision/spatial-index.ts'
import { NetError } from '../errors/error.ts'
import { usageError } from '../errors/usage-error.ts'
import type { ViewHost } from '../fields/row-view.ts'
import type { Up } from '../fields/up-axis.ts'
import type { CompiledEntity, CompiledField } from '../game/compiled-game.ts'
import { positionFieldsOf } from '../game/position.ts'
import type { View } from './entity-view.ts'

/** On a server, lets queries also test the positions that entities have passed while their player catches up. */
export interface PathSweep {
  /** Runs the query for `CIRCLE`. Returns false, and visits nothing, if no such position makes a difference. */
  visit(query: RadiusQuery, visit: (entity: View) => void, around: View | undefined): boolean
  sweeping(finder: Finder): Finder
}

export interface QueryHost extends ViewHost {
  readonly sweep?: PathSweep | undefined
}

/** What this file needs of a table. */
interface Table {
  readonly type: CompiledEntity
  readonly count: number
  readonly reusedRows: readonly number[]
  spatialIndex(): SpatialIndex | undefined
  isListed(row: number, reused: number): boolean
  viewAt(row: number): View
}

/** One coordinate of all entities of a table: that of a row is `values[row] * step`. */
export interface Axis {
  readonly values: Int32Array | Float32Array
  readonly step: number
  readonly field: CompiledField
}

/**
 * The x, y and radius of the query that starts next. V8 would allocate memory for numbers that are passed as arguments.
 */
export const CIRCLE = /* @__PURE__ */ new Float64Array(3)

/** The field with this name, if `within` can measure in it. */
export function axisField(type: CompiledEntity, name: string): CompiledField | undefined {
  const found = (type.placeIndex ? type.fields : type.position).find((field) => field?.name === name)
  return found && ['int', 'fixed', 'float32'].includes(found.field.kind) ? found : undefined
}

export function axisOf(type: CompiledEntity, world: Pick<ViewHost, 'ints' | 'floats'>, name: string): Axis {
  const found = axisField(type, name)
  if (found === undefined) {
    throw usageError(
      'BAD_ARGUMENT',
      `${type.name}.within`,
      FULL_TEXTS && [
        `${type.name}.within needs the place of each entity, but its position has no number field "${name}".`,
        "Name the two fields in the entity type: position: { x: 'left', y: 'top' }.",
      ],
    )
  }
  const { offset, field } = found
  const isFloat = field.kind === 'float32'
  const values = (isFloat ? world.floats : world.ints).subarray(offset, offset + type.rows)
  return { values, step: isFloat ? 1 : field.step, field: found }
}

export class RadiusQuery {
  declare readonly table: Table
  readonly #world: QueryHost
  readonly #x: Axis
  readonly #y: Axis

  constructor(table: Table, world: QueryHost, up: Up) {
    const names = positionFieldsOf(table.type, up)
    if (FULL_TEXTS && world.strict && world.hidesServerFields) refuseServerOnly(table.type, names)
    this.table = table
    this.#world = world
    this.#x = axisOf(table.type, world, names[0])
    this.#y = axisOf(table.type, world, names[1])
  }

  /** Moves `CIRCLE` to an entity of this table's type. It may be gone, or belong to another world. */
  centreOn({ ints, floats, row }: View): void {
    for (let n = 0; n < 2; n++) {
      const { step, field } = n === 0 ? this.#x : this.#y
      CIRCLE[n] = ((field.field.kind === 'float32' ? floats : ints)[field.offset + row] as number) * step
    }
  }

  /** Visits the entities in `CIRCLE`. As in a loop over the table, each one is tested when its turn comes. */
  visit(visit: (entity: View) => void, around?: View): void {
    const x = CIRCLE[0] as number
    const y = CIRCLE[1] as number
    const radius = CIRCLE[2] as number
    const { table } = this
    if (!(radius >= 0) || Number.isNaN(x) || Number.isNaN(y)) {
      if (FULL_TEXTS && this.#world.strict) throw noCircle(table.type)
      return
    }
    if (this.#world.sweep?.visit(this, visit, around)) return
    const { values: xs, step: stepX } = this.#x
    const { values: ys, step: stepY } = this.#y
    const { count } = table
    const places = table.spatialIndex()
    const reused = table.reusedRows.length
    const candidates = places?.open(CIRCLE)
    try {
      for (let row = candidates?.next(0) ?? 0; row < count; row = candidates?.next(row + 1) ?? row + 1) {
        const dx = (xs[row] as number) * stepX - x
        const dy = (ys[row] as number) * stepY - y
        if (dx * dx + dy * dy <= radius * radius && table.isListed(row, reused)) visit(table.viewAt(row))
      }
    } finally {
      if (candidates !== undefined) places?.close()
    }
  }
}

function noCircle({ name }: CompiledEntity): NetError {
  const problem = `${name}.within(${CIRCLE.join(', ')}, …) was called, which is no circle.`
  return new NetError('BAD_ARGUMENT', problem, 'Give x, y, and a radius of 0 or more.')
}

function refuseServerOnly({ name, fields }: CompiledEntity, names: readonly string[]): void {
  const hidden = fields.find((each) => names.includes(each.name) && each.field.visibility === 'server')
  if (hidden === undefined) return
  const problem = `${name}.${hidden.name} is a server-only field, but a client called ${name}.within.`
  throw new NetError('SERVER_ONLY', problem, 'Call it in a command, or only if ctx.predicting is false.')
}
