/** Names that ranked matches reserve. They appear in copies of rooms, so a server without ranking must know them, too. */

/** The ids of the rooms that queues make. */
export const MATCH_ID = /^ranked-[0-9a-f]{24}$/
/** The key of the roster in the data with which a room was created. */
export const ROSTER = 'tickmesh:roster'
/** The name of the effect that writes a result. */
export const RATE_EFFECT = 'tickmesh:rate'
