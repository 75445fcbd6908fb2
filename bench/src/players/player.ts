/**
 * A player with the real client SDK, in one seat of one match, across reconnects and page reloads. It counts its presses,
 * and records what goes wrong. Each bench joins and steers in its own way.
 */
import type { Room } from '@tickmesh/client'
import type { CloseReason, Shape } from '@tickmesh/shared'
import { sum } from '../figures.ts'
import type { MadeInputs } from './lost-inputs.ts'
import { SnapshotMonitor } from './snapshot-monitor.ts'

export interface Failure {
  readonly kind: 'refused' | 'match-lost' | 'seat-lost'
  readonly why: string
}

export class Player<S extends Shape = Shape> {
  readonly snapshots = new SnapshotMonitor()
  /** The reason for each lost connection. */
  readonly losses: string[] = []
  /** One for each load of the page. */
  readonly rooms: Room<S>[] = []
  /** The player's id in its match. */
  id = ''
  failure: Failure | undefined
  /** Turn this off some time before counting, so that the last presses can arrive. */
  isPressing = true
  /** Presses that `pressUnlessPaused` did not make. */
  withheld = 0
  #made = 0
  #dueMs = 0
  #isPaused = false

  get room(): Room<S> | undefined {
    return this.rooms.at(-1)
  }

  get isConnected(): boolean {
    return this.room?.connection.state === 'connected'
  }

  get presses(): MadeInputs {
    return { made: this.#made, dropped: this.total('droppedPresses'), refused: this.total('refusedPresses') }
  }

  /** Adds up a counter of the client over all loads of the page. */
  total(counter: 'droppedPresses' | 'refusedPresses' | 'checkFailures' | 'ownCorrections'): number {
    return sum(this.rooms.map(({ stats }) => stats[counter]))
  }

  /** Call this after each join. The match is lost if the room closes for a reason that is not planned. */
  takeSeat(room: Room<S>, isPlanned: (reason: CloseReason) => boolean = () => false): void {
    const [first] = this.rooms
    const id = room.players.get(room.seat)?.id ?? ''
    if (first === undefined) this.id = id
    else if (!room.resumed || room.id !== first.id || room.seat !== first.seat || id !== this.id)
      this.failure ??= { kind: 'seat-lost', why: 'the player came back as a new one.' }
    this.rooms.push(room)
    this.#isPaused = false
    room.onNotice(({ kind }) => {
      if (kind === 'paused' || kind === 'resumed') this.#isPaused = kind === 'paused'
    })
    room.onConnection(({ state, reason }) => {
      if (state === 'connected') this.#isPaused = false
      if (state !== 'reconnecting' || this.snapshots.isCutOff) return
      this.snapshots.isCutOff = true
      this.losses.push(`${reason?.code} ${reason?.message}`)
    })
    room.onClose((reason) => {
      if (!isPlanned(reason)) this.failure ??= { kind: 'match-lost', why: `${reason.code}: ${reason.message}` }
    })
  }

  /** Returns true at random times, `meanMs` apart on average. */
  isDue(meanMs: number, random = Math.random): boolean {
    if (performance.now() < this.#dueMs) return false
    this.#dueMs = performance.now() + 2 * meanMs * random()
    return true
  }

  /** Makes a press, and returns its value for `sample`: 1, or 0 if the player does not press now. */
  press(): number {
    if (!this.isPressing || this.room === undefined) return 0
    this.#made++
    return 1
  }

  /** Like `press`, for a player who waits while the server says that the match is paused, as it does before a reload. */
  pressUnlessPaused(): number {
    if (!this.#isPaused) return this.press()
    if (this.isPressing) this.withheld++
    return 0
  }
}
