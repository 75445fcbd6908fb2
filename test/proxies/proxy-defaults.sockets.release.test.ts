/** Puts a server behind HAProxy and nginx as operators do who set only what these programs demand. */
import { once } from 'node:events'
import { get } from 'node:http'
import { connect } from 'node:net'
import { join as pathOf } from 'node:path'
import { join, type Room } from '@tickmesh/client'
import { type Server, serve } from '@tickmesh/server'
import { DEFAULT_LIMITS } from '@tickmesh/server/internal'
import { afterAll, afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { type Crowd, crowd, crowdRules } from './crowd.ts'
import { blockOf, Certificate, RealProxy } from './real-proxy.ts'

const certificate = new Certificate()
let server: Server<Crowd>

beforeEach(async () => {
  server = await serve(crowd, crowdRules, {
    host: '127.0.0.1',
    log: () => {},
    trustedProxies: ['loopback'],
    // Without an option of its own, a server does not limit players on its own machine.
    // The players run in this process, too, so the server would count their work as its own.
    limits: { connectionsPerAddress: DEFAULT_LIMITS.connectionsPerAddress, maxBusyShare: 1 },
    handleRequest: (_request, response) => void response.end('the page'),
  })
})
afterEach(() => server.close())
afterAll(() => certificate.remove())

async function behind(program: 'nginx' | 'haproxy', block: string): Promise<RealProxy> {
  const port = await freePort()
  const { port: game } = server
  const proxy = new RealProxy(program, certificate.dir, port, [game, game, game], block)
  onTestFinished(() => proxy.stop())
  return proxy
}

/** Returns what HAProxy found at its last check of the server, such as `UP L7OK 200`. */
function healthOf(): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = ''
    const socket = connect(pathOf(certificate.dir, 'haproxy.sock'), () => void socket.write('show stat\n'))
    socket.setEncoding('utf8').on('data', (chunk: string) => {
      text += chunk
    })
    socket.on('error', reject).on('end', () => {
      const [names = [], ...rows] = text.split('\n').map((line) => line.replace(/^# /, '').split(','))
      const row = rows.find((fields) => fields[names.indexOf('svname')] === 'a') ?? []
      resolve(['status', 'check_status', 'check_code'].map((name) => row[names.indexOf(name)]).join(' '))
    })
  })
}

const UPGRADES =
  'proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection "upgrade";'

it.skipIf(findServer('nginx') === undefined).each([
  ['no options', ''],
  ['the options for WebSockets', UPGRADES],
  ['those, and the name of the host', `${UPGRADES} proxy_set_header Host $host;`],
  ['those, and the host as the client wrote it', `${UPGRADES} proxy_set_header Host $http_host;`],
  ['HTTP/1.1, and the name of the host', 'proxy_http_version 1.1; proxy_set_header Host $host;'],
])('nginx does not get the metrics without X-Forwarded-For, with %s', async (_, options) => {
  const proxy = await behind(
    'nginx',
    `server { listen 443; location / { proxy_pass http://10.0.0.4:8080; ${options} } }`,
  )
  await proxy.ready(async () => (await fetch(`http://127.0.0.1:${proxy.port}/`)).ok)
  for (const host of ['game.example', `localhost:${server.port}`]) {
    const [answer] = await once(
      get({ host: '127.0.0.1', port: proxy.port, path: '/metrics', headers: { host } }),
      'response',
    )
    expect(answer.resume().statusCode, host).toBe(403)
  }
})

it.skipIf(findServer('nginx') === undefined)(
  'nginx shows the page without any option for its version of HTTP',
  async () => {
    const proxy = await behind('nginx', 'server { listen 443; location / { proxy_pass http://10.0.0.4:8080; } }')
    const page = async () => (await fetch(`http://127.0.0.1:${proxy.port}/`)).text()
    await proxy.ready(async () => (await page()) === 'the page')
  },
)

it.skipIf(findServer('nginx') === undefined)(
  '100 players of one address play through nginx, with the usual limits',
  async () => {
    const proxy = await behind('nginx', blockOf('nginx').replace('listen 443 ssl', 'listen 443'))
    const url = `ws://127.0.0.1:${proxy.port}/boats/tickmesh`
    await proxy.ready(async () => (await fetch(`http://127.0.0.1:${proxy.port}/boats/readyz`)).ok)
    const players: Room<Crowd>[] = []
    for (let room = 0; room < 10; room++) {
      const sample = () => ({ move: { x: 1, y: 0 } })
      const joining = Array.from({ length: 10 }, () => join(crowd, url, { room: `class-${room}`, sample }))
      players.push(...(await Promise.all(joining)))
    }
    expect(server.stats.players).toBe(100)
    await Promise.all(players.map((player) => player.leave()))
  },
)

it.skipIf(findServer('haproxy') === undefined)(
  'HAProxy sees by its plain check whether a server takes players',
  async () => {
    const proxy = await behind(
      'haproxy',
      `listen game
  mode http
  bind :443
  timeout client 10s
  timeout server 10s
  timeout connect 1s
  option httpchk
  server a 10.0.0.4:8080 check inter 100ms
`,
    )
    await proxy.ready(async () => (await healthOf()) === 'UP L7OK 200')
    const player = await join(crowd, server.url, { sample: () => ({ move: { x: 0, y: 0 } }) })
    const drained = server.drain({ timeoutMs: 20_000 })
    await proxy.ready(async () => (await healthOf()) === 'DOWN L7STS 503')
    expect(player.open).toBe(true)
    await player.leave()
    await drained
  },
)
