/** What a page tells its players about the connection, in English. A page can replace each text. */
import type { NetErrorCode } from '@tickmesh/shared'
import { ACCOUNT_ERASED, ROOM_OF_OTHER_VERSION } from '@tickmesh/shared/internal'

/**
 * The status line's strings. You can also add one for any error code, such as `KICKED: 'Du bist raus.'`. Without
 * one, players see the server's message if your game may have written it, as for a kick, and otherwise `disconnected`.
 */
export interface StatusTexts extends Readonly<Partial<Record<NetErrorCode, string>>> {
  readonly joining: string
  /** Replaces `joining` if the first join takes over 1.5 s, as when the server sleeps. If you set only `joining`, that stays. */
  readonly waking?: string
  readonly reconnecting: string
  /** Play has stalled, although the client is connected. If you set only `reconnecting`, that is shown. */
  readonly stalled?: string
  /** Replaces `reconnecting` while a deploy moves the match to the next server. */
  readonly updating?: string
  /** The client is disconnected until the player's next input, so that an unused server can sleep. */
  readonly parked?: string
  /** Appended to an error message while the client keeps retrying. */
  readonly waiting: string
  /** Called each second before the server stops. */
  readonly stopping: (seconds: number) => string
  /** The match is paused, because its shard has lost contact with the rest of the cluster. */
  readonly paused: string
  /** Replaces the string for `ROOM_FULL` during a deploy, if the room and the client have different versions. */
  readonly otherVersion?: string
  /** Replaces the string for `REPLACED` if an operator has erased the player's account. */
  readonly erased?: string
  /** The player is out of the room, for a cause that has no string of its own. */
  readonly disconnected?: string
  /** Stands before the message of a kick or ban. If you set `joinAgain` but not this, only the message is shown. */
  readonly kicked?: string
  /** Two button labels: `reload` loads the new version, and `joinAgain` rejoins. */
  readonly reload: string
  readonly joinAgain: string
  /** What a screen reader calls the button × that hides an operator's notice. */
  readonly dismiss?: string
}

export const WAKING = 'Joining … The server may be waking up.'
export const KICKED = 'You were kicked.'
export const NO_ROOM = 'This room does not exist.'
export const STALLED = 'Waiting for the match …'

export const ENGLISH: StatusTexts = {
  joining: 'Joining …',
  reconnecting: 'Reconnecting …',
  updating: 'Updating …',
  parked: 'You are away. Click, tap or press a key to play on.',
  waiting: 'Please wait …',
  stopping: (seconds) => `The server restarts in ${seconds} s.`,
  paused: 'The match is paused for a moment.',
  otherVersion: 'This room plays another version of the game.',
  erased: ACCOUNT_ERASED,
  reload: 'Reload',
  joinAgain: 'Play again',
  dismiss: 'Close',
  ROOM_FULL: 'All places are taken.',
  TOO_MANY_CONNECTIONS: 'The server is busy.',
  SCHEMA_MISMATCH: 'There is a new version of this game.',
  CONNECT_FAILED: 'The server does not answer.',
  TIMED_OUT: 'The server does not answer.',
  REPLACED: 'You play in another tab.',
}

/** What players read for an error, or undefined if there is no text for it. `message` is what the server says. */
export function problemText(texts: Partial<StatusTexts>, code: NetErrorCode, message: string): string | undefined {
  if (code === 'REPLACED' && message.includes(ACCOUNT_ERASED)) return texts.erased
  return code === 'ROOM_FULL' && message.includes(ROOM_OF_OTHER_VERSION) ? texts.otherVersion : texts[code]
}

/** The game or an operator can give these codes a message for players. All other messages are for developers. */
const FOR_PLAYERS: readonly NetErrorCode[] = ['JOIN_REFUSED', 'UNAUTHENTICATED', 'ROOM_CLOSED', 'REQUEST_REFUSED']

/** What a player reads who is out of the room. */
export function endText(texts: Partial<StatusTexts>, code: NetErrorCode, message: string): string {
  if (code === 'KICKED') return texts.KICKED ?? (`${texts.kicked ?? ''} ${message}`.trim() || KICKED)
  // `ENGLISH` lacks this text, because a spectator who waits for its room should read that it is joining.
  const english = code === 'ROOM_NOT_FOUND' ? NO_ROOM : 'You are not in the game right now.'
  const fallback = (FOR_PLAYERS.includes(code) && message) || (texts.disconnected ?? english)
  return problemText(texts, code, message) ?? fallback
}
