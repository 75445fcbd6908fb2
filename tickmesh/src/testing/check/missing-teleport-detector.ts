/** Finds entities that jump on the server without `teleported()`, so that a screen draws them on the way. */
import type { Game } from '@tickmesh/shared'
import type { ProblemCollector } from './problem.ts'
import { distance, distanceText, type PlacedType, type Point, stepsOf, type Trajectory } from './trajectories.ts'

/** A jump is this many times longer than the steps before and after it. */
const JUMP_FACTOR = 8
/**
 * A game's units are unknown. A jump is too long for a push or a stair if the type needs this long for it at its top
 * speed. For a type that only jumps, it must cross this share of the area in which entities were seen.
 */
const FAR_SECONDS = 0.5
const FAR_SHARE = 0.15
/** A frame shows the slide if it is this share of the jump away from every real position. */
const ON_THE_WAY = 0.1

export class MissingTeleportDetector {
  readonly #tickRate: number
  /** The longest jump that each type was seen to slide across. */
  readonly #jumps = new Map<PlacedType, number>()
  /** The longest step that each type has made twice in a row. */
  readonly #topSteps = new Map<PlacedType, number>()
  readonly #low = { x: Infinity, y: Infinity, z: Infinity }
  readonly #high = { x: -Infinity, y: -Infinity, z: -Infinity }

  constructor({ tickRate }: Game) {
    this.#tickRate = tickRate
  }

  look(tracks: readonly Trajectory[]): void {
    for (const track of tracks) {
      const { of, server } = track
      for (const point of server) this.#widenArea(point)
      const steps = stepsOf(server)
      for (const [n, step] of steps.entries()) {
        const [before, after, from, to] = [steps[n - 1], steps[n + 1], server[n], server[n + 1]]
        if (after === undefined || from === undefined || to === undefined || from.teleports !== to.teleports) continue
        raise(this.#topSteps, of, Math.min(step, after))
        const isJump = step > JUMP_FACTOR * Math.max(before ?? 0, after, of.precision)
        if (isJump && isDrawnBetween(track, from, to)) raise(this.#jumps, of, step)
      }
    }
  }

  advise(problemCollector: ProblemCollector): void {
    for (const [of, jump] of this.#jumps) {
      const topSpeed = (this.#topSteps.get(of) ?? 0) * this.#tickRate
      const isFar = jump > (topSpeed > 0 ? FAR_SECONDS * topSpeed : FAR_SHARE * distance(this.#low, this.#high))
      if (isFar)
        problemCollector.warn(
          'SLIDES_ACROSS_JUMP',
          `entities.${of.type.name}`,
          `An entity of type "${of.type.name}" jumped by ${distanceText(jump)} units in one tick, and a screen drew it sliding there.`,
          `Call ${of.type.name}.teleported() where a step or the rules set its new position.`,
        )
    }
  }

  #widenArea(point: Point): void {
    for (const axis of ['x', 'y', 'z'] as const) {
      this.#low[axis] = Math.min(this.#low[axis], point[axis])
      this.#high[axis] = Math.max(this.#high[axis], point[axis])
    }
  }
}

function isDrawnBetween({ drawn, server }: Trajectory, from: Point, to: Point): boolean {
  const jump = distance(from, to)
  return drawn.some(
    (point) =>
      Math.max(distance(point, from), distance(point, to)) < jump &&
      server.every((real) => distance(point, real) > ON_THE_WAY * jump),
  )
}

function raise(greatest: Map<PlacedType, number>, of: PlacedType, value: number): void {
  greatest.set(of, Math.max(greatest.get(of) ?? 0, value))
}
