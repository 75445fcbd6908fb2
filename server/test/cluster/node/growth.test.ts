/** Counts what a shard reads for one change. None of it may grow with the number of members or rooms. */
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { Ownership } from '../../../src/cluster/ownership/ownership.ts'
import { memberOf, oldestOf } from '../../../src/core/membership.ts'
import { MigrationHistory } from '../../../src/operations/dashboard/migration-history.ts'
import { hash, lifeOf, membershipOf, memberOf as newMember, numbers } from '../ownership/test-membership.ts'
import { NodesRig } from './nodes-rig.ts'

const SHARDS = 12
const ROOMS = 20
const EPOCH = { generation: 1, view: 1, k: 1 }
const NOTHING = new Uint8Array(0)

function spyOn<Spy extends { mockRestore(): void }>(spy: Spy): Spy {
  onTestFinished(() => spy.mockRestore())
  return spy
}

describe('a shard of a large cluster', () => {
  const rig = new NodesRig()
  let points = 0
  const countingHash = (text: string) => {
    if (text.includes('#')) points++
    return hash(text)
  }

  function join(): void {
    const shard = rig.add(`shard-${rig.nodes.length}`)
    const { name, address, url, index } = shard
    const self = { name, address, url, zone: `zone-${index}`, weight: 100, draining: false }
    const replica = {
      tick: 1,
      waiting: 0,
      diverged: undefined,
      append() {},
      replay() {},
      explain: () => '',
      close() {},
    }
    shard.begin({ self, hash: index === 0 ? countingHash : hash }, { openReplica: () => replica })
  }

  function settle(): void {
    rig.until(() => rig.nodes.every(({ node }) => node.view?.members.length === rig.nodes.length))
    rig.run(500)
  }

  const listed = (id: string) =>
    ({ id, epoch: EPOCH, state: 'open', players: 2, maxPlayers: 2, attributes: {} }) as const

  beforeAll(() => {
    for (const _ of numbers(SHARDS)) join()
    settle()
    const keyframe = () => ({ tick: 1, about: NOTHING, journal: new Uint8Array(1), session: NOTHING })
    for (const id of numbers(ROOMS).map((room) => `room-${room}`))
      rig.at(0).call((node, nowMs) => {
        node.standby.protect(id, EPOCH, { keyframe }, nowMs)
        node.standby.append(id, { tick: 1, journal: NOTHING, session: NOTHING, restsUntil: 2 }, nowMs)
        node.lobby.put(listed(id))
      })
    rig.run(500)
  })

  it('computes only the ring points of a shard that joins', () => {
    points = 0
    join()
    settle()
    expect(points).toBe(512)
  })

  it('reads only the first few candidates of a room whose standby is fit', () => {
    const standbys = () =>
      rig
        .at(0)
        .node.standby.status(rig.nowMs)
        .rooms.flatMap(({ holders }) => holders)
    const before = standbys()
    expect(before.map(({ state }) => state)).toEqual(numbers(ROOMS).map(() => 'holding'))
    const { eachCandidate } = Ownership.prototype
    let read = 0
    spyOn(vi.spyOn(Ownership.prototype, 'eachCandidate')).mockImplementation(function* (this: Ownership, id) {
      for (const shardId of eachCandidate.call(this, id)) {
        read++
        yield shardId
      }
    })
    join()
    settle()
    expect(standbys()).toEqual(before)
    expect(read).toBeGreaterThanOrEqual(ROOMS)
    expect(read).toBeLessThanOrEqual(2 * ROOMS)
  })

  it('does not read the list of rooms when a shard joins, to rebalance, or for its status', { tags: ['long'] }, () => {
    const { node } = rig.at(1)
    const rooms = spyOn(vi.spyOn(node.lobby, 'rooms'))
    const countOf = spyOn(vi.spyOn(node.lobby, 'countOf'))
    join()
    settle()
    rig.until(() => countOf.mock.calls.some(([owner]) => owner !== undefined))
    expect(node.status(rig.nowMs).versions).toMatchObject([{ rooms: ROOMS, players: 2 * ROOMS }])
    expect(rooms).not.toHaveBeenCalled()
  })

  it('reads only the rooms that have changed to show the console which have moved', () => {
    const { lobby, view = membershipOf([]) } = rig.at(1).node
    const journeys = new MigrationHistory()
    journeys.follow(1, lobby, view)
    rig.at(2).call((node) => node.lobby.put({ ...listed('room-3'), epoch: { ...EPOCH, k: 2 } }))
    rig.run(500)
    const room = spyOn(vi.spyOn(lobby, 'room'))
    journeys.follow(2, lobby, view)
    expect(journeys.entries).toEqual([{ atMs: 2, room: 'room-3', kind: 'move', from: 'shard-0', to: 'shard-2' }])
    expect(room).toHaveBeenCalledTimes(1)
  })
})

it('reads the members once, however often it looks one up', () => {
  let reads = 0
  const members = numbers(100).map((i) => newMember(i, { since: i === 42 ? 1 : 2 }))
  const counted = new Proxy(members, {
    get(target, key) {
      if (key !== 'length') reads++
      return Reflect.get(target, key)
    },
  })
  const membership = { ...membershipOf(members), members: counted }
  expect(oldestOf(membership)).toBe(members[42])
  reads = 0
  for (const i of numbers(101)) expect(memberOf(membership, lifeOf(i))).toBe(members[i])
  expect(oldestOf(membership)).toBe(members[42])
  expect(reads).toBe(0)
})
