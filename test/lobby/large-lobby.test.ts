/** What it costs to serve a lobby with many rooms and people, and that its lists are right all the same. */
import { type LobbyFilter, SeededRandom } from '@tickmesh/shared'
import { describe, expect, it, vi } from 'vitest'
import { LOBBY_LIMITS } from '../../server/src/lobby/state/convergence-rules.ts'
import { lifeOf, roomOf } from '../../server/test/cluster/lobby/lobby-net.ts'
import { LobbyShards, Tab } from './lobby-shards.ts'

function withRooms(count: number) {
  const rig = new LobbyShards(1)
  const lobby = rig.shards[0]?.lobby ?? expect.unreachable()
  const random = new SeededRandom(1)
  const put = (n: number, players = random.int(0, 8)) =>
    lobby.put({ ...roomOf(`room-${n}`, 0, { mode: n % 2 }), players, state: players === 8 ? 'full' : 'open' })
  for (let n = 0; n < count; n++) put(n)
  return { rig, lobby, random, put }
}

const idsOf = (items: readonly { readonly id: string }[]) => items.map(({ id }) => id)

describe('a list of rooms', () => {
  it('shows the first rooms of its filter after any changes, also when most rooms have gone', {
    tags: ['long'],
  }, async () => {
    const { rig, lobby, random, put } = withRooms(900)
    const filters: LobbyFilter[] = [
      {},
      { openFirst: true, limit: 20 },
      { attributes: { mode: 1 }, sort: 'fewest-players' },
      { freeSeats: 2, sort: 'id' },
    ]
    const halls = []
    for (const filter of filters) halls.push(await rig.open(new Tab(), [0], { filter }))
    for (let round = 0; round < 12; round++) {
      for (let n = 0; n < 100; n++) put(random.int(0, 899))
      for (const { id } of halls[round % 2 === 0 ? 0 : 3]?.rooms ?? []) lobby.remove(id)
      await rig.run(240)
      const byId = [...lobby.rooms()].sort((a, b) => (a.id < b.id ? -1 : 1))
      const fullest = byId.toSorted((a, b) => b.players - a.players)
      const expected = [
        fullest.slice(0, 100),
        fullest.filter(({ players }) => players < 8).slice(0, 20),
        byId
          .filter(({ attributes }) => attributes.mode === 1)
          .sort((a, b) => a.players - b.players)
          .slice(0, 100),
        byId.filter(({ players }) => players <= 6).slice(0, 100),
      ]
      expect(halls.map(({ rooms }) => rooms.map(({ id, players }) => `${id} ${players}`))).toEqual(
        expected.map((rooms) => rooms.map(({ id, players }) => `${id} ${players}`)),
      )
      expect(halls[0]?.counts).toEqual({
        rooms: byId.length,
        players: byId.reduce((sum, room) => sum + room.players, 0),
      })
    }
  })

  it('reads one room for one change, and none for a client who comes after another has left', async () => {
    const { rig, lobby, put } = withRooms(2_000)
    for (const mode of [0, 1]) await rig.open(new Tab(), [0], { filter: { attributes: { mode } } })
    ;(await rig.open(new Tab(), [0])).close()
    await rig.run(100)
    const [all, one] = [vi.spyOn(lobby, 'rooms'), vi.spyOn(lobby, 'room')]
    lobby.remove('room-1')
    await rig.run(400)
    // Once for all lists, and once for the matchmaker.
    expect(one.mock.calls.length).toBeLessThanOrEqual(2)
    put(0, 9)
    expect((await rig.open(new Tab(), [0])).rooms[0]?.id).toBe('room-0')
    expect(all).not.toHaveBeenCalled()
  })

  it('gets its turn if more lists must read all rooms again than one update allows', async () => {
    const { rig, lobby } = withRooms(10)
    const halls = []
    for (const limit of [1, 2, 3]) halls.push(await rig.open(new Tab(), [0], { filter: { sort: 'id', limit } }))
    vi.spyOn(lobby, 'countOf').mockReturnValue({ rooms: 20_000, players: 0 })
    vi.spyOn(lobby, 'changedSince').mockReturnValue(undefined)
    lobby.remove('room-0')
    await rig.run(1_000)
    expect(halls.map(({ rooms }) => rooms[0]?.id)).toEqual(['room-1', 'room-1', 'room-1'])
  })
})

describe('a client of a large lobby', () => {
  it('gets less than 2 kB a second however much changes, and ends with the same lists as a new client', {
    tags: ['long'],
  }, async () => {
    const { rig, lobby, random, put } = withRooms(1_200)
    const tab = new Tab()
    const filter = { limit: 30 }
    const first = await rig.open(tab, [0], { filter })
    const halls = [first]
    tab.bytes = 0
    for (let step = 0; step < 100; step++) {
      for (let n = 0; n < 20; n++) put(random.int(0, 1_199))
      for (let n = 0; n < 10; n++) put(random.int(0, 29), random.int(9, 99))
      lobby.setPresent({ id: `person-${step}`, name: 'A name of the greatest length...', where: 'lobby' })
      lobby.setPresent({ id: `friend-${step}`, name: 'A name of the greatest length...', where: 'lobby' })
      for (const kind of ['person', 'friend']) lobby.removePresent(`${kind}-${step - 8}`)
      // These get their first lists between two updates.
      if (step % 30 === 7) halls.push(await rig.open(new Tab(), [0], { filter }))
      await rig.run(200)
    }
    expect(tab.bytes / 20).toBeLessThan(2_000)
    const fresh = await rig.open(new Tab(), [0], { filter })
    await rig.run(6_000)
    for (const { rooms, counts, present } of halls)
      expect([rooms, counts, idsOf(present).sort()]).toEqual([fresh.rooms, fresh.counts, idsOf(fresh.present).sort()])
  })

  it('gets no update that is much larger than its list, however many lists new clients have got meanwhile', {
    tags: ['long'],
  }, async () => {
    const { rig, lobby, put } = withRooms(1_200)
    const tab = new Tab()
    const options = { filter: { limit: 30 }, lists: ['rooms'] } as const
    const hall = await rig.open(tab, [0], options)
    const listBytes = tab.bytes
    let largest = 0
    for (let step = 0; step < 80; step++) {
      tab.bytes = 0
      for (let n = 0; n < 30; n++) {
        lobby.remove(`room-${2_000 + (step - 1) * 30 + n}`)
        put(2_000 + step * 30 + n, 9)
      }
      ;(await rig.open(new Tab(), [0], options)).close()
      largest = Math.max(largest, tab.bytes)
    }
    expect(largest).toBeLessThan(1.5 * listBytes)
    await rig.run(4_000)
    expect(hall.rooms).toEqual((await rig.open(new Tab(), [0], options)).rooms)
  })

  it('sees a crowd of people arrive little by little, and sees at once who leaves', async () => {
    const { rig, lobby } = withRooms(1_000)
    const hall = await rig.open(new Tab(), [0])
    for (let n = 0; n < 150; n++) lobby.setPresent({ id: `person-${n}`, name: 'Ada', where: 'lobby' })
    await rig.run(500)
    expect(idsOf(hall.present)).toContain('person-0')
    lobby.removePresent('person-0')
    await rig.run(1_200)
    expect(idsOf(hall.present)).not.toContain('person-0')
    await rig.run(30_000)
    expect(hall.present).toHaveLength(150)
  })

  it('gets only the lists that it names, and all of them by default', async () => {
    const { rig, put } = withRooms(3)
    const silent = new Tab()
    const halls = [await rig.open(silent, [0], { lists: [] })]
    for (const list of ['rooms', 'counts', 'present'] as const)
      halls.push(await rig.open(new Tab(), [0], { lists: [list] }))
    const usual = await rig.open(new Tab(), [0])
    expect([usual.rooms.length, usual.present.length]).toEqual([3, 5])
    for (const hall of halls) hall.setFilter({ sort: 'id' })
    await rig.run(100)
    silent.bytes = 0
    put(3)
    await rig.run(1_500)
    const seen = halls.map(({ rooms, counts, present }) => `${rooms.length} ${counts.rooms} ${present.length}`)
    expect([seen, silent.bytes]).toEqual([['0 3 0', '4 4 0', '0 4 0', '0 3 5'], 0])
  })

  it('is told of a list that does not exist', async () => {
    for (const lists of [['people'], 'rooms', null])
      await expect(new LobbyShards(1).open(new Tab(), [0], { lists } as object)).rejects.toThrow(
        'rooms, counts, present',
      )
  })

  it('gets changes of the people at most once a second', async () => {
    const { rig, lobby } = withRooms(0)
    const hall = await rig.open(new Tab(), [0])
    const heard = vi.fn()
    hall.onPresent(heard)
    for (let n = 0; n < 30; n++) {
      lobby.setPresent({ id: `person-${n}`, name: 'Ada', where: 'lobby' })
      await rig.run(100)
    }
    expect(heard).toHaveBeenCalledTimes(3)
  })
})

it('a party in a large cluster sees its members, and its match concerns only their shards', async () => {
  const rig = new LobbyShards(6, [], undefined, { ...LOBBY_LIMITS, pushTo: 2 })
  const [ada, bo] = [await rig.open(new Tab(), [1], { name: 'Ada' }), await rig.open(new Tab(), [2], { name: 'Bo' })]
  await rig.get(bo.joinParty((await rig.get(ada.createParty())).code))
  await rig.run(400)
  const members = [
    { id: ada.you, name: 'Ada' },
    { id: bo.you, name: 'Bo' },
  ]
  expect([ada.party?.members, bo.party?.members]).toEqual([members, members])
  const asks = vi.spyOn(rig.shards[1]?.services.calls ?? expect.unreachable(), 'ask')
  const called = vi.fn()
  bo.onCalled(called)
  const { room } = await rig.get(ada.quickMatch())
  await rig.run(100)
  expect(called.mock.calls).toMatchObject([[{ room }]])
  expect(new Set(asks.mock.calls.map(([to]) => to))).toEqual(new Set([0, 2].map(lifeOf)))
})
