/**
 * Examines real servers with mistakes made on purpose. All servers, proxies and shards are started here, on loopback, at
 * ports that the system chose.
 */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect, createServer as createTcpServer } from 'node:net'
import { afterEach, expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { endingsInBackground } from '../../../scripts/rigs/in-background.ts'
import type { ClockReading } from '../../src/doctor/clock-skew.ts'
import { checkCluster } from '../../src/doctor/cluster.ts'
import { askDoctor, examineServer } from '../../src/doctor/doctor.ts'
import type { Finding } from '../../src/doctor/finding.ts'
import { askByHttp, NETWORK } from '../../src/doctor/network-queries.ts'
import { startStubServer } from '../../src/doctor/stub-server.ts'
import { readSettings, type ServeOptions, serve } from '../../src/index.ts'
import { findPortFault } from '../../src/transport/udp-diagnosis.ts'
import { walkerRules, walkers } from '../test-game.ts'
import { testTls } from '../transport/listener-rig.ts'
import { type ProxySettings, startProxy } from './reverse-proxy.ts'

const KEY = Buffer.alloc(32, 1).toString('base64')
const OTHER_KEY = Buffer.alloc(32, 2).toString('base64')
const LOOPBACK = { host: '127.0.0.1', port: 0, development: false, log: () => {} } as const

const open: { close(): unknown }[] = []
const inBackground = endingsInBackground()
afterEach(() => inBackground(closeAll()))

async function closeAll(): Promise<void> {
  for (const each of open.splice(0).reverse()) await each.close()
}

async function start(options: ServeOptions = {}) {
  const server = await serve(walkers, walkerRules, { ...LOOPBACK, ...options })
  open.push(server)
  return server
}

async function proxyTo(settings: ProxySettings) {
  const proxy = await startProxy(settings)
  open.push(proxy)
  return proxy
}

/** What the doctor says about addresses and shards. The machine on which the test runs is another matter. */
function aboutNetwork(findings: readonly Finding[]) {
  const machine = /^(NODE|PRODUCTION|DEVELOPMENT|OPEN_FILES|CPU|MEMORY|WEBSOCKETS|CLOCK)/
  return findings.filter(({ code }) => !machine.test(code)).map(({ level, code }) => `${level} ${code}`)
}

test.each(['ws', 'uWebSockets.js'] as const)(
  'examines a running server behind a good proxy (transport %s)',
  async (transport) => {
    const options = { trustedProxies: ['loopback'], transport, ops: { metrics: { token: 'a-token-for-the-test' } } }
    const server = await start(options)
    const proxy = await proxyTo({ to: server.port })
    const publicUrl = `ws://127.0.0.1:${proxy.port}`
    const findings = await examineServer({ options: { ...LOOPBACK, ...options, port: server.port }, publicUrl })
    expect(aboutNetwork(findings)).toEqual(['ok READY', 'ok PUBLIC_URL', 'ok PROXY', 'ok METRICS'])
  },
)

test('finds the server behind a proxy that cuts off its own path', async () => {
  const options = { trustedProxies: ['loopback'] }
  const server = await start(options)
  const proxy = await proxyTo({ to: server.port, ownPath: '/arena' })
  const publicUrl = `ws://127.0.0.1:${proxy.port}/arena`
  const findings = await examineServer({ options: { ...LOOPBACK, ...options, port: server.port }, publicUrl })
  expect(aboutNetwork(findings)).toContain('ok PUBLIC_URL')
})

test('finds the mistakes of a proxy and its server', async () => {
  const server = await start()
  const options = { ...LOOPBACK, port: server.port }
  const proxy = await proxyTo({ to: server.port, passesUpgrades: false })
  const findings = await examineServer({ options, publicUrl: `ws://127.0.0.1:${proxy.port}` })
  expect(aboutNetwork(findings)).toEqual([
    'problem PUBLIC_URL_NO_UPGRADE',
    'problem PROXY_NOT_TRUSTED',
    'warning METRICS_CLOSED',
    'ok READY',
  ])
  expect(findings.find(({ code }) => code === 'PROXY_NOT_TRUSTED')?.remedy).toContain('--trusted-proxies 127.0.0.1.')
})

test.each([
  ['passes on the host', true],
  ['names the address of the server as the host', false],
])('finds a proxy that leaves no trace, and %s', async (_, passesHost) => {
  const server = await start()
  const proxy = await proxyTo({ to: server.port, namesPlayers: false, passesHost })
  const options = { ...LOOPBACK, port: server.port }
  const findings = await examineServer({ options, publicUrl: `ws://127.0.0.1:${proxy.port}` })
  expect(aboutNetwork(findings)).toEqual(
    expect.arrayContaining(['problem PROXY_HIDES_PLAYERS', 'warning METRICS_CLOSED']),
  )
})

test('takes a server that players reach directly for one without a proxy', async () => {
  const server = await start()
  const findings = await examineServer({ options: { ...LOOPBACK, port: server.port }, publicUrl: server.url })
  expect(aboutNetwork(findings)).toEqual(['ok READY', 'ok PUBLIC_URL', 'ok PROXY', 'ok METRICS'])
})

test('shows how requests arrive if the server does not run, and asks players to come back', async () => {
  const standIn = await startStubServer({ ...LOOPBACK, trustedProxies: ['loopback'] }, undefined)
  open.push(standIn)
  const proxy = await proxyTo({ to: standIn.port })
  // Otherwise a proxy that checks the health would send nothing.
  expect(await askByHttp(new URL(`http://127.0.0.1:${standIn.port}/readyz`))).toMatchObject({ status: 200 })
  const mark = '0123456789abcdef0123456789abcdef'
  await askByHttp(new URL(`http://127.0.0.1:${proxy.port}/tickmesh/visit?mark=${mark}`), { method: 'POST' })
  expect(await standIn.arrived(mark)).toMatchObject({ isTrusted: true, host: `127.0.0.1:${proxy.port}` })
  const player = new WebSocket(`ws://127.0.0.1:${proxy.port}/tickmesh`)
  const [, reason] = await once(player, 'close')
  expect(String(reason)).toMatch(/^SERVER_STOPPING: /)
})

test('names the right path, also before the server runs', async () => {
  const port = await startOtherProgram()
  await open.pop()?.close()
  const options = { ...LOOPBACK, port }
  const findings = await examineServer({ options, publicUrl: `http://127.0.0.1:${port}/game` })
  expect(findings[0]).toMatchObject({
    code: 'PUBLIC_URL_PATH',
    remedy: `Set --public-url ws://127.0.0.1:${port}/tickmesh.`,
  })
})

test('says if the public URL leads to another server', async () => {
  const [server, other] = [await start(), await start()]
  const options = { ...LOOPBACK, port: server.port }
  const findings = await examineServer({ options, publicUrl: other.url })
  expect(aboutNetwork(findings)).toContain('problem PUBLIC_URL_ELSEWHERE')
})

async function startOtherProgram(): Promise<number> {
  const program = createServer((_request, response) => response.writeHead(404).end()).listen(0, '127.0.0.1')
  await once(program, 'listening')
  open.push(program)
  return (program.address() as AddressInfo).port
}

test('says if another program has the port', async () => {
  const port = await startOtherProgram()
  const findings = await examineServer({ options: { ...LOOPBACK, port } })
  expect(aboutNetwork(findings)).toEqual(['problem PORT_IN_USE'])
})

test('says that browsers refuse a self-signed certificate', async () => {
  const server = await start({ tls: testTls })
  const options = { ...LOOPBACK, port: server.port, tls: testTls }
  const findings = await examineServer({ options, publicUrl: server.url })
  expect(aboutNetwork(findings)).toEqual(expect.arrayContaining(['problem CERTIFICATE_REFUSED', 'ok PUBLIC_URL']))
})

test.each<ServeOptions>([
  { webrtc: { publicPort: 4000 } },
  { spectators: { minDelayMs: 9, maxDelayMs: 5 } },
  { tickets: { audience: 'boats', keys: [{ id: 'a', secret: 'short' }] } },
  { cluster: { cluster: 'boats', port: 0, dashboard: { token: 'short' } } },
])('refuses what the server refuses: %j', async (options) => {
  await expect(start(options)).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
  const findings = await examineServer({ options: { ...LOOPBACK, ...options } })
  expect(aboutNetwork(findings)).toContain('problem CANNOT_START')
})

test('knows whether a UDP port for WebRTC is free', async () => {
  const taken = createSocket('udp4').bind(0, '127.0.0.1')
  await once(taken, 'listening')
  const { port } = taken.address()
  const options = { bindAddress: '127.0.0.1', portRange: { begin: port, end: port } }
  expect(await findPortFault(options)).toBe('EADDRINUSE')
  taken.close()
  await once(taken, 'close')
  expect(await findPortFault(options)).toBeUndefined()
})

function shard(name: string, keys: readonly string[], join: readonly string[] = [], cluster = 'boats') {
  return { ...LOOPBACK, cluster: { cluster, name, keys, join, host: '127.0.0.1', port: 0 } }
}

async function seedAddress(): Promise<string> {
  const seed = await start(shard('a', [KEY]))
  return seed.cluster?.address ?? ''
}

test('a new shard finds the others, and hears that two are too few', async () => {
  const options = shard('b', [KEY], [await seedAddress()])
  expect(aboutNetwork(await examineServer({ options }))).toEqual([
    'warning WAY_UNCHECKED',
    'warning TWO_SHARDS',
    'ok PORT',
    'ok METRICS',
    'ok SEED',
  ])
})

test('--public-url counts as the URL of the shard', async () => {
  const url = `ws://127.0.0.1:${await startOtherProgram()}`
  const flags = '--json --host 127.0.0.1 --port 0 --cluster boats --cluster-port 0 --advertise 10.0.0.4'.split(' ')
  const { text } = await askDoctor([...flags, '--public-url', url], {}, readSettings)
  expect(text).toContain('PUBLIC_URL_OTHER')
  expect(text).not.toContain('NO_PUBLIC_URL')
})

test('refuses TICKMESH_PUBLIC_URL without a cluster, as the server does', async () => {
  const { url } = await start()
  const { text } = await askDoctor(['--host', '127.0.0.1'], { TICKMESH_PUBLIC_URL: url }, readSettings)
  expect(text).toContain('The variable TICKMESH_PUBLIC_URL has no effect without --cluster.')
})

test('a shard with the wrong key, cluster or name hears it', { tags: ['long'] }, async () => {
  const seed = await seedAddress()
  const hear = async (options: ServeOptions) => aboutNetwork(await examineServer({ options }))
  expect(await hear(shard('b', [OTHER_KEY], [seed]))).toContain('problem KEY_REFUSED')
  expect(await hear(shard('b', [], [seed]))).toContain('problem KEY_REFUSED')
  expect(await hear(shard('b', [KEY], [seed], 'planes'))).toContain('problem OTHER_CLUSTER')
  expect(await hear(shard('a', [KEY], [seed]))).toContain('problem NAME_TAKEN')
})

test.runIf(process.platform === 'linux')(
  'looks at shards that have the same port at other addresses of the machine',
  { tags: ['long'] },
  async () => {
    const seed = await seedAddress()
    const at = { host: '127.0.0.2', port: Number(seed.split(':')[1]) }
    const hear = async (key: string) => {
      const options = shard('b', [key], [seed])
      return aboutNetwork(await examineServer({ options: { ...options, cluster: { ...options.cluster, ...at } } }))
    }
    expect(await hear(KEY)).toContain('ok SEED')
    expect(await hear(OTHER_KEY)).toContain('problem KEY_REFUSED')
  },
)

test('a shard that others answer only by TCP hears that UDP is closed', { tags: ['long'] }, async () => {
  const to = Number((await seedAddress()).split(':')[1])
  const tcp = createTcpServer((near) => {
    const far = connect(to, '127.0.0.1')
    near.on('error', () => far.destroy()).pipe(far)
    far.on('error', () => near.destroy()).pipe(near)
  }).listen(0, '127.0.0.1')
  await once(tcp, 'listening')
  open.push(tcp)
  const { port } = tcp.address() as AddressInfo
  // Stands for a firewall: takes the packets, and drops them.
  const udp = createSocket('udp4').bind(port, '127.0.0.1')
  await once(udp, 'listening')
  open.push(udp)
  const findings = await examineServer({ options: shard('b', [KEY], [`127.0.0.1:${port}`]) })
  expect(aboutNetwork(findings)).toContain('problem UDP_CLOSED')
})

test('compares the clock with that of a shard, but asks only at addresses that --join names', async () => {
  const askedOf = async (seed: string) => {
    const asked: string[] = []
    const options = shard('b', [KEY], [seed]).cluster
    const clocks: ClockReading[] = []
    const checks = checkCluster(options, false, clocks, {
      ...NETWORK,
      isHere: () => false,
      async ask(url) {
        asked.push(`${url}`)
        const headers = { date: 'Tue, 01 Dec 2026 10:00:00 GMT' }
        return { status: 200, headers, body: 'ok', askedMs: 0, answeredMs: 0 }
      },
    })
    for await (const { level } of checks) expect(level).not.toBe('problem')
    return { asked, clocks: clocks.map(({ from, dateMs }) => [from, dateMs]) }
  }
  const near = await start(shard('a', [KEY]))
  const address = near.cluster?.address ?? ''
  const healthUrl = `ws://127.0.0.1:${near.port}/healthz`
  expect(await askedOf(address)).toEqual({ asked: [healthUrl], clocks: [[address, Date.UTC(2026, 11, 1, 10)]] })

  const options = shard('a', [KEY])
  const named = await start({ ...options, cluster: { ...options.cluster, url: 'wss://game.example' } })
  expect(await askedOf(named.cluster?.address ?? '')).toEqual({ asked: [], clocks: [] })
})
