/**
 * Measures the corrections that a player sees: those that change the position of an entity that is drawn from the
 * prediction. A teleport does not count, because the game asked for that jump.
 */
import type { Room } from '@tickmesh/client'
import { JoinedRoom, RollbackPrediction } from '@tickmesh/client/internal'
import type { Shape } from '@tickmesh/shared'
import {
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledGame,
  fromRaw,
  HEADER_COUNTS,
  type ParentField,
  rowById,
  teleportsOf,
} from '@tickmesh/shared/internal'
import { CpuTimeAccounting } from './cpu-time-accounting.ts'

/** The longest distances by which one correction moved the player's own entities, and others. 0 if none moved. */
export interface VisibleCorrection {
  readonly own: number
  readonly others: number
}

interface Pose {
  readonly position: readonly number[]
  readonly teleports: number
  /** 0 unless the entity is attached. */
  readonly parentId: number
}

/** With `predict: 'near'`: a body that the last frame drew at this predicted tick. */
interface DrawnBody {
  readonly type: CompiledEntity
  readonly id: number
  readonly tick: number
  pose: Pose | undefined
}

type RowTest = (type: CompiledEntity, row: number) => boolean

export class CorrectionMeter {
  /** The corrections since the first call of `onFrame`. */
  readonly corrections: VisibleCorrection[] = []
  /** Pass this to `joinOver`. */
  readonly prediction: typeof RollbackPrediction
  #isMeasuring = false
  #bodies: DrawnBody[] = []

  /** The measuring must not count as the client's time in `cpu`. */
  constructor(cpu = new CpuTimeAccounting()) {
    const measure = this.#measure.bind(this)
    this.prediction = class extends RollbackPrediction {
      constructor(...[game, seat, snapshots, options]: ConstructorParameters<typeof RollbackPrediction>) {
        const smoothing: typeof options.smoothing = {
          get ownMoved() {
            return options.smoothing.ownMoved
          },
          onCorrection: (before, after, isPredicted, ...rest) => {
            cpu.as('bench', () => measure(game, this, before, after, isPredicted))
            return options.smoothing.onCorrection(before, after, isPredicted, ...rest)
          },
        }
        super(game, seat, snapshots, { ...options, smoothing })
      }
    }
  }

  /** Notes the tick at which each nearby body is drawn. A correction of later ticks is not on the screen yet. */
  onFrame<S extends Shape>(room: Room<S>): void {
    if (!(room instanceof JoinedRoom)) throw new Error('Corrections can be measured only in a joined room.')
    this.#isMeasuring = true
    const { prediction, snapshots, display } = room.client
    const { game, ints } = display.screen.world
    if (game.predict !== 'near') return
    this.#bodies = rowsIn(game, ints).flatMap(({ type, id, owner }) => {
      const tick = Math.min(prediction.tick, Math.ceil(display.near?.tickOfBody?.(id) ?? -1))
      if (owner === prediction.seat || tick <= snapshots.newestTick) return []
      return { type, id, tick, pose: poseOf(type, prediction.history.find(tick), id) }
    })
  }

  #measure(
    game: CompiledGame,
    { seat, history }: RollbackPrediction,
    before: Int32Array,
    after: Int32Array,
    isPredicted: RowTest,
  ): void {
    if (!this.#isMeasuring) return
    const moved = { own: 0, others: 0 }
    for (const { type, row, id, owner } of rowsIn(game, after)) {
      if (!isPredicted(type, row)) continue
      const side = owner === seat ? 'own' : 'others'
      moved[side] = Math.max(moved[side], distanceMoved(game, type, id, before, after))
    }
    for (const body of this.#bodies) {
      const pose = poseOf(body.type, history.find(body.tick), body.id)
      moved.others = Math.max(moved.others, Math.hypot(...shiftOf(body.pose, pose)))
      body.pose = pose
    }
    if (moved.own > 0 || moved.others > 0) this.corrections.push(moved)
  }
}

/** A child is drawn relative to its parent, so only its move on the parent counts. */
function distanceMoved(game: CompiledGame, type: CompiledEntity, id: number, before: Int32Array, after: Int32Array) {
  const [from, to] = [poseOf(type, before, id), poseOf(type, after, id)]
  const parentId = from?.parentId === to?.parentId ? to?.parentId : undefined
  const parent = parentId ? rowsIn(game, after).find((other) => other.id === parentId) : undefined
  const carried = parent ? shiftOf(poseOf(parent.type, before, parent.id), poseOf(parent.type, after, parent.id)) : []
  return Math.hypot(...shiftOf(from, to).map((shift, axis) => shift - (carried[axis] ?? 0)))
}

/** Empty if the entity has appeared, vanished or teleported. */
function shiftOf(from: Pose | undefined, to: Pose | undefined): number[] {
  if (from === undefined || to === undefined || from.teleports !== to.teleports) return []
  return to.position.map((value, axis) => value - (from.position[axis] ?? value))
}

function poseOf(type: CompiledEntity, world: Int32Array | undefined, id: number): Pose | undefined {
  const row = world === undefined ? -1 : rowById(type, world, id)
  if (world === undefined || row < 0) return undefined
  const parents = type.fields.filter(({ field }) => (field as ParentField).parent !== undefined)
  return {
    position: type.position.map((axis) => (axis ? Number(fromRaw(axis.field, world[axis.offset + row] ?? 0)) : 0)),
    teleports: teleportsOf(type, world, row),
    parentId: parents.map(({ offset }) => world[offset + row] ?? 0).find((parentId) => parentId !== 0) ?? 0,
  }
}

function rowsIn(game: CompiledGame, world: Int32Array) {
  return game.entities.flatMap((type) =>
    Array.from({ length: type.grid ? 0 : (world[HEADER_COUNTS + type.index] ?? 0) }, (_, row) => ({
      type,
      row,
      id: world[type.base + COLUMN_ID * type.rows + row] ?? 0,
      owner: world[type.base + COLUMN_OWNER * type.rows + row] ?? 0,
    })),
  )
}
