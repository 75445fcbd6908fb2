import type { LobbyFilter } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { SortedRoomPage } from '../../../src/lobby/sorted-room-page.ts'
import { LOBBY_RULES } from '../../../src/lobby/state/convergence-rules.ts'
import { ShardEntries } from '../../../src/lobby/state/crdt/shard-entries.ts'
import { parseLobbyMessage } from '../../../src/lobby/state/lobby-messages.ts'
import { expectEqual, LobbyNet, lifeOf, membershipOf, roomOf } from './lobby-net.ts'

const ROOMS = rounds(20_000, 200_000)

describe('the limits of a lobby', () => {
  it('no shard keeps a trace of rooms that were created and closed', { tags: ['long'] }, () => {
    const net = new LobbyNet(1)
    for (const index of [1, 2, 3]) net.add(index)
    net.install(membershipOf(1, [1, 2, 3].map(lifeOf)))
    net.run(20)
    let max = 0
    for (let round = 0; round < 10; round++) {
      for (let i = 0; i < 2_000; i++) {
        const id = `${round}-${i}`
        net.lobby(1).put(roomOf(id))
        net.lobby(1).remove(id)
        if (i % 200 === 0) net.lobby(1).put(roomOf(`kept-${i}`, round))
      }
      if (round % 2 === 1) {
        net.run(1_200)
        max = Math.max(max, net.lobby(2).status().tombstones)
      }
    }
    net.run(2_000)
    for (const index of [1, 2, 3]) {
      const { entries, tombstones } = net.lobby(index).status()
      expect({ entries, tombstones }).toEqual({ entries: 10, tombstones: 0 })
    }
    expectEqual(net)
  })

  it('the entries of a shard do not grow with the number of rooms that were created and closed', {
    tags: ['long'],
  }, () => {
    const hash = (text: string): number => text.length
    const author = new ShardEntries(lifeOf(1), hash, LOBBY_RULES)
    const replica = new ShardEntries(lifeOf(1), hash, LOBBY_RULES)
    for (let room = 1; room <= ROOMS; room++) {
      author.write(`r/${room}`, 1)
      author.write(`r/${room}`, null)
      if (room % 10_000 !== 0) continue
      for (let chunk = author.chunk(replica, 40_000); chunk !== undefined; chunk = author.chunk(replica, 40_000))
        replica.follow(chunk.chunk)
      for (const map of [author, replica]) {
        map.collect(replica.version)
        expect([map.size, map.tombstones]).toEqual([0, 0])
      }
    }
    expect(replica.version).toBe(2 * ROOMS)
  })

  it('no message exceeds 48 kB, and a new shard receives a large lobby with a full chat in parts', {
    tags: ['long'],
  }, () => {
    const net = new LobbyNet(2)
    for (const index of [1, 2]) net.add(index)
    net.install(membershipOf(1, [1, 2].map(lifeOf)))
    for (let i = 0; i < 2_000; i++) net.lobby(1).put(roomOf(`room-${i}`, i, { note: 'é'.repeat(80) }))
    for (let i = 0; i < 600; i++) net.lobby(2).say(`channel-${i % 5}`, 'ada', 'ß'.repeat(300))
    net.run(3_000)
    net.add(3)
    net.install(membershipOf(2, [1, 2, 3].map(lifeOf)))
    net.run(3_000)
    expect([...net.lobby(3).rooms()]).toHaveLength(2_000)
    expect(net.lobby(3).lines('channel-0')).toHaveLength(120)
    expectEqual(net)
    expect(net.largest).toBeLessThan(48 * 1024)
  })

  it('refuses malformed and malicious messages', () => {
    const digest = { type: 'digest', view: { generation: 1, number: 1 }, asks: 'both', maps: [], held: [], root: '' }
    expect(parseLobbyMessage(digest)).toBeDefined()
    const entry = { key: 'r/a', sequence: 3, value: 1 }
    const chunk = { life: lifeOf(1), from: 0, upTo: 5, target: 5, asOf: 5, reset: false, entries: [entry] }
    const delta = (change: object) => ({ type: 'delta', maps: [{ ...chunk, ...change }], operations: [], goal: 'end' })
    expect(parseLobbyMessage(delta({}))).toBeDefined()
    const whole = { type: 'whole', view: digest.view, id: 1, part: 0, parts: 1, vector: [], entries: [], lines: [] }
    expect(parseLobbyMessage(whole)).toEqual(whole)
    for (const bad of [
      undefined,
      'digest',
      { ...digest, asks: 'all' },
      { ...digest, view: {} },
      { ...digest, maps: [{ life: 'x', version: 1, asOf: 1, root: '' }] },
      { ...whole, part: 1 },
      { ...whole, entries: [{ store: 'rooms' }] },
      delta({ from: 6 }),
      delta({ target: 4 }),
      delta({ upTo: 2 }),
      delta({ entries: [entry, entry] }),
      delta({ entries: [{ ...entry, value: Number.NaN }] }),
      delta({ entries: [{ ...entry, value: [[[[[[[1]]]]]]] }] }),
      delta({ life: 'FFFF' }),
      { type: 'mend', version: 1, leaves: [1] },
    ])
      expect(parseLobbyMessage(bad), JSON.stringify(bad)).toBeUndefined()
  })
})

describe('the list of rooms', () => {
  it('filters, sorts and counts rooms, and reports which have changed since a version', () => {
    const net = new LobbyNet(3)
    const lobby = net.add(1)
    net.install(membershipOf(1, [lifeOf(1)]))
    net.run(1)
    for (let i = 0; i < 20; i++)
      lobby.put(roomOf(`room-${i}`, i, { mode: i % 2 === 0 ? 'duel' : 'team', code: `AB${i}` }))
    const version = lobby.version
    const listRooms = (filter: LobbyFilter) => {
      const best = new SortedRoomPage(filter)
      best.readAll(lobby.rooms(), () => true)
      return best.shown
    }
    const found = listRooms({
      attributes: { mode: 'duel' },
      freeSeats: 3,
      sort: 'most-players',
      limit: 3,
    })
    expect(found.map(({ id, players }) => [id, players])).toEqual([
      ['room-12', 4],
      ['room-4', 4],
      ['room-10', 2],
    ])
    expect(listRooms({ prefixes: { code: 'ab19' } }).map(({ id }) => id)).toEqual(['room-19'])
    expect(listRooms({ attributes: { constructor: 'x' } })).toEqual([])
    expect(lobby.countOf()).toEqual({ rooms: 20, players: 62 })
    lobby.remove('room-3')
    lobby.put(roomOf('room-4', 99))
    expect(lobby.changedSince(version)).toEqual(['room-3', 'room-4'])
    expect(lobby.changedSince(lobby.version)).toEqual([])
    expect(lobby.changedSince(lobby.version + 1)).toBeUndefined()
    const odd = { ['__proto__']: 'x', constructor: 'y' }
    lobby.put(roomOf('room-odd', 1, odd))
    expect(listRooms({ attributes: odd }).map(({ attributes }) => JSON.stringify(attributes))).toEqual([
      JSON.stringify(odd),
    ])
  })

  it('takes little traffic for 1,000 changes a second among 10,000 rooms', { tags: ['long'] }, () => {
    const net = new LobbyNet(4)
    const indices = Array.from({ length: 5 }, (_, index) => index + 1)
    for (const index of indices) net.add(index)
    net.install(membershipOf(1, indices.map(lifeOf)))
    for (const index of indices) for (let i = 0; i < 2_000; i++) net.lobby(index).put(roomOf(`${index}-${i}`))
    net.run(2_000)
    expect([...net.lobby(1).rooms()]).toHaveLength(10_000)
    const { bytes } = net
    let k = 0
    net.run(1_000, () => net.lobby(1 + (net.nowMs % 5)).put(roomOf(`${1 + (net.nowMs % 5)}-${net.below(2_000)}`, ++k)))
    // The bytes that one shard sends per second on average, as JSON.
    expect((net.bytes - bytes) / 5).toBeLessThan(600_000)
    net.run(500)
    for (const index of indices) expect(net.lobby(index).root).toBe(net.lobby(1).root)
  })
})
