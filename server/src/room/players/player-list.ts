/** What clients know about the players of their room, and how messages list players. */
import type { Plain } from '@tickmesh/shared'
import type { PlainObject, WelcomeMessage } from '@tickmesh/shared/internal'
import type { ServerPlayer } from './player.ts'

export interface KnownPlayer {
  readonly id: string
  /** False while the player's connection is lost and its seat is kept. */
  readonly connected: boolean
  readonly attributes: Readonly<PlainObject>
}

export type KnownSeat = readonly [seat: number, player: KnownPlayer]
export type PlayerList = Pick<WelcomeMessage, 'players' | 'ids' | 'connected'>

export function knownPlayer({ id, known, attributes }: ServerPlayer): KnownPlayer {
  return { id, connected: !known.isAway, attributes: attributes.known }
}

/** One message lists at most this many players, so that it does not become too large. */
const PLAYERS_PER_MESSAGE = 32
/** Clients read at most 65,536 values and names in a message, and the room's own attributes may have 8,000. */
const ELEMENTS_PER_MESSAGE = 56_000

/** Splits a list of players into parts that fit into one message each. There is always a first part. */
export function partsOf(entries: readonly KnownSeat[]): readonly (readonly KnownSeat[])[] {
  let part: KnownSeat[] = []
  const parts = [part]
  let elements = 0
  for (const entry of entries) {
    const more = elementsOf(entry[1].attributes)
    if (part.length === PLAYERS_PER_MESSAGE || elements + more > ELEMENTS_PER_MESSAGE) {
      part = []
      parts.push(part)
      elements = 0
    }
    part.push(entry)
    elements += more
  }
  return parts
}

/** Counts the values in plain data, and the names of properties. */
function elementsOf(value: Plain | undefined): number {
  if (typeof value !== 'object' || value === null) return 1
  if (Array.isArray(value)) return value.reduce<number>((count, item) => count + elementsOf(item), 1)
  return Object.values(value).reduce<number>((count, item) => count + 1 + elementsOf(item), 1)
}

/** Lists players for a client that does not know them yet. */
export function listPlayers(entries: readonly KnownSeat[]): PlayerList {
  const away = entries.filter(([, { connected }]) => !connected)
  return {
    players: entries.map(([seat, { attributes }]) => [seat, attributes]),
    ids: entries.map(([seat, { id }]) => [seat, id]),
    ...(away.length === 0 ? {} : { connected: away.map(([seat]) => [seat, false]) }),
  }
}

/** The same as a change of an empty list. */
export function joinPlayers(entries: readonly KnownSeat[]) {
  const list = listPlayers(entries)
  return { ...list, players: list.players.map(([seat, attributes]) => [seat, { set: attributes }] as const) }
}
