/**
 * In development, watches what the steps of a room read, for `UnreplicatedReadDetector`. That computes a tick again for one
 * player, which takes time. So the players take turns.
 */
import { FULL_TEXTS, type Simulation } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'
import { ClientInterest } from '../client-interest.ts'
import type { Interest } from '../interest.ts'
import { VisibleSetFinder } from '../visible-set-finder.ts'
import { farFrom } from './entities-near-view-edge.ts'
import { PredictionDryRun } from './prediction-dry-run.ts'
import { UnreplicatedReadDetector } from './unreplicated-read-detector.ts'
import type { Reader, Sight } from './unreplicated-state.ts'
import { WorldReadTracker } from './world-read-tracker.ts'

/** At most this many players are examined in a tick. */
const MAX_EXAMINED = 4
const NOTHING_SEEN = new Int32Array(0)

interface Player extends Reader {
  readonly seated: boolean
}

interface WatchOptions {
  readonly id: string
  readonly log: Log
  readonly development: boolean
}

/** Returns undefined if there is nothing to watch. `room` returns the `room` object of the game's server code. */
export function monitorStepReads(
  sim: Simulation,
  interest: Interest | undefined,
  room: () => object,
  { id, log, development }: WatchOptions,
): StepReadMonitor | undefined {
  if (!FULL_TEXTS || !development) return undefined
  const warn = (event: string, message: string) => log({ level: 'warn', event, message, room: id })
  const check = new UnreplicatedReadDetector(sim.game, interest?.setup, warn)
  if (check.types.length === 0 && check.guesses.secrets.length === 0) return undefined
  return new StepReadMonitor(sim, check, sightFinder(sim, interest, room))
}

/** Returns what each of the players sees of the world as it is now. */
type SightFinder = (players: readonly Reader[]) => Sight[]

/** Snapshots may still wait to be sent, so this must not use the finder that makes them. */
function sightFinder({ world }: Simulation, interest: Interest | undefined, room: () => object): SightFinder {
  if (interest === undefined) return (players) => players.map(({ seat }) => ({ seat, seen: NOTHING_SEEN }))
  const finder = new VisibleSetFinder(interest.setup, world, room, () => {})
  const viewers = new WeakMap<object, ClientInterest>()
  const sightOf = ({ seat, forRules }: Reader): Sight => {
    const viewer = viewers.get(forRules) ?? new ClientInterest(interest.setup, seat, forRules)
    viewers.set(forRules, viewer)
    finder.find(viewer, undefined)
    return { seat, seen: finder.seen.slice(), isFar: farFrom(finder.centres, interest.setup) }
  }
  return (players) => {
    interest.scope.enter()
    try {
      finder.begin()
      return players.map(sightOf)
    } catch {
      // The game's functions of interest may rely on what the rest of the tick does.
      return []
    } finally {
      interest.scope.leave()
    }
  }
}

export class StepReadMonitor {
  private readonly sim: Simulation
  private readonly reads: WorldReadTracker
  private readonly check: UnreplicatedReadDetector
  private readonly sightOf: SightFinder
  private readonly predictionDryRun: PredictionDryRun
  private turn = 0
  /** The players that are examined in this tick. */
  private sights: readonly Sight[] = []

  constructor(sim: Simulation, check: UnreplicatedReadDetector, sightOf: SightFinder) {
    this.sim = sim
    this.reads = new WorldReadTracker(sim, check.types, check.targets)
    this.check = check
    this.sightOf = sightOf
    this.predictionDryRun = new PredictionDryRun(sim)
  }

  /** Call this when the world is settled and the inputs are set. */
  beforeSteps(players: readonly Player[]): void {
    this.turn = this.turn + 1 < players.length ? this.turn + 1 : 0
    this.reads.clear()
    this.predictionDryRun.keepWorld()
    this.sights = this.sightOf(this.choose(players))
  }

  /** Call this before the snapshots of the tick are sent. */
  afterSteps(players: readonly Player[]): void {
    const { check, reads, predictionDryRun, sights } = this
    for (const [i, { seat, seated }] of players.entries()) {
      const sight = seated ? sights.find((one) => one.seat === seat) : undefined
      if (sight !== undefined) check.examine(sight, reads, predictionDryRun, i === this.turn)
    }
    if (sights[0] !== undefined) check.guesses.examine(sights[0], predictionDryRun)
  }

  /** The player whose turn it is comes first. Then come those who press a button, because that is rare. */
  private choose(players: readonly Player[]): readonly Player[] {
    const inTurn = [...players.slice(this.turn), ...players.slice(0, this.turn)].filter(({ seated }) => seated)
    const pressing = inTurn.filter(({ seat }) => this.sim.inputs.hasPress(seat))
    return [...new Set([...inTurn.slice(0, 1), ...pressing, ...inTurn])].slice(0, MAX_EXAMINED)
  }
}
