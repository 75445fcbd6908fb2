/** Measures, from one player's frames, when the rival's turns appear and how evenly the rival moves. */
import { HEAD_WIDTH, SPEED } from './duel-rules.ts'

export class RivalObserver {
  /** For each of the rival's turns, the time of the first frame that showed it. */
  readonly shownMs: number[] = []
  frames = 0
  /** Frames in which the rival stood still, or moved at more than twice its speed. */
  unevenFrames = 0
  /** For each frame that moved the rival over a head's width further than its speed explains, that excess. */
  readonly jumpsMm: number[] = []
  #last = { nowMs: 0, y: 0, turns: Number.NaN }

  onFrame(nowMs: number, y: number, turns: number): void {
    // The count rises evenly between two snapshots. On average, the turn was halfway between them.
    while (this.shownMs.length < Math.round(turns)) this.shownMs.push(nowMs)
    const last = this.#last
    const distance = Math.abs(y - last.y)
    // Between the two snapshots around a turn, the rival may rightly stand still.
    const stands = distance === 0 && turns === last.turns
    this.frames++
    const explained = (SPEED * (nowMs - last.nowMs)) / 1000
    if (stands || distance > 2 * explained) this.unevenFrames++
    if (distance - explained > HEAD_WIDTH) this.jumpsMm.push(distance - explained)
    this.#last = { nowMs, y, turns }
  }
}
