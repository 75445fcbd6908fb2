/**
 * Records who saw each entity at the end of its first tick, and at the moment of its despawn. To all others, the entity
 * only enters or leaves their view.
 */
import { type SpawnListener, TickLog, type View, type WitnessLookup, type World } from '@tickmesh/shared/internal'
import { hasBit } from './bit-set.ts'
import type { EntityViewers, OnlookerSources } from './entity-viewers.ts'
import type { ReadOnlyScope } from './read-only-scope-api.ts'

const INITIAL_SPAWN_CAPACITY = 16

export class LifetimeWitnesses implements SpawnListener, WitnessLookup {
  readonly #viewers: EntityViewers
  readonly #world: World
  readonly #sources: WitnessSources
  readonly #spawns: TickLog
  readonly #despawns: TickLog
  readonly #seats: Int32Array
  /** The ids of the open tick's spawns. Some may have been undone. It doubles when a tick has more. */
  #spawned = new Int32Array(INITIAL_SPAWN_CAPACITY)
  #spawnedCount = 0
  /** Earlier ticks ran in another room. No client gets their spawns, but a crash file's shots may rewind to them. */
  #firstTick: number | undefined

  constructor(viewers: EntityViewers, sources: WitnessSources, keptTicks: number) {
    this.#viewers = viewers
    this.#world = sources.world
    this.#sources = sources
    this.#spawns = new TickLog(viewers.words, keptTicks)
    this.#despawns = new TickLog(viewers.words, keptTicks)
    this.#seats = new Int32Array(viewers.words)
  }

  spawned(id: number): void {
    if (this.#spawnedCount === this.#spawned.length) {
      const larger = new Int32Array(2 * this.#spawnedCount)
      larger.set(this.#spawned)
      this.#spawned = larger
    }
    this.#spawned[this.#spawnedCount++] = id
  }

  despawning(entity: View): void {
    this.#record(this.#despawns, this.#sources.openTick(), entity)
  }

  /** A new entity is judged only now, because game code may set its fields after `spawn`. */
  endTick(tick: number): void {
    this.#firstTick ??= tick
    for (let n = 0; n < this.#spawnedCount; n++) {
      const entity = this.#world.find(this.#spawned[n] ?? 0)
      if (entity !== undefined) this.#record(this.#spawns, tick, entity)
    }
    this.#spawnedCount = 0
  }

  /** A second record of an entity in one tick replaces the first, which was undone. */
  #record(log: TickLog, tick: number, entity: View): void {
    const seats = this.#seats
    const { scope } = this.#sources
    this.#viewers.fillWithAll(seats)
    scope.enter()
    try {
      this.#viewers.keepViewers(seats, entity)
    } catch (error) {
      seats.fill(0)
      scope.fail(error)
    }
    scope.leave()
    const at = log.put(tick, entity.id) + 1
    for (let word = 0; word < seats.length; word++) log.ints[at + word] = seats[word] ?? 0
  }

  saw(seat: number, id: number, isSpawn: boolean, tick: number): boolean {
    if (this.#firstTick === undefined || tick < this.#firstTick) return true
    const log = isSpawn ? this.#spawns : this.#despawns
    const at = log.find(tick, id)
    return at >= 0 && hasBit(log.ints, 32 * (at + 1) + seat)
  }

  /** Removes those from the set who did not see the entity's despawn. Returns false if no recent tick has despawned it. */
  keepWitnessesOfDespawn(seats: Int32Array, id: number): boolean {
    const log = this.#despawns
    const openTick = this.#sources.openTick()
    let at = -1
    for (let tick = openTick; at < 0 && tick > openTick - this.#sources.history.capacity; tick--)
      at = log.find(tick, id)
    for (let word = 0; word < seats.length; word++)
      seats[word] = at < 0 ? 0 : (seats[word] ?? 0) & (log.ints[at + 1 + word] ?? 0)
    return at >= 0
  }
}

export interface WitnessSources extends OnlookerSources {
  readonly history: OnlookerSources['history'] & { readonly capacity: number }
  readonly scope: ReadOnlyScope
}
