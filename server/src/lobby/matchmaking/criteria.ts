/** What players want from quick match, and how well a room suits them. */
import type { LobbyAttributes } from '@tickmesh/shared'
import {
  flag,
  is,
  isLobbyAttributes,
  isRecord,
  isText,
  listOf,
  optional,
  readerOf,
  record,
  where,
} from '@tickmesh/shared/internal'
import type { LobbyCredentials } from '../../connections/lobby-credentials.ts'
import { FINITE, text, UNCHECKED } from '../../core/message-field-validators.ts'
import type { ListedRoom } from '../state/lobby-api.ts'

export interface MatchCriteria {
  /** A group of players who stay together, at most as many as a room has seats. */
  readonly players: readonly SeekingPlayer[]
  /** Attributes that the room must have. A newly created room gets them. */
  readonly attributes: Readonly<Record<string, string | number | boolean>>
  /**
   * The players' mean skill. Quick match prefers rooms whose attribute `skill` is close to it. The difference may be at
   * most `skillRange`.
   */
  readonly skill: number | undefined
  readonly skillRange: number
  /** False: only rooms that exist will do, because the player's address has created too many. */
  readonly mayCreate?: boolean
  /** The version of the game that the players have. Only rooms on shards of that version will do. */
  readonly version?: string | undefined
}

export interface SeekingPlayer {
  readonly id: string
  /** Plain data that the game sees as `player.identity`. */
  readonly identity: unknown
  /** With these, the room's shard asks `authenticate` before it reserves a seat. */
  readonly credentials?: LobbyCredentials | undefined
}

const MAX_PARTY = 64
const MAX_TEXT = 64
const DEFAULT_SKILL_RANGE = 300

/** How well a room with the wanted attributes suits the players: higher is better. Undefined if the skills differ too much. */
export function suitability(room: ListedRoom, seeker: MatchCriteria): number | undefined {
  const fullness = room.players / room.maxPlayers
  const { skill } = room.attributes
  if (seeker.skill === undefined || typeof skill !== 'number') return fullness
  const distance = Math.abs(skill - seeker.skill)
  // A similar skill counts for more than a room that is nearly full.
  return distance > seeker.skillRange ? undefined : fullness + 2 * (1 - distance / (seeker.skillRange + 1))
}

export const CREDENTIALS = optional(is(isCredentials))
const PLAYERS = listOf(
  record<SeekingPlayer>({ id: text(MAX_TEXT), identity: UNCHECKED, credentials: CREDENTIALS }),
  MAX_PARTY,
)
const readSeeker = readerOf(
  record<Partial<MatchCriteria> & Pick<MatchCriteria, 'players'>>({
    players: where(PLAYERS, ({ length }) => length > 0),
    attributes: optional(is(isAttributes)),
    skill: optional(FINITE),
    skillRange: optional(is((value): value is number => typeof value === 'number' && value >= 0)),
    mayCreate: optional(flag),
    version: optional(text(MAX_TEXT)),
  }),
)

export function parseMatchCriteria(value: unknown): MatchCriteria | undefined {
  const seeker = readSeeker(value)
  return seeker && { attributes: {}, skill: undefined, skillRange: DEFAULT_SKILL_RANGE, ...seeker }
}

export function isCredentials(value: unknown): value is LobbyCredentials {
  return isRecord(value) && typeof value.address === 'string' && typeof (value.auth ?? '') === 'string'
}

function isAttributes(value: unknown): value is LobbyAttributes {
  return isLobbyAttributes(value) && Object.keys(value).every((name) => isText(name, MAX_TEXT))
}
