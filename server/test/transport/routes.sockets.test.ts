/** A game's HTTP routes, on both WebSocket libraries and on the server of an app. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { type LogLine, type Routes, type ServeOptions, serve } from '../../src/index.ts'
import { walkerRules, walkers } from '../test-game.ts'
import { skipWithout } from './native-uws.ts'

async function start(routes: Routes, options: ServeOptions = {}) {
  skipWithout(options.transport)
  const lines: LogLine[] = []
  const handleRequest: ServeOptions['handleRequest'] = ({ url }, response, next) =>
    url === '/' ? response.end('the page') : next?.()
  const log = (line: LogLine) => void (line.level === 'info' || lines.push(line))
  const server = await serve(walkers, walkerRules, { host: '127.0.0.1', log, handleRequest, routes, ...options })
  onTestFinished(() => server.close())
  const { port } = server
  const ask = async (path: string, init?: RequestInit) => {
    const answer = await fetch(`http://127.0.0.1:${port}${path}`, init)
    return { status: answer.status, text: await answer.text(), headers: answer.headers }
  }
  const post = (path: string, body = '{}', headers = {}) => ask(path, { method: 'POST', body, headers })
  /** Sends these bytes, and resolves with the first line of the answer. */
  const raw = async (text: string) => {
    const socket = connect(port, '127.0.0.1').on('error', () => {})
    onTestFinished(() => void socket.destroy())
    socket.write(text)
    return new Promise((resolve) => socket.once('data', (bytes) => resolve(String(bytes).split('\r\n')[0])))
  }
  return { server, lines, ask, post, raw }
}

function gate() {
  let open = (): void => {}
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  return { open, opened }
}

/** The tests of uWebSockets.js borrow a Node without URLPattern. Their paths have no parameters. */
class LiteralPattern {
  readonly #path: string
  constructor({ pathname }: { pathname: string }) {
    this.#path = pathname
  }
  test = ({ pathname }: { pathname: string }) => pathname === this.#path
  exec = (url: { pathname: string }) => (this.test(url) ? { pathname: { groups: {} } } : null)
}
const hasPatterns = 'URLPattern' in globalThis
if (!hasPatterns) vi.stubGlobal('URLPattern', LiteralPattern)

for (const transport of ['ws', 'uWebSockets.js'] as const)
  describe(`over ${transport}, a route`, () => {
    it('gets the bytes of a body from any origin, and the server, and leaves the rest to the page', async () => {
      const { server, ask, lines } = await start(
        {
          async 'POST /hook'(request, context) {
            const headers = new Headers({ 'x-same': `${context.server === server}` })
            for (const cookie of ['a=1', 'b=2']) headers.append('set-cookie', cookie)
            return new Response(Buffer.from(await request.arrayBuffer()).toString('hex'), { status: 201, headers })
          },
          'GET /api': (request) => Response.json(new URL(request.url).searchParams.get('a')),
        },
        { transport, development: false },
      )
      const body = new Uint8Array([0xef, 0xbb, 0xbf, 0xff, 0, 13, 10])
      const hook = await ask('/hook', { method: 'POST', body, headers: { origin: 'https://pay.example' } })
      expect(hook).toMatchObject({ status: 201, text: 'efbbbfff000d0a' })
      expect([hook.headers.get('x-same'), hook.headers.getSetCookie()]).toEqual(['true', ['a=1', 'b=2']])
      expect((await ask('/api?a=b')).text).toBe('"b"')
      expect(await ask('/api', { method: 'HEAD' })).toMatchObject({ status: 200, text: '' })
      expect((await ask('/')).text).toBe('the page')
      expect((await ask('/hook')).status).toBe(404)
      expect((await ask('/healthz')).status).toBe(200)
      expect(lines).toEqual([])
    })

    it('that throws or returns no Response gets 500, and a log line without the URL', async () => {
      const routes = {
        '/throws': () => Promise.reject(new Error('key sk_1 is wrong')),
        '/forgets': (): never => undefined as never,
      }
      const { post, lines } = await start(routes, { transport })
      for (const path of Object.keys(routes))
        expect(await post(`${path}?token=secret`)).toMatchObject({
          status: 500,
          text: 'The server failed to answer this request. Its log says why.\n',
        })
      expect(lines.map(({ event, message }) => [event, message])).toEqual([
        ['request-failed', 'the route "/throws" failed. Fix it. The cause: key sk_1 is wrong'],
        ['request-failed', expect.stringContaining('must return a Response')],
      ])
    })

    it('is not called for a body that is too long, or a malformed request', async () => {
      const route = vi.fn(() => new Response('ok'))
      const { raw, post, lines } = await start({ '/hook': route }, { transport })
      const head = 'POST /hook HTTP/1.1\r\nHost: game\r\n'
      expect(await raw(`${head}Content-Length: 1048577\r\n\r\n`)).toContain('413')
      expect(await raw(`${head}Transfer-Encoding: chunked\r\n\r\n100001\r\n${'a'.repeat(0x100001)}`)).toContain('413')
      expect(await raw('GET /hook HTTP/1.1\r\nHost: a b\r\n\r\n')).toContain('400')
      expect(await raw('TRACE /hook HTTP/1.1\r\nHost: game\r\n\r\n')).toContain('400')
      expect(route).not.toHaveBeenCalled()
      expect((await post('/hook', 'a'.repeat(1_048_576))).text).toBe('ok')
      expect(lines).toEqual([])
    })

    it('finishes in a drain with its database, or gets 503', { tags: ['long'] }, async () => {
      const [slow, bothRun] = [gate(), gate()]
      let running = 0
      const begin = () => ++running === 2 && bothRun.open()
      const { server, post, lines } = await start(
        {
          async '/slow'(_request, context) {
            begin()
            await slow.opened
            return Response.json((await context.server.accounts?.find('nobody')) ?? 'no database')
          },
          '/quick': () => new Response('ok'),
          '/hangs': () => new Promise(begin),
        },
        { transport, database: 'memory' },
      )
      const answers = [post('/slow'), post('/hangs')]
      await bothRun.opened
      const drained = server.drain({ timeoutMs: 0 })
      await expect.poll(async () => (await post('/quick')).headers.get('retry-after')).toBe('1')
      slow.open()
      expect(await Promise.all(answers)).toMatchObject([{ status: 200, text: '[]' }, { status: 503 }])
      await drained
      expect(lines.map(({ message }) => message)).toEqual([
        expect.stringContaining('"/quick" got the status 503, because the server is stopping'),
        expect.stringContaining('"/hangs" got the status 503, because the server has stopped'),
      ])
    })
  })

describe.skipIf(!hasPatterns)('routes', () => {
  const ok = () => new Response('ok')

  it('have decoded parameters, and the first that fits answers', async () => {
    const { ask, raw } = await start({
      'GET /orders/new': ok,
      'GET /orders/:id': (_request, { params }) => new Response(params.id),
    })
    const texts = await Promise.all(['new', 'a%20b', '%E0'].map(async (id) => (await ask(`/orders/${id}`)).text))
    expect(texts).toEqual(['ok', 'a b', '%E0'])
    expect(await raw('GET /tickmesh/../orders/new HTTP/1.1\r\nHost: game\r\n\r\n')).toContain('404')
  })

  it.each([
    ['GET /healthz', 'covers /healthz'],
    ['/*', 'covers /healthz'],
    ['GET /:name', 'covers /healthz'],
    ['POST /dashboard/mine', 'covers /dashboard/mine'],
    ['POST /:game/rtc', 'covers /tickmesh/rtc'],
    ['/play/*', 'covers /play/ws'],
    ['post /hook', 'unknown method'],
    ['hook', 'needs a path'],
    ['/a/(', 'no URLPattern'],
  ])('stop the start with the name "%s"', async (name, problem) => {
    await expect(start({ [name]: ok }, { path: '/play/ws' })).rejects.toThrow(problem)
  })

  it('are answered on the server of an app, before the app reads the body', async () => {
    const app = createServer((_request, response) => response.end('the app')).listen(0, '127.0.0.1')
    onTestFinished(() => void app.close())
    await once(app, 'listening')
    const { ask, post } = await start(
      { 'POST /hook': async (request) => new Response(await request.text()) },
      { attachTo: app },
    )
    expect([(await post('/hook', 'raw')).text, (await ask('/hook')).text]).toEqual(['raw', 'the app'])
  })

  it('let a webhook pass bodies that never end', { tags: ['long'] }, async () => {
    const { raw, post, lines } = await start({ '/hook': ok })
    const stalled = Array.from({ length: 129 }, () =>
      raw('POST /hook HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n1'),
    )
    expect(await Promise.race(stalled)).toContain('503')
    expect((await post('/hook')).text).toBe('ok')
    expect(lines[0]?.message).toContain('its body was the slowest')
  })

  it('answer a burst from one address, and log what they refuse for a retry', { tags: ['long'] }, async () => {
    const burst = async (count: number, options: ServeOptions) => {
      const { post, lines } = await start({ '/hook': ok }, { trustedProxies: ['loopback'], ...options })
      const from = { 'x-forwarded-for': '203.0.113.7' }
      const answers = await Promise.all(Array.from({ length: count }, () => post('/hook', '{}', from)))
      return [new Set(answers.map(({ status }) => status)), lines.map(({ message }) => message)]
    }
    expect(await burst(250, {})).toEqual([new Set([200]), []])
    expect(await burst(20, { limits: { httpRequestsPerSecond: 1, connectionsPerAddress: 1 } })).toEqual([
      new Set([200, 429]),
      [expect.stringContaining('203.0.113.7: it sends more than 1 HTTP requests')],
    ])
  })
})
