/** Records what one player of a match in virtual time sends and sees. */
import type { FrameInfo, FrameView, Room, RoomStats } from '@tickmesh/client'
import type { Game, Shape } from '@tickmesh/shared'
import { predictsAll } from '@tickmesh/shared/internal'
import { InputTrace } from '../input-trace.ts'
import { CorrectionMeter } from './correction-meter.ts'
import type { CpuTimeAccounting } from './cpu-time-accounting.ts'

/** A moment at which the player could have pressed a key, and the tick that gets this input. */
export interface Probe {
  readonly atMs: number
  readonly tick: number
  /** Whether the client predicts what this input steers. Undefined until the next frame. */
  isPredicted?: boolean
}

export interface Frame {
  readonly atMs: number
  /** The moments that the frame shows, in ticks: of predicted entities, and of other players. */
  readonly ownTick: number
  readonly othersTick: number
  /** The frame shows another player's screen, as in a kill cam. */
  readonly isKillCam: boolean
}

export interface Sample {
  readonly atMs: number
  readonly stats: RoomStats
  readonly clockErrorMs: number
}

export class PlayerRecorder {
  readonly inputs: InputTrace
  readonly meter: CorrectionMeter
  readonly probes: Probe[] = []
  readonly frames: Frame[] = []
  readonly samples: Sample[] = []
  readonly corrections: { readonly atMs: number; readonly size: number }[] = []
  readonly #game: Game
  #ownCorrections = 0

  constructor(game: Game, cpu?: CpuTimeAccounting) {
    this.meter = new CorrectionMeter(cpu)
    this.#game = game
    this.inputs = new InputTrace(game)
  }

  probe(room: Room<Shape>, atMs: number): void {
    if (room.open) this.probes.push({ atMs, tick: room.tick + room.stats.inputDelayTicks + 1 })
  }

  sample(room: Room<Shape>, atMs: number): void {
    if (room.open) this.samples.push({ atMs, stats: room.stats, clockErrorMs: room.debug.serverNowMs - atMs })
  }

  see(room: Room<Shape>, view: FrameView<Shape>, { nowMs: atMs, tick, viewTick, watching }: FrameInfo): void {
    const { serverTick, ownCorrections, lastCorrection } = room.stats
    // If the client predicts all, another player's move shows as soon as a snapshot has it.
    const othersTick = this.#game.predict === 'all' ? serverTick : viewTick
    this.frames.push({ atMs, ownTick: tick, othersTick, isKillCam: watching !== undefined })
    if (ownCorrections > this.#ownCorrections && this.samples.length > 0)
      this.corrections.push({ atMs, size: lastCorrection })
    this.#ownCorrections = ownCorrections
    this.meter.onFrame(room)
    const probe = this.probes.at(-1)
    if (probe !== undefined) probe.isPredicted ??= this.#predictsOwn(room, view)
  }

  #predictsOwn({ seat, level }: Room<Shape>, view: FrameView<Shape>): boolean {
    const game = this.#game
    const { predict } = game
    if (predictsAll(game) && game.step !== undefined) return true
    const tables: Readonly<Record<string, unknown>> = view
    return game.entities.some(({ name, step, motion, grid }) => {
      if (grid !== undefined || (step === undefined && motion === undefined)) return false
      const own = [...(tables[name] as Iterable<{ readonly owner: number }>)].filter(({ owner }) => owner === seat)
      return own.some((entity) => typeof predict !== 'function' || predict(entity, seat, view, level))
    })
  }
}
