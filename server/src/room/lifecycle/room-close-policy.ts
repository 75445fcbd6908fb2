/**
 * Decides when a room ends: when the rules close it, or when it has been empty for long.
 *
 * Some empty rooms wait for players. If they ended sooner, the players who follow a link to the room would create it
 * anew, without the attributes with which it was made.
 *
 * - A room that was made with attributes waits for its first player.
 * - A private room also waits for players who have lost the connection, for example because they sent the link to friends
 *   with their phone, which then suspended the client. Players who leave end the room, as in any other room.
 *
 * A persistent room with saved seats sleeps instead, unless a timer is near. If only a timer has woken it, it does so soon.
 *
 * Bots do not count: they come and go with the people.
 */
import type { CloseReason } from '@tickmesh/shared'
import { assert } from '@tickmesh/shared/internal'
import type { TickHandle } from '../../tick/tick-loop.ts'
import { isForTimer } from '../api/creation-options.ts'
import type { RepeatedEnd } from '../effects/repeated-end.ts'
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import type { Commit } from '../match/commit.ts'
import type { RoomOptions } from '../match/room-options.ts'
import { type Seats, UNPLAYED_MS } from '../seats/seats.ts'

/**
 * After this time without connected players, a room that no spectator watches slows down: it runs its ticks in batches,
 * so that the process wakes up less often. If nobody has ever played in it, it slows down at once.
 */
const DOZE_AFTER_MS = 2_000
/** A slowed-down room wakes up about once in this time, and runs all ticks that have become due. */
const DOZE_MS = 100
const AWAITED_MS = 300_000
/** After all people have been away for this long, a persistent room sleeps with their seats, and a full server ends the room. */
export const ABANDONED_MS = 120_000
/** A room that has woken for a timer stays this long, for a player who has just been sent to it. */
const UNVISITED_MS = 5_000
/** After this long, any other room ends, whatever its grace periods. A persistent room ends when they are over. */
const MAX_ABANDONED_MS = 3_600_000
const ALL_AWAY: CloseReason = { code: 'ROOM_CLOSED', message: 'The room closed, because all its players were away.' }
const NEVER = 2 ** 29
/** The end waits for the standbys at most this long. */
const MAX_COMMIT_MS = 1_000
const NOBODY_LEFT: CloseReason = {
  code: 'ROOM_CLOSED',
  message: 'The room closed because it was empty. Join again to open a new one.',
}
/** Worlds, journals and the wire keep a tick in 31 bits. What is left is for inputs and timers that lie ahead. */
export const LAST_TICK = 2 ** 31 - 2 ** 21
const OUT_OF_TICKS: CloseReason = {
  code: 'ROOM_CLOSED',
  message: 'The room has run for as long as a room can. Join again.',
}

/**
 * - `due`: `onLeave` and `onDispose` have yet to run.
 * - `ended`: they have run.
 * - `reverted`: the match has ended, and goes back to its last save.
 * - `unrecorded`: a release up to 0.6.0 has stored the match. It may have run them, and let their effects out.
 * - `unknown`: the same, and the copy may have some of those effects.
 */
export type EndStage = 'due' | 'ended' | 'reverted' | 'unrecorded' | 'unknown'

export class RoomClosePolicy {
  /** Why the room ends. Setting this ends it after the tick that is running, or between two ticks after the next one. */
  reason: CloseReason | undefined
  stage: EndStage = 'due'
  /** Set in the stage `unknown`. */
  repeatedEnd: RepeatedEnd | undefined
  /** The tick of a persistent world's last save. An ended copy is past it, because each record of the end takes a tick. */
  savedTick: number | undefined
  /** True if the room ends without `onRestore`. */
  skipsRestore = false
  /** True if the room runs an outdated version. It then ends as soon as it is empty, so that new clients can use its id. */
  isOutdated = false
  private readonly options: RoomOptions
  private readonly commit: Commit
  /** The last tick of the match. -1: the room does not end. */
  private lastTick = -1
  /** The tick at which a resumed room ends without running another, or -1. */
  private endedTick = -1
  private emptyTicks = 0
  /** For how many ticks people have had seats, of whom none was connected. */
  private awayTicks = 0
  /** The number of ticks for which the room is sure to stay open while it is empty. An idle period must end by then. */
  ticksLeft = NEVER
  /** True while the room waits for players, although it is empty. */
  isAwaited: boolean
  /** True if a timer has woken the room, and no person has been connected since. */
  private isUnvisited: boolean
  /** True if the room would sleep, but for a timer that is near. */
  private isKeptByTimer = false

  constructor(options: RoomOptions, commit: Commit) {
    this.commit = commit
    this.options = options
    this.isUnvisited = isForTimer(options.created)
    this.isAwaited = !this.isUnvisited && Object.keys(options.created ?? {}).length > 0
  }

  /** True while the room is awake only for its timers. The lobby treats it as one that sleeps. */
  get isOnlyForTimers(): boolean {
    return this.isUnvisited || this.isKeptByTimer
  }

  /** True once the last tick has run. */
  get isDue(): boolean {
    return this.lastTick >= 0
  }

  get haveHooksRun(): boolean {
    return this.stage === 'ended' || this.stage === 'reverted'
  }

  /** Whether the room has resumed only in order to end. */
  get endsAtOnce(): boolean {
    return this.endedTick >= 0
  }

  /** Lets a room that has just resumed at `tick` end there. */
  endAt(tick: number, reason: CloseReason, skipsRestore: boolean): void {
    this.reason = reason
    this.skipsRestore = skipsRestore
    if (tick > 0 || skipsRestore) this.endedTick = tick
  }

  /** Call this in place of the first tick. Returns false unless the room `endsAtOnce`. */
  endAgain(match: { tick: number }): boolean {
    if (this.endedTick < 0) return false
    match.tick = this.endedTick
    this.lastTick = this.endedTick
    this.endOnceCommitted()
    return true
  }

  /** Whether the room is empty, and runs only because it waits for players. */
  isOnlyAwaited(seats: Seats): boolean {
    return this.isAwaited && seats.free.taken === 0
  }

  /** For how long all people have been away, if a full server may end the room for that. Otherwise 0. */
  abandonedMs({ players, free }: Seats, tickRate: number): number {
    const ms = (this.awayTicks * 1000) / tickRate
    if (ms < ABANDONED_MS || ms < this.options.graceMs) return 0
    // A player may have come since the last tick.
    return free.reservations.size === 0 && areAllAway(players) ? ms : 0
  }

  /** Decides whether this tick is the last. */
  endTick(tick: number, seats: Seats, handle: TickHandle, featureRegistry: FeatureRegistry): void {
    assert(tick > this.commit.tick, "a tick's record says whether it is the last")
    if (tick >= LAST_TICK) this.reason ??= OUT_OF_TICKS
    if (this.isUnvisited && hasConnectedPerson(seats.players)) this.isUnvisited = false
    if (this.reason === undefined) this.endIfIdle(seats, handle, featureRegistry)
    this.awayTicks = seats.disconnected.count > 0 && areAllAway(seats.players) ? this.awayTicks + 1 : 0
    if (this.awayTicks > 0) this.endIfAbandoned(seats, handle.rate, featureRegistry)
    else this.isKeptByTimer = false
    if (this.reason !== undefined) this.lastTick = tick
  }

  private endIfAbandoned({ players, free }: Seats, tickRate: number, { services, keepsOpen }: FeatureRegistry): void {
    const waitMs = this.isDoneWithTimer(services) ? UNVISITED_MS : ABANDONED_MS
    if (this.awayTicks * 1000 < waitMs * tickRate || keepsOpen || free.reservations.size > 0) return
    const { saves, savedSeats } = services
    const isOver = this.awayTicks * 1000 >= MAX_ABANDONED_MS * tickRate && saves?.head.world === undefined
    const maySleep = savedSeats?.keepsAll(players) === true
    this.isKeptByTimer = maySleep && savedSeats.isTimerNear
    if (isOver || (maySleep && !this.isKeptByTimer)) this.reason ??= ALL_AWAY
  }

  private isDoneWithTimer({ savedSeats }: FeatureRegistry['services']): boolean {
    return this.isUnvisited && savedSeats?.isWaiting !== true
  }

  /** Closes the room once its last tick is logged, so that the last snapshot is final, or after 1 s. */
  endOnceCommitted(tick = this.lastTick, tickRate = 0): void {
    if (this.reason === undefined || !this.isDue) return
    const isLogged = this.commit.isLogged(this.lastTick)
    if (isLogged || tick - this.lastTick > (tickRate * MAX_COMMIT_MS) / 1000) this.options.onEnd(this.reason)
  }

  private endIfIdle(
    { players, disconnected, hasPlayed, free }: Seats,
    handle: TickHandle,
    featureRegistry: FeatureRegistry,
  ): void {
    const { idleMs } = this.options
    this.emptyTicks = players.length > disconnected.count ? 0 : this.emptyTicks + 1
    this.isAwaited = this.remainsAwaited(players)
    const emptyMs = (this.emptyTicks * 1000) / handle.rate
    const dozeMs = hasPlayed && emptyMs < DOZE_AFTER_MS ? 0 : DOZE_MS
    if (this.emptyTicks > 0 && !featureRegistry.services.spectators?.count)
      handle.markEmpty(Math.max(1, Math.floor((dozeMs * handle.rate) / 1000)))
    const usualMs = this.isAwaited ? AWAITED_MS : hasPlayed ? idleMs : Math.min(idleMs, UNPLAYED_MS)
    const maxMs = this.isDoneWithTimer(featureRegistry.services) ? Math.min(usualMs, UNVISITED_MS) : usualMs
    const leftMs = (this.isOutdated && hasPlayed && !this.isAwaited ? 0 : maxMs) - emptyMs
    if (leftMs < 0 && free.taken === 0 && !featureRegistry.keepsOpen) this.reason = NOBODY_LEFT
    this.ticksLeft = this.emptyTicks === 0 || leftMs < 0 ? NEVER : Math.floor((leftMs * handle.rate) / 1000)
  }

  /** Call this with the number of ticks that an idle period has left out. */
  skip(ticks: number): void {
    if (this.emptyTicks > 0) this.emptyTicks += ticks
    if (this.awayTicks > 0) this.awayTicks += ticks
  }

  private remainsAwaited(players: Seats['players']): boolean {
    let hasPeople = false
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player === undefined || player.who.isBot === true) continue
      if (!player.away) return false
      hasPeople = true
    }
    return hasPeople ? this.options.created?.private === true : this.isAwaited
  }
}

function hasConnectedPerson(players: Seats['players']): boolean {
  for (let i = 0; i < players.length; i++) if (players[i]?.away === false && players[i]?.who.isBot !== true) return true
  return false
}

/** False if there are no people. */
function areAllAway(players: Seats['players']): boolean {
  let hasPeople = false
  for (let i = 0; i < players.length; i++) {
    const player = players[i]
    if (player === undefined || player.who.isBot === true) continue
    if (!player.away) return false
    hasPeople = true
  }
  return hasPeople
}
