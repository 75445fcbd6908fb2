/** Plays a game over WebRTC in Chromium with a bundled client, and tests what happens where WebRTC does not work. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { fileURLToPath } from 'node:url'
import type { RoomStats } from '@tickmesh/client'
import { type IceServer, type ServeOptions, type Server, serve, turnCredentials } from '@tickmesh/server'
import type { Browser, Page } from 'playwright-core'
import { build, defaultClientConditions, type Rolldown } from 'vite'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { type Duel, duel, duelRules } from '../../bench/src/lab/duel.ts'
import { findServer } from '../../scripts/install/servers.mjs'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { DISABLE_FEATURES } from '../../scripts/rigs/launch-chromium.ts'
import { launchHeadlessShell } from '../../scripts/rigs/launch-headless-shell.ts'
import { blockedUdp } from '../../server/test/transport/blocked-udp.ts'
import { PortMapping } from '../../server/test/transport/port-mapping.ts'
import { startTurnServer } from './turn-server.ts'

const PATIENCE = { timeout: 20_000 }
const files = new Map<string, string | Uint8Array>()
let browser: Browser
const servers: Server<Duel>[] = []
const pages: Page[] = []
const ends: (() => unknown)[] = []
/** What pages get at `/turn`. */
let credentials = (): readonly IceServer[] => []

async function buildPage(): Promise<void> {
  const built = (await build({
    root: fileURLToPath(new URL('webrtc-page/', import.meta.url)),
    configFile: false,
    logLevel: 'warn',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: { write: false, target: 'es2022' },
  })) as Rolldown.RolldownOutput
  for (const file of built.output) files.set(`/${file.fileName}`, file.type === 'chunk' ? file.code : file.source)
}

function handleRequest(request: IncomingMessage, response: ServerResponse): void {
  const [path = ''] = (request.url ?? '').split('?')
  if (path === '/turn') return void response.end(JSON.stringify(credentials()))
  const file = files.get(path === '/' ? '/index.html' : path)
  const type = path.endsWith('.js') ? 'text/javascript' : 'text/html'
  response.writeHead(file === undefined ? 404 : 200, { 'Content-Type': type }).end(file)
}

async function served(options: ServeOptions): Promise<Server<Duel>> {
  const server = await serve(duel, duelRules, { host: '127.0.0.1', log: () => {}, handleRequest, ...options })
  servers.push(server)
  return server
}

interface Playing {
  readonly page: Page
  stats(): Promise<RoomStats>
}

async function play(server: Server<Duel>, query = '', script = ''): Promise<Playing> {
  const page = await browser.newPage()
  await page.addInitScript(script)
  pages.push(page)
  await page.goto(`http://127.0.0.1:${server.port}/?${query}`)
  await page.waitForFunction(() => document.body.dataset.stats !== undefined, undefined, PATIENCE)
  return {
    page,
    stats: async () => JSON.parse((await page.evaluate(() => document.body.dataset.stats)) ?? '{}') as RoomStats,
  }
}

/**
 * Checks that the page gets new snapshots, and that a player moves on the server, which proves that inputs arrive
 * there.
 */
async function expectPlay(server: Server<Duel>, { stats }: Playing): Promise<void> {
  const from = (await stats()).serverTick
  await expect.poll(async () => (await stats()).serverTick - from, PATIENCE).toBeGreaterThan(60)
  const moving = [...(server.rooms.get('main')?.world.player ?? [])].some(({ vx }) => vx > 100)
  expect(moving).toBe(true)
}

describe('WebRTC in Chromium', () => {
  beforeAll(async () => {
    browser = await launchHeadlessShell(
      `${DISABLE_FEATURES},WebRtcHideLocalIpsWithMdns`,
      '--allow-loopback-in-peer-connection',
    )
    await buildPage()
  })
  afterEach(async () => {
    await Promise.all(pages.splice(0).map((page) => page.close()))
    await Promise.all(servers.splice(0).map((server) => server.close()))
    await Promise.all(ends.splice(0).map((end) => end()))
  })
  afterAll(() => browser?.close())

  it('carries a game, and tells the page why the server ends it', async () => {
    const server = await served({ webrtc: { bindAddress: '127.0.0.1' } })
    const playing = await play(server)
    await expect.poll(playing.stats, PATIENCE).toMatchObject({ link: 'webrtc', reconnects: 0 })
    await expectPlay(server, playing)
    expect(server.stats.connections).toBe(1)
    await server.close()
    await playing.page.waitForFunction(() => document.body.dataset.closed !== undefined, undefined, PATIENCE)
    expect(await playing.page.evaluate(() => document.body.dataset.closed)).toBe('SERVER_STOPPING')
  })

  it('carries the game of a page from another origin that is allowed', async () => {
    const page = await served({})
    const server = await served({ webrtc: { bindAddress: '127.0.0.1', portRange: await freeRange() } })
    const playing = await play(page, `url=${encodeURIComponent(server.url)}`)
    await expect.poll(playing.stats, PATIENCE).toMatchObject({ link: 'webrtc', reconnects: 0 })
    await expectPlay(server, playing)
  })

  it('leaves the game on its WebSocket if the server has no WebRTC', async () => {
    const server = await served({})
    const playing = await play(server)
    expect((await playing.stats()).link).toBe('websocket')
    await expectPlay(server, playing)
  })

  it('leaves the game on its WebSocket if UDP does not get through', async () => {
    const server = await served({ webrtc: await blockedUdp() })
    const playing = await play(server)
    expect((await playing.stats()).link).toBe('websocket')
    await expectPlay(server, playing)
  })

  it('goes through a port mapping, such as that of a container', async () => {
    const portRange = await freeRange()
    const mapping = await PortMapping.to(portRange.begin)
    ends.push(() => mapping.close())
    const addresses = { publicAddress: '127.0.0.1', publicPort: mapping.port }
    const server = await served({ webrtc: { bindAddress: '127.0.0.1', portRange, ...addresses } })
    const playing = await play(server, 'link=webrtc')
    await expectPlay(server, playing)
    expect(mapping.clients).toBeGreaterThan(0)
  })

  it.skipIf(findServer('turnserver') === undefined)('goes through coturn, with credentials that expire', async () => {
    const secret = 'north'
    const turn = await startTurnServer(secret)
    ends.push(turn.stop)
    const server = await served({ webrtc: { bindAddress: '127.0.0.1' } })
    const urls = `turn:127.0.0.1:${turn.port}`
    credentials = () => turnCredentials({ secret, urls, user: 'ada' })
    const playing = await play(server, 'turn&link=webrtc', ONLY_RELAYED)
    await expectPlay(server, playing)
    credentials = () => turnCredentials({ secret, urls, ttlSeconds: 60 }, Date.now() - 120_000)
    const late = await play(server, 'turn', ONLY_RELAYED)
    await expectPlay(server, late)
    expect((await late.stats()).link).toBe('websocket')
  })

  it('is closed on the server when its page closes', async () => {
    const server = await served({ webrtc: { bindAddress: '127.0.0.1' }, graceMs: 0 })
    const { page } = await play(server, 'link=webrtc')
    await page.close()
    await expect.poll(() => server.stats.connections, PATIENCE).toBe(0)
  })

  it('has its code in a file that a page loads only when needed', () => {
    const first = [...files].filter(
      ([name, code]) => name.endsWith('.js') && String(code).includes('createDataChannel'),
    )
    const html = String(files.get('/index.html'))
    expect(first.length).toBe(1)
    expect(html).not.toContain(first[0]?.[0] ?? '')
    expect(html).toMatch(/src="\/assets\/index-/)
  })
})

/** Makes a page use TURN servers only, as if its network let nothing else through. */
const ONLY_RELAYED = `globalThis.RTCPeerConnection = class extends RTCPeerConnection {
  constructor(options) {
    super({ ...options, iceTransportPolicy: 'relay' })
  }
}`

/** Finds a free UDP port that all peers can share. */
async function freeRange(): Promise<{ begin: number; end: number }> {
  const port = await freePort()
  return { begin: port, end: port }
}
