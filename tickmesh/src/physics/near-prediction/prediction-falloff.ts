/**
 * Decides where between the present and the past each body should be shown. The player's own bodies are in the present.
 * The longer it would take them to reach another body, the further that body is in the past. A way may lead over other
 * bodies, and the shortest counts (Dijkstra's algorithm). So bodies that touch each other get the same moment,
 * as do joined ones.
 *
 * The server judges shots by this rule. It keeps no state, and uses only arithmetic that is the same on all machines.
 */
import { FRACTION_ONE } from '@tickmesh/shared/internal'
import type { BodyTrajectories, BodyTrajectory } from './body-trajectories.ts'

/** A body is shown this many ticks earlier for each tick that it takes to reach it. Below 1, no body runs backwards. */
const SLOPE = 0.7
/** Bodies that can reach each other within this time share their moment. */
const MARGIN_S = 0.04
/** Any two bodies may begin to move towards each other, by this many times the sum of their radii in a second. */
const PACE = 5

export class PredictionFalloff {
  readonly #tickRate: number
  /** The bodies whose shortest way is not known yet. */
  readonly #open: BodyTrajectory[] = []
  /** `MARGIN_S` and `PACE`, with the length of the timeline as the unit of time. */
  #margin = 0
  #pace = 0

  constructor(tickRate: number) {
    this.#tickRate = tickRate
  }

  /** Sets `wanted` of all bodies, for the player in `seat`. `span` is the length of the timeline, in moments. */
  choose({ all, count }: BodyTrajectories<BodyTrajectory>, seat: number, span: number): void {
    const seconds = Math.max(1, span) / FRACTION_ONE / this.#tickRate
    this.#margin = MARGIN_S / seconds
    this.#pace = PACE * seconds
    const open = this.#open
    for (let n = 0; n < count; n++) {
      const body = all[n] as BodyTrajectory
      body.wanted = body.owner === seat ? 0 : 1
      open[n] = body
    }
    for (let left = count; left > 0;) {
      let nearest = 0
      for (let n = 1; n < left; n++)
        if ((open[n] as BodyTrajectory).wanted < (open[nearest] as BodyTrajectory).wanted) nearest = n
      const body = open[nearest] as BodyTrajectory
      if (body.wanted >= 1) return
      open[nearest] = open[--left] as BodyTrajectory
      // A floor touches everything, but passes no push on.
      if (body.of.pushes) this.#passOn(body, left)
    }
  }

  #passOn(a: BodyTrajectory, left: number): void {
    for (let n = 0; n < left; n++) {
      const b = this.#open[n] as BodyTrajectory
      if (b.group === a.group) b.wanted = a.wanted
      if (b.wanted <= a.wanted) continue
      const radii = a.of.radius + b.of.radius
      const speed = a.travel + b.travel + this.#pace * radii
      const x = b.from.x - a.from.x
      const y = b.from.y - a.from.y
      const z = b.from.z - a.from.z
      // Most pairs are too far apart to change anything, even if they go straight towards each other.
      const max = radii + a.travel + b.travel + ((b.wanted - a.wanted) / SLOPE + this.#margin) * speed
      if (x * x + y * y + z * z >= max * max) continue
      // Find where the two come nearest to each other, if both go straight from their first place to their last.
      const dx = b.to.x - a.to.x - x
      const dy = b.to.y - a.to.y - y
      const dz = b.to.z - a.to.z - z
      const square = dx * dx + dy * dy + dz * dz
      let part = 0
      if (square > 0) part = Math.min(1, Math.max(0, -(x * dx + y * dy + z * dz) / square))
      const nearX = x + part * dx
      const nearY = y + part * dy
      const nearZ = z + part * dz
      const gap = Math.sqrt(nearX * nearX + nearY * nearY + nearZ * nearZ) - radii
      b.wanted = Math.min(b.wanted, a.wanted + SLOPE * Math.max(0, gap / speed - this.#margin))
    }
  }
}
