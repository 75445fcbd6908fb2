/** Slides a row of points along its own path, until it begins at a given head. */

export const AXES = 3

/** Scratch memory. `path` has x, y and z of each point, from the head's end on, and `slid` gets the result. */
export interface TrailPoints {
  readonly head: Float64Array
  readonly path: Float64Array
  readonly slid: Float64Array
}

export function makeTrailPoints(max: number): TrailPoints {
  return { head: new Float64Array(AXES), path: new Float64Array(max * AXES), slid: new Float64Array(max * AXES) }
}

/** The distance between the points at these offsets. */
function distance(a: Float64Array, at: number, b: Float64Array, to: number): number {
  const x = (a[at] as number) - (b[to] as number)
  const y = (a[at + 1] as number) - (b[to + 1] as number)
  const z = (a[at + 2] as number) - (b[to + 2] as number)
  return Math.sqrt(x * x + y * y + z * z)
}

/**
 * Returns the offset of the point at which the head joins the path. A head can be drawn behind the newest points: the
 * player's own between two ticks, or a rival that is blended.
 */
function joinOf({ head, path }: TrailPoints, end: number): number {
  let at = 0
  for (; at + AXES < end; at += AXES) {
    let along = 0
    let square = 0
    for (let axis = 0; axis < AXES; axis++) {
      const from = path[at + axis] as number
      const way = (path[at + AXES + axis] as number) - from
      along += ((head[axis] as number) - from) * way
      square += way * way
    }
    if (square === 0) continue
    if (along <= 0) break
    if (along < square) return at + AXES
  }
  return at
}

/** Fills `slid` with points on the line from the head through the rest of `path`, as far apart as those of `path`. */
export function slide(points: TrailPoints, count: number): void {
  const { head, path, slid } = points
  const end = count * AXES
  // The segment of that line on which the current point lies, and how far along it.
  let from = head
  let fromAt = 0
  let to = joinOf(points, end)
  let length = distance(head, 0, path, to)
  let along = 0
  let next = to + AXES
  for (let at = 0; at < end; at += AXES) {
    if (at > 0) along += distance(path, at - AXES, path, at)
    // If the line ends too early, the tail continues its last segment that has a direction.
    for (; along > length && next < end; next += AXES) {
      const nextLength = distance(path, next - AXES, path, next)
      if (nextLength === 0) continue
      along -= length
      length = nextLength
      from = path
      fromAt = next - AXES
      to = next
    }
    const share = length > 0 ? along / length : 0
    for (let axis = 0; axis < AXES; axis++) {
      const start = from[fromAt + axis] as number
      slid[at + axis] = start + ((path[to + axis] as number) - start) * share
    }
  }
}
