/** What one player does: reads its input messages, and says which inputs each tick uses. Allocates nothing. */
import type { CompiledGame, FrameHead, InputMessageHead, Simulation } from '@tickmesh/shared/internal'
import type { GameCodecs } from '../connection/game-codecs.ts'
import type { SnapshotAckTracker } from '../connection/snapshot-ack-tracker.ts'
import type { RewindWindow } from '../match/match.ts'
import { AfkTimer } from './afk-timer.ts'
import { hasPossibleBlends } from './blend-validator.ts'
import {
  ACK_IMPOSSIBLE,
  CheatSuspicionCounters,
  DELAY_TOO_LONG,
  INPUT_CONTRADICTS,
  INPUT_IGNORED,
} from './cheat-suspicion-counters.ts'
import type { DirectBotInput } from './direct-bot-input.ts'
import { InputBuffer, type InputBufferOptions } from './input-buffer.ts'
import { InputWait } from './input-wait.ts'
import { MAX_TRUSTED_JITTER_MS, ViewStampValidator, type ViewTiming } from './view-stamp-validator.ts'
import { WaitedTicks } from './waited-ticks.ts'

export interface PlayerInputOptions extends InputBufferOptions {
  /** The newest tick that has run. */
  readonly tick: number
  readonly window: RewindWindow
}

/** The longest wait of an input that a snapshot can report. An idle period can last longer, and then the snapshot reports none. */
const MAX_HOLD_MS = 4_000

/** Above this tick rate, clients never repeat a message. The server then cannot tell stalled snapshots from lost ones. */
const MAX_REPEATING_RATE = 125

interface InputTiming extends ViewTiming {
  /** False if the message may have arrived before `receivedAtMs`. It then measures neither lead nor round trip. */
  isArrivalExact: boolean
}

interface Schedule {
  readonly batchTicks: number
  dueMs(tick: number): number
}

export class PlayerInput {
  readonly buffer: InputBuffer
  readonly idle: AfkTimer
  readonly suspicion: CheatSuspicionCounters
  /** Which moment of the match the player's screen showed at each input. */
  readonly stamps: ViewStampValidator
  readonly timing: InputTiming = { lagMs: 0, marginMs: 0, rttMs: 0, jitterMs: 0, delayMs: 0, isArrivalExact: true }
  /** When the message has arrived. Set this before `receive`: as an argument, a fraction would allocate memory. */
  receivedAtMs = 0
  /** True once the player has sent a usable input, or has acknowledged a snapshot by a ping. */
  hasPlayed = false
  /** True if the client has confirmed a pause, and so has sent its last input. */
  hasStopped = false
  /** Set for a server bot, whose inputs bypass the buffer. */
  direct: DirectBotInput | undefined = undefined
  /** Set while the server waits for this player's late inputs. */
  wait: InputWait | undefined = undefined
  /** The last tick in which the server has taken back a guess for any player, whose rivals may then see it jump. */
  takenBackTick = -1
  private readonly snapshots: SnapshotAckTracker
  private readonly waited = new WaitedTicks()
  /** The newest tick in the client's last input message; -1: none. */
  private receivedTick = -1
  /** When the message that `receivedTick` belongs to has arrived. */
  private firstReceivedAtMs = 0
  private isReported = true
  private readonly neverRepeats: boolean

  constructor(game: CompiledGame, snapshots: SnapshotAckTracker, options: PlayerInputOptions, nowMs: number) {
    this.snapshots = snapshots
    this.neverRepeats = game.tickRate > MAX_REPEATING_RATE
    this.receivedAtMs = nowMs
    this.suspicion = new CheatSuspicionCounters(game.tickRate, game.presses.length)
    this.buffer = new InputBuffer(game, options.tick, options, this.suspicion, this.waited)
    this.idle = new AfkTimer(game)
    this.stamps = new ViewStampValidator(snapshots.sent, options.window, 1000 / game.tickRate, 1000 / game.snapshotRate)
  }

  /** For how many ticks the client may send nothing, because its input holds. Its acknowledgements wait as long. */
  get quietTicks(): number {
    const { unchangedUntilTick, ring } = this.buffer
    return ring.newestTick < 0 ? 0 : Math.max(0, unchangedUntilTick - ring.newestTick)
  }

  /** Call this when the player has a new connection. With `keepsInputs`, its client still has its inputs for later ticks. */
  newLink(nowMs: number, keepsInputs: boolean): void {
    if (!keepsInputs) {
      this.buffer.newLink()
      this.timing.lagMs = 0
    }
    this.wait?.newLink()
    this.receivedTick = -1
    this.isReported = true
    this.receivedAtMs = nowMs
  }

  /** Call this before each tick of a game that runs late inputs. With 0, the server does not wait for this player. */
  waitFor(maxMs: number, seat: number, sim: Simulation): InputWait | undefined {
    const { waited } = this
    waited.isOn = maxMs > 0
    if (maxMs > 0) this.wait ??= new InputWait(seat, sim, this, waited, maxMs)
    else {
      this.wait = undefined
      waited.openTick = -1
    }
    return this.wait
  }

  /** Reads an input message. `tick` is the newest that has run. Returns false if the message is malformed. */
  receive(bytes: Uint8Array, codecs: GameCodecs, tick: number, schedule: Schedule, ordered: boolean): boolean {
    const { buffer } = this
    const { ring } = buffer
    const { inputHead: head } = codecs
    const newestBefore = ring.newestTick
    const result = codecs.inputCodec.decode(codecs.reader.start(bytes, 1), head, ring, tick)
    if (result === 'malformed') return false
    this.readHead(head, ordered)
    if (result === 'far') {
      this.suspicion.note(INPUT_IGNORED, 1, Math.max(0, head.newestTick - tick))
      return true
    }
    this.hasPlayed = true
    const { ackTick, rtt } = this.snapshots
    if (ackTick >= 0 && head.ackTick === ackTick) this.stamps.updateViewLag(head, this.timing, rtt)
    if (!ordered) this.measureLoss(head, newestBefore, schedule.batchTicks)
    buffer.marginMs = schedule.dueMs(head.newestTick) - this.receivedAtMs
    // A datagram with a change can get lost, so no input holds on such a link.
    if (!ordered) {
      head.holds = false
      this.wait?.onDatagram(head, newestBefore)
    }
    buffer.onReceived(head, newestBefore, schedule.batchTicks, ordered, this.timing.isArrivalExact)
    return true
  }

  /** A client sends one message for each batch of ticks. */
  private measureLoss({ newestTick, newMask }: InputMessageHead, newestBefore: number, batchTicks: number): void {
    const advance = Math.floor(newestTick / batchTicks) - Math.floor(newestBefore / batchTicks)
    const ticks = newestTick - newestBefore
    // A datagram repeats the inputs of lost ones. If it lacks some, the client has skipped those ticks, or has been cut off.
    const isWhole = ticks < 31 && (~newMask & ((1 << ticks) - 1)) === 0
    const isIntended = newestBefore < 0 || !isWhole
    if (advance > 1 && this.isAfterIdle(newestBefore)) this.snapshots.quality.onInputAfterIdle(this.receivedAtMs)
    else this.snapshots.quality.onInputMessage(this.receivedAtMs, advance, !isIntended)
    if (batchTicks === 1) this.snapshots.quality.excuseThrottling(this.buffer.ring.newestTick)
    if (this.neverRepeats) this.snapshots.quality.onRepeat(this.receivedAtMs)
  }

  private isAfterIdle(inputTick: number): boolean {
    return this.snapshots.idle.tick >= 0 || inputTick <= this.snapshots.idle.wokenTick
  }

  /** Learns about the connection and the client's screen from the first fields of an input message. */
  readHead(head: InputMessageHead, ordered: boolean): void {
    const { suspicion, timing, snapshots } = this
    suspicion.messages++
    if (head.contradicts) suspicion.note(INPUT_CONTRADICTS, 1, 1)
    // Ignore repeated copies of a message: the client measures its round trip with the first one.
    if (head.newestTick !== this.receivedTick) {
      this.receivedTick = head.newestTick
      this.firstReceivedAtMs = this.receivedAtMs
      this.isReported = !timing.isArrivalExact
    } else if (head.ackHoldMs > 0 || head.ackTick === snapshots.ackTick) {
      // Otherwise the copy only acknowledges a snapshot, because the client has no new input.
      snapshots.quality.onRepeat(this.receivedAtMs)
    }
    const invented = snapshots.acknowledge(head, this, ordered)
    if (invented > 0) suspicion.note(ACK_IMPOSSIBLE, 1, invented)
    const { meanMs, jitterMs } = snapshots.rtt
    timing.rttMs = meanMs
    timing.jitterMs = Math.min(jitterMs, MAX_TRUSTED_JITTER_MS)
    timing.delayMs = head.interpolationDelayMs
    const delayOverMs = this.stamps.clampDelay(timing)
    // On a slow connection, the client rightly shows other players with a long delay. So do not judge this delay before
    // a round trip was measured.
    if (delayOverMs > 0 && snapshots.ackTick >= 0) suspicion.note(DELAY_TOO_LONG, 1, delayOverMs)
    timing.marginMs = this.buffer.usualMarginMs
  }

  /** Returns the tick of the input by whose view this tick is judged. */
  resolve(tick: number, seat: number, sim: Simulation): number {
    if (this.direct !== undefined) {
      this.direct.apply(sim)
      this.idle.update(sim, seat, false)
      return tick
    }
    this.suspicion.startTick(tick)
    const inputTick = this.resolveTick(tick, seat, sim)
    this.idle.update(sim, seat, this.buffer.neutral)
    return inputTick
  }

  /** Like `resolve`, but also for a tick that runs late. */
  resolveTick(tick: number, seat: number, sim: Simulation): number {
    const { wait } = this
    wait?.prepare(tick)
    const inputTick = this.buffer.resolve(tick, seat, sim, this.stamps, this.timing)
    wait?.classify(tick)
    if (wait !== undefined && this.stamps.isAsClaimed) this.believeBlends(inputTick, seat, sim)
    return inputTick
  }

  /** Without its blends, a shot is judged by the view stamp alone. */
  private believeBlends(inputTick: number, seat: number, sim: Simulation): void {
    const { ring } = this.buffer
    const slot = ring.find(inputTick)
    const origin = slot < 0 ? undefined : ring.origins[slot]
    if (origin !== undefined && hasPossibleBlends(sim.game, origin, this.stamps, this.snapshots.sent))
      sim.inputs.blends[seat] = origin
  }

  /** Call this with the number of ticks that an idle period has left out. */
  skip(ticks: number): void {
    this.buffer.skip(ticks)
    this.idle.skip(ticks)
  }

  /** Tells the client in the head of a snapshot what has become of its inputs since the last snapshot. */
  report(head: FrameHead, nowMs: number): void {
    const { buffer } = this
    head.newestInputTick = this.wait?.newestInputAt(head.tick) ?? buffer.ring.newestTick
    head.followsTakeBack = (this.wait !== undefined && this.takenBackTick > head.tick - head.usedCount) || undefined
    head.usedMask = buffer.usedMask
    head.marginMs = buffer.sinceSnapshot.minMarginMs
    head.lateInputs = buffer.sinceSnapshot.late
    head.refusedPresses = buffer.sinceSnapshot.refused
    // The lowest 8 bits of the newest received tick, from which the client computes its round trip; -1: no news.
    head.echo = this.isReported ? -1 : this.receivedTick & 255
    head.holdMs = nowMs - this.firstReceivedAtMs
    if (head.holdMs > MAX_HOLD_MS) head.echo = -1
    this.isReported = true
    buffer.snapshotSent()
  }
}
