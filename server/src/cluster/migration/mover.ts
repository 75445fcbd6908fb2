/**
 * Moves rooms to other shards. A draining shard moves all its rooms. Any other shard moves one now and then, to balance
 * the load.
 */

import type { Membership } from '../membership/membership.ts'
import type { Protocol, ProtocolHost } from '../protocol.ts'
import type { ShardId } from '../shard-id.ts'
import type { MigrationCallbacks, MoveStatus } from './migrate-api.ts'
import { Migrations, type MigrationsOptions } from './migrations.ts'
import type { MoveMessage } from './move-messages.ts'
import { MovePlanner, type Plan } from './move-planner.ts'

export interface MoverOptions extends MigrationsOptions {
  /** Returns 32 random bits. */
  readonly random: () => number
  readonly rebalance: boolean
  /** How busy a shard is, from 0 (idle) to 1 (full), as a rough value. */
  readonly loadOf: (shardId: ShardId) => number
  /** How many rooms another shard runs, according to the lobby. */
  readonly roomsOf: (shardId: ShardId) => number
  /** The other shards that take new rooms and can run this shard's matches. */
  readonly targets: (isDraining: boolean) => readonly ShardId[]
}

export interface MovesStatus {
  readonly moving: readonly MoveStatus[]
  readonly inLine: number
  /** Number of rooms that were stopped here for a move, and may run on another shard now. */
  readonly stranded: number
  readonly counts: Migrations['counts']
}

export class Mover implements Protocol<MoveMessage> {
  readonly migrations: Migrations
  readonly #options: MoverOptions
  readonly #planner: MovePlanner
  #membership: Membership | undefined
  #nowMs = 0

  constructor(options: MoverOptions, callbacks: MigrationCallbacks, host: ProtocolHost<MoveMessage>) {
    const { life: shardId, random, rebalance } = options
    this.#options = options
    this.migrations = new Migrations(options, callbacks, host)
    this.#planner = new MovePlanner({ life: shardId, random, rebalance })
  }

  get nextMs(): number {
    return Math.min(this.migrations.nextMs, this.#planner.nextMs)
  }

  /** Whether all rooms have left this shard. No room runs here, and no move is unfinished. */
  get isEmpty(): boolean {
    const { moving, inLine, stranded } = this.migrations
    return this.#options.parts.rooms.owned.size + moving.size + inLine + stranded === 0
  }

  viewInstalled(membership: Membership, nowMs: number): void {
    this.#membership = membership
    this.#nowMs = nowMs
    this.migrations.viewInstalled(membership, nowMs)
    this.#planner.viewInstalled(membership, nowMs)
  }

  drain(nowMs: number, withinMs?: number): void {
    this.#planner.drain(nowMs, withinMs)
  }

  receive(from: ShardId, message: MoveMessage, nowMs: number): void {
    this.#nowMs = nowMs
    this.migrations.receive(from, message, nowMs)
  }

  tick(nowMs: number): void {
    this.#nowMs = nowMs
    this.migrations.tick(nowMs)
    for (const plan of this.#plan(nowMs))
      this.migrations.move(plan.room, plan.to, nowMs, (outcome) => this.#planner.ended(plan, outcome, this.#nowMs))
  }

  status(): MovesStatus {
    const { moving, inLine, stranded, counts } = this.migrations
    const list = [...moving.values()].map(({ room, to, step, sinceMs }) => ({ room, to, step, sinceMs }))
    return { moving: list, inLine, stranded, counts }
  }

  stop(): void {
    this.migrations.stop()
  }

  #plan(nowMs: number): readonly Plan[] {
    const membership = this.#membership
    if (membership === undefined || nowMs < this.#planner.nextMs) return []
    const { parts, loadOf, life: self } = this.#options
    const roomsOf = (shardId: ShardId) => (shardId === self ? parts.rooms.owned.size : this.#options.roomsOf(shardId))
    const { moving, inLine } = this.migrations
    const isHolding = (room: string, shardId: ShardId) => parts.standby.isHolding(room, shardId)
    const rooms = [...parts.rooms.owned.keys()].filter((room) => !moving.has(room))
    const targets = this.#options.targets(this.#planner.isDraining)
    const isUpgrade = targets.some((shardId) => this.#options.kindOfMove?.(shardId) === 'upgrade')
    const { kindOfMove = () => 'move' } = this.#options
    const takes = (shardId: ShardId, room: string) => kindOfMove(shardId, room) !== undefined
    return this.#planner.next(
      { view: membership, targets, isUpgrade, takes, rooms, moving: moving.size + inLine, isHolding, loadOf, roomsOf },
      nowMs,
    )
  }
}
