import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { type HomeAmong, idsWith, idWith } from './ids-with.ts'
import { BAD, FAIR, Rig } from './rooms-rig.ts'
import { lifeOf, numbers } from './test-membership.ts'

const ALL = numbers(5)
const REST = [0, 1, 2, 3]

function started(): Rig {
  const rig = new Rig(5)
  rig.install(ALL)
  rig.run(2_000)
  return rig
}

describe('when rooms get other coordinators', () => {
  it('the new coordinators learn where rooms run, and no running room moves', () => {
    const rig = new Rig(5)
    rig.install(REST)
    rig.run(100)
    const ids = idsWith(40, { members: REST, home: 1 }, { members: ALL, home: 4 })
    for (const id of ids) rig.create(0, { id })
    rig.run(100)
    rig.weather = BAD
    rig.install(ALL)
    rig.run(10_000)
    rig.weather = FAIR
    expect([...rig.shard(4).rooms.homed.keys()].sort()).toEqual([...ids].sort())
    expect(rig.shard(1).rooms.homed.size).toBe(0)
    for (const id of ids) expect(rig.runners(id)).toEqual([lifeOf(1)])
    const found = rig.locate(2, ids[0] ?? '')
    rig.run(50)
    expect(found).toMatchObject([{ kind: 'there', place: { owner: lifeOf(1), epoch: { view: 1 } } }])
  })

  it('a room that has ended stays ended, even if this is reported before the room itself', () => {
    const rig = new Rig(5)
    rig.install(REST)
    rig.run(100)
    const id = idWith({ members: REST, home: 1 }, { members: ALL, home: 4 })
    rig.create(0, { id })
    rig.run(100)
    let claims = 0
    rig.drops = (from, to, { t }) => t === 'claims' && from === lifeOf(1) && to === lifeOf(4) && claims++ === 0
    rig.install(ALL)
    rig.end(1, id)
    rig.run(3_000)
    expect(claims).toBeGreaterThan(1)
    expect(rig.shard(4).rooms.waitingFor).toEqual([])
    expect(rig.shard(4).rooms.homed.size).toBe(0)
  })

  it('10,000 rooms are reported in parts over a bad network', { tags: ['long'] }, () => {
    const rig = new Rig(3)
    rig.install([0])
    const created = numbers(10_000).map(() => rig.create(0))
    expect(created.flat().filter(({ kind }) => kind === 'here')).toHaveLength(10_000)
    rig.run(10)
    rig.weather = BAD
    rig.install([0, 1, 2])
    rig.run(60_000)
    const homed = rig.shards.map(({ rooms }) => rooms.homed.size)
    expect(homed.reduce((sum, count) => sum + count, 0)).toBe(10_000)
    expect(Math.min(...homed)).toBeGreaterThan(2_500)
    expect(rig.shards.map(({ rooms }) => rooms.waitingFor)).toEqual([[], [], []])
    expect(rig.shards.map(({ rooms }) => rooms.nextMs)).toEqual(Array(3).fill(Number.POSITIVE_INFINITY))
    expect(rig.violations).toEqual([])
  })
})

describe('reports for a membership that is not installed yet', () => {
  it('count as soon as the coordinator installs it, and do not have to be repeated', () => {
    const rig = started()
    rig.install(REST, { by: [0, 1, 3] })
    rig.run(50)
    rig.installAt([2])
    expect(rig.shard(2).rooms.waitingFor).toEqual([])
    rig.install([0, 1, 2, 3], { by: [0, 1] })
    rig.run(50)
    rig.install([0, 1, 2])
    expect(rig.shard(2).rooms.waitingFor).toEqual([lifeOf(0), lifeOf(1)])
  })
})

describe('lost rooms', () => {
  /** Creates a room on shard 4, and then kills that shard. */
  function orphaned(coordinator: number, after: HomeAmong): { readonly rig: Rig; readonly id: string } {
    const rig = started()
    const id = idWith({ members: ALL, home: coordinator }, after)
    rig.shards.forEach((shard, i) => {
      shard.load = i === 4 ? 0 : 1
    })
    rig.create(0, { id })
    rig.run(100)
    expect(rig.runners(id)).toEqual([lifeOf(4)])
    rig.kill(4)
    for (const shard of rig.shards) shard.load = 0
    return { rig, id }
  }

  it('are reported as lost when the owner was removed and no member has the room', () => {
    const { rig, id } = orphaned(2, { members: REST, home: 2 })
    rig.install(REST)
    rig.run(500)
    const found = rig.locate(0, id)
    rig.run(100)
    expect(found).toEqual([{ kind: 'lost' }])
  })

  it('stay lost while their coordinator changes, until they are created again under a greater epoch', () => {
    const { rig, id } = orphaned(2, { members: [...REST, 5], home: 5 })
    rig.weather = BAD
    rig.install(REST)
    rig.run(8_000)
    rig.add()
    rig.install([...REST, 5])
    rig.run(8_000)
    const found = rig.locate(0, id)
    rig.run(5_000)
    expect(found).toEqual([{ kind: 'lost' }])
    const created = rig.create(3, { id })
    rig.run(8_000)
    expect(created).toMatchObject([{ kind: 'there', place: { owner: lifeOf(5), epoch: { view: 3, k: 1 } } }])
    const again = rig.locate(0, id)
    rig.run(5_000)
    expect(again).toMatchObject([{ kind: 'there' }])
  })

  it('are known from the lobby if the coordinator died with the owner', () => {
    const rig = started()
    const id = idWith({ members: ALL, home: 4 }, { members: REST, home: 1 })
    rig.create(0, { id })
    rig.run(100)
    rig.kill(4)
    rig.install(REST)
    for (const shard of REST) rig.shard(shard).rooms.ownersGone([{ id, epoch: { generation: 1, view: 1, k: 1 } }])
    rig.run(500)
    const found = rig.locate(0, id)
    rig.run(100)
    expect(found).toEqual([{ kind: 'lost' }])
  })

  it.each([
    ['is reported once if no shard has a copy', false, 'lost'],
    ['resumes if a shard has a copy', true, 'there'],
  ])('after a new shard has replaced its owner and coordinator, a room %s', (_, hasCopy, kind) => {
    const rig = started()
    const members = [...REST, 5]
    const id = idWith({ members: ALL, home: 4 }, { members, home: 5 })
    rig.create(0, { id })
    rig.run(100)
    if (hasCopy) rig.hold(2, id, 10)
    rig.kill(4)
    rig.add()
    // The new shard's lobby is empty.
    rig.install(members, { by: [5] })
    const listed = [{ id, epoch: { generation: 1, view: 1, k: 1 } }]
    for (const shard of REST) rig.shard(shard).rooms.viewInstalled(rig.view, undefined, rig.nowMs, rig.nowMs, listed)
    rig.run(500)
    const found = rig.locate(0, id)
    rig.run(100)
    expect(found).toMatchObject([{ kind }])
    expect(rig.shards.flatMap(({ lost }) => lost)).toEqual(hasCopy ? [] : [id])
    expect(rig.violations).toEqual([])
  })

  it('are remembered up to 10,000', () => {
    const rig = new Rig(2)
    rig.install([0])
    const gone = numbers(12_000).map((i) => ({ id: `gone-${i}`, epoch: { generation: 1, view: 1, k: i } }))
    rig.shard(0).rooms.ownersGone(gone)
    const kinds = [1_999, 2_000, 11_999].map((i) => rig.locate(0, `gone-${i}`)[0]?.kind)
    expect(kinds).toEqual(['none', 'lost', 'lost'])
  })
})

describe('memory', () => {
  it('does not grow with rooms that were created and ended', { tags: ['long'] }, () => {
    setFlagsFromString('--expose-gc')
    const collect = runInNewContext('gc') as () => void
    const heap = () => {
      collect()
      return process.memoryUsage().heapUsed
    }
    const rig = new Rig(3)
    rig.watches = false
    rig.install([0, 1, 2])
    rig.run(100)
    let made = 0
    const play = (count: number) => {
      for (let round = 0; round < count; round++) {
        rig.shard(0).load = round % 2
        for (let i = 0; i < 250; i++)
          rig.shard(i % 3).rooms.create(round % 2 === 0 ? {} : { id: `room-${made++}` }, rig.nowMs, () => {})
        rig.run(20)
        for (const [number, { running }] of rig.shards.entries())
          for (const id of [...running.keys()]) rig.end(number, id)
        rig.run(20)
      }
    }
    // Shards remember a limited number of ended rooms. Reach the limit first, so that this does not look like a leak.
    play(60)
    const before = heap()
    play(rounds(60, 360))
    expect(heap() - before).toBeLessThan(300_000)
    expect(rig.opens).toBeGreaterThanOrEqual(rounds(28_000, 100_000))
    expect(rig.shards.map(({ rooms }) => rooms.homed.size + rooms.owned.size + rooms.waiting)).toEqual([0, 0, 0])
  })
})
