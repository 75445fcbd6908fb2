/** Watches the shards of a new build during a roll, and says whether their rooms keep failing. */
import { failedRoomsText, isReleaseFailing } from '@tickmesh/server/internal'
import type { Build } from './build-copies.ts'
import type { Fleet } from './fleet.ts'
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
  readonly #formerVersions: ReadonlySet<string | undefined>

  /** Call this before the roll starts any shard. */
  constructor(fleet: Pick<Fleet, 'shards' | 'crashesOf' | 'until'>, build: Build) {
    const former = fleet.shards().filter((shard) => shard.build !== build)
    this.#fleet = fleet
    this.#build = build
    this.#crashesBefore = fleet.crashesOf(build)
    this.#formerVersions = new Set(former.flatMap(({ pulse }) => (pulse === undefined ? [] : [pulse.version])))
    this.isNeeded = former.length > 0 && failedRoomsOf(former) === undefined
  }

  /** Whether matches move between the two builds as they are. Going back from another version could end healthy ones. */
  get isReversible(): boolean {
    return this.#shards.every(({ pulse }) => pulse === undefined || this.#formerVersions.has(pulse.version))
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
  const sum = (name: 'failedRooms' | 'healthyRooms') =>
    shards.reduce((total, { pulse }) => total + (pulse?.release?.[name] ?? 0), 0)
  const tally = { failedRooms: sum('failedRooms'), healthyRooms: sum('healthyRooms') }
  return isReleaseFailing(tally) ? failedRoomsText(tally) : undefined
}
