/** Records when each press of one player reaches the server and the screens. */
import type { LatencyStageName } from './latency-result.ts'

/** The times of one press, in ms. A time is NaN as long as the press has not reached that stage. */
export interface PressRecord {
  readonly pressedMs: number
  readonly ownFramesBefore: number
  ownMs: number
  ownFrames: number
  /** When the first message with the press left the client. */
  leftMs: number
  /** When the first message with the press reached the server. */
  arrivedMs: number
  /** The first tick whose snapshot can show the press. -1 until the server has applied it. */
  tick: number
  computedMs: number
  /** When the first snapshot with the press was sent to the other player. */
  sentMs: number
  /** When the other player had received and decoded the first snapshot with the press. */
  usableMs: number
  /** The tick of that snapshot. */
  usableTick: number
  /** When the other player's screen reached `usableTick`. Screens show other players slightly in the past. */
  reachedMs: number
  /** When a display frame of the other player first showed the press. */
  shownMs: number
}

export const STAGES: readonly LatencyStageName[] = [
  'sampling',
  'uplink',
  'serverWait',
  'snapshotWait',
  'downlink',
  'interpolation',
  'display',
]

export function stagesOf(record: PressRecord): number[] {
  const { pressedMs, leftMs, arrivedMs, computedMs, sentMs, usableMs, reachedMs, shownMs } = record
  const times = [pressedMs, leftMs, arrivedMs, computedMs, sentMs, usableMs, reachedMs, shownMs]
  return STAGES.map((_stage, at) => (times[at + 1] ?? Number.NaN) - (times[at] ?? Number.NaN))
}

const NOT_YET = {
  ownMs: Number.NaN,
  ownFrames: 0,
  leftMs: Number.NaN,
  arrivedMs: Number.NaN,
  tick: -1,
  computedMs: Number.NaN,
  sentMs: Number.NaN,
  usableMs: Number.NaN,
  usableTick: -1,
  reachedMs: Number.NaN,
  shownMs: Number.NaN,
}

export class PressLog {
  /** The press with the sequence number 1 has the index 0. */
  readonly records: PressRecord[] = []
  private ownFrames = 0
  private lastViewTick = Number.NEGATIVE_INFINITY
  private lastFrameMs = 0
  /** For each stage, the number of presses that have reached it. */
  private readonly done = { own: 0, left: 0, arrived: 0, sent: 0, usable: 0, shown: 0 }

  get waiting(): number {
    return this.records.length - this.done.left
  }

  pressed(nowMs: number): void {
    this.records.push({ ...NOT_YET, pressedMs: nowMs, ownFramesBefore: this.ownFrames })
  }

  /**
   * Call this for each frame on the player's own screen. `shots` is the sequence number of the newest press that the
   * frame shows.
   */
  ownFrame(shots: number, nowMs: number): void {
    this.ownFrames++
    for (const record of this.upTo('own', shots)) {
      record.ownMs = nowMs
      record.ownFrames = this.ownFrames - record.ownFramesBefore
    }
  }

  /**
   * Call this when the client has sent an input message. `counter` is the sequence number of the newest press in it.
   */
  left(counter: number, nowMs: number): void {
    for (const record of this.upTo('left', counter)) record.leftMs = nowMs
  }

  arrived(counter: number, nowMs: number): void {
    for (const record of this.upTo('arrived', counter)) record.arrivedMs = nowMs
  }

  /**
   * Call this when the server has applied `count` presses in `tick`. `newest` is the sequence number of the last one.
   */
  computed(newest: number, count: number, tick: number, nowMs: number): void {
    for (const record of this.records.slice(newest - count, newest)) {
      record.tick = tick
      record.computedMs = nowMs
    }
  }

  /** Call this when the server has sent a snapshot of `tick` to the other player. */
  sent(tick: number, nowMs: number): void {
    for (const record of this.upToTick('sent', tick)) record.sentMs = nowMs
  }

  /** Call this when the other player has decoded the snapshot of `tick`. */
  usable(tick: number, nowMs: number): void {
    for (const record of this.upToTick('usable', tick)) {
      record.usableMs = nowMs
      record.usableTick = tick
    }
  }

  /**
   * Call this for each frame on the other player's screen. `shots` is the sequence number of the newest press that the
   * frame shows. `viewTick` is the time in the match that it shows, in ticks.
   */
  otherFrame(shots: number, viewTick: number, nowMs: number): void {
    for (const record of this.upTo('shown', shots)) {
      record.shownMs = nowMs
      record.reachedMs = this.reached(record, viewTick, nowMs)
    }
    this.lastViewTick = viewTick
    this.lastFrameMs = nowMs
  }

  private reached({ usableTick, usableMs }: PressRecord, viewTick: number, nowMs: number): number {
    const { lastViewTick, lastFrameMs } = this
    if (lastViewTick >= usableTick || viewTick <= lastViewTick) return Math.min(usableMs, nowMs)
    const share = Math.min(1, (usableTick - lastViewTick) / (viewTick - lastViewTick))
    return Math.max(usableMs, lastFrameMs + share * (nowMs - lastFrameMs))
  }

  private upTo(kind: keyof PressLog['done'], last: number): PressRecord[] {
    const { done, records } = this
    const from = done[kind]
    if (last <= from) return []
    done[kind] = Math.min(last, records.length)
    return records.slice(from, last)
  }

  private upToTick(kind: 'sent' | 'usable', tick: number): PressRecord[] {
    let last = this.done[kind]
    for (let at = last; at < this.records.length; at++) {
      const record = this.records[at]
      if (record === undefined || record.tick > tick) break
      if (record.tick >= 0) last = at + 1
    }
    return this.upTo(kind, last)
  }
}
