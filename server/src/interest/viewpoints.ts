/** The points around which one viewer sees, each with its radius, and how far other things are from them. */

import { phase } from '@tickmesh/shared/internal'
import type { CompiledInterest } from './compiled-interest.ts'
import { catchRejection } from './guard-interest.ts'
import { ViewpointBvh } from './viewpoint-bvh.ts'

/** `center` may return this many points: one for each entity of the largest world. */
const MAX_CENTRES = 65_535
/** Up to this many viewpoints, looking at each is quicker than building a tree. */
const FEW_CENTRES = 32

/** Scaled distances shrink by this factor, so that rounding cannot push a point on the edge outside. */
const EDGE = 1 - 1e-12

export class Viewpoints {
  /** Only the first `count` entries of these four are valid. They double when a player has more viewpoints than any before. */
  x: Float64Array = new Float64Array(FEW_CENTRES)
  y: Float64Array = new Float64Array(FEW_CENTRES)
  radius: Float64Array = new Float64Array(FEW_CENTRES)
  /** The factor for squared distances to each viewpoint: see `squared`. */
  scale: Float64Array = new Float64Array(FEW_CENTRES)
  count = 0
  /** Set by `index` if there are many viewpoints. */
  tree: ViewpointBvh | undefined = undefined
  /**
   * What `measurePoint` and `measureBox` measure: least x, least y, greatest x, greatest y. A point has only the first
   * two. Passing the numbers as arguments would allocate memory.
   */
  readonly target = new Float64Array(4)
  /**
   * The result of measuring: the squared distance to the nearest viewpoint. If a viewpoint has a radius of its own, distances
   * to it are scaled, so that the caller can always compare with the grid's `radius` and `leaveRadius`.
   */
  readonly squared = new Float64Array(1)
  /** The memory for `tree`. */
  private keptTree: ViewpointBvh | undefined = undefined
  private readonly setup: CompiledInterest
  private readonly warn: (problem: string) => void

  /** `warn` is called if the game's `center` function returns something that cannot be used. */
  constructor(setup: CompiledInterest, warn: (problem: string) => void) {
    this.setup = setup
    this.warn = warn
  }

  clear(): void {
    this.count = 0
    this.tree = undefined
  }

  /** Adds the point `xs[at]`, `ys[at]` with the grid's radius, unless a coordinate is not finite. */
  addFrom(xs: Float64Array, ys: Float64Array, at: number): void {
    if (!Number.isFinite((xs[at] ?? 0) + (ys[at] ?? 0))) return
    const n = this.count
    if (n === this.x.length) this.grow()
    this.x[n] = xs[at] ?? 0
    this.y[n] = ys[at] ?? 0
    this.radius[n] = this.setup.radius
    this.scale[n] = 1
    this.count++
  }

  /** Replaces the viewpoints by those that the game's `center` function returns. If it throws, there are none. */
  ask(room: object, viewer: object | undefined): void {
    const { rule } = this.setup
    if (viewer === undefined && rule.grid?.limitsSpectators === false) return this.seeEverywhere()
    const errors = viewer === undefined ? this.setup.errors.ofSpectators : this.setup.errors
    const { isInInterest } = phase
    phase.isInInterest = true
    try {
      const given = rule.center?.(room, viewer) as Given | readonly Given[]
      catchRejection(errors, 'center', given)
      this.take(given)
    } catch (error) {
      phase.isInInterest = isInInterest
      this.clear()
      errors.threw('center', error)
    }
    phase.isInInterest = isInInterest
  }

  /** One viewpoint from which all distances are 0. An entity without a position is still near nothing. */
  private seeEverywhere(): void {
    this.clear()
    this.x[0] = 0
    this.y[0] = 0
    this.radius[0] = Number.POSITIVE_INFINITY
    this.scale[0] = 0
    this.count = 1
  }

  private take(given: Given | readonly Given[]): void {
    this.clear()
    if (!isList(given)) return this.add(given)
    if (given.length > MAX_CENTRES)
      this.warn(`returned ${given.length} points, but only the first ${MAX_CENTRES} count. Return the nearest ones.`)
    for (let n = 0; n < given.length && n < MAX_CENTRES; n++) this.add(given[n])
  }

  /** Call this after the last viewpoint was added, if many things will be measured. */
  index(): void {
    if (this.count <= FEW_CENTRES) return
    this.keptTree ??= new ViewpointBvh(this, this.setup)
    this.tree = this.keptTree
    this.tree.build()
  }

  /** Returns a copy with its own tree. */
  clone(): Viewpoints {
    const copy = new Viewpoints(this.setup, this.warn)
    copy.x = this.x.slice()
    copy.y = this.y.slice()
    copy.radius = this.radius.slice()
    copy.scale = this.scale.slice()
    copy.count = this.count
    copy.index()
    return copy
  }

  private grow(): void {
    this.x = doubled(this.x)
    this.y = doubled(this.y)
    this.radius = doubled(this.radius)
    this.scale = doubled(this.scale)
    this.keptTree = undefined
  }

  private add(centre: Given): void {
    const { ground: ofPoints, grounds, game } = this.setup
    if (typeof centre !== 'object' || centre === null || ofPoints === undefined) return
    // An entity has the position of its type.
    const ground = grounds.get(centre.type) ?? ofPoints
    const hasFields = ground.x in centre && ground.y in centre
    // In a game without `up`, a point may also have `x` and `y`, whatever fields the grid names.
    if (!hasFields && (game.up !== undefined || !('x' in centre && 'y' in centre)))
      return this.warn(`returned a point without "${ground.x}" and "${ground.y}". It is ignored. Give it both.`)
    const x = (hasFields ? centre[ground.x] : centre.x) as number
    const y = (hasFields ? centre[ground.y] : centre.y) as number
    if (!Number.isFinite(x) || !Number.isFinite(y)) return
    const usual = this.setup.radius
    const n = this.count
    if (n === this.x.length) this.grow()
    this.radius[n] = usual
    if (centre.viewRadius !== undefined) this.radius[n] = centre.viewRadius
    if (!((this.radius[n] ?? 0) >= 0))
      return this.warn(`returned a point whose viewRadius is ${centre.viewRadius}. It is ignored. Use 0 or more.`)
    this.x[n] = x
    this.y[n] = y
    const share = usual / (this.radius[n] ?? 0)
    this.scale[n] = share === 1 ? 1 : Math.min(share * share * EDGE, Number.MAX_VALUE)
    this.count++
  }

  measurePoint(): void {
    const { target, x, y, scale, count } = this
    if (this.tree !== undefined) {
      target[2] = target[0] ?? 0
      target[3] = target[1] ?? 0
      return this.tree.measure()
    }
    let min = Number.POSITIVE_INFINITY
    for (let n = 0; n < count; n++) {
      const dx = (x[n] ?? 0) - (target[0] ?? 0)
      const dy = (y[n] ?? 0) - (target[1] ?? 0)
      const distance = (dx * dx + dy * dy) * (scale[n] ?? 1)
      if (distance < min) min = distance
    }
    this.squared[0] = min
  }

  /** Measures to the nearest point of the box. */
  measureBox(): void {
    if (this.tree !== undefined) return this.tree.measure()
    const { target, x, y, scale, count } = this
    let min = Number.POSITIVE_INFINITY
    for (let n = 0; n < count; n++) {
      const dx = Math.max((target[0] ?? 0) - (x[n] ?? 0), 0, (x[n] ?? 0) - (target[2] ?? 0))
      const dy = Math.max((target[1] ?? 0) - (y[n] ?? 0), 0, (y[n] ?? 0) - (target[3] ?? 0))
      const distance = (dx * dx + dy * dy) * (scale[n] ?? 1)
      if (distance < min) min = distance
    }
    this.squared[0] = min
  }
}

function doubled(old: Float64Array): Float64Array {
  const wide = new Float64Array(2 * old.length)
  wide.set(old)
  return wide
}

type Given = Readonly<Record<string, number | undefined>> | undefined

function isList(given: Given | readonly Given[]): given is readonly Given[] {
  return Array.isArray(given)
}
