/** Three real shards without journals, which a supervisor restarts. One room's code hangs or exits its shard. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'tickmesh/client'
import { expect, it, onTestFailed, onTestFinished } from 'vitest'
import { FOR_LIGHT_LOAD } from '../../scripts/rigs/source-flags.ts'
import { startPostgres } from '../stores/postgres-process.ts'
import { game } from './bad-shard-process.ts'

const soon = (read) => expect.poll(read, { timeout: 60_000, interval: 100 })
const KEYS = [Buffer.alloc(32, 7).toString('base64')]

function supervisor(options = {}) {
  const running = new Set()
  // A shard without a database has its outbox file below its working folder.
  const cwd = mkdtempSync(`${tmpdir()}/tickmesh-bad-shards-`)
  let [text, started, isOver] = ['', 0, false]
  onTestFinished(() => {
    isOver = true
    for (const { child } of running) child.kill('SIGKILL')
    rmSync(cwd, { recursive: true, force: true, maxRetries: 3 })
  })
  onTestFailed(() => void process.stderr.write(text))
  async function start(place, fault) {
    const seeds = [...running].flatMap(({ address }) => address ?? [])
    const bootstrap = started === 0 ? { found: 'alone' } : { join: seeds }
    const network = { host: '127.0.0.1', port: 0 }
    const cluster = { cluster: 'test', name: `s${started++}`, keys: KEYS, rebalance: false, ...network, ...bootstrap }
    const env = {
      ...process.env,
      // A server that sees itself under test keeps no outbox file.
      NODE_ENV: undefined,
      BAD_SHARD: JSON.stringify({ ...options, place, fault, cluster, ops: { hangMs: 10_000 } }),
    }
    const child = fork(new URL('./bad-shard-process.ts', import.meta.url), {
      execArgv: FOR_LIGHT_LOAD,
      cwd,
      env,
      silent: true,
    })
    const shard = { child }
    running.add(shard)
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (text += data))
    const [listening] = await Promise.race([once(child, 'message'), once(child, 'close')])
    if (!isOver) expect(listening?.url, text).toBeDefined()
    child.on('exit', (code) => running.delete(shard) && !isOver && code !== 0 && start(place, fault))
    return Object.assign(shard, listening)
  }
  return { start, running, text: () => text }
}

const sizeSeenBy = ({ child }) => child.send('size') && once(child, 'message').then(([size]) => size)
const enter = ({ url }, room) => join(game, url, { room, link: 'websocket', retryMs: 30_000, development: false })

async function cluster(place, fault, options = {}) {
  const { start, running, text } = supervisor(options)
  const first = await start(place, fault)
  // Both rooms begin on the first shard.
  const [good, bad] = [await enter(first, 'good'), await enter(first, 'bad')]
  onTestFinished(() => void Promise.allSettled([good.leave(), bad.leave()]))
  for (const shard of await Promise.all([start(place, fault), start(place, fault)]))
    await soon(() => sizeSeenBy(shard)).toBe(3)
  for (const client of [good, bad]) await client.request('ping', {})
  return { first, running, good, bad, text, faults: () => text().match(/^fault$/gm)?.length ?? 0 }
}

async function startDatabase() {
  const postgres = await startPostgres([])
  onTestFinished(() => postgres.end())
  await postgres.sql(`CREATE USER game PASSWORD 'secret'`)
  await postgres.sql('CREATE DATABASE game OWNER game')
  return `postgres://game:secret@127.0.0.1:${postgres.port}/game`
}

const ping = (client) => client.request('ping', {}, { timeoutMs: 60_000 })

it('an effect that hangs after an await is parked after one crash, and its match continues', async () => {
  const { good, bad, text, faults } = await cluster('an async effect', 'hangs')
  bad.request('sabotage', {}).catch(() => {})
  await soon(text).toMatch(/effect-parked .*crashed the server/)
  await Promise.all([ping(good), ping(bad)])
  expect([faults(), text().includes('disposed')]).toEqual([1, false])
})

it('an effect that exits a shard from the outbox is parked after one crash', async () => {
  const { good, bad, text, faults } = await cluster('the outbox', 'exits', { database: await startDatabase() })
  bad.request('sabotage', {}).catch(() => {})
  await soon(text).toMatch(/effect-parked .*crashed/)
  await ping(good)
  expect([faults(), text().includes('effects-given-up')]).toEqual([1, false])
})

it('a timer in a saved world takes down two shards, and then all refuse that world', async () => {
  const { first, running, good, text, faults } = await cluster('a timer', 'exits', { database: await startDatabase() })
  const visit = (shard) => enter(shard, 'town').then((client) => onTestFinished(() => void client.leave()), String)
  await (await enter(first, 'town')).request('sabotage', {})
  await expect.poll(() => visit([...running][0]), { timeout: 150_000, interval: 1_000 }).toContain('has crashed')
  await soon(() => [...running].filter(({ url }) => url !== undefined)).toHaveLength(3)
  for (const shard of running) await soon(() => visit(shard)).toContain('has crashed')
  await ping(good)
  expect([faults(), text().includes('row-blamed')]).toEqual([2, true])
}, 240_000)

it('a player who is slow to retry follows a held room to the shard of the rollback', async () => {
  const { start, text } = supervisor()
  const first = await start()
  const ann = await enter(first, 'main')
  onTestFinished(() => void ann.leave().catch(() => {}))
  const bad = await start('onTick', 'throws')
  await soon(() => sizeSeenBy(bad)).toBe(2)
  first.child.kill('SIGTERM')
  await once(first.child, 'exit')
  await soon(text).toContain('room-held')
  const rollback = await start()
  await soon(() => sizeSeenBy(rollback)).toBe(2)
  bad.child.kill('SIGTERM')
  // The client stands still for longer than the migration and the stop alone take.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_500)
  await expect(ann.request('ping', {}, { timeoutMs: 15_000 })).resolves.toEqual({})
  await soon(() => bad.child.exitCode).toBe(0)
  // A shard that left while it waited would join again.
  expect(text().match(/^cluster-life-began/gm)).toHaveLength(3)
}, 90_000)
