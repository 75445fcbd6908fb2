/** Finds entities that move evenly on the server, but stop and dart on a screen. */
import type { Rules } from '@tickmesh/server/host'
import type { Game } from '@tickmesh/shared'
import type { ProblemCollector } from './problem.ts'
import { type PlacedType, stepsOf, type Trajectory } from './trajectories.ts'

/** On the server, the shortest step of an even movement is at least this share of the longest. */
const EVEN = 0.6
/** A frame is uneven if it moves the entity this many times slower or faster than the server does. */
const UNEVEN_FACTOR = 2
/** A clip stutters with this share of uneven frames, and a type with this share of stuttering clips. */
const STUTTER_SHARE = 0.25
const MIN_CLIPS = 3

/** About the clips in which entities of one type moved evenly on the server. */
interface Tally {
  readonly of: PlacedType
  readonly isOwn: boolean
  clips: number
  stuttering: number
  /** The sum of the stuttering clips' shares of uneven frames. */
  uneven: number
  /** Stuttering clips with several calls of `teleported()`. */
  teleporting: number
}

export class StutterDetector {
  readonly #framesPerTick: number
  readonly #hasBudget: boolean
  readonly #tallies = new Map<string, Tally>()

  constructor({ tickRate, predict }: Game, { interest }: Rules, displayHz: number) {
    this.#framesPerTick = displayHz / tickRate
    const budget = interest?.budgetBytesPerSecond
    const hasDefaultBudget = interest !== undefined && predict !== 'all' && predict !== 'near'
    this.#hasBudget = budget === undefined ? hasDefaultBudget : Number.isFinite(budget)
  }

  look(tracks: readonly Trajectory[]): void {
    for (const { of, isOwn, isWhole, server, drawn } of tracks) {
      if (!isWhole) continue
      const steps = stepsOf(server)
      const [min, max] = [Math.min(...steps), Math.max(...steps)]
      if (min < EVEN * max || !this.#shouldGlide(of, min)) continue
      const key = `${of.type.name} ${isOwn}`
      const tally = this.#tallies.getOrInsert(key, { of, isOwn, clips: 0, stuttering: 0, uneven: 0, teleporting: 0 })
      tally.clips++
      const frames = stepsOf(drawn).map((step) => step * this.#framesPerTick)
      const uneven = frames.filter((step) => step < min / UNEVEN_FACTOR || step > max * UNEVEN_FACTOR)
      if (uneven.length < STUTTER_SHARE * frames.length) continue
      tally.stuttering++
      tally.uneven += uneven.length / frames.length
      if (new Set(server.map(({ teleports }) => teleports)).size > 2) tally.teleporting++
    }
  }

  advise(problemCollector: ProblemCollector): void {
    for (const tally of this.#tallies.values()) {
      const { of, isOwn, clips, stuttering, uneven } = tally
      if (stuttering < Math.max(MIN_CLIPS, STUTTER_SHARE * clips)) continue
      // That warning already names this stutter, and its cause.
      if (isOwn && problemCollector.has('MISPREDICTED')) continue
      problemCollector.warn(
        'STUTTERS',
        `entities.${of.type.name}`,
        `An entity of type "${of.type.name}" moves evenly on the server, but on a good network it stands still or darts in ${Math.round((100 * uneven) / stuttering)} % of a screen's frames.`,
        this.#remedyFor(tally),
      )
    }
  }

  /** False for movement from cell to cell, for steps that rounding makes uneven, and for `smooth: false`. */
  #shouldGlide({ axes, precision }: PlacedType, step: number): boolean {
    const isSmooth = axes.every(({ field }) => field.smooth)
    if (isSmooth) return step >= 2 * precision * Math.max(1, this.#framesPerTick)
    return step >= 2 * precision && axes.every(({ field }) => field.smooth || field.kind === 'int')
  }

  #remedyFor({ of, isOwn, stuttering, teleporting }: Tally): string {
    const stepped = of.axes.find(({ field }) => !field.smooth)
    if (stepped !== undefined)
      return `Clients do not interpolate an int. Declare ${of.type.name}.${stepped.name} with fixed(...), or add { smooth: true }.`
    if (teleporting > stuttering / 2) return 'Call teleported() only after a jump, because it turns interpolation off.'
    if (!isOwn && this.#hasBudget)
      return 'The bandwidth budget delays its updates. Move it in a `motion`, with which clients fill the gaps, or raise interest.budgetBytesPerSecond.'
    return 'Clients predict it wrongly. Move it in its step or motion, and not in the rules, or leave it out of `predict`.'
  }
}
