/** An operator's edit counts once, although its id also reaches the real `accounts.change` of the last release. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { editRowId, packEdit, settleEdit } from '../../server/src/features/saves/pending-edit.ts'
import { EDIT } from '../../server/src/store/delivery-api.ts'
import { folderOfRelease, hasLastRelease, LAST_RELEASE } from '../cluster/last-release/peers.ts'
import { RELEASE_0_7 } from '../cluster/last-release/release-sources.ts'
import { type PostgresProcess, startPostgres } from './postgres-process.ts'
import { askerOf } from './store-suite.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 90_000 })

const TODAY = new URL('../..', import.meta.url).pathname
const OWNER = 'player:main:ann'
const GIFT = [{ path: 'gold', add: 100 }]
const ID = 'ticket "17"\\é\n😀'

/** Runs `work` with a server of this release, which it then stops. */
async function withServer(root: string, database: string, work: (server) => Promise<unknown>) {
  const load = (path: string) => import(join(root, path))
  const { defineCharacter, defineGame, defineRules } = await load('tickmesh/src/index.ts')
  const game = defineGame({ id: 'shop', edition: 5, input: {}, entities: {} })
  const character = defineCharacter({ initial: { gold: 0 } })
  const rules = defineRules(game, { character })
  const options = { host: '127.0.0.1', port: 0, keepMatches: false, logLevel: 'silent', limits: { maxBusyShare: 1 } }
  const { serve } = await load('tickmesh/src/server.ts')
  const server = await serve(game, rules, { ...options, database, authenticate: () => 'ann' })
  /** After this, an edit waits until the player leaves. */
  async function joinAndRead() {
    const client = await (await load('tickmesh/src/client.ts')).join(game, server.url, { link: 'websocket' })
    return { client, gold: character.of(server.rooms.get('main').players.get(client.seat)).gold }
  }
  try {
    return await work({
      joinAndRead,
      change: (id: string, changes = GIFT) => server.accounts.change('ann', changes, { id }),
      gold: async () => (await server.accounts.history('ann')).data.gold,
      async goldAtJoin() {
        const { client, gold } = await joinAndRead()
        await client.leave()
        return gold
      },
    })
  } finally {
    await server.close()
  }
}

/** Runs `work` with the store of this release, to leave what a crash or a takeover leaves. */
async function withStore(root: string, where: string, work: (store) => Promise<unknown>) {
  const isPostgres = where.startsWith('postgres:')
  const file = await import(join(root, 'server/src/database', isPostgres ? 'postgres-store.ts' : 'sqlite-file.ts'))
  const backend = await (file.openPostgresStore ?? file.openSqliteFile)({ where, endsRuns: false })
  const { ask } = askerOf(() => ({ ask: (name, given, done) => backend.handle({ name, given }, done) }))
  try {
    return await work({
      ask,
      addPending(id: string) {
        const data = JSON.stringify(packEdit(id, 0, GIFT))
        const edit = { owner: OWNER, account: 'ann', name: EDIT, data, answer: '{}', fingerprint: '' }
        return ask('addDelivery', { ...edit, id: editRowId(OWNER, id) })
      },
      async save(gold: number, failed = []) {
        const run = await ask('openRun', null)
        const { hold } = await ask('take', { run, key: OWNER, account: 'ann' })
        const content = { version: 0, data: JSON.stringify({ gold }), outbox: { added: [], removed: [], failed } }
        const rows = [{ key: OWNER, hold, content, frees: true, mayBeFree: false }]
        expect(await ask('save', { run, id: 'a', known: [''], rows })).toBe('saved')
      },
    })
  } finally {
    await backend.close()
  }
}

function suite(newDatabase: () => Promise<string>): void {
  async function begin(...pending: string[]) {
    const database = await newDatabase()
    const releaseIn = (root: string) => ({
      server: (work) => withServer(root, database, work),
      store: (work) => withStore(root, database, work),
    })
    const [today, last] = [releaseIn(TODAY), releaseIn(folderOfRelease(LAST_RELEASE))]
    await today.store(async ({ save, addPending }) => {
      await save(0)
      for (const id of pending) await addPending(id)
    })
    return { today, last }
  }

  it.each([0, 25])('does not apply a pending edit that the last release has applied, %i edits ago', async (count) => {
    const { today, last } = await begin(ID, 'other')
    await last.server(async ({ change }) => {
      expect((await change(ID)).isRepeated).toBe(false)
      for (let n = 0; n < count; n++) await change(`coin-${n}`, [{ path: 'gold', add: 1 }])
    })
    await today.server(async ({ change, goldAtJoin }) => {
      expect([await goldAtJoin(), (await change(ID)).isRepeated]).toEqual([200 + count, true])
    })
  })

  it('does not apply an edit that is stored just after the last release has applied it', async () => {
    const { today, last } = await begin()
    await last.server(({ change }) => change(ID))
    await today.store(({ addPending }) => addPending(ID))
    expect(await today.server(({ goldAtJoin }) => goldAtJoin())).toBe(100)
  })

  it.each(['a join', 'a request'])('tells the last release of all edits that %s has saved together', async (by) => {
    const { today, last } = await begin(ID, 'b', 'c')
    await today.server(({ goldAtJoin, change }) => (by === 'a join' ? goldAtJoin() : change('c')))
    await last.server(async ({ change, gold }) => {
      for (const id of [ID, 'b', 'c']) expect((await change(id)).isRepeated, id).toBe(true)
      expect(await gold()).toBe(300)
    })
  })

  it.each([
    ['applied', 100, () => []],
    ['refused', 0, () => JSON.parse('')],
  ])('counts an edit once that was %s, and then parked by the last release', async (outcome, gold, apply) => {
    const { today, last } = await begin(ID)
    const id = editRowId(OWNER, ID)
    await last.store(({ save }) => save(gold, [{ id, ...settleEdit(undefined, apply), error: 'threw' }]))
    expect((await last.server(({ change }) => change(ID))).isRepeated).toBe(outcome === 'applied')
    await today.store(({ ask }) => ask('retryEffects', { ids: [id] }))
    await today.server(async ({ change, goldAtJoin }) => {
      expect([await goldAtJoin(), (await change(ID)).isRepeated]).toEqual([100, true])
    })
  })
}

describe.skipIf(!hasLastRelease)('a rollback', () => {
  describe('with SQLite', () => {
    suite(async () => {
      const folder = mkdtempSync(join(tmpdir(), 'tickmesh-rollback-'))
      onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
      return join(folder, 'game.db')
    })
  })

  describe.skipIf(findServer('postgres') === undefined)('with PostgreSQL', () => {
    let postgres: PostgresProcess
    let count = 0
    beforeAll(async () => {
      postgres = await startPostgres([])
    })
    afterAll(() => postgres?.end())

    async function newDatabase() {
      const name = `game${++count}`
      await postgres.sql(`CREATE DATABASE ${name}`)
      return `postgres://admin@127.0.0.1:${postgres.port}/${name}?sslmode=disable`
    }
    suite(newDatabase)

    /** Returns the URL of a new user that does not own the tables, and may write all of them. */
    async function newUser(database: string, more: (user: string) => string) {
      const name = new URL(database).pathname.slice(1)
      const user = `user_of_${name}`
      await postgres.sql(
        `CREATE USER ${user} PASSWORD 'secret'; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO ${user};
         GRANT EXECUTE ON ALL ROUTINES IN SCHEMA public TO ${user}; ${more(user)}`,
        name,
      )
      return database.replace('admin@', `${user}:secret@`)
    }

    it('leaves no edit pending for a user that may not create triggers, and remembers its id beyond the history', async () => {
      const [database, last] = [await newDatabase(), folderOfRelease(LAST_RELEASE)]
      await withStore(last, database, ({ save }) => save(0))
      const url = await newUser(database, (user) => `GRANT CREATE ON SCHEMA public TO ${user}`)
      await withServer(TODAY, url, async ({ change, joinAndRead }) => {
        const { client } = await joinAndRead()
        expect(await change(ID)).toEqual({ differences: [expect.anything()], isRepeated: false })
        await client.leave()
      })
      await withServer(last, url, async ({ change }) => expect((await change(ID)).isRepeated).toBe(true))
      await withServer(TODAY, url, async ({ change, goldAtJoin }) => {
        for (let n = 0; n < 21; n++) await change(`coin-${n}`, [{ path: 'gold', add: 1 }])
        expect([(await change(ID)).isRepeated, await goldAtJoin()]).toEqual([true, 121])
      })
    })

    it('refuses the edits of a user that may not use the outbox, on both releases', async () => {
      const [database, last] = [await newDatabase(), folderOfRelease(LAST_RELEASE)]
      await withStore(folderOfRelease(RELEASE_0_7), database, async () => {})
      await withStore(last, database, ({ save }) => save(0))
      await withStore(TODAY, database, ({ addPending }) => addPending(ID))
      const url = await newUser(database, (user) => `REVOKE ALL ON tickmesh2_outbox FROM ${user}`)
      await withServer(last, url, ({ change }) => expect(change(ID)).rejects.toThrow('not confirmed'))
      await withServer(TODAY, url, ({ change }) => expect(change(ID)).rejects.toThrow('lacks the rights'))
      for (const root of [last, TODAY]) await withStore(root, url, ({ save }) => save(1))
      expect(await withServer(TODAY, database, ({ goldAtJoin }) => goldAtJoin())).toBe(101)
    })

    it('counts each edit once that both releases get at the same time', async () => {
      const database = await newDatabase()
      await withStore(TODAY, database, ({ save }) => save(0))
      await withServer(TODAY, database, (today) =>
        withServer(folderOfRelease(LAST_RELEASE), database, async (last) => {
          for (let n = 0; n < 10; n++) await Promise.all([today.change(`gift-${n}`), last.change(`gift-${n}`)])
          expect(await today.goldAtJoin()).toBe(1_000)
        }),
      )
    })
  })
})
