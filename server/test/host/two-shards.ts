/**
 * Starts two shards that share one virtual clock, without a cluster. The second shard has a copy of the room `main`,
 * which the first shard runs. After each tick, the copy is updated.
 */
import type { EpochTriple } from '@tickmesh/shared/internal'
import type { ServerRoom } from '../../src/features/server-room.ts'
import type { HostOptions } from '../../src/host/host-options.ts'
import type { Room, Rules } from '../../src/index.ts'
import type { RoomReplica } from '../../src/room/backup/room-replica.ts'
import type { StandbyStream, TickRecord } from '../../src/room/match/standby-stream.ts'
import { type RawClient, TestServer } from '../raw-client.ts'
import { makeWalkers, type Trace, type Walkers, walkerRules } from '../test-game.ts'

const FIRST: EpochTriple = [1, 1, 1]
export const SECOND: EpochTriple = [1, 2, 1]
/** How far the clock of the second shard is ahead of the first one's, in ms. */
const OFFSET_MS = 123_456.5

export function line(append: (record: TickRecord) => void = () => {}): StandbyStream {
  return { heldTick: Number.POSITIVE_INFINITY, urls: [], append }
}

export interface TwoShards {
  readonly first: TestServer<Walkers>
  readonly second: TestServer<Walkers>
  readonly core: ServerRoom
  readonly replica: RoomReplica
  /** The stream from the first shard's room to the copy. */
  readonly standby: StandbyStream
  readonly calls: string[]
  readonly trace: Trace
  readonly room: (server: TestServer<Walkers>) => Room<Walkers>
  readonly run: (ms: number) => void
  readonly resume: (client: RawClient, more?: object) => RawClient
}

export function twoShards(rules: Partial<Rules<Walkers>> = {}, options: Partial<HostOptions> = {}): TwoShards {
  const calls: string[] = []
  const all: Rules<Walkers> = {
    ...walkerRules,
    onCreate: () => calls.push('create'),
    onJoin(room, player) {
      calls.push(`join ${player.seat}`)
      walkerRules.onJoin?.(room, player)
    },
    onDisconnect: (_room, player) => calls.push(`disconnect ${player.seat}`),
    onReconnect: (_room, player) => calls.push(`reconnect ${player.seat}`),
    onLeave: (_room, player) => calls.push(`leave ${player.seat}`),
    onDispose: () => calls.push('dispose'),
    onRestore: () => calls.push('restore'),
    ...rules,
  }
  const trace: Trace = { presses: [], throwAt: -1 }
  const game = makeWalkers(trace)
  const hosted = { roomIdleMs: 60_000, graceMs: 5_000, ...options }
  const clock = { nowMs: () => 0 }
  const clusterMs = () => clock.nowMs()
  const first = new TestServer(game, all, { ...hosted, clusterMs })
  const { scheduler } = first
  clock.nowMs = () => scheduler.now()
  const second = new TestServer(game, all, { ...hosted, clusterMs, seed: 2 }, scheduler)
  second.spentMs = OFFSET_MS
  const waiting: TickRecord[] = []
  const standby = line((record) => waiting.push(record))
  const core = first.host.runner.openRoom('main', { epoch: FIRST, created: { mode: 'duel' }, standby })
  const replica = second.host.runner.openReplica(core.backup.keyframe())
  const feed = (): void => {
    for (const record of waiting.splice(0)) replica.append(record)
    replica.replay(Number.POSITIVE_INFINITY)
  }
  return {
    first,
    second,
    core,
    replica,
    standby,
    calls,
    trace,
    room: (server) => server.host.rooms.get('main') as Room<Walkers>,
    run: (ms) => {
      first.run(ms)
      feed()
    },
    resume: (client, more = {}) => {
      const again = second.connect()
      again.goOnAs(client)
      const { resume = '', epoch } = client.welcome ?? {}
      again.hello({ room: 'main', resume, epoch, heard: client.of('msg').length, ...more })
      first.run(1)
      return again
    },
  }
}

/** Runs some ticks. Each client sends an input for every tick. */
export function play(shards: TwoShards, clients: readonly RawClient[], ticks: number, levels = [0]): void {
  for (let n = 0; n < ticks; n++) {
    for (const client of clients) client.input(shards.first.nextTick(client), levels)
    shards.run(1000 / 60)
  }
}
