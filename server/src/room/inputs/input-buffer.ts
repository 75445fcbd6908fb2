/**
 * Stores the inputs of one player, and decides which of them each tick uses. Every input belongs to one tick. If a tick
 * has no input, the last held buttons and directions are repeated for a short time. So inputs never queue up, and no
 * client can play faster than the others. While an input holds (input-hold-duration.ts), a tick without one lacks nothing.
 *
 * Each input says how often each button was pressed so far. So a press that arrives late is still applied once, in a
 * later tick, with the held inputs and the view stamp of its own. It is refused if it is too old.
 *
 * If the server waits for the player's inputs (../late-inputs), a tick without one is resolved again when they arrive.
 * Its presses then run with it, however late it is.
 */

import {
  type CompiledGame,
  holdTicks,
  type InputMessageHead,
  InputRing,
  isSameInput,
  MAX_RECORDS,
  NEUTRAL_HOLD_MS,
  REPEAT_MS,
  releaseEfforts,
  type Simulation,
  STAMP_INTS,
  TICK_STAMP,
  usesOwnHeldInputs,
} from '@tickmesh/shared/internal'
import { batchEndOf } from '../../tick/tick-batch-end.ts'
import { inputWaitMsOf } from '../match/room-options.ts'
import { seatInput } from '../match/seat-presence.ts'
import {
  type CheatSuspicionCounters,
  PRESS_REFUSED,
  PRESS_TOO_FAST,
  STAMP_CLAMPED,
} from './cheat-suspicion-counters.ts'
import { dropInputsFrom } from './drop-future-inputs.ts'
import type { ViewStampValidator, ViewTiming } from './view-stamp-validator.ts'
import type { WaitedTicks } from './waited-ticks.ts'

export interface InputBufferOptions {
  /** A press that has missed its own tick is applied at most this many ms after it. */
  readonly maxRewindMs: number
  readonly maxInputWaitMs?: number
}

/** The lead leaves such jitter uncovered on purpose, so an input that still runs in its own tick is no sign of trouble. */
const JITTER_MS = 50
/** If one input has more presses of a button than this, they are refused, because no hand is that fast. */
const MAX_PRESSES_AT_ONCE = 64
/** The next input carries the presses of lost datagrams, but not their age. After a longer loss, they are refused. */
const MAX_LOSS_MS = 2_000
/** After such a gap in the inputs, the client's clock may have jumped, so `usualMarginMs` is measured anew. */
const NEW_PACE_MS = 250
/** When an input arrives earlier than usual, `usualMarginMs` grows by at most this share of a tick. */
const MARGIN_UP = 0.06
/** When an input arrives later than usual, `usualMarginMs` shrinks by at most this share of a tick. */
const MARGIN_DOWN = 0.025
/** Until this many inputs of a connection were measured, `usualMarginMs` adapts faster. */
const FIRST_SAMPLES = 30
/** With each of these first inputs, `usualMarginMs` moves by this share of its distance to the new value. */
const FIRST_WEIGHT = 0.2
/** Below this on a new connection, a stall has held up the first inputs. The next, less late input then counts. */
const HELD_UP_MS = -50

/** What another shard needs besides the inputs. All numbers are integers, except `usualMarginMs`. */
export interface InputBufferState {
  readonly heldInputTick: number
  readonly lateHeldInputTick: number
  readonly neutral: boolean
  readonly pressTick: number
  readonly hasLatePresses: boolean
  readonly samples: number
  readonly usualMarginMs: number
}

/** Each input message repeats the client's latest inputs. A repeated input may be at most this many ticks old. */
const REPEATED_TICKS = 24

export class InputBuffer {
  readonly ring: InputRing
  /** How early the newest input of the last message arrived, in ms. Negative: it was late. */
  marginMs = 0
  /** What the next snapshot reports: the smallest `marginMs`, or NaN if none was measured; late inputs; refused presses. */
  readonly sinceSnapshot = { minMarginMs: Number.NaN, late: 0, refused: 0 }
  /** How early the player's inputs usually arrive, in ms. Negative: they are late. */
  usualMarginMs = 0
  readonly late = {
    inputs: 0,
    /** Late inputs that differ from the input that the server used instead. Each makes the player's prediction wrong. */
    corrections: 0,
  }
  refusedPresses = 0
  /** Which of the latest 32 ticks had their input in time. Bit 0 is the newest tick. */
  usedMask = 0
  /** Up to this tick, the client leaves out unchanged inputs. */
  unchangedUntilTick = -1
  private readonly waited: WaitedTicks
  private readonly game: CompiledGame
  private readonly suspicionCounters: CheatSuspicionCounters
  private readonly tickMs: number
  private readonly maxRewindTicks: number
  private readonly repeatTicks: number
  private readonly newPaceTicks: number
  private simulatedTick: number
  private viewedTick = -1
  /** The player's held buttons and directions come from the input of this tick. -1: there was no input yet. */
  private heldInputTick = -1
  /** The newest tick whose input came too late. The next tick without an input uses its buttons. */
  private lateHeldInputTick = -1
  /** True while held buttons and directions are neutral because inputs are missing. */
  neutral = true
  /** Up to this tick, no inputs are expected, because the player is idle. What it holds stays held. */
  idleEndTick = -1
  /** All presses up to this tick were applied or refused; -1: none yet. */
  private pressTick = -1
  private hasLatePresses = false
  /** The first input after the last long loss of datagrams; -1: none. */
  private afterLossTick = -1
  /** The newest input that has arrived within `maxRewindMs`; -1: none. */
  private freshTick = -1
  private samples = 0
  /** Ticks whose presses were not applied yet, oldest first. */
  private readonly pendingPressTicks: Int32Array
  /** For each button: how many presses were applied or refused. */
  readonly counters: Int32Array

  constructor(
    game: CompiledGame,
    computedTick: number,
    options: InputBufferOptions,
    suspicionCounters: CheatSuspicionCounters,
    waited: WaitedTicks,
  ) {
    this.waited = waited
    this.game = game
    this.suspicionCounters = suspicionCounters
    this.tickMs = 1000 / game.tickRate
    this.maxRewindTicks = Math.floor((options.maxRewindMs * game.tickRate) / 1000)
    this.repeatTicks = Math.floor(REPEAT_MS / this.tickMs)
    this.newPaceTicks = NEW_PACE_MS / this.tickMs
    const waitMs = inputWaitMsOf(game, options)
    const lateTicks = Math.max(this.maxRewindTicks, waitMs && (waitMs + NEUTRAL_HOLD_MS) / this.tickMs)
    // Enough space for inputs that arrive up to one second early, or as late as they are of use.
    this.ring = new InputRing(game, 2 ** Math.ceil(Math.log2(game.tickRate + lateTicks + 16)))
    this.pendingPressTicks = new Int32Array(this.ring.capacity)
    this.counters = new Int32Array(game.presses.length)
    this.simulatedTick = computedTick
  }

  /**
   * Drops the inputs of future ticks, and those whose presses still wait. A new page does not know them, and counts on from
   * the world's press totals. Other clients send them again.
   */
  newLink(): void {
    this.idleEndTick = -1
    this.ring.baseCounters.set(this.counters)
    this.unchangedUntilTick = Math.min(this.unchangedUntilTick, this.simulatedTick)
    dropInputsFrom(this.ring, this.firstUnusedTick())
    if (this.ring.newestTick < 0) this.allowEarlier()
  }

  private firstUnusedTick(): number {
    const { ring, simulatedTick } = this
    for (let tick = Math.max(0, simulatedTick - ring.capacity + 1); tick <= simulatedTick; tick++) {
      const slot = ring.find(tick)
      if (slot >= 0 && this.hasNewPresses(slot)) return tick
    }
    return simulatedTick + 1
  }

  /** Accepts smaller press totals than those already known, because the client may repeat older inputs. */
  private allowEarlier(): void {
    const { baseCounters } = this.ring
    for (let i = 0; i < baseCounters.length; i++)
      baseCounters[i] = Math.max(
        0,
        (this.counters[i] ?? 0) - MAX_PRESSES_AT_ONCE * (this.game.presses[i]?.perTick ?? 1),
      )
  }

  /** Continues after another shard. `row` has the held inputs and press totals of the last tick on that shard. */
  restore(row: Int32Array): void {
    const { levels, presses } = this.ring
    this.counters.set(row.subarray(levels, levels + presses))
    this.allowEarlier()
    this.heldInputTick = this.simulatedTick
    this.neutral = false
  }

  get oldestOpenTick(): number {
    const { simulatedTick, lateHeldInputTick, heldInputTick, hasLatePresses, pressTick } = this
    const late = lateHeldInputTick > heldInputTick ? lateHeldInputTick : simulatedTick
    return Math.max(0, Math.min(simulatedTick - REPEATED_TICKS, late, hasLatePresses ? pressTick + 1 : simulatedTick))
  }

  /** True if the ticks after `tick` would change nothing for this player, unless more inputs come. */
  isDrained(tick: number): boolean {
    if (this.ring.newestTick > tick || this.hasLatePresses) return false
    const { isOn, openTick } = this.waited
    // An idle player's ticks must be open before the room skips any, because the input that ends them may be late.
    if (tick < this.idleEndTick) return !isOn || openTick >= 0 || this.ring.newestTick < 0
    return this.neutral && openTick < 0
  }

  /** Call this with the number of ticks that an idle period has left out. */
  skip(ticks: number): void {
    this.simulatedTick += ticks
  }

  get state(): InputBufferState {
    const { lateHeldInputTick, neutral, pressTick, hasLatePresses, samples, usualMarginMs } = this
    // The next shard does not learn that an input holds, so it counts the time of a missing input from now.
    const unchangedUntilTick =
      lateHeldInputTick > this.heldInputTick ? -1 : Math.min(this.unchangedUntilTick, this.simulatedTick)
    const heldInputTick = Math.max(this.heldInputTick, unchangedUntilTick)
    return { heldInputTick, lateHeldInputTick, neutral, pressTick, hasLatePresses, samples, usualMarginMs }
  }

  set state(state: InputBufferState) {
    Object.assign(this, state)
  }

  /**
   * Measures how early inputs come, and counts late ones. Call this once they are in `ring`, and `marginMs` is set. The
   * room runs `batchTicks` ticks at once. Unless the message `isTimed`, `marginMs` is too uncertain to be used.
   */
  onReceived(head: InputMessageHead, newestBefore: number, batchTicks = 1, isOrdered = true, isTimed = true): void {
    if (!isOrdered) this.noteLoss(head, newestBefore)
    if (this.simulatedTick - head.newestTick <= this.maxRewindTicks)
      this.freshTick = Math.max(this.freshTick, head.newestTick)
    const { newestTick, newMask } = head
    const coveredTick = Math.max(newestBefore, this.unchangedUntilTick)
    const hasGap = newestTick - coveredTick > this.newPaceTicks && newestBefore > this.idleEndTick
    if (newestBefore >= 0 && hasGap) this.samples = 0
    for (let age = head.count - 1; age >= 0; age--) {
      if (((newMask >>> age) & 1) === 0) continue
      const tick = newestTick - age
      const isLate = tick <= this.simulatedTick
      if (isLate && !head.holds && this.wasHeld(tick)) continue
      if (isLate) this.recordLateInput(tick)
      if (!isTimed || this.suspicionCounters.followsStall) continue
      // The inputs of a batch that come in one message are needed only when the last of them is.
      const waitedTicks = Math.min(age, batchEndOf(tick, batchTicks) - tick)
      const earlyMs = this.marginMs - (age - waitedTicks) * this.tickMs
      // A server that is behind schedule may read an input after its tick was due, but still in time. That says nothing
      // about the path. If it were reported, the client would lengthen its lead for the server's lateness.
      if ((isLate || earlyMs >= 0) && !(earlyMs >= this.sinceSnapshot.minMarginMs))
        this.sinceSnapshot.minMarginMs = earlyMs
      if (age === 0) this.smoothMargin(Math.max(1, Math.min(newestTick, coveredTick + batchTicks) - newestBefore))
    }
    if (newestTick <= newestBefore) return
    const ticks = head.holds ? holdTicks(this.game, this.ring, this.ring.find(newestTick)) : 0
    this.unchangedUntilTick = ticks > 0 ? newestTick + ticks - 1 : Math.min(this.unchangedUntilTick, newestTick)
  }

  /** A datagram repeats at most `MAX_RECORDS` inputs. So a full one may follow inputs that were lost. */
  private noteLoss({ newestTick, count }: InputMessageHead, newestBefore: number): void {
    const followsLoss = count === MAX_RECORDS && newestBefore >= 0 && newestTick - count > newestBefore
    // Old inputs that are sent again shorten the gap, but the presses in the rest of it are no younger.
    const lossMs = (newestTick - (this.freshTick < 0 ? newestBefore : this.freshTick)) * this.tickMs
    if (followsLoss && lossMs > MAX_LOSS_MS) this.afterLossTick = newestTick - count + 1
  }

  /** True if `tick` has run with the same input. On a new link, a client also sends the inputs that it had left out. */
  private wasHeld(tick: number): boolean {
    const age = this.simulatedTick - tick
    const wasUsed = age < 32 && ((this.usedMask >>> age) & 1) === 1
    return wasUsed && (tick < this.heldInputTick || isSameInput(this.ring, tick, this.heldInputTick))
  }

  private recordLateInput(tick: number): void {
    // The ticks since then have run with an earlier input that seemed to hold.
    const wrongTicks = Math.min(32, this.simulatedTick - tick + 1)
    if (tick > this.heldInputTick) this.usedMask = wrongTicks === 32 ? 0 : (this.usedMask >>> wrongTicks) << wrongTicks
    const { openTick } = this.waited
    const isOpen = openTick >= 0 && tick >= openTick
    if (!isOpen && !isSameInput(this.ring, tick, Math.min(tick - 1, this.heldInputTick))) this.late.corrections++
    if (!isOpen || wrongTicks * this.tickMs > JITTER_MS) {
      this.late.inputs++
      this.sinceSnapshot.late++
    }
    if (tick > this.lateHeldInputTick) this.lateHeldInputTick = tick
    if (tick > this.pressTick) this.hasLatePresses = true
  }

  /** `ticks`: for how many ticks this measurement stands. */
  private smoothMargin(ticks: number): void {
    const { marginMs } = this
    const off = marginMs - this.usualMarginMs
    if (this.samples === 0) this.usualMarginMs = marginMs
    else if (this.samples < FIRST_SAMPLES && off > 0 && this.usualMarginMs < HELD_UP_MS) {
      // Use at most 0 here: a single early input does not prove that inputs usually arrive early.
      this.usualMarginMs = Math.min(marginMs, 0)
      return
    } else if (this.samples < FIRST_SAMPLES) this.usualMarginMs += off * FIRST_WEIGHT
    else if (off > 0) this.usualMarginMs += Math.min(off, ticks * this.tickMs * MARGIN_UP)
    else this.usualMarginMs += Math.max(off, -ticks * this.tickMs * MARGIN_DOWN)
    this.samples++
  }

  /** The open ticks are resolved again, from `tick` on. */
  private goBack(tick: number): void {
    const heldInputTick = this.waited.savedHeldTick
    this.heldInputTick = heldInputTick
    this.neutral = this.waited.wasNeutral
    if (this.lateHeldInputTick < tick) return
    const oldest = Math.max(heldInputTick, tick - this.ring.capacity)
    let lateTick = tick - 1
    while (lateTick > oldest && this.ring.find(lateTick) < 0) lateTick--
    this.lateHeldInputTick = lateTick > oldest ? lateTick : -1
  }

  /** Returns the tick of the input by whose view this tick is judged: `tick`, or that of a late press. */
  resolve(tick: number, seat: number, sim: Simulation, stamps: ViewStampValidator, timing: ViewTiming): number {
    const { waited } = this
    if (!waited.isOn) waited.presentTick = waited.usableTick = tick
    else if (tick <= this.simulatedTick) this.goBack(tick)
    if (tick === waited.openTick) {
      waited.savedHeldTick = this.heldInputTick
      waited.wasNeutral = this.neutral
    }
    this.simulatedTick = this.viewedTick = tick
    const slot = tick <= waited.usableTick ? this.ring.find(tick) : -1
    let possible = true
    if (slot >= 0) {
      sim.setLevels(seat, this.ring.rows, this.ring.rowOffset(slot))
      this.heldInputTick = tick
      this.neutral = false
      possible = this.resolveStamp(slot, TICK_STAMP, tick, false, stamps, timing)
    } else {
      this.repeatHeldInputs(tick, seat, sim, stamps, timing)
      if (this.neutral) stamps.showPresent()
      else stamps.extrapolateTo(tick)
    }
    const isHeld = (tick <= this.unchangedUntilTick || tick <= this.idleEndTick) && !this.neutral
    if (tick === this.waited.presentTick) this.usedMask = (this.usedMask << 1) | (slot >= 0 || isHeld ? 1 : 0)
    this.setStamp(seat, sim, stamps)
    if (this.counters.length > 0) this.resolvePresses(tick, slot, seat, sim, stamps, timing, possible)
    else this.hasLatePresses = false
    waited.appliedTick = this.hasLatePresses ? this.pressTick : -1
    return this.viewedTick
  }

  /** With `predict: 'all'`, screens show everything in the present, so shots are judged by the present as well. */
  private setStamp(seat: number, sim: Simulation, { older, newer, fraction }: ViewStampValidator): void {
    if (sim.game.predict === 'all') sim.inputs.setStamp(seat, -1, -1, 0)
    else sim.inputs.setStamp(seat, older, newer, fraction)
  }

  private repeatHeldInputs(
    tick: number,
    seat: number,
    sim: Simulation,
    stamps: ViewStampValidator,
    timing: ViewTiming,
  ): void {
    if (this.lateHeldInputTick > this.heldInputTick) {
      const slot = this.ring.find(this.lateHeldInputTick)
      if (slot >= 0) {
        sim.setLevels(seat, this.ring.rows, this.ring.rowOffset(slot))
        this.heldInputTick = this.lateHeldInputTick
        this.neutral = false
        // The client computes the view stamps of the ticks that it leaves out from the stamp of this late input.
        if (tick <= this.unchangedUntilTick)
          this.resolveStamp(slot, TICK_STAMP, this.heldInputTick, false, stamps, timing)
      }
    }
    if (!this.neutral && tick > this.idleEndTick && tick > this.lastRepeatedTick(tick)) {
      releaseEfforts(sim.world, seat)
      this.neutral = true
    }
  }

  private lastRepeatedTick(tick: number): number {
    const { ring, heldInputTick, repeatTicks } = this
    const slot = this.waited.isOn && tick < this.waited.usableTick ? ring.find(heldInputTick) : -1
    if (slot < 0) return Math.max(heldInputTick, this.unchangedUntilTick) + repeatTicks
    // A later input has arrived, so the client has left this tick out or skipped it. It has predicted the same.
    return heldInputTick + Math.max(repeatTicks, holdTicks(this.game, ring, slot))
  }

  private resolvePresses(
    tick: number,
    slot: number,
    seat: number,
    sim: Simulation,
    stamps: ViewStampValidator,
    timing: ViewTiming,
    tickPossible: boolean,
  ): void {
    const count = this.hasLatePresses
      ? this.collectPendingPresses(tick)
      : slot >= 0 && this.hasNewPresses(slot)
        ? this.collectOnePress(tick)
        : 0
    if (!this.hasLatePresses && slot >= 0 && count === 0) this.pressTick = tick
    if (count === 0) return
    let done = this.refuseOld(tick, count, seat, sim)
    if (done === count) return
    // Apply the presses of only one input per tick. So each press can be judged by what the player saw when it pressed.
    done++
    const pressTick = this.pendingPressTicks[done - 1] ?? tick
    const pressSlot = this.ring.find(pressTick)
    this.hasLatePresses = done < count
    this.pressTick = pressTick
    if (pressSlot < 0) return
    const which = this.stampOfPress(pressSlot)
    if (this.tooMany(pressSlot)) {
      this.suspicionCounters.note(PRESS_TOO_FAST, 1, MAX_PRESSES_AT_ONCE)
      this.refuse(pressSlot, seat, sim, true)
      return
    }
    sim.applyPresses(seat, this.ring.rows, this.ring.rowOffset(pressSlot), false, this.ring.pressLog)
    if (pressTick < tick && usesOwnHeldInputs(this.ring, pressSlot, this.ring.stampOffset(pressSlot, which)))
      this.useEarlierHeldInputs(pressTick, seat, sim)
    if (this.ring.pressLog === undefined) this.updateCounters(pressSlot, true)
    else this.updateAppliedCounters(pressSlot, seat, sim)
    // If an input's presses take several ticks, they must not all get the same random numbers.
    sim.inputs.lateTicks[seat] = this.hasNewPresses(pressSlot) ? 0 : tick - pressTick
    this.viewedTick = pressTick
    // For the input of this tick, `resolve` has already checked which moment of the match the screen showed.
    if (pressTick === tick && which === TICK_STAMP) return this.suspicionCounters.stampOfPress(tickPossible)
    const possible = this.resolveStamp(pressSlot, which, pressTick, true, stamps, timing)
    this.setStamp(seat, sim, stamps)
    this.suspicionCounters.stampOfPress(possible)
  }

  /** Uses the held inputs of `tick` for one tick. If the next has no input, `repeatHeldInputs` brings back the newer ones. */
  private useEarlierHeldInputs(tick: number, seat: number, sim: Simulation): void {
    sim.setLevels(seat, this.ring.rows, this.ring.rowOffset(this.ring.find(tick)))
    this.lateHeldInputTick = Math.max(this.lateHeldInputTick, this.heldInputTick)
    this.heldInputTick = tick
    this.neutral = false
  }

  /** Refuses the presses at the beginning of `pendingPressTicks` that are too old for `tick`, unless the server was late. Returns their number. */
  private refuseOld(tick: number, count: number, seat: number, sim: Simulation): number {
    if (this.suspicionCounters.excusedTicks > 0) return 0
    let old = 0
    while (old < count && this.isTooOld(this.pendingPressTicks[old] ?? 0, tick)) old++
    if (old === 0) return 0
    const last = this.pendingPressTicks[old - 1] ?? 0
    const slot = this.ring.find(last)
    this.pressTick = last
    this.hasLatePresses = old < count
    if (slot >= 0) this.refuse(slot, seat, sim, false)
    return old
  }

  private isTooOld(pressTick: number, tick: number): boolean {
    if (pressTick === this.afterLossTick && this.ring.find(pressTick - 1) < 0) return true
    return tick - pressTick > this.maxRewindTicks
  }

  /** Fills `pendingPressTicks` with the ticks up to `tick` whose presses were not applied yet, and returns their number. */
  private collectPendingPresses(tick: number): number {
    const { ring, counters } = this
    const { levels } = ring
    const lastTick = Math.min(tick, this.waited.usableTick)
    let count = 0
    let before = -1
    let newest = this.pressTick
    for (let at = Math.max(this.pressTick + 1, tick - ring.capacity + 1); at <= lastTick; at++) {
      const slot = ring.find(at)
      if (slot < 0) continue
      newest = at
      const row = ring.rowOffset(slot) + levels
      let fresh = false
      for (let i = 0; i < counters.length; i++) {
        const known = before < 0 ? (counters[i] ?? 0) : (ring.rows[before + i] ?? 0)
        if ((ring.rows[row + i] ?? 0) > known) fresh = true
      }
      if (!fresh) continue
      this.pendingPressTicks[count++] = at
      before = row
    }
    if (count === 0) {
      this.hasLatePresses = lastTick < Math.min(tick, ring.newestTick)
      this.pressTick = newest
    }
    return count
  }

  private collectOnePress(tick: number): number {
    this.pendingPressTicks[0] = tick
    return 1
  }

  private hasNewPresses(slot: number): boolean {
    const row = this.ring.rowOffset(slot) + this.ring.levels
    for (let i = 0; i < this.counters.length; i++) {
      if ((this.ring.rows[row + i] ?? 0) > (this.counters[i] ?? 0)) return true
    }
    return false
  }

  private tooMany(slot: number): boolean {
    const row = this.ring.rowOffset(slot) + this.ring.levels
    for (let i = 0; i < this.counters.length; i++) {
      const max = MAX_PRESSES_AT_ONCE * (this.game.presses[i]?.perTick ?? 1)
      if ((this.ring.rows[row + i] ?? 0) - (this.counters[i] ?? 0) > max) return true
    }
    return false
  }

  /**
   * Refuses the presses of one input. `tooMany` is suspicious. Late ones are not, because a bad network explains them.
   */
  private refuse(slot: number, seat: number, sim: Simulation, tooMany: boolean): void {
    const refused = sim.applyPresses(seat, this.ring.rows, this.ring.rowOffset(slot), true)
    this.updateCounters(slot, false)
    this.countRefused(refused, tooMany)
  }

  /**
   * Like `updateCounters`, for a game whose presses have values. The simulation applies only so many of them in a tick,
   * so the input may have more for the next tick. It has skipped presses whose values never came.
   */
  private updateAppliedCounters(slot: number, seat: number, { game, world, inputs }: Simulation): void {
    const { counters, suspicionCounters } = this
    for (let i = 0; i < counters.length; i++) {
      const growth = seatInput(game, world.ints, seat, this.ring.levels + i) - (counters[i] ?? 0)
      if (growth <= 0) continue
      const applied = inputs.pressed[seat * counters.length + i] ?? 0
      counters[i] = (counters[i] ?? 0) + growth
      suspicionCounters.weigh(PRESS_REFUSED, growth)
      // With `perTick`, the game has said that this press is faster than a hand.
      if (applied > 0 && game.presses[i]?.perTick === undefined) suspicionCounters.pressed(i, applied, this.pressTick)
      this.countRefused(growth - applied, false)
    }
    if (!this.hasNewPresses(slot)) return
    this.pressTick--
    this.hasLatePresses = true
  }

  private countRefused(refused: number, tooMany: boolean): void {
    this.refusedPresses += refused
    this.sinceSnapshot.refused += refused
    if (refused > 0) this.suspicionCounters.note(PRESS_REFUSED, refused, tooMany ? refused : 0)
  }

  private updateCounters(slot: number, applied: boolean): void {
    const row = this.ring.rowOffset(slot) + this.ring.levels
    for (let i = 0; i < this.counters.length; i++) {
      const counter = this.ring.rows[row + i] ?? 0
      const growth = counter - (this.counters[i] ?? 0)
      if (growth <= 0) continue
      this.counters[i] = counter
      this.suspicionCounters.weigh(PRESS_REFUSED, growth)
      if (applied) this.suspicionCounters.pressed(i, growth, this.pressTick)
    }
  }

  /** Returns which view stamp of an input applies to its new presses: that of a button, or TICK_STAMP. */
  private stampOfPress(slot: number): number {
    const { ring } = this
    const row = ring.rowOffset(slot) + ring.levels
    for (let i = 0; i < this.counters.length; i++) {
      if ((ring.rows[row + i] ?? 0) <= (this.counters[i] ?? 0)) continue
      if ((ring.stamps[ring.stampOffset(slot, 1 + i)] ?? -1) >= 0) return 1 + i
    }
    return TICK_STAMP
  }

  /** Checks and corrects what the player claims to have seen. Returns false if the claim is suspicious. */
  private resolveStamp(
    slot: number,
    which: number,
    tick: number,
    ofPress: boolean,
    stamps: ViewStampValidator,
    timing: ViewTiming,
  ): boolean {
    const at = slot * this.ring.stampWidth + which * STAMP_INTS
    const values = this.ring.stamps
    const older = values[at] ?? -1
    const accepted = stamps.resolve(older, values[at + 1] ?? -1, values[at + 2] ?? 0, tick, ofPress, timing)
    if (older >= 0) this.suspicionCounters.stamps++
    if (accepted) return true
    if (this.simulatedTick < this.waited.presentTick) {
      // The view of a tick that runs late may well be older than lag compensation reaches. A lie then gains nothing.
      if (stamps.isOutOfReach || stamps.beyondMs === 0) return true
      if (!ofPress && !this.hasNewPresses(slot)) return true
    }
    // A new connection is not measured well yet, so a wrong view stamp is not suspicious.
    const beyondMs = this.samples < FIRST_SAMPLES ? 0 : stamps.beyondMs
    this.suspicionCounters.note(STAMP_CLAMPED, 1, beyondMs)
    return beyondMs === 0
  }

  /** Resets the values that each snapshot reports to the client. Call this after a snapshot was sent. */
  snapshotSent(): void {
    this.sinceSnapshot.minMarginMs = Number.NaN
    this.sinceSnapshot.late = 0
    this.sinceSnapshot.refused = 0
  }
}
