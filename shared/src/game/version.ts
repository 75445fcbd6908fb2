/**
 * The version of a game is its schema and its build name. Clients and shards of different versions must not meet: with
 * other fields they cannot read each other's bytes, and with other steps every prediction goes wrong.
 */
import { hashText } from '../bytes/hash.ts'

export const MAX_BUILD_NAME = 64
const HASH_DIGITS = 8

const hex = (hash: number) => (hash >>> 0).toString(16).padStart(HASH_DIGITS, '0')

/** Writes a version as shards send it to each other: 8 hex digits for the schema, and 8 more if there is a build name. */
export function versionText(schemaHash: number, build = ''): string {
  return build === '' ? hex(schemaHash) : hex(schemaHash) + hex(hashText(build))
}

/** A version without a build name fits every build of its schema. */
export function versionsCompatible(a: string, b: string): boolean {
  return a.startsWith(b) || b.startsWith(a)
}

/**
 * Part of the message that refuses a client for a room of another version. Its code is ROOM_FULL, which all clients know, so
 * the status line tells the two apart by these words. They must not change.
 */
export const ROOM_OF_OTHER_VERSION = 'runs another version of the game'

/** The message with which a server closes connections when the next server resumes their matches. Clients compare it. */
export const SERVER_UPDATING = 'The server is updating.'

/**
 * The message of the SCHEMA_MISMATCH for a returning player whose client has another level than its room. A client cannot
 * replace its level, and with that code it stores its session for the next page. Development clients compare the message.
 */
export const NEW_LEVEL = 'the room has a new level. Your seat is kept. Reload the page.'

/** The message of a `REPLACED` whose player has not joined elsewhere: an operator has erased its account. */
export const ACCOUNT_ERASED = 'Your account was deleted.'
