/** All that the console shows of a room at this moment. Looking changes nothing in the match, and wakes nothing. */
import { whyNotIdle } from '@tickmesh/shared/internal'
import type { ServerPlayer } from '../../room/players/player.ts'
import { playerNameOf } from '../../room/seats/player-name.ts'
import { accountOf } from '../../store/account.ts'
import type { ServerRoom } from '../server-room.ts'
import { type InspectionQuery, inspectTick } from './tick-inspection.ts'
import { TrafficMonitor } from './traffic-monitor.ts'
import { truncatedJson } from './truncated-json.ts'

export type RoomReport = ReturnType<typeof reportOf>

/** The report lists at most this many players, from `firstSeat` on. */
const MAX_PLAYERS = 50
const MAX_TIMERS = 20
const SHORT = 200

const traffics = new WeakMap<ServerRoom, TrafficMonitor>()

/** Call this between two ticks. */
export function reportOf(room: ServerRoom, query: InspectionQuery = {}, firstSeat = 0) {
  const { match, time, seats, lifecycle, parts, stats } = room
  const { id: game, tickRate } = match.game
  const chosen = seats.players.find(({ seat }) => seat === query.seat)
  const traffic = traffics.getOrInsertComputed(room, () => new TrafficMonitor(room))
  traffic.look(chosen)
  const listed = seats.players.filter(({ seat }) => seat >= firstSeat).sort((a, b) => a.seat - b.seat)
  const timers = parts.timers.upcoming(MAX_TIMERS)
  const { awakeBecause } = lifecycle.idle
  const msOf = (ticks: number) => (ticks * 1000) / tickRate
  const marks = { seat: chosen?.seat, ids: chosen && idsSentTo(room, chosen), ground: parts.interest?.setup.ground }
  return {
    id: room.id,
    game,
    tickRate,
    tick: stats.tick,
    state: lifecycle.isHeld ? 'held' : time.state === 'running' && stats.isResting ? 'resting' : time.state,
    isPersistent: room.saves?.run.world !== undefined,
    notices: room.notifier.announcement.running,
    awake:
      stats.isResting || lifecycle.isHeld || time.state === 'paused' || awakeBecause === ''
        ? undefined
        : whyNotIdle(awakeBecause, match),
    stats,
    /** `stats.players` includes them. */
    bots: seats.players.filter(({ seated, forRules }) => seated && forRules.isBot).length,
    /** Differs between two rooms of one name, which may have different levels. */
    levelKey: match.sim.world.level === undefined ? 0 : match.seeds.publicSeed,
    attributes: match.attributes.now,
    privateState: parts.privateState?.now,
    players: listed.slice(0, MAX_PLAYERS).map((player) => playerReport(room, player)),
    nextSeat: listed[MAX_PLAYERS]?.seat,
    chosen: chosen && {
      ...playerReport(room, chosen),
      allAttributes: chosen.attributes.now,
      view: room.notifier.changes.views?.sentTo(chosen),
    },
    timerCount: timers.count,
    timers: timers.next.map(({ name, dueTick, everyTicks, data }) => ({
      name: name.slice(0, SHORT),
      inMs: msOf(dueTick - stats.tick),
      everyMs: msOf(everyTicks),
      data: data === null || data === undefined ? '' : truncatedJson(data, SHORT),
    })),
    messages: [...traffic.messages],
    bytes: traffic.bytesOf(chosen ? [chosen] : listed.slice(0, MAX_PLAYERS)),
    moment: inspectTick(match.sim.world, { ...query, ...marks }),
  }
}

function playerReport(room: ServerRoom, player: ServerPlayer) {
  const { seat, id, who, attributes, connection, snapshots, forRules, away } = player
  const { ordered } = connection.link
  return {
    seat,
    id,
    ...playerNameOf(room, player),
    account: accountOf(who.identity),
    isBot: forRules.isBot,
    team: forRules.team,
    state: away ? 'away' : !connection.isWelcomed ? 'connecting' : snapshots.idle.tick >= 0 ? 'resting' : 'playing',
    link: forRules.isBot ? 'bot' : !connection.isOpen ? '' : ordered ? 'WebSocket' : 'WebRTC',
    /** The share of lost packets. A WebSocket hides its losses. */
    loss: ordered ? undefined : Math.max(snapshots.quality.uplinkLoss, snapshots.quality.downlinkLoss),
    stats: forRules.stats,
    attributes: truncatedJson(attributes.now, SHORT),
  }
}

/** The entities and chunks in the newest snapshot that a player was sent. Undefined stands for all. */
function idsSentTo({ match, parts: { interest } }: ServerRoom, player: ServerPlayer): Set<number> | undefined {
  const ids = new Set<number>()
  if (!player.connection.isWelcomed) return ids
  if (interest === undefined) return undefined
  const sent = interest.viewerOf(player)?.sent
  const snapshot = sent && match.history.find(sent.newest)
  if (sent === undefined || snapshot === undefined) return ids
  const { tables, typeOf } = interest.setup
  const record = sent.find(sent.newest)
  for (let at = sent.start(record); at < sent.end(record); at++) {
    const index = sent.rows[at] ?? 0
    const table = tables[typeOf[index] ?? 0]
    if (table !== undefined && sent.isThere(at)) ids.add(snapshot[table.plan.ids + index - table.first] ?? 0)
  }
  return ids
}
