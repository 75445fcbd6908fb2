/** The author's pause of one room. To its clients, it is the same as the pause of a shard that has no lease. */
import { NetError } from '@tickmesh/shared'
import type { Log } from '../../log/log-line.ts'
import { ASKING_BEAT } from '../../room/connection/heartbeats.ts'
import type { ServerRoom } from '../server-room.ts'

const PAUSED = 'The match is paused in the console.'
/** A client that reconnects learns the schedule from its welcome, so the schedule follows the clock this closely. */
const FOLLOW_MS = 25
const ASK_MS = 1_000

export class DebugPause {
  readonly #room: ServerRoom
  readonly #log: Log
  /** How many single ticks still have to run. */
  #steps = 0
  #askedMs = 0
  #hasWarned = false
  #cancel: (() => void) | undefined

  /** Returns the room's pause, and begins a pause if there is none. The room must be running. */
  static of(room: ServerRoom, log: Log): DebugPause {
    const { pause } = room.lifecycle
    return pause instanceof DebugPause ? pause : new DebugPause(room, log)
  }

  private constructor(room: ServerRoom, log: Log) {
    this.#room = room
    this.#log = log
    room.lifecycle.pause = this
    room.time.handle.pause()
    room.ticksPaused(PAUSED)
    this.#follow()
  }

  /** Lets the tick loop run one more tick. */
  step(): void {
    this.#steps++
    this.#room.time.handle.open(true)
  }

  endTick(): void {
    const room = this.#room
    if (room.closePolicy.reason !== undefined) return this.end()
    if (--this.#steps > 0) return
    room.time.handle.pause()
    // Clients go on and stop again at once. So they show the new tick, and make the inputs for the next tick.
    room.released()
    room.ticksPaused(PAUSED)
  }

  /** Only a tick can let a newcomer in. Its client tries again by itself. */
  refuseNewcomer(): never {
    const room = this.#room.id
    const message = `the room "${room}" is paused, so no one can join it. Press "Resume" in the console.`
    if (!this.#hasWarned) this.#log({ level: 'warn', event: 'room-paused', message, room })
    this.#hasWarned = true
    throw new NetError('NOT_READY', message)
  }

  end(): void {
    const room = this.#room
    this.#cancel?.()
    room.lifecycle.pause = undefined
    room.time.handle.shift()
    room.released()
    room.time.handle.open(false)
  }

  /** In a kept match, a client that connects now would otherwise get its welcome and the world only after the next tick. */
  #showWorld(nowMs: number): void {
    const room = this.#room
    const { match, time, seats, parts } = room
    const arrived = seats.players.filter(
      ({ seated, connection, snapshots, input }) => seated && connection.isOpen && snapshots.wantsFull && !input.direct,
    )
    if (arrived.length === 0) return
    const flush = (): void => {
      for (const { connection } of arrived) connection.outbox?.release(Number.POSITIVE_INFINITY)
    }
    // A paused client does not begin to predict, and so would not draw its own entities.
    room.released()
    flush()
    parts.replication.sendLast(arrived, match.tick, nowMs, time.dueMs(match.tick))
    room.ticksPaused(PAUSED)
    flush()
  }

  #follow(): void {
    const { match, time, seats, backup } = this.#room
    if (match.isOver) return
    const nowMs = time.nowMs()
    time.handle.shift()
    // This adds the time since the last call to the grace time of players who are away.
    seats.endReconnectWait()
    if (backup.parts.options.restartMs !== undefined) this.#showWorld(nowMs)
    // The game's tab is hidden while the author looks at the console. Its timers may run once a minute, but it answers beats.
    if (nowMs - this.#askedMs >= ASK_MS) {
      this.#askedMs = nowMs
      for (const { connection } of seats.players) if (!connection.client.isDirectBot) connection.sendNow(ASKING_BEAT)
    }
    this.#cancel = time.timer?.wakeAt(nowMs + FOLLOW_MS, () => this.#follow())
  }
}
