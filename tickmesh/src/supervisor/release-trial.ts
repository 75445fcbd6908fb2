/** Watches the shards of a new build during a roll, and says whether their rooms keep failing. */
import { releaseFailureOf } from '@tickmesh/server/internal'
import type { Build } from './build-copies.ts'
import type { Fleet } from './fleet.ts'
import type { ShardHeartbeat } from './ipc-messages.ts'
import type { ShardProcess } from './shard-process.ts'

/** How long rooms run on the new build before the roll continues. */
const TRIAL_MS = 5_000
/** How much longer the roll waits while a new shard hangs or restarts. The watchdog can fire twice in this time. */
const UNSETTLED_MS = 45_000
const SILENT_MS = 1_000
/** One crash may be the machine's fault, or one room's. */
const MIN_CRASHES = 2

export class ReleaseTrial {
  /** False if the build is not new, or replaces a failing one. Nothing may delay or undo a rollback. */
  readonly isNeeded: boolean
  readonly #fleet: Pick<Fleet, 'shards' | 'crashesOf' | 'until'>
  readonly #build: Build
  readonly #crashesBefore: number
  readonly #formerPulses: readonly ShardHeartbeat[]
  /** The first heartbeat of the new build. */
  #pulse: ShardHeartbeat | undefined

  /** Call this before the roll starts any shard. */
  constructor(fleet: Pick<Fleet, 'shards' | 'crashesOf' | 'until'>, build: Build) {
    const former = fleet.shards().filter((shard) => shard.build !== build)
    this.#fleet = fleet
    this.#build = build
    this.#crashesBefore = fleet.crashesOf(build)
    this.#formerPulses = former.flatMap(({ pulse }) => pulse ?? [])
    this.isNeeded = former.length > 0 && failedRoomsOf(former) === undefined
  }

  /** Call this when a new shard is ready. It may have crashed, and have no heartbeat, by the time of the verdict. */
  begin(): void {
    this.#pulse ??= this.#shards.find(({ pulse }) => pulse !== undefined)?.pulse
  }

  /** Whether matches move between the two builds as they are. */
  get isSameVersion(): boolean {
    return this.#formerPulses.some(({ version }) => version === this.#pulse?.version)
  }

  /** Why the supervisor must not go back to the former build by itself. Undefined if it may. */
  get whyIrreversible(): string | undefined {
    // Going back could end healthy matches.
    if (!this.isSameVersion) return 'It is another version of the game'
    const isSameFormat = this.#formerPulses.every(
      ({ release }) => release?.saveFormat === this.#pulse?.release?.saveFormat,
    )
    return isSameFormat ? undefined : 'The former build may refuse the characters that it has migrated'
  }

  /** Resolves with why the build has failed, or with undefined if the roll may continue. */
  async watch(): Promise<string | undefined> {
    if (!this.isNeeded) return undefined
    const hasFailed = () => this.#failure !== undefined
    const isSettled = () => this.#shards.every(({ isReady, silentMs }) => isReady && silentMs < SILENT_MS)
    // The rooms of a shard that has crashed are in no heartbeat for a moment.
    if (this.#crashes > 0 || this.#fleet.shards().some(({ pulse }) => pulse?.players)) {
      await this.#fleet.until(hasFailed, TRIAL_MS)
      await this.#fleet.until(() => hasFailed() || isSettled(), UNSETTLED_MS)
    }
    return this.#failure
  }

  get #shards(): ShardProcess[] {
    return this.#fleet.shards().filter((shard) => shard.build === this.#build)
  }

  get #crashes(): number {
    return this.#fleet.crashesOf(this.#build) - this.#crashesBefore
  }

  get #failure(): string | undefined {
    return this.#crashes >= MIN_CRASHES ? `its shards have crashed ${this.#crashes} times` : failedRoomsOf(this.#shards)
  }
}

function failedRoomsOf(shards: readonly ShardProcess[]): string | undefined {
  const tallies = shards.flatMap(({ pulse }) => pulse?.release ?? [])
  const sum = (name: 'failedRooms' | 'healthyRooms' | 'failedStarts' | 'failedJoins') =>
    tallies.reduce((total, tally) => total + tally[name], 0)
  return releaseFailureOf({
    failedRooms: sum('failedRooms'),
    healthyRooms: sum('healthyRooms'),
    failedStarts: sum('failedStarts'),
    hasStarted: tallies.some(({ hasStarted }) => hasStarted),
    failedJoins: sum('failedJoins'),
    hasAdmitted: tallies.some(({ hasAdmitted }) => hasAdmitted),
  })
}
