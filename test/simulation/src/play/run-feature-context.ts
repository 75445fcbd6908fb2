/** The `FeatureContext` of one run: its players, rooms and records, as the features see them. */
import type { Room } from '@tickmesh/server'
import { SeededRandom } from '@tickmesh/shared'
import type { Feature } from '../game/feature.ts'
import type { FeatureContext } from '../game/feature-context.ts'
import type { FeatureName } from '../game/feature-names.ts'
import type { Sim, SimWorld } from '../game/schema.ts'
import type { Invariants } from '../invariants.ts'
import type { ClientSession } from './client-session.ts'
import { Matches } from './matches.ts'
import { ownerOf, standbyOf } from './owners.ts'
import type { SimPlayer } from './player.ts'
import { RoomFailures } from './room-failures.ts'

export interface StageOptions extends Pick<FeatureContext, 'time' | 'machines' | 'twin' | 'isGentle'> {
  readonly invariants: Invariants
  /** True on a single server, and on shards with journals. */
  readonly keepsMatches: boolean
  readonly hasOwnDisks?: boolean
  readonly features: readonly FeatureName[]
}

export class RunFeatureContext implements FeatureContext {
  readonly time: FeatureContext['time']
  readonly machines: FeatureContext['machines']
  readonly twin: FeatureContext['twin']
  readonly isGentle: boolean
  readonly matches: Matches
  readonly failures: RoomFailures
  readonly features: Feature[] = []
  readonly players: SimPlayer[] = []
  readonly rooms: string[] = []
  readonly dismissed = new Set<string>()
  readonly sentOn = new Set<string>()
  database: FeatureContext['database']
  isResting = false
  readonly #options: StageOptions
  readonly #random: SeededRandom

  constructor(options: StageOptions, random: SeededRandom) {
    this.#options = options
    this.#random = random
    this.time = options.time
    this.machines = options.machines
    this.twin = options.twin
    this.isGentle = options.isGentle
    // Some builds refuse the journals of others.
    const keepsAll = this.has('shared-disk') && !this.has('versions')
    const awaitsJournals = options.hasOwnDisks === true && !this.has('versions')
    this.matches = new Matches(
      options.invariants,
      { keepsMatches: options.keepsMatches, paysLost: awaitsJournals },
      (room, match) => {
        if (this.matches.excuses.for(match.key, 'match') !== undefined) return undefined
        const isAwaited =
          this.time.now() < (this.matches.awaitedUntilMs.get(match) ?? 0) &&
          this.matches.excuses.for(match.key, 'ticks') === undefined
        if (awaitsJournals && isAwaited) return 'a shard may still return with its journal'
        const isOnDisk = keepsAll && match.committedTick > 0
        return isOnDisk ? 'its journal is on the shared disk' : standbyOf(this.machines, room, match)
      },
      (room) => {
        for (const player of this.players) player.setBack(room)
      },
    )
    this.failures = new RoomFailures(this.matches)
  }

  has(feature: FeatureName): boolean {
    return this.#options.features.includes(feature)
  }

  fork(): SeededRandom {
    return new SeededRandom(this.#random.uint32())
  }

  accuse(rule: string, what: string): void {
    this.#options.invariants.accuse(rule, what)
  }

  pages(): ClientSession[] {
    return this.players.flatMap(({ page, isSpectator }) => (isSpectator ? [] : (page ?? [])))
  }

  roomOf(id: string): Room<Sim> | undefined {
    return ownerOf(this.machines, id)?.process?.played.host.runner.roomNamed(id)?.forRules as unknown as
      | Room<Sim>
      | undefined
  }

  running(): Room<Sim>[] {
    return this.rooms.flatMap((id) => this.roomOf(id) ?? [])
  }

  checkWorld(world: SimWorld, page?: ClientSession): string[] {
    return this.features.flatMap((feature) => feature.checkWorld?.(world, page) ?? [])
  }
}
