/**
 * Keeps steps from giving a new entity an id that something still refers to. Such an id is a key (see spawn-key.ts), and
 * keys repeat: after 16,384 ticks or presses, and for a client whose press counters begin at 0. So it is enough to look
 * for references now and then, and after a join. An entity whose key is in use gets an id from the server.
 *
 * Opaque keys of two seats can be equal at any time. So each also counts as in use until the next look.
 */
import { COLUMN_ID, describeGame, isRecord, type World } from '@tickmesh/shared/internal'
import type { Match } from '../match/match.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { ReplicatedStateRegistry } from '../state/replicated-state-registry.ts'

const FIRST_KEY = 2 ** 30
const CHECK_EVERY_TICKS = 4_096
/** When half of these are taken, the next tick looks. That look also finds the entities that have not fitted. */
const MAX_TAKEN = 4_096

export class EntityIdReuseGuard {
  readonly #match: Match
  readonly #players: readonly ServerPlayer[]
  readonly #states: ReplicatedStateRegistry
  readonly #keys = new Set<number>()
  #checkedTick = -CHECK_EVERY_TICKS
  #askedTick = -1
  /** The opaque keys that steps have taken since the last look. */
  #taken: Int32Array | undefined
  #takenCount = 0
  /** How many of them are from earlier ticks. Steps that run again must get the same keys. */
  #finalCount = 0

  constructor(match: Match, players: readonly ServerPlayer[], states: ReplicatedStateRegistry) {
    this.#match = match
    this.#players = players
    this.#states = states
  }

  has(key: number): boolean {
    const { tick } = this.#match
    if (tick !== this.#askedTick) {
      if (this.#isOutdated(tick)) this.#look(tick)
      this.#finalCount = this.#takenCount
    }
    this.#askedTick = tick
    if (!this.#keys.has(key) && !this.#wasTaken(key)) return false
    this.#match.sim.inputs.isRepeatable = false
    return true
  }

  taken(key: number): void {
    this.#taken ??= new Int32Array(MAX_TAKEN)
    if (this.#takenCount < MAX_TAKEN) this.#taken[this.#takenCount++] = key
  }

  #wasTaken(key: number): boolean {
    return this.#finalCount > 0 && this.#taken?.lastIndexOf(key, this.#finalCount - 1) !== -1
  }

  #isOutdated(tick: number): boolean {
    if (2 * this.#takenCount >= MAX_TAKEN) return true
    for (let i = 0; i < this.#players.length; i++)
      if ((this.#players[i]?.snapshots.firstTick ?? 0) > this.#checkedTick) return true
    return tick >= this.#checkedTick + CHECK_EVERY_TICKS
  }

  #look(tick: number): void {
    const { attributes, sim } = this.#match
    this.#checkedTick = tick
    this.#takenCount = 0
    this.#keys.clear()
    this.#add([this.#states.notes('world'), attributes.now, this.#players.map((player) => player.attributes.now)])
    this.#addWorld(sim.world)
  }

  /** Living entities count, too: references to them may be made before the next look, and outlive them. */
  #addWorld({ game, tables, ints, blocks }: World): void {
    const { entities } = describeGame(game)
    for (const { type, count } of tables) {
      const column = (offset: number) => ints.subarray(offset, offset + count)
      const described = entities.find(({ name }) => name === type.name)?.fields
      this.#add(column(type.base + COLUMN_ID * type.rows))
      for (const [at, { field, offset }] of type.fields.entries()) {
        if (field.kind === 'entityRef') this.#add(column(offset))
        if (!field.block || !described?.[at]?.field.parts?.some((part) => part.field.kind === 'entityRef')) continue
        for (const handle of column(offset)) {
          const block = blocks?.read(handle, field.block)
          this.#add(block?.words.subarray(0, block.length))
        }
      }
    }
  }

  #add(value: unknown): void {
    keysIn(value, this.#keys)
  }
}

/** Adds to `keys` all numbers in `value` that may be keys. */
export function keysIn(value: unknown, keys = new Set<number>()): Set<number> {
  if (typeof value === 'number' && value >= FIRST_KEY && value < 2 * FIRST_KEY) keys.add(Math.floor(value))
  else if (value instanceof Int32Array || Array.isArray(value)) for (const item of value) keysIn(item, keys)
  else if (isRecord(value) && !(value instanceof Uint8Array))
    keysIn([Object.keys(value).map(Number), Object.values(value)], keys)
  return keys
}
