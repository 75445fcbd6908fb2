/** Checks the lobby messages that a client receives, so that an invalid message cannot cause errors in a game's code. */
import {
  type Board,
  isLobbyRoomState,
  type LobbyLine,
  type LobbyParty,
  type LobbyPerson,
  type LobbyPlace,
  type LobbyRoom,
  type LobbyServerMessage,
} from './lobby-messages.ts'
import type { Parsed } from './message-checks.ts'
import { isObject } from './plain-data.ts'

type Fields = Readonly<Record<string, unknown>>

/** No server sends more items at once. */
const MAX_ITEMS = 10_000

export function parseLobbyServerMessage(value: unknown): Parsed<LobbyServerMessage> {
  if (!isObject(value)) return bad('the message')
  switch (value.t) {
    case 'lobby-welcome':
      if (!isText(value.you)) return bad('you')
      return good({ t: value.t, you: value.you, ...(isText(value.resume) && { resume: value.resume }) })
    case 'rooms': {
      const { t, all, put, gone, rooms, players } = value
      if (!isList(put, isRoom) || !isList(gone, isText)) return bad(t)
      return good({ t, all: all === true, put, gone, rooms: Number(rooms), players: Number(players) })
    }
    case 'answer':
      return parseAnswer(value)
    case 'lines': {
      const { t, channel, lines } = value
      return isText(channel) && isList(lines, isLine) ? good({ t, channel, lines }) : bad(t)
    }
    case 'guest':
      return isText(value.secret) ? good({ t: value.t, secret: value.secret }) : bad(value.t)
    case 'said':
      return isNumber(value.n) ? good({ t: value.t, n: value.n }) : bad(value.t)
    case 'unsaid': {
      const { t, channel, text, n } = value
      return isText(channel) && isText(text) && isNumber(n) ? good({ t, channel, text, n }) : bad(t)
    }
    case 'present': {
      const { t, all, put, gone } = value
      return isList(put, isPerson) && isList(gone, isText) ? good({ t, all: all === true, put, gone }) : bad(t)
    }
    case 'party-is': {
      const { t, party } = value
      return party === null || isParty(party) ? good({ t, party }) : bad(t)
    }
    case 'queued': {
      const { t, q, waiting, needed, waitedMs } = value
      return isNumber(q) && isNumber(waiting) && isNumber(needed) && isNumber(waitedMs)
        ? good({ t, q, waiting, needed, waitedMs })
        : bad(t)
    }
    case 'version':
      return good({ t: value.t, outdated: value.outdated === true })
    case 'called':
      return isPlace(value.place) ? good({ t: value.t, place: value.place }) : bad(value.t)
    default:
      return bad('the message type')
  }
}

function parseAnswer({ q, place, party, board, code, message, retryAfterMs }: Fields): Parsed<LobbyServerMessage> {
  if (typeof q !== 'number') return bad('answer')
  const later = typeof retryAfterMs === 'number' && retryAfterMs > 0 && { retryAfterMs }
  if (code !== undefined) return good({ t: 'answer', q, code: String(code), message: String(message ?? ''), ...later })
  if (isPlace(place)) return good({ t: 'answer', q, place })
  if (isParty(party)) return good({ t: 'answer', q, party })
  if (isBoard(board)) return good({ t: 'answer', q, board })
  return good({ t: 'answer', q })
}

function isText(value: unknown): value is string {
  return typeof value === 'string'
}

function isList<Item>(value: unknown, check: (item: unknown) => item is Item): value is Item[] {
  return Array.isArray(value) && value.length <= MAX_ITEMS && value.every(check)
}

function isRoom(value: unknown): value is LobbyRoom {
  if (!isObject(value) || !isText(value.id) || !isLobbyRoomState(value.state)) return false
  return Number.isInteger(value.players) && Number.isInteger(value.maxPlayers) && isFlat(value.attributes)
}

/** Checks the type of each attribute. Unlike in a filter, their number is not limited. */
function isFlat(value: unknown): value is LobbyRoom['attributes'] {
  if (!isObject(value)) return false
  return Object.values(value).every(
    (entry) => typeof entry === 'string' || typeof entry === 'number' || typeof entry === 'boolean',
  )
}

function isLine(value: unknown): value is LobbyLine {
  return (
    isObject(value) && isText(value.id) && isText(value.from) && isText(value.text) && typeof value.atMs === 'number'
  )
}

function isPerson(value: unknown): value is LobbyPerson {
  return isObject(value) && isText(value.id) && isText(value.name) && isText(value.where)
}

function isPlace(value: unknown): value is LobbyPlace {
  if (!isObject(value) || !isText(value.room) || !isText(value.url)) return false
  return (value.ticket === undefined || isText(value.ticket)) && isList(value.others ?? [], isText)
}

function isParty(value: unknown): value is LobbyParty {
  if (!isObject(value) || !isText(value.code) || !isText(value.leader)) return false
  return isList(
    value.members,
    (member): member is LobbyParty['members'][number] => isObject(member) && isText(member.id) && isText(member.name),
  )
}

function isNumber(value: unknown): value is number {
  return typeof value === 'number'
}

function isBoard(value: unknown): value is Board {
  const isEntry = (entry: unknown): entry is object => isObject(entry) && isText(entry.name) && isNumber(entry.score)
  return isObject(value) && isList(value.top, isEntry) && (value.own === null || isEntry(value.own))
}

function good(message: LobbyServerMessage): Parsed<LobbyServerMessage> {
  return { ok: true, message }
}

function bad(what: string): Parsed<LobbyServerMessage> {
  return { ok: false, problem: `${what} is not as PROTOCOL.md says` }
}
