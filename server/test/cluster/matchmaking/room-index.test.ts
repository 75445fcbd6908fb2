import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { type MatchCriteria, suitability } from '../../../src/lobby/matchmaking/criteria.ts'
import { RoomIndex } from '../../../src/lobby/matchmaking/room-index.ts'
import type { ListedRoom } from '../../../src/lobby/state/lobby-api.ts'
import { party } from './match-rig.ts'

const EMPTY = { owner: 'new', url: '', epoch: { generation: 1, view: 1, k: 1 }, state: 'open', players: 0 } as const
const ANYONE: MatchCriteria = { players: party(1), attributes: {}, skill: undefined, skillRange: 300 }
const ID = fc.nat(25).map((n) => `room-${n}`)
const SKILL = fc.nat(6).map((n) => 100 * n)
const WANTED = { mode: fc.constantFrom('duel', 1, '1'), region: fc.constantFrom('eu', 'us') }
const ROOM: fc.Arbitrary<ListedRoom> = fc
  .record({
    id: ID,
    owner: fc.constantFrom('new', 'new', 'old'),
    state: fc.constantFrom('open', 'open', 'open', 'closed'),
    players: fc.nat(2),
    maxPlayers: fc.constantFrom(2, 4),
    attributes: fc.record(
      { ...WANTED, skill: SKILL, private: fc.constantFrom(false, false, true) },
      { requiredKeys: [] },
    ),
  })
  .map((room) => ({ ...EMPTY, ...room }))
const SEEKER: fc.Arbitrary<MatchCriteria> = fc.record({
  players: fc.constantFrom(party(1), party(2)),
  attributes: fc.oneof(fc.constant({}), fc.record(WANTED, { requiredKeys: [] })),
  skill: fc.option(fc.oneof(SKILL, fc.constant(250)), { nil: undefined }),
  skillRange: fc.constantFrom(0, 300),
  version: fc.constantFrom('new', undefined),
})

/** The documented choice, by reading every room. */
function bestOf(rooms: Iterable<ListedRoom>, seeker: MatchCriteria, except: readonly string[]): string | undefined {
  const score = (room: ListedRoom) => suitability(room, seeker) ?? -1
  return [...rooms]
    .filter((room) => room.state === 'open' && room.attributes.private !== true && !except.includes(room.id))
    .filter((room) => room.maxPlayers - room.players >= seeker.players.length && score(room) >= 0)
    .filter((room) => (seeker.version ?? room.owner) === room.owner)
    .filter((room) => Object.entries(seeker.attributes).every(([name, value]) => room.attributes[name] === value))
    .sort((a, b) => score(b) - score(a) || (a.id < b.id ? -1 : 1))[0]?.id
}

it('the index chooses the same room as a search of all rooms, after any changes, and while it is being built', {
  tags: ['long'],
}, async () => {
  const step = fc.tuple(fc.array(ROOM, { maxLength: 20 }), ID, SEEKER, fc.array(ID, { maxLength: 6 }))
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8, maxLength: 12 }), (steps) => {
      const indexes = [new RoomIndex((shard) => shard), new RoomIndex((shard) => shard, 2)]
      const rooms = new Map<string, ListedRoom>()
      for (const [changed, gone, seeker, except] of steps) {
        for (const room of changed) {
          for (const index of indexes) index.put(room)
          rooms.set(room.id, room)
        }
        rooms.delete(gone)
        for (const index of indexes) {
          index.remove(gone)
          expect(index.best(seeker, except)?.id).toBe(bestOf(rooms.values(), seeker, except))
        }
      }
    }),
  )
})

it.each([
  ['nothing', {}],
  ['a skill', { skill: 1_234 }],
  ['two common attributes that no room has together', { attributes: { mode: 0, region: 1 } }],
  ['a party that fits nowhere', { players: party(11) }],
])('a search for %s looks at few more rooms among 4,000 than among 100', { tags: ['long'] }, (_name, wish) => {
  const looksAmong = (count: number): number => {
    const index = new RoomIndex(() => undefined)
    const seen = new Set<number>()
    for (let n = 0; n < count; n++) {
      const attributes = { mode: n % 2, region: n % 2, skill: (n * 7_919) % 3_000 }
      index.put({
        ...{ ...EMPTY, id: `room-${n}`, players: n % 10, maxPlayers: 10 },
        get attributes() {
          seen.add(n)
          return attributes
        },
      })
    }
    for (let step = 0; step < 10; step++) index.best({ ...ANYONE, ...wish }, [])
    seen.clear()
    index.best({ ...ANYONE, ...wish }, [])
    return seen.size
  }
  expect(looksAmong(4_000)).toBeLessThanOrEqual(3 * looksAmong(100))
})

it('a room is skipped once its shard turns out to run another version', () => {
  const versions = new Map<string, string>()
  const index = new RoomIndex((shard) => versions.get(shard))
  index.put({ ...EMPTY, id: 'den', maxPlayers: 2, attributes: {} })
  expect(index.best({ ...ANYONE, version: 'one' }, [])?.id).toBe('den')
  versions.set(EMPTY.owner, 'two')
  expect(index.best({ ...ANYONE, version: 'one' }, [])).toBeUndefined()
})
