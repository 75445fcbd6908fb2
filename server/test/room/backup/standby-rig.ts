/** Starts a server with one room that has standbys. The test decides which ticks the standbys have. */
import type { CloseReason } from '@tickmesh/shared'
import type { ServerRoom } from '../../../src/features/server-room.ts'
import type { HostOptions } from '../../../src/host/host-options.ts'
import type { Rules } from '../../../src/index.ts'
import { unpackNotes } from '../../../src/room/backup/state-change-codec.ts'
import type { StandbyStream, TickRecord } from '../../../src/room/match/standby-stream.ts'
import type { StateNote } from '../../../src/room/state/replicated-state-api.ts'
import { type RawClient, TestServer } from '../../raw-client.ts'
import { makeWalkers, type Walkers, walkerRules } from '../../test-game.ts'

export const EPOCH = [1, 1, 1] as const
export const LOST: CloseReason = { code: 'CONNECTION_LOST', message: '' }

export class FakeStream implements StandbyStream {
  heldTick = Number.POSITIVE_INFINITY
  mayRest = false
  urls: readonly string[] = []
  readonly records: TickRecord[] = []

  append(record: TickRecord): void {
    this.records.push(record)
  }

  notes(from = 0): StateNote[] {
    return this.records.slice(from).flatMap(({ session }) => unpackNotes(session) ?? [])
  }
}

export function protectedRoom(
  rules: Partial<Rules<Walkers>> = {},
  options: Partial<HostOptions> = {},
  offsetMs: number | undefined = undefined,
) {
  const stream = new FakeStream()
  const clock = { nowMs: () => 0 }
  const clusterMs = offsetMs === undefined ? {} : { clusterMs: () => clock.nowMs() + offsetMs }
  const all = { ...walkerRules, ...rules } as Rules<Walkers>
  const server = new TestServer(makeWalkers(), all, { roomIdleMs: 60_000, ...clusterMs, ...options })
  clock.nowMs = () => server.scheduler.now()
  const core: ServerRoom = server.host.runner.openRoom('main', { epoch: EPOCH, created: {}, standby: stream })
  const room = () => {
    const there = server.host.rooms.get('main')
    if (there === undefined) throw new Error('the room has ended')
    return there
  }
  /** From now on, the standbys have all ticks up to `tick`, but no later ones. */
  const hold = (tick = core.match.tick): void => {
    stream.heldTick = tick
    core.committed()
  }
  const texts = (client: RawClient): unknown[] => client.of('msg').map(({ v }) => v[0])
  const tick = (count = 1): void => server.run((count * 1000) / 60)
  return { server, line: stream, core, room, hold, texts, tick }
}
