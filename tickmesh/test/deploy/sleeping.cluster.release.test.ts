/** Runs a server with the variables of `tickmesh deploy fly --sleep`, behind a proxy that wakes it. */
import { readFileSync } from 'node:fs'
import { parse } from 'smol-toml'
import { join, lobby } from 'tickmesh/client'
import { expect, it, onTestFinished } from 'vitest'
import { freePort, freePortsInARow } from '../../../scripts/rigs/free-ports.ts'
import { startPostgres } from '../../../test/stores/postgres-process.ts'
import { SampleProject } from '../cli/sample-project.ts'
import { game } from './farm.ts'
import { wakingProxy } from './waking-proxy.ts'

const soon = (read: () => unknown) => expect.poll(read, { timeout: 40_000 })

async function postgresUrl() {
  const postgres = await startPostgres([])
  onTestFinished(() => postgres.end())
  await postgres.sql(`CREATE USER game PASSWORD 'secret'`)
  await postgres.sql('CREATE DATABASE game OWNER game')
  return `postgres://game:secret@127.0.0.1:${postgres.port}/game`
}

async function deployed(database: string, flag: string) {
  const project = new SampleProject()
  onTestFinished(() => project.remove())
  const read = (name: string) => readFileSync(`${project.folder}/${name}`, 'utf8')
  project.write({
    'src/server.ts': readFileSync(new URL('farm.ts', import.meta.url), 'utf8'),
    'package.json': JSON.stringify({
      type: 'module',
      scripts: { start: 'tickmesh start --sleep-after-ms 1500' },
      dependencies: { tickmesh: '*', 'node-datachannel': '*' },
    }),
    'package-lock.json': '{}',
  })
  expect(await project.run('build').exited).toBe(0)
  expect(await project.run('deploy', 'fly', '--sleep').exited).toBe(0)
  const { env, checks } = parse(read('fly.toml')) as {
    env: Record<string, string>
    checks: { alive: { path: string } }
  }
  const port = await freePort()
  Object.assign(project.variables, env, {
    PORT: `${port}`,
    TICKMESH_HOST: '127.0.0.1',
    TICKMESH_SHARDS: 'off',
    TICKMESH_WEBRTC_BIND_ADDRESS: '127.0.0.1',
    TICKMESH_WEBRTC_PORT_RANGE: `${await freePortsInARow(2)}`,
    ...(database === 'PostgreSQL' && { TICKMESH_DATABASE: await postgresUrl() }),
  })
  return { project, read, proxy: await wakingProxy(port, checks.alive.path, () => project.run('start', flag)) }
}

it.each([
  ['SQLite', '--shards=2'],
  ['PostgreSQL', '--keep-matches'],
])('on %s with %s, a server sleeps only when unused, and wakes whole', { timeout: 180_000 }, async (database, flag) => {
  const { project, read, proxy } = await deployed(database, flag)
  project.variables.TICKMESH_PARK_AFTER_MS = '0'
  async function visit(link: 'webrtc' | 'websocket', count: number) {
    const player = await join(game, proxy.url, { auth: 'ann', link, retryMs: 60_000 })
    onTestFinished(() => void player.leave())
    // A visitor who gets in just before the stop has its answer from the next server.
    expect(await player.request('harvest', {}, { timeoutMs: 60_000 })).toEqual({ harvests: count, crops: count })
    return player
  }
  /** These checks take more than twice the server's delay. */
  async function staysAwake() {
    const { checks } = proxy
    await soon(() => proxy.checks).toBeGreaterThan(checks + 14)
    expect(proxy.runs.map((run) => run.text().includes('unused'))).toEqual([false])
  }

  const player = await visit('webrtc', 1)
  for (const socket of proxy.sockets) socket.destroy()
  await staysAwake()
  expect(proxy.sockets.size).toBe(0)

  await player.request('order', {})
  await player.leave()
  await staysAwake()
  project.write({ shop: '' })
  await soon(() => proxy.isRunning).toBe(false)
  expect(await proxy.runs[0]?.exited).toBe(0)
  const order = read('shop')
  expect(order).toMatch(/^(?!undefined).+\n$/)

  await (await visit('websocket', 2)).leave()
  // This visitor arrives while the server stops.
  await proxy.runs.at(-1)?.prints(/unused/)
  await (await visit('websocket', 3)).leave()
  // Railway and Render stop the server themselves.
  proxy.runs.at(-1)?.process.kill('SIGTERM')
  expect(await proxy.runs.at(-1)?.exited).toBe(0)
  await visit('websocket', 4)
  // A world that was saved with a pending effect may repeat it, with the same id.
  expect(read('shop').replaceAll(order, '')).toBe('')
})

it.each(['--no-keep-matches', '--shards=2'])(
  'with %s, forgotten clients let the server sleep, and wake it with their saves',
  { timeout: 180_000 },
  async (flag) => {
    const { project, proxy } = await deployed('SQLite', flag)
    project.variables.TICKMESH_LOBBY = 'true'
    let player = await join(game, proxy.url, { auth: 'ann', link: 'webrtc', retryMs: 60_000 })
    const halls = await Promise.all([1, 2].map((shard) => lobby(game, `${proxy.url}?shard=${shard}`, { auth: 'bob' })))
    onTestFinished(() => {
      void player.leave()
      for (const hall of halls) hall.close()
    })
    const connected = () => [!player.connection.parked, ...halls.map((hall) => hall.connected)]
    // One player keeps the clients of all shards connected, for longer than the 4.5 s after which they are parked.
    for (let n = 0; n < 8; n++) {
      await player.request('harvest', {})
      const { checks } = proxy
      await soon(() => proxy.checks).toBeGreaterThan(checks + 3)
      expect(connected()).toEqual([true, true, true])
    }
    await soon(() => proxy.isRunning).toBe(false)
    expect([proxy.runs.length, ...connected()]).toEqual([1, false, false, false])

    await halls[0]?.createParty()
    player = await player.joinAgain()
    expect(await player.request('harvest', {})).toEqual({ harvests: 9, crops: 9 })
  },
)
