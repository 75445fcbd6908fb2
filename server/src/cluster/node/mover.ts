/**
 * Moves rooms to other shards. A draining shard moves all its rooms. Any other shard moves a room now and then, to balance
 * the load.
 */

import type { Membership } from '../../core/membership.ts'
import type { Protocol, ProtocolHost } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { Lobby } from '../../lobby/state/lobby.ts'
import type { MoveParts, MovesStatus } from '../migration/migration-api.ts'
import type { MigrationMessage } from '../migration/migration-messages.ts'
import { MOVE_RULES } from '../migration/migration-rules.ts'
import { Migrations } from '../migration/migrations.ts'
import { MovePlanner, type Plan, type PlanFacts } from '../migration/move-planner.ts'
import type { Ownership } from '../ownership/ownership.ts'
import type { Standby } from '../standby/standby.ts'
import type { ClusterNodeHost, ClusterNodeOptions } from './cluster-node-api.ts'
import type { ShardVersions } from './shard-versions.ts'

/** What the mover uses of its node. */
interface MoverParts {
  readonly life: ShardId
  readonly rooms: Ownership
  readonly standby: Standby
  readonly lobby: Lobby
  readonly versions: ShardVersions
  mayAct(nowMs: number): boolean
}

export class Mover implements Protocol<MigrationMessage> {
  readonly migrations: Migrations
  readonly #node: MoverParts
  readonly #host: ClusterNodeHost
  readonly #planner: MovePlanner
  #membership: Membership | undefined
  #nowMs = 0

  constructor(
    options: ClusterNodeOptions,
    node: MoverParts,
    host: ClusterNodeHost,
    peers: ProtocolHost<MigrationMessage>,
  ) {
    const { life: shardId, random, moveRules: rules = MOVE_RULES, rebalance = true } = options
    const { rooms, standby } = node
    const hasStandby = (room: string) => {
      if (options.holders === 0) return true
      let isAlone = true
      for (const other of rooms.eachCandidate(room)) {
        if (standby.isHolding(room, other)) return true
        isAlone = false
      }
      return isAlone
    }
    const parts: MoveParts = {
      rooms,
      standby: {
        addHolder: (room, to, nowMs) => standby.addHolder(room, to, nowMs),
        isHolding: (room, to) => standby.isHolding(room, to),
        releaseHolder: (room, to, nowMs) => standby.releaseHolder(room, to, nowMs),
        isHeld: hasStandby,
        held: standby.held,
      },
      mayAct: (nowMs) => node.mayAct(nowMs),
    }
    this.#node = node
    this.#host = host
    this.migrations = new Migrations({ life: shardId, parts, rules, kindOfMove: this.#kindOfMove }, host, peers)
    this.#planner = new MovePlanner({ life: shardId, random, rebalance })
  }

  get nextMs(): number {
    return Math.min(this.migrations.nextMs, this.#planner.nextMs)
  }

  /** Whether all rooms have left this shard. No room runs here, and no migration is unfinished. */
  get isEmpty(): boolean {
    const { moving, inLine, stranded } = this.migrations
    return this.#node.rooms.owned.size + moving.size + inLine + stranded === 0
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

  receive(from: ShardId, message: MigrationMessage, nowMs: number): void {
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

  readonly #kindOfMove = (to: ShardId, room?: string) =>
    this.#node.versions.kindOfMove(to, room && this.#host.versionOfRoom?.(room))

  #plan(nowMs: number): readonly Plan[] {
    const view = this.#membership
    if (view === undefined || nowMs < this.#planner.nextMs) return []
    const { life: self, rooms, standby, lobby, versions } = this.#node
    const { moving, inLine } = this.migrations
    const targets = versions.moveTargets(this.#planner.isDraining)
    const facts: PlanFacts = {
      view,
      targets,
      isUpgrade: targets.some((to) => this.#kindOfMove(to) === 'upgrade'),
      takes: (to, room) => this.#kindOfMove(to, room) !== undefined,
      rooms: [...rooms.owned.keys()].filter((room) => !moving.has(room)),
      runsCalls: (room) => this.#host.runsCalls?.(room, nowMs) === true,
      awaitsRollback: (room) => this.#host.awaitsRollback?.(room) === true,
      moving: moving.size + inLine,
      isHolding: (room, to) => standby.isHolding(room, to),
      loadOf: (of) => (of === self ? this.#host.load() : lobby.loadOf(of)),
      roomsOf: (of) => (of === self ? rooms.owned.size : lobby.countOf(of).rooms),
    }
    return this.#planner.next(facts, nowMs)
  }
}
