/**
 * The server's half of opaque-id.ts: each seat's secret, and the ids that no client predicts. Such an id is a keyed hash of
 * the spawn's tick, type and owner, so other spawns do not change it. Short ids keep snapshots small: each type draws
 * from a small block, and takes another when that fills up.
 */
import {
  FIRST_KEYED_ID,
  HEADER_NEXT_ID,
  hashText,
  type IdSecret,
  type OpaqueIds,
  phase,
} from '@tickmesh/shared/internal'
import type { Match } from '../match/match.ts'
import type { KeyedHash } from '../match/room-key.ts'
import type { ServerPlayer } from '../players/player.ts'
import { IdBlock } from './id-block.ts'

/** A snapshot spends the logarithm of this on each entity that comes into view. In a smaller block, ids collide more often. */
const MIN_BLOCK_SIZE = 2_048

export class OpaqueIdSource implements OpaqueIds {
  readonly #match: Match
  readonly #players: readonly ServerPlayer[]
  readonly #seatHash: KeyedHash
  readonly #idHash: KeyedHash
  readonly #blockHash: KeyedHash
  /** Caches each seat's secret until its player changes. */
  readonly #secrets: (IdSecret | undefined)[] = []
  /** For each type and owner: the last tick in which the rules have spawned such an entity, and how many. */
  readonly #counts: Int32Array
  readonly #blocks: (IdBlock | undefined)[] = []
  /** Blocks lie in rounds of one block for each type. These are the first id of all rounds, and the first after them. */
  #start = 1
  #end = 1
  #roundSize = 0
  readonly #drawnInSteps: number[] = []
  /** The index in `#counts` and the id of each spawn of the rules in this tick. */
  readonly #drawnByRules: number[] = []

  constructor(match: Match, players: readonly ServerPlayer[]) {
    this.#match = match
    this.#players = players
    this.#seatHash = match.random.key.derive('id-secrets')
    this.#idHash = match.random.key.derive('ids')
    this.#blockHash = match.random.key.derive('id-blocks')
    this.#counts = new Int32Array(2 * match.game.entities.length * match.game.seatRows)
  }

  secretOf(seat: number): IdSecret {
    return this.#secrets[seat] ?? this.#derive(seat)
  }

  #derive(seat: number): IdSecret {
    const player = hashText(this.#players.find((one) => one.seat === seat)?.id ?? '') | 0
    this.#secrets[seat] = [0, 1, 2, 3].map((word) => this.#seatHash.bitsAt(seat, player, word))
    return this.#secrets[seat]
  }

  /** Each player of a seat gets another secret. */
  admitted({ seat }: ServerPlayer): void {
    this.#secrets[seat] = undefined
  }

  left({ seat }: ServerPlayer): void {
    this.#secrets[seat] = undefined
  }

  draw(typeIndex: number, owner: number): number {
    const { tick, game, sim } = this.#match
    const { world } = sim
    const block = this.#blockOf(typeIndex)
    // A room that resumes the match begins its blocks here. An undo resets the header, so each draw writes it.
    world.ints[HEADER_NEXT_ID] = this.#end
    const kind = typeIndex * game.seatRows + ((owner >>> 0) % game.seatRows)
    // Steps may run again, and must then draw the same ids. So they count by the world, and use up no id yet.
    const count = phase.isInSteps ? ~world.table(typeIndex).count : this.#count(kind, tick)
    let id = 0
    for (let attempt = 0; id === 0 || block.isUsed(id) || world.has(id); attempt++)
      id = block.idOf(this.#idHash.bitsAt(tick, (count << 16) ^ kind, attempt))
    if (phase.isInSteps) this.#drawnInSteps.push(id)
    else {
      block.use(id)
      this.#drawnByRules.push(kind, id)
      this.#match.transaction.onUndo(this.#undoDraw)
    }
    return id
  }

  /** A call that fails must not change the ids of later spawns. */
  readonly #undoDraw = (): void => {
    const id = this.#drawnByRules.pop() ?? 0
    const kind = this.#drawnByRules.pop() ?? 0
    this.#counts[2 * kind + 1] = (this.#counts[2 * kind + 1] ?? 1) - 1
    this.#blocks[Math.floor(kind / this.#match.game.seatRows)]?.release(id)
  }

  #count(kind: number, tick: number): number {
    const count = this.#counts[2 * kind] === tick ? (this.#counts[2 * kind + 1] ?? 0) : 0
    this.#counts[2 * kind] = tick
    this.#counts[2 * kind + 1] = count + 1
    return count
  }

  #blockOf(typeIndex: number): IdBlock {
    if (this.#blocks.length === 0) this.#openAll()
    const block = this.#blocks[typeIndex] as IdBlock
    if (block.left > 0) return block
    // Each type keeps its place in every round, so the spawns of other types do not move its blocks.
    const place = (block.first - this.#start) % this.#roundSize
    const next = block.first - place + this.#roundSize
    if (next + this.#roundSize > FIRST_KEYED_ID) {
      this.#openAll(1)
      return this.#blocks[typeIndex] as IdBlock
    }
    this.#end = Math.max(this.#end, next + this.#roundSize)
    this.#blocks[typeIndex] = this.#open(next + place, block.size)
    return this.#blocks[typeIndex]
  }

  /** Opens the first round, which has a block for each type. */
  #openAll(start = this.#match.sim.world.ints[HEADER_NEXT_ID] ?? 1): void {
    this.#start = this.#end = start
    for (const { index, grid, max } of this.#match.game.entities) {
      if (grid) continue
      // A block is at most half used, and one tick's steps cannot fill the rest.
      const size = Math.max(MIN_BLOCK_SIZE, 4 * max)
      this.#blocks[index] = this.#open(this.#end, size)
      this.#end += size
    }
    this.#roundSize = this.#end - start
    if (this.#end > FIRST_KEYED_ID && start > 1) this.#openAll(1)
  }

  #open(first: number, size: number): IdBlock {
    return new IdBlock(first, size, this.#blockHash.bitsAt(first, 0, 0))
  }

  /** The tick has ended, so its draws are final. */
  stored(): void {
    while (this.#drawnByRules.length > 0) this.#drawnByRules.pop()
    while (this.#drawnInSteps.length > 0) {
      const id = this.#drawnInSteps.pop() ?? 0
      for (let i = 0; i < this.#blocks.length; i++) this.#blocks[i]?.use(id)
    }
  }
}
