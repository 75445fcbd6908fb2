/** Builds the parts of a room in three groups, and gives each part the others that it uses. */

import type { CompiledGame } from '@tickmesh/shared/internal'
import type { UntypedInterest } from '../interest/interest-api.ts'
import { makeInterest, staleTicksOf } from '../interest/make-interest.ts'
import { monitorStepReads } from '../interest/reads/step-read-monitor.ts'
import { plainTypeLine } from '../log/game-error-log-line.ts'
import type { LeaderboardCache } from '../store/leaderboard-cache.ts'
import type { TickHandle } from '../tick/tick-loop.ts'
import type { UntypedRules } from './api/check-rules.ts'
import type { RoomStats } from './api/rules-api.ts'
import type { EffectRules } from './api/side-effect-api.ts'
import { ALL_STATES } from './backup/replicated-state-list.ts'
import type { GameCodecs } from './connection/game-codecs.ts'
import { HeldOutput } from './connection/held-output.ts'
import { effectFunctionsOf } from './effects/packed-answer.ts'
import { type EffectsOptions, SideEffectQueue } from './effects/side-effect-queue.ts'
import { FeatureRegistry } from './extension/feature-registry.ts'
import { InputPacketQueue } from './inputs/input-packet-queue.ts'
import { closingState } from './lifecycle/closing-state.ts'
import { RoomClosePolicy } from './lifecycle/room-close-policy.ts'
import { Commit } from './match/commit.ts'
import { Match, watchedTicksOf } from './match/match.ts'
import { PrivateState } from './match/private-state.ts'
import { ReadOnlyRoom } from './match/read-only-room.ts'
import { LobbyListingState } from './match/replicated-match-state.ts'
import { RoomGuard } from './match/room-guard.ts'
import { inputWaitMsOf, type RoomOptions } from './match/room-options.ts'
import { RoomTickClock } from './match/room-tick-clock.ts'
import { MessageInbox } from './messages/message-inbox.ts'
import { RoomNotifier } from './output/room-notifier.ts'
import { RoomOutput } from './output/room-output.ts'
import { batchTicksOf, TickBatching } from './output/tick-batching.ts'
import { AttributeBroadcast } from './players/attribute-broadcast.ts'
import { GracePeriods } from './players/grace-periods.ts'
import type { ServerPlayer } from './players/player.ts'
import { PlayerTeams } from './players/player-team.ts'
import { idleTimeState } from './players/replicated-afk-time.ts'
import { StateViews } from './players/state-views.ts'
import { RoomFacade } from './room-facade.ts'
import { CommandDispatcher } from './rules/command-dispatcher.ts'
import { EffectAnswers } from './rules/effect-answers.ts'
import { EntityIdReuseGuard } from './rules/entity-id-reuse-guard.ts'
import { HookRunner } from './rules/hook-runner.ts'
import { LateTickRunner } from './rules/late-tick-runner.ts'
import { OpaqueIdSource } from './rules/opaque-id-source.ts'
import { RulesDiagnostics } from './rules/rules-diagnostics.ts'
import { StepTransaction, type TickSteps } from './rules/step-transaction.ts'
import { TickTimers, type TimersOptions } from './rules/tick-timers.ts'
import { Kicks } from './seats/kicks.ts'
import { OutgoingPlayerTransfers } from './seats/outgoing-player-transfers.ts'
import { type PlayersOptions, ReplicatedPlayerSessions } from './seats/replicated-player-sessions.ts'
import { ReplicatedReservations } from './seats/replicated-reservations.ts'
import { Seats } from './seats/seats.ts'
import { UnfinishedJoins } from './seats/unfinished-joins.ts'
import { MissedEvents } from './snapshots/missed-events.ts'
import { PlayerLifetimes } from './snapshots/player-lifetimes.ts'
import { declaresSecrets } from './snapshots/public-state.ts'
import { ReplicatedAudiences } from './snapshots/replicated-audiences.ts'
import { type MotionMismatchListener, Replication } from './snapshots/replication.ts'
import { ReplicatedStateRegistry } from './state/replicated-state-registry.ts'

export type AssemblyOptions = PlayersOptions & TimersOptions & EffectsOptions & ServerOptions

interface ServerOptions {
  /** The server's own effects, which the room runs beside those of its rules. */
  readonly serverEffects?: EffectRules | undefined
  readonly boards?: LeaderboardCache | undefined
}

export type CoreParts = ReturnType<typeof assembleCore>
export type TrafficParts = ReturnType<typeof assembleTraffic>
export type SeatingParts = ReturnType<typeof assemblePlayers>

/** The match, its time, and what runs the game's server code. `schedule` adds the room to the tick loop. */
export function assembleCore(
  game: CompiledGame,
  rules: UntypedRules,
  options: AssemblyOptions,
  schedule: (batchTicks: number) => TickHandle,
) {
  const states = new ReplicatedStateRegistry(ALL_STATES)
  const players: ServerPlayer[] = []
  const staleTicks = rules.interest === undefined ? 0 : staleTicksOf(game, rules.interest)
  const match = new Match(game, options, staleTicks)
  const batchTicks = (rules.groupsTicks ?? options.groupsTicks) === true ? batchTicksOf(game) : 1
  const time = new RoomTickClock(schedule(batchTicks), options)
  const guard = new RoomGuard(match, time.handle, options)
  match.transaction.listeners.onFault = (error) => guard.failLater(error)
  const features = new FeatureRegistry(guard)
  const commit = new Commit(options.standby)
  const closePolicy = new RoomClosePolicy(options, commit)
  const hooks = new HookRunner(rules, new RulesDiagnostics(game, options), options, match, time.handle)
  const events = new CommandDispatcher(match, hooks)
  const steps = new StepTransaction({ match, players, features, hooks, events })
  const waitMs = inputWaitMsOf(game, options)
  const lateTicks = waitMs > 0 ? new LateTickRunner({ match, rules, steps, commands: events }, waitMs) : undefined
  const timers = states.add(new TickTimers(match, hooks, time.handle, options))
  const { serverEffects } = options
  const ofRules = effectFunctionsOf(rules)
  const effects = states.add(new SideEffectQueue(serverEffects ? { ...ofRules, ...serverEffects } : ofRules, options))
  const answers = states.add(
    rules.answers && new EffectAnswers({ match, hooks, effects, players, handle: time.handle }, options),
  )
  states.add(new LobbyListingState(match))
  const privateState = states.add(rules.state && new PrivateState(rules.state, match.transaction))
  states.add(closingState(closePolicy))
  const graces = new GracePeriods(game, options)
  states.add(graces.ofRoom)
  states.add(graces.ofPlayers)
  const kicks = new Kicks({ commit, transaction: match.transaction }, options)
  states.add(kicks.rows)
  match.sim.context.referred = new EntityIdReuseGuard(match, players, states)
  if (rules.interest !== undefined) match.sim.world.opaqueIds = features.add(new OpaqueIdSource(match, players))
  return {
    states,
    features,
    players,
    match,
    batchTicks,
    time,
    guard,
    commit,
    closePolicy,
    hooks,
    events,
    lateTicks,
    timers,
    steps,
    effects,
    answers,
    privateState,
    graces,
    kicks,
  }
}

/** What clients send, and what they get. */
export function assembleTraffic(core: CoreParts, codecs: GameCodecs, options: RoomOptions) {
  const { features, players, match, batchTicks, time, guard, commit, closePolicy, hooks } = core
  const { game, history, sim } = match
  const { rules } = hooks
  const { id: room, log, standby } = options
  const onPlainType: MotionMismatchListener = (type, { id: player, connection }, wholeRoom) =>
    log(plainTypeLine(type, wholeRoom, connection.client.hasOtherPage, { room, player }))

  const interest = rules.interest && assembleInterest(core, codecs, rules.interest, options)
  const readMonitor = monitorStepReads(sim, interest, () => hooks.room, options)
  const lifetimes = new PlayerLifetimes(match.lifetimes, history, interest)
  const missed = core.states.add(new MissedEvents(match, players, interest, inputWaitMsOf(game, options)))
  const sources = { history, held: history.held, events: sim.events, world: sim.world, interest, lifetimes, missed }
  const replication = new Replication(game, codecs, sources, options, onPlainType)
  const views =
    core.privateState &&
    rules.state?.view &&
    new StateViews(core.privateState, players, (error, player) => hooks.failed('state.view', error, player))
  const changes = new AttributeBroadcast(
    match,
    players,
    (bytes, change) => features.emit('broadcast', bytes, change),
    views,
  )

  const inputQueue = new InputPacketQueue(2 * game.maxPlayers, options.clock, time.poller)
  const inbox = new MessageInbox(match, hooks, time, changes, options)
  // All clients learn when batching ends. In a game with secrets, that must not tell how many messages the others send.
  const ignoresMessages = rules.groupsTicks === true || rules.interest !== undefined || declaresSecrets(game)
  const batching = new TickBatching(batchTicks, time, players, ignoresMessages ? undefined : inbox)
  const notifier = new RoomNotifier(
    {
      match,
      time,
      players,
      changes,
      features,
      batching,
      graces: core.graces,
      hasInterest: rules.interest !== undefined,
    },
    options,
  )
  core.states.add(notifier.announcement.kept)
  const held = standby && new HeldOutput(commit, players, game.tickRate)
  const output = new RoomOutput(
    { match, time, players, notifier, replication, features, commit, held, closePolicy, guard },
    options,
  )
  return {
    interest,
    readMonitor,
    missed,
    replication,
    onPlainType,
    changes,
    inputQueue,
    inbox,
    batching,
    notifier,
    held,
    output,
  }
}

function assembleInterest(core: CoreParts, codecs: GameCodecs, rule: UntypedInterest, options: RoomOptions) {
  const { match, players, hooks, guard, events, states } = core
  const { history, sim, lifetimes } = match
  const interest = makeInterest(codecs, rule, sim, options, {
    history,
    players,
    room: () => hooks.room,
    openTick: () => match.openTick,
    scope: new ReadOnlyRoom(match, guard),
    watchedTicks: watchedTicksOf(match),
  })
  if (rule.visible !== undefined) lifetimes.secretTypes.set(interest.setup.tables.map(({ always }) => (always ? 0 : 1)))
  lifetimes.witnesses = interest.audiences.finder.witnesses
  events.audiences = interest.audiences
  states.add(new ReplicatedAudiences(match, interest.audiences))
  return interest
}

/** Builds the parts that track players: seats, teams, sessions and reservations. */
export function assemblePlayers(core: CoreParts, traffic: TrafficParts, options: AssemblyOptions) {
  const { states, features, players, match, time, hooks } = core
  const { inputQueue, inbox, notifier, held, output } = traffic
  const teams = states.add(new PlayerTeams(match, players, () => features.services.ranked, options))
  const { graces, kicks } = core
  const parts = { match, time, hooks, inputQueue, inbox, notifier, held, teams, features, graces, kicks }
  const seats = new Seats(players, parts, options)
  const transfers = states.add(new OutgoingPlayerTransfers(match.game.id, players, output, core.commit, options))
  states.add(transfers.due)
  if (hooks.rules.onLeave !== undefined) states.add(new UnfinishedJoins({ match, seats }))
  states.add(new ReplicatedPlayerSessions({ match, time, hooks, seats }, options))
  states.add(idleTimeState(match, players))
  states.add(new ReplicatedReservations(seats.free.reservations, time))
  return { seats, transfers, teams }
}

/** The steps and commands of the room's own tick. */
export function presentStepsOf(
  { match, players, events, lateTicks }: CoreParts,
  { readMonitor }: TrafficParts,
): TickSteps {
  return {
    step() {
      lateTicks?.gate.backUp()
      readMonitor?.beforeSteps(players)
      match.stepper.step(match.tick)
      readMonitor?.afterSteps(players)
      return true
    },
    runCommands: () => events.run(),
    undo: () => lateTicks?.gate.rollBack(),
  }
}

/** The `room` object of the game's server code, which reaches all that rules can change. */
export function rulesRoomOf(
  core: CoreParts,
  traffic: TrafficParts,
  seating: SeatingParts,
  options: AssemblyOptions,
  stats: () => RoomStats,
) {
  const { match, time, closePolicy, hooks, events, timers, effects, answers, features } = core
  const { interest, changes, output } = traffic
  const { seats, transfers } = seating
  const reached = {
    match,
    time,
    hooks,
    seats,
    transfers,
    events,
    timers,
    effects,
    answers,
    output,
    changes,
    privateState: core.privateState,
    kicks: core.kicks,
    grace: { graces: core.graces, notifier: traffic.notifier, time, seats },
    features,
    closePolicy,
    stats,
  }
  const { onlookers } = interest ?? {}
  return new RoomFacade({ handle: time.handle, boards: options.boards, onlookers, ...reached }, options)
}
