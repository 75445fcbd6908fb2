/**
 * Shows a room's match to spectators, each with the delay that it has chosen. If the room ends or moves to another shard,
 * the feed plays on by itself until they have seen its last tick. By then, the next shard has as much past as they need.
 *
 * To a spectator, the delayed match looks like a live one, because the server shifts all times by the delay.
 */

import { type CloseReason, NetError } from '@tickmesh/shared'
import {
  type CompiledGame,
  type EpochTriple,
  type HelloMessage,
  isStaleEpoch,
  type Link,
  MAX_WINDOW_TICKS,
  type PlainObject,
  packWholeView,
  type Simulation,
} from '@tickmesh/shared/internal'
import { callGuarded } from '../../log/catch-game-errors.ts'
import { failureLine } from '../../log/game-error-log-line.ts'
import type { GameCodecs } from '../../room/connection/game-codecs.ts'
import { packToClient } from '../../room/connection/player-connection.ts'
import { startFrom } from '../../room/connection/snapshot-ack-tracker.ts'
import type { Match } from '../../room/match/match.ts'
import type { RoomOptions } from '../../room/match/room-options.ts'
import type { RoomNotifier } from '../../room/output/room-notifier.ts'
import { welcomeOf } from '../../room/output/welcome.ts'
import { rosterOf } from '../../room/players/attribute-broadcast.ts'
import type { BroadcastChange } from '../../room/players/attribute-changes.ts'
import { ServerPlayer } from '../../room/players/player.ts'
import { joinPlayers, knownPlayer, partsOf } from '../../room/players/player-list.ts'
import type { Newcomer } from '../../room/players/resume-token.ts'
import { VIEW_FAILED } from '../../room/players/state-views.ts'
import { TREND_TICKS } from '../../room/snapshots/baseline-selector.ts'
import { type MotionMismatchListener, Replication } from '../../room/snapshots/replication.ts'
import { DelayBuffer } from './delay-buffer.ts'
import { DelayedBroadcastLog } from './delayed-broadcast-log.ts'
import { DelayedLifetimes } from './delayed-lifetimes.ts'
import { type FeedParts, type SpectatedRoom, Spectator } from './spectator.ts'
import { checkDelay, type SpectatorLimits } from './spectator-limits.ts'
import type { SpectatorView } from './spectator-view.ts'

/** While the server is overloaded, spectators get only every 4th snapshot. */
const OVERLOAD_DIVISOR = 4
/** A spectator who is back within this time gets the messages that it has missed. */
const RETURN_MS = 10_000

const TOO_OLD: CloseReason = {
  code: 'JOIN_REFUSED',
  message: 'this room changes too fast for your delay. Choose a shorter delay.',
}

/** The room runs no more ticks. */
interface Finale {
  /** Spectators see nothing after this tick. */
  lastTick: number
  /** The reason that spectators get after the last tick. Undefined until the server knows whether the room moves. */
  reason?: CloseReason
  /** Cancels the timer, which runs while somebody watches. */
  cancel?: (() => void) | undefined
}

/** Spectators with the same delay. They share encoded snapshots. */
interface Audience {
  readonly delayTicks: number
  readonly spectators: Spectator[]
  /** The `player` objects of these spectators, in the same order. */
  readonly players: ServerPlayer[]
}

export class SpectatorFeed {
  /** The message that names the room's next shard, if spectators can connect to it directly. */
  movedTo: Uint8Array | undefined
  readonly game: CompiledGame
  /** Undefined without interest management: spectators then see the whole world. */
  readonly view: SpectatorView | undefined
  private readonly replication: Replication
  private readonly parts: FeedParts
  private readonly options: RoomOptions
  private readonly world: Simulation['world']
  private readonly notifier: RoomNotifier
  private readonly limits: SpectatorLimits
  private readonly past: DelayBuffer
  private readonly lifetimes: DelayedLifetimes
  private readonly log: DelayedBroadcastLog
  private readonly audiences: Audience[] = []
  private readonly transaction: Match['transaction']
  private readonly maxDelayTicks: number
  /** The past begins after this tick. It is above 0 if the room ran elsewhere before. */
  private firstTick = 0
  private newestTick = 0
  /** The room's newest tick that was passed on to spectators, and when its tick 0 was due; NaN before the first. */
  private shownTick = 0
  private tickZeroMs = Number.NaN
  private finale: Finale | undefined
  private hasAdmitted = false

  constructor(
    { sim, history, lifetimes, transaction }: Pick<Match, 'sim' | 'history' | 'lifetimes' | 'transaction'>,
    codecs: GameCodecs,
    notifier: RoomNotifier,
    options: RoomOptions,
    limits: SpectatorLimits,
    onPlainType: MotionMismatchListener,
    view: SpectatorView | undefined,
  ) {
    const { game } = sim
    this.game = game
    this.view = view
    this.transaction = transaction
    this.notifier = notifier
    this.world = sim.world
    this.options = options
    this.limits = limits
    this.maxDelayTicks = this.ticksOf(limits.maxDelayMs)
    const ticks = this.maxDelayTicks + Math.max(MAX_WINDOW_TICKS, TREND_TICKS) + 2 * game.ticksPerSnapshot
    this.past = new DelayBuffer(sim, history, ticks, 'snapshots', view)
    this.lifetimes = new DelayedLifetimes(lifetimes, view ?? history, ticks)
    this.log = new DelayedBroadcastLog(game.roomAttributes)
    const { views } = notifier.changes
    if (views !== undefined) views.onSpectatorChange = (change) => this.log.addView(this.newestTick + 1, change)
    const { held, events, blocks } = this.past
    const world = {
      game,
      blocks,
      get level() {
        return sim.world.level
      },
    }
    const sources = { history: this.past, held, events, world, lifetimes: this.lifetimes }
    this.replication = new Replication(game, codecs, sources, options, onPlainType)
    const serverMs = () => options.clock.nowMs() + (options.clusterOffsetMs ?? 0)
    this.parts = {
      ignoredMessages: 0,
      replication: this.replication,
      codecs,
      serverMs,
      newestTick: () => this.newestTick,
    }
  }

  /** Converts a delay to ticks, rounded up to whole snapshots, so that spectators see nothing newer than intended. */
  private ticksOf(delayMs: number): number {
    const { tickRate, ticksPerSnapshot } = this.game
    return Math.ceil((delayMs * tickRate) / 1000 / ticksPerSnapshot - 1e-9) * ticksPerSnapshot
  }

  get ignoredMessages(): number {
    return this.parts.ignoredMessages
  }

  /** After a migration, spectators of the previous shard arrive within this time. */
  get awaitedMs(): number {
    return this.limits.maxDelayMs + RETURN_MS
  }

  get count(): number {
    let count = 0
    for (const { spectators } of this.audiences) count += spectators.length
    return count
  }

  /** True once the room runs on another shard. */
  get isMoved(): boolean {
    return this.finale?.reason !== undefined && this.finale.reason.code !== 'ROOM_CLOSED'
  }

  /** For how long spectators may still need this feed, from the moment at which its room is gone. */
  get neededMs(): number {
    const ms = this.awaitedMs
    const mayGetMore = this.firstTick > 0 && this.newestTick - this.firstTick < this.ticksOf(ms)
    return this.finale !== undefined && ((this.isMoved && this.count > 0) || mayGetMore) ? ms : 0
  }

  /** Whether a spectator who comes back has not got all that this feed has shown, or will show. */
  hasMoreFor(hello: HelloMessage): boolean {
    const { finale, options, game } = this
    const watched = this.watchedBy(hello)
    if (finale === undefined || watched === undefined || hello.room !== options.id || hello.game !== game.id)
      return false
    if (isStaleEpoch(options.epoch, hello.epoch)) return false
    const lastSnapshot = finale.lastTick - (finale.lastTick % game.ticksPerSnapshot)
    if (!this.isMoved || (watched.tick < lastSnapshot && lastSnapshot > this.firstTick)) return true
    return watched.said < this.log.saidBefore(this.log.stateAt(finale.lastTick).next)
  }

  /** Reads what the welcome of this match has told a spectator to say when it comes back. */
  private watchedBy({ watched, spectate, heard = 0 }: HelloMessage): SpectatedRoom | undefined {
    if (watched === undefined || spectate === undefined) return undefined
    const [seed, firstTick, offset, tick] = watched
    if (seed !== this.options.publicSeed) return undefined
    const said = firstTick === this.firstTick ? Math.min(heard + offset, this.log.said) : 0
    return { said, tick: Math.min(tick, this.newestTick) }
  }

  /** Adds a spectator, who gets the welcome in the next tick. Throws JOIN_REFUSED or ROOM_FULL. */
  admit(link: Link, newcomer: Newcomer, hello: HelloMessage): Spectator {
    const { spectate: delayMs = 0 } = hello
    checkDelay(this.limits, delayMs)
    if (this.count >= this.limits.max) {
      const problem = `all ${this.limits.max} places for spectators of the room "${this.options.id}" are taken.`
      throw new NetError('ROOM_FULL', problem, 'Try again later, or raise `spectators.max` of the server.')
    }
    const delayTicks = this.ticksOf(delayMs)
    const { clock, id, log } = this.options
    const message = this.hasAdmitted ? undefined : this.view?.blindBecause
    if (message !== undefined) log({ level: 'warn', event: 'hidden-from-spectators', message, room: id })
    this.hasAdmitted = true
    const window = { oldestView: 0, oldestKept: 0 }
    const { game, transaction } = this
    const player = new ServerPlayer(game, 0, newcomer, link, { tick: 0, window, maxRewindMs: 0, clock, transaction })
    const spectator = new Spectator(this.parts, player, delayTicks, id)
    spectator.heard = hello.heard
    spectator.watched = this.watchedBy(hello)
    // After a failover, the welcome has to wait for the whole delay. This keeps the client from giving up.
    if (spectator.watched !== undefined) link.send('reliable', packToClient({ t: 'ready' }))
    let audience = this.audiences.find((known) => known.delayTicks === delayTicks)
    if (audience === undefined) {
      audience = { delayTicks, spectators: [], players: [] }
      this.audiences.push(audience)
    }
    audience.spectators.push(spectator)
    audience.players.push(player)
    this.planNext()
    return spectator
  }

  /** Keeps a message that was sent to all players, so that spectators get it after their delay. */
  send(bytes: Uint8Array, change?: BroadcastChange, isMessage?: boolean): void {
    this.log.add(this.newestTick + 1, bytes, change, isMessage)
  }

  /** Call this when a restored room continues after `tick`. Of the time before, it has only the attributes and players. */
  continueAfter(tick: number, attributes: Readonly<PlainObject>, players: readonly ServerPlayer[]): void {
    this.firstTick = tick
    this.keep(tick)
    this.notifier.changes.views?.tellSpectators((change) => this.log.addView(tick, change))
    const known = players.filter(({ seated }) => seated).map((player) => [player.seat, knownPlayer(player)] as const)
    for (const [at, part] of partsOf(known).entries()) {
      const change = { ...(at === 0 && { room: { set: attributes } }), ...joinPlayers(part) }
      this.log.add(tick, packToClient({ t: 'attr', tick, ...change }), change)
    }
  }

  /** Call this when the room stops for a migration. Then call `redial` if it stays, or else `abandon`. */
  playOut(): void {
    if (Number.isNaN(this.tickZeroMs)) return
    this.finale ??= { lastTick: this.shownTick }
    this.planNext()
  }

  /** Lets all spectators connect again, because the room continues here with a new epoch. */
  redial(reason: CloseReason, epoch: EpochTriple): void {
    this.replication.retag(epoch)
    this.close(reason)
  }

  /** Call this if another shard runs the room now, or if it is lost. Only after a planned migration do spectators stay. */
  abandon(reason: CloseReason, lastTick = this.newestTick): void {
    if (this.finale === undefined) return this.close(reason)
    this.finale.lastTick = lastTick
    this.finale.reason = reason
    // The standbys know only the room as it is now, so spectators must not go to a standby first.
    this.sendNow({ t: 'standby', urls: [] })
  }

  /** If the room has failed or the server stops, spectators are disconnected at once. */
  roomEnds(reason: CloseReason): void {
    if (reason.code === 'ROOM_CLOSED' && this.finale?.reason === undefined) {
      this.past.keepLast(this.newestTick)
      this.playOut()
      // What the rules send between the last tick and the end belongs to the next tick.
      this.abandon(reason, this.newestTick + 1)
    } else this.close(reason)
  }

  /** Disconnects all spectators at once. By default, they learn what has become of the room. */
  close(reason = this.finale?.reason): void {
    for (const { spectators } of this.audiences.splice(0)) for (const one of spectators) this.sendAway(one, reason)
    this.finale?.cancel?.()
    this.finale = undefined
  }

  private sendAway({ player: { connection } }: Spectator, reason: CloseReason | undefined): void {
    if (this.movedTo !== undefined && connection.isOpen) connection.link.send('reliable', this.movedTo)
    if (reason !== undefined) connection.end(reason)
  }

  /** Adds the tick that has just run to the past that spectators will see. After an idle period, `from` is its first tick. */
  keep(tick: number, from = tick): void {
    this.newestTick = tick
    for (let at = Math.max(from, tick - this.past.ticks + 1); at <= tick; at++) this.past.keep(at)
    this.lifetimes.keep(tick)
  }

  /** Sends each spectator what it may see now. Call `keep` for this tick first. */
  tick(tick: number, dueMs: number, tickZeroMs: number, overload: number): void {
    if (this.finale !== undefined) return
    this.shownTick = tick
    this.tickZeroMs = tickZeroMs
    this.show(tick, dueMs, overload)
    this.log.forget(tick - this.maxDelayTicks - (RETURN_MS / 1000) * this.game.tickRate)
  }

  /** Without its room, the feed keeps the room's schedule by a timer. */
  private planNext(): void {
    const { finale, game } = this
    const { timer, clusterOffsetMs = 0 } = this.options
    if (finale === undefined || finale.cancel !== undefined || timer === undefined || this.count === 0) return
    const zeroMs = this.tickZeroMs - clusterOffsetMs
    // The timer stops while there are no spectators. When a spectator comes, the feed jumps to the tick that is due now.
    const tick = Math.max(
      this.shownTick + 1,
      Math.floor(((timer.nowMs() - zeroMs) * game.tickRate) / 1000) - game.ticksPerSnapshot,
    )
    const dueMs = zeroMs + (tick * 1000) / game.tickRate
    finale.cancel = timer.wakeAt(dueMs, () => {
      finale.cancel = undefined
      this.shownTick = tick
      this.past.age()
      callGuarded(
        () => this.show(tick, dueMs, 0),
        (error) => this.fail(error),
      )
      this.planNext()
    })
  }

  /** The encoder runs the game's `motion`, and no tick loop catches what that throws here. */
  private fail(error: unknown): void {
    const { id, log } = this.options
    log(failureLine('room-failed', 'spectators cannot see the rest of this match. The cause', error, { room: id }))
    this.close({ code: 'INTERNAL', message: 'The game has an error. Join again.' })
  }

  private show(tick: number, dueMs: number, overload: number): void {
    const { ticksPerSnapshot, tickRate } = this.game
    const { finale } = this
    // Overload makes snapshots rarer. But after more than MAX_WINDOW_TICKS, a packet would have to contain the whole world.
    const divisor = overload > 0 ? Math.min(OVERLOAD_DIVISOR, Math.floor(MAX_WINDOW_TICKS / ticksPerSnapshot)) : 1
    const every = ticksPerSnapshot * divisor
    for (let a = this.audiences.length - 1; a >= 0; a--) {
      const audience = this.audiences[a] as Audience
      const seen = tick - audience.delayTicks
      const lastTick = finale === undefined ? seen : finale.lastTick
      this.replication.delayMs = Math.ceil((audience.delayTicks * 1000) / tickRate)
      this.talk(audience, Math.min(seen, lastTick))
      if (finale?.reason !== undefined && seen >= lastTick) this.showLast(audience, seen, dueMs, finale)
      else if (seen >= 0 && seen <= lastTick && seen % every === 0)
        this.replication.send(audience.players, seen, this.options.clock.nowMs(), dueMs, overload)
      if (audience.spectators.length === 0) this.audiences.splice(a, 1)
    }
  }

  private showLast({ players, spectators }: Audience, seen: number, dueMs: number, { lastTick, reason }: Finale): void {
    const last = this.isMoved ? lastTick - (lastTick % this.game.ticksPerSnapshot) : lastTick - 1
    const lastDueMs = dueMs - ((seen - last) * 1000) / this.game.tickRate
    this.replication.sendLast(players, last, this.options.clock.nowMs(), lastDueMs)
    for (const spectator of spectators.splice(0)) this.sendAway(spectator, reason)
  }

  /** Sends all messages up to tick `seen`, and removes spectators whose connection has ended. */
  private talk({ spectators, players }: Audience, seen: number): void {
    const { cutTick } = this.past
    for (let i = spectators.length - 1; i >= 0; i--) {
      const spectator = spectators[i] as Spectator
      const { seated, connection } = spectator.player
      if (cutTick > 0 && seen < cutTick) connection.end(TOO_OLD)
      else if (connection.isOpen && !seated) this.welcome(spectator, seen)
      else if (connection.isOpen) spectator.receive(this.log, seen)
      if (connection.isOpen) continue
      spectators.splice(i, 1)
      players.splice(i, 1)
    }
  }

  private welcome(spectator: Spectator, seen: number): void {
    const { log, options, firstTick } = this
    const { player, delayTicks, heard, watched } = spectator
    const { connection, snapshots } = player
    // A resumed room does not know its earlier attributes and views. The initial ones would be wrong, and newer ones too early.
    if (heard === undefined && firstTick > 0 && seen < firstTick) return
    const { state, next } = log.stateAt(seen)
    const said = watched?.said ?? log.saidBefore(next)
    // A spectator who comes back waits until this feed has reached what it has seen already.
    if (watched !== undefined && (seen < Math.max(firstTick, watched.tick) || said > log.saidBefore(next))) return
    const roster = rosterOf(Math.max(0, seen), [...state.players])
    const before = Math.max(0, seen - 1, watched?.tick ?? 0)
    const welcome = welcomeOf(options, this.world, player, {
      attributes: state.room,
      tick: before + 1,
      tickZeroMs: this.shifted(this.tickZeroMs, delayTicks),
      nowMs: this.parts.serverMs(),
    })
    const first = Math.max(said, log.saidBefore(log.first))
    const standby = this.finale === undefined ? options.standby?.urls : undefined
    const view = state.view ?? this.notifier.changes.views?.beforeFirstTick()
    if (view === 'failed') return connection.end(VIEW_FAILED)
    const place = {
      ...(standby?.length && { standby }),
      ...(view && { sendsView: true }),
      said: heard,
      watched: [options.publicSeed, firstTick, first - (heard ?? 0)],
    }
    const notices = this.notifier.standingNotices(heard !== undefined)
    const whole = view ? [packWholeView(view)] : []
    connection.sendWelcome(packToClient({ ...welcome, ...roster.first, ...place }), [
      ...roster.more,
      ...whole,
      ...notices,
    ])
    spectator.begin(log, next, first)
    snapshots.lastSentTick = before
    player.seated = true
    // A full snapshot has no events. A packet that builds on the spectator's snapshot has all events since then.
    if (watched !== undefined && this.past.find(watched.tick) !== undefined) startFrom(snapshots, watched.tick)
  }

  private shifted(tickZeroMs: number, delayTicks: number): number {
    return tickZeroMs + (delayTicks * 1000) / this.game.tickRate
  }

  /** Sends a notice without the spectators' delay. Pass `tickZeroMs` if the room's schedule has changed. */
  sendNow(notice: object, tickZeroMs?: number): void {
    for (const { delayTicks, players } of this.audiences) {
      const time = tickZeroMs === undefined ? {} : { epochMs: this.shifted(tickZeroMs, delayTicks) }
      const bytes = packToClient({ ...notice, ...time })
      for (const { seated, connection } of players) if (seated) connection.send(bytes)
    }
  }
}
