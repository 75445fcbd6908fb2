/** The first byte of each message, which says what kind it is. Any other value is malformed. */

/** In both directions: a control message in msgpack. */
export const CONTROL = 1
/** From client to server: the inputs of some ticks. */
export const INPUT = 2
/** From server to client: a snapshot with a snapshot. */
export const SNAPSHOT = 3
/** Like SNAPSHOT, but for a room in a cluster: the next byte identifies the server that runs the room. */
export const TAGGED_SNAPSHOT = 4
/**
 * Like TAGGED_SNAPSHOT, but not all standbys have a copy of the newest ticks yet, so these could still be lost. One
 * more byte says how many ticks these are; 255 also stands for more.
 */
export const PROVISIONAL_SNAPSHOT = 5
/** From server to client, only in a game with a level: a piece of the room's level. */
export const LEVEL_PIECE = 7
/** From server to client: a piece of a large snapshot. */
export const SNAPSHOT_FRAGMENT = 8
/** Only while the client is idle: the link works. From the server, a second byte asks for a ping. */
export const BEAT = 9
/** As that second byte, on a quiet connection: a BEAT will do instead of the ping. */
export const ANY_REPLY = 2
/** From server to client, only if its hello said `takesWatch`: a piece of a snapshot with another player's screen. */
export const KILL_CAM_FRAGMENT = 10
/** From server to client, only after its `held`: changes of the inputs that other players hold. */
export const HELD_INPUTS = 12
/** From server to client, only in a game with a private state: a change of the client's view. */
export const VIEW = 13
/** In both directions, only on a quiet connection: the short form of the control message `msg`. */
export const SHORT_MSG = 14
/** From server to client, only on a quiet connection: the short form of `got`. */
export const SHORT_GOT = 15
/** From server to client, only on a quiet connection: the short form of `attr`. */
export const SHORT_ATTR = 16

/** Raise this with every change that an older client, server or shard would misread. Each of them compares it. */
export const PROTOCOL_VERSION = 5
