/**
 * The functions with which a simulated cluster makes its decisions. Tests replace some of them with wrong ones, to
 * check that the simulation finds the bug.
 */

import {
  drawShardId,
  JOB_RULES,
  type JobRules,
  LEASE_TIMES,
  type LeaseTimes,
  LOBBY_RULES,
  type LobbyRules,
  MEMBERSHIP_RULES,
  type MembershipRules,
  MOVE_RULES,
  type MoveRules,
  NODE_RULES,
  type NodeRules,
  ROOM_RULES,
  type RoomRules,
  type ShardId,
  STANDBY_RULES,
  type StandbyRules,
} from '@tickmesh/server/cluster'
import type { RoomHost } from '@tickmesh/server/host'
import { hash32 } from '@tickmesh/shared/internal'
import type { SqliteStore } from '../../../server/src/database/sqlite-store.ts'
import type { Saves } from '../../../server/src/features/saves/saves.ts'
import type { Store } from '../../../server/src/store/store-api.ts'

export interface RuntimeRules {
  /** Returns the id for a new process. `earlier` is the id of the previous process on this machine. */
  nextShardId(random: () => number, earlier: ShardId | undefined): ShardId
}

export interface PlayRules {
  heldTick(tick: number): number
  mayAct(byNode: boolean): boolean
  /** May change a match that was just converted to this version. */
  converted(replica: ReturnType<RoomHost['games']['upgrader']['upgrade']>): void
  /** When a room may stop for an upgrade. `usedMs`: when it will have used the inputs of its pages. */
  stopMs(usedMs: number, nowMs: number): number
}

export interface SaveRules {
  /** Returns what answers the requests of one process. It must answer at once. */
  store(sqlite: SqliteStore, build: string | undefined): Store
  /** May change the `Saves` of a process that starts. */
  started(saves: Saves): void
}

export interface SimRules {
  readonly view: MembershipRules
  readonly rooms: RoomRules
  readonly lobby: LobbyRules
  readonly jobs: JobRules
  readonly node: NodeRules
  readonly standby: StandbyRules
  readonly moves: MoveRules
  readonly shell: RuntimeRules
  readonly play: PlayRules
  readonly saves: SaveRules
  readonly times: LeaseTimes
}

export const TRUE_RULES: SimRules = {
  view: MEMBERSHIP_RULES,
  rooms: ROOM_RULES,
  lobby: LOBBY_RULES,
  jobs: JOB_RULES,
  node: NODE_RULES,
  standby: STANDBY_RULES,
  moves: MOVE_RULES,
  shell: { nextShardId: (random) => drawShardId(random) },
  play: {
    heldTick: (tick) => tick,
    mayAct: (byNode) => byNode,
    converted: () => {},
    stopMs: (usedMs) => usedMs,
  },
  saves: { store: (sqlite) => sqlite, started: () => {} },
  times: LEASE_TIMES,
}

/**
 * Returns the rules of a real cluster, except that the functions in `change` replace the correct ones. Tests add bugs
 * this way.
 */
export function mistaken<Part extends keyof SimRules>(part: Part, change: Partial<SimRules[Part]>): SimRules {
  return { ...TRUE_RULES, [part]: { ...TRUE_RULES[part], ...change } }
}

/** Returns a 32-bit hash of a text. Real servers use XXH32. */
export function hashText(text: string): number {
  let low = 0x811c9dc5
  let high = 0x9e3779b9
  for (let at = 0; at < text.length; at++) {
    low = Math.imul(low ^ text.charCodeAt(at), 0x01000193)
    high = Math.imul(high ^ low, 0x85ebca6b)
  }
  return hash32(low, high, text.length, 0)
}
