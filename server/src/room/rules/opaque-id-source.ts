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
  predictsAll,
} from '@tickmesh/shared/internal'
import type { Match } from '../match/match.ts'
import type { KeyedHash } from '../match/room-key.ts'
import type { ServerPlayer } from '../players/player.ts'
import { IdBlock } from './id-block.ts'

const NO_SECRET: IdSecret = []
/** A snapshot spends the logarithm of this on each entity that comes into view. In a smaller block, ids collide more often. */
const MIN_BLOCK_SIZE = 2_048

export class OpaqueIdSource implements OpaqueIds {
  readonly #match: Match
  readonly #players: readonly ServerPlayer[]
  readonly #seatHash: KeyedHash
  readonly #idHash: KeyedHash
  readonly #blockHash: KeyedHash
  readonly #bySeat: ({ readonly player: ServerPlayer | undefined; readonly secret: IdSecret } | undefined)[] = []
  /** For each type and owner: the last tick in which the rules have spawned such an entity, and how many. */
  readonly #counts: Int32Array
  readonly #blocks: (IdBlock | undefined)[] = []
  /** The first id after all blocks. */
  #end = 1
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

  /** The seat's next player gets another one. */
  secretOf(seat: number): IdSecret {
    if (predictsAll(this.#match.game)) return NO_SECRET
    let player: ServerPlayer | undefined
    for (let i = 0; i < this.#players.length; i++) if (this.#players[i]?.seat === seat) player = this.#players[i]
    const known = this.#bySeat[seat]
    return known !== undefined && known.player === player ? known.secret : this.#derive(seat, player)
  }

  #derive(seat: number, player: ServerPlayer | undefined): IdSecret {
    const secret = [0, 1, 2, 3].map((word) => this.#seatHash.bitsAt(seat, hashText(player?.id ?? '') | 0, word))
    this.#bySeat[seat] = { player, secret }
    return secret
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
    const block = this.#blocks[typeIndex]
    if (block !== undefined && block.left > 0) return block
    this.#blocks[typeIndex] = this.#open(typeIndex)
    return this.#blocks[typeIndex]
  }

  /** All types get their first blocks together, so that no block's place tells which types have spawned. */
  #openAll(): void {
    const { game, sim } = this.#match
    this.#end = sim.world.ints[HEADER_NEXT_ID] ?? 1
    for (const { index, grid } of game.entities) this.#blocks[index] = grid ? undefined : this.#open(index)
  }

  #open(typeIndex: number): IdBlock {
    // A block is at most half used, and one tick's steps cannot fill the rest.
    const size = Math.max(MIN_BLOCK_SIZE, 4 * this.#match.sim.world.table(typeIndex).type.max)
    const first = this.#end + size > FIRST_KEYED_ID ? 1 : this.#end
    this.#end = first + size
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
