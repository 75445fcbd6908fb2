/**
 * Counts suspicious events of a player, in total and as a share of the last 5 seconds. A few can happen to honest
 * players, so the game's server code decides what to do about them.
 */
import { SUSPICION_KINDS } from '../api/cheat-suspicion-kinds.ts'

/** The constants below are indexes into `SUSPICION_KINDS`. */
export const STAMP_CLAMPED = 0
export const PRESS_REFUSED = 1
export const INPUT_IGNORED = 2
export const PRESS_TOO_FAST = 3
export const DELAY_TOO_LONG = 4
export const ACK_IMPOSSIBLE = 5
export const INPUT_CONTRADICTS = 6
export const INPUT_WITHHELD = 7
/** View stamps of button presses count separately, because a cheat may lie only in these stamps. */
const STAMP_OF_PRESS = SUSPICION_KINDS.length
const LANES = STAMP_OF_PRESS + 1

export const SHARE_SECONDS = 5
/** The share is computed from at least this many events, or a single suspicious event could make it 100 %. */
export const MIN_WEIGHED = 10

/** So many presses of one button per second, or at once, count as honest. A hand reaches about 15. */
const PRESSES_PER_SECOND = 20

/** After a stall of the server, the inputs and presses that have waited are used up within this many ticks. */
const EXCUSED_TICKS = 160
/** The server reads their messages within this many. */
const READING_TICKS = 10

export class CheatSuspicionCounters {
  readonly totals = new Int32Array(SUSPICION_KINDS.length)
  /** Bit k is set if something suspicious of kind k has happened since the last `clearRaised`. */
  raised = 0
  /** Count each input message and each view stamp here. They are so frequent that `weigh` would cost too much. */
  messages = 0
  stamps = 0
  /** Above 0 after a stall of the server, which explains late presses, many presses at once, and old view stamps. */
  excusedTicks = 0
  /** For each kind: how bad the worst event since the last `clearRaised` was. */
  private readonly worst = new Int32Array(SUSPICION_KINDS.length)
  /** How many events were suspicious in each of the last 5 seconds, by kind. */
  private readonly bad = new Int32Array(SHARE_SECONDS * LANES)
  /** How many events there were in all in each of the last 5 seconds, by kind. */
  private readonly all = new Int32Array(SHARE_SECONDS * LANES)
  private readonly tickRate: number
  private second = 0
  /** For each button: how many more presses are allowed now, multiplied by `tickRate` to get whole numbers. */
  private readonly allowance: Int32Array
  /** For each button: the tick at which `allowance` was last updated. */
  private readonly allowedAt: Int32Array

  constructor(tickRate: number, buttons: number) {
    this.tickRate = tickRate
    this.allowance = new Int32Array(buttons).fill(PRESSES_PER_SECOND * tickRate)
    this.allowedAt = new Int32Array(buttons)
  }

  /** Call this when the server has stood still. */
  excuse(): void {
    this.excusedTicks = EXCUSED_TICKS
  }

  /** True while the server reads what has arrived during its stall. Those times say nothing about the network. */
  get followsStall(): boolean {
    return this.excusedTicks > EXCUSED_TICKS - READING_TICKS
  }

  /** Counts events of a kind, suspicious or not. `note` then marks the suspicious ones. */
  weigh(kind: number, count: number): void {
    const at = this.second * LANES + kind
    this.all[at] = (this.all[at] ?? 0) + count
  }

  /**
   * Marks counted events as suspicious. `amount`: how bad they were; 0 if a bad network may be the cause, which does
   * not increase the share.
   */
  note(kind: number, count: number, amount: number): void {
    if (this.excusedTicks > 0 && kind !== PRESS_REFUSED && kind !== ACK_IMPOSSIBLE && kind !== INPUT_CONTRADICTS) return
    const at = this.second * LANES + kind
    if (amount > 0) this.bad[at] = (this.bad[at] ?? 0) + count
    this.totals[kind] = (this.totals[kind] ?? 0) + count
    if ((this.worst[kind] ?? 0) < amount) this.worst[kind] = amount
    this.raised |= 1 << kind
  }

  /** Counts a button press. `possible` is false if the player cannot have seen what it claims to have seen. */
  stampOfPress(possible: boolean): void {
    const at = this.second * LANES + STAMP_OF_PRESS
    this.all[at] = (this.all[at] ?? 0) + 1
    if (!possible && this.excusedTicks === 0) this.bad[at] = (this.bad[at] ?? 0) + 1
  }

  /** Counts presses by the ticks of their inputs, so that no player seems too fast after a network stall. */
  pressed(button: number, count: number, tick: number): void {
    this.weigh(PRESS_TOO_FAST, count)
    const full = PRESSES_PER_SECOND * this.tickRate
    const elapsed = tick - (this.allowedAt[button] ?? 0)
    let allowance = this.allowance[button] ?? 0
    if (elapsed > 0) {
      this.allowedAt[button] = tick
      allowance = elapsed >= this.tickRate ? full : Math.min(full, allowance + elapsed * PRESSES_PER_SECOND)
    }
    const fitting = Math.min(count, Math.floor(allowance / this.tickRate))
    this.allowance[button] = allowance - fitting * this.tickRate
    if (fitting < count) this.note(PRESS_TOO_FAST, count - fitting, count - fitting)
  }

  /** Call this before each tick's inputs. It forgets events that are older than 5 seconds. */
  startTick(tick: number): void {
    if (this.excusedTicks > 0) this.excusedTicks--
    if (tick % this.tickRate !== 0) return
    this.weighCounted()
    this.second = (this.second + 1) % SHARE_SECONDS
    const from = this.second * LANES
    for (let at = from; at < from + LANES; at++) this.all[at] = this.bad[at] = 0
  }

  /** Returns the share of suspicious events of a kind in the last 5 seconds, from 0 to 1. */
  shareOf(kind: number): number {
    this.weighCounted()
    const share = this.shareOfLane(kind)
    return kind === STAMP_CLAMPED ? Math.max(share, this.shareOfLane(STAMP_OF_PRESS)) : share
  }

  amountOf(kind: number): number {
    return this.worst[kind] ?? 0
  }

  clearRaised(): void {
    this.raised = 0
    this.worst.fill(0)
  }

  private weighCounted(): void {
    this.weigh(INPUT_IGNORED, this.messages)
    this.weigh(DELAY_TOO_LONG, this.messages)
    this.weigh(ACK_IMPOSSIBLE, this.messages)
    this.weigh(INPUT_CONTRADICTS, this.messages)
    this.weigh(STAMP_CLAMPED, this.stamps)
    this.messages = 0
    this.stamps = 0
  }

  private shareOfLane(lane: number): number {
    let all = 0
    let bad = 0
    for (let at = lane; at < this.all.length; at += LANES) {
      all += this.all[at] ?? 0
      bad += this.bad[at] ?? 0
    }
    return Math.min(1, bad / Math.max(MIN_WEIGHED, all))
  }
}
