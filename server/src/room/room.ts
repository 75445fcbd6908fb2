/**
 * One match and its tick. What players send between two ticks waits for the next one. Once a room has run for a while,
 * its ticks allocate no memory of their own. If the game's code throws, `tick()` throws, and the host closes only this
 * room.
 */

import type { CloseReason } from '@tickmesh/shared'
import type { CompiledGame } from '@tickmesh/shared/internal'
import { makeInterest, staleTicksOf } from '../interest/make-interest.ts'
import { type StepWatch, watchSteps } from '../interest/reads/step-watch.ts'
import { plainTypeLine } from '../log/failure-line.ts'
import type { TickedRoom, TickHandle } from '../tick/tick-loop.ts'
import { AttributeBroadcast } from './attributes/attribute-broadcast.ts'
import { Backup } from './backup/backup.ts'
import { OutputCommit } from './backup/output-commit.ts'
import { type RestoredParts, restoreRoom, type TokenMaker } from './backup/restore-room.ts'
import type { RoomReplica } from './backup/room-replica.ts'
import { Effects } from './effects/effects.ts'
import { ArrivedInputs } from './inputs/arrived-inputs.ts'
import { prefetch } from './inputs/prefetch.ts'
import { resolveInputs } from './inputs/resolve-inputs.ts'
import { Lifecycle } from './lifecycle/lifecycle.ts'
import { RoomEnd } from './lifecycle/room-end.ts'
import { RoomTime } from './lifecycle/room-time.ts'
import { groupTicksOf, TickGroups } from './lifecycle/tick-groups.ts'
import { Match } from './match.ts'
import { MessageInbox } from './messages/message-inbox.ts'
import { RoomNews } from './output/room-news.ts'
import { RoomOutput } from './output/room-output.ts'
import { Departures } from './players/departures.ts'
import type { Participant } from './players/participant.ts'
import type { ServerPlayer } from './players/player.ts'
import { PlayerParticipant, type SeatParts } from './players/player-participant.ts'
import { Seats } from './players/seats.ts'
import { RoomRest } from './rest/room-rest.ts'
import type { RoomOptions } from './room-options.ts'
import { statsOf } from './room-stats.ts'
import { GameChecks } from './rules/game-checks.ts'
import { Hooks } from './rules/hooks.ts'
import { levelOf } from './rules/room-level.ts'
import { RuleEvents } from './rules/rule-events.ts'
import type { UntypedRules } from './rules/rules.ts'
import type { Room, RoomStats } from './rules/rules-api.ts'
import { RulesRoom } from './rules/rules-room.ts'
import { TickTimers } from './rules/tick-timers.ts'
import type { RoomSaves } from './saves/room-saves.ts'
import type { Saves } from './saves/saves.ts'
import { Replication, type SuspectListener } from './snapshots/replication.ts'
import { SpectatorFeed } from './snapshots/spectator-feed.ts'
import type { WireTools } from './snapshots/wire-tools.ts'

const PAUSED = 'This server lost contact with the others. The match is paused until it is connected again.'

/** What may still run after a room's end. It does not keep the room itself in memory. */
export interface Remains {
  readonly id: string
  readonly hooks: Hooks['calls']
  readonly effects: Effects
}

export class ServerRoom implements TickedRoom {
  readonly id: string
  readonly match: Match
  readonly time: RoomTime
  readonly seats: Seats
  readonly news: RoomNews
  readonly backup: Backup
  readonly lifecycle: Lifecycle
  readonly end: RoomEnd
  /** The `room` object that the game's server code gets. */
  readonly forRules: Room
  /** Sends the delayed match to spectators. Undefined if the server allows none. */
  readonly feed: SpectatorFeed | undefined
  /** Undefined if the game saves nothing. */
  private readonly saves: RoomSaves | undefined
  private readonly rest: RoomRest
  private readonly hooks: Hooks
  private readonly effects: Effects
  private readonly options: RoomOptions
  private readonly seat: SeatParts
  private readonly arrived: ArrivedInputs
  private readonly inbox: MessageInbox
  private readonly timers: TickTimers
  private readonly events: RuleEvents
  private readonly replication: Replication
  private readonly output: RoomOutput
  private readonly groups: TickGroups
  private readonly departures: Departures
  private readonly stepWatch: StepWatch | undefined

  /** `schedule` adds the room to the tick loop. */
  constructor(
    game: CompiledGame,
    rules: UntypedRules,
    tools: WireTools,
    options: RoomOptions & { readonly saves?: Saves | undefined },
    schedule: (room: TickedRoom, groupTicks: number) => TickHandle,
  ) {
    const { id, log, standby, spectators } = options
    const { ranking, boards } = options.saves ?? {}
    this.id = id
    this.options = options
    const match = new Match(game, options, rules.interest === undefined ? 0 : staleTicksOf(game, rules.interest))
    const groupTicks = (rules.groupsTicks ?? options.groupsTicks) === true ? groupTicksOf(game) : 1
    const time = new RoomTime(schedule(this, groupTicks), options)
    const checks = new GameChecks(game, rules, options)
    const hooks = new Hooks(rules, checks, options)
    const end = new RoomEnd(options)
    this.match = match
    this.time = time
    this.hooks = hooks
    this.end = end
    this.events = new RuleEvents(match, hooks)
    this.timers = new TickTimers(game.tickRate, hooks, time.handle)
    this.effects = new Effects(ranking ? { ...rules.effects, ...ranking.effects } : rules.effects, options)
    const onPlainType: SuspectListener = (type, { id: player, connection }, wholeRoom) =>
      log(plainTypeLine(type, wholeRoom, connection.client.hasOtherPage, { room: id, player }))
    const { history, sim } = match
    const interest = rules.interest && makeInterest(tools, rules.interest, history, sim, () => hooks.room, options)
    this.stepWatch = watchSteps(sim, interest, () => hooks.room, options)
    const sources = { history, held: history, events: sim.events, world: sim.world, interest }
    this.replication = new Replication(game, tools, sources, options, onPlainType)
    if (spectators !== undefined) this.feed = new SpectatorFeed(game, tools, sim, options, spectators, onPlainType)
    const all: ServerPlayer[] = []
    const changes = new AttributeBroadcast(match, all, (bytes, change) => {
      checks.attributesSent(change)
      this.feed?.send(bytes, change)
    })
    this.inbox = new MessageInbox(match, hooks, time, changes, options)
    const { feed, inbox, replication, timers, effects, events } = this
    const commit = standby && new OutputCommit(standby, all)
    this.groups = new TickGroups(groupTicks, time, all, rules.groupsTicks === true ? undefined : inbox)
    const news = new RoomNews({ match, time, players: all, changes, feed, groups: this.groups }, options)
    const arrived = new ArrivedInputs(2 * game.maxPlayers, options.clock)
    const { handle } = time
    const saved = { match, rules, timers, effects, players: all, feed, handle, end, options }
    const saves = options.saves?.forRoom({ ...saved, dismiss: (...who) => this.dismiss(...who) })
    this.saves = saves
    const ranked = ranking?.forRoom(options, {
      match,
      players: all,
      hooks,
      timers,
      effects,
      end,
      dismiss: (...who) => this.dismiss(...who),
    })
    const seats = new Seats(
      all,
      { match, time, hooks, arrived, inbox, news, commit, ranked, characters: saves?.characters },
      options,
    )
    const sending = { match, time, players: all, inbox, news, replication, feed, commit, end }
    const output = new RoomOutput(sending, options)
    const departures = new Departures(game.id, output, options)
    this.departures = departures
    this.news = news
    this.seats = seats
    this.output = output
    this.arrived = arrived
    this.seat = { match, time, seats, arrived, inbox, replication, tools }
    this.backup = new Backup({ match, departures, time, seats, timers, effects, saves, hooks, end, options })
    const { backup } = this
    this.rest = new RoomRest({ match, time, rules, seats, timers, effects, saves, news, output, backup, feed, end })
    this.lifecycle = new Lifecycle(
      { match, time, hooks, seats, arrived, output, news, saves, rest: this.rest },
      options,
    )
    const stats = () => this.stats
    const reached = { match, hooks, seats, events, timers, effects, saves, output, changes, feed, end, handle, stats }
    hooks.room = new RulesRoom({ ...reached, boards, departures, onlookers: interest?.onlookers }, options)
    this.forRules = hooks.room as Room
  }

  /** Called by the tick loop when a tick is due. `lateMs` is how long ago that was. */
  tick(tick: number, lateMs: number): void {
    if (this.match.isOver) return this.showEnd(tick)
    if (this.saves?.isWaking === true) return this.wake(this.saves, lateMs)
    this.rest.end(tick - 1)
    if (this.end.isDue) return this.end.endOnceCommitted(tick, this.match.game.tickRate)
    const first = this.lifecycle.firstTick(tick) ?? tick + 1
    // This throws if `onCreate` is over, and has set no level.
    if (first <= tick && this.match.tick === 0) levelOf(this.match)
    for (let earlier = first; earlier < tick; earlier++) this.tick(earlier, 0)
    if (first <= tick && !this.match.isOver && !this.end.isDue) this.run(tick, lateMs)
  }

  /** Runs instead of a tick until a lasting room has its world. */
  private wake(saves: RoomSaves, lateMs: number): void {
    const isAwake = saves.wake(this.restoredParts)
    const tick = isAwake ? this.match.tick + 1 : 0
    this.time.handle.renumber(tick)
    if (!isAwake) return
    this.backup.woke()
    this.tick(tick, lateMs)
  }

  private get restoredParts(): RestoredParts {
    const { match, seats, hooks, timers, effects, saves, output, feed, end, options } = this
    return { match, seats, hooks, timers, effects, saves, output, feed, end, options }
  }

  /** Everything that happens in a tick, in this order. */
  private run(tick: number, lateMs: number): void {
    const { match, time, seats, hooks, output } = this
    const startMs = time.nowMs()
    // A function for one player may have woken this room, and Node would take the tick for a part of it.
    hooks.enter(undefined)
    time.pace.lateMs = lateMs

    // The input messages that have arrived since the last tick are read now.
    prefetch(seats.players)
    this.arrived.close()
    output.beginTick(tick)
    match.begin(tick)

    // What has happened since the last tick, and what the game's server code does about it.
    seats.reportConnections()
    this.inbox.run(tick)
    seats.enterAndLeave()
    this.timers.run(tick)
    this.reportDrain()
    hooks.onTick()
    match.sim.settle()

    // The game itself. Browsers run the same steps ahead of this.
    resolveInputs(seats.players, match, hooks)
    this.stepWatch?.beforeSteps(seats.players)
    match.stepper.step(tick)
    this.stepWatch?.afterSteps(seats.players)
    this.events.run()
    match.store()
    const wasSlow = time.nowMs() - startMs > this.groups.slowMs

    // What the tick has changed goes to standbys, players and spectators.
    hooks.checks.endTick(match, seats.players)
    this.departures.endTick()
    this.saves?.endTick(tick)
    this.end.endTick(tick, seats, time.handle, (this.feed?.count ?? 0) > 0)
    this.rest.endTick(tick)
    this.backup.endTick(tick)
    match.inTick = false
    output.endTick(tick)
    this.runEffects()
    this.groups.endTick(tick, wasSlow)
    this.rest.beginIfStill()
    if (!this.rest.isOn) this.arrived.open()
    time.pace.measure(time.nowMs() - startMs, lateMs)
    this.end.endOnceCommitted()
  }

  /** Call this between two ticks when all standbys have another tick. Sends what has waited for this. */
  committed(): void {
    if (this.match.isOver || this.match.inTick || this.time.state === 'stopped') return
    this.output.committed()
    this.runEffects()
    this.end.endOnceCommitted()
  }

  /** Starts the saves and effects of the ticks that all standbys have. */
  private runEffects(): void {
    const { standby, mayAct } = this.options
    this.saves?.run.committed(standby?.heldTick ?? this.match.tick)
    if (this.effects.size === 0 || (mayAct !== undefined && !mayAct())) return
    this.effects.run(standby?.heldTick ?? Number.POSITIVE_INFINITY, this.time.nowMs())
  }

  /** Runs instead of a tick after the end. Spectators watch with a delay, so they may still have to see it. */
  private showEnd(tick: number): void {
    const { feed, time } = this
    if (feed?.playOn(tick, time.dueMs(tick), time.tickZeroMs) !== true) time.handle.remove()
  }

  /** Called by the tick loop when it stops all ticks, because this shard has lost its lease. */
  ticksPaused(): void {
    this.rest.wakeAll()
    this.time.state = 'paused'
    this.arrived.close()
    this.news.notify({ t: 'notice', kind: 'paused', message: PAUSED })
  }

  /** Called by the tick loop when ticks continue after a pause of `pausedMs`. */
  released(pausedMs: number): void {
    this.time.state = 'running'
    this.seats.absences.prolong(pausedMs)
    // The pause does not count for the measured round trips.
    for (const { snapshots } of this.seats.players) snapshots.sent.newLink()
    this.news.notify({ t: 'notice', kind: 'resumed' }, true)
  }

  /** Called by the tick loop when all later ticks are due `skippedTicks` ticks later, because the room cannot keep up. */
  timelineShifted(skippedTicks: number): void {
    this.lifecycle.shifted(skippedTicks)
  }

  /** Returns the connection of a player. `isInAdvance`: it was made before the room moved to this shard. */
  connect(player: ServerPlayer, isInAdvance = false): Participant {
    return new PlayerParticipant(this.seat, player, this.id, isInAdvance)
  }

  /** Removes a player for good, also one whose connection is lost. */
  private dismiss(player: ServerPlayer, reason: CloseReason): void {
    this.time.handle.wake()
    this.output.dismiss(player, reason)
  }

  private reportDrain(): void {
    const { news } = this
    if (news.stopsInMs !== undefined) this.hooks.onDrain(news.stopsInMs, news.newVersion !== undefined)
    news.stopsInMs = undefined
    this.end.isOutdated = news.newVersion !== undefined
  }

  /** Continues another shard's match. Then call `waitForPlayers` or `goOn` of the lifecycle. Throws MALFORMED. */
  restore(replica: RoomReplica, makeToken: TokenMaker, late?: Uint8Array): void {
    try {
      restoreRoom(this.restoredParts, replica, makeToken, late)
    } catch (error) {
      this.abandon({ code: 'INTERNAL', message: 'The room could not be restored. Join again.' })
      throw error
    }
    this.departures.restore(replica.ledger.departures.values(), this.seats.players)
    this.lifecycle.restored()
  }

  /** Ends the room, with `onLeave` and `onDispose`. If it has ended already, disconnects its last spectators. */
  close(reason: CloseReason): Remains {
    const { id, match, time, options, hooks, inbox, effects } = this
    const remains = { id, hooks: hooks.calls, effects }
    time.handle.wake()
    this.lifecycle.cancel()
    const watched = this.feed?.roomEnds(reason, match.history.find(match.tick)) === true
    if (!watched) time.handle.remove()
    if (match.isOver) return remains
    match.isOver = true
    match.inTick = false
    this.output.finish()
    if (reason.code !== 'INTERNAL') inbox.finishAll()
    inbox.clear()
    this.seats.end(reason)
    if (this.saves?.isWaking !== true) hooks.call('onDispose', undefined, (rules, room) => rules.onDispose?.(room))
    this.saves?.leave(reason.code === 'INTERNAL' ? 'failed' : 'ended')
    this.timers.clear()
    this.backup.end(`${reason.code}: ${reason.message}`)
    // `options` would keep the room in memory, because `onEnd` does.
    const { standby, onEffectsDone } = options
    const committedTick = () => standby?.heldTick ?? Number.POSITIVE_INFINITY
    effects.outlive(time.nowMs(), committedTick, () => onEffectsDone?.(id))
    return remains
  }

  /** Drops the room without calling the rules, because another shard runs it now, or because it is lost. */
  abandon(reason: CloseReason): void {
    this.rest.end(this.match.tick)
    this.match.isOver = true
    this.match.sim.world.end()
    this.hooks.isElsewhere = true
    this.lifecycle.cancel()
    this.time.handle.remove()
    this.feed?.abandon(reason)
    this.saves?.leave('elsewhere')
    this.seats.abandon(reason)
    this.inbox.clear()
    this.timers.clear()
    this.effects.stop()
    this.backup.end(`${reason.code}: ${reason.message}`)
  }

  get stats(): RoomStats {
    return statsOf(this.match, this.time, this.seats, this.replication.counts, this.feed)
  }
}
