/** What an operator sees of pending effects, and does with them, while a server runs. */
import { readFileSync, rmSync, statSync } from 'node:fs'
import { defineGame } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { OutboxGauge } from '../../server/src/database/outbox-gauge.ts'
import { keepingGivenUpEffects } from '../../server/src/operations/given-up-effects-file.ts'
import { scrubbed } from '../../server/src/operations/log-scrub.ts'
import { givenUpLine } from '../../server/src/room/effects/side-effect-errors.ts'
import * as account from '../../tickmesh/src/cli/account.ts'
import * as effects from '../../tickmesh/src/cli/effects.ts'
import { folder, newPath, SQLITE, using } from './restore-suite.ts'

afterAll(() => rmSync(folder, { recursive: true, force: true }))

const game = defineGame({ id: 'mint', input: {}, entities: {} })
const [READ, CHANGE] = ['a-token-that-only-reads', 'a-token-that-may-change']
const NOTE = 'ann\u009b2J\u202e'

async function start(database: string | undefined, pay: (effect: { id: string }) => void | Promise<void>) {
  const server = await serve(
    game,
    { onJoin: (room) => room.effect('pay', 1), effects: { pay } },
    {
      host: '127.0.0.1',
      log() {},
      matchesDir: folder,
      console: { readTokens: [{ name: 'bob', token: READ }], changeTokens: [{ name: 'ann', token: CHANGE }] },
      ...(database !== undefined && { database }),
    },
  )
  onTestFinished(() => server.close())
  const origin = `http://127.0.0.1:${server.port}`
  return {
    server,
    async metrics() {
      const lines = (await (await fetch(`${origin}/metrics`)).text()).matchAll(/^tickmesh_effects_(\S+) (.+)$/gm)
      return Object.fromEntries(
        Array.from(lines, ([, name = '', value]) => [name.replace(/{place="(\w+)"}/, ' $1'), Number(value)]),
      )
    },
    async call(name: string, args: object, token = CHANGE) {
      const headers = { 'Content-Type': 'application/json', Authorization: `Bearer ${token}` }
      return (
        await fetch(`${origin}/dashboard/api/${name}`, { method: 'POST', headers, body: JSON.stringify(args) })
      ).json()
    },
  }
}

it('an operator counts, lists, retries and drops the effects in the outbox', async () => {
  const file = newPath()
  await using(SQLITE, file, async ({ ask, sql }) => {
    const data = JSON.stringify({ token: NOTE })
    const rows = ['a', 'b', 'c', 'd'].map((id) => ({ id, game: 'mint', room: 'r', name: 'pay', data, account: id }))
    await ask('addEffects', { effects: rows.map((row) => (row.id === 'd' ? { ...row, owner: 'player:main:d' } : row)) })
    sql(`UPDATE tickmesh_outbox SET state = 'parked', crashes = 3, added_ms = ${Date.now() - 3_600_000}`)
  })
  const paid: string[] = []
  const { server, metrics, call } = await start(file, ({ id }) => void paid.push(id))
  const [log] = (['log', 'error'] as const).map((name) => vi.spyOn(console, name).mockImplementation(() => {}))
  onTestFinished(() => void vi.restoreAllMocks())
  const run = (line: string) =>
    effects.run([...line.split(' '), '--database', file]).then(() => log?.mock.lastCall?.[0])

  expect(await metrics()).toMatchObject({
    'pending outbox': 4,
    parked: 4,
    'oldest_seconds outbox': expect.closeTo(3_600, -3),
  })
  expect((await call('overview', {})).reasons).toEqual([expect.stringContaining('stuck in the outbox')])
  expect(await run('list --account b')).toMatch(/^{"id":"b","state":"parked".*"data":{"token":"ann\\u009b2J\\u202e"}}$/)
  expect(await run('list --game other --json')).toBe('[]')

  await expect(run('drop a x')).rejects.toThrow('the outbox has no effect "x"')
  await expect(run('drop')).rejects.toThrow('effects drop ID...')
  await expect(run('retry --game mint')).rejects.toThrow('--game belongs to list')
  await expect(run('list --skip=-1')).rejects.toThrow('must be a whole number')
  expect(await call('effects.drop', { id: 'a' }, READ)).toMatchObject({ code: 'REQUEST_REFUSED' })
  expect(await call('effects.retry', {})).toMatchObject({ code: 'BAD_ARGUMENT' })
  expect(await call('effects', { skip: '1' }, READ)).toMatchObject({ code: 'BAD_ARGUMENT' })
  expect(await call('effects', {}, READ)).toMatchObject({ totals: { pending: 4, parked: 4 } })

  expect(JSON.parse(await run('drop a'))).toMatchObject({ id: 'a', data: { token: NOTE } })
  expect(await call('effects.drop', { id: 'd' })).toMatchObject({ id: 'd', data: { token: NOTE } })
  await expect(run('retry d')).rejects.toThrow('Its answer waits for its player')
  expect(await run('retry b')).toBe('1 effect is due now.')
  expect(await call('effects.retry', { id: 'c' })).toEqual(['c'])
  await expect.poll(metrics, { timeout: 10_000 }).toMatchObject({ 'pending outbox': 0, parked: 0 })
  expect(paid.sort()).toEqual(['b', 'c'])
  const record = await server.accounts?.record()
  expect(record?.map(({ action, account }) => `${action} ${account}`).sort()).toEqual([
    'effects.drop a',
    'effects.drop d',
    'effects.retry b',
    'effects.retry c',
  ])
  expect(record?.find(({ account }) => account === 'd')).toMatchObject({
    by: 'ann',
    detail: `pay d {"token":"${NOTE}"}`,
  })
}, 60_000)

it('a server without a database counts the effects of its rooms', async () => {
  let finish = () => {}
  const answer = new Promise<void>((resolve) => (finish = resolve))
  const { server, metrics, call } = await start(undefined, () => answer)
  const client = await join(game, server.url, { link: 'websocket' })
  onTestFinished(() => client.leave())
  await expect.poll(async () => (await metrics())['oldest_seconds rooms']).toBeGreaterThan(0)
  expect(await call('effects.rooms', {})).toMatchObject([{ result: { pending: 1, oldest: [{ name: 'pay' }] } }])
  expect(await call('effects', {})).toMatchObject({ effects: [] })
  finish()
  await expect.poll(metrics).toEqual({
    'pending rooms': 0,
    'oldest_seconds rooms': 0,
    'pending outbox': 0,
    'oldest_seconds outbox': 0,
    parked: 0,
  })
})

it('the metrics of an idle server let a serverless database sleep, and the oldest effect still ages', async () => {
  let [nowMs, answered, queries] = [0, 0, 0]
  const count = vi.fn().mockResolvedValue([{ game: 'mint', pending: 1, parked: 1, oldestAgeMs: 9_000_000 }])
  const request = () => count(queries++).finally(() => answered++)
  const gauge = new OutboxGauge({ database: { request }, nowMs: () => nowMs, answered: () => answered })
  await Promise.all([gauge.read(), gauge.read()])
  nowMs = 600_000
  expect([await gauge.read(), queries]).toEqual([{ pending: 1, parked: 1, oldestAgeMs: 9_600_000 }, 1])
  answered++
  count.mockRejectedValueOnce(new Error('away')).mockResolvedValue([])
  expect([await gauge.read(), queries]).toMatchObject([{ pending: 1 }, 2])
  for (const ms of [1_800_001, 9_000_000]) {
    nowMs = ms
    expect([await gauge.read(), queries]).toEqual([{ pending: 0, parked: 0, oldestAgeMs: 0 }, 3])
  }
})

it('erasing an account leaves its pending effects, and names them', async () => {
  const file = newPath()
  const effect = { id: 'r/1', game: 'mint', room: 'r', name: 'pay', data: '7', account: 'ann' }
  await using(SQLITE, file, ({ ask }) => ask('addEffects', { effects: [effect] }))
  const [log] = (['log', 'error'] as const).map((name) => vi.spyOn(console, name).mockImplementation(() => {}))
  onTestFinished(() => void vi.restoreAllMocks())
  const run = (verb: string) => account.run([verb, 'ann', '--database', file]).then(() => log?.mock.lastCall?.[0])
  expect(await run('delete')).toContain('npx tickmesh effects drop "r/1"')
  expect(JSON.parse(await run('export')).pendingEffects).toEqual([{ id: 'r/1', name: 'pay', data: 7 }])
})

it('without a database, what is given up goes whole into a private file, which the log names', () => {
  const [path, messages] = [`${folder}/new/given-up-effects.jsonl`, [] as string[]]
  const line = givenUpLine('den', { id: 'den/1', name: 'pay', key: 'ann', data: { token: 'golden' } }, 'of a test')
  const log = scrubbed(({ message }) => void messages.push(message))
  keepingGivenUpEffects(log, path)(line)
  keepingGivenUpEffects(log, `${path}/no-folder`)(line)
  expect(JSON.parse(readFileSync(path, 'utf8'))).toMatchObject({ id: 'den/1', key: 'ann', data: { token: 'golden' } })
  expect(messages).toEqual([
    expect.stringContaining(`kept whole in ${path}.`),
    expect.stringContaining('cannot be kept'),
  ])
  expect([messages.join().includes('golden'), statSync(path).mode & 0o777]).toEqual([false, 0o600])
})
