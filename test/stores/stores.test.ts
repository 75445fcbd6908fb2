import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { KEPT_RUNS } from '../../server/src/database/sql-statements.ts'
import { loadSqlite } from '../../server/src/database/sqlite-driver.ts'
import { SqliteStore } from '../../server/src/database/sqlite-store.ts'
import { StoreRpcClient } from '../../server/src/database/store-rpc-client.ts'
import { READ_ADDITIONS } from '../../server/src/database/table-schema.ts'
import { Rpc } from '../../server/src/rpc/rpc.ts'
import { RECORD_ENTRIES } from '../../server/src/store/admin-api.ts'
import { operatorsInMemory } from '../../server/src/store/memory-admin-operations.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { deliverySuite } from './delivery-suite.ts'
import { guestSuite } from './guest-suite.ts'
import { historySuite } from './history-suite.ts'
import { operatorSuite } from './operator-suite.ts'
import { outboxSuite } from './outbox-suite.ts'
import { piecesSuite } from './pieces-suite.ts'
import { shardRecordSuite } from './shard-record-suite.ts'
import { askerOf, storeSuite, written } from './store-suite.ts'
import { undoSuite } from './undo-suite.ts'
import { wakeSuite } from './wake-suite.ts'

const open = await loadSqlite()
let [nowMs, ids] = [0, 0]
const host = { nowMs: () => nowMs++, drawId: () => `id-${ids++}` }
const pass = async (ms: number) => {
  nowMs += ms
}

describe('the store in memory', () => {
  const store = new MemoryStore(host.nowMs, operatorsInMemory)
  storeSuite(() => store)
  undoSuite(() => store)
  outboxSuite(() => store)
  deliverySuite(() => store)
  operatorSuite(() => store)
  historySuite(() => store, pass)
  piecesSuite(() => store)
  wakeSuite(() => store)
})

describe('SQLite', () => {
  const statements = new Set<string>()
  function openRecorded() {
    const sqlite = open(':memory:')
    const prepare = sqlite.prepare.bind(sqlite)
    sqlite.prepare = (sql) => statements.add(sql) && prepare(sql)
    return sqlite
  }
  const store = new SqliteStore(openRecorded(), host)
  storeSuite(() => store)
  undoSuite(() => store)
  operatorSuite(() => store)
  historySuite(() => store, pass)
  piecesSuite(() => store)
  wakeSuite(() => store)
  shardRecordSuite(() => store)
  outboxSuite(() => store)
  deliverySuite(() => store)
  guestSuite(async () => {
    const own = openRecorded()
    const empty = new SqliteStore(own, { ...host, nowMs: Date.now })
    onTestFinished(() => empty.close())
    return { store: empty, sql: (text) => own.exec(text) }
  })
  afterAll(() => {
    // No operation of the suite has read a whole table that grows with the players.
    for (const sql of [...statements])
      for (const { detail } of store.query(`EXPLAIN QUERY PLAN ${sql}`)) {
        expect(detail, sql).not.toMatch(
          /^SCAN (tickmesh_)?(outbox|deliveries|receipts|own|other|saved|scores|logins|runs|results|earlier|decisions)(?! USING INDEX tickmesh_deliveries_listed)/,
        )
        if (sql.includes('ORDER BY score')) expect(detail, sql).not.toMatch(/SCAN|TEMP B-TREE/)
      }
    store.close()
  })
})

function emptySqlite() {
  const store = new SqliteStore(open(':memory:'), host)
  onTestFinished(() => store.close())
  return { store, ...askerOf(() => store) }
}

it('a sweep deletes only runs that are old and empty, and only if there are many newer ones', async () => {
  const { store, ask, room } = emptySqlite()
  const [empty, holding, renewed] = [await room(), await room(), await room()]
  await holding.hold('ann')
  nowMs += 2 * 86_400_000
  await ask('renew', { runs: [renewed.run] })
  store.sweep()
  expect(store.query('SELECT id FROM tickmesh_runs')).toHaveLength(3)
  store.query(`INSERT INTO tickmesh_runs SELECT key, '', ? FROM json_each(?)`, [
    nowMs,
    JSON.stringify(Array(KEPT_RUNS)),
  ])
  store.sweep()
  expect((await ask('renew', { runs: [empty.run, holding.run, renewed.run] })).missing).toEqual([empty.run])
})

it('a sweep forgets the id of a delivery after a year, unless it still waits', async () => {
  const { store, ask } = emptySqlite()
  const add = (id: string) =>
    ask('addDelivery', { id, owner: 'k', account: 'a', handler: 'n', data: '1', fingerprint: '' })
  for (const id of ['handled', 'waiting']) await add(id)
  store.query(`DELETE FROM tickmesh_deliveries WHERE id = 'handled'`)
  const outcomes = []
  for (const days of [364, 2]) {
    nowMs += days * 86_400_000
    store.sweep()
    outcomes.push(await add('handled'), await add('waiting'))
  }
  expect(outcomes).toEqual(['repeated', 'repeated', 'added', 'repeated'])
})

it('a sweep deletes the earlier states of more than 90 days', async () => {
  const { store, ask, room } = emptySqlite()
  const { hold, save } = await room()
  const ann = await hold('ann')
  for (const version of [0, 1, 2]) {
    await save(`${version}`, ['', `${version - 1}`], { ...ann, content: { version, data: '' } })
    nowMs += 50 * 86_400_000
  }
  store.sweep()
  expect(await ask('earlierStates', { from: '', limit: 1 })).toMatchObject([{ cause: 'main@2' }])
})

it('a sweep forgets the old visit of a guest only if the guest has saved nothing', async () => {
  const { store, ask, room } = emptySqlite()
  await (await room()).hold('saver')
  store.query(`INSERT INTO tickmesh_scores (board, account, name, score) VALUES ('duel', 'rated', '', 1)`)
  await ask('seeGuests', { guests: ['passer-by', 'rated', 'saver'], others: [] })
  nowMs += 400 * 86_400_000
  await ask('seeGuests', { guests: ['new'], others: [] })
  store.sweep()
  expect(store.query('SELECT hash FROM tickmesh_decisions').map(({ hash }) => hash)).toEqual(['new', 'rated', 'saver'])
})

it('a score without a source goes only if its account has no other character', async () => {
  const { store, ask, room } = emptySqlite()
  const { hold, save } = await room()
  store.query(`INSERT INTO tickmesh_saved (key, account, data) VALUES ('player:pilot:bob', 'bob', '{}')`)
  store.query(
    `INSERT INTO tickmesh_scores (board, account, name, score) VALUES ('laps', 'ann', '', 1), ('laps', 'bob', '', 1)`,
  )
  await save('a', [''], written(await hold('ann'), '1'), written(await hold('bob'), '1'))
  expect((await ask('board', { board: 'laps', limit: 9, account: null })).top).toMatchObject([{ account: 'bob' }])
})

it('the record keeps only its newest entries', async () => {
  const { store, ask } = emptySqlite()
  store.query(`WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ${RECORD_ENTRIES})
               INSERT INTO tickmesh_record SELECT n, -n, n, '', NULL, '' FROM numbers`)
  await ask('addRecord', { id: 'new', by: 'new', action: '', account: null, detail: '' })
  const oldest = await ask('record', { account: null, skip: RECORD_ENTRIES - 1, limit: 9 })
  expect(oldest).toMatchObject([{ by: `${RECORD_ENTRIES - 1}` }])
})

it('a request for which the disk is too full does not fail the others of its batch', () => {
  const { store } = emptySqlite()
  store.query('PRAGMA max_page_count = 50')
  const answers: unknown[] = []
  const ban = (reason: string, at: number) => ({
    name: 'ban' as const,
    given: { subject: `${at}`, ms: null, reason },
    done: answers.push.bind(answers),
  })
  store.askAll(['a', 'x'.repeat(500_000), 'b\0c'].map(ban))
  expect(answers).toMatchObject([{ ok: true }, { problem: expect.stringContaining('full') }, { ok: true }])
  expect(store.query('SELECT reason FROM tickmesh_bans')).toEqual([{ reason: 'a' }, { reason: 'b\ufffdc' }])
})

it('tables of a newer format are refused', () => {
  const sqlite = open(':memory:')
  new SqliteStore(sqlite, host).query(`UPDATE tickmesh_meta SET value = '99' WHERE name = 'format'`)
  expect(() => new SqliteStore(sqlite, host)).toThrow('format 99')
})

it('tables with the additions of a newer release are used as they are', () => {
  const sqlite = open(':memory:')
  new SqliteStore(sqlite, host).query(`UPDATE tickmesh_meta SET value = '9' WHERE name = 'additions'`)
  expect(new SqliteStore(sqlite, host).query(READ_ADDITIONS)).toEqual([{ additions: 9 }])
})

it('only so many requests wait for a store that hangs, and all fail when its channel breaks', async () => {
  let breakChannel = (_cause: unknown): void => {}
  const store = await new StoreRpcClient(async (broken) => {
    breakChannel = broken
    return { rpc: new Rpc({ on() {} }, {}, String), async close() {} }
  }).open()
  let failures = 0
  for (let count = 0; count < 5_000; count++) store.ask('openRun', null, ({ ok }) => ok || failures++)
  expect(failures).toBe(5_000 - 4_096)
  breakChannel('ended')
  await new Promise(setImmediate)
  expect(failures).toBe(5_000)
})
