import { expect, it, vi } from 'vitest'
import type { HostingNode, KeptHost } from '../../../src/cluster/hosting/api.ts'
import { HostedRooms } from '../../../src/cluster/hosting/hosted-rooms.ts'
import type { RoomEpoch } from '../../../src/core/membership.ts'
import type { RoomReplica } from '../../../src/room/backup/room-replica.ts'
import { TestServer } from '../../raw-client.ts'
import { protectedRoom } from '../../room/backup/standby-rig.ts'
import { makeWalkers, walkerRules } from '../../test-game.ts'
import { savedMatch } from './restart-rig.ts'

const epochAt = (k: number): RoomEpoch => ({ generation: 1, view: 1, k })

/** A shard with a copy of a room that another server runs. */
function shard(carries = false) {
  const { core, server: owner } = protectedRoom()
  owner.run(100)
  const server = new TestServer(makeWalkers(), walkerRules, { onRoomEnded: (id) => kept.ended(id) })
  const host: KeptHost = server.host.runner
  const replica = host.openReplica(core.backup.keyframe())
  const standby = {
    ...{ protect: () => {}, unprotect: () => {}, append: () => {}, held: new Map() },
    succeed: vi.fn(),
    replicaOf: () => replica,
    gives: true,
    takeOver: (): RoomReplica | undefined => (standby.gives ? replica : undefined),
  }
  const lobby = { put: () => {}, remove: () => {}, setLoad: () => {}, loadOf: () => 0 }
  const view = { generation: 1, members: [{ life: 'ab12', name: 'shard-2' }] }
  const notes: string[] = []
  const kept: HostedRooms = new HostedRooms({
    host,
    life: () => ({ lobby, standby, view }) as unknown as HostingNode,
    nowMs: () => server.scheduler.now(),
    carries,
    wake: () => {},
    note: (event, message) => notes.push(`${event}: ${message}`),
  })
  const stopped = { tick: core.match.tick, hash: replica.hash(), late: new Uint8Array() }
  return { kept, server, standby, view, replica, notes, halt: stopped }
}

it('opens a moved room only if this shard may take over its copy, and the copy has the right hash', () => {
  const { kept, server, standby, halt: stopped } = shard()
  standby.gives = false
  expect(kept.callbacks.openAt('main', epochAt(2), stopped)).toBe(false)
  expect([kept.epochOf('main'), server.host.rooms.size]).toEqual([undefined, 0])
  standby.gives = true
  expect(kept.callbacks.openAt('main', epochAt(2), { ...stopped, hash: stopped.hash + 1 })).toBe(false)
  expect(kept.callbacks.openAt('main', epochAt(2), stopped)).toBe(true)
  expect([kept.epochOf('main'), server.host.rooms.size]).toEqual([epochAt(2), 1])
})

it('does not claim to continue a room that was stopped for a move and then closed by hand', () => {
  const { kept, server, halt: stopped } = shard()
  kept.callbacks.openAt('main', epochAt(2), stopped)
  kept.callbacks.halt('main')
  expect(kept.callbacks.takeOver('main', epochAt(3))).toBe(true)
  expect(kept.epochOf('main')).toEqual(epochAt(3))
  kept.callbacks.halt('main')
  server.host.runner.closeRoom('main', { code: 'ROOM_CLOSED', message: '' })
  expect(kept.callbacks.takeOver('main', epochAt(4))).toBe(false)
  expect(kept.epochOf('main')).toBeUndefined()
  expect(kept.over('main')).toBe(true)
})

it('lets players go who could not connect in advance as soon as another shard runs their room', () => {
  const { kept, server, halt: stopped } = shard(true)
  kept.callbacks.openAt('main', epochAt(2), stopped)
  const client = server.join()
  kept.callbacks.halt('main')
  server.run(50)
  expect(client.closed).toBeUndefined()
  kept.callbacks.runsElsewhere('main')
  server.run(50)
  expect([client.closed?.code, server.host.rooms.size]).toEqual(['STALE_EPOCH', 1])
  kept.callbacks.handedOver('main', 'ab12', 'wss://game.example', epochAt(3))
  expect(server.host.rooms.size).toBe(0)
})

it('computes the ticks that a standby still lacks in slices, before it takes the room over', () => {
  const { kept, server, standby } = shard()
  const { keyframe, records } = savedMatch(100)
  const copy = server.host.runner.openReplica(keyframe)
  for (const record of records) copy.append(record)
  const apply = copy.match.apply.bind(copy.match)
  copy.match.apply = (record) => {
    server.spentMs++
    return apply(record)
  }
  standby.replicaOf = () => copy
  expect([kept.callbacks.prepare('main', 4), copy.waiting]).toEqual([false, records.length - 4])
  let slices = 1
  while (!kept.callbacks.prepare('main', 4)) slices++
  expect([slices, copy.waiting]).toEqual([Math.ceil(records.length / 4) - 1, 0])
})

it('names the shard to which a room has moved', () => {
  const { kept, notes, halt: stopped } = shard()
  kept.callbacks.openAt('main', epochAt(2), stopped)
  kept.callbacks.halt('main')
  kept.callbacks.handedOver('main', 'ab12', 'wss://game.example', epochAt(3))
  expect(notes.at(-1)).toBe('room-moved: the room "main" has moved to the shard shard-2 (wss://game.example)')
})

it('continues a match where it was if the cluster was started anew after this shard had lost its place', () => {
  const { kept, server, standby, view, halt: stopped } = shard()
  kept.callbacks.openAt('main', epochAt(2), stopped)
  standby.gives = false
  server.run(1_000)
  const tick = server.host.runner.roomNamed('main')?.match.tick
  expect(tick).toBeGreaterThan(stopped.tick)
  kept.callbacks.close('main', 'removed')
  kept.closeAll()
  expect(server.host.rooms.size).toBe(0)
  view.generation = 2
  expect(kept.callbacks.holds()).toEqual([{ id: 'main', epoch: epochAt(2), tick }])
  const next = { generation: 2, view: 1, k: 1 }
  expect(kept.callbacks.takeOver('main', next)).toBe(true)
  expect([kept.epochOf('main'), server.host.runner.roomNamed('main')?.match.tick]).toEqual([next, tick])
  expect(standby.succeed.mock.calls).toEqual([['main', next, expect.any(Number)]])
  expect(kept.callbacks.holds()).toEqual([])
})

it('offers a match as possibly stale after the others have removed this shard, until its coordinator declines', () => {
  const { kept, view, halt: stopped } = shard()
  kept.callbacks.openAt('main', epochAt(2), stopped)
  kept.closeAll(true)
  view.generation = 2
  kept.callbacks.holds()
  kept.callbacks.outdated('main', epochAt(1))
  expect(kept.callbacks.holds()).toMatchObject([{ id: 'main', mayBeStale: true }])
  kept.callbacks.outdated('main', epochAt(2))
  expect(kept.callbacks.holds()).toEqual([])
})

it('continues a match from its copy if the cluster was started anew without the shard that ran it', () => {
  const { kept, standby, view, replica } = shard()
  standby.gives = false
  const copy = { id: 'main', owner: 'aa', epoch: epochAt(2), tick: replica.tick, isHolder: true }
  expect(kept.callbacks.orphaned(copy, replica)).toBe(true)
  view.generation = 2
  expect(kept.callbacks.holds()).toEqual([{ id: 'main', epoch: epochAt(2), tick: replica.tick }])
  expect(kept.callbacks.takeOver('main', { generation: 2, view: 1, k: 1 })).toBe(true)
})

it('drops its old rooms if it joins the same cluster again, or if no shard needs them within a minute', () => {
  const same = shard()
  same.kept.callbacks.orphaned({ id: 'main', owner: 'aa', epoch: epochAt(2), tick: 1, isHolder: true }, same.replica)
  expect(same.kept.callbacks.holds()).toEqual([])
  expect(same.replica.isDamaged).toBe(true)
  const anew = shard()
  anew.kept.callbacks.orphaned({ id: 'main', owner: 'aa', epoch: epochAt(2), tick: 1, isHolder: true }, anew.replica)
  anew.view.generation = 2
  expect(anew.kept.callbacks.holds()).toHaveLength(1)
  anew.server.run(61_000)
  anew.kept.list()
  expect(anew.replica.isDamaged).toBe(true)
  expect(anew.kept.callbacks.holds()).toEqual([])
})
