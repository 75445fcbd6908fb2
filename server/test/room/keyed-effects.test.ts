/** Tests effects with a key, such as the saves of one player, and waiting for them. */
import { expect, it } from 'vitest'
import type { Player, Room } from '../../src/index.ts'
import type { Effect } from '../../src/room/api/side-effect-api.ts'
import { unpackNotes } from '../../src/room/backup/state-change-codec.ts'
import { later, settled } from '../later.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'
import { protectedRoom } from './backup/standby-rig.ts'

const ANN = { key: 'ann' }

/** A database that answers when the test says so. */
function database() {
  const asked: { readonly data: unknown; readonly answer: ReturnType<typeof later> }[] = []
  const save = ({ data }: Effect): Promise<void> => {
    const answer = later()
    asked.push({ data, answer })
    return answer.promise
  }
  return { asked, save, data: () => asked.map(({ data }) => data) }
}

function game(rules: object) {
  const server = new TestServer<Walkers>(walkers, { ...walkerRules, ...rules }, { roomIdleMs: 600_000 })
  server.join()
  const room = (id = 'main') => {
    const there = server.host.rooms.get(id)
    if (there === undefined) throw new Error('the room has ended')
    return there
  }
  const run = async (ms: number) => {
    for (let n = 0; n < ms; n += 100) {
      server.run(100)
      await settled()
    }
  }
  return { server, room, run }
}

it('a newer save waits for a slow older one, and replaces those that wait', async () => {
  const { asked, save, data } = database()
  const { room, run } = game({ effects: { save } })
  for (const coins of [10, 20, 30, 40]) {
    room().call(() => room().effect('save', coins, ANN))
    await run(100)
  }
  expect(data()).toEqual([10])
  asked[0]?.answer.resolve()
  await settled()
  await run(100)
  expect(data()).toEqual([10, 40])
})

it('a save that failed does not run again after a newer one', async () => {
  const { asked, save, data } = database()
  const { room, run } = game({ effects: { save } })
  room().call(() => room().effect('save', 10, ANN))
  await run(100)
  room().call(() => room().effect('save', 20, ANN))
  asked[0]?.answer.reject(new Error('no database'))
  await run(500)
  expect(data()).toEqual([10])
  await run(1000)
  asked[1]?.answer.resolve()
  await run(60_000)
  expect(data()).toEqual([10, 20])
})

it('a save that hangs counts as failed after 60 s, so that newer ones are saved', async () => {
  const { asked, save, data } = database()
  const { server, room, run } = game({ effects: { save } })
  room().call(() => room().effect('save', 10, ANN))
  await run(100)
  room().call(() => {
    room().effect('save', 20, ANN)
    room().close()
  })
  await run(59_000)
  expect(data()).toEqual([10])
  await run(3_000)
  expect(data()).toEqual([10, 20])
  asked[0]?.answer.reject(new Error('the connection was lost'))
  asked[1]?.answer.resolve()
  await run(60_000)
  expect(data()).toEqual([10, 20])
  expect(server.lines.filter(({ level }) => level === 'error').map(({ event }) => event)).toEqual(['effect-failed'])
})

it('a player who reloads the page finds what the game saved, however slow the database is', async () => {
  const store = new Map<string, number>()
  const { asked, save } = database()
  const onJoin = async (of: Room<Walkers>, player: Player<Walkers>) => {
    await of.effectsDone('ann')
    const points = store.get('ann') ?? 0
    return () => player.setAttributes({ points })
  }
  const onLeave = (of: Room<Walkers>, { attributes }: Player<Walkers>): void =>
    of.effect('save', attributes.points, ANN)
  const server = new TestServer<Walkers>(walkers, { ...walkerRules, onJoin, onLeave, effects: { save } })
  const player = () => [...(server.host.rooms.get('main')?.players.values() ?? [])][0]
  const run = async (ms: number) => {
    for (let n = 0; n < ms; n += 100) {
      server.run(100)
      await settled()
    }
  }
  const before = server.join()
  await run(300)
  expect(player()?.attributes.points).toBe(0)
  server.call(() => player()?.setAttributes({ points: 10 }))
  before.link.close({ code: 'LEFT', message: '' })
  await run(100)
  server.join()
  await run(1_500)
  expect(player()).toBeUndefined()
  store.set('ann', Number(asked[0]?.data))
  asked[0]?.answer.resolve()
  await run(200)
  expect(player()?.attributes.points).toBe(10)
})

it('effects with another name or key do not wait', async () => {
  const { save, data } = database()
  const { room, run } = game({ effects: { save, log: save } })
  room().call(() => {
    room().effect('save', 1, ANN)
    room().effect('save', 2, { key: 'bob' })
    room().effect('log', 3, ANN)
    room().effect('save', 4)
    room().effect('save', 5)
  })
  await run(100)
  expect(data()).toEqual([1, 2, 3, 4, 5])
})

it('a game may save in each tick while the database hangs', async () => {
  const { asked, save, data } = database()
  const onTick = (of: Room<Walkers>): void => of.effect('save', of.tick, ANN)
  const { server, room, run } = game({ onTick, effects: { save } })
  await run(10_000)
  expect(server.lines.filter(({ level }) => level === 'error')).toEqual([])
  expect(asked).toHaveLength(1)
  asked[0]?.answer.resolve()
  await settled()
  await run(100)
  expect(Number(data()[1])).toBeGreaterThan(room().tick - 10)
})

it('a game that saves in each tick gets its saves done, also if standbys are always some ticks behind', () => {
  const saved: unknown[] = []
  const { server, core, room, hold } = protectedRoom({ effects: { save: ({ data }) => void saved.push(data) } })
  server.join()
  hold()
  for (let n = 0; n < 60; n++) {
    room().call(() => room().effect('save', n, ANN))
    server.run(1000 / 60)
    hold(core.match.tick - 5)
  }
  expect(saved.length).toBeGreaterThan(5)
  expect(saved).toEqual([...saved].sort((a, b) => Number(a) - Number(b)))
  hold()
  expect(saved.at(-1)).toBe(59)
})

it('a newer save of another room on this server replaces an older one', async () => {
  const { asked, save, data } = database()
  const { server, room, run } = game({ effects: { save } })
  room().call(() => room().effect('save', 'old', ANN))
  await run(100)
  asked[0]?.answer.reject(new Error('no database'))
  await settled()
  server.join('other')
  room('other').call(() => room('other').effect('save', 'new', ANN))
  await run(100)
  asked.at(-1)?.answer.resolve()
  await run(60_000)
  expect(data()).toEqual(['old', 'new'])
})

it('standbys learn the key, and the shard that continues the room keeps the order', () => {
  const { server, core, room, hold } = protectedRoom({ effects: { save: () => {} } })
  server.join()
  hold(-1)
  room().call(() => room().effect('save', 10, ANN))
  server.run(20)
  expect(unpackNotes(core.backup.keyframe().session)).toContainEqual([
    'effect',
    expect.any(String),
    expect.any(Number),
    'save',
    10,
    'ann',
    ...[null, null, null],
    expect.any(Number),
  ])
})

it('a player who joins again can wait for the save of the last visit, even if that room has ended', async () => {
  const stored = new Map<string, unknown>()
  const { asked, save } = database()
  const { server, room, run } = game({ effects: { save } })
  room().call(() => {
    room().effect('save', 10, ANN)
    room().close()
  })
  await run(100)
  server.join('next')
  const loaded: unknown[] = []
  void room('next')
    .effectsDone('ann')
    .then(() => loaded.push(stored.get('ann')))
  await run(2_000)
  expect(loaded).toEqual([])
  stored.set('ann', 10)
  asked[0]?.answer.resolve()
  await settled()
  expect(loaded).toEqual([10])
  await room('next').effectsDone('ann')
})

it('a save for which there is no place replaces none', async () => {
  const { asked, save, data } = database()
  const { room, run } = game({ effects: { save, load: () => new Promise(() => {}) } })
  const large = 'x'.repeat(65_000)
  room().call(() => {
    for (let n = 0; n < 258; n++) room().effect('load', large)
    for (const coins of [10, 20, 30]) room().effect('save', coins, ANN)
  })
  expect(() => room().call(() => room().effect('save', large, ANN))).toThrow('16 MiB')
  await run(100)
  asked[0]?.answer.resolve()
  await run(100)
  expect(data()).toEqual([30])
})

it('waiting for a failed save makes it run again at once', async () => {
  const { asked, save } = database()
  const { server, room, run } = game({ effects: { save } })
  room().call(() => {
    room().effect('save', 10, ANN)
    room().close()
  })
  for (let n = 0; n < 5; n++) {
    await run(20_000)
    asked[n]?.answer.reject(new Error('no database'))
  }
  server.join('next')
  await run(1_000)
  expect(asked).toHaveLength(5)
  const done = room('next').effectsDone('ann')
  expect(asked).toHaveLength(6)
  asked[5]?.answer.resolve()
  await done
})

it('effectsDone rejects with TIMED_OUT after 8 s, and a game that ignores this does not end the process', async () => {
  const { save } = database()
  const { room, run } = game({ effects: { save } })
  room().call(() => room().effect('save', 10, ANN))
  void room().effectsDone('ann')
  const codes: unknown[] = []
  room()
    .effectsDone('ann')
    .catch(({ code }) => codes.push(code))
  await run(7_900)
  expect(codes).toEqual([])
  await run(200)
  expect(codes).toEqual(['TIMED_OUT'])
})
