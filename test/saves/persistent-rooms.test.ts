import { readFileSync } from 'node:fs'
import type { Link } from '@tickmesh/shared/internal'
import { openJournal, Replay } from 'tickmesh'
import { Lab, type LabOptions } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { readWorld } from '../../server/src/features/worlds/stored-world.ts'
import type { LogLine } from '../../server/src/log/log-line.ts'
import { skipTicks } from '../../server/src/room/match/skip-ticks.ts'
import type { Content, Store } from '../../server/src/store/store-api.ts'
import { failTick } from '../../server/test/room/fail-tick.ts'
import { coinsIn, drop, GoldAuditor, type TownRoom, type TownRules, town, townGame, townRules } from './town.ts'

type Options = Partial<Omit<LabOptions<never>, 'game' | 'rules'>> & { game?: typeof town; rules?: TownRules }

function start(more: TownRules = {}, options: Options = {}, watch = new GoldAuditor()) {
  const lines: LogLine[] = []
  const log = (line: LogLine) => void lines.push(line)
  const rules = { ...townRules, ...more }
  const lab = new Lab({ seed: 1, game: town, rules, log, roomIdleMs: 300, tapDatabase: watch.tap, ...options })
  const next = (nextRules = more, nextOptions: Options = {}) =>
    start(nextRules, { seed: 2, database: lab.database, ...nextOptions }, watch)
  return {
    lab,
    watch,
    next,
    events: () => lines.map(({ event }) => event),
    join: (given: object = {}) => lab.join({ auth: 'ann', path: { rttMs: 20 }, displayHz: 0, ...given }),
    room() {
      const room = lab.host.rooms.get('main')
      if (room === undefined) throw new Error('the room sleeps')
      return room
    },
    async restart(...given: Parameters<typeof next>) {
      lab.host.close()
      await lab.run(1_100)
      return next(...given)
    },
  }
}

async function withCoin(more: TownRules = {}, options: Options = {}) {
  const server = start(more, options)
  const page = await server.join()
  drop(server.room(), 3)
  return { ...server, page }
}

it('an empty room sleeps, and wakes with all that it had', async () => {
  const calls: unknown[] = []
  const first = await withCoin(
    { timers: { bell: (_, data) => calls.push(data) }, onRestore: () => calls.push('onRestore') },
    { roomOptions: { mode: 'calm' } },
  )
  const before = first.room()
  before.call(() => {
    before.spawn('coin', { worth: 0, marks: [4, 5] })
    before.world.ground.set(33, 7, 6)
    before.setAttributes({ mayor: 'ann' })
    before.setSeats(2)
    before.schedule('bell', 1_500, 'ding')
  })
  void first.page.leave()
  await first.lab.run(3_000)
  expect([first.lab.host.rooms.size, calls]).toEqual([0, []])

  const { lab, join, room } = first.next()
  const page = await join({ sample: () => ({ move: 1 }) })
  expect(room().tick).toBeGreaterThan(before.tick)
  await lab.run(1_300)
  expect([calls, room().seats, room().options]).toEqual([['onRestore', 'ding'], 2, { mode: 'calm' }])
  expect([page.level, page.attributes, page.debug.server.ground.get(33, 7)]).toEqual([
    { name: 'square' },
    { mayor: 'ann' },
    6,
  ])
  expect([...page.debug.server.coin].map(({ worth, marks }) => [worth, ...marks])).toEqual([[3], [0, 4, 5]])
  expect([...room().world.walker].map(({ x }) => x > 100)).toEqual([true])
})

it('a world lasts without characters, and other rooms do not', async () => {
  const { character: _, ...rules } = townRules
  const first = start({}, { rules })
  for (const room of ['main', 'other']) {
    await first.join({ room })
    const joined = first.lab.host.rooms.get(room)
    joined?.call(() => joined.spawn('coin', { worth: 2 }))
  }
  const { lab, join } = await first.restart({}, { rules })
  for (const room of ['main', 'other']) await join({ room })
  expect([...lab.host.rooms.values()].map(coinsIn)).toEqual([[2], []])
})

it.each([false, true])('after a crash, world and gold go back together (keepEntities: %s)', async (keepEntities) => {
  const first = await withCoin({ keepEntities })
  const saved = first.room().save()
  await first.lab.run(100)
  await saved
  drop(first.room(), 2)
  await first.lab.run(100)
  const { join, room, watch } = first.next()
  await join()
  expect([coinsIn(room()), watch.gold, watch.totals]).toEqual([[3], 7, [10]])
  expect([...room().world.walker].map(({ owner }) => owner)).toEqual(keepEntities ? [0, 1] : [1])
})

it('the last save has what onLeave does when the server stops', async () => {
  const { join, room, watch } = await (await withCoin({ onLeave: (room) => drop(room, 1) })).restart()
  await join()
  expect([coinsIn(room()), watch.gold, watch.totals]).toEqual([[3, 1], 6, [10]])
})

it('a room that fails writes nothing more, and frees its rows at once', async () => {
  let saved: Promise<void> | undefined
  const fail = () => {
    room().spawn('coin', { worth: 5 })
    saved = room().save()
    failTick('before the gold was taken')
  }
  const { lab, join, room, watch } = await withCoin({ timers: { fail } })
  void room().save()
  await lab.run(100)
  room().call(() => room().schedule('fail', 1))
  await lab.run(100)
  await expect(saved).rejects.toThrow('cannot be confirmed')
  await join()
  expect([coinsIn(room()), watch.totals]).toEqual([[3], [10]])
})

it('a still room rests, and its world is written once for a change', async () => {
  const { lab, join, room, watch } = start()
  await join()
  await lab.run(11_000)
  watch.worldWrites = 0
  void room().save()
  await lab.run(11_000)
  expect([watch.worldWrites, room().stats.isResting]).toEqual([0, true])
  room().call(() => room().world.ground.set(1, 1, 1))
  await lab.run(3_000)
  expect([watch.worldWrites, room().stats.isResting]).toEqual([0, true])
  await lab.run(7_100)
  expect(watch.worldWrites).toBe(1)
})

it('a world that never stands still sleeps too, but not while the database is away', async () => {
  const { lab, page, watch } = await withCoin({ onTick: (room) => room.world.ground.set(0, 0, room.tick % 9) })
  watch.loses = 'requests'
  void page.leave()
  await lab.run(2_000)
  expect(lab.host.rooms.size).toBe(1)
  watch.loses = 'nothing'
  await lab.run(2_500)
  expect([lab.host.rooms.size, watch.gold, watch.totals]).toEqual([0, 7, [10]])
})

it('a player who leaves right after a save is in the next room within 200 ms', async () => {
  const { lab, page, join, room } = await withCoin()
  void room().save()
  await lab.run(20)
  const fromMs = lab.scheduler.now()
  void page.leave()
  await join({ room: 'other' })
  expect(lab.scheduler.now() - fromMs).toBeLessThan(200)
})

it('a second server that wants the world is refused, and the room goes on', async () => {
  const first = await withCoin()
  const second = start({}, { tapDatabase: () => first.lab.database })
  await expect(second.join({ auth: 'bob' })).rejects.toThrow('another room still has')
  await first.lab.run(2_500)
  expect([coinsIn(first.room()), first.room().players.size]).toEqual([[3], 1])
})

it('the outbox delivers the unfinished effects of a world once, and repeated ticks give new ids', async () => {
  const ids: string[] = []
  const first = await withCoin({
    onDispose: (room) => ['quick', 'stuck'].map((name) => room.effect(name)),
    effects: { quick: async () => {}, stuck: ({ id }) => new Promise(() => ids.push(id)) },
  })
  const note = ({ id }: { id: string }) => void ids.push(id)
  const second = await first.restart({
    onRestore: (room) => room.effect('quick'),
    effects: { quick: note, stuck: note },
  })
  await second.join()
  await second.next(undefined, { seed: 3 }).join()
  expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 0, 2, 3])
})

it('a newer version converts the world once, and gets an edited level each time', async () => {
  const game = townGame({ build: 'two', mostWorth: 900, mostX: 10 })
  const rules = (name: string): TownRules => ({
    onJoin: () => {},
    upgrade: {
      level: () => ({ name }),
      entities: { coin: (old, coin) => void Object.assign(coin, { worth: Number(old.worth) * 10 }) },
    },
  })
  const second = await (await withCoin()).restart(rules('park'), { game })
  await second.join()
  const { join, room } = await second.restart(rules('harbour'), { game })
  await join()
  expect([coinsIn(room()), room().level]).toEqual([[30], { name: 'harbour' }])
})

it.each<[string, (saved: Content) => Partial<Content>]>([
  ['checksum is wrong', ({ data }) => ({ data: data.slice(0, -8) })],
  ['damaged', () => ({ data: '' })],
  ['it has format 4', () => ({ version: 4 })],
])('a world is refused, and stays as it is: %s', async (cause, spoil) => {
  const first = await withCoin()
  const tapDatabase = (store: Store): Store => ({
    ask: (name, given, done) =>
      first.watch.tap(store).ask(name, given, (answer) => {
        const saved = first.watch.rows.get('room:town:main')
        const isWorld = name === 'take' && JSON.stringify(given).includes('room:')
        if (answer.ok && isWorld && saved) Object.assign(Object(answer.result), spoil(saved))
        done(answer)
      }),
  })
  const calls: string[] = []
  const hooks = { onCreate: () => calls.push('onCreate'), onDispose: () => calls.push('onDispose') }
  const second = await first.restart(hooks, { tapDatabase })
  for (const auth of ['ann', 'bob']) await expect(second.join({ auth })).rejects.toThrow(cause)
  await second.lab.run(2_200)
  expect([calls, second.lab.host.rooms.size, second.events()]).toEqual([[], 0, ['world-refused']])
  const production = second.next({}, { tapDatabase, development: false })
  await expect(production.join()).rejects.toThrow("This room's saved world cannot be loaded. It")
  await production.lab.run(2_200)
  const { join, room } = second.next({})
  await join()
  expect(coinsIn(room())).toEqual([3])
})

it('megabytes of effects go into the outbox with a save, and not into the world', { tags: ['long'] }, async () => {
  const { lab, room, watch } = await withCoin({ effects: { note: () => new Promise(() => {}) } })
  room().call(() => {
    for (let n = 0; n < 80; n++) room().effect('note', Array(20).fill('x'.repeat(3_000)))
  })
  const saved = room().save()
  await lab.run(300)
  await saved
  expect([watch.gold, watch.rows.get('room:town:main')?.version]).toEqual([7, 2])
})

it('a world that has run for a year is played as on its first day, and the log warns of its age', async () => {
  const first = await withCoin()
  const room = first.lab.host.runner.roomNamed('main') ?? expect.unreachable()
  skipTicks(room.match, 1_900_000_000, false)
  const second = await first.restart()
  const page = await second.join({ sample: () => ({ move: 1 }) })
  await second.lab.run(1_300)
  expect([second.room().tick > 1_900_000_000, coinsIn(second.room())]).toEqual([true, [3]])
  expect([...second.room().world.walker, ...page.debug.server.walker].map(({ x }) => x > 100)).toEqual([true, true])
  expect(first.events()).toContain('world-near-limit')
})

it.each(['is lost', 'never answers'])('a second tab gets in at once if the first connection %s', async (fault) => {
  const { lab, join, room, watch } = start()
  let isDead = false
  const tapClient = (link: Link): Link => ({
    ordered: true,
    bufferedBytes: 0,
    attach: (receiver) => link.attach({ onMessage: (...got) => isDead || receiver.onMessage(...got), onClose() {} }),
    send: (...sent) => isDead || link.send(...sent),
    close() {},
  })
  await join({ tapClient, sample: () => ({ move: 0 }) })
  await lab.run(500)
  drop(room(), 3)
  isDead = true
  const [player] = lab.host.runner.roomNamed('main')?.seats.players ?? []
  if (fault === 'is lost') player?.connection.link.close({ code: 'CONNECTION_LOST', message: '' })
  await lab.run(500)
  expect(player?.away).toBe(fault === 'is lost')
  const fromMs = lab.scheduler.now()
  await join({ room: 'other' })
  expect([lab.scheduler.now() - fromMs < 400, watch.gold]).toEqual([true, 7])
})

it('a spectator wakes a saved world and keeps it awake, but creates none', async () => {
  const options = { spectators: { max: 2, minDelayMs: 0 } }
  const first = start({}, options)
  await expect(first.join({ spectateMs: 0 })).rejects.toMatchObject({ code: 'ROOM_NOT_FOUND' })
  await first.join()
  drop(first.room(), 3)
  const { lab, join } = await first.restart({}, options)
  const page = await join({ spectateMs: 0 })
  await lab.run(2_000)
  expect([page.open, [...page.debug.server.coin].length]).toEqual([true, 1])
})

it('players wait for an async onRestore, and a lasting function that throws harms no other room', async () => {
  const { lab, join, room } = await (await withCoin()).restart({
    lasting: (id) => id === 'main' || JSON.parse('{'),
    async onRestore(room) {
      await Promise.resolve()
      return () => room.setAttributes({ mayor: 'bob' })
    },
  })
  expect((await join({ create: false })).attributes).toEqual({ mayor: 'bob' })
  await expect(join({ auth: 'bob', room: 'other' })).rejects.toMatchObject({ code: 'INTERNAL' })
  await lab.run(100)
  expect(coinsIn(room())).toEqual([3])
})

it('a world that was saved in format 1 can still be read', () => {
  const data = readFileSync(new URL('./town-format-1.txt', import.meta.url), 'utf8').trim()
  const { world } = readWorld({ game: town, rules: { timers: { bell() {} } } }, { version: 1, data }).match.sim
  const saved = { world: world.byName } as unknown as TownRoom
  expect([coinsIn(saved), saved.world.ground.get(33, 7), world.level]).toEqual([[3, 0], 6, { name: 'square' }])
})

it('a world that 22f92827 saved in format 2 gets back the coins and the grid that were set aside', () => {
  const data = readFileSync(new URL('./town-format-2.txt', import.meta.url), 'utf8').trim()
  const { world } = readWorld({ game: town, rules: {} }, { version: 2, data }).match.sim
  const saved = { world: world.byName } as unknown as TownRoom
  expect([coinsIn(saved), saved.world.ground.get(33, 7), world.level]).toEqual([[3, 4], 6, { name: 'square' }])
})

it('the recording of a woken room begins with its world, and replays to the end', async () => {
  const chunks: Buffer[] = []
  const sink = { write: (bytes: Uint8Array) => void chunks.push(Buffer.from(bytes)), end() {} }
  const second = await (await withCoin()).restart({}, { record: () => ({ sink, startedAt: '' }) })
  await second.join({ sample: () => ({ move: 1 }) })
  await second.lab.run(300)
  const { tick } = second.room()
  second.lab.host.close()
  const replay = new Replay(openJournal(Buffer.concat(chunks), town))
  while (replay.step());
  expect([replay.firstTick > 0, replay.tick, replay.level]).toEqual([true, tick, { name: 'square' }])
})
