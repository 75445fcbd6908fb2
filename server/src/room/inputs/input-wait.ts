/**
 * Decides for how long the server waits for one player's inputs, and from which tick the player's entities run again when
 * they arrive. Allocates nothing.
 *
 * A lag switch could hide a peek in each wait. So a wait beyond `FREE_MS` draws on a credit, which returns slowly.
 */
import {
  type InputMessageHead,
  LISTED_EVENTS,
  MAX_RECORDS,
  NEUTRAL_HOLD_MS,
  type Simulation,
} from '@tickmesh/shared/internal'
import { OpenTicks } from '../late-inputs/open-ticks.ts'
import { readSeatRow } from '../match/seat-presence.ts'
import { type CheatSuspicionCounters, INPUT_WITHHELD } from './cheat-suspicion-counters.ts'
import type { InputBuffer } from './input-buffer.ts'
import type { WaitedTicks } from './waited-ticks.ts'

const FREE_MS = 300
/** The credit for one tick of waiting takes this many ticks to return: 3 s a minute. */
const TICK_PRICE = 20
/** Outages come in clusters, so a full credit pays for this many of the longest waits. */
const LONGEST_WAITS = 3
/** A snapshot may wait this many ticks for the room's standbys, and still says exactly which inputs it has. */
const REPORTED_TICKS = 64

interface WaitingPlayer {
  readonly buffer: InputBuffer
  readonly suspicion: CheatSuspicionCounters
}

export class InputWait {
  readonly open: OpenTicks
  private readonly buffer: InputBuffer
  private readonly suspicion: CheatSuspicionCounters
  private readonly waited: WaitedTicks
  private readonly sim: Simulation
  private readonly maxTicks: number
  private readonly freeTicks: number
  /** An input may hold before the wait begins. */
  private readonly maxOpenTicks: number
  private readonly maxCredit: number
  private credit: number
  /** True from the end of a wait until inputs are nearly in time again. Meanwhile a late input is guessed for good. */
  private hasGivenUp = false
  /** The first tick whose datagrams were all lost, and which the client will send again; -1: none. */
  private gapTick = -1
  private presentTick = -1
  /** For how many ticks in a row late presses have waited for their turn. */
  private queuedTicks = 0
  /** What the seat held before the first open tick. */
  private readonly savedRow: Int32Array
  /** For the newest ticks: the newest input that the tick's snapshot has, or -1 if it has all that it needs. */
  private readonly reported = new Int32Array(REPORTED_TICKS).fill(-1)

  constructor(seat: number, sim: Simulation, { buffer, suspicion }: WaitingPlayer, waited: WaitedTicks, maxMs: number) {
    const ticksOf = (ms: number) => Math.floor((ms * sim.game.tickRate) / 1000)
    this.open = new OpenTicks(seat)
    this.sim = sim
    this.buffer = buffer
    this.suspicion = suspicion
    this.waited = waited
    this.maxTicks = ticksOf(maxMs)
    this.freeTicks = Math.min(this.maxTicks, Math.max(1, ticksOf(FREE_MS)))
    this.maxOpenTicks = this.maxTicks + ticksOf(NEUTRAL_HOLD_MS)
    this.credit = this.maxCredit = LONGEST_WAITS * (this.maxTicks - this.freeTicks) * TICK_PRICE
    this.savedRow = new Int32Array(sim.game.inputWidth)
  }

  /** Up to this tick, the server has all inputs that the client has made. */
  private get knownTick(): number {
    const { newestTick } = this.buffer.ring
    return this.gapTick < 0 ? newestTick : Math.min(newestTick, this.gapTick - 1)
  }

  /**
   * A datagram repeats at most `MAX_RECORDS` inputs. So a full one may follow a gap, which the client then fills. A
   * shorter one says that the client has no earlier inputs to send.
   */
  onDatagram({ newestTick, count }: InputMessageHead, newestBefore: number): void {
    const { ring } = this.buffer
    const firstMissing = this.gapTick < 0 ? newestBefore + 1 : this.gapTick
    if (newestTick < firstMissing || newestBefore < 0) return
    const followsGap = count === MAX_RECORDS && newestTick - count >= firstMissing
    let gapTick = followsGap ? firstMissing : newestTick + 1
    while (ring.find(gapTick) >= 0) gapTick++
    this.gapTick = gapTick > ring.newestTick ? -1 : gapTick
  }

  /** A client sends all that it has on a new link. */
  newLink(): void {
    this.gapTick = -1
  }

  /** Returns the first tick that the seat's entities run now. If that is an earlier one, they have gone back to it. */
  begin(presentTick: number): number {
    const { open, buffer } = this
    const hasSkipped = presentTick !== this.presentTick + 1
    this.presentTick = this.waited.presentTick = presentTick
    this.payForWait()
    if (open.fromTick < 0) return presentTick
    const isTooLong = presentTick - open.fromTick > this.maxOpenTicks && !open.hasGuess
    // The player is idle. Its ticks stay open as far as they have changed nothing, because it may have woken already.
    if (open.mustClose || ((hasSkipped || isTooLong) && open.changeTick >= 0)) return this.close()
    if (isTooLong) open.fromTick = presentTick - this.maxOpenTicks
    if (this.knownTick < open.fromTick && !this.hasGivenUp && !open.isBehind) return presentTick
    // If ticks became final during the stall, an input of theirs may hold into the open ones.
    let lateTick = Math.max(this.waited.savedHeldTick + 1, open.fromTick - (this.maxOpenTicks - this.maxTicks))
    while (lateTick < presentTick && buffer.ring.find(lateTick) < 0) lateTick++
    // The input has held, as the client said.
    if (lateTick === presentTick && !open.hasGuess) return this.close()
    const fromTick = Math.max(open.fromTick, open.changeTick < 0 ? lateTick : Math.min(lateTick, open.changeTick))
    if (!open.takeBack(this.sim.world, presentTick)) return this.close()
    this.sim.setLevels(open.seat, this.savedRow, 0)
    return fromTick
  }

  private close(): number {
    if (this.open.hasGuess) this.buffer.late.corrections++
    this.open.close()
    return this.presentTick
  }

  private payForWait(): void {
    const { buffer, presentTick } = this
    const lateTicks = presentTick - Math.max(this.knownTick, buffer.unchangedUntilTick, buffer.idleEndTick)
    this.credit = Math.min(this.maxCredit, this.credit + 1)
    if (lateTicks <= this.freeTicks) this.hasGivenUp = false
    else if (!this.hasGivenUp && this.open.hasGuess) {
      if (lateTicks > this.maxTicks || this.credit < TICK_PRICE) this.giveUp(lateTicks)
      // The server's own stall is no fault of the player.
      else if (this.suspicion.excusedTicks === 0) this.credit -= TICK_PRICE
    }
    if (this.hasGivenUp) this.gapTick = -1
  }

  private giveUp(lateTicks: number): void {
    this.hasGivenUp = true
    // One long outage ends at `maxTicks`. Only repeated long waits use up the credit before that.
    if (lateTicks > this.maxTicks) return
    this.suspicion.weigh(INPUT_WITHHELD, 1)
    this.suspicion.note(INPUT_WITHHELD, 1, Math.ceil((lateTicks * 1000) / this.sim.game.tickRate))
  }

  /** Call this before the buffer resolves a late or the present tick. */
  prepare(tick: number): void {
    const { open, buffer, sim, waited } = this
    if (open.mustClose) this.close()
    if (this.isFinal(tick)) {
      if (open.fromTick >= 0) open.close()
      waited.usableTick = Math.max(tick, buffer.ring.newestTick)
      waited.openTick = -1
      return
    }
    if (open.fromTick < 0) {
      open.fromTick = waited.openTick = tick
      readSeatRow(sim.game, sim.world.ints, open.seat, this.savedRow)
    }
    // A press of an earlier tick would make this tick final, and with it the guesses before it. So it waits, too.
    waited.usableTick = open.hasGuess || open.isBehind || tick <= this.knownTick ? -1 : this.knownTick
  }

  private isFinal(tick: number): boolean {
    const { events } = this.sim
    if (this.open.isBehind) return false
    if (this.buffer.ring.newestTick < 0) return true
    // Late ticks leave most of the room for events to the present tick. The remaining late ticks run with the next one.
    const isFull = this.open.isCatchingUp && 2 * events.count(this.presentTick) > LISTED_EVENTS
    return !isFull && !this.open.hasGuess && (this.hasGivenUp || tick <= this.knownTick)
  }

  /** Call this afterwards. */
  classify(tick: number): void {
    const { open, buffer, waited } = this
    if (open.fromTick >= 0 && this.sim.inputs.hasPress(open.seat)) open.close()
    if (open.fromTick >= 0) {
      const isHeld = tick > this.knownTick && tick <= Math.max(buffer.unchangedUntilTick, buffer.idleEndTick)
      open.hasGuess ||= !isHeld || open.isBehind
      if (open.hasGuess && open.changeTick < 0) open.changeTick = tick
      open.kind = open.isBehind ? 'postponed' : open.hasGuess ? 'guessed' : 'held'
    }
    waited.openTick = open.fromTick
    if (tick < this.presentTick) return
    // Presses of ticks that are final apply one by one, as after a takeover. The client is corrected once, after the last.
    this.queuedTicks = waited.appliedTick < 0 ? 0 : this.queuedTicks + 1
    const appliedTick = this.queuedTicks > this.freeTicks ? -1 : waited.appliedTick
    const reported = open.fromTick < 0 ? appliedTick : Math.min(this.knownTick, open.fromTick - 1)
    // The input that holds into postponed ticks has not run in all of its ticks.
    this.reported[tick % REPORTED_TICKS] = open.isBehind ? Math.max(0, waited.savedHeldTick - 1) : reported
  }

  /** The newest input that the snapshot of `tick` reports. A client reconciles only with a snapshot that has its inputs. */
  newestInputAt(tick: number): number {
    const isRemembered = tick <= this.presentTick && tick > this.presentTick - REPORTED_TICKS
    const reported = isRemembered ? (this.reported[tick % REPORTED_TICKS] ?? -1) : -1
    return reported < 0 ? this.knownTick : reported
  }
}
