/** The ticks and snapshots in a second of a game that sets neither `tickRate` nor `snapshotRate`. */
export const DEFAULT_RATES = { ticks: 60, states: 20 } as const
