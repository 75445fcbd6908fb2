/**
 * The load, from 0 to 1, that a shard reports at least while its process stands still again and again, or most of its
 * rooms are overloaded. It is not full, but new rooms go to other shards as long as some shard is below this value.
 */
export const STRAINED_LOAD = 60 / 64

/** Busy time counts in tenths. Each change of a load is sent to all shards, so noise must not change it. */
const BUSY_STEPS = 10

/** Raises a load toward `STRAINED_LOAD` by the share of the time in which the process is busy, but never up to it. */
export function withBusyTime(load: number, busyShare: number): number {
  const busy = Math.min(BUSY_STEPS - 1, Math.floor(busyShare * BUSY_STEPS)) / BUSY_STEPS
  return load + busy * Math.max(0, STRAINED_LOAD - load)
}
