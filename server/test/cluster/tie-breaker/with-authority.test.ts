/** Tests memberships with an authority, in virtual time. At each event, the rig checks that no two leases conflict. */
import { describe, expect, it } from 'vitest'
import { searchSeeds } from '../../../../scripts/rigs/rounds.ts'
import { type Machine, Rig } from '../membership/rig.ts'
import { RigStore } from './rig-store.ts'

const JOIN = { kind: 'join' } as const

function empty(seed = 1) {
  const rig = new Rig({ seed })
  const store = new RigStore(rig)
  rig.authority = (machine) => store.linkOf(machine)
  return { rig, store }
}

const namesOf = (machine: Machine) =>
  machine.membership.view?.members
    .map(({ name }) => name)
    .sort()
    .join('')
const running = (rig: Rig) => rig.machines.filter(({ alive, removed }) => alive && removed === undefined)
const isOne = (rig: Rig, names: string) => running(rig).every((one) => namesOf(one) === names && rig.holds(one))
const statusOf = (rig: Rig, machine: Machine) => machine.membership.status(machine.local(rig.nowMs))

function cluster(names: string, seed = 1) {
  const { rig, store } = empty(seed)
  const machines = [...names].map((name) => rig.add(name, JOIN))
  rig.until(() => isOne(rig, names), 20_000)
  rig.run(3_000)
  expect(running(rig)).toHaveLength(names.length)
  const [a, b = a] = machines as [Machine, ...Machine[]]
  return { rig, store, machines, a, b }
}

/** Lets time pass, and returns whether these machines had their leases all along. */
function holdAllAlong(rig: Rig, machines: readonly Machine[], ms: number): boolean {
  let held = true
  for (let passed = 0; passed < ms; passed += 20) {
    rig.run(20)
    held &&= machines.every((machine) => rig.holds(machine))
  }
  return held
}

describe('a cluster of two with an authority', () => {
  it('removes a killed shard before the other one loses its lease', () => {
    const { rig, a, b } = cluster('ab')
    expect(statusOf(rig, a).survives).toBe(1)
    rig.refuses = true
    rig.crash(b)
    a.at(a.nowMs + 1, (nowMs) => a.membership.connectionRefused(b.shardId, nowMs))
    expect(holdAllAlong(rig, [a], 1_000)).toBe(true)
    expect(namesOf(a)).toBe('a')
  })

  it('removes a silent shard within three seconds, but keeps one that stalls for a second', () => {
    const { rig, a, b } = cluster('ab')
    b.stall(1_000)
    rig.run(5_000)
    expect(isOne(rig, 'ab')).toBe(true)
    rig.crash(b)
    expect(rig.until(() => isOne(rig, 'a'), 10_000)).toBeLessThan(3_000)
    expect(a.removed).toBeUndefined()
  })

  it('keeps exactly one shard if the cable between them is cut, and the other one learns of its removal', {
    tags: ['long'],
  }, () => {
    for (const seed of searchSeeds(20, 50, 300)) {
      const { rig, a, b } = cluster('ab', seed)
      rig.split([[a], [b]])
      rig.run(8_000)
      expect(running(rig).map((one) => rig.holds(one))).toEqual([true])
    }
  })

  it('keeps the shard that can reach the authority', () => {
    const { rig, store, a, b } = cluster('ab')
    store.cutOff.add('a')
    rig.split([[a], [b]])
    rig.run(4_000)
    expect([rig.holds(a), rig.holds(b), namesOf(b)]).toEqual([false, true, 'b'])
  })

  it('goes on while the authority is gone for minutes, says so, and fails over again afterwards', () => {
    const { rig, store, a, b } = cluster('ab')
    store.isAway = true
    expect(holdAllAlong(rig, [a, b], 180_000)).toBe(true)
    expect(statusOf(rig, a)).toMatchObject({ survives: 0, authority: { awayMs: expect.closeTo(180_000, -4) } })
    expect(a.notes.filter((note) => note.includes('cannot be used'))).toHaveLength(1)
    rig.crash(b)
    rig.run(20_000)
    expect(rig.holds(a)).toBe(false)
    store.isAway = false
    rig.until(() => isOne(rig, 'a'), 20_000)
    expect(a.notes.join()).toContain('answers again')
  })

  it('sends about two requests a second for each shard', () => {
    const { rig, store } = cluster('ab')
    store.requests = 0
    rig.run(60_000)
    expect(store.requests / 2 / 60).toBeLessThan(2.5)
  })

  it('sends at most four requests a second for each shard while all its writes conflict', () => {
    const { rig, store } = cluster('ab')
    store.requests = 0
    store.staleShare = 1
    rig.run(60_000)
    expect(store.requests / 2 / 60).toBeLessThan(4)
  })

  it('does not let a removed shard use an authority that was restored from an old backup', () => {
    const { rig, store, a, b } = cluster('ab')
    const restore = store.backUp()
    rig.run(5_000)
    rig.split([[a], [b]])
    store.cutOff.add('b')
    rig.until(() => namesOf(a) === 'a', 10_000)
    // Now only the removed shard reaches the store, so the other one cannot write its membership there again.
    restore()
    store.cutOff.clear()
    store.cutOff.add('a')
    rig.run(60_000)
    expect([rig.holds(a), rig.holds(b)]).toEqual([true, false])
    expect(b.notes.join()).toContain('restored from a backup')
    store.cutOff.clear()
    rig.run(5_000)
    expect(b.removed).toContain('not in membership')
  })

  it('does not let a removed shard start a second cluster after a restore and its own restart', () => {
    const { rig, store, a, b } = cluster('ab')
    const restore = store.backUp()
    rig.crash(b)
    rig.until(() => namesOf(a) === 'a', 10_000)
    rig.split([[a]])
    store.cutOff.add('a')
    rig.run(1_000)
    restore()
    const again = rig.restart(b)
    rig.run(60_000)
    expect([rig.holds(a), again.membership.view]).toEqual([true, undefined])
  })

  it('fails over again after a restore that both shards have outlived', () => {
    const { rig, store, b } = cluster('ab')
    store.value = undefined
    store.revision++
    rig.run(4_000)
    rig.crash(b)
    expect(rig.until(() => isOne(rig, 'a'), 10_000)).toBeLessThan(3_000)
  })

  it('uses no vote if the shards have different authorities, and says why', () => {
    const { rig, a } = cluster('a')
    const other = new RigStore(rig)
    rig.authority = (machine) => other.linkOf(machine)
    const b = rig.add('b', JOIN)
    rig.run(10_000)
    expect(statusOf(rig, a).authority?.problem).toContain('no word from b')
    rig.split([[a], [b]])
    rig.run(20_000)
    expect([rig.holds(a), rig.holds(b)]).toEqual([false, false])
  })
})

describe('larger clusters with an authority', () => {
  it('three shards remove one by themselves while the authority is away', () => {
    const { rig, store, b } = cluster('abc')
    store.isAway = true
    rig.run(5_000)
    rig.crash(b)
    expect(rig.until(() => isOne(rig, 'ac'), 10_000)).toBeLessThan(3_000)
  })

  it('one of three shards cannot take over with the authority alone', () => {
    const { rig, store, machines, a } = cluster('abc')
    store.cutOff.add('b').add('c')
    rig.split([[a], machines.slice(1)])
    rig.run(30_000)
    expect(machines.map((one) => rig.holds(one))).toEqual([false, true, true])
  })

  it('four shards survive the loss of two at once', () => {
    const { rig, a, b } = cluster('abcd')
    rig.crash(a)
    rig.crash(b)
    expect(rig.until(() => isOne(rig, 'cd'), 10_000)).toBeLessThan(4_000)
  })
})

describe('starting a cluster with an authority', () => {
  it('makes one cluster of shards that start at once, although answers get lost and reads are out of date', () => {
    for (const seed of searchSeeds(20, 50, 300)) {
      const { rig, store } = empty(seed)
      store.lostAnswerShare = 0.15
      store.staleShare = 0.2
      for (const name of 'abc') rig.add(name, JOIN)
      rig.until(() => isOne(rig, 'abc'), 300_000)
      expect([...rig.decided.keys()].filter((id) => id.endsWith('.1'))).toHaveLength(1)
    }
  })

  it.each(['a', 'ab', 'abc'])('starts again within ten seconds after all of %s were killed', (names) => {
    const { rig, machines, a } = cluster(names)
    const again = machines.map((machine) => rig.restart(machine))
    rig.until(() => isOne(rig, names), 10_000)
    expect(again[0]?.membership.view?.generation).toBeGreaterThan(a.membership.view?.generation ?? 0)
  })

  it('keeps a fresh machine from starting a cluster in an emptied store if a waiting shard remembers another', () => {
    const { rig, store, machines, a, b } = cluster('abc')
    store.cutOff.add('b').add('c')
    rig.split([[b, ...machines.slice(2)]])
    store.value = undefined
    store.revision++
    const [fresh, former] = [rig.add('f', JOIN), rig.restart(a)]
    rig.run(30_000)
    expect([rig.holds(b), fresh.membership.view, former.membership.view]).toEqual([true, undefined, undefined])
  })

  it.each([0, 500, 1_500])('starts one cluster if a backup is restored %i ms after the first start', (afterMs) => {
    const { rig, store } = empty()
    const machines = [rig.add('a', JOIN), rig.add('b', JOIN)]
    rig.split(machines.map((one) => [one]))
    rig.run(1_500)
    const restore = store.backUp()
    rig.until(() => store.value?.includes('"voters":[{') === true, 10_000)
    rig.run(afterMs)
    store.cutOff.add(store.value?.includes('a:7946') ? 'a' : 'b')
    restore()
    rig.run(10_000)
    store.cutOff.clear()
    rig.heal()
    rig.until(() => isOne(rig, 'ab'), 30_000)
    expect([...rig.decided.keys()].filter((id) => id.endsWith('.1'))).toHaveLength(1)
  })

  it('lets a fresh machine replace a single shard that is dead, after 15 s', () => {
    const { rig, a } = cluster('a')
    rig.crash(a)
    rig.add('f', JOIN)
    expect(rig.until(() => isOne(rig, 'f'), 20_000)).toBeGreaterThan(15_000)
  })

  it('gives a frozen shard that was replaced no lease when it wakes', () => {
    const { rig, a } = cluster('a')
    a.stall(25_000)
    const fresh = rig.add('f', JOIN)
    rig.split([[a], [fresh]])
    rig.run(30_000)
    expect([rig.holds(fresh), a.removed]).toEqual([true, expect.stringContaining('started anew')])
  })

  it('lets a frozen single shard go on although the authority is away', () => {
    const { rig, store, a } = cluster('a')
    store.isAway = true
    a.stall(25_000)
    rig.run(27_500)
    expect(rig.holds(a)).toBe(true)
  })

  it('does not replace a single shard that still writes, nor let a former member replace a silent one', () => {
    const { rig, store, a, b } = cluster('ab')
    store.cutOff.add('b')
    rig.split([[a]])
    rig.until(() => namesOf(a) === 'a', 10_000)
    store.cutOff.clear()
    const [fresh, former] = [rig.add('f', JOIN), rig.restart(b)]
    rig.run(60_000)
    rig.crash(fresh)
    store.cutOff.add('a')
    rig.run(60_000)
    expect([rig.holds(a), fresh.membership.view, former.membership.view]).toEqual([true, undefined, undefined])
    expect(statusOf(rig, former).waitsFor).toContain('Missing: a')
  })

  it.each([
    ['{"format":2}', 'has not written'],
    ['not JSON', 'has not written'],
    [
      '{"format":1,"cluster":"other","writes":1,"beat":1,"view":{"generation":1,"number":1},"voters":[],"writers":[]}',
      'belongs to the cluster "other"',
    ],
  ])('leaves the text %s alone, and says why it waits', (value, why) => {
    const { rig, store } = empty()
    store.value = value
    const a = rig.add('a', JOIN)
    rig.run(30_000)
    expect([store.value, statusOf(rig, a).waitsFor]).toEqual([value, expect.stringContaining(why)])
  })
})

describe('regions with one key in the store', () => {
  const regionIn = (store: RigStore) => JSON.parse(store.value ?? '{}').region

  it.each([0, 300, 5_000])('keep a shard of the second region out, which starts %i ms later', (laterMs) => {
    const { rig, store } = empty()
    const machines = { eu: rig.add('a', JOIN, { region: 'eu' }) }
    rig.gossip = () => {}
    rig.run(laterMs)
    const both = { ...machines, us: rig.add('b', JOIN, { region: 'us' }) }
    rig.run(20_000)
    const [first, second] = regionIn(store) === 'eu' ? [both.eu, both.us] : [both.us, both.eu]
    expect([namesOf(first), rig.holds(first)]).toEqual([first.name, true])
    rig.crash(first)
    rig.run(30_000)
    expect(namesOf(second)).toBeUndefined()
    expect(statusOf(rig, second).waitsFor).toContain(`belongs to the region "${regionIn(store)}"`)
    expect(store.value).not.toContain(second.shardId)
  })

  it('let a running cluster get its region shard by shard, in the same record', () => {
    const { rig, store, a } = cluster('a')
    rig.add('b', JOIN, { region: 'eu' })
    rig.run(10_000)
    expect([isOne(rig, 'ab'), regionIn(store), statusOf(rig, a).survives]).toEqual([true, 'eu', 1])
  })

  it('do not let a waiting shard claim the record of a running cluster', () => {
    const { rig, store } = cluster('a')
    rig.carry = () => {}
    const stranger = rig.add('b', JOIN, { region: 'us' })
    rig.run(10_000)
    expect([store.value, regionIn(store)]).toEqual([expect.stringContaining(stranger.shardId), undefined])
  })
})
