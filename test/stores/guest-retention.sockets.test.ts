import { rmSync } from 'node:fs'
import { VirtualScheduler } from '@tickmesh/shared/internal'
import { defineCharacter, defineGame } from 'tickmesh'
import { join } from 'tickmesh/client'
import { type ServeOptions, serve } from 'tickmesh/server'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { GuestVisits } from '../../server/src/database/guest-visits.ts'
import { restore } from '../../server/src/database/restore.ts'
import * as account from '../../tickmesh/src/cli/account.ts'
import { AGE_GUESTS, MONTH_MS } from './guest-suite.ts'
import { folder, newPath, SQLITE, using } from './restore-suite.ts'

afterAll(() => rmSync(folder, { recursive: true, force: true }))

const game = defineGame({ id: 'inn', input: {}, entities: {} })
const rules = { character: defineCharacter({ initial: { coins: 0 } }) }

it('a server records its guests, and deletes the absent ones only when the operator asks', {
  tags: ['long'],
  timeout: 120_000,
}, async () => {
  const database = newPath()
  const printed = vi.spyOn(console, 'log').mockImplementation(() => {})
  vi.spyOn(console, 'error').mockImplementation(() => {})
  onTestFinished(() => void vi.restoreAllMocks())
  const command = (...words: string[]) =>
    account.run(['prune-guests', ...words, '--database', database]).then(() => printed.mock.lastCall?.[0])
  /** Each server starts two months after the last. */
  async function start(options: ServeOptions, ...guests: string[]) {
    await using(SQLITE, database, async ({ sql }) => AGE_GUESTS.map(sql))
    const lines: string[] = []
    const server = await serve(game, rules, {
      ...{ host: '127.0.0.1', database, limits: { maxBusyShare: 1 }, ...options },
      log: ({ event, message }) => void (event === 'retention' && lines.push(message)),
    })
    onTestFinished(() => server.close())
    for (const guest of guests) await (await join(game, server.url, { guest: guest.repeat(9) })).leave()
    return { server, said: (text: string) => expect.poll(() => lines.join(), { timeout: 20_000 }).toContain(text) }
  }
  await (await start({}, 'ann', 'bob', 'cat')).server.close()
  const trial = await start({ retention: { guestDays: 30, dryRun: true } }, 'ann', 'bob')
  await trial.said('Would delete 2 of 3')
  expect(await command('30')).toContain('Would delete 1 of 3')
  await expect(command('0', '--yes')).rejects.toThrow('from 1 to')
  expect(await command('30', '--yes')).toContain('Deleted 1 of 3')
  await trial.server.close()
  const { server, said } = await start({ retention: { guestDays: 30 } }, 'ann')
  await said('Deleted 1 of 2')
  expect(await (await fetch(`http://127.0.0.1:${server.port}/metrics`)).text()).toMatch(
    /^tickmesh_database_file_bytes [1-9]/m,
  )
})

it.each<object>([
  { guestDays: 0 },
  { guestDays: null },
  { recordingDays: Number.NaN },
  { recordingMegabytes: '5' },
  { dryrun: true },
  { dryRun: 0 },
])('a server refuses the retention %o', (retention) =>
  expect(serve(game, {}, { host: '127.0.0.1', retention })).rejects.toMatchObject({ code: 'BAD_ARGUMENT' }),
)

it('after a restore, no guest counts as absent, and an erased one stays erased', { tags: ['long'] }, async () => {
  const [where, backup] = [newPath(), newPath()]
  await using(SQLITE, where, ({ ask, sql }) =>
    ask('seeGuests', { guests: ['ann', 'bob'], others: [] }).then(() => AGE_GUESTS.map(sql)),
  )
  await SQLITE.backUp(where, backup)
  await using(SQLITE, where, ({ ask }) => ask('deleteAccount', { account: 'bob' }))
  await restore(backup, where, 'own')
  const found = await using(SQLITE, where, ({ ask }) =>
    ask('absentGuests', { after: '', limit: 9, absentMs: MONTH_MS }),
  )
  expect(found).toEqual({ examined: 1, last: 'ann', absent: [] })
})

it('connected guests are seen every hour, a failed visit is repeated, and an empty server sends nothing', async () => {
  const time = new VirtualScheduler()
  const timer = { nowMs: () => time.now(), wakeAt: (ms: number, run: () => void) => time.at(ms, run) }
  const request = vi.fn().mockRejectedValueOnce(new Error('away')).mockResolvedValue(null)
  const online = ['bob']
  new GuestVisits({ database: { request }, timer, online: () => online.splice(0), onRecorded() {} }).see('ann', true)
  for (const hours of [1, 2, 3]) {
    await new Promise(setImmediate)
    time.runUntil(hours * 3_600_000)
  }
  expect(request.mock.calls.map(([, given]) => given)).toEqual([
    { guests: ['ann'], others: [] },
    { guests: ['ann'], others: ['bob'] },
  ])
})
