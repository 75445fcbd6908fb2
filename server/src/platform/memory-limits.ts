/** The limits on a process's memory, each with its own usage. */

export interface MemoryLimit {
  /** For messages, as in "the container". */
  readonly name: string
  readonly limitBytes: number
  /** What all processes within the limit use, without the page cache. */
  readonly usedBytes: number
}

/** The system's hard limits, smallest first. */
export type MemoryLimits = readonly [MemoryLimit, ...MemoryLimit[]]

export const freeBytesOf = ({ limitBytes, usedBytes }: MemoryLimit): number => limitBytes - usedBytes

/** The limit with the least free memory. */
export function tightestOf(limits: MemoryLimits): MemoryLimit {
  return limits.reduce((tightest, limit) => (freeBytesOf(limit) < freeBytesOf(tightest) ? limit : tightest))
}

export interface HeapGauge {
  readonly limitBytes: number
  /** The number of full collections so far. */
  readonly collections: number
  /** What the last of them has left. */
  readonly survivingBytes: number
  /** What the heap holds now, with its garbage. */
  usedBytes(): number
}
