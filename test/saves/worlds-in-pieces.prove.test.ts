/** A large world on the real SQL, behind a link that counts letters, and can be slow or fail. */
import { defineGame, defineRules, int, list, SeededRandom } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it, onTestFinished } from 'vitest'
import { withPieces } from '../../server/src/database/read-all-saves.ts'
import { loadSqlite } from '../../server/src/database/sqlite-driver.ts'
import { SqliteStore } from '../../server/src/database/sqlite-store.ts'
import { readWorld } from '../../server/src/features/worlds/stored-world.ts'
import type { Operation, Store } from '../../server/src/store/store-api.ts'
import { purse } from './town.ts'

const open = await loadSqlite()
const KEY = 'room:town:main'
const PIECES = `FROM tickmesh_meta WHERE name LIKE 'piece of %'`
const game = defineGame({
  id: 'town',
  tickRate: 10,
  snapshotRate: 10,
  input: {},
  entities: {
    sign: { max: 2_700, fields: { gold: int(0, 99), pixels: list(int(0, 2 ** 30 - 1), 1_000) } },
    tree: { max: 16_384, fields: { x: int(0, 999), y: int(0, 999), kind: int(0, 3), age: int(0, 1) } },
  },
})

function town(signs: number, trees = 0) {
  const random = new SeededRandom(1)
  const pixels = () => Array.from({ length: 1_000 }, () => random.int(0, 2 ** 30 - 1))
  const tree = () => ({ x: random.int(0, 999), y: random.int(0, 999), kind: random.int(0, 3), age: random.int(0, 1) })
  const rules = defineRules(game, {
    lasting: true,
    character: purse,
    interest: { visible: () => false },
    onCreate(room) {
      for (let n = 0; n < signs; n++) room.spawn('sign', { pixels: pixels() })
      for (let n = 0; n < trees; n++) room.spawn('tree', tree())
    },
  })
  let ids = 0
  const sql = new SqliteStore(open(':memory:'), { nowMs: () => 0, drawId: () => `run-${++ids}` })
  onTestFinished(() => sql.close())
  const link = {
    letters: 0,
    lettersPerMs: Number.POSITIVE_INFINITY,
    /** Called before a request arrives. Returns the problem with which it fails. */
    problemOf: (_name: Operation): string | undefined => undefined,
  }
  const events: string[] = []
  const start = () => {
    const carry = (value: unknown, arrived: () => void) => {
      const { length } = JSON.stringify(value)
      link.letters += length
      // The sender hangs up after its time limit.
      if (length / link.lettersPerMs < 3_000)
        server.scheduler.at(server.scheduler.now() + 1 + length / link.lettersPerMs, arrived)
    }
    const store: Store = {
      ask: (name, given, done) =>
        carry(given, () => {
          const problem = link.problemOf(name)
          if (problem !== undefined) return done({ ok: false, problem })
          sql.ask(name, given, (answer) => carry(answer, () => done(answer)))
        }),
    }
    const log = ({ level, event }: { level: string; event: string }) => void (level !== 'info' && events.push(event))
    const server = new Lab({ seed: ++ids, game, rules, log, tapDatabase: () => store })
    return server
  }
  let lab = start()
  const room = () => lab.host.rooms.get('main') ?? expect.unreachable()
  const row = (key = KEY) => {
    const [found] = sql.query('SELECT version, data FROM tickmesh_saved WHERE key = ?', [key])
    return { key, version: Number(found?.version), data: String(found?.data) }
  }
  const stateOf = ({ sign, tree }: ReturnType<typeof room>['world']) =>
    JSON.stringify([
      [...sign].map(({ gold, pixels }) => [gold, pixels.toArray().reduce((sum, pixel) => sum + pixel, 0)]),
      [...tree].map(({ x, y, kind, age }) => [x, y, kind, age]),
    ])
  return {
    ...{ link, sql, events, room, row, random, pixels, tree },
    run: (ms: number) => lab.run(ms),
    join: () => lab.join({ auth: 'ann', path: { rttMs: 20 }, displayHz: 0 }),
    live: () => stateOf(room().world),
    saved: () => stateOf(readWorld({ game, rules: {} }, withPieces(sql, row())).match.sim.world.byName as never),
    pieceLetters: () => Number(sql.query(`SELECT COALESCE(SUM(length(value)), 0) AS sum ${PIECES}`)[0]?.sum),
    async save(maxMs = 3_000) {
      let isSaved = false
      void room()
        .save()
        .then(() => (isSaved = true))
      for (let ms = 0; ms < maxMs && !isSaved; ms += 100) await lab.run(100)
      expect(isSaved).toBe(true)
    },
    /** Moves one gold from the player to a sign. */
    pay(at: number) {
      room().call(() => {
        for (const player of room().players.values()) purse.change(player, (data) => void data.gold--)
        ;([...room().world.sign][at] ?? expect.unreachable()).gold++
      })
    },
    async stop() {
      lab.host.close()
      const finished = lab.host.finished()
      await lab.run(4_100)
      await finished
      lab = start()
    },
    crash() {
      sql.query('DELETE FROM tickmesh_runs')
      lab = start()
    },
  }
}

it('each save of a large world costs its change, and a crash brings back the last one', async () => {
  const { link, join, room, random, pixels, tree, save, live, saved, row, crash, events } = town(100, 16_000)
  await join()
  await save()
  const before = link.letters
  for (let round = 0; round < 10; round++) {
    const [signs, trees] = [[...room().world.sign], [...room().world.tree]]
    room().call(() => {
      signs[random.int(0, 99)]?.pixels.set(random.int(0, 999), round)
      // All later rows move up.
      room().despawn(trees[random.int(0, 15_999)] ?? expect.unreachable())
      room().spawn('tree', tree())
      if (round === 5) room().spawn('sign', { pixels: pixels() })
    })
    await save()
    expect(saved()).toBe(live())
  }
  expect([(link.letters - before) / 10 < 6_000, row().version]).toEqual([true, 3])
  const state = live()
  crash()
  await join()
  expect([live(), events]).toEqual([state, []])
})

it('a small world, and one that sleeps, are stored whole, without pieces', async () => {
  const { join, room, pixels, save, live, row, stop, pieceLetters } = town(10)
  await join()
  await save()
  expect([row().version, pieceLetters()]).toEqual([2, 0])
  room().call(() => {
    for (let n = 0; n < 90; n++) room().spawn('sign', { pixels: pixels() })
  })
  await save()
  expect(row().version).toBe(3)
  const state = live()
  await stop()
  expect([row().version, pieceLetters()]).toEqual([2, 0])
  await join()
  expect(live()).toBe(state)
})

it('a world that shrinks into its row and grows again begins a new chain', async () => {
  const { join, room, pixels, save, live, saved, row, events } = town(60)
  await join()
  await save()
  room().call(() => {
    for (const sign of [...room().world.sign].slice(20)) room().despawn(sign)
  })
  await save()
  expect(row().version).toBe(2)
  room().call(() => {
    for (let n = 0; n < 40; n++) room().spawn('sign', { pixels: pixels() })
  })
  await save()
  expect([row().version, saved(), events]).toEqual([3, live(), []])
})

it('the pieces of a world that keeps changing take at most about three times its size', async () => {
  const { join, room, pixels, save, live, saved, pieceLetters } = town(60)
  await join()
  await save()
  const whole = pieceLetters()
  for (let round = 0; round < 12; round++) {
    room().call(() => {
      for (const sign of [...room().world.sign].slice(0, 20)) room().despawn(sign)
      for (let n = 0; n < 20; n++) room().spawn('sign', { pixels: pixels() })
    })
    await save()
    expect(pieceLetters()).toBeLessThan(3.5 * whole)
  }
  expect(saved()).toBe(live())
})

it('over a link that cannot carry it in one request, a world wakes, saves and sleeps', async () => {
  const { link, join, pay, save, live, row, stop, events } = town(200)
  await join()
  await stop()
  link.lettersPerMs = 300
  await join()
  pay(1)
  await save(10_000)
  pay(2)
  const state = live()
  await stop()
  expect([row().version, row('player:main:ann').data]).toEqual([3, '{"gold":8}'])
  await join()
  expect([live(), events]).toEqual([state, []])
})

it('pieces that the database has lost are written again, and no character is saved before them', async () => {
  const { link, sql, join, pay, save, live, saved, row } = town(60)
  await join()
  await save()
  const [state, character] = [saved(), row('player:main:ann')]
  const seen: unknown[] = []
  link.problemOf = (name) => {
    if (name !== 'save') return undefined
    if (seen.length === 0) sql.query(`DELETE FROM tickmesh_meta WHERE rowid = (SELECT MAX(rowid) ${PIECES})`)
    seen.push([saved(), row('player:main:ann')])
  }
  pay(1)
  await save()
  expect(seen).toEqual(Array(2).fill([state, character]))
  expect([saved(), row('player:main:ann').data]).toEqual([live(), '{"gold":9}'])
})

it('a world whose newest piece is missing is refused, and does not wake as an older one', async () => {
  const { sql, join, pay, save, row, crash, run } = town(60)
  await join()
  pay(1)
  await save()
  pay(2)
  await save()
  crash()
  sql.query(`DELETE FROM tickmesh_meta WHERE rowid = (SELECT MAX(rowid) ${PIECES})`)
  const before = row()
  await expect(join()).rejects.toThrow('pieces of it are missing')
  await run(3_000)
  expect(row()).toEqual(before)
})

it('a wake outlasts a short outage between two pieces, and gives its row back in a long one', async () => {
  const { link, sql, join, save, live, crash, run } = town(60)
  await join()
  await save()
  const state = live()
  crash()
  link.problemOf = (name) => (name === 'readPieces' ? 'it is away' : undefined)
  await expect(join()).rejects.toMatchObject({ code: 'NOT_READY' })
  await run(500)
  expect(sql.query('SELECT key FROM tickmesh_saved WHERE run IS NOT NULL')).toEqual([])
  let reads = 0
  link.problemOf = (name) => (name === 'readPieces' && ++reads % 3 > 0 ? 'it is away' : undefined)
  await join()
  expect(live()).toBe(state)
})
