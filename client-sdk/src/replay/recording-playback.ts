/** Plays a recording in real time: runs the display frames, and reports events, players and attributes on the way. */
import { type Journal, NetError, type Seat } from '@tickmesh/shared'
import { Listeners } from '../api/listeners.ts'
import type { RoomFrame } from '../api/room.ts'
import type { EventInfo } from '../events/event-tracker.ts'
import type { ClientHost } from '../platform/client-host.ts'
import { RecordedPlayers } from './recorded-players.ts'
import { RecordingCursor } from './recording-cursor.ts'

export interface PlaybackOptions {
  /** The player whose view to show: see `room.follow`. Defaults to the first player; 0 is a spectator. */
  readonly seat?: Seat
  /** If true, the room waits for `play()`. */
  readonly paused?: boolean
  /** 1 by default. */
  readonly speed?: number
}

const MAX_SPEED = 64
/** After a longer time without frames, as in a hidden tab, the recording continues where it was. */
const LONGEST_FRAME_MS = 250
/** If the machine cannot compute the ticks in time, the recording plays slower, and the page stays usable. */
const MAX_TICKS_A_FRAME = 120

export class RecordingPlayback {
  readonly tape: RecordingCursor
  readonly known: RecordedPlayers
  readonly frameListeners = new Listeners<[view: object, frame: RoomFrame]>()
  readonly eventListeners = new Map<string, Listeners<[values: object, info: EventInfo]>>()
  state: 'playing' | 'paused' | 'closed'
  speed = 1
  drawnFrames = 0
  readonly #host: ClientHost
  readonly #tickRate: number
  readonly #view: object
  #lastMs: number | undefined
  #cancelFrame: () => void

  constructor(journal: Journal, host: ClientHost, { seat = 1, paused = false, speed = 1 }: PlaybackOptions) {
    this.setSpeed(speed)
    this.tape = new RecordingCursor(journal)
    this.known = new RecordedPlayers(this.tape.replay, seat)
    this.state = paused ? 'paused' : 'playing'
    const { shown } = this.tape
    this.#host = host
    this.#tickRate = journal.game.tickRate
    this.#view = { ...shown.byName, find: (id: number) => shown.find(id) }
    this.#cancelFrame = this.#frameSoon()
  }

  setSpeed(speed: number): void {
    if (!(typeof speed === 'number' && speed > 0 && speed <= MAX_SPEED)) {
      const problem = `the speed is ${speed}, but must be above 0 and at most ${MAX_SPEED}.`
      throw new NetError('BAD_ARGUMENT', problem, 'To stop, call pause(). To go back, call seek().')
    }
    this.speed = speed
  }

  play(): void {
    if (this.state !== 'paused') return
    if (this.#isAtEnd) this.seek(this.tape.firstTick)
    this.state = 'playing'
  }

  pause(): void {
    if (this.state === 'playing') this.state = 'paused'
  }

  seek(tick: number): void {
    if (typeof tick !== 'number' || Number.isNaN(tick))
      throw new NetError('BAD_ARGUMENT', `seek() got ${tick}.`, 'Pass a tick between firstTick and lastTick.')
    if (this.state === 'closed') return
    this.tape.seek(tick)
    this.tape.compose()
    if (this.tape.error === undefined) this.known.update()
  }

  close(): void {
    this.state = 'closed'
    this.#cancelFrame()
    this.tape.shown.end()
  }

  get #isAtEnd(): boolean {
    return this.tape.position >= this.tape.replay.lastTick
  }

  #frameSoon(): () => void {
    const host = this.#host
    return host.requestFrame?.(this.#drawFrame) ?? host.at(host.now() + 1000 / this.#tickRate, this.#drawFrame)
  }

  readonly #drawFrame = (): void => {
    const { tape, known } = this
    this.#cancelFrame = this.#frameSoon()
    const nowMs = this.#host.now()
    const seconds = Math.min(LONGEST_FRAME_MS, nowMs - (this.#lastMs ?? nowMs)) / 1000
    this.#lastMs = nowMs
    if (this.state === 'playing')
      tape.advance(Math.min(MAX_TICKS_A_FRAME, seconds * this.#tickRate * this.speed), this.#reportTick)
    if (tape.error !== undefined || this.#isAtEnd) this.pause()
    if (this.state === 'closed') return
    tape.compose()
    this.drawnFrames++
    const { position: tick } = tape
    // With another seed, `entityObjects` makes its objects anew. They may look different for their own player.
    const seed = tape.shown.seed + known.seat
    this.frameListeners.call(this.#view, { nowMs: this.#host.now(), tick, viewTick: tick, own: known.seat, seed })
  }

  readonly #reportTick = (): void => {
    const { tape, known } = this
    const { replay } = tape
    const { tick } = replay
    const events = replay.events(tick).map((event, n) => ({ ...event, cause: replay.causeOf(tick, n) }))
    known.update()
    for (const { name, values, cause } of events) {
      const own = cause !== 0 && cause === known.seat
      if (this.state !== 'closed') this.eventListeners.get(name)?.call(values, { predicted: false, own, tick })
    }
    // A listener has paused the room, to show this very moment.
    if (this.state !== 'playing') tape.position = Math.min(tape.position, replay.tick)
  }
}
