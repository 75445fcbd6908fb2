/** The ledger of the simulation's feature `bank`, against real processes: the gold in bags, bank and outbox is constant. */
import { expect, it } from 'vitest'
import { OUTBOX } from '../../../server/src/database/outbox-table.ts'
import { deploymentsOf } from './deployment.ts'
import { SHARDS } from './documented-set-ups.ts'
import { GOLD, game } from './vault.ts'

const ACCOUNTS = ['ann', 'bob', 'cem', 'dee', 'poor', 'cursed']
const VISITS = 3

const deploy = deploymentsOf(new URL('vault.ts', import.meta.url))

/** One statement reads bags and outbox, so it sees them between two transactions. */
async function booksOf({ database, backend }) {
  const rows = await database.sql(
    `SELECT account AS id, 'saved' AS state, data FROM tickmesh_saved WHERE data IS NOT NULL
     UNION ALL SELECT id, state, data FROM ${OUTBOX} WHERE state <> 'finished'`,
  )
  const all = rows.map(({ data, ...row }) => ({ ...row, ...JSON.parse(data) }))
  const bags = ACCOUNTS.map((account) => all.find(({ id }) => id === account) ?? { gold: GOLD.first, swords: 0 })
  const outbox = all.filter(({ state }) => state !== 'saved')
  // A payment whose answer was lost is in both the bank and the outbox.
  const paid = [...new Map([...outbox.map((row) => [row.id, row]), ...backend.ledger]).values()]
  return { outbox, total: [...bags, ...paid].reduce((sum, { gold }) => sum + gold, 0) }
}

const ask = (player, name) => player.request(name, {}, { timeoutMs: 90_000 })

it('keeps all gold on three shards through kills, a bad release and its rollback', {
  timeout: 600_000,
}, async (context) => {
  const deployment = await deploy(context, {
    flags: ['--shards=3', '--keep-matches', '--drain-ms=8000'],
    hasPostgres: true,
  })
  await deployment.start(SHARDS)
  const { project, backend, text, soon } = deployment
  const books = () => booksOf(deployment)
  const enter = (auth, room, retryMs = 60_000) => deployment.enter(room, { auth, retryMs })
  const expectAllGold = () => soon(async () => (await books()).total).toBe(ACCOUNTS.length * GOLD.first)
  const inOutbox = async () => (await books()).outbox.map(({ account, kind }) => `${kind} of ${account}`).sort()
  backend.losesEvery = 3

  // All buy a sword, and Ann takes the ferry.
  const players = await Promise.all(ACCOUNTS.map((account) => enter(account, `${account}-home`)))
  const [ann, bob, cem, dee, poor, cursed] = players
  await Promise.all(players.map((player) => ask(player, 'buy')))
  await soon(() => Promise.all(players.map((player) => ask(player, 'look')))).toEqual(
    ACCOUNTS.map((account) => (account === 'poor' ? { gold: 100, swords: 0 } : { gold: 90, swords: 1 })),
  )
  ann.send('ferry', { to: 'island' })
  await soon(() => ann.open).toBe(false)
  const traveller = await ann.joinDestination(game)
  await soon(() => [backend.ledger.size, backend.unanswered()]).toEqual([7, []])
  await expectAllGold()

  // The bank goes away. Bob and Cem order another sword, and only Cem waits for it.
  backend.isAway = true
  await Promise.all([bob, cem].map((player) => ask(player, 'buy')))
  await bob.leave()
  await soon(inOutbox).toEqual(['deposit of bob', 'sword of bob', 'sword of cem'])
  await expectAllGold()

  // All processes are killed while those payments wait.
  await deployment.stop('SIGKILL')
  await expectAllGold()
  await deployment.start()
  await Promise.all([traveller, cem, dee, poor, cursed].map((player) => ask(player, 'look')))
  await expectAllGold()

  // In the bad release, each of Bob's visits fails after its toll, in its room's first tick, and one deposit crashes its process.
  await deployment.roll('bad')
  for (let visit = 0; visit < VISITS; visit++) await expect(enter('bob', `cave-${visit}`, 0)).rejects.toThrow()
  expect(text()).toContain('a mistake in the first tick')
  await cursed.leave()
  await soon(async () => (await books()).outbox, { timeout: 240_000, interval: 1_000 }).toContainEqual(
    expect.objectContaining({ account: 'cursed', state: 'parked' }),
  )
  await deployment.whole()
  await expectAllGold()

  // After the rollback, the bank returns, and an operator retries the parked effect. The other matches have played on.
  await deployment.roll('none')
  backend.isAway = false
  const retry = project.run('effects', 'retry')
  expect(await retry.exited, retry.text()).toBe(0)
  const stayers = [traveller, cem, dee, poor, await enter('bob', 'bob-home')]
  await soon(() => Promise.all(stayers.map(async (player) => (await ask(player, 'look')).swords))).toEqual([
    1, 2, 1, 0, 2,
  ])
  await Promise.all(stayers.map((player) => player.leave()))

  const payments = {
    ann: ['sword', 'toll', 'deposit', 'deposit'],
    bob: ['sword', 'sword', 'deposit', 'deposit'],
    cem: ['sword', 'sword', 'deposit'],
    dee: ['sword', 'deposit'],
    poor: ['deposit'],
    cursed: ['sword', 'deposit'],
  }
  const booked = () => [...backend.ledger.values()].map(({ account, kind }) => `${kind} of ${account}`).sort()
  await soon(booked).toEqual(
    ACCOUNTS.flatMap((account) => payments[account].map((kind) => `${kind} of ${account}`)).sort(),
  )
  await soon(inOutbox).toEqual([])
  await expectAllGold()
  await soon(backend.unanswered).toEqual([])
  expect(text()).not.toContain('effects-given-up')
})
