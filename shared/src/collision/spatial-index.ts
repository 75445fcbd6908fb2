/** What tables and hitboxes use of a spatial index. world/spatial-hash.ts implements and explains it. */

/** The rows that a query must test. */
export interface Candidates {
  /** Returns the first row that is not below `from`. After the last row, the result is above all rows. */
  next(from: number): number
}

export interface SpatialIndex {
  moved(row: number): void
  discard(): void
  open(circle: Float64Array): Candidates | undefined
  openForHitbox(sphere: Float64Array): Candidates | undefined
  close(): void
}
