/** Attaches games to the HTTP server of an app. The recipes for frameworks run in tickmesh/test/cli/own-server. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type Server as HttpServer, type RequestListener, request } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import { createServer as createTlsServer, request as tlsRequest } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { join } from '@tickmesh/client'
import { type LogLine, type ServeOptions, serve } from '@tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'
import { WebSocket, WebSocketServer } from 'ws'
import { duel, duelRules } from '../../bench/src/lab/duel.ts'

const SHARD = { cluster: 'apps', port: 0, found: 'alone', keys: [Buffer.alloc(32, 7).toString('base64')] } as const

const echo: RequestListener = async (asked, response) => void response.end(`app ${asked.url} ${await text(asked)}`)

async function listen(http: HttpServer = createServer(echo)) {
  await once(http.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => http.close().closeAllConnections())
  const { port } = http.address() as AddressInfo
  const get = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).text()
  return { http, port, get, ws: `ws://127.0.0.1:${port}` }
}

async function attach(attachTo: HttpServer, options: ServeOptions = {}) {
  const server = await serve(duel, duelRules, { attachTo, host: '127.0.0.1', log: () => {}, ...options })
  onTestFinished(() => server.close())
  return server
}

function greet(http: HttpServer): void {
  new WebSocketServer({ server: http }).on('connection', (socket, { url }) => socket.close(1000, `app ${url}`))
}

async function greetingAt(url: string): Promise<string> {
  const [, reason] = await once(new WebSocket(url), 'close')
  return String(reason)
}

it.each(['before', 'after'])(
  'an app keeps the WebSockets that it adds %s, and outlives the game',
  { tags: ['long'] },
  async (when) => {
    const { http, get, ws } = await listen()
    if (when === 'before') greet(http)
    const server = await attach(http)
    if (when === 'after') greet(http)
    expect(http.listenerCount('upgrade')).toBe(1)
    const room = await join(duel, server.url)
    const ended = new Promise((resolve) => room.onClose(({ code }) => resolve(code)))
    expect([await greetingAt(ws), await greetingAt(`${ws}/chat`)]).toEqual(['app /', 'app /chat'])
    for (const path of ['/metrics', '/healthz', '/dashboard', '/rtc', '/api/origin', '/tickmesh/other'])
      expect(await get(path)).toBe(`app ${path} `)
    expect(await get('/tickmesh/readyz')).toBe('ready\n')
    await server.drain({ timeoutMs: 0 })
    expect(await ended).toBe('SERVER_STOPPING')
    expect(await get('/tickmesh/readyz')).toBe('app /tickmesh/readyz ')
    expect(await greetingAt(`${ws}/tickmesh`)).toBe('app /tickmesh')
  },
)

it.each(['http', 'https'])('an %s app without WebSockets gets a request with Upgrade as a plain one', async (kind) => {
  const pem = (name: string) => readFileSync(new URL(`../../server/test/transport/test-${name}.pem`, import.meta.url))
  const isSecure = kind === 'https'
  const { http, port } = await listen(
    isSecure ? createTlsServer({ cert: pem('cert'), key: pem('key') }, echo) : undefined,
  )
  const server = await attach(http)
  expect(server.url).toBe(`${isSecure ? 'wss' : 'ws'}://127.0.0.1:${port}/tickmesh`)
  const player = new WebSocket(server.url, { rejectUnauthorized: false })
  await once(player, 'open')
  const body = 'x'.repeat(2_000_000)
  const headers = { Connection: 'Upgrade', Upgrade: 'h2c' }
  const options = { host: '127.0.0.1', port, method: 'POST', path: '/api', headers, rejectUnauthorized: false }
  const [answer] = await once((isSecure ? tlsRequest : request)(options).end(body), 'response')
  expect((await text(answer)) === `app /api ${body}`).toBe(true)
  await server.close()
  expect(http.listenerCount('upgrade')).toBe(0)
})

it('games share a port by their paths, and a path with another name is taken only exactly', async () => {
  const { http, ws } = await listen()
  greet(http)
  const games = []
  for (const path of ['/tickmesh', '/boats/tickmesh', '/game']) games.push(await attach(http, { path }))
  const paths = ['/room/tickmesh', '/boats/tickmesh', '/boats/room/tickmesh', '/game']
  const rooms = await Promise.all(paths.map((path) => join(duel, ws + path)))
  expect(games.map(({ stats }) => stats.players)).toEqual([1, 2, 1])
  expect(await greetingAt(`${ws}/api/game`)).toBe('app /api/game')
  await expect(attach(http, { path: '/game/' })).rejects.toThrow('another game is attached to this server')
  await Promise.all(rooms.map((room) => room.leave()))
})

it('refuses what is no HTTP server, and names what to pass', async () => {
  for (const attachTo of [echo, createHttp2Server()])
    await expect(attach(attachTo as unknown as HttpServer)).rejects.toThrow("Express's app.listen()")
})

it('the app answers what the page does not have, without the headers of the page', async () => {
  const http = createServer((asked, response) => {
    response.setHeader('X-App', 'yes')
    server.answerPage(asked, response, () => response.end(response.getHeaderNames().join()))
  })
  const server = await attach(http, {
    handleRequest: ({ url }, response, next) =>
      url === '/' ? response.end('page') : next?.(void response.setHeader('X-Page', 1)),
  })
  expect(server.port).toBe(0)
  const { get, port } = await listen(http)
  expect([server.port, await get('/'), await get('/none')]).toEqual([port, 'page', 'x-app'])
})

it('shards join when their apps listen, and pass on players and files', { tags: ['long'] }, async () => {
  const shardIn = async (name: string, others: readonly string[]) => {
    const { found, ...cluster } = SHARD
    const http = createServer((asked, response) => server.answerPage(asked, response, () => response.end('app')))
    const server = await attach(http, {
      cluster: { ...cluster, name, ...(others.length === 0 ? { found } : { join: others }) },
      handleRequest: ({ url }, response, next) => (url === `/${name}.js` ? response.end(name) : next?.()),
    })
    const app = await listen(http)
    await expect.poll(() => app.get('/tickmesh/readyz')).toMatch(/^ready/)
    return { server, ...app }
  }
  const a = await shardIn('a', [])
  const b = await shardIn('b', [a.server.cluster?.address ?? ''])
  const rooms = [await join(duel, a.ws), await join(duel, b.ws)]
  await expect.poll(() => rooms.map(({ players }) => players.size)).toEqual([2, 2])
  expect([await b.get('/a.js'), await b.get('/api/none')]).toEqual(['a', 'app'])
  expect(await b.get('/tickmesh/dashboard')).toContain('dashboard/dashboard.js')
  await Promise.all(rooms.map((room) => room.leave()))
})

it('a shard that cannot start says so, and leaves the app running', async () => {
  const { port } = await listen()
  const lines: LogLine[] = []
  const http = createServer(echo)
  await attach(http, { cluster: { ...SHARD, host: '127.0.0.1', port }, log: (line) => lines.push(line) })
  const { get } = await listen(http)
  await expect.poll(() => lines.find(({ event }) => event === 'start-failed')?.message).toContain(String(port))
  expect(await get('/tickmesh/readyz')).toBe('app /tickmesh/readyz ')
})

it("an app that is a shard's handleRequest keeps the status and the headers of its errors", {
  tags: ['long'],
}, async () => {
  const lines: LogLine[] = []
  const errors: Record<string, object> = {
    '/400': { status: 400, expose: true },
    '/401': { statusCode: 401, headers: { 'WWW-Authenticate': 'Bearer' } },
  }
  const server = await serve(duel, duelRules, {
    host: '127.0.0.1',
    cluster: SHARD,
    log: (line) => lines.push(line),
    handleRequest: ({ url = '' }, _response, next) => next?.(Object.assign(new Error('the cause'), errors[url])),
  })
  onTestFinished(() => server.close())
  const answerTo = async (path: string) => {
    const answer = await fetch(`http://127.0.0.1:${server.port}${path}`)
    return [answer.status, await answer.text(), answer.headers.get('www-authenticate')]
  }
  expect(await answerTo('/400')).toEqual([400, 'the cause\n', null])
  expect(await answerTo('/401')).toEqual([401, 'Unauthorized\n', 'Bearer'])
  expect(await answerTo('/500')).toEqual([500, expect.stringContaining('Its log says why'), null])
  expect(lines.filter(({ event }) => event === 'request-failed')).toHaveLength(1)
})
