/** The sizes of levels, and of the pieces in which they travel. PROTOCOL.md has them, too. */

export const MAX_LEVEL_JSON_BYTES = 33_554_432
/** The limit for a level that is compressed. */
export const MAX_LEVEL_BYTES = 16_777_216
export const MAX_LEVEL_DEPTH = 64

/** Small enough that a slow connection does not seem silent while one piece is on its way. */
export const LEVEL_FRAGMENT_BYTES = 16_384
/** Before the bytes of a piece: the kind of the message, and the level's hash, its size and the piece's offset as u32. */
export const LEVEL_HEAD_BYTES = 13
/** A client says how much it has whenever a piece ends at a multiple of this. */
export const LEVEL_ACK_BYTES = 65_536
