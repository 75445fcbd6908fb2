/** Plays through real proxies, started by the configurations in docs/operations/proxies.md. */
import https from 'node:https'
import { join, type Room } from '@tickmesh/client'
import { type ServeOptions, type Server, serve } from '@tickmesh/server'
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { eventually } from '../../scripts/rigs/eventually.ts'
import { freePorts } from '../../scripts/rigs/free-ports.ts'
import { shareUntilFailure } from '../../scripts/rigs/shared-set-up.ts'
import { type Crowd, crowd, crowdRules } from './crowd.ts'
import { blockOf, Certificate, type ProxyProgram, RealProxy } from './real-proxy.ts'

const host = '127.0.0.1'
const SLOW = 120_000
const COOKIE = `theme=${'dark'.repeat(2_000)}`

/** How the players of this test connect: what their browser sends, and from which address. */
const browser = { ca: '', cookie: '', address: '127.0.0.1' }

// The package `ws` opens each secure WebSocket with this function. To mock the package would make all imports slow.
const { request } = https
const opening = vi.spyOn(https, 'request').mockImplementation((given) => {
  const options = given as https.RequestOptions
  const { ca, cookie, address } = browser
  const headers = { ...options.headers, Cookie: cookie, Origin: `https://${options.host}:${options.port}` }
  return request({ ...options, ca, headers, localAddress: address, family: 4 })
})
afterAll(() => opening.mockRestore())

const certificate = new Certificate()
browser.ca = certificate.text
afterAll(() => certificate.remove())

/** Each set-up serves several tests, because a cluster takes seconds to start. */
let service: Service
const players: Room<Crowd>[] = []

afterEach(async () => {
  browser.cookie = ''
  browser.address = host
  await Promise.all(players.splice(0).map((player) => player.leave()))
})

/** Asks for a page through the proxy, as a browser does. */
function get(port: number, path: string, headers = {}): Promise<{ status: number | undefined; text: string }> {
  return new Promise((resolve, reject) => {
    const options = { host: 'localhost', port, path, headers, ca: browser.ca, family: 4, agent: false }
    const asking = request(options, (response) => {
      let text = ''
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk
      })
      response.on('end', () => resolve({ status: response.statusCode, text }))
    })
    asking.on('error', reject).end()
  })
}

/** A page that names its one script after its build, as Vite does. */
function pageOf(build: string): NonNullable<ServeOptions['handleRequest']> {
  return ({ url = '' }, response, next) => {
    if (!url.startsWith('/assets/')) response.end(`the page of ${url} needs assets/${build}.js`)
    else if (url === `/assets/${build}.js`) response.end(`build ${build}`)
    else next?.()
  }
}

class Service {
  readonly shards: (Server<Crowd> | undefined)[] = []
  readonly #ports: readonly number[]
  readonly proxy: RealProxy

  constructor(program: ProxyProgram, [port = 0, ...ports]: readonly number[]) {
    this.#ports = ports
    this.proxy = new RealProxy(
      program,
      certificate.dir,
      port,
      ports,
      blockOf(program === 'caddy' ? 'caddyfile' : program),
    )
  }

  get url(): string {
    return `wss://localhost:${this.proxy.port}/boats/tickmesh`
  }

  async start(n: number, build = 'old'): Promise<void> {
    const others = this.shards.flatMap((shard) => shard?.cluster?.address ?? [])
    this.shards[n] = await serve(crowd, crowdRules, {
      host,
      port: this.#ports[n] ?? 0,
      log: () => {},
      development: false,
      trustedProxies: ['loopback'],
      // Without an option of its own, a server does not limit players on its own machine.
      limits: { connectionsPerAddress: 40, maxBusyShare: 1 },
      handleRequest: pageOf(build),
      cluster: {
        cluster: 'proxies',
        name: String(n),
        port: 0,
        keys: [Buffer.alloc(32, 7).toString('base64')],
        ingress: 'proxy',
        url: this.url,
        ...(others.length === 0 ? { found: 'alone' } : { join: others }),
      },
    })
  }

  async settled(): Promise<void> {
    const counts = () => this.shards.map((shard) => shard?.cluster?.status()?.views.view?.members.length)
    await eventually('the shards to agree', () => counts().every((count) => count === 3))
  }

  async end(): Promise<void> {
    await Promise.all(this.shards.map((shard) => shard?.close()))
    await this.proxy.stop()
  }

  async join(room: string): Promise<Room<Crowd>> {
    const player = await join(crowd, this.url, { room, sample: () => ({ move: { x: 1, y: 0 } }), retryMs: 10_000 })
    players.push(player)
    return player
  }
}

async function plays(room: Room<Crowd>): Promise<void> {
  const { frames } = room.stats
  let closed: string | undefined
  const stop = room.onClose(({ code, message }) => {
    closed = `${code}: ${message}`
  })
  await eventually('a player to get frames', () => closed !== undefined || room.stats.frames > frames + 3)
  stop()
  expect(closed).toBeUndefined()
}

async function isReady(port: number): Promise<boolean> {
  return (await get(port, '/boats/readyz')).status === 200
}

describe.each(['nginx', 'haproxy', 'caddy'] as const)('behind %s', (program) => {
  beforeEach(({ skip }) => skip(findServer(program) === undefined, `there is no ${program}`))
  shareUntilFailure(
    async () => {
      service = new Service(program, await freePorts(4))
      for (const n of [0, 1, 2]) await service.start(n)
      await service.settled()
      await service.proxy.ready(() => isReady(service.proxy.port))
    },
    () => service.end(),
    SLOW,
  )

  it('players get the page and meet in a room, whatever cookies they have', async () => {
    browser.cookie = COOKIE
    expect(await get(service.proxy.port, '/boats/?room=a', { Cookie: COOKIE })).toEqual({
      status: 200,
      text: 'the page of /?room=a needs assets/old.js',
    })
    const [ada, bo] = [await service.join('harbour'), await service.join('harbour')]
    await plays(ada)
    await plays(bo)
    expect([ada.url, [...ada.players.keys()]]).toEqual([service.url, [1, 2]])
  })

  it('players of two addresses share a room, each address with its own limit of 40', { timeout: SLOW }, async () => {
    for (const address of ['127.0.0.2', '127.0.0.3']) {
      browser.address = address
      for (let joined = 0; joined < 30; joined += 10)
        await Promise.all(Array.from({ length: 10 }, () => service.join('square')))
    }
    expect(players.at(-1)?.players.size).toBe(60)
    await Promise.all(players.map(plays))
  })

  it('each page gets its script while one shard has another build', { timeout: SLOW }, async () => {
    await service.shards[1]?.drain({ timeoutMs: 0 })
    await service.start(1, 'new')
    await service.settled()
    const load = async (): Promise<string> => {
      const page = await get(service.proxy.port, '/boats/')
      const [script = ''] = /assets.*/.exec(page.text) ?? []
      const { status, text } = await get(service.proxy.port, `/boats/${script}`)
      return `${script}: ${status} ${text}`
    }
    const seen = new Set<string>()
    // The proxy takes a while to notice the new shard.
    await expect.poll(async () => seen.add(await load()).size, { timeout: 20_000 }).toBe(2)
    for (let n = 0; n < 30; n++) seen.add(await load())
    expect([...seen].sort()).toEqual(['assets/new.js: 200 build new', 'assets/old.js: 200 build old'])
  })

  it('a match goes on and new players get in while shards are replaced one after the other', {
    timeout: SLOW,
  }, async () => {
    const player = await service.join('long')
    const why: string[] = []
    player.onClose(({ code }) => why.push(code))
    for (const n of [0, 1, 2]) {
      const drained = service.shards[n]?.drain({ timeoutMs: 10_000 })
      for (let newcomer = 0; newcomer < 4; newcomer++) await plays(await service.join(`new-${n}-${newcomer}`))
      await drained
      await service.start(n)
      await service.settled()
    }
    await plays(player)
    expect(why).toEqual([])
  })
})
