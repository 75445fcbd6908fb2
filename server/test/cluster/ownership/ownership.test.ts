import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import type { LocateAnswer } from '../../../src/core/room-location.ts'
import { STRAINED_LOAD } from '../../../src/tick/reported-load.ts'
import { idsWith, idWith } from './ids-with.ts'
import { BAD, Rig } from './rooms-rig.ts'
import { lifeOf, numbers } from './test-membership.ts'

const ALL = numbers(5)
const kindsOf = (answers: readonly LocateAnswer[]) => answers.map(({ kind }) => kind)

function started(count = 5, options: ConstructorParameters<typeof Rig>[1] = {}): Rig {
  const rig = new Rig(count, options)
  rig.install(numbers(count))
  rig.run(2_000)
  return rig
}

describe('creating and finding rooms', () => {
  it('a new room runs on its coordinator, and all shards find it there', () => {
    const rig = started()
    const id = idWith({ members: ALL, home: 3 })
    const created = rig.create(0, { id })
    rig.run(100)
    const epoch = { generation: 1, view: 1, k: 1 }
    const place = { id, owner: lifeOf(3), url: 'ws://shard-3', epoch }
    expect(created).toEqual([{ kind: 'there', place }])
    for (const at of [0, 1, 2, 4]) {
      const found = rig.locate(at, id)
      rig.run(50)
      expect(found).toEqual([{ kind: 'there', place }])
    }
    expect(rig.locate(3, id)).toEqual([{ kind: 'here', id, epoch }])
    expect(rig.shard(3).rooms.homed.get(id)).toEqual(place)
    expect(rig.runners(id)).toEqual([lifeOf(3)])
  })

  it('a room cannot be found before it is created and after it has ended', () => {
    const rig = started()
    const id = idWith({ members: ALL, home: 3 })
    const before = rig.locate(0, id)
    rig.run(100)
    rig.create(0, { id })
    rig.run(100)
    rig.end(3, id)
    rig.run(1_100)
    const after = rig.locate(0, id)
    rig.run(100)
    expect([...kindsOf(before), ...kindsOf(after)]).toEqual(['none', 'none'])
    expect(rig.shards.map(({ rooms }) => rooms.homed.size + rooms.waiting)).toEqual([0, 0, 0, 0, 0])
  })

  it('a shard asks the coordinator at most once a second about a room that many players want', () => {
    const rig = started()
    const id = idWith({ members: ALL, home: 3 })
    rig.create(0, { id })
    rig.run(100)
    const sent = rig.sent
    const answers = numbers(500).flatMap(() => rig.locate(0, id))
    expect(kindsOf(answers)).toEqual(Array(500).fill('there'))
    expect(rig.sent).toBe(sent)
    rig.run(2_000)
    rig.locate(0, id)
    expect(rig.sent).toBe(sent + 1)
  })

  it('a full coordinator assigns the room to a less loaded shard, and gives up if all are full', () => {
    const rig = started()
    const id = idWith({ members: ALL, home: 3 })
    for (const shard of [3, 0, 1, 4]) rig.shard(shard).load = 1
    const created = rig.create(0, { id })
    rig.run(100)
    expect(created).toMatchObject([{ kind: 'there', place: { owner: lifeOf(2), url: 'ws://shard-2' } }])
    expect(rig.shard(3).rooms.homed.get(id)?.owner).toBe(lifeOf(2))
    expect(rig.shard(2).rooms.owned.has(id)).toBe(true)
    rig.shard(2).load = 1
    const refused = rig.create(0, { id: idWith({ members: ALL, home: 1 }) })
    rig.run(6_000)
    expect(refused).toEqual([{ kind: 'unknown', why: 'no shard can take the room: they are full, or refused it' }])
  })

  it('a strained coordinator gives the room to another shard, and runs it only if all are strained', () => {
    const rig = started()
    rig.shards.forEach((shard, i) => {
      shard.load = i === 2 ? 0.5 : STRAINED_LOAD
    })
    const created = rig.create(0, { id: idWith({ members: ALL, home: 3 }) })
    rig.run(100)
    expect(created).toMatchObject([{ place: { owner: lifeOf(2) } }])
    rig.shard(2).load = STRAINED_LOAD
    const own = rig.create(0, { id: idWith({ members: ALL, home: 1 }) })
    rig.run(100)
    expect(own).toMatchObject([{ place: { owner: lifeOf(1) } }])
  })

  it('a strained coordinator runs the room itself if the shards with time for it refuse', () => {
    const rig = started()
    rig.shard(3).load = STRAINED_LOAD
    for (const at of [0, 1, 2, 4]) rig.shard(at).leaseEndMs = rig.nowMs
    const id = idWith({ members: ALL, home: 3 })
    const created = rig.create(3, { id })
    rig.run(200)
    expect([kindsOf(created), rig.runners(id)]).toEqual([['here'], [lifeOf(3)]])
  })

  it('a room with a random id is created elsewhere if its first coordinator does not answer', () => {
    const rig = started()
    rig.shards.forEach((shard, i) => {
      shard.load = i === 3 ? 0 : 0.5
    })
    rig.shard(3).kill()
    const created = numbers(20).map(() => rig.create(0))
    rig.run(5_000)
    for (const answers of created) expect(answers).toHaveLength(1)
    expect(new Set(created.flatMap(kindsOf))).not.toContain('unknown')
  })

  it('each question gets exactly one answer within seconds, even if all messages are lost', () => {
    const rig = started()
    rig.weather = { delayMs: 1, loss: 1 }
    const asked = [...numbers(20).map(() => rig.create(0, { id: idWith({ members: ALL, home: 3 }) })), rig.create(0)]
    asked.push(...numbers(20).map((i) => rig.locate(0, idsWith(20, { members: ALL, home: 3 })[i] ?? '')))
    rig.run(5_100)
    for (const answers of asked) expect(answers).toHaveLength(1)
    expect(rig.shard(0).rooms.waiting).toBe(0)
  })

  it('a shard that has not joined yet says so, and one that leaves answers all open questions at once', () => {
    const rig = new Rig(2)
    const created = rig.create(0)
    rig.run(6_000)
    expect(created).toEqual([{ kind: 'unknown', why: 'this shard is not in the cluster yet' }])
    rig.install([0, 1])
    rig.run(100)
    rig.create(0, { id: idWith({ members: [0, 1], home: 0 }) })
    const open = rig.locate(0, idWith({ members: [0, 1], home: 1 }))
    rig.shard(0).rooms.stop()
    expect(kindsOf(open)).toEqual(['unknown'])
    expect(rig.shard(0).running.size).toBe(0)
    expect(kindsOf(rig.create(0))).toEqual(['unknown'])
  })

  it('invalid room ids and attributes throw an error', () => {
    const rig = started(1)
    expect(() => rig.create(0, { id: 'a room' })).toThrow('not a valid room id')
    expect(() => rig.create(0, { attributes: { score: Number.NaN } })).toThrow('attributes')
  })
})

describe('one owner for each room', () => {
  it('each room is created once, even if messages are lost, doubled and reordered', () => {
    for (const seed of [1, 2, 3].slice(0, rounds(1, 3))) {
      const rig = started(5, { seed })
      rig.weather = BAD
      const created = numbers(300).map((i) => {
        rig.shard(i % 5).load = i % 3 === 0 ? 1 : 0.3
        const answers = rig.create(i % 5, i % 2 === 0 ? {} : { id: `named-${i % 40}` })
        rig.run(20)
        if (i % 4 === 0) {
          const shard = rig.shard((i + 1) % 5)
          const [oldest] = shard.running.keys()
          if (oldest !== undefined) rig.end((i + 1) % 5, oldest)
        }
        return answers
      })
      rig.run(6_000)
      rig.weather = { ...BAD, loss: 0 }
      rig.run(6_000)
      expect(rig.violations).toEqual([])
      for (const answers of created) expect(answers).toHaveLength(1)
      expect(created.flat().filter(({ kind }) => kind === 'here' || kind === 'there').length).toBeGreaterThan(200)
      for (const { rooms, running } of rig.shards) {
        expect([...rooms.owned.keys()].sort()).toEqual([...running.keys()].sort())
        for (const id of running.keys()) expect(rig.runners(id)).toHaveLength(1)
        for (const [id, { owner }] of rooms.homed) expect(rig.shardOf(owner)?.running.has(id)).toBe(true)
      }
      const homed = rig.shards.reduce((sum, { rooms }) => sum + rooms.homed.size, 0)
      expect(homed).toBe(rig.shards.reduce((sum, { running }) => sum + running.size, 0))
      expect(rig.shards.map(({ rooms }) => rooms.waiting)).toEqual([0, 0, 0, 0, 0])
    }
  })

  it('a coordinator assigns no owner before all members have reported, and then finds the room where it runs', () => {
    const members = [0, 1, 2, 3]
    const id = idWith({ members: ALL, home: 4 }, { members, home: 2 })
    const rig = started()
    rig.shard(4).load = 1
    for (const shard of [0, 2, 3]) rig.shard(shard).load = 1
    rig.create(0, { id })
    rig.run(100)
    expect(rig.runners(id)).toEqual([lifeOf(1)])
    rig.shard(2).load = 0
    rig.kill(4)
    // Shard 1, which runs the room, gets the new membership later.
    rig.install(members, { by: [0, 2, 3] })
    const created = rig.create(0, { id })
    rig.run(2_000)
    expect(created).toEqual([])
    expect(rig.shard(2).rooms.waitingFor).toEqual([lifeOf(1)])
    rig.installAt([1])
    rig.run(1_500)
    expect(created).toMatchObject([{ kind: 'there', place: { owner: lifeOf(1), epoch: { view: 1 } } }])
    expect(rig.violations).toEqual([])
  })

  it('an assignment from an earlier membership starts no room, however late it arrives', () => {
    const rig = started()
    const id = idWith({ members: ALL, home: 3 }, { members: [0, 1, 2], home: 0 })
    for (const shard of [0, 3, 4]) rig.shard(shard).load = 1
    rig.weather = { delayMs: 3_000 }
    rig.create(3, { id })
    rig.run(100)
    rig.weather = { delayMs: 1 }
    rig.shard(0).load = 0
    rig.install([0, 1, 2])
    rig.create(1, { id })
    rig.run(5_000)
    expect(rig.runners(id)).toEqual([lifeOf(0)])
    expect(rig.violations).toEqual([])
  })

  it('a room that has ended does not start again because an assignment or a request arrives twice', () => {
    for (const seed of numbers(10)) {
      const rig = started(5, { seed })
      const [id = '', ...others] = idsWith(5, { members: ALL, home: 3 })
      rig.weather = { delayMs: 1, spreadMs: 2_000, duplicate: 1 }
      for (const shard of [3, 0, 1, 4]) rig.shard(shard).load = 1
      const created = rig.create(0, { id })
      for (let i = 0; i < 200 && created.length === 0; i++) rig.run(20)
      rig.end(2, id)
      // Create other rooms, so that the shards forget their answers about this one.
      for (const other of others) {
        rig.create(0, { id: other })
        rig.run(200)
      }
      rig.run(10_000)
      expect(rig.runners(id)).toEqual([])
      expect(rig.shard(3).rooms.homed.has(id)).toBe(false)
    }
  })

  it('no room is taken over before the leases of removed shards have ended', () => {
    const rig = started()
    const id = idWith({ members: ALL, home: 4 }, { members: [0, 1, 2, 3], home: 1 })
    rig.create(0, { id })
    rig.run(100)
    const ownerLeaseEndMs = rig.nowMs + 900
    rig.shard(4).leaseEndMs = ownerLeaseEndMs
    rig.install([0, 1, 2, 3], { takeoverInMs: 900 })
    const created = rig.create(0, { id })
    rig.run(890)
    expect(created).toEqual([])
    rig.run(300)
    expect(created).toMatchObject([{ kind: 'there', place: { owner: lifeOf(1), epoch: { view: 2, k: 1 } } }])
    expect(rig.violations).toEqual([])
  })

  it('another change of membership does not shorten the wait for the leases of shards that were removed before', () => {
    const rig = started()
    const id = idWith({ members: ALL, home: 4 }, { members: [0, 1, 2], home: 1 })
    rig.install([0, 1, 2, 3], { takeoverInMs: 900 })
    rig.install([0, 1, 2])
    const created = rig.create(0, { id })
    rig.run(800)
    expect(created).toEqual([])
    rig.run(300)
    expect(kindsOf(created)).toEqual(['there'])
  })

  it('a coordinator without a lease assigns no owner, and does not say where a room runs', () => {
    const rig = started()
    const id = idWith({ members: ALL, home: 3 })
    rig.shard(3).leaseEndMs = rig.nowMs
    const answers = [rig.create(0, { id }), rig.locate(1, id)]
    rig.run(6_000)
    expect(answers.map(([answer]) => answer)).toEqual(
      Array(2).fill({ kind: 'unknown', why: 'the coordinator of the room has no lease' }),
    )
    expect(rig.runners(id)).toEqual([])
  })

  it('a shard closes its room when the coordinator knows a newer owner, even if that message is lost at first', () => {
    const rig = started(3, { rules: { mayAssignOwner: ({ mayAct }) => mayAct } })
    const id = idWith({ members: [0, 1, 2], home: 2 }, { members: [0, 1], home: 1 })
    rig.shard(2).load = 1
    rig.shard(1).load = 1
    rig.create(1, { id })
    rig.run(50)
    expect(rig.runners(id)).toEqual([lifeOf(0)])
    rig.shard(1).load = 0
    rig.install([0, 1], { by: [1] })
    rig.create(1, { id })
    rig.installAt([0])
    let lost = 0
    rig.drops = (_from, _to, { t }) => t === 'outranked' && lost++ < 3
    rig.run(3_000)
    expect(rig.violations).toHaveLength(1)
    expect(lost).toBeGreaterThan(3)
    expect(rig.runners(id)).toEqual([lifeOf(1)])
    expect(rig.shard(0).rooms.owned.size + rig.shard(0).rooms.waiting).toBe(0)
    expect(rig.shard(1).rooms.homed.get(id)?.owner).toBe(lifeOf(1))
  })

  it.each([
    ['an owner is assigned before all members have reported', { mayAssignOwner: ({ mayAct }) => mayAct }],
    [
      'rooms are taken over before the leases of removed shards have ended',
      { mayAssignOwner: (coordinator) => coordinator.claimsComplete && coordinator.mayAct },
    ],
    ['messages from earlier memberships count', { acceptsMembership: () => true, mayOpen: ({ seen }) => !seen }],
    ['an assignment counts again when it arrives twice', { mayOpen: () => true }],
    ['epochs do not grow', { nextEpoch: () => ({ generation: 1, view: 1, k: 1 }) }],
  ] satisfies [string, NonNullable<ConstructorParameters<typeof Rig>[1]>['rules']][])(
    'finds the seeded bug: %s',
    { tags: ['long'] },
    (_mistake, rules) => {
      expect(numbers(6).some((seed) => churn(seed, rules).violations.length > 0)).toBe(true)
    },
  )

  it('is guaranteed while the membership changes on a bad network', { tags: ['long'] }, () => {
    for (const seed of numbers(6)) {
      const rig = churn(seed)
      expect(rig.violations).toEqual([])
      expect(rig.opens).toBeGreaterThan(50)
      const members = rig.shards.filter(({ leaseEndMs }) => leaseEndMs > rig.nowMs)
      expect(members.map(({ rooms }) => rooms.waiting)).toEqual([0, 0, 0, 0, 0])
      for (const { rooms } of members)
        for (const [id, { owner }] of rooms.homed) expect(rig.shardOf(owner)?.running.has(id)).toBe(true)
    }
  })
})

/**
 * Makes many changes on a bad network: shards join and leave, some install the membership late, and rooms are created
 * and ended.
 */
function churn(seed: number, rules: NonNullable<ConstructorParameters<typeof Rig>[1]>['rules'] = {}): Rig {
  const rig = new Rig(5, { seed, rules })
  rig.install(numbers(5))
  rig.weather = BAD
  let guest = 4
  for (let step = 0; step < 80; step++) {
    const at = step % 4
    rig.shards.forEach((shard, i) => {
      shard.load = (step + i) % 3 === 0 ? 1 : 0.2
    })
    for (const n of numbers(3)) rig.create((at + n) % 4, { id: `churn-${(step * 3 + n) % 25}` })
    rig.run(100)
    const [some] = rig.shard(at).running.keys()
    if (some !== undefined && step % 3 === 0) rig.end(at, some)
    if (step % 16 !== 15) continue
    // Replace one shard by a new one. The old one does not notice this until its lease ends.
    rig.shard(guest).leaseEndMs = rig.nowMs + 700
    rig.add()
    guest = rig.shards.length - 1
    rig.install([0, 1, 2, 3, guest], { takeoverInMs: 700, by: [guest, step % 3] })
    rig.run(300)
    rig.installAt([0, 1, 2, 3], 400)
  }
  rig.run(6_000)
  return rig
}
