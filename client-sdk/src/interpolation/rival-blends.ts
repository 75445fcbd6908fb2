/**
 * Starts a blend when a rival would jump, and ends it when it moves nothing any more. Shots carry the frame's report to
 * the server, which then finds the rivals where they were drawn.
 */
import {
  type Blend,
  blendTicks,
  MAX_BLENDS,
  PlaybackBlender,
  packBlend,
  pastOlder,
  type ShotOrigin,
  type SnapshotSource,
  STARVED_KEY,
  SUB_TICK_KEY,
  TAKEN_BACK_KEY,
  type World,
} from '@tickmesh/shared/internal'
import type { InterpolationClock } from './interpolation-clock.ts'

/** A server keeps at least this many ticks, and so can repeat a blend that needs no older snapshot. */
const KEPT_TICKS = 64

interface Display {
  readonly snapshots: SnapshotSource
  readonly prediction: { readonly seat: number; readonly tick: number }
  readonly playback: InterpolationClock
  readonly screen: { readonly past: World }
}

export class RivalBlends {
  /** The pairs for the origin of the last frame. Undefined if it was drawn just as its view stamp says. */
  report: ShotOrigin | undefined
  /** The newest snapshots that follow a guess that was taken back, each at its own remainder. */
  readonly #takenBackTicks: number[] = []
  readonly #display: Display
  readonly #blender: PlaybackBlender
  #blends: (Blend & { readonly key: number })[] = []
  /** The snapshots of the last frame. They are the same if it was starved. */
  #older = -1
  #newer = -1

  constructor(display: Display) {
    this.#display = display
    this.#blender = new PlaybackBlender(display.screen.past)
  }

  onTakenBack(tick: number): void {
    this.#takenBackTicks[tick % KEPT_TICKS] = tick
  }

  /** Call this when `past` has the world at the view stamp. */
  draw(): void {
    const { snapshots, prediction, playback, screen } = this.#display
    const { game } = screen.past
    const { stamp, subTick } = playback
    const { older, newer, fraction } = stamp
    if (newer !== this.#newer) {
      const wasStarved = this.#older === this.#newer && this.#newer <= older
      // A starved screen's blend hides all up to this frame. Otherwise a jump begins at the older snapshot.
      const start = wasStarved ? pastOlder(older, newer, fraction) + subTick : 0
      const begin = (key: number, from: number) => {
        if (prediction.tick + blendTicks(game) - from <= KEPT_TICKS && this.#blends.length < MAX_BLENDS)
          this.#blends.push({ key, from, older, newer, start })
      }
      if (wasStarved) begin(STARVED_KEY, this.#newer)
      if (older < newer && this.#takenBackTicks[newer % KEPT_TICKS] === newer) begin(TAKEN_BACK_KEY, older)
    }
    this.#older = older
    this.#newer = newer
    this.report = undefined
    if (!subTick && this.#blends.length === 0) return
    const report = subTick ? [SUB_TICK_KEY, subTick] : []
    const tried = [...report, ...this.#blends.flatMap((blend) => [blend.key, packBlend(blend, older)])]
    let used = 0
    let at = report.length - 2
    for (const type of game.entities)
      used |= this.#blender.apply(type, snapshots, [older, newer, fraction], tried, prediction.seat)
    this.#blends = this.#blends.filter((blend) => {
      at += 2
      return (used >> at) & 1 && report.push(blend.key, tried[at + 1] as number)
    })
    if (report.length > 0) this.report = report
  }
}
