import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { expectEqual, LobbyNet, lifeOf, membershipOf, roomOf } from './lobby-net.ts'

function started(count: number, seed = 1, ...rest: readonly [object?, object?]): LobbyNet {
  const net = new LobbyNet(seed, ...rest)
  const indices = Array.from({ length: count }, (_, index) => index + 1)
  for (const index of indices) net.add(index)
  net.install(membershipOf(1, indices.map(lifeOf)))
  net.run(50)
  return net
}

/** Deletes a room while shard 3 is cut off. */
function tombstoneGoneWhileCut(net: LobbyNet): void {
  net.lobby(1).put(roomOf('old'))
  net.run(500)
  for (const other of [1, 2]) {
    net.cut(other, 3)
    net.cut(3, other)
  }
  net.lobby(1).remove('old')
  net.lobby(1).put(roomOf('new'))
  net.run(1_000)
  net.heal()
}

describe('a lobby', () => {
  it('compares seldom while nothing changes, and often until a change has reached all members', () => {
    const net = started(3)
    const bytesIn = (ms: number) => {
      const before = net.bytes
      net.run(ms)
      return net.bytes - before
    }
    net.lobby(1).put(roomOf('first'))
    net.run(3_000)
    const levelBytes = bytesIn(10_000)
    for (const other of [1, 2]) net.cut(other, 3)
    net.lobby(1).put(roomOf('second'))
    expect(bytesIn(10_000)).toBeGreaterThan(4 * levelBytes)
    net.heal()
    net.run(1_000)
    expectEqual(net)
  })

  it('keeps a tombstone until every member has received it', () => {
    const net = started(3)
    tombstoneGoneWhileCut(net)
    expect(net.lobby(1).status().tombstones).toBe(1)
    net.run(2_000)
    expect([...net.lobby(3).rooms()].map(({ id }) => id)).toEqual(['new'])
    expect(net.lobby(1).status().tombstones).toBe(0)
    expectEqual(net)
  })

  it('sends a complete copy to a shard that missed a dropped tombstone, and no room disappears in the meantime', () => {
    const net = started(3, 1, { maxMessageBytes: 2048 }, { mayCollect: () => true })
    for (let i = 0; i < 30; i++) net.lobby(1).put(roomOf(`stays-${i}`, i, { note: 'x'.repeat(100) }))
    tombstoneGoneWhileCut(net)
    net.run(2_000, () => expect(net.lobby(3).room('stays-3')).toBeDefined())
    expect(net.lobby(3).status().resets).toBeGreaterThan(0)
    expect(net.lobby(3).room('old')).toBeUndefined()
    expectEqual(net)
  })

  it('finds and repairs with its hash trees what normal updates missed, and counts it', () => {
    const net = started(3, 1, {}, { mayCollect: () => true, mustReset: () => false })
    tombstoneGoneWhileCut(net)
    const shown = new Set<boolean>()
    net.run(3_000, () => shown.add(net.lobby(3).room('old') !== undefined && net.lobby(3).room('new') !== undefined))
    expect([...shown], 'the deleted room was visible for a while').toContain(true)
    expect(net.lobby(3).room('old')).toBeUndefined()
    expect(net.lobby(3).status().alarms).toBeGreaterThan(0)
    expect(net.lobby(3).root).toBe(net.lobby(1).root)
  })

  it('drops the data of a removed shard as soon as the new membership is installed, and refuses later data of that shard', () => {
    const net = started(3)
    net.lobby(3).put(roomOf('ghost'))
    net.lobby(3).setPresent({ id: 'bob', name: 'Bob', where: 'ghost' })
    net.run(100)
    expect(net.lobby(1).room('ghost')?.url).toBe(`ws://${lifeOf(3)}`)
    const before = net.lobby(1).version
    // Shard 3 is removed. Shard 2 does not know this yet, and forwards what shard 3 publishes.
    net.lobby(1).viewInstalled(membershipOf(2, [1, 2].map(lifeOf)), undefined, net.nowMs)
    expect(net.lobby(1).room('ghost')).toBeUndefined()
    expect(net.lobby(1).changedSince(before)).toEqual(['ghost'])
    net.lobby(3).put(roomOf('ghost', 9))
    net.run(1_000, () => expect([...net.lobby(1).rooms(), ...net.lobby(1).present()]).toEqual([]))
    expect(net.lobby(1).status().refused).toBeGreaterThan(0)
  })

  it('would show rooms of a removed shard if it accepted data of removed shards', () => {
    const net = started(3, 1, {}, { acceptsLife: () => true })
    net.lobby(3).put(roomOf('ghost'))
    net.run(100)
    net.install(membershipOf(2, [1, 2].map(lifeOf)))
    net.run(500)
    expect(net.lobby(1).room('ghost')).toBeDefined()
  })

  it('never shows an answer before its question, in whatever order messages arrive', { tags: ['long'] }, () => {
    for (let seed = 1; seed <= rounds(1, 3); seed++) {
      const net = started(4, seed)
      net.weather = { delayMs: 1, spreadMs: 80, loss: 0.3, duplicate: 0.2 }
      let asked = 0
      net.run(2_000, () => {
        for (const index of [1, 2, 3, 4]) {
          const lines = net
            .lobby(index)
            .lines('talk')
            .map(({ text }) => text)
          const seen = new Set<string>()
          for (const text of lines) {
            if (text.startsWith('answer') && !seen.has(`question${text.slice(6)}`))
              expect.fail(`seed ${seed}: ${text} came before its question`)
            seen.add(text)
          }
          const open = lines.find((text) => text.startsWith('question') && !seen.has(`answer${text.slice(8)}`))
          if (open !== undefined && net.chance(0.02)) net.lobby(index).say('talk', 'x', `answer${open.slice(8)}`)
        }
        if (net.chance(0.02)) net.lobby(1 + net.below(4)).say('talk', 'x', `question ${asked++}`)
      })
      net.heal()
      net.run(2_000)
      expectEqual(net)
      expect(net.lobby(1).lines('talk').length).toBeGreaterThan(20)
    }
  })

  it('skips a lost chat line of a removed shard, and gives the chat history to shards that join later', () => {
    const net = started(3)
    // Shard 3 writes two chat lines. Only the second arrives, because the message with the first is lost.
    for (const other of [1, 2]) net.cut(3, other)
    net.lobby(3).say('talk', 'c', 'lost')
    net.run(30)
    net.heal()
    net.lobby(3).say('talk', 'c', 'orphan')
    // Messages to shard 3 are lost, so the others cannot ask it for the first line.
    for (const other of [1, 2]) net.cut(other, 3)
    net.run(22)
    net.remove(3)
    net.heal()
    expect(net.lobby(1).lines('talk')).toEqual([])
    expect(net.lobby(1).status().waiting).toBe(1)
    net.install(membershipOf(2, [1, 2].map(lifeOf)))
    net.run(1_500)
    expect(
      net
        .lobby(2)
        .lines('talk')
        .map(({ text }) => text),
    ).toEqual(['orphan'])
    net.add(9)
    net.install(membershipOf(3, [1, 2, 9].map(lifeOf)))
    net.run(1_000)
    expect(
      net
        .lobby(9)
        .lines('talk')
        .map(({ text }) => text),
    ).toEqual(['orphan'])
    expectEqual(net)
  })

  it('drops the counters of removed shards once all members agree, and they stay dropped', () => {
    const net = started(2)
    let number = 1
    for (let index = 10; index < 20; index++) {
      net.add(index)
      net.install(membershipOf(++number, [1, 2, index].map(lifeOf)))
      net.run(300)
      net.lobby(index).ban(`by ${index}`)
      net.run(300)
      net.lobby(1).unban(`by ${index}`)
      net.run(300)
      net.remove(index)
      net.install(membershipOf(++number, [1, 2].map(lifeOf)))
      net.run(300)
    }
    expect(net.lobby(1).status().counters).toBeGreaterThan(8)
    net.run(35_000)
    for (const index of [1, 2]) expect(net.lobby(index).status().counters).toBe(1)
    expectEqual(net)
  })

  it('gives new members the chat lines of shards that were removed long ago, and keeps one counter for them', () => {
    const net = started(5, 1, { forgetAfterMs: 500 })
    for (const index of [3, 4, 5]) net.lobby(index).say('talk', 'x', `by ${index}`)
    net.run(100)
    for (const index of [1, 3, 4, 5]) net.remove(index)
    net.install(membershipOf(2, [lifeOf(2)]))
    net.run(6_000)
    for (const index of [0, 9]) net.add(index)
    net.install(membershipOf(3, [0, 2, 9].map(lifeOf)))
    net.run(2_000)
    for (const lobby of net.lobbies.values()) {
      expect(lobby.lines('talk').map(({ text }) => text)).toEqual(['by 5', 'by 3', 'by 4'])
      expect(lobby.status().counters).toBe(1)
    }
    expectEqual(net)
  })

  it('shows the same party on all shards, and the earliest member becomes the next leader', () => {
    const net = started(3)
    const { id } = net.lobby(1).parties.create('ada')
    net.run(100)
    expect(net.lobby(2).parties.join(id, 'bob')).toBe(true)
    net.run(100)
    expect(net.lobby(3).parties.join(id, 'cid')).toBe(true)
    net.run(100)
    expect(net.lobby(1).parties.party(id)).toEqual({ id, leader: 'ada', members: ['ada', 'bob', 'cid'] })
    net.lobby(2).parties.leave(id, 'ada')
    net.run(100)
    expect(net.lobby(3).parties.of('cid')).toEqual({ id, leader: 'bob', members: ['bob', 'cid'] })
    net.lobby(1).parties.disband(id)
    expect(net.lobby(1).parties.join(id, 'dan')).toBe(false)
    // At the same time a player joins on another shard. In the end, the party is disbanded on all shards.
    net.lobby(2).parties.join(id, 'eve')
    net.run(12_000)
    for (const index of [1, 2, 3]) expect(net.lobby(index).parties.of('eve')).toBeUndefined()
    expectEqual(net)
  })
})
