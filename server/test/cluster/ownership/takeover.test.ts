/** Tests what happens to rooms whose owner was removed: which shard continues them, and when they are lost. */
import { describe, expect, it } from 'vitest'
import type { RoomRules } from '../../../src/cluster/ownership/ownership-rules.ts'
import { idWith } from './ids-with.ts'
import { BAD, FAIR, Rig } from './rooms-rig.ts'
import { lifeOf, numbers } from './test-membership.ts'

const ALL = numbers(5)
const REST = [0, 1, 2, 3]
const ID = idWith({ members: ALL, home: 2 }, { members: REST, home: 2 })

/** Starts five shards. Shard 4 runs the room. */
function started(id = ID, rules: Partial<RoomRules> = {}): Rig {
  const rig = new Rig(5, { rules })
  rig.install(ALL)
  rig.run(200)
  for (const [i, shard] of rig.shards.entries()) shard.load = i === 4 ? 0 : 1
  rig.create(0, { id })
  rig.run(100)
  for (const shard of rig.shards) shard.load = 0
  expect(rig.runners(id)).toEqual([lifeOf(4)])
  return rig
}

describe('a room whose owner was removed', () => {
  it('continues from the newest copy under a new epoch, without being asked for', () => {
    const rig = started()
    rig.hold(0, ID, 90)
    rig.hold(3, ID, 94)
    rig.kill(4)
    rig.install(REST)
    rig.run(10)
    expect(rig.runners(ID)).toEqual([lifeOf(3)])
    rig.run(5)
    const found = rig.locate(1, ID)
    rig.run(10)
    expect(found).toMatchObject([{ kind: 'there', place: { owner: lifeOf(3), epoch: { view: 2, k: 1 } } }])
    expect(rig.shard(3).rooms.owned.get(ID)).toEqual({ generation: 1, view: 2, k: 1 })
    expect([rig.violations, rig.shards.flatMap(({ lost }) => lost)]).toEqual([[], []])
  })

  it('continues from the copy with the greatest epoch, even if another has a later tick, and prefers the coordinator’s own copy', () => {
    const older = started()
    older.hold(0, ID, 900, { generation: 1, view: 0, k: 7 })
    older.hold(3, ID, 10)
    older.kill(4)
    older.install(REST)
    older.run(10)
    expect(older.runners(ID)).toEqual([lifeOf(3)])
    const equal = started()
    for (const at of REST) equal.hold(at, ID, 50)
    equal.kill(4)
    equal.install(REST)
    equal.run(10)
    expect(equal.runners(ID)).toEqual([lifeOf(2)])
  })

  it('continues from the next copy once its coordinator has a lease again', () => {
    const rig = started()
    rig.hold(0, ID, 90)
    rig.hold(3, ID, 94)
    rig.shard(3).refusesTakeover = true
    // The lease ends while the coordinator waits for that refusal.
    rig.drops = (_from, to, { t }) => {
      if (t === 'open' && to === lifeOf(3)) rig.shard(2).leaseEndMs = rig.nowMs
      return false
    }
    rig.kill(4)
    rig.install(REST)
    rig.run(300)
    expect(rig.runners(ID)).toEqual([])
    rig.shard(2).leaseEndMs = Number.POSITIVE_INFINITY
    rig.run(1_000)
    expect([rig.runners(ID), rig.violations]).toEqual([[lifeOf(0)], []])
  })

  it("is not revived from a returning shard's copy if no record says that it lacks an owner", () => {
    const rig = new Rig(5)
    rig.shard(3).copies.set(ID, { id: ID, epoch: { generation: 1, view: 0, k: 7 }, tick: 90, mayBeStale: true })
    // Without this message, the shard keeps its copy.
    rig.drops = (_from, _to, { t }) => t === 'over'
    rig.install(ALL)
    rig.run(1_000)
    expect([rig.runners(ID), rig.shards.flatMap(({ lost }) => lost)]).toEqual([[], []])
  })

  it('catches up in slices after the current room, but before others if a client asks for it', () => {
    const rig = started()
    const ids = [ID, 'b', 'c', 'd']
    for (const [i, shard] of rig.shards.entries()) shard.load = i === 4 ? 0 : 1
    for (const id of ids.slice(1)) rig.create(0, { id })
    rig.run(100)
    const slices: string[] = []
    rig.shard(3).prepare = (id, maxMs) => {
      if (maxMs > 0) slices.push(id)
      return slices.filter((other) => other === id).length >= 100
    }
    for (const id of ids) rig.hold(3, id, 90)
    rig.kill(4)
    rig.install(REST)
    rig.run(20)
    const [current = ''] = slices
    const wanted = ids.findLast((id) => id !== current) ?? ''
    rig.locate(1, wanted)
    rig.run(1_000)
    const turns = slices.filter((id, at) => id !== slices[at - 1])
    expect([turns.length, ...turns.slice(0, 2)]).toEqual([ids.length, current, wanted])
    expect(ids.flatMap((id) => rig.runners(id))).toEqual(ids.map(() => lifeOf(3)))
  })

  it('goes to the next best copy if a shard refuses it, and is lost for good if all refuse', () => {
    const rig = started()
    for (const [tick, at] of [3, 2, 0].entries()) rig.hold(at, ID, 90 - tick)
    rig.shard(3).refusesTakeover = rig.shard(2).refusesTakeover = true
    rig.kill(4)
    rig.install(REST)
    rig.run(20)
    expect(rig.runners(ID)).toEqual([lifeOf(0)])
    // Now the new owner dies as well. Only shards that refuse to take over the room still have copies.
    rig.kill(0)
    rig.install([1, 2, 3])
    rig.run(20)
    expect(rig.runners(ID)).toEqual([])
    const found = rig.locate(1, ID)
    rig.run(20)
    expect(found).toEqual([{ kind: 'lost' }])
    expect(rig.shards.flatMap(({ lost }) => lost)).toEqual([ID])
    rig.shard(3).refusesTakeover = rig.shard(2).refusesTakeover = false
    rig.install([1, 2])
    rig.run(500)
    rig.install([1, 2, 3])
    rig.run(500)
    expect([rig.runners(ID), rig.violations]).toEqual([[], []])
    expect(rig.shards.map(({ copies }) => copies.size)).toEqual([0, 0, 0, 0, 0])
  })

  it('is lost if the shard with the only copy dies, too, and its coordinator is told', () => {
    const rig = started()
    rig.hold(3, ID, 90)
    rig.kill(4)
    rig.kill(3)
    rig.install([0, 1, 2])
    rig.run(20)
    expect(rig.shards.map(({ lost }) => lost)).toEqual([[], [], [ID], [], []])
    // If a player asks for the room again, a new one is created.
    const made = rig.create(1, { id: ID })
    rig.run(20)
    expect(made).toMatchObject([{ kind: 'there', place: { epoch: { view: 2 } } }])
  })

  it('is taken over as soon as all members have reported and the leases of removed shards have ended', () => {
    const rig = started()
    rig.hold(0, ID, 90)
    rig.hold(3, ID, 94)
    rig.shard(4).leaseEndMs = rig.nowMs + 700
    rig.install(REST, { takeoverInMs: 900, by: [0, 1, 2] })
    rig.run(300)
    rig.installAt([3], 600)
    rig.run(599)
    expect(rig.takeovers).toBe(0)
    const asked = [rig.locate(1, ID), rig.create(1, { id: ID })]
    rig.run(1 + 5)
    expect(rig.runners(ID)).toContain(lifeOf(3))
    rig.run(200)
    expect(asked).toMatchObject([[{ kind: 'there' }], [{ kind: 'there' }]])
    const late = started()
    late.hold(3, ID, 94)
    late.kill(4)
    late.install(REST, { by: [0, 1, 2] })
    late.run(2_000)
    expect(late.takeovers).toBe(0)
    late.installAt([3])
    late.run(10)
    expect(late.runners(ID)).toEqual([lifeOf(3)])
    expect([...rig.violations, ...late.violations]).toEqual([])
  })

  it('waits while its coordinator has no lease, and continues when the lease is back', () => {
    const rig = started()
    rig.hold(3, ID, 94)
    rig.kill(4)
    rig.shard(2).leaseEndMs = rig.nowMs
    rig.install(REST)
    const found = rig.locate(1, ID)
    rig.run(500)
    expect([rig.takeovers, found]).toEqual([0, []])
    rig.shard(2).leaseEndMs = Number.POSITIVE_INFINITY
    rig.run(30)
    expect(rig.runners(ID)).toEqual([lifeOf(3)])
  })

  it('waits while the shard with the only copy has no lease, and does not count as lost', () => {
    const rig = started()
    rig.hold(0, ID, 50)
    rig.kill(4)
    rig.shard(0).leaseEndMs = rig.nowMs
    rig.install(REST)
    rig.run(300)
    expect([rig.runners(ID), rig.shards.flatMap(({ lost }) => lost)]).toEqual([[], []])
    rig.shard(0).leaseEndMs = Number.POSITIVE_INFINITY
    rig.run(300)
    expect(rig.runners(ID)).toEqual([lifeOf(0)])
  })

  it('counts as being taken over while the new owner does not answer, and not as missing or lost', () => {
    const rig = started()
    rig.hold(3, ID, 94)
    rig.kill(4)
    rig.drops = (_from, _to, { t }) => t === 'opened'
    rig.install(REST)
    const asked = [rig.locate(1, ID), rig.create(1, { id: ID })]
    rig.run(5_500)
    const unknown = { kind: 'unknown', why: 'another shard is taking the room over' }
    expect(asked).toEqual([[unknown], [unknown]])
    rig.drops = () => false
    rig.run(1_300)
    const found = rig.locate(1, ID)
    rig.run(10)
    expect(found).toMatchObject([{ kind: 'there', place: { owner: lifeOf(3) } }])
    expect([rig.takeovers, rig.violations]).toEqual([1, []])
  })

  it('is not taken over because of an assignment from an earlier membership, but stays where it already continues', () => {
    for (const opensFirst of [true, false]) {
      const rig = started()
      rig.hold(3, ID, 94)
      rig.hold(0, ID, 93)
      rig.kill(4)
      rig.drops = (_from, _to, { t }) => (opensFirst ? t === 'opened' : false)
      if (!opensFirst) rig.weather = { delayMs: 5 }
      rig.install(REST)
      rig.run(opensFirst ? 50 : 7)
      expect(rig.takeovers).toBe(opensFirst ? 1 : 0)
      rig.install([0, 2, 3], { by: [2, 3] })
      rig.run(50)
      rig.drops = () => false
      rig.installAt([0])
      rig.run(3_000)
      expect(rig.runners(ID)).toEqual([lifeOf(3)])
      expect(rig.shard(3).running.get(ID)?.view).toBe(opensFirst ? 2 : 3)
      expect([rig.takeovers, rig.violations]).toEqual([1, []])
    }
  })

  it('is taken over only once, however often and however late messages arrive', () => {
    for (const seed of numbers(8)) {
      const rig = new Rig(5, { seed })
      rig.install(ALL)
      rig.create(4, { id: ID })
      rig.run(200)
      const owner = Number.parseInt(rig.runners(ID)[0] ?? '', 16)
      const standbys = REST.filter((at) => at !== owner)
      rig.hold(standbys[0] ?? 0, ID, 5)
      rig.hold(standbys[1] ?? 0, ID, 7)
      rig.kill(owner)
      rig.weather = { delayMs: 1, spreadMs: 1_500, loss: 0.2, duplicate: 0.8 }
      rig.install(ALL.filter((at) => at !== owner))
      rig.run(12_000)
      expect(rig.runners(ID)).toEqual([lifeOf(standbys[1] ?? 0)])
      rig.end(standbys[1] ?? 0, ID)
      rig.run(12_000)
      expect([rig.runners(ID), rig.takeovers, rig.violations]).toEqual([[], 1, []])
    }
  })
})

describe('a room with copies that needs no new owner', () => {
  it('stays with its owner while that is a member, and does not continue elsewhere after it has ended', () => {
    const rig = started()
    rig.hold(3, ID, 94)
    rig.install([...REST, 4])
    rig.run(500)
    expect([rig.runners(ID), rig.takeovers]).toEqual([[lifeOf(4)], 0])
    rig.end(4, ID)
    rig.install([0, 2, 3, 4])
    rig.run(500)
    expect([rig.runners(ID), rig.takeovers, rig.shard(3).copies.size]).toEqual([[], 0, 0])
  })

  it('stays ended if its owner dies after it has told the coordinator, even under another coordinator', () => {
    const moves = idWith({ members: ALL, home: 2 }, { members: [...REST, 5], home: 5 })
    const rig = started(moves)
    const epoch = rig.epochOf(moves)
    rig.hold(3, moves, 94)
    rig.end(4, moves)
    rig.run(20)
    rig.kill(4)
    rig.install(REST)
    rig.run(20)
    // Pretend that a shard still has a copy of the ended room. The room must not start again.
    expect(rig.shard(3).copies.size).toBe(0)
    rig.hold(3, moves, 94, epoch)
    rig.add()
    rig.install([...REST, 5])
    rig.run(500)
    expect(rig.shard(3).copies.size).toBe(0)
    expect([rig.takeovers, rig.violations, rig.shards.flatMap(({ lost }) => lost)]).toEqual([0, [], []])
    const found = rig.locate(1, moves)
    rig.run(20)
    expect(found).toEqual([{ kind: 'none' }])
  })

  it('is stopped by its owner before a shard with a copy from a greater epoch continues it', () => {
    const rig = started()
    rig.hold(3, ID, 94, { generation: 1, view: 1, k: 50 })
    rig.drops = (_from, _to, { t }) => t === 'ended'
    rig.install([0, 1, 2, 3, 4])
    rig.run(400)
    expect([rig.runners(ID), rig.takeovers]).toEqual([[], 0])
    rig.drops = () => false
    rig.run(400)
    expect(rig.runners(ID)).toEqual([lifeOf(3)])
    expect(rig.violations).toEqual([])
  })
})

describe('while the membership changes on a bad network', () => {
  it('each room has one owner, is not lost while there is a copy, and does not come back after it has ended', {
    tags: ['long'],
  }, () => {
    let takeovers = 0
    for (const seed of numbers(12)) {
      const rig = churn(seed)
      expect(rig.violations, `seed ${seed}`).toEqual([])
      takeovers += rig.takeovers
      const members = rig.shards.filter(({ leaseEndMs }) => leaseEndMs > rig.nowMs)
      expect(members.map(({ rooms }) => rooms.waiting)).toEqual(members.map(() => 0))
      for (const { rooms } of members)
        for (const [id, { owner }] of rooms.homed) expect(rig.shardOf(owner)?.running.has(id)).toBe(true)
    }
    expect(takeovers).toBeGreaterThan(60)
  })

  it.each([
    [
      'rooms are taken over before all members have reported',
      { mayAssignOwner: ({ mayAct, nowMs, takeoverFromMs }) => mayAct && nowMs >= takeoverFromMs },
    ],
    [
      'rooms are taken over before the leases of removed shards have ended',
      { mayAssignOwner: (coordinator) => coordinator.claimsComplete && coordinator.mayAct },
    ],
    ['ended rooms are taken over', { needsNewOwner: ({ run }) => run === undefined }],
    ['an assignment counts again when it arrives twice', { mayOpen: () => true }],
    ['assignments from earlier memberships count', { acceptsMembership: () => true, mayOpen: ({ seen }) => !seen }],
  ] satisfies [string, Partial<RoomRules>][])('finds the seeded bug: %s', { tags: ['long'] }, (_mistake, rules) => {
    expect(numbers(12).some((seed) => churn(seed, rules).violations.length > 0)).toBe(true)
  })
})

/**
 * Makes many changes at random times on a bad network. Shards join and leave, and some install the membership late.
 * Rooms are created, copied, taken over and ended. When a room ends, its owner does not tell the shards that have
 * copies.
 */
function churn(seed: number, rules: Partial<RoomRules> = {}): Rig {
  const rig = new Rig(5, { seed, rules })
  rig.install(ALL)
  rig.weather = BAD
  let guest = 4
  for (let step = 0; step < 64; step++) {
    const at = step % 4
    for (const [i, shard] of rig.shards.entries()) shard.load = (step + i) % 3 === 0 ? 1 : 0.2
    for (const n of numbers(2)) rig.create((at + n) % 4, { id: `churn-${(step * 3 + n) % 25}` })
    rig.run(100)
    holdAll(rig, step)
    const [some] = rig.shard(at).running.keys()
    if (some !== undefined && step % 3 === 0) rig.end(at, some)
    if (step % 16 !== 15) continue
    rig.shard(guest).leaseEndMs = rig.nowMs + 700
    rig.add()
    guest = rig.shards.length - 1
    rig.install([...REST, guest], { takeoverInMs: 700, by: [guest, step % 3] })
    rig.run(300)
    rig.installAt(REST, 400)
  }
  rig.run(6_000)
  rig.weather = FAIR
  rig.run(2_000)
  return rig
}

/** Gives one or two other shards an up-to-date copy of each running room. */
function holdAll(rig: Rig, step: number): void {
  for (const [at, { isUp, running, leaseEndMs }] of rig.shards.entries()) {
    if (!isUp || rig.nowMs >= leaseEndMs) continue
    for (const [n, id] of [...running.keys()].entries())
      for (const holder of new Set([n % 4, (n + step) % 4]))
        if (holder !== at && !rig.shard(holder).running.has(id)) rig.hold(holder, id, step, running.get(id))
  }
}
