/** The console's first page and its list of rooms. Both are for the whole cluster, and count people apart from bots. */
import type { OutboxTotals } from '../../database/outbox-gauge.ts'
import type { RoomHost } from '../../host/room-host.ts'
import { isOverloaded, tickHealthOf } from '../../host/tick-health.ts'
import { suspendedText } from '../health-route.ts'
import type { ActionContext, Actions, Args, ShardAnswer } from './admin-action.ts'

const MAX_ROOMS = 200
const MAX_EVENTS = 20
const MAX_NOTICES = 50
/** Players feel it if more than this share of their inputs is late. */
const LATE_SHARE = 0.05
/** As in the alert. */
const STUCK_EFFECT_MS = 300_000

type Figures = ReturnType<typeof figuresHere>
export type Overview = ReturnType<typeof overviewOf>
export type RoomList = ReturnType<typeof listOf>

export const OVERVIEW_ACTIONS: Actions = {
  overview: {
    needs: 'read',
    async run(_, { call, outbox }) {
      // The overview must not wait for a database that is away.
      void outbox?.gauge.read()
      return overviewOf((await call('overview.shard', {})) as ShardAnswer<Figures>[], outbox?.gauge.last)
    },
  },
  'overview.shard': { needs: 'read', at: 'all', run: (_, context) => figuresHere(context) },
  rooms: { needs: 'read', run: async (args, { call }) => listOf((await call('rooms.shard', args)) as Listed[]) },
  'rooms.shard': { needs: 'read', at: 'all', run: (args, { host }) => roomsHere(host, args) },
}

function figuresHere({ host, database, health }: ActionContext) {
  const { rooms, players: seated, away, spectators, held = 0, failing = 0 } = host.stats
  const { seconds, events, outsideCluster, ...troubles } = health()
  let [players, inputs] = [0, 0]
  for (const { id, match } of host.runner.rooms.values()) {
    const { people } = host.bots.count(id)
    players += people
    inputs += people * match.game.tickRate * seconds
  }
  const problem = database?.saves.database.problem
  const releaseFailure = host.runner.recovery?.release.failure
  const faults = [
    releaseFailure !== undefined && `The release is failing: ${releaseFailure}. Stop its rollout, and roll back.`,
    held > 0 && `${suspendedText(held)}. Roll back or fix the release: a hold ends its match after three minutes.`,
    problem !== undefined && `The database is away: ${problem}.`,
    outsideCluster && 'It has no lease of the cluster, so its rooms stand still.',
    isOverloaded({ ...tickHealthOf(host.runner), lacksMemory: false }) &&
      'The server has too little time for its players.',
    host.runner.loop.headroom.shortage('room') === 'memory' && 'The server has no memory for more rooms.',
  ].filter((fault) => fault !== false)
  const counts = { players, bots: seated - players, away, spectators, rooms, held, failing, inputs, ...troubles }
  const notices = noticesHere(host)
  return { counts, faults, events, notices, hasDatabase: database !== undefined, isDatabaseAway: problem !== undefined }
}

/** A room may have brought a notice to all from a shard that has gone. */
function noticesHere({ announcement: { message, untilMs }, runner }: RoomHost) {
  const ms = untilMs - runner.loop.nowMs()
  const ofRooms = [...runner.rooms.values()].flatMap(({ id, notifier }) =>
    notifier.announcement.running.map(({ to, ...notice }) => ({ ...notice, room: to === 'room' ? id : null })),
  )
  return distinct([...(message !== '' && ms > 0 ? [{ message, ms, room: null }] : []), ...ofRooms])
}

/** Notices to all, whose `room` is null, come first. */
function distinct(notices: readonly { message: string; ms: number; room: string | null }[]) {
  const byText = new Map(notices.map((notice) => [JSON.stringify([notice.room, notice.message]), notice]))
  return [...byText.values()].sort((a, b) => (a.room ?? '').localeCompare(b.room ?? ''))
}

export function overviewOf(answers: readonly ShardAnswer<Figures>[], outbox?: OutboxTotals) {
  const all = answers.flatMap(({ shard, result }) => (result === undefined ? [] : [{ shard, ...result }]))
  const sum = (name: keyof Figures['counts']) => all.reduce((total, { counts }) => total + counts[name], 0)
  const [lateInputs, errors, failing] = [sum('lateInputs'), sum('errors'), sum('failing')]
  const faults = all.flatMap(({ shard, faults }) => faults.map((fault) => (shard ? `${shard}: ${fault}` : fault)))
  const doubts = [
    ...answers.flatMap(({ error }) => (error === undefined ? [] : `Figures are missing: ${error}`)),
    sum('players') > 0 && lateInputs > LATE_SHARE * sum('inputs') && 'More than one input in twenty comes late.',
    failing > 0 && `The game's code has just thrown in ${failing === 1 ? 'a room' : `${failing} rooms`}.`,
    outbox !== undefined &&
      (outbox.parked > 0 || outbox.oldestAgeMs > STUCK_EFFECT_MS) &&
      'Effects are stuck in the outbox. See the tab Effects.',
    errors > 0 && `The log has ${errors === 1 ? 'an error' : `${errors} errors`} in the last minute.`,
  ].filter((doubt) => doubt !== false)
  const notices = distinct(all.flatMap(({ notices }) => notices))
  const hasDatabase = all.some((one) => one.hasDatabase)
  return {
    verdict: faults.length > 0 ? ('bad' as const) : doubts.length > 0 ? ('warn' as const) : ('fine' as const),
    reasons: [...faults, ...doubts],
    players: sum('players'),
    bots: sum('bots'),
    away: sum('away'),
    spectators: sum('spectators'),
    rooms: sum('rooms'),
    held: sum('held'),
    failing,
    lateInputs,
    corrections: sum('corrections'),
    errors,
    database: all.some((one) => one.isDatabaseAway)
      ? ('away' as const)
      : hasDatabase
        ? ('ok' as const)
        : ('none' as const),
    shards: answers.map(({ shard, result, error }) => {
      const { players = 0, rooms = 0 } = result?.counts ?? {}
      return { shard, players, rooms, error }
    }),
    notices: notices.slice(0, MAX_NOTICES),
    noticeCount: notices.length,
    events: all
      .flatMap(({ shard, events }) => events.map((event) => ({ ...event, shard })))
      .sort((a, b) => b.atMs - a.atMs)
      .slice(0, MAX_EVENTS),
  }
}

type Listed = ShardAnswer<ReturnType<typeof roomsHere>>

function roomsHere(host: RoomHost, { search = '' }: Args) {
  const wanted = String(search).toLowerCase()
  const found = [...host.runner.rooms.values()].filter(({ id }) => id.toLowerCase().includes(wanted))
  const rooms = found.map((room) => {
    const { id, match, feed, lifecycle } = room
    const { people: players, bots } = host.bots.count(id)
    const spectators = feed?.count ?? 0
    const state = { isResting: lifecycle.idle.isOn, trouble: host.runner.recovery?.troubleOf(room) }
    return { id, game: match.game.id, players, bots, seats: match.seats, spectators, ...state }
  })
  return { count: rooms.length, rooms: shortlist(rooms) }
}

function listOf(answers: readonly Listed[]) {
  return {
    count: answers.reduce((sum, { result }) => sum + (result?.count ?? 0), 0),
    rooms: shortlist(answers.flatMap(({ shard, result }) => result?.rooms.map((room) => ({ ...room, shard })) ?? [])),
    missing: answers.flatMap(({ shard, error }) => (error === undefined ? [] : { shard, error })),
  }
}

/** Suspended and failing rooms come first, and then the fullest. */
function shortlist<Room extends { id: string; players: number; trouble: string | undefined }>(rooms: Room[]): Room[] {
  const rank = ({ trouble }: Room) => (trouble ? 0 : 1)
  return rooms.sort((a, b) => rank(a) - rank(b) || b.players - a.players || (a.id < b.id ? -1 : 1)).slice(0, MAX_ROOMS)
}
