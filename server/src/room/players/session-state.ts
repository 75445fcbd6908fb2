/** What a copy of a room knows of each player's session. Their attributes are in the journal instead. */
import type { CloseReason } from '@tickmesh/shared'
import { isCount, isRecord } from '@tickmesh/shared/internal'
import type { RoomState, Version } from '../state/replicated-state-api.ts'
import { isHash, isName, isSeat, isTime } from '../state/state-change-validators.ts'
import type { SecretHashes } from './resume-token.ts'

/** Describes a player who has joined. The journal contains only the player's id. */
export interface IdentityNote {
  readonly id: string
  readonly identity?: unknown
  readonly guestId?: string
  /** When the player got its seat, on the database's clock. Matches that 0.9.0 or earlier stored lack it. */
  readonly joinedMs?: number
  readonly options?: unknown
  readonly ticketId?: string
  readonly travelId?: string
  /** True for a bot of the room's shard. */
  readonly isBot?: boolean
  readonly botIndex?: number
  /** The tick in which it got its seat. Old stored copies lack it. */
  readonly firstTick?: number
  /** Left out for a direct bot. */
  readonly drawsCarried?: boolean
}

export interface AwayNote {
  readonly code: string
  readonly message: string
  /** Until when the player's seat is kept, in ms of cluster time. */
  readonly untilMs: number
  /** The first tick without the player. Old stored copies lack it. */
  readonly sinceTick?: number
}

export type SessionNote =
  | readonly [kind: 'who', seat: number, identity: IdentityNote]
  | readonly [kind: 'gone', seat: number]
  /** SHA-256 hashes of the newest resume token that the client surely has, and of the newest one that was sent. */
  | readonly [kind: 'secrets', seat: number, known: Uint8Array | null, newest: Uint8Array | null]
  /** The player's connection was lost. If the last value is null, the player is back. */
  | readonly [kind: 'away', seat: number, away: AwayNote | null]
  /** The rules have kicked the player, but it has its seat until the next tick. */
  | readonly [kind: 'kicked', seat: number, message: string, mayReturn?: boolean]
  /** The player has sent its first usable input. */
  | readonly [kind: 'played', seat: number]
  /** How many of this client's messages the game has handled in total. */
  | readonly [kind: 'heard', seat: number, count: number]
  /** The game's message number `count` to this client, packed. Standbys keep the newest of each seat, up to 64 kB. */
  | readonly [kind: 'said', seat: number, count: number, message: Uint8Array]

export interface ReplicatedSession {
  readonly seat: number
  who: IdentityNote
  secrets: SecretHashes
  away: AwayNote | null
  kicked?: CloseReason
  played: boolean
  /** How many of this client's messages the game has handled. */
  heard: number
  /** How many messages the game has sent to this client in total. */
  saidCount: number
  /** The newest messages from the game to this client, and their size. */
  readonly said: Uint8Array[]
  saidBytes: number
}

const MAX_SAID = 4_096
/** Fewer than the room itself keeps: only messages that were on their way when a shard died are sent again from here. */
export const MAX_SAID_BYTES = 65_536

/** The rows are by seat. */
export const SESSIONS: RoomState<ReplicatedSession> = {
  lasts: 'session',
  checks: {
    who: ([seat, who]) => isSeat(seat) && isWho(who),
    gone: ([seat]) => isSeat(seat),
    secrets: ([seat, known, newest]) => isSeat(seat) && isHash(known) && isHash(newest),
    away: ([seat, away]) => isSeat(seat) && (away === null || isAway(away)),
    kicked: ([seat, message]) => isSeat(seat) && isName(message),
    played: ([seat]) => isSeat(seat),
    heard: ([seat, count]) => isSeat(seat) && isCount(count),
    said: ([seat, count, bytes]) => isSeat(seat) && isCount(count) && bytes instanceof Uint8Array,
  },
  fold(sessions, note) {
    apply(sessions, note as SessionNote)
    return true
  },
  refusal: seatRefusal,
}

export function seatRefusal(rows: readonly { readonly seat: number }[], { game }: Version): string | undefined {
  const beyond = rows.find(({ seat }) => seat > game.maxPlayers)
  return beyond && `seat ${beyond.seat} is in use, but maxPlayers is now ${game.maxPlayers}`
}

/** Drops the messages that the player may not have got yet. */
export function forgetSaid(session: ReplicatedSession): void {
  session.said.length = 0
  session.saidBytes = 0
  session.saidCount = 0
}

export function newSession(seat: number, who: IdentityNote): ReplicatedSession {
  const none = { away: null, played: false, heard: 0, saidCount: 0, said: [], saidBytes: 0 }
  return { seat, who, secrets: { known: null, newest: null }, ...none }
}

/** Notes about a player who has already left are ignored. */
function apply(sessions: Map<unknown, ReplicatedSession>, note: SessionNote): void {
  const seat = note[1]
  const session = sessions.get(seat)
  if (note[0] === 'who' && session?.who.id !== note[2].id) sessions.set(seat, newSession(seat, note[2]))
  if (session === undefined) return
  if (note[0] === 'gone') sessions.delete(seat)
  if (note[0] === 'secrets') session.secrets = { known: note[2], newest: note[3] }
  if (note[0] === 'away') session.away = note[2]
  if (note[0] === 'kicked')
    session.kicked = { code: 'KICKED', message: note[2], ...(note[3] === true && { mayReturn: true }) }
  if (note[0] === 'played') session.played = true
  if (note[0] === 'heard') session.heard = Math.max(session.heard, note[2])
  if (note[0] === 'said') keepSaid(session, note[2], note[3])
}

function keepSaid(session: ReplicatedSession, count: number, bytes: Uint8Array): void {
  if (count <= session.saidCount) return
  // If numbers were skipped, some messages are missing. Drop all older ones, so that the list has no gap.
  if (count !== session.saidCount + 1) forgetSaid(session)
  const { said } = session
  session.saidCount = count
  said.push(bytes)
  session.saidBytes += bytes.length
  while (said.length > MAX_SAID || (session.saidBytes > MAX_SAID_BYTES && said.length > 1))
    session.saidBytes -= said.shift()?.length ?? 0
}

export function isWho(value: unknown): value is IdentityNote {
  if (!isRecord(value)) return false
  const { id, ticketId = '', travelId = '', guestId = '', firstTick = 0, botIndex = 0, joinedMs = 0 } = value
  return [id, ticketId, travelId, guestId].every(isName) && isCount(firstTick) && isCount(botIndex) && isTime(joinedMs)
}

function isAway(value: unknown): boolean {
  if (!isRecord(value)) return false
  const { code, message, untilMs, sinceTick } = value
  return isName(code) && isName(message) && isTime(untilMs) && (sinceTick === undefined || isCount(sinceTick))
}
