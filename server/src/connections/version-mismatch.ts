/** Checks whether a client was built for this server: protocol version, game, schema and build name must match. */
import type { CloseReason } from '@tickmesh/shared'
import {
  type CompiledGame,
  type HelloMessage,
  PROTOCOL_VERSION,
  ROOM_OF_OTHER_VERSION,
} from '@tickmesh/shared/internal'

/** Returns why client and server cannot play together, or undefined if they can. */
export function mismatchOf(
  hello: Pick<HelloMessage, 'protocol' | 'game' | 'schema' | 'build'>,
  game: CompiledGame,
): CloseReason | undefined {
  if (hello.protocol !== PROTOCOL_VERSION) {
    const remedy = hello.protocol > PROTOCOL_VERSION ? 'Update the server, or reload the page.' : 'Reload the page.'
    const message = `the client uses protocol ${hello.protocol}, the server ${PROTOCOL_VERSION}. ${remedy}`
    return { code: 'PROTOCOL_MISMATCH', message }
  }
  if (hello.game !== game.id) {
    return {
      code: 'GAME_MISMATCH',
      message: `the client plays "${hello.game}", but the server runs "${game.id}". Check the address.`,
    }
  }
  if (hello.schema !== game.schemaHash) {
    const [client, server] = [hello.schema, game.schemaHash].map((hash) => hash.toString(16).padStart(8, '0'))
    const message = `the client's schema of "${game.id}" is ${client}, the server's is ${server}. Reload the page, or deploy both from one build.`
    return { code: 'SCHEMA_MISMATCH', message }
  }
  const { build } = hello
  if (build && game.build && build !== game.build) {
    const message = `the client has the build ${JSON.stringify(build)} of "${game.id}", the server "${game.build}". Reload the page, or deploy both from one build.`
    return { code: 'SCHEMA_MISMATCH', message }
  }
  return undefined
}

/**
 * The refusal for a page of a current version whose room runs another version. A reload would give the player the same
 * page again, so the page gets the codes on which clients go on by themselves: as a new player, or to the next room of
 * `overflow`. `isMovingOn`: the match is about to move on to a current version, so the page should ask again.
 * `hasSeat`: the match may have moved on here, and has a seat of this page's player. The page must keep its session
 * then, because it will fit the match again when the release has ended, or was rolled back.
 */
export function otherVersion(
  { room = 'main', resume }: Pick<HelloMessage, 'room' | 'resume'>,
  isMovingOn: boolean,
  hasSeat = false,
): CloseReason {
  const problem = `the room "${room}" ${ROOM_OF_OTHER_VERSION} than this client.`
  if (isMovingOn) return { code: 'NOT_READY', message: `${problem} It is about to move on. Try again in a second.` }
  if (hasSeat) return { code: 'SCHEMA_MISMATCH', message: `${problem} Your seat is kept. Reload the page.` }
  return resume === undefined
    ? { code: 'ROOM_FULL', message: `${problem} Join another room, or try again when its match has ended.` }
    : { code: 'RESUME_REFUSED', message: `${problem} Join again as a new player.` }
}
