/** Finds entities that jump on a screen, while their path on the server is continuous. */
import type { Game } from '@tickmesh/shared'
import type { ProblemCollector } from './problem.ts'
import { distanceText, type PlacedType, stepsOf, type Trajectory } from './trajectories.ts'

/** A jump is this many times longer than the entity's steps on the server, and than those of the frames around it. */
const JUMP_FACTOR = 3
/** One clip may be chance. */
const MIN_CLIPS = 2

export class RenderJumpDetector {
  readonly #ticksPerFrame: number
  /** For each type, the longest jump of each clip that had one. */
  readonly #jumps = new Map<PlacedType, number[]>()

  constructor(game: Game, displayHz: number) {
    this.#ticksPerFrame = Math.max(1, game.tickRate / displayHz)
  }

  look(tracks: readonly Trajectory[]): void {
    for (const { of, isWhole, hasOwner, server, drawn } of tracks) {
      const isTeleported = server.some(({ teleports }) => teleports !== server[0]?.teleports)
      // An item is meant to snap into the hand that picks it up.
      const maySnap = !hasOwner && isAttachable(of)
      if (!isWhole || isTeleported || maySnap || of.axes.some(({ field }) => !field.smooth)) continue
      const real = Math.max(2 * of.precision, ...stepsOf(server)) * this.#ticksPerFrame
      // A smoothed correction also begins with a long step, but the next one is nearly as long.
      const jumps = stepsOf(drawn).filter(
        (step, n, steps) => step > JUMP_FACTOR * Math.max(real, steps[n - 1] ?? step, steps[n + 1] ?? step),
      )
      if (jumps.length > 0) this.#jumps.getOrInsert(of, []).push(Math.max(...jumps))
    }
  }

  advise(problemCollector: ProblemCollector): void {
    for (const [of, jumps] of this.#jumps) {
      const where = `entities.${of.type.name}`
      const stutters = problemCollector.list.some((problem) => problem.code === 'STUTTERS' && problem.where === where)
      if (jumps.length < MIN_CLIPS || stutters) continue
      problemCollector.warn(
        'JUMPS_ON_SCREEN',
        where,
        `On a good network, a screen drew an entity of type "${of.type.name}" jumping by up to ${distanceText(Math.max(...jumps))} units in one frame. It made no such jump on the server.`,
        this.#remedyFor(of),
      )
    }
  }

  #remedyFor(of: PlacedType): string {
    const float = of.axes.find(({ field }) => field.kind === 'float32')
    if (float !== undefined && !of.type.sliding.some(({ name }) => name === float.name))
      return `This float32 does not slide. Declare ${of.type.name}.${float.name} with { slide: true }, or with fixed(...).`
    return 'Call teleported() only where clients predict it rightly. If `interest` delays its updates, raise interest.budgetBytesPerSecond.'
  }
}

function isAttachable({ type }: PlacedType): boolean {
  return type.fields.some(({ field }) => 'parent' in field)
}
