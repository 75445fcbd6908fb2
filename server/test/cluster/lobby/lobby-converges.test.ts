import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import type { ShardId } from '../../../src/core/shard-id.ts'
import { AWAY } from '../../../src/lobby/state/presence-table.ts'
import { expectEqual, LobbyNet, lifeOf, membershipOf, roomOf } from './lobby-net.ts'

/** The rooms that all lobbies must list in the end, and all chat lines that were written. */
class Oracle {
  readonly rooms = new Map<string, { readonly life: ShardId; readonly k: number }>()
  readonly texts = new Set<string>()
}

/** Does one random operation on the lobby of a random shard. */
function act(net: LobbyNet, oracle: Oracle, indices: readonly number[]): void {
  const index = indices[net.below(indices.length)] ?? 0
  const lobby = net.lobby(index)
  const shardId = lifeOf(index)
  const id = `${index}-${net.below(12)}`
  const choice = net.below(14)
  if (choice < 5) {
    const k = net.below(1000)
    lobby.put(roomOf(id, k, { mode: 'arena', note: 'x'.repeat(net.below(200)) }))
    oracle.rooms.set(id, { life: shardId, k })
  } else if (choice < 8) {
    lobby.remove(id)
    oracle.rooms.delete(id)
  } else if (choice === 8) {
    const text = `line ${oracle.texts.size}`
    lobby.say(`channel-${net.below(3)}`, shardId, text)
    oracle.texts.add(text)
  } else if (choice === 9) lobby.set(`key-${net.below(4)}`, net.chance(0.2) ? undefined : net.below(1000))
  else if (choice === 10) lobby.ban(`player-${net.below(5)}`)
  else if (choice === 11) lobby.unban(`player-${net.below(5)}`)
  else if (choice === 12) lobby.setPresent({ id: `${index}-p${net.below(3)}`, name: 'Ada', where: 'lobby' })
  else partyAct(net, index)
}

function partyAct(net: LobbyNet, index: number): void {
  const { parties } = net.lobby(index)
  const player = `player-${net.below(6)}`
  const party = parties.of(player)
  if (party === undefined) {
    const other = parties.of(`player-${net.below(6)}`)
    if (other === undefined) parties.create(player)
    else parties.join(other.id, player)
  } else if (net.chance(0.3)) parties.disband(party.id)
  else parties.leave(party.id, player)
}

describe('lobbies on unreliable networks', () => {
  // With five turns, each has every remainder of the seed that chooses a limit below.
  it.each(Array.from({ length: 28 }, (_, at) => 1 + at))(
    'are identical once the network has healed, and match a model that saw every operation, with seed %i',
    { tags: ['long'] },
    (seed) => {
      // Three shards are a large cluster if a push reaches only one member. They compare versions less often.
      const isLarge = seed > 16
      const net = new LobbyNet(seed, {
        pushTo: isLarge ? 1 : 16,
        maxMessageBytes: seed % 2 === 0 ? 4096 : 48 * 1024,
        maxLog: seed % 3 === 0 ? 8 : 2048,
      })
      const oracle = new Oracle()
      let members = [1, 2, 3, 4, 5].slice(0, 2 + net.below(4))
      for (const index of members) net.add(index)
      let number = 1
      net.install(membershipOf(number, members.map(lifeOf)))
      net.weather = { delayMs: 1, spreadMs: 40, loss: 0.2, duplicate: 0.1 }
      let next = 10
      for (let phase = 0; phase < 6; phase++) {
        net.run(300 + net.below(500), () => {
          if (net.chance(0.08)) act(net, oracle, members)
        })
        const event = net.below(4)
        if (event === 0) for (const a of members) for (const b of members) if (net.chance(0.3)) net.cut(a, b)
        if (event === 1) {
          net.add(next)
          members = [...members, next++]
        }
        if (event === 2 && members.length > 2) {
          const gone = members[net.below(members.length)] ?? 0
          members = members.filter((index) => index !== gone)
          net.remove(gone)
          for (const [id, { life: shardId }] of oracle.rooms) if (shardId === lifeOf(gone)) oracle.rooms.delete(id)
        }
        if (event === 1 || event === 2) net.install(membershipOf(++number, members.map(lifeOf)), 200)
        if (event === 3) net.heal()
      }
      net.heal()
      net.run(isLarge ? 20_000 : 4_000)
      expectEqual(net)
      const lobby = net.lobby(members[0] ?? 0)
      const rooms = [...lobby.rooms()].map(({ id, owner, epoch }) => `${id} ${owner} ${epoch.k}`).sort()
      expect(rooms).toEqual([...oracle.rooms].map(([id, { life: shardId, k }]) => `${id} ${shardId} ${k}`).sort())
      for (const channel of [0, 1, 2])
        for (const { text } of lobby.lines(`channel-${channel}`)) expect(oracle.texts.has(text)).toBe(true)
      expect(lobby.status().tombstones).toBe(0)
    },
  )

  it('agree on who is present, also about people who change the shard: one connection is enough', async () => {
    const step = fc.record({ shard: fc.nat(2), person: fc.nat(1), where: fc.constantFrom('lobby', AWAY, undefined) })
    await fc.assert(
      fc.property(fc.nat(), fc.array(step, { maxLength: 16 }), (seed, steps) => {
        const net = new LobbyNet(seed)
        for (const index of [1, 2, 3]) net.add(index)
        net.install(membershipOf(1, [1, 2, 3].map(lifeOf)))
        net.weather = { delayMs: 1, spreadMs: 40, loss: 0.2, duplicate: 0.1 }
        const listed = new Map<string, string>()
        for (const { shard, person, where } of steps) {
          const [lobby, id] = [net.lobby(shard + 1), `person-${person}`]
          if (where === undefined) lobby.removePresent(id)
          else lobby.setPresent({ id, name: 'Ada', where })
          if (where === undefined) listed.delete(`${id} ${shard}`)
          else listed.set(`${id} ${shard}`, where)
          net.run(net.below(60))
        }
        net.heal()
        net.run(1_500)
        const expected = new Map<string, string>()
        for (const [key, where] of listed) {
          const [id = ''] = key.split(' ')
          expected.set(id, expected.get(id) === 'lobby' ? 'lobby' : where)
        }
        for (const lobby of net.lobbies.values())
          expect(new Map([...lobby.present()].map(({ id, where }) => [id, where]))).toEqual(expected)
      }),
      { numRuns: rounds(10, 40) },
    )
  })
})
