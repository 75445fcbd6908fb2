/** Finds entities that stay together on the server, while a screen draws one in the present and one in the past. */
import type { Game } from '@tickmesh/shared'
import type { ProblemCollector } from './problem.ts'
import { distance, distanceText, minus, type Point, stepsOf, type Trajectory } from './trajectories.ts'

/** The distance between two joined entities varies by less than this share of the path that they travel. */
const SLACK = 0.03
/** A gap counts if the pair needs longer than this to travel it. A screen's past and present are further apart. */
const GAP_SECONDS = 0.04
/** A screen may be wrong for a moment, such as after a correction. */
const WRONG_FRAMES_SHARE = 0.3
/** One clip may be chance. */
const MIN_CLIPS = 3

interface Mover {
  readonly track: Trajectory
  /** The length of its path on the server. */
  readonly path: number
  readonly changesCourse: boolean
}

interface Pair {
  readonly names: readonly [string, string]
  clips: number
  gap: number
}

export class RenderTimeMismatchDetector {
  readonly #game: Game
  readonly #pairs = new Map<string, Pair>()

  constructor(game: Game) {
    this.#game = game
  }

  look(tracks: readonly Trajectory[]): void {
    const movers = tracks.flatMap(moverOf).sort((a, b) => a.track.of.type.index - b.track.of.type.index)
    const counted = new Set<Pair>()
    for (const [n, a] of movers.entries())
      for (const b of movers.slice(n + 1)) {
        const gap = staysTogether(a, b) ? this.#gapOf(a, b) : 0
        if (gap === 0) continue
        const names = [a.track.of.type.name, b.track.of.type.name] as const
        const pair = this.#pairs.getOrInsert(names.join(), { names, clips: 0, gap })
        pair.gap = Math.max(pair.gap, gap)
        counted.add(pair)
      }
    for (const pair of counted) pair.clips++
  }

  advise(problemCollector: ProblemCollector): void {
    const pairs = [...this.#pairs.values()].filter(({ clips }) => clips >= MIN_CLIPS)
    // Two passengers of one van are also apart from each other, but that is the same mistake.
    const repeats = ([a, b]: Pair['names']) =>
      a === b && pairs.some(({ names }) => names[0] !== names[1] && names.includes(a))
    for (const { names, gap } of pairs)
      if (!repeats(names))
        problemCollector.warn(
          'DRAWN_APART',
          `entities.${names[1]}`,
          `An entity of type "${names[1]}" moves with one of type "${names[0]}" on the server, but a screen draws them up to ${distanceText(gap)} units out of place, because it shows them at different times.`,
          'Attach one to the other with a parentRef() field. Or let clients predict both or neither: set `predict` in defineGame.',
        )
  }

  /** How far the drawn offset between the two is from every offset that the server had. 0 if the screen is right. */
  #gapOf({ track: a, path }: Mover, { track: b }: Mover): number {
    const real = offsetsOf(a.server, b.server)
    const gaps = offsetsOf(a.drawn, b.drawn).map((drawn) => Math.min(...real.map((one) => distance(drawn, one))))
    const speed = (path / (real.length - 1)) * this.#game.tickRate
    const min = Math.max(speed * GAP_SECONDS, 4 * Math.max(a.of.precision, b.of.precision))
    return gaps.filter((gap) => gap > min).length > WRONG_FRAMES_SHARE * gaps.length ? Math.max(...gaps) : 0
  }
}

function moverOf(track: Trajectory): Mover[] {
  const { isWhole, server, of } = track
  if (!isWhole || server.some(({ teleports }) => teleports !== server[0]?.teleports)) return []
  const steps = stepsOf(server)
  const path = steps.reduce((sum, step) => sum + step, 0)
  if (path < 16 * of.precision) return []
  const velocities = offsetsOf(server.slice(1), server)
  const change = Math.max(...velocities.map((one) => distance(one, velocities[0] ?? one)))
  return [{ track, path, changesCourse: change > Math.max(...steps) / 2 }]
}

/** Compares distances, because an offset turns with its carrier. An entity that steps before its carrier is a tick behind. */
function staysTogether(a: Mover, b: Mover): boolean {
  const [one, other] = [a.track.server, b.track.server]
  const path = Math.min(a.path, b.path)
  if (one[0] === undefined || other[0] === undefined || distance(one[0], other[0]) > 2 * path) return false
  const slack = SLACK * path + 2 * Math.max(a.track.of.precision, b.track.of.precision)
  // Two entities may go side by side by chance, but they do not also start, turn and stop together.
  const maxDistance = a.changesCourse && b.changesCourse ? Number.POSITIVE_INFINITY : slack
  const isRigid = (first: readonly Point[], second: readonly Point[]) => {
    const distances = offsetsOf(first, second).map(({ x, y, z }) => Math.sqrt(x * x + y * y + z * z))
    const max = Math.max(...distances)
    return max <= maxDistance && max - Math.min(...distances) <= slack
  }
  return isRigid(one, other) || isRigid(one.slice(1), other) || isRigid(one, other.slice(1))
}

/** As long as the shorter list. */
function offsetsOf(points: readonly Point[], origins: readonly Point[]): Point[] {
  return points.slice(0, origins.length).map((point, n) => minus(point, origins[n] ?? point))
}
