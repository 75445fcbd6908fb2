/** What a kind of plain data may contain, and how it is measured. */
import type { NetError } from '@tickmesh/shared'

export type Leaf = null | boolean | number | string

/** A size that is the sum of its parts. No string takes fewer bytes than its length. */
export interface Measure {
  leaf(value: Leaf): number
  key(key: string): number
  /** What an array or object with this many items takes itself. */
  frame(count: number): number
}

export interface DataFormat {
  /** What the rules call the data, such as `room.attributes`. */
  readonly name: string
  readonly measure: Measure
  /** True if control messages carry it. They limit each string and key, and replace half of an emoji in a string. */
  readonly isSent: boolean
  readonly maxBytes: number
  readonly maxValues: number
  /** The error for data that exceeds one of these two. */
  tooLarge(problem: string): NetError
}
