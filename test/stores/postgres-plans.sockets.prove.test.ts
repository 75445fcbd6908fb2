/** PostgreSQL plans by statistics that may be hours old. No statement may cost more than its request because of them. */
import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { PROCEDURES, SET_UP } from '../../server/src/database/postgres-set-up.ts'
import { TRANSACTIONS } from '../../server/src/database/sql-statements.ts'
import { callOf } from '../../server/src/database/stored-procedures.ts'
import { type Transaction, valuesOf } from '../../server/src/database/transaction.ts'
import type { Operation } from '../../server/src/store/store-api.ts'
import { ACTIVE, empty, fill, LISTED, QUEUES, REQUESTS, ROWS, TABLES } from './postgres-plan-data.ts'
import { type PostgresProcess, startPostgres } from './postgres-process.ts'

/** One step of a plan, as `auto_explain` reports it. */
interface Plan {
  readonly 'Node Type': string
  readonly 'Actual Rows': number
  readonly 'Actual Loops': number
  readonly 'Rows Removed by Filter'?: number
  readonly 'Index Name'?: string
  readonly 'Index Cond'?: string
  readonly Plans?: readonly Plan[]
}

/** How many rows one step of a plan may read. The default allows a few for each item of a list. */
const FEW = 5 * LISTED
const MAX_ROWS: Partial<Record<Operation | 'sweep', number>> = {
  // These look at each pending effect, but at no finished one.
  claimEffects: 2 * ACTIVE,
  keyedEffects: 2 * ACTIVE,
  hurryEffects: 2 * ACTIVE,
  listEffects: 2 * ACTIVE,
  countEffects: 2 * ACTIVE,
  retryEffects: 2 * ACTIVE,
  // This looks at each row that a room holds.
  swapShards: 2 * ACTIVE,
  // This looks at each overdue world that is awake.
  claimWakes: 2 * ACTIVE,
  // These read a table once.
  ban: 2 * ROWS,
  bans: 2 * ROWS,
  swapHandover: 2 * ROWS,
  endSeason: 2 * ROWS,
  addRecord: 2 * ROWS,
  record: 2 * ROWS,
  sweep: 2 * ROWS,
}

const SETTINGS = [
  'min_duration = 0',
  'analyze = on',
  'timing = off',
  'nested_statements = on',
  'format = json',
  'level = notice',
]
const EXPLAIN = [`LOAD 'auto_explain'`, ...SETTINGS.map((one) => `SET auto_explain.log_${one}`)].join('; ')
const FIRST_COLUMNS = `SELECT indexrelid::regclass::text AS name, attname FROM pg_index
  JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0] WHERE indnatts > 1`

const CALLS = Object.entries(REQUESTS).flatMap(([name, requests]) =>
  requests.map((given) => [name, valuesOf(TRANSACTIONS[name as Operation] as Transaction<Operation>, given)] as const),
)
const READS = Object.entries(TRANSACTIONS).flatMap(([name, { steps }]) =>
  steps.flatMap((step) => (typeof step === 'string' ? [] : `${name}.${step.as}`)),
)

const stepsOf = (plan: Plan): Plan[] => [plan, ...(plan.Plans ?? []).flatMap(stepsOf)]

let postgres: PostgresProcess

/** Analyzes the tables after `before`, fills them anew, and sends all requests. Returns each step of their plans. */
async function runAll(before: string | undefined) {
  const admin = await postgres.connect()
  onTestFinished(() => admin.end())
  await admin.query(`DROP SCHEMA public CASCADE; CREATE SCHEMA public; SET statement_timeout = '20s'`)
  await admin.query(SET_UP.join('; '))
  // This turns off the checks of foreign keys while the test changes the tables.
  await admin.query('SET session_replication_role = replica')
  if (before !== undefined) await admin.query(before).then(() => admin.query('VACUUM ANALYZE'))
  await admin.query(`${empty(TABLES)}; ${fill()}; RESET session_replication_role`)
  const firstColumns = new Map((await admin.query(FIRST_COLUMNS)).rows.map(({ name, attname }) => [name, attname]))

  const plans: { 'Query Text': string; Plan: Plan }[] = []
  admin.on('notice', ({ message = '' }) => plans.push(JSON.parse(message.slice(message.indexOf('{')))))
  await admin.query(EXPLAIN)
  const unreached = new Set(READS)
  const steps = []
  for (const [name, given] of [...CALLS, ['sweep', {}] as const]) {
    const { sql, values } = callOf(PROCEDURES.get(name) ?? expect.unreachable(), { ...given, drawn: randomUUID() })
    const { answer } = (await admin.query(sql, values)).rows[0]
    for (const read of Object.keys(answer)) unreached.delete(`${name}.${read}`)
    expect(plans, name).not.toEqual([])
    for (const { Plan: plan, 'Query Text': text } of plans.splice(0))
      for (const step of stepsOf(plan).filter((one) => one['Actual Loops'] > 0)) {
        const { 'Index Name': index = '', 'Index Cond': condition = '' } = step
        const rows = step['Actual Loops'] * Math.max(1, step['Actual Rows'] + (step['Rows Removed by Filter'] ?? 0))
        steps.push({
          rows,
          maxRows: MAX_ROWS[name as Operation] ?? FEW,
          // A search by a later column of an index reads all of it, but reports only the rows that it finds.
          skipsFirstColumn: condition !== '' && !condition.includes(firstColumns.get(index) ?? ''),
          repeatsLock: step['Node Type'] === 'LockRows' && step['Actual Loops'] > 1,
          text: `${name}: ${rows} rows in ${index || step['Node Type']} ${condition}, of ${text.replace(/\s+/g, ' ').slice(0, 160)}`,
        })
      }
  }
  expect([...unreached]).toEqual([])
  expect(steps.filter(({ repeatsLock }) => repeatsLock).map(({ text }) => text)).toEqual([])
  return steps
}

describe.skipIf(findServer('postgres') === undefined)('a real PostgreSQL', { timeout: 90_000 }, () => {
  beforeAll(async () => {
    postgres = await startPostgres(['autovacuum=off'])
  }, 90_000)
  afterAll(() => postgres.end())

  it.each([
    ['no statistics', undefined],
    ['the statistics of empty tables', 'SELECT 1'],
    ['the statistics of small tables', fill(60, 6)],
    ['the statistics of queues with one row left', `${fill()}; ${empty(QUEUES, true)}`],
    ['the statistics of full tables, without players or pending effects', fill(ROWS, 0)],
    ['the statistics of full tables', fill()],
  ])('reads only the rows that a request needs, with %s', async (_, before) => {
    const wasteful = (await runAll(before)).filter((step) => step.rows > step.maxRows || step.skipsFirstColumn)
    expect(wasteful.map(({ text }) => text)).toEqual([])
  })

  // All indexes then seem to cost the same, so PostgreSQL may read a wrong one until it has analyzed the table again.
  it('repeats no scan of a table, even if the statistics say that all players but one were deleted', async () => {
    const repeating = (await runAll(`${fill()}; ${empty(TABLES, true)}`)).filter(({ rows }) => rows > 2 * ROWS)
    expect(repeating.map(({ text }) => text)).toEqual([])
  })
})
