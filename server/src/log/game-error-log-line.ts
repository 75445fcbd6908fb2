/** Creates log lines for errors that the game's code threw, and the messages that players get in such cases. */
import { type CloseReason, NetError } from '@tickmesh/shared'
import { type LogLine, withError } from './log-line.ts'

/** Game code can throw anything, even an object that has no text. */
export function errorOf(thrown: unknown): Error {
  try {
    if (!(thrown instanceof Error)) return new Error(String(thrown))
    const { message, stack = '' } = thrown
    return typeof message === 'string' && typeof stack === 'string' ? thrown : new Error(String(message))
  } catch {
    return new Error('the thrown value cannot be converted to a string')
  }
}

export function failureLine(
  event: string,
  problem: string,
  thrown: unknown,
  where: Pick<LogLine, 'room' | 'player' | 'call'>,
): LogLine {
  const error = errorOf(thrown)
  const message = `${problem}: ${error.message}`
  return withError({ level: 'error', event, message, ...where, stack: error.stack ?? '' }, error)
}

/**
 * Returns the log line for a type of entities that move differently on a client than on the server. The server then no
 * longer relies on this client, or on any client in the room, to move these entities by itself.
 */
export function plainTypeLine(
  type: string,
  wholeRoom: boolean,
  hasOtherPage: boolean,
  where: { room: string; player: string },
): LogLine {
  const whom = wholeRoom ? 'to the whole room' : 'to this client'
  const cause = hasOtherPage
    ? 'This page is of another version of the game than the server. Reloading it helps.'
    : 'If the page is of an earlier version of the game, reloading it helps. Otherwise the motion is not deterministic: run "npx tickmesh synctest".'
  const message = `the motion of "${type}" gives another result on a client than on the server. Snapshots ${whom} no longer use it. ${cause}`
  return { level: 'warn', event: 'motion-disagrees', message, ...where }
}

/** Returns the reason that a player gets if the game's `onJoin` threw an error. */
export function turnedAway(error: unknown): CloseReason {
  if (error instanceof NetError && (error.code === 'JOIN_REFUSED' || error.code === 'TIMED_OUT')) return error.reason
  return { code: 'INTERNAL', message: 'The game has an error, so it could not let you in. Try again in a minute.' }
}
