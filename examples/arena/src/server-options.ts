/** What all servers of the arena have in common. */
export const options = { spectators: { maxDelayMs: 30_000 } }
