/** What the lobby's replication costs in a large cluster. With pushes to 3 members at a time, 13 shards are large. */
import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import { LOBBY_LIMITS, LOBBY_RULES, type LobbyLimits } from '../../../src/lobby/state/convergence-rules.ts'
import { CrdtState } from '../../../src/lobby/state/crdt/crdt-state.ts'
import { DotStore } from '../../../src/lobby/state/crdt/dot-store.ts'
import { MerkleTree } from '../../../src/lobby/state/crdt/merkle-tree.ts'
import { ReplicatedShardEntries } from '../../../src/lobby/state/crdt/replicated-shard-entries.ts'
import type { LobbyMessage } from '../../../src/lobby/state/lobby-messages.ts'
import { Parties } from '../../../src/lobby/state/parties.ts'
import { expectEqual, LobbyNet, lifeOf, membershipOf, roomOf, testHash } from './lobby-net.ts'

const upTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1)

function started(shards = 13, limits: Partial<LobbyLimits> = {}, isSampled = true): LobbyNet {
  const net = new LobbyNet(1, { pushTo: 3, ...limits })
  net.samplePresence = isSampled
  for (const index of upTo(shards)) net.add(index)
  net.install(membershipOf(1, upTo(shards).map(lifeOf)))
  net.run(1)
  for (const index of upTo(shards)) net.lobby(index).put(roomOf(`room-${index}`))
  net.run(500)
  return net
}

/** Each shard changes a player count every 50 ms. */
function churn(net: LobbyNet, ms: number): void {
  for (let passed = 0; passed < ms; passed += 50) {
    for (const index of upTo(net.lobbies.size))
      net.lobby(index).put({ ...roomOf(`room-${index}`), players: Math.round(net.nowMs) })
    net.run(50)
  }
}

function sentDuring(net: LobbyNet, run: () => void): LobbyMessage[] {
  const sent: LobbyMessage[] = []
  const { tap } = net
  net.tap = (message, from, to) => {
    sent.push(message)
    return tap(message, from, to)
  }
  run()
  return sent
}

const everywhere = (net: LobbyNet, holds: (lobby: ReturnType<LobbyNet['lobby']>) => boolean) =>
  [...net.lobbies.values()].every(holds)

describe('a shard of a large cluster', () => {
  it('sends no more messages than one of a cluster half its size, and fewer digests', { tags: ['long'] }, () => {
    const [half, whole] = [7, 13].map((shards) => {
      const net = started(shards)
      const sent = sentDuring(net, () => churn(net, 1_600))
      return { all: sent.length / shards, digests: sent.filter(({ type }) => type === 'digest').length / shards }
    })
    expect(whole?.all).toBeLessThan(Math.min(70, half?.all ?? 0))
    expect(whole?.digests).toBeLessThan(0.6 * (half?.digests ?? 0))
  })

  it('brings a new room and a chat line to all shards at once, and a player count within a round of slow pushes', () => {
    const net = started()
    churn(net, 300)
    net.lobby(5).put(roomOf('new'))
    net.lobby(6).say('all', 'ada', 'hello')
    churn(net, 100)
    expect(everywhere(net, (lobby) => lobby.room('new') !== undefined && lobby.lines('all').length === 1)).toBe(true)
    net.lobby(5).put({ ...roomOf('new'), players: 7 })
    churn(net, 450)
    expect(everywhere(net, (lobby) => lobby.room('new')?.players === 7)).toBe(true)
  })

  it('gets changes through other shards if their author cannot reach it', () => {
    const net = started()
    net.cut(1, 2)
    net.lobby(1).put(roomOf('new'))
    net.lobby(1).say('all', 'ada', 'hello')
    net.run(2_000)
    expectEqual(net)
  })

  it('reads no entries of other shards when a room changes, and keeps the counts of each shard', () => {
    const net = started()
    const reads = [
      vi.spyOn(ReplicatedShardEntries.prototype, 'shards'),
      vi.spyOn(ReplicatedShardEntries.prototype, 'of'),
    ]
    net.lobby(1).put(roomOf('room-1', 3))
    const count = reads.reduce((sum, read) => sum + read.mock.calls.length, 0)
    vi.restoreAllMocks()
    expect(count).toBe(1)
    // The room migrates, and both shards list it for a while.
    net.lobby(2).put(roomOf('room-1', 5))
    net.run(500)
    const counts = () => [undefined, lifeOf(1), lifeOf(2)].map((owner) => Object.values(net.lobby(3).countOf(owner)))
    expect(counts().join(' ')).toBe('13,5 0,0 2,5')
    net.lobby(2).remove('room-1')
    net.run(500)
    expect(counts().join(' ')).toBe('13,3 1,3 1,0')
  })
})

describe('the people of a lobby', () => {
  const enter = (net: LobbyNet, shard: number, count: number) => {
    for (const n of upTo(count)) net.lobby(shard).setPresent({ id: `${shard}-${n}`, name: 'Ada', where: 'lobby' })
  }

  it('are all known everywhere in a small cluster', () => {
    const net = started(4)
    enter(net, 1, 300)
    net.run(200)
    expect([...net.lobby(2).present()]).toHaveLength(300)
  })

  it('are all known everywhere in a large cluster, unless sampling is turned on', () => {
    const net = started(5, {}, false)
    enter(net, 1, 300)
    net.run(2_000)
    expect([...net.lobby(2).present()]).toHaveLength(300)
  })

  it('are published as a bounded sample in a large cluster, but party members always', () => {
    const net = started(5)
    enter(net, 1, 1_000)
    net.run(500)
    expect([...net.lobby(1).present()]).toHaveLength(1_000)
    expect([...net.lobby(2).present()]).toHaveLength(0)
    net.run(4_000)
    expect([...net.lobby(2).present()].length).toBeLessThan(20)
    net.run(60_000)
    expect([...net.lobby(2).present()]).toHaveLength(200)
    const { id } = net.lobby(1).parties.create('1-999')
    net.run(100)
    expect(everywhere(net, (lobby) => lobby.person('1-999')?.name === 'Ada')).toBe(true)
    // A member who connects to another shard is published there, too.
    net.lobby(1).removePresent('1-999')
    net.lobby(3).setPresent({ id: '1-999', name: 'Bo', where: 'lobby' })
    net.lobby(1).removePresent('1-1000')
    net.run(500)
    expect([net.lobby(2).person('1-999')?.name, net.lobby(2).parties.of('1-999')?.id]).toEqual(['Bo', id])
    expect(net.lobby(2).shardsServing(['1-999'])).toEqual(new Set([lifeOf(3)]))
    expect([net.lobby(1).person('1-1000'), net.lobby(2).shardsServing(['1-999', '1-998'])]).toEqual([
      undefined,
      undefined,
    ])
  })

  it('are all published when the cluster has become small', () => {
    const net = started(5)
    enter(net, 1, 300)
    net.remove(5)
    net.install(membershipOf(2, upTo(4).map(lifeOf)))
    net.run(1_500)
    expect([...net.lobby(2).present()]).toHaveLength(300)
  })

  it('count towards the limit of their shard, even if they are not published', () => {
    const net = started(5, { maxEntries: 50 })
    enter(net, 1, 49)
    expect(() => enter(net, 1, 50)).toThrow('already lists 50')
  })
})

describe('a large shared state', () => {
  it('reaches a new shard in slices', { tags: ['long'] }, () => {
    const net = started(2, { maxLog: 8 })
    for (const n of upTo(900)) net.lobby(1).parties.create(`player-${n}`)
    net.run(2_000)
    const lobby = net.add(3)
    net.install(membershipOf(2, upTo(3).map(lifeOf)))
    const adds = vi.spyOn(DotStore.prototype, 'add')
    let parts = 0
    net.tap = (message, from) => {
      if (message.type === 'whole' && from === lifeOf(1)) parts++
      return message
    }
    const max = { adds: 0, parts: 0 }
    net.run(300, () => {
      max.adds = Math.max(max.adds, adds.mock.calls.length)
      max.parts = Math.max(max.parts, parts)
      adds.mockClear()
      parts = 0
    })
    adds.mockRestore()
    expect(max).toEqual({ adds: 256, parts: 2 })
    expect(lobby.parties.of('player-900')).toBeDefined()
    expectEqual(net)
  })

  it('does not bring back an entry that is deleted while the state is being merged', () => {
    const stateOf = (index: number) =>
      new CrdtState({
        shardId: lifeOf(index),
        hash: testHash,
        clusterNowMs: () => 1,
        limits: LOBBY_LIMITS,
        rules: LOBBY_RULES,
      })
    const [old, joining] = [stateOf(1), stateOf(2)]
    for (const n of upTo(600)) old.write(old.stores.bans.change(`cheat-${n}`, true))
    joining.join(old.whole())
    joining.log.receive(old.write(old.stores.bans.change('cheat-600', undefined)))
    expect(joining.isSettled).toBe(false)
    while (joining.isMerging) joining.mergeSome()
    expect([joining.stores.bans.size, joining.root]).toEqual([599, old.root])
  })
})

describe('parties', () => {
  const partiesOf = (store: DotStore) => new Parties(store, 16, String, () => expect.unreachable())
  const entry = (counter: number, key: string, value: string | string[] | null) => {
    const life = lifeOf(1)
    return { store: 'parties', dot: { life, counter }, stamp: { wallMs: counter, count: 0, life }, key, value } as const
  }

  it('follow any changes to the same result as reading all entries', async () => {
    const players = ['ada', 'bo', 'cy']
    const player = fc.constantFrom(...players)
    const value = fc.oneof(player, fc.tuple(player), fc.constant(null))
    const step = fc.tuple(fc.nat(11), fc.option(fc.tuple(fc.constantFrom('A', 'B', 'C'), value)), fc.boolean())
    await fc.assert(
      fc.property(fc.array(step, { minLength: 10, maxLength: 40 }), (steps) => {
        const store = new DotStore('parties', new MerkleTree(testHash))
        const followed = partiesOf(store)
        for (const [counter, added, looks] of steps) {
          if (added === null) store.remove({ life: lifeOf(1), counter })
          else store.add(entry(counter, ...added))
          if (looks) followed.update()
        }
        const entries = [...store.entries()].sort((a, b) => a.dot.counter - b.dot.counter)
        const valid = entries.filter(({ key }) => store.of(key).some((one) => typeof one.value !== 'string'))
        const newest = valid.filter(
          (one) => one.value !== null && valid.findLast(({ value }) => `${value}` === `${one.value}`) === one,
        )
        for (const id of 'ABC')
          expect(followed.party(id)?.members ?? []).toEqual(
            newest.flatMap(({ key, value }) => (key === id ? `${value}` : [])),
          )
        for (const id of players) expect(followed.of(id)?.id).toBe(newest.find(({ value }) => `${value}` === id)?.key)
      }),
    )
  })

  it('read only the party that has changed', () => {
    const store = new DotStore('parties', new MerkleTree(testHash))
    const parties = partiesOf(store)
    for (const n of upTo(500)) store.add(entry(n, `party-${n}`, [`player-${n}`]))
    const other = parties.party('party-2')
    const reads = vi.spyOn(store, 'of')
    store.add(entry(501, 'party-1', 'friend'))
    expect(parties.of('friend')?.members).toEqual(['player-1', 'friend'])
    expect(reads).toHaveBeenCalledOnce()
    expect(parties.party('party-2')).toBe(other)
  })
})
