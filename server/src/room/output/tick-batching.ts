/**
 * Lets a busy room run its ticks in batches. At 60 ticks and 20 snapshots a second, no player sees two of three ticks
 * before the third has run. So the room runs all three when the third is due, and each client sends their inputs in one
 * message. The process then wakes up less often, and reads fewer messages. Decision 035 gives the reasons.
 */
import { type CompiledGame, MAX_BATCH_TICKS } from '@tickmesh/shared/internal'
import { packToClient } from '../connection/player-connection.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import type { ServerPlayer } from '../players/player.ts'

/** The first tick of a batch waits at most this long for the last one. */
const MAX_WAIT_MS = 35
/** Batches begin after a second in which, on average, this many players have changed their input in each tick. */
const BUSY_CHANGES = 1.5
/** Batches end after a second with fewer changes than this in each tick. */
const CALM_CHANGES = 0.75
/** Batches also end after this time without any change. That is before players begin to go idle. */
const CALM_MS = 150
/** With more game messages a second from each player, the game is played by messages. Their answers should not wait. */
const MAX_MESSAGES = 0.5
/** The earlier ticks of a batch delay its snapshot. Usually they may take at most this share of a tick's interval. */
const MAX_DELAY = 0.5
/** After a second with too many game messages or slow ticks, ticks stay single for this many seconds. */
const SINGLE_SECONDS = 10
/** When batches end, the room waits at most about this long for single inputs. */
const MAX_ENDING_MS = 1_000

/** Returns how many ticks a batch of this game has. Each snapshot is that of a batch's last tick. */
export function batchTicksOf({ tickRate, ticksPerSnapshot }: CompiledGame): number {
  let ticks = Math.min(MAX_BATCH_TICKS, 1 + Math.floor((MAX_WAIT_MS * tickRate) / 1000))
  while (ticksPerSnapshot % ticks !== 0) ticks--
  return ticks
}

export class TickBatching {
  /** A tick is slow if it takes longer than this, without its output. */
  readonly slowMs: number
  /** `ending`: the room has asked its clients for single inputs, and keeps grouping until that message has arrived. */
  private state: 'single' | 'grouped' | 'ending' = 'single'
  /** The last batch while the state is `ending`. */
  private lastTick = 0
  /** True while the room is about to move. The next shard begins with single ticks. */
  private isMoving = false
  // What has happened in the current second.
  private ticks = 0
  private changes = 0
  private slowTicks = 0
  private messagesBefore = 0
  /** What the last second has shown. */
  private isBusy = false
  private singleSeconds = 0
  /** For how many ticks no player has changed its input. */
  private calmTicks = 0
  private readonly size: number
  private readonly tickRate: number
  private readonly time: RoomTickClock
  private readonly players: readonly ServerPlayer[]
  /** Counts the game's messages. Undefined if the room has batches however many there are. */
  private readonly inbox: { readonly applied: number } | undefined

  /** `size` is the number of ticks in a batch. With 1, the room never batches its ticks. */
  constructor(size: number, time: RoomTickClock, players: readonly ServerPlayer[], inbox: TickBatching['inbox']) {
    this.size = size
    this.tickRate = time.handle.rate
    this.slowMs = (MAX_DELAY * 1000) / this.tickRate / (size - 1)
    this.time = time
    this.players = players
    this.inbox = inbox
  }

  /** Call this after each tick. */
  endTick(tick: number, wasSlow: boolean): void {
    const { size } = this
    if (size === 1) return
    if (wasSlow) this.slowTicks++
    this.count()
    if (tick % size !== 0) return
    const wantsSingleTicks = this.isBusy && this.wantsSingleTicks()
    if (this.isBusy && !this.isMoving && !(wantsSingleTicks && this.time.allowsExtras)) {
      this.time.extras?.countBatch(wantsSingleTicks)
      this.group()
    } else if (this.state === 'grouped') this.end(tick)
    else if (this.state === 'ending' && tick >= this.lastTick) {
      this.state = 'single'
      this.time.batch(1)
    }
  }

  /** Call this when a migration is announced or called off. `tick` is the newest that has run. */
  moves(isMoving: boolean, tick: number): void {
    this.isMoving = isMoving
    if (isMoving && this.state === 'grouped') this.end(tick)
  }

  private count(): void {
    const { players, changes } = this
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player?.seated === true && player.input.idle.hasChanged) this.changes++
    }
    this.calmTicks = this.changes > changes ? 0 : Math.min(this.calmTicks + 1, this.tickRate)
    if (this.calmTicks * 1000 >= CALM_MS * this.tickRate) {
      this.isBusy = false
      this.changes = 0
    }
    if (++this.ticks < this.tickRate) return
    const messages = this.inbox?.applied ?? 0
    const hasManyMessages = messages - this.messagesBefore > Math.max(2, MAX_MESSAGES * players.length)
    if (hasManyMessages || 2 * this.slowTicks > this.ticks) this.singleSeconds = SINGLE_SECONDS
    else if (this.singleSeconds > 0) this.singleSeconds--
    this.isBusy = this.singleSeconds === 0 && this.changes >= (this.isBusy ? CALM_CHANGES : BUSY_CHANGES) * this.ticks
    this.messagesBefore = messages
    this.slowTicks = 0
    this.changes = 0
    this.ticks = 0
  }

  /** A client that loses datagrams wants snapshots between the usual ones, and so single ticks. */
  private wantsSingleTicks(): boolean {
    const { players } = this
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player?.connection.link.ordered === false && player.snapshots.quality.hasMeasuredLoss) return true
    }
    return false
  }

  /** Single inputs come early enough for a batch. So the room need not wait for its clients here. */
  private group(): void {
    this.state = 'grouped'
    this.time.batch(this.size)
    this.tell(this.size)
  }

  /** Grouped inputs come too late for single ticks. So the batches go on until all clients can have got the message. */
  private end(tick: number): void {
    // When a client gets it, it makes the input that is due a round trip and its margin after the message was sent.
    let waitMs = 0
    for (const { connection, snapshots, input } of this.players)
      if (connection.client.batchTicks === this.size)
        waitMs = Math.max(waitMs, snapshots.rtt.p95Ms + Math.max(0, input.buffer.usualMarginMs))
    this.lastTick = tick + Math.ceil((Math.min(waitMs, MAX_ENDING_MS) * this.tickRate) / 1000) + 2 * this.size
    this.state = 'ending'
    this.tell(1)
  }

  private tell(ticks: number): void {
    const givesReserves = ticks > 1 && !this.time.allowsExtras
    const { players } = this
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player === undefined || !player.connection.isWelcomed) continue
      const { connection } = player
      const { client } = connection
      const hasReserve = givesReserves && !connection.link.ordered && player.snapshots.quality.wantsReserve
      if (client.isDirectBot || (client.batchTicks === ticks && client.hasReserve === hasReserve)) continue
      client.batchTicks = ticks
      client.hasReserve = hasReserve
      // The next batch repeats a lost one, and is sent again half a tick later. The reserve lets both arrive in time.
      const reserveMs = Math.ceil(((ticks + 0.5) * 1000) / this.tickRate)
      connection.sendNow(packToClient({ t: 'group', ticks, ...(hasReserve && { reserveMs }) }))
    }
  }
}
