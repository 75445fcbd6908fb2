/** What simulated shards and faults need of the game that players play with the real client SDK. */

import type { LogLine } from '@tickmesh/server'
import type { HostedRoom, KeptHost, MoveOutcome, RoomEpoch } from '@tickmesh/server/cluster'
import type { RoomHost } from '@tickmesh/server/host'
import type { Saves } from '../../../../server/src/features/saves/saves.ts'
import type { HostOptions } from '../../../../server/src/host/host-options.ts'
import type { RoomKeeper } from '../../../../server/src/host/restart-persistence-api.ts'
import type { Store } from '../../../../server/src/store/store-api.ts'
import type { DiskTrouble } from '../disk-trouble.ts'
import type { BuildName } from '../game/builds.ts'
import type { FeatureName } from '../game/feature-names.ts'
import type { MachineClock } from '../machine-clock.ts'
import type { Matches } from './matches.ts'
import type { RoomFailures } from './room-failures.ts'

export type KeptRoom = ReturnType<RoomHost['runner']['openRoom']>
export type TickRecord = Parameters<HostedRoom['standby']['append']>[0]
/** The host of any game. */
export type PlayedHost = Pick<RoomHost, 'runner' | 'accept' | 'holdSeats' | 'game' | 'games'> & {
  readonly rooms: ReadonlyMap<string, { readonly tick: number }>
}

/** What a server's process knows of its machine. */
export interface ServerHome {
  readonly index: number
  /** Grows with each start of a process. */
  readonly boot: number
  readonly clock: MachineClock
  /** The version of the game with which the next process starts. Undefined in a run without releases. */
  readonly build: BuildName | undefined
  /** Tells apart the releases of one build, which differ only in their server code. */
  readonly patch: number
  /** Undefined from a crash until the next start. */
  readonly process: object | undefined
  accept(what: () => void): void
}

export interface HostGround {
  readonly machine: ServerHome
  /** They connect the host with its shard. */
  readonly options: HostOptions & Required<Pick<HostOptions, 'entropy' | 'log'>>
  /** Only a single server has a keeper. */
  keeperFor?(saves: Saves | undefined): RoomKeeper
  /** The rules must call this in each tick. */
  onTick(room: string): void
  roomNamed(id: string): KeptRoom | undefined
}

export interface Restoring {
  readonly epoch: RoomEpoch
  readonly replica: Parameters<KeptHost['restoreRoom']>[2]
  readonly how: 'move' | 'failover' | 'restart' | 'deploy'
}

/** Learns of each tick and each change of owner. */
export interface RoomWitness {
  opened(room: KeptRoom, epoch: RoomEpoch): void
  /** Must call `restore`, which continues the room from the copy, and return its result. */
  restore(restoring: Restoring, restore: () => KeptRoom): KeptRoom
  /** A move has failed, and the old owner continues. */
  returned(room: KeptRoom, epoch: RoomEpoch): void
  /** The room replaces one that has thrown. */
  rewound(room: KeptRoom): void
  recorded(room: KeptRoom, epoch: RoomEpoch, record: TickRecord): void
  /** An infinite `tick` means that the room may run without standbys. */
  committed(id: string, epoch: RoomEpoch, tick: number, hasStandby: boolean): void
  ended(id: string): void
  lost(id: string): void
}

export interface GameplayApi {
  /** Real clients play in these rooms. The other rooms of the simulation only count ticks. */
  readonly rooms: readonly string[]
  /** The players' addresses in the network. */
  readonly places: readonly number[]
  /** Counts what became of the moves that an operator asked for. */
  readonly moves: Record<MoveOutcome, number>
  readonly stage: {
    readonly matches: Matches
    readonly failures: RoomFailures
    readonly database: { link(machine: ServerHome): Store } | undefined
  }
  readonly diskTrouble: DiskTrouble
  /** Whether a server may log this error. */
  expects(line: LogLine): boolean
  has(feature: FeatureName): boolean
  readonly witness: RoomWitness
  readonly lines: { processDied(machine: number): void }
  /** Lets the shard on this machine reserve seats for travellers, if it can. */
  holdSeats(machine: number, room: string, version: string, travelIds: readonly string[]): void
  openHost(ground: HostGround): PlayedHost
}
