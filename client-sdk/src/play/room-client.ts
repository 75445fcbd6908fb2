/**
 * The part of a room that runs in the client: runs its ticks, and receives the server's snapshots. Clock, timers and
 * display are passed in, so the same code runs in browsers, in bots and on virtual time.
 */
import { type CompiledGame, type FrameHead, heldInputOffset, packControl, type View } from '@tickmesh/shared/internal'
import type { ClockSync } from '../clock-sync/clock-sync.ts'
import { InputLeadController } from '../clock-sync/input-lead-controller.ts'
import { ServerTickEstimator } from '../clock-sync/server-tick-estimator.ts'
import { countSnapshotHeader, createCounters, type NetcodeCounters } from '../connection/netcode-counters.ts'
import type { OwnerChange } from '../connection/reconnect-counters.ts'
import type { LinkSender } from '../connection/swappable-link.ts'
import { EventTracker } from '../events/event-tracker.ts'
import { InputAccumulator, MAX_PRESSES_PER_TICK } from '../input/input-accumulator.ts'
import { InputSender } from '../input/input-sender.ts'
import { LateInputTracker } from '../input/late-input-tracker.ts'
import { PressAgeClock } from '../input/press-age-clock.ts'
import { CorrectionSmoothing } from '../interpolation/correction-smoothing.ts'
import type { ClientHost } from '../platform/client-host.ts'
import { RollbackPrediction } from '../prediction/rollback-reconciliation.ts'
import { ConnectionStallNotifier } from './connection-stall-notifier.ts'
import { FramePresenter } from './frame-presenter.ts'
import { IdleMode } from './idle-mode.ts'
import type { RoomClientOptions } from './room-client-options.ts'
import { SnapshotBuffer } from './snapshot-buffer.ts'

/** If the client is further behind than this, it skips ticks. Otherwise it would send many inputs that are too late. */
const CATCH_UP_MS = 200
/** The client checks the time at least this often. A much longer pause means that the page was suspended. */
const MAX_WAIT_MS = 100
/** Input messages ask for full snapshots. While none are sent, a request of its own is sent at most this often. */
const FULL_REQUEST_MS = 250
/** A snapshot may say how many ticks the standby servers are behind. This value means "this many or more". */
const UNKNOWN_BEHIND = 255
/** When a player shoots, the frame may already be this old, so the server must rewind this much further. */
const DISPLAY_LATENCY_MS = 35
/** An idle client seldom measures the clock. So it adds half of the clock's jitter to its lead, but at most this. */
const MAX_IDLE_RESERVE_MS = 5
/** Long enough for one retransmission of a lost notice. */
const NOTICE_MS = 300
/** If late inputs run in their own ticks, the lead leaves one jitter peak in this many uncovered. */
const SLOTS_A_LEAD_PEAK = 2
/** If they do not, the lead also covers stalls, but only up to this: two lost datagrams in a row at 60 ticks a second. */
const MAX_LEAD_RESERVE_MS = 35
/** It also follows the calmest times of a path that delays in bursts, because it delays every input, and saves few. */
const LEAD_USUAL_SHARE = 0.2
/** The few inputs that get through an outage are all late. The lead follows a longer delay only after this many slots. */
const LEAD_BASE_SLOTS = 8

/** If several states apply, the first one counts. Only the last two run ticks. */
type PlayState =
  /** The match has ended, and the screen shows its last moments. */
  | 'over'
  /** No snapshot has arrived yet. */
  | 'joining'
  /** The server has paused the room. */
  | 'paused'
  /** The server has been silent for longer than the client can predict. */
  | 'stalled'
  /** Prediction has reached its limit, and waits for the next snapshot. */
  | 'blocked'
  /** The world and the input are still, so no inputs are sent. */
  | 'idle'
  | 'playing'

export class RoomClient {
  readonly snapshots: SnapshotBuffer
  readonly prediction: RollbackPrediction
  readonly display: FramePresenter
  /** Undefined if the game has no events. */
  readonly events: EventTracker | undefined
  readonly accumulator: InputAccumulator
  readonly pressClock: PressAgeClock
  readonly lead: InputLeadController
  readonly timeline: ServerTickEstimator
  readonly idle: IdleMode
  readonly counts: NetcodeCounters = createCounters()
  readonly #game: CompiledGame
  readonly #tickMs: number
  readonly #link: LinkSender
  readonly #host: ClientHost
  readonly #clock: ClockSync
  readonly #options: RoomClientOptions
  readonly #sender: InputSender
  readonly #late: LateInputTracker
  readonly #stall: ConnectionStallNotifier
  #fullRequestedMs = Number.NEGATIVE_INFINITY
  /** The last input that was late on purpose. It says nothing about the lead, so the first report of it is ignored. */
  #lateTick = -1
  #noticeDueMs = Number.POSITIVE_INFINITY
  #isOver = false
  #hasThrown = false
  /** Without a display, frames go on from this time although no new tick has run. */
  #nextFrameMs = 0

  constructor(game: CompiledGame, link: LinkSender, host: ClientHost, clock: ClockSync, options: RoomClientOptions) {
    this.#game = game
    this.#tickMs = 1000 / game.tickRate
    this.#link = link
    this.#host = host
    this.#clock = clock
    this.#options = options
    this.timeline = new ServerTickEstimator(clock, options.epochMs, this.#tickMs)
    this.snapshots = new SnapshotBuffer(game, options.seat)
    const smoothing = new CorrectionSmoothing(game)
    const watched = game.watch?.playbackFor(game, options.events, options.development)
    if (game.events.length > 0) {
      this.events = new EventTracker(game, watched ?? options.events)
      this.events.seat = options.seat
      this.events.snapshot = this.snapshots.newest
    }
    this.#late = new LateInputTracker(game)
    const despawned = new Map<number, number>()
    this.prediction = new (options.prediction ?? RollbackPrediction)(game, options.seat, this.snapshots, {
      ...options,
      events: this.events,
      smoothing,
      late: this.#late,
      despawned,
      blocks: this.snapshots.blocks,
      onOrigin: (entity: View) => entity.owner === options.seat && this.#sender.origins.use(entity),
      onThrow: options.development ? undefined : (error) => this.#warnOfThrow(error),
    })
    this.display = new FramePresenter(game, this.snapshots, this.prediction, smoothing, options.development)
    this.display.screen.despawned = despawned
    this.display.watched = watched
    if (this.events) this.events.emitters = this.display.emitters
    this.#stall = new ConnectionStallNotifier(options.onStall)
    this.pressClock = new PressAgeClock(this.prediction.inputs, host, this.#tickMs)
    this.accumulator = new InputAccumulator(game, options.strictInputs ?? options.development)
    const firstLeadMs = options.seat === 0 ? 0 : clock.delayMs / 2 + this.#tickMs
    this.lead = new InputLeadController(firstLeadMs)
    this.idle = new IdleMode(game, link, this.snapshots, this.display.playback, this.prediction.inputs)
    this.#sender = new InputSender(game, link, options.seat, this.display, this.counts, this.#late)
    this.#useInputWait(options.maxInputWaitMs ?? 0)
  }

  #warnOfThrow(error: unknown): void {
    if (!this.#hasThrown) this.#host.warn?.(`a predicted step threw an error. The game goes on. ${error}`)
    this.#hasThrown = true
  }

  /** The welcome and later messages of the server say which inputs may be left out, and which may wait. */
  get sender(): Pick<InputSender, 'changes' | 'batchTicks' | 'flush' | 'repeat' | 'needsFull'> {
    return this.#sender
  }

  /** The server waits this long for a late input, and then runs it in its own tick. So the buffers need not cover stalls. */
  #useInputWait(waitMs: number): void {
    const waits = waitMs > 0
    const { uplink } = this.lead
    this.#late.waitTicks = Math.ceil(waitMs / this.#tickMs)
    this.#clock.ignoresStalls = waits
    uplink.slotsAJitterPeak = waits ? SLOTS_A_LEAD_PEAK : 0
    uplink.maxReserveMs = MAX_LEAD_RESERVE_MS
    uplink.usualShare = waits ? LEAD_USUAL_SHARE : 0.5
    uplink.baseSlots = waits ? LEAD_BASE_SLOTS : 2
    this.display.useLateInputs(waits)
  }

  /** The state is derived, not stored, because time alone turns play into a stall. */
  #stateAt(nowMs: number): PlayState {
    if (this.#isOver) return 'over'
    if (!this.snapshots.ready) return 'joining'
    if (this.timeline.paused) return 'paused'
    if (this.timeline.tickAt(nowMs) - this.snapshots.newestTick >= this.prediction.maxAheadTicks) return 'stalled'
    if (this.prediction.blocked) return 'blocked'
    return this.idle.isOn ? 'idle' : 'playing'
  }

  #canTick(nowMs: number): boolean {
    const state = this.#stateAt(nowMs)
    return state === 'idle' || state === 'playing'
  }

  /** True while the match runs, and its snapshots are recent enough to predict from. */
  inSync(nowMs: number): boolean {
    return this.#canTick(nowMs) || this.#stateAt(nowMs) === 'blocked'
  }

  /**
   * Call this when a new link is in use, and the server there has the room at `tick`. Sends inputs again that it may not
   * have. If it is another server, what the old one sent about later ticks no longer counts.
   */
  resume(tick: number, tickZeroMs: number, owner: OwnerChange, nowMs: number, inputWaitMs = 0): void {
    const { timeline, snapshots, counts } = this
    this.#useInputWait(inputWaitMs)
    if (this.idle.isOn) this.runTicks(nowMs)
    // An idle room skips the time of a failover, instead of postponing its ticks.
    if (this.idle.tick >= 0 && owner !== 'same') this.pressClock.addStall((tick - snapshots.newestTick) * this.#tickMs)
    this.idle.forget()
    timeline.poll(nowMs)
    timeline.shift(tickZeroMs, nowMs, this.prediction.inputTick)
    timeline.linkReplaced(nowMs)
    snapshots.forgetPriors()
    this.display.watched?.clear()
    if (owner !== 'same') {
      snapshots.clear(tick)
      this.display.playback.forgetAfter(tick)
      this.events?.forgetAfter(owner === 'moved' ? tick : Math.min(tick, this.events.committedTick))
      counts.newestHead = Math.min(counts.newestHead, tick)
    }
    this.#fullRequestedMs = Number.NEGATIVE_INFINITY
    const takeoverTicks = owner === 'same' ? [] : [tick, snapshots.newestTick]
    this.#detectClientStall(nowMs, owner === 'same')
    const oldest = this.#oldestUsefulTick(nowMs)
    this.#sender.sent.expiredTick = this.pressClock.expiredTick(oldest)
    // The same server may still wait for older inputs. If not, it refuses their presses itself.
    const awaited = Math.floor(timeline.tickAt(nowMs)) - (owner === 'same' ? this.#late.openTicks : 0)
    this.#sender.linkReplaced(nowMs, Math.min(oldest, awaited), ...takeoverTicks)
  }

  /** A server that does not wait for inputs before this tick refuses their presses. */
  #oldestUsefulTick(nowMs: number): number {
    return Math.ceil(this.timeline.tickAt(nowMs) - this.#options.maxRewindMs / this.#tickMs)
  }

  /**
   * Call this when the match is over. No tick runs any more, but the screen shows others a little in the past, so it has
   * not shown the end yet. Returns how long that takes, in ms.
   */
  finish(nowMs: number): number {
    if (!this.snapshots.ready) return 0
    this.#isOver = true
    this.idle.forget()
    this.timeline.resume()
    this.#dropOldEvents(nowMs)
    const { newestTick } = this.snapshots
    const { playback } = this.display
    this.events?.finish(newestTick)
    playback.lastTick = newestTick
    return Math.max(0, Math.min(playback.delayMs, (newestTick - playback.viewTick) * this.#tickMs))
  }

  /** Handles a snapshot message. Returns false if it is malformed. */
  onSnapshot(bytes: Uint8Array, nowMs: number): boolean {
    const { snapshots, counts, idle } = this
    const { head } = snapshots
    counts.bytesIn += bytes.length
    if (idle.isOn) this.runTicks(nowMs)
    if (!snapshots.readHead(bytes)) return false
    if (idle.tick >= 0) {
      if (head.tick <= idle.tick) return true
      idle.endWith(head)
      counts.newestHead = Math.max(counts.newestHead, head.baselineTick)
    }
    this.timeline.received(nowMs)
    this.#dropOldEvents(nowMs)
    if (snapshots.behind < UNKNOWN_BEHIND) this.events?.committed(head.tick - snapshots.behind)
    const serverSentMs = this.timeline.tickZeroMs + head.tick * this.#tickMs + head.sendOffsetMs
    this.#clock.onServerTime(serverSentMs, nowMs)
    // The header tells something even if the snapshot itself arrives too late.
    if (snapshots.markSeen()) {
      this.#applyHeader(head, serverSentMs, nowMs)
      if (snapshots.behind > 0) counts.provisionalFrames++
    }
    const result = snapshots.decode(bytes)
    if (result === 'malformed') return false
    if (result === 'ok' || result === 'old') {
      if (head.baselineTick < 0) this.#sender.gotFull()
      if (result === 'ok') this.#applySnapshot(head, nowMs)
      return true
    }
    if (result === 'wrong-body') this.#sender.suspect(snapshots.decoder.motionTypes)
    if (result !== 'no-baseline') counts.checkFailures++
    this.#requestFullSnapshot(nowMs)
    return true
  }

  #advanceIdle(nowMs: number): void {
    const { idle, snapshots, timeline } = this
    const isNew = idle.follow(this.#shownTickAt(nowMs))
    if (!idle.isOn) return
    // If the player wakes now, the first snapshot needs a round trip. The server is not silent until then.
    timeline.linkReplaced(nowMs + this.#clock.delayMs)
    if (isNew)
      this.prediction.onSnapshot(snapshots.newestTick, snapshots.find(snapshots.newestTick) ?? snapshots.newest)
  }

  #dropOldEvents(nowMs: number): void {
    if (this.events !== undefined) this.events.oldestTick = Math.floor(this.#shownTickAt(nowMs)) - this.#game.tickRate
  }

  #shownTickAt(nowMs: number): number {
    return this.timeline.tickAt(nowMs) - this.display.playback.delayMs / this.#tickMs
  }

  /** Asks for a full snapshot: in the next input message or, if none is sent for now, in a message of its own. */
  #requestFullSnapshot(nowMs: number): void {
    this.#sender.needsFull = true
    if (this.#canTick(nowMs)) return
    if (nowMs - this.#fullRequestedMs < FULL_REQUEST_MS) return
    this.#fullRequestedMs = nowMs
    const request = packControl({ t: 'full' })
    this.counts.controlOut += request.length
    this.#link.send('reliable', request)
  }

  #applyHeader(head: FrameHead, serverSentMs: number, nowMs: number): void {
    const { counts } = this
    const sender = this.#sender
    const sentMs = head.echo < 0 ? Number.NaN : sender.sent.sentAt(head.echo)
    if (!Number.isNaN(sentMs)) {
      this.#clock.onSample(sentMs, serverSentMs - head.holdMs, serverSentMs, nowMs)
      counts.echoMs = nowMs - sentMs - head.holdMs
      const upMs = counts.echoMs - (this.#clock.serverNow(nowMs) - serverSentMs)
      // A clock that is still off looks like a queue, too, but does not lengthen the round trip.
      sender.onQueue(Math.min(upMs - this.#clock.delayMs / 2, counts.echoMs - this.#clock.delayMs) | 0)
    }
    countSnapshotHeader(counts, head, this.#game.snapshotRate)
    if (head.followsTakeBack) this.display.screen.blends?.onTakenBack(head.tick)
    sender.onInputAck(head.newestInputTick, head.echo)
    if (!Number.isNaN(head.marginMs)) {
      counts.marginMs = head.marginMs
      const leadMs = sender.sent.leadUpTo(head.newestInputTick, this.#clock)
      counts.uplinkMs = leadMs - head.marginMs
      if (this.#lateTick < 0 || head.newestInputTick < this.#lateTick)
        this.lead.onMargin(nowMs, head.marginMs, leadMs, sender.sent.sentInputs)
      else this.#lateTick = -1
    }
  }

  #applySnapshot({ tick, baselineTick, newestInputTick }: FrameHead, nowMs: number): void {
    const { snapshots, prediction, events, lead } = this
    const { playback } = this.display
    const clock = this.#clock
    if (baselineTick < 0) events?.onGap(tick)
    this.#sender.received(tick, nowMs)
    this.counts.frames++
    const sentMs = this.timeline.tickZeroMs + tick * this.#tickMs
    const latenessMs = clock.wasSuspended(sentMs) ? Number.NaN : clock.serverNow(nowMs) - sentMs
    this.counts.latenessMs = latenessMs
    const oldestMs = this.#options.maxRewindMs - DISPLAY_LATENCY_MS
    playback.limitTo(oldestMs - lead.leadMs)
    lead.limitTo(oldestMs - playback.delayMs)
    // Do not simulate further ahead than the client can predict from the newest snapshot.
    const aheadMs = (prediction.maxAheadTicks + prediction.inputDelayTicks) * this.#tickMs
    lead.boundTo(Math.max(aheadMs / 2, aheadMs - clock.delayMs / 2 - 2000 / this.#game.snapshotRate))
    playback.onSnapshot(tick, latenessMs, nowMs)
    events?.onServer(snapshots.events, tick, events.committedTick)
    this.#late.onSnapshot(tick, Math.max(newestInputTick, this.idle.inputTick), prediction.inputs)
    const isGuess = this.#late.isGuess(tick)
    if (!isGuess) snapshots.confirmedTick = tick
    if (isGuess || this.inSync(nowMs)) prediction.onSnapshot(tick, snapshots.newest)
    // A slide over seconds of movement would hide nothing, and the player would aim from a wrong place until it ends.
    if (this.#late.hasWaitedInVain) this.display.smoothing.finish()
    events?.withdraw(tick, isGuess || prediction.isLate)
    this.runTicks(nowMs)
    this.#acknowledge(nowMs)
  }

  /** While there are no new inputs, the last one is sent again to acknowledge each snapshot. */
  #acknowledge(nowMs: number): void {
    // True if the ticks that are due next already have inputs. Then no new one is sent for now.
    const isBehind = this.#inputTickAt(nowMs) < this.prediction.inputTick - 1 || this.timeline.isAhead(nowMs)
    if (isBehind || !this.#canTick(nowMs)) this.#sender.acknowledge(nowMs)
  }

  /** Runs all ticks that are due, and returns the local time at which to call it again. */
  runTicks(nowMs: number): number {
    if (this.#isOver) return nowMs + this.#tickMs
    this.#advanceClocks(nowMs)
    if (this.#stateAt(nowMs) === 'joining') return nowMs + Math.min(MAX_WAIT_MS, this.#tickMs)
    const { prediction } = this
    const isFirst = prediction.inputs.newestTick < 0
    if (this.#awaitsStallNotice(nowMs) || !this.inSync(nowMs)) {
      this.#sender.flush(nowMs)
      if (!isFirst) this.#markStalled(nowMs)
      return nowMs + this.#tickMs
    }
    const due = this.#dueTick(nowMs)
    // An idle client may leave out any number of ticks. That is no stall.
    if (this.idle.isOn && due - prediction.inputTick > CATCH_UP_MS / this.#tickMs) prediction.skipTo(due - 1)
    const behind = due - prediction.inputTick
    const jumps = (isFirst || behind > CATCH_UP_MS / this.#tickMs) && !prediction.blocked
    if (jumps) this.#jumpTo(due, isFirst, nowMs)
    while (prediction.inputTick < due && !prediction.blocked) this.#runTick(nowMs)
    if (this.timeline.isAhead(nowMs)) this.accumulator.stalled = true
    if (prediction.blocked) this.#sender.flush(nowMs)
    if (prediction.blocked && prediction.inputTick < due) this.#markStalled(nowMs)
    else if (this.#late.isCutOff) this.#stall.waits(nowMs)
    else if (!isFirst && !this.timeline.isAhead(nowMs) && this.#stall.resume(nowMs, jumps ? behind - 1 : 0))
      this.counts.resyncs++
    const ahead = prediction.inputTick + 1 - this.#inputTickAt(nowMs)
    this.#sender.repeatIfDue(nowMs)
    const waitMs = Math.min(MAX_WAIT_MS, prediction.blocked ? this.#tickMs : ahead * this.#tickMs)
    return Math.max(nowMs + 1, Math.min(nowMs + waitMs, this.#sender.repeatMs))
  }

  #advanceClocks(nowMs: number): void {
    this.#clock.observe(nowMs)
    // Lead and delay count from the estimated clock. A correction of that clock changes nothing about the path.
    const slewMs = this.#clock.takeSlewMs(nowMs)
    // While idle or paused, nothing measures the path, and corrections mostly make up for drift.
    if (!this.idle.isOn && !this.timeline.paused) {
      this.lead.shift(-slewMs)
      this.display.playback.shift(slewMs)
    }
    this.timeline.poll(nowMs)
    this.#detectClientStall(nowMs)
    if (this.idle.tick >= 0) this.#advanceIdle(nowMs)
    const reserveMs = this.idle.isOn ? Math.min(MAX_IDLE_RESERVE_MS, this.#clock.jitterMs / 2) : 0
    this.lead.advance(nowMs, this.#link.movingMs, reserveMs, this.counts.reserveMs)
  }

  /**
   * A datagram can overtake the notice that the server has stalled, and then looks like the end of an outage. So before
   * presses expire on a late snapshot, play waits a moment for that notice, or for a snapshot that is on time.
   */
  #awaitsStallNotice(nowMs: number): boolean {
    if (
      this.#link.ordered ||
      !this.accumulator.stalled ||
      !this.inSync(nowMs) ||
      !this.accumulator.hasOld(this.#pressMs(nowMs, 0))
    ) {
      this.#noticeDueMs = Number.POSITIVE_INFINITY
      return false
    }
    this.#noticeDueMs = Math.min(this.#noticeDueMs, nowMs + NOTICE_MS)
    const lateMs = (this.timeline.tickAt(nowMs) - this.snapshots.newestTick) * this.#tickMs
    return nowMs < this.#noticeDueMs && lateMs > this.#clock.delayMs + this.#tickMs
  }

  #markStalled(nowMs: number): void {
    this.accumulator.stalled = true
    this.#stall.waits(nowMs)
  }

  /** After a stall of the client, its key events come all at once, and its unsent inputs may be too late. */
  #detectClientStall(nowMs: number, mayWait = true): void {
    const { pressClock } = this
    if (pressClock.observe(this.#clock.serverNow(nowMs))) this.accumulator.stalled = true
    const spareMs = this.#options.maxRewindMs / 2
    // An input that the server still waits for runs whole, in its own tick.
    if (mayWait && pressClock.recentStalledMs + spareMs < this.#late.waitTicks * this.#tickMs) return
    const lateTick = Math.ceil(this.#inputTickAt(nowMs) - spareMs / this.#tickMs)
    this.#sender.sent.withheldTick = Math.min(pressClock.stallTick, lateTick)
  }

  /** The time by which presses age. A new press counts from `inputTick`, but the lead adds nothing to its age. */
  #pressMs(nowMs: number, inputTick = this.prediction.inputTick): number {
    return this.timeline.matchMs(nowMs, inputTick) - this.pressClock.stalledMs
  }

  press(name: string, given: unknown, nowMs: number): void {
    this.#detectClientStall(nowMs)
    this.accumulator.press(name, given, this.display.playback.stamp, this.#pressMs(nowMs))
  }

  /** Stops play. Presses that wait get their tick first, because the screen has shown them already. */
  pause(nowMs: number): void {
    this.runTicks(nowMs)
    // Each press with values needs a tick of its own.
    for (let left = MAX_PRESSES_PER_TICK; left > 0; left--)
      if (this.accumulator.pressStamp() && this.#canTick(nowMs)) this.#runTick(nowMs)
    this.#sender.flush(nowMs)
    this.idle.end(this.prediction.inputTick)
    this.timeline.pause(nowMs)
  }

  /** The tick whose input is due: ahead of the server's current tick, so that the input arrives in time. */
  #inputTickAt(nowMs: number): number {
    return this.timeline.tickAt(nowMs) + this.lead.leadMs / this.#tickMs
  }

  /**
   * A tick whose snapshot has arrived gets no input, and only inputs acknowledge snapshots. So if snapshots keep
   * overtaking the inputs, the tick after the newest one is due at once. That happens when stalls leave the clock estimate
   * behind, and on a short path in a hidden tab, which runs ticks only when a snapshot arrives.
   */
  #dueTick(nowMs: number): number {
    const due = Math.floor(this.#inputTickAt(nowMs))
    const { newestTick } = this.snapshots
    if (due > newestTick || this.idle.tick >= 0) return due
    const isClockBehind = due < newestTick && this.#options.seat !== 0
    const inputTick = this.prediction.inputs.newestTick
    return isClockBehind || (inputTick >= 0 && inputTick < newestTick - 1) ? newestTick + 1 : due
  }

  /** Continues play at tick `due`. The ticks before it get no inputs, because these would arrive too late. */
  #jumpTo(due: number, isFirst: boolean, nowMs: number): void {
    const { prediction } = this
    this.#sender.flush(nowMs)
    if (!isFirst) {
      this.counts.stalls++
      this.lead.jump()
      this.#late.skipped(this.#sender.changes.sentTick)
    }
    const limit = this.snapshots.newestTick + prediction.maxAheadTicks + prediction.inputDelayTicks
    prediction.skipTo(Math.max(prediction.inputTick, Math.min(due, limit) - 1))
  }

  #runTick(nowMs: number): void {
    const { prediction, idle } = this
    this.#sampleInput(nowMs)
    if (idle.isOn && !idle.isEndedBy(this.accumulator)) return this.#runIdleTick()
    idle.end(prediction.inputTick)
    // A snapshot that has left late may come before the notice that the match has stood still for that long.
    if (this.accumulator.stalled || this.accumulator.pressStamp())
      this.accumulator.expire(this.#pressMs(nowMs, 0) - this.snapshots.head.sendOffsetMs)
    this.#expireOldPresses(nowMs)
    prediction.advance(this.accumulator, this.display.playback.stamp, this.#sender)
    this.pressClock.inputMade(prediction.inputTick)
    // An input that is made before it is due has a longer lead.
    const aheadMs = (prediction.inputTick - this.timeline.tickAt(nowMs)) * this.#tickMs
    this.#sender.sendTick(prediction.inputTick, nowMs, Math.max(this.lead.leadMs, aheadMs))
  }

  /** An idle player's input is never sent, so it counts as acknowledged. */
  #runIdleTick(): void {
    const { prediction, idle } = this
    prediction.advance(this.accumulator, this.display.playback.stamp)
    idle.inputTick = prediction.inputTick
    this.#sender.changes.mustSend(idle.inputTick)
    this.#sender.onInputAck(idle.inputTick)
    this.#late.idled()
  }

  /** After an outage, lets the server refuse the presses that it no longer waits for. Otherwise it would apply them now. */
  #expireOldPresses(nowMs: number): void {
    const { prediction } = this
    const { newestTick } = prediction.inputs
    // Fill in only a skipped tick. The server drops a client that sends new presses for a tick before its newest one.
    const tooLate = Math.min(this.#oldestUsefulTick(nowMs) - 1, prediction.inputTick)
    if (newestTick <= this.idle.inputTick || newestTick >= tooLate) return
    if (newestTick > this.pressClock.expiredTick(tooLate)) return
    if (tooLate < this.#late.releaseTick) return
    // If this input still runs in its own tick, it must hold what the client has predicted for the skipped ticks.
    const predicted = (_: number, level: number) =>
      prediction.present[heldInputOffset(this.#game, level) + prediction.seat] ?? 0
    prediction.fillIn(tooLate, this.#late.waitTicks > 0 ? this.accumulator.held.map(predicted) : this.accumulator.held)
    this.#sender.sendOne(tooLate, nowMs)
    this.#lateTick = tooLate
  }

  /** Reads the player's input. Its efforts are neutral while the page is hidden or not focused. */
  #sampleInput(nowMs: number): void {
    if (this.#isOver) return
    if (this.#host.isAway()) return this.accumulator.release()
    const pressMs = this.#pressMs(nowMs)
    this.accumulator.take(this.#options.sample(), this.display.playback.stamp, pressMs)
    this.accumulator.holdTaps(pressMs)
  }

  /** Moves the display forward to local time `nowMs` without drawing. Returns false until there is something to draw. */
  update(nowMs: number): boolean {
    this.runTicks(nowMs)
    if (!this.snapshots.ready) return false
    this.#sampleInput(nowMs)
    if (!this.display.advance(this.timeline.tickAt(nowMs), nowMs)) return false
    const { playback } = this.display
    this.counts.drawnFrames++
    if (playback.starved) this.counts.starvedFrames++
    this.events?.playUntil(playback.viewTick)
    this.display.watched?.advance(playback.viewTick)
    return true
  }

  /** Draws the display frame for local time `nowMs`. Returns false if there is nothing new to draw. */
  draw(nowMs: number): boolean {
    const { display } = this
    // Without a display, the tick timer draws. It also fires between ticks, as when the lead has shrunk.
    // A game with slow ticks needs those frames, or its snapshots and events would wait for the next tick.
    if (this.#host.requestFrame === undefined && !this.#isOver && this.#tickMs <= MAX_WAIT_MS) {
      if (this.prediction.tick !== display.drawnTick) this.#nextFrameMs = nowMs + 2 * this.#tickMs
      else if (nowMs < this.#nextFrameMs) {
        this.#sampleInput(nowMs)
        return false
      }
    }
    if (!this.update(nowMs)) return false
    const isDrawn =
      this.#host.requestFrame === undefined
        ? display.drawNewestTick()
        : display.draw(this.#inputTickAt(nowMs) - this.prediction.inputDelayTicks, this.accumulator)
    // Drawing has moved the moments of bodies and released entities on, so more events may be due.
    this.events?.playUntil(display.playback.viewTick)
    return isDrawn
  }
}
