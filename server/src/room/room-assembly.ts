/** Builds the parts of a room in three groups, and gives each part the others that it uses. */
import type { CompiledGame } from '@tickmesh/shared/internal'
import { makeInterest, staleTicksOf } from '../interest/make-interest.ts'
import { watchSteps } from '../interest/reads/step-watch.ts'
import { plainTypeLine } from '../log/failure-line.ts'
import type { Boards } from '../store/boards.ts'
import type { TickHandle } from '../tick/tick-loop.ts'
import type { EffectRules } from './api/effect-api.ts'
import type { UntypedRules } from './api/rules.ts'
import type { RoomStats } from './api/rules-api.ts'
import { ALL_STATES } from './backup/room-states.ts'
import { OutputCommit } from './connection/output-commit.ts'
import type { WireTools } from './connection/wire-tools.ts'
import { Effects, type EffectsOptions } from './effects/effects.ts'
import { Features } from './extension/features.ts'
import { ArrivedInputs } from './inputs/arrived-inputs.ts'
import { keptClosing } from './lifecycle/closing.ts'
import { RoomEnd } from './lifecycle/room-end.ts'
import { Match } from './match/match.ts'
import { KeptLobbyEntry, KeptRandom } from './match/match-states.ts'
import type { RoomOptions } from './match/room-options.ts'
import { RoomTime } from './match/room-time.ts'
import { MessageInbox } from './messages/message-inbox.ts'
import { RoomNews } from './output/room-news.ts'
import { RoomOutput } from './output/room-output.ts'
import { groupTicksOf, TickGroups } from './output/tick-groups.ts'
import { AttributeBroadcast } from './players/attribute-broadcast.ts'
import { keptIdleTimes } from './players/kept-idle-times.ts'
import type { ServerPlayer } from './players/player.ts'
import { PlayerTeams } from './players/player-team.ts'
import { GameChecks } from './rules/game-checks.ts'
import { Hooks } from './rules/hooks.ts'
import { ReferredIds } from './rules/referred-ids.ts'
import { RuleEvents } from './rules/rule-events.ts'
import { TickTimers, type TimersOptions } from './rules/tick-timers.ts'
import { RulesRoom } from './rules-room.ts'
import { Departures } from './seats/departures.ts'
import { KeptPlayers, type PlayersOptions } from './seats/kept-players.ts'
import { KeptReservations } from './seats/kept-reservations.ts'
import { Seats } from './seats/seats.ts'
import { hasSecrets } from './snapshots/public-part.ts'
import { Replication, type SuspectListener } from './snapshots/replication.ts'
import { RoomParts } from './state/room-parts.ts'

export type AssemblyOptions = PlayersOptions & TimersOptions & EffectsOptions & ServerOptions

interface ServerOptions {
  /** The server's own effects, which the room runs beside those of its rules. */
  readonly serverEffects?: EffectRules | undefined
  readonly boards?: Boards | undefined
}

export type Core = ReturnType<typeof assembleCore>
export type Traffic = ReturnType<typeof assembleTraffic>
export type People = ReturnType<typeof assemblePlayers>

/** The match, its time, and what runs the game's server code. `schedule` adds the room to the tick loop. */
export function assembleCore(
  game: CompiledGame,
  rules: UntypedRules,
  options: AssemblyOptions,
  schedule: (groupTicks: number) => TickHandle,
) {
  const kept = new RoomParts(ALL_STATES)
  const features = new Features()
  const players: ServerPlayer[] = []
  const match = new Match(game, options, rules.interest === undefined ? 0 : staleTicksOf(game, rules.interest))
  const groupTicks = (rules.groupsTicks ?? options.groupsTicks) === true ? groupTicksOf(game) : 1
  const time = new RoomTime(schedule(groupTicks), options)
  const end = new RoomEnd(options)
  const hooks = new Hooks(rules, new GameChecks(game, options), options)
  const events = new RuleEvents(match, hooks)
  const timers = kept.add(new TickTimers(game.tickRate, hooks, time.handle, options))
  const { serverEffects } = options
  const effects = kept.add(new Effects(serverEffects ? { ...rules.effects, ...serverEffects } : rules.effects, options))
  kept.add(new KeptLobbyEntry(match))
  kept.add(new KeptRandom(match))
  kept.add(keptClosing(end))
  match.sim.context.referred = new ReferredIds(match, players, kept)
  return { kept, features, players, match, groupTicks, time, end, hooks, events, timers, effects }
}

/** What clients send, and what they get. */
export function assembleTraffic(core: Core, tools: WireTools, options: RoomOptions) {
  const { features, players, match, groupTicks, time, end, hooks } = core
  const { game, history, sim } = match
  const { rules } = hooks
  const { id: room, log, standby } = options
  const onPlainType: SuspectListener = (type, { id: player, connection }, wholeRoom) =>
    log(plainTypeLine(type, wholeRoom, connection.client.hasOtherPage, { room, player }))

  const interest =
    rules.interest && makeInterest(tools, rules.interest, history, sim, () => hooks.room, options, match.watchedTicks)
  const stepWatch = watchSteps(sim, interest, () => hooks.room, options)
  const sources = { history, held: history, events: sim.events, world: sim.world, interest }
  const replication = new Replication(game, tools, sources, options, onPlainType)
  const changes = new AttributeBroadcast(match, players, (bytes, change) => {
    hooks.checks.attributesSent(change)
    features.emit('broadcast', bytes, change)
  })

  const arrived = new ArrivedInputs(2 * game.maxPlayers, options.clock)
  const inbox = new MessageInbox(match, hooks, time, changes, options)
  // All pages learn when groups end. In a game with secrets, that must not tell how many messages the others send.
  const ignoresMessages = rules.groupsTicks === true || rules.interest !== undefined || hasSecrets(game)
  const groups = new TickGroups(groupTicks, time, players, ignoresMessages ? undefined : inbox, game)
  const news = new RoomNews({ match, time, players, changes, features, groups }, options)
  core.kept.add(news.announcement.kept)
  const commit = standby && new OutputCommit(standby, players)
  const output = new RoomOutput({ match, time, players, news, replication, features, commit, end }, options)
  return { interest, stepWatch, replication, onPlainType, changes, arrived, inbox, groups, news, commit, output }
}

/** Builds the parts that track players: seats, teams, sessions and reservations. */
export function assemblePlayers(core: Core, traffic: Traffic, options: AssemblyOptions) {
  const { kept, features, players, match, time, hooks } = core
  const { arrived, inbox, news, commit, output } = traffic
  const teams = kept.add(new PlayerTeams(match.sim.world, players, () => features.services.ranked, options))
  const seats = new Seats(players, { match, time, hooks, arrived, inbox, news, commit, teams, features }, options)
  const departures = kept.add(new Departures(match.game.id, players, output, options))
  kept.add(departures.due)
  kept.add(new KeptPlayers({ match, time, hooks, seats }, options))
  kept.add(keptIdleTimes(match, players))
  kept.add(new KeptReservations(seats.free.reservations, time))
  return { seats, departures }
}

/** The `room` object of the game's server code, which reaches all that rules can change. */
export function rulesRoomOf(
  core: Core,
  traffic: Traffic,
  people: People,
  options: AssemblyOptions,
  stats: () => RoomStats,
) {
  const { match, time, end, hooks, events, timers, effects, features } = core
  const { interest, changes, output } = traffic
  const { seats, departures } = people
  const reached = { match, hooks, seats, departures, events, timers, effects, output, changes, features, end, stats }
  const { onlookers } = interest ?? {}
  return new RulesRoom({ handle: time.handle, boards: options.boards, onlookers, ...reached }, options)
}
