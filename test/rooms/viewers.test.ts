/** What players see with extents and several centres, and who gets a message to the viewers of an entity. */
import { defineGame, fixed, int, type RulesRoomOf, text } from 'tickmesh'
import type { Interest, Rules } from 'tickmesh/server'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

const place = fixed(0, 5000, 1 / 16)
const game = defineGame({
  id: 'castle',
  input: {},
  messages: { toClient: { said: { line: text(40) } } },
  entities: {
    hero: { max: 8, fields: { x: place, y: place } },
    rat: { max: 2, fields: { x: place, y: place } },
    wall: { max: 4, fields: { x: place, y: place, length: int(0, 5000) } },
    rope: { max: 4, fields: { from: place, to: place } },
  },
})
type Castle = NonNullable<typeof game.shape>
type Room = RulesRoomOf<typeof game>

const RADII = { radius: 100, leaveRadius: 120 }
const NEAR: Interest<Castle> = {
  grid: { ...RADII, around: ['hero'] },
  extents: {
    wall: { width: 'length', height: 20 },
    rope(rope, box) {
      box.add(rope.from, 0)
      box.add(rope.to, 0, 10)
    },
  },
}

/** The hero of seat n stands at x = 1,000 n. `act` runs a function in the next tick, and waits for its effects. */
async function castle(interest: Interest<Castle> | undefined, more: Rules<Castle> = {}) {
  const due: ((room: Room) => void)[] = []
  const match = testMatch(game, {
    ...(interest && { interest }),
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 1000 * seat }),
    onTick: (room) => due.shift()?.(room),
    ...more,
  })
  const [ann, bob] = [await match.join(), await match.join()]
  const act = (run: (room: Room) => unknown) => {
    due.push(run)
    return match.run(400)
  }
  const heard = () => [ann, bob].map((player) => player.messages('said').map(({ line }) => line))
  return { match, ann, bob, act, heard }
}

const say = (room: Room, entity: Parameters<Room['despawn']>[0], line: string) =>
  room.sendToViewers(entity, 'said', { line })

describe('an entity with an extent', () => {
  it('is seen once a part of its box is within the radius, and until all of it is beyond leaveRadius', {
    tags: ['long'],
  }, async () => {
    const { ann, act } = await castle(NEAR)
    await act((room) => room.spawn('wall', { x: 3000 }))
    const seen: number[] = []
    for (const gap of [110, 100, 119, 121, 110, 0]) {
      await act((room) => Object.assign(room.world.wall.at(0), { length: 2 * (2000 - gap) }))
      seen.push(ann.state('wall').length)
    }
    expect(seen).toEqual([0, 1, 1, 0, 0, 1])
  })

  it('needs no position if a function gives its box', async () => {
    const { ann, bob, act, heard } = await castle(NEAR)
    await act((room) => say(room, room.spawn('rope', { from: 0, to: 890 }), 'short'))
    expect([ann.state('rope').length, bob.state('rope').length]).toEqual([1, 0])
    await act((room) => say(room, Object.assign(room.world.rope.at(0), { to: 4000 }), 'long'))
    expect([ann.state('rope').length, bob.state('rope').length]).toEqual([1, 1])
    expect(heard()).toEqual([['short', 'long'], ['long']])
  })

  it.each([
    [{ tower: () => {} }, 'rules.interest.extents names "tower"'],
    [{ wall: { width: 'size', height: 1 } }, 'rules.interest.extents.wall.width is "size"'],
    [{ wall: { width: 1, height: -1 } }, 'rules.interest.extents.wall.height is -1'],
    [{ rope: { width: 1, height: 1 } }, 'rope has no position'],
    [{ rope: async () => {} }, 'rules.interest.extents.rope is async'],
  ])('is refused if it is declared as %o', (extents, problem) => {
    expect(() => testMatch(game, { interest: { ...NEAR, extents: extents as never } })).toThrow(problem)
  })
})

describe('several centres', () => {
  it('each show what is within their own radius, and keep it a little longer', async () => {
    const { ann, act, heard } = await castle({
      ...NEAR,
      grid: RADII,
      center: (room, viewer) => [
        viewer && room.world.hero.ownedBy(viewer.seat),
        viewer?.seat === 1 ? { x: 4000, y: 0, viewRadius: 500 } : undefined,
      ],
    })
    await act((room) => [room.spawn('rat'), room.spawn('rat', { x: 1050 })])
    const seen: number[] = []
    for (const gap of [550, 500, 590, 610]) {
      await act((room) => {
        for (const rat of room.world.rat) if (rat.x !== 1050) say(room, Object.assign(rat, { x: 4000 + gap }), `${gap}`)
      })
      seen.push(ann.state('rat').length)
    }
    expect(seen).toEqual([1, 2, 2, 1])
    expect(heard()).toEqual([['500', '590'], []])
  })

  it.each([
    [Array.from({ length: 65_536 }, () => ({ x: 0, y: 0 })), 'returned 65536 points, but only the first 65535 count'],
    [[{ x: 0, y: 0, viewRadius: Number.NaN }], 'viewRadius is NaN'],
  ])('that cannot be used are named once in the log', async (centres, problem) => {
    const lines: string[] = []
    const rules = { interest: { ...NEAR, grid: RADII, center: () => centres } }
    const lab = new Lab({ game, rules, seed: 1, log: ({ event, message }) => void lines.push(`${event} ${message}`) })
    await lab.join({ path: { rttMs: 20, jitterMs: 0 }, sample: () => ({}) })
    await lab.run(300)
    expect(lines.filter((line) => line.startsWith('center-ignored'))).toEqual([expect.stringContaining(problem)])
  })
})

describe('room.sendToViewers', () => {
  it('follows an entity that was just spawned, moved or despawned', async () => {
    const { act, heard } = await castle(NEAR)
    await act((room) => say(room, room.spawn('rat', { x: 1050 }), 'spawned'))
    await act((room) => say(room, Object.assign(room.world.rat.at(0), { x: 2050 }), 'moved'))
    await act((room) => {
      const [rat, hero] = [room.world.rat.at(0), room.world.hero.ownedBy(2) ?? expect.fail()]
      room.despawn(rat)
      room.despawn(hero)
      say(room, rat, 'despawned')
    })
    expect(heard()).toEqual([['spawned'], ['moved', 'despawned']])
  })

  it('reaches the owner, obeys `visible` and `always`, and keeps its place among other messages', async () => {
    const { act, heard } = await castle({ visible: () => false, always: ['wall'] })
    await act((room) => {
      say(room, room.world.hero.ownedBy(1) ?? expect.fail(), 'own')
      room.broadcast('said', { line: 'all' })
      say(room, room.spawn('rat', { x: 1000 }), 'hidden')
      say(room, room.spawn('wall'), 'always')
    })
    expect(heard()).toEqual([
      ['own', 'all', 'always'],
      ['all', 'always'],
    ])
  })

  it('reaches a player in its onJoin, and keeps for an absent player only what happened near it', async () => {
    const { match, ann, act, heard } = await castle(NEAR, {
      onJoin(room, { seat }) {
        room.spawn('hero', { owner: seat, x: 1000 * seat })
        say(room, room.world.rat.count > 0 ? room.world.rat.at(0) : room.spawn('rat', { x: 2000 }), `joined ${seat}`)
      },
    })
    await match.run(1500)
    ann.disconnect()
    await match.until(() => match.room.players.get(1)?.connected === false)
    await act((room) => [say(room, room.world.rat.at(0), 'far'), say(room, room.spawn('rat', { x: 990 }), 'near')])
    await ann.reconnect()
    await match.run(400)
    expect(heard()).toEqual([['near'], ['joined 2', 'far']])
  })

  it("does not count what the seat's previous player saw", async () => {
    const { match, ann, act } = await castle(NEAR, {
      onJoin(room, { seat }) {
        room.spawn('hero', { owner: seat, x: 1000 * seat })
        for (const rat of room.world.rat) say(room, rat, 'at the edge')
      },
    })
    await act((room) => room.spawn('rat', { x: 1000 }))
    await act((room) => Object.assign(room.world.rat.at(0), { x: 1110 }))
    await ann.leave()
    const next = await match.join()
    expect([next.seat, next.messages('said')]).toEqual([1, []])
  })

  it('reaches all players without interest', async () => {
    const { act, heard } = await castle(undefined)
    await act((room) => {
      for (const line of ['one', 'two']) say(room, room.spawn('rat', { x: 5000 }), line)
    })
    await act(() => {})
    expect(heard()).toEqual([
      ['one', 'two'],
      ['one', 'two'],
    ])
  })

  it('refuses what is no entity of this tick', async () => {
    const { match, act } = await castle(NEAR)
    const rat = match.room.call(() => match.room.spawn('rat'))
    await act((room) => room.despawn(rat))
    for (const wrong of [rat, undefined as never])
      expect(() => match.room.call(() => say(match.room, wrong, 'late'))).toThrow(
        'needs an entity of this room and this tick',
      )
  })
})
