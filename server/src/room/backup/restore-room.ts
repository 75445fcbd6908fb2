/**
 * Restores a room from a standby's copy. What a copy cannot contain, such as measurements of connections, starts anew.
 */
import { NetError } from '@tickmesh/shared'
import { continueFrom, copySnapshots, STAMP_INTS } from '@tickmesh/shared/internal'
import type { Effects } from '../effects/effects.ts'
import type { RoomEnd } from '../lifecycle/room-end.ts'
import type { Match } from '../match.ts'
import type { RoomOutput } from '../output/room-output.ts'
import type { ServerPlayer } from '../players/player.ts'
import { packToClient } from '../players/player-connection.ts'
import { joinPlayers, knownPlayer, partsOf } from '../players/player-list.ts'
import type { Newcomer, ResumeToken } from '../players/resume-token.ts'
import { isPresent, readSeatRow, releaseEntities, setPresent } from '../players/seat-columns.ts'
import type { Seats } from '../players/seats.ts'
import type { RoomOptions } from '../room-options.ts'
import type { Hooks } from '../rules/hooks.ts'
import type { TickTimers } from '../rules/tick-timers.ts'
import type { SpectatorFeed } from '../snapshots/spectator-feed.ts'
import { restoreHandoffInputs, unpackHandoffInputs } from './handoff-inputs.ts'
import type { RoomReplica } from './room-replica.ts'
import type { SaveLedger } from './save-notes.ts'
import type { LedgerSeat } from './session-ledger.ts'

/** The parts of a new room that get the state of the copy. */
export interface RestoredParts {
  readonly match: Match
  readonly seats: Seats
  readonly hooks: Hooks
  readonly timers: TickTimers
  readonly effects: Effects
  /** Undefined if the game saves nothing. */
  readonly saves?: { restore(players: readonly ServerPlayer[], ledger: SaveLedger): void } | undefined
  readonly output: RoomOutput
  readonly feed: SpectatorFeed | undefined
  readonly end: RoomEnd
  readonly options: RoomOptions
}

/** Creates the object that manages a player's resume tokens. The token that the client already has stays valid. */
export type TokenMaker = (of: LedgerSeat, player: () => ServerPlayer) => ResumeToken

/** For this long after a takeover, view stamps are not checked, because the connections are not measured yet. */
const UNTIMED_MS = 1_000

/** Throws MALFORMED if the copy is inconsistent. `late`: inputs that the old owner had not used at a planned move. */
export function restoreRoom(
  parts: RestoredParts,
  replica: RoomReplica,
  makeToken: TokenMaker,
  late?: Uint8Array,
): void {
  const { match, ledger } = replica
  const { seats, output, end, feed, options } = parts
  if (replica.isDamaged || replica.waiting > 0) throw unfit('some of its ticks are damaged or not replayed yet')
  parts.match.tick = match.tick
  parts.match.listing = ledger.listing ?? parts.match.listing
  // Before the first tick, `onCreate` may not be done. It runs again here, so it must find an empty room.
  if (match.tick > 0) {
    restoreMatch(parts, replica)
    restorePlayers(parts, replica, makeToken)
    removeUnjoined(parts.match, seats.players)
  }
  if (parts.saves === undefined && ledger.saves.run !== undefined)
    throw unfit('it saves, but the rules of this shard do not')
  parts.saves?.restore(seats.players, ledger.saves)
  const offsetMs = options.clusterOffsetMs ?? 0
  for (const [seat, { ticketId, untilMs }] of ledger.reservations)
    seats.free.reservations.set(seat, { seat, ticketId, untilMs: untilMs - offsetMs })
  if (ledger.closing !== undefined) end.reason = { code: 'ROOM_CLOSED', message: ledger.closing }
  output.startAfter(match.tick)
  if (feed !== undefined) restoreFeed(feed, parts.match, seats.players)
  if (late !== undefined) takeLate(parts, late)
}

/** Gives a lasting room its saved world, before its first tick. Players who wait for that tick keep their seats. */
export function restoreWorld(parts: RestoredParts, replica: RoomReplica): void {
  const { match, output, feed } = parts
  match.tick = replica.tick
  match.listing = replica.ledger.listing
  restoreMatch(parts, replica)
  output.startAfter(match.tick)
  if (feed !== undefined) restoreFeed(feed, match, [])
}

function restoreMatch(parts: RestoredParts, replica: RoomReplica): void {
  const { match, timers, effects } = parts
  const { ledger } = replica
  continueFrom(match.sim, replica.match.sim)
  copySnapshots(match.history, replica.match.history)
  match.attributes.adopt(replica.match.book.attributes)
  if (ledger.random !== undefined) match.random.restore(ledger.random)
  for (const timer of ledger.timers.values()) timers.restore(timer)
  for (const effect of ledger.effects.values()) effects.restore(effect)
}

/** Frees the seats of players whose `onJoin` was not done on the previous shard. Their clients have to join again. */
function removeUnjoined({ sim, game }: Match, players: readonly ServerPlayer[]): void {
  for (let seat = 1; seat <= game.maxPlayers; seat++) {
    if (!isPresent(sim, seat) || players.some((player) => player.seat === seat)) continue
    releaseEntities(sim, seat, false)
    setPresent(sim, seat, false)
  }
}

function unfit(why: string): NetError {
  return new NetError('MALFORMED', `cannot restore the room from its copy: ${why}.`, 'Use the copy of another standby.')
}

function restorePlayers(parts: RestoredParts, { match, ledger }: RoomReplica, makeToken: TokenMaker): void {
  if (match.book.players.size !== ledger.seats.size)
    throw unfit('its list of players does not match its list of sessions')
  for (const [seat, { id, attributes }] of match.book.players) {
    const of = ledger.seats.get(seat)
    if (of === undefined || of.who.id !== id) throw unfit(`its two lists of players disagree about seat ${seat}`)
    const player = restorePlayer(parts, seat, of, makeToken)
    player.attributes.adopt(attributes)
    player.who.pass?.away(true)
  }
  // `onRestore` runs before the first tick has counted.
  parts.seats.absences.countUpTo(match.tick)
}

/** Only after one of these codes may a player come back to its seat. */
function lostCode(code: string): 'TIMED_OUT' | 'TOO_SLOW' | 'CONNECTION_LOST' {
  return code === 'TIMED_OUT' || code === 'TOO_SLOW' ? code : 'CONNECTION_LOST'
}

function restorePlayer(parts: RestoredParts, seat: number, of: LedgerSeat, makeToken: TokenMaker): ServerPlayer {
  const { match, seats, hooks, options } = parts
  const { who, away } = of
  let made: ServerPlayer | undefined
  const player = (): ServerPlayer => {
    if (made === undefined) throw unfit('a resume token was used before its player existed')
    return made
  }
  const newcomer: Newcomer = { ...who, pass: makeToken(of, player) }
  const absence = away && {
    reason: { code: lostCode(away.code), message: away.message },
    untilMs: away.untilMs - (options.clusterOffsetMs ?? 0),
    sinceTick: away.sinceTick ?? match.tick + 1,
  }
  made = seats.restore(seat, newcomer, of, absence ?? undefined)
  const row = new Int32Array(match.game.inputWidth)
  readSeatRow(match.game, match.sim.world.ints, seat, row)
  made.input.buffer.restore(row)
  restoreViewStamps(match, made, hooks.rules.interest !== undefined)
  return made
}

/**
 * View stamps are believed only for snapshots that were sent. This shard does not know which ones the old owner sent,
 * so it accepts all that are possible.
 */
function restoreViewStamps(match: Match, { seat, input, snapshots }: ServerPlayer, hasInterest: boolean): void {
  const { game, history, sim } = match
  const { sent } = snapshots
  const { world, inputs } = sim
  const everyTicks = hasInterest ? 1 : Math.ceil(game.ticksPerSnapshot / 3)
  for (let tick = Math.max(0, world.tick - history.capacity + 1); tick <= world.tick; tick++)
    if (tick % everyTicks === 0 && history.find(tick) !== undefined) sent.push(tick, Number.NaN, -1)
  sent.newLink()
  const at = seat * STAMP_INTS
  const [older = -1, newer = -1, fraction = 0] = inputs.stamps.subarray(at, at + STAMP_INTS)
  const untimedTo = world.tick + Math.ceil((UNTIMED_MS * game.tickRate) / 1000)
  input.stamps.restore(world.tick, older, newer, fraction, untimedTo)
}

/** Spectators see nothing from before the restored tick but the attributes and players. */
function restoreFeed(feed: SpectatorFeed, { tick, attributes }: Match, players: readonly ServerPlayer[]): void {
  feed.startAfter(tick)
  const known = players.map((player) => [player.seat, knownPlayer(player)] as const)
  const room = { set: attributes.known }
  for (const [at, part] of partsOf(known).entries()) {
    const change = { ...(at === 0 ? { room } : {}), ...joinPlayers(part) }
    feed.send(packToClient({ t: 'attr', tick, ...change }), change)
  }
  feed.startAfter(tick + 1)
}

/** Restores the inputs that the previous shard had not used. Clients send unreadable ones again. */
function takeLate({ match, seats, options }: RestoredParts, bytes: Uint8Array): void {
  const late = unpackHandoffInputs(bytes, match.game)
  if (late === undefined) {
    const message =
      'the unused inputs from the previous shard cannot be read. They are dropped, and clients send them again.'
    options.log({ level: 'warn', event: 'late-unreadable', message, room: options.id })
    return
  }
  const bySeat = new Map(seats.players.map((player) => [player.seat, player]))
  for (const of of late) {
    const player = bySeat.get(of.seat)
    if (player !== undefined && !player.away) restoreHandoffInputs(player, of)
  }
}
