/**
 * Measures where clients draw entities. Input lead and interpolation delay may differ between releases, so a position is
 * not compared directly. It is measured against the server's positions at the frame's two times: the past (`viewTick`)
 * and the present (`tick`). The unit is the distance between those two, so 0 is exactly there, and 1 is a whole lag away.
 */
import type { Game } from 'tickmesh'
import type { FrameInfo } from 'tickmesh/client'
import { append, type Series } from './match.ts'
import { type Row, rowsOf } from './server-recorder.ts'

type Point = readonly [number, number, number]

interface Drawn {
  readonly group: string
  readonly id: unknown
  readonly at: Point
  readonly frame: Pick<FrameInfo, 'tick' | 'viewTick'>
}

/** More entities of a type than this are counted, but not measured. */
const MAX_MEASURED = 24
/** An entity counts as moving at least this far, so that rounding does not matter. */
const MIN_LAG = 0.1
/** A teleport would otherwise outweigh all other frames. */
const MAX_LAGS = 2
const MIN_SAMPLES = 30

const pointOf = ({ x, y, z = 0 }: Row): Point => [Number(x), Number(y), Number(z)]
const distance = (a: Point, b: Point) => Math.hypot(a[0] - b[0], a[1] - b[1], a[2] - b[2])

export class RenderRecorder {
  readonly #tickRate: number
  readonly #types: readonly string[]
  readonly #server = new Map<number, Map<unknown, Point>>()
  readonly #drawn: Drawn[] = []
  readonly #sums = new Map<string, Map<number, { sum: number; count: number }>>()

  constructor({ tickRate, entities }: Game) {
    this.#tickRate = tickRate
    const placed = entities.filter(({ fields }) => ['x', 'y'].every((axis) => fields.some(({ name }) => name === axis)))
    this.#types = placed.map(({ name }) => name)
  }

  readServer(world: object, tick: number): void {
    const rows = this.#types.flatMap((type) => rowsOf(world, type))
    this.#server.set(tick, new Map(rows.map((row) => [row.id, pointOf(row)])))
  }

  readonly readFrame = (view: object, { tick, viewTick, own }: FrameInfo): void => {
    for (const type of this.#types) {
      const rows = rowsOf(view, type)
      this.#add(`drawn ${type}: count`, viewTick, rows.length)
      for (const row of rows.slice(0, MAX_MEASURED)) {
        const group = `drawn ${type}, ${row.owner === own ? 'own' : 'other'}`
        this.#drawn.push({ group, id: row.id, at: pointOf(row), frame: { tick, viewTick } })
      }
    }
  }

  /** Writes the mean of each second, under its last tick. In the first second, clients are still joining. */
  finish(series: Series<number>): void {
    for (const { group, id, at, frame } of this.#drawn) {
      const [past, present] = [this.#positionAt(id, frame.viewTick), this.#positionAt(id, frame.tick)]
      if (past === undefined || present === undefined) continue
      const lag = Math.max(MIN_LAG, distance(past, present))
      this.#add(`${group}: lags from the past`, frame.tick, Math.min(MAX_LAGS, distance(at, past) / lag))
      this.#add(`${group}: lags from the present`, frame.tick, Math.min(MAX_LAGS, distance(at, present) / lag))
    }
    for (const [field, seconds] of this.#sums)
      for (const [tick, { sum, count }] of seconds)
        if (tick > this.#tickRate && count >= MIN_SAMPLES) append(series, field, tick, sum / count)
  }

  #add(field: string, tick: number, value: number): void {
    const seconds = this.#sums.get(field) ?? new Map()
    const lastTick = Math.ceil(tick / this.#tickRate) * this.#tickRate
    const { sum = 0, count = 0 } = seconds.get(lastTick) ?? {}
    this.#sums.set(field, seconds.set(lastTick, { sum: sum + value, count: count + 1 }))
  }

  #positionAt(id: unknown, tick: number): Point | undefined {
    const [from, to] = [this.#server.get(Math.floor(tick))?.get(id), this.#server.get(Math.ceil(tick))?.get(id)]
    if (from === undefined || to === undefined) return undefined
    const along = (axis: 0 | 1 | 2) => from[axis] + (to[axis] - from[axis]) * (tick % 1)
    return [along(0), along(1), along(2)]
  }
}
