/** Tests the health checks, metrics and logs of a server, over real sockets. */
import { afterEach, describe, expect, it } from 'vitest'
import { type LogLine, pinoLog, type ServeOptions, type Server, serve } from '../../src/index.ts'
import { notReady } from '../../src/operations/health-route.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'
import { skipWithout } from '../transport/native-uws.ts'
import { readPrometheus } from './prometheus-text.ts'
import { SocketPeer } from './socket-peer.ts'

const servers: Server<Walkers>[] = []
async function start(options: ServeOptions = {}, rules = walkerRules): Promise<Server<Walkers>> {
  skipWithout(options.transport)
  const server = await serve(walkers, rules, { host: '127.0.0.1', log: () => {}, ...options })
  servers.push(server)
  return server
}
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.close()))
})

async function ask(
  server: Server<Walkers>,
  path: string,
  init: RequestInit = {},
): Promise<{ status: number; text: string; type: string | null }> {
  const response = await fetch(`http://127.0.0.1:${server.port}${path}`, init)
  return { status: response.status, text: await response.text(), type: response.headers.get('content-type') }
}
const showing = (token: string): RequestInit => ({ headers: { authorization: `Bearer ${token}` } })
const TOKEN = 'a-token-that-nobody-guesses'

for (const transport of ['ws', 'uWebSockets.js'] as const) {
  describe(`health and metrics over ${transport}`, () => {
    it('reports that the process is alive, and that it is ready until it drains', { tags: ['long'] }, async () => {
      const server = await start({ transport })
      expect(await ask(server, '/healthz')).toMatchObject({ status: 200, text: 'ok\n' })
      expect(await ask(server, '/readyz')).toMatchObject({ status: 200, text: 'ready\n' })
      expect(await ask(server, '/readyz', { method: 'HEAD' })).toMatchObject({ status: 200, text: '' })
      expect(await ask(server, '/readyz', { method: 'POST' })).toMatchObject({ status: 405 })
      // HAProxy asks this way if its configuration names no method, and no path.
      expect(await ask(server, '/readyz', { method: 'OPTIONS' })).toMatchObject({ status: 200 })
      expect(await ask(server, '/', { method: 'OPTIONS' })).toMatchObject({ status: 200, text: 'ready\n' })
      const preflight = { 'Access-Control-Request-Method': 'POST' }
      expect((await ask(server, '/', { method: 'OPTIONS', headers: preflight })).text).not.toBe('ready\n')
      const peer = await SocketPeer.join(server.url, walkers)
      const drained = server.drain({ timeoutMs: 10_000 })
      expect(await ask(server, '/readyz')).toMatchObject({ status: 503, text: 'draining\n' })
      expect(await ask(server, '/', { method: 'OPTIONS' })).toMatchObject({ status: 503 })
      expect(await ask(server, '/healthz')).toMatchObject({ status: 200 })
      peer.say({ t: 'leave' })
      await Promise.all([drained, server.drain(), server.close()])
      await expect(ask(server, '/healthz')).rejects.toThrow()
    })

    it('shows metrics only to this machine, and not to requests that came through a proxy', async () => {
      const server = await start({ transport })
      await SocketPeer.join(server.url, walkers)
      const { status, text, type } = await ask(server, '/metrics')
      expect(status).toBe(200)
      expect(type).toBe('text/plain; version=0.0.4; charset=utf-8')
      const families = readPrometheus(text)
      expect(families.get('tickmesh_log_lines_total')?.samples).toContainEqual(
        // The line "listening".
        { name: 'tickmesh_log_lines_total', labels: { level: 'info' }, value: 1 },
      )
      expect(families.get('tickmesh_players')?.samples).toEqual([{ name: 'tickmesh_players', labels: {}, value: 1 }])
      expect(families.get('tickmesh_connections')?.samples).toEqual([
        { name: 'tickmesh_connections', labels: { transport }, value: 1 },
      ])
      for (const name of ['x-forwarded-for', 'forwarded', 'via', 'x-real-ip'])
        expect(await ask(server, '/metrics', { headers: { [name]: '127.0.0.1' } })).toMatchObject({ status: 403 })
    })

    it('still answers health checks of this machine if another program on it sends too many requests', async () => {
      const server = await start({ transport, limits: { httpRequestsPerSecond: 0.01, connectionsPerAddress: 2 } })
      const statuses: number[] = []
      for (let n = 0; n < 8; n++) statuses.push((await ask(server, '/page')).status)
      expect(statuses).toEqual([404, 404, 404, 404, 404, 404, 429, 429])
      const proxied = { headers: { 'x-forwarded-for': '203.0.113.7' } }
      expect((await ask(server, '/healthz', proxied)).status).toBe(429)
      for (const path of ['/healthz', '/readyz', '/metrics']) expect((await ask(server, path)).status, path).toBe(200)
      const { text } = await ask(server, '/metrics')
      expect(text).toContain('tickmesh_handshakes_refused_total{reason="requests"} 3')
    })

    it('shows metrics to everyone with the token, if there is one', async () => {
      const server = await start({ transport, ops: { metrics: { token: TOKEN } } })
      expect(await ask(server, '/metrics')).toMatchObject({ status: 401 })
      for (const wrong of [`${TOKEN}x`, TOKEN.slice(1), TOKEN.toUpperCase(), ''])
        expect(await ask(server, '/metrics', showing(wrong))).toMatchObject({ status: 401 })
      expect(await ask(server, '/metrics', { headers: { authorization: `Basic ${TOKEN}` } })).toMatchObject({
        status: 401,
      })
      expect(await ask(server, '/metrics', showing(TOKEN))).toMatchObject({ status: 200 })
      const far = { headers: { authorization: `Bearer ${TOKEN}`, 'x-forwarded-for': '203.0.113.7' } }
      expect(await ask(server, '/metrics', far)).toMatchObject({ status: 200 })
    })
  })
}

describe('health and metrics', () => {
  it('can be switched off, and then the game answers these paths', async () => {
    const server = await start({
      ops: { health: false, metrics: false },
      handleRequest: (_request, response) => void response.end('the game'),
    })
    for (const path of ['/healthz', '/readyz', '/metrics']) expect((await ask(server, path)).text).toBe('the game')
  })

  it('refuse a token that is easy to guess', async () => {
    await expect(start({ ops: { metrics: { token: 'admin' } } })).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
  })

  it('report not ready while starting, when full, and when more than half of the rooms are overloaded', () => {
    const ticks = { playedRooms: 4, overloadedRooms: 2, lostShare: 0, emptyLostShare: 0, stalls: 0 }
    const well = { ...ticks, phase: 'serving', connections: 10, maxConnections: 20 } as const
    expect(notReady(well)).toBeUndefined()
    expect(notReady({ ...well, overloadedRooms: 3 })).toBe('overloaded: 3 of 4 rooms')
    // A shard whose neighbours are busy, too, must stay in the load balancer.
    expect(notReady({ ...well, overloadedRooms: 3, hasCalmOthers: true })).toContain('overloaded')
    expect(notReady({ ...well, overloadedRooms: 3, hasCalmOthers: false })).toBeUndefined()
    expect(notReady({ ...well, connections: 20 })).toContain('full')
    expect(notReady({ ...well, stalls: 8 })).toBeUndefined()
    expect(notReady({ ...well, stalls: 8, hasCalmOthers: true })).toContain('stood still 8 times in the last minute')
    expect(notReady({ ...well, phase: 'starting' })).toBe('starting')
    const waitsFor = 'No answer from b, c'
    expect(notReady({ ...well, leaseLeftMs: -5, waitsFor })).toBe(`not in the cluster: no lease (${waitsFor})`)
    expect(notReady({ ...well, phase: 'closed' })).toBe('closed')
    expect(notReady({ ...well, playedRooms: 0, overloadedRooms: 0 })).toBeUndefined()
  })
})

describe('the log of a server', () => {
  const SECRET = 'S3CR3T-5f2c9d71'

  it('contains no secret that a client sent or that the game quoted, even from malformed messages', async () => {
    let out = ''
    const log = pinoLog({ level: 'info', pretty: false, stream: { write: (text) => (out += text) } })
    const server = await start(
      {
        log,
        origins: ['https://game.example'],
        authenticate: ({ auth }) => {
          if (auth === `${SECRET}-good`) return { name: 'Ada' }
          if (auth === `${SECRET}-bad`) return false
          throw new Error(`cannot decode the token ${auth}`)
        },
      },
      {
        ...walkerRules,
        onJoin(room, player) {
          if (player.options !== undefined) throw new Error(`no seat for {"ticket":"${SECRET}","resume":"${SECRET}"}`)
          walkerRules.onJoin?.(room, player)
        },
      },
    )
    const join = (more: object): Promise<SocketPeer> => SocketPeer.join(server.url, walkers, more)
    const good = await join({ auth: `${SECRET}-good` })
    const { resume } = (await good.next('welcome')) as { resume: string }
    good.ws.terminate()
    await good.closed
    // Join with a valid resume token first, then with wrong credentials of all kinds.
    const back = await join({ resume })
    expect(await back.next('welcome')).toMatchObject({ resumed: true })
    const tries = [
      { resume: `${SECRET}-wrong` },
      { auth: `${SECRET}-bad` },
      { auth: `${SECRET}-broken` },
      { ticket: `${SECRET}-wrong` },
      { ticket: `eyJhbGciOiJIUzI1NiJ9.${SECRET}.sig` },
      { auth: `${SECRET}-good`, options: { password: SECRET } },
      // The following hello messages are malformed.
      { resume: SECRET.repeat(100) },
      { ticket: { of: SECRET } },
      { auth: [SECRET] },
      { room: `${SECRET} is no id` },
      { game: SECRET, auth: SECRET },
      { schema: SECRET, cookie: SECRET },
    ]
    for (const more of tries) {
      const peer = await join(more)
      if (peer.messages.every(({ t }) => t !== 'refused')) await peer.next('refused')
      peer.ws.terminate()
    }
    const raw = await SocketPeer.connect(server.url)
    raw.sendRaw(new TextEncoder().encode(`{"t":"hello","resume":"${SECRET}"}`))
    await raw.closed
    const headers = { origin: `https://evil.example`, cookie: `session=${SECRET}`, authorization: `Bearer ${SECRET}` }
    await expect(SocketPeer.connect(server.url, headers)).rejects.toThrow()
    await ask(server, `/metrics?token=${SECRET}`, showing(SECRET))
    await server.close()
    expect(out).not.toContain('S3CR3T')
    expect(out).not.toContain(resume)
    // The log contains no secrets, but must still say what happened.
    const lines = out
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line) as LogLine)
    expect(lines.filter(({ event }) => event === 'peer-dropped').length).toBeGreaterThan(5)
    expect(lines.some(({ event }) => event === 'authenticate-failed')).toBe(true)
    expect(lines.some(({ event }) => event === 'join-rule-failed')).toBe(true)
  })

  it('names the room whose rule held up the process', async () => {
    let isSlow = true
    const stood = new Promise<LogLine>((resolve) => {
      const log = (line: LogLine) => line.event === 'stalled' && line.message.includes('tick') && resolve(line)
      const onTick = (): void => {
        const untilMs = performance.now() + (isSlow ? 700 : 0)
        isSlow = false
        while (performance.now() < untilMs);
      }
      void start({ log }, { ...walkerRules, onTick }).then((server) => SocketPeer.join(server.url, walkers))
    })
    expect(await stood).toMatchObject({ level: 'warn', message: expect.stringContaining('a tick of the room "main"') })
  })

  it('contains few lines about many dropped clients, and how many there were', async () => {
    const lines: LogLine[] = []
    const server = await start({ log: (line) => lines.push(line), limits: { connectionsPerAddress: 1000 } })
    for (let n = 0; n < 40; n++) {
      const peer = await SocketPeer.connect(server.url)
      peer.sendRaw(Uint8Array.of(250, n))
      await peer.closed
    }
    const dropped = server.stats.peersDropped
    await server.close()
    const told = lines.filter(({ event }) => event === 'peer-dropped')
    expect(dropped).toBe(40)
    expect(told.reduce((sum, { heldBack }) => sum + (heldBack ?? 1), 0)).toBe(40)
    expect(told.length).toBeLessThan(30)
    expect(told.every((line) => line.code === 'MALFORMED')).toBe(true)
  })
})
