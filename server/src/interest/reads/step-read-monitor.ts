/**
 * Watches what the steps of a room read: in development for `UnreplicatedReadDetector`, and in older editions for
 * `GlobalEntityRelevancy`. Both compute a tick again for one player, which takes time. So the players take turns.
 */
import { FULL_TEXTS, type Simulation } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'
import { ClientInterest } from '../client-interest.ts'
import type { Interest } from '../interest.ts'
import { VisibleSetFinder } from '../visible-set-finder.ts'
import { farFrom } from './entities-near-view-edge.ts'
import type { GlobalEntityRelevancy } from './older-editions/global-entity-relevancy.ts'
import { PredictionDryRun } from './prediction-dry-run.ts'
import { UnreplicatedReadDetector } from './unreplicated-read-detector.ts'
import type { Reader, Sight } from './unreplicated-state.ts'
import { WorldReadTracker } from './world-read-tracker.ts'

/** Development examines at most this many players in a tick. */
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
  const warn = (event: string, message: string) => log({ level: 'warn', event, message, room: id })
  const check = FULL_TEXTS && development ? new UnreplicatedReadDetector(sim.game, interest?.setup, warn) : undefined
  const types = [...(interest?.roomState?.types ?? []), ...(check?.types ?? [])]
  if (types.length === 0 && !check?.guesses.secrets.length) return undefined
  const sightOf = check && sightFinder(sim, interest, room)
  return new StepReadMonitor(
    sim,
    new WorldReadTracker(sim, types, check?.targets ?? []),
    interest?.roomState,
    check && sightOf && { check, sightOf },
  )
}

interface Development {
  readonly check: UnreplicatedReadDetector
  /** Returns what each of the players sees of the world as it is now. */
  sightOf(players: readonly Reader[]): Sight[]
}

/** Snapshots may still wait to be sent, so this must not use the finder that makes them. */
function sightFinder(
  { world }: Simulation,
  interest: Interest | undefined,
  room: () => object,
): Development['sightOf'] {
  if (interest === undefined) return (players) => players.map(({ seat }) => ({ seat, seen: NOTHING_SEEN }))
  const finder = new VisibleSetFinder(interest.setup, world, room, () => {}, interest.roomState)
  const viewers = new WeakMap<object, ClientInterest>()
  const sightOf = ({ seat, forRules }: Reader): Sight => {
    const viewer = viewers.get(forRules) ?? new ClientInterest(interest.setup, seat, forRules, 0)
    viewers.set(forRules, viewer)
    finder.find(viewer, undefined)
    return { seat, seen: finder.seen.slice(), isFar: farFrom(finder.centres, interest.setup) }
  }
  return (players) => {
    try {
      finder.begin()
      return players.map(sightOf)
    } catch {
      // The game's functions of interest may rely on what the rest of the tick does.
      return []
    }
  }
}

export class StepReadMonitor {
  private readonly sim: Simulation
  private readonly reads: WorldReadTracker
  private readonly globalEntityRelevancy: GlobalEntityRelevancy | undefined
  private readonly development: Development | undefined
  private readonly predictionDryRun: PredictionDryRun
  private isKept = false
  private turn = 0
  /** The players that development examines in this tick. */
  private sights: readonly Sight[] = []

  constructor(
    sim: Simulation,
    reads: WorldReadTracker,
    globalEntityRelevancy?: GlobalEntityRelevancy,
    development?: Development,
  ) {
    this.sim = sim
    this.reads = reads
    this.globalEntityRelevancy = globalEntityRelevancy
    this.development = development
    this.predictionDryRun = new PredictionDryRun(sim)
  }

  /** Call this when the world is settled and the inputs are set. */
  beforeSteps(players: readonly Player[]): void {
    const { globalEntityRelevancy, development, sim } = this
    this.turn = this.turn + 1 < players.length ? this.turn + 1 : 0
    this.isKept = development !== undefined
    for (let i = 0; i < players.length && !this.isKept; i++)
      this.isKept = globalEntityRelevancy?.isLacking(players[i] as Player, sim.world.ints) === true
    if (!this.isKept) return
    this.reads.clear()
    this.predictionDryRun.keepWorld()
    if (development !== undefined) this.sights = development.sightOf(this.choose(players))
  }

  /** Call this before the snapshots of the tick are sent. */
  afterSteps(players: readonly Player[]): void {
    const { globalEntityRelevancy, reads, predictionDryRun, sights } = this
    if (!this.isKept) return
    const retried = globalEntityRelevancy?.retried(players, this.turn, this.sim)
    for (let i = 0; i < players.length; i++) {
      const player = players[i] as Player
      if (!player.seated) continue
      let sight: Sight | undefined
      for (let n = 0; n < sights.length; n++) if (sights[n]?.seat === player.seat) sight = sights[n]
      const again = i === retried || sight !== undefined
      if (globalEntityRelevancy?.learn(player, reads, predictionDryRun, again) === true) continue
      if (sight !== undefined) this.development?.check.examine(sight, reads, predictionDryRun, i === this.turn)
    }
    if (sights[0] !== undefined) this.development?.check.guesses.examine(sights[0], predictionDryRun)
  }

  /** The player whose turn it is comes first. Then come those who press a button, because that is rare. */
  private choose(players: readonly Player[]): readonly Player[] {
    const inTurn = [...players.slice(this.turn), ...players.slice(0, this.turn)].filter(({ seated }) => seated)
    const pressing = inTurn.filter(({ seat }) => this.sim.inputs.hasPress(seat))
    return [...new Set([...inTurn.slice(0, 1), ...pressing, ...inTurn])].slice(0, MAX_EXAMINED)
  }
}
