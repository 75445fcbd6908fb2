import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { CONTROL, decodeControl, encodeControl, PROTOCOL_VERSION, SNAPSHOT } from '@tickmesh/shared/internal'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { type LogLine, type ServeOptions, type Server, serve } from '../src/index.ts'
import { VERSION } from '../src/platform/version.ts'
import { type Walkers, walkerRules, walkers } from './test-game.ts'
import { skipWithout } from './transport/native-uws.ts'

const servers: Server<Walkers>[] = []
let transport: 'ws' | 'uWebSockets.js' = 'ws'
async function start(options: ServeOptions = {}): Promise<Server<Walkers>> {
  const server = await serve(walkers, walkerRules, { host: '127.0.0.1', log: () => {}, transport, ...options })
  servers.push(server)
  return server
}
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.close()))
})

interface Peer {
  readonly ws: WebSocket
  /** Resolves with the next control message of this type. */
  next(t: string): Promise<Record<string, unknown>>
  readonly closed: Promise<{ code: number; text: string }>
  readonly frame: Promise<void>
}

function connect(url: string, headers: Record<string, string> = {}): Promise<Peer> {
  const ws = new WebSocket(url, { headers })
  const inbox: Record<string, unknown>[] = []
  const waiting = new Map<string, (message: Record<string, unknown>) => void>()
  let gotFrame = (): void => {}
  const frame = new Promise<void>((resolve) => {
    gotFrame = resolve
  })
  ws.on('message', (data: Buffer) => {
    if (data[0] === SNAPSHOT) gotFrame()
    if (data[0] !== CONTROL) return
    const decoded = decodeControl(new Uint8Array(data.subarray(1)))
    const message = (decoded.ok ? decoded.value : {}) as Record<string, unknown>
    const wait = waiting.get(String(message.t))
    if (wait === undefined) inbox.push(message)
    else wait(message)
  })
  const closed = new Promise<{ code: number; text: string }>((resolve) => {
    ws.on('close', (code, text) => resolve({ code, text: text.toString() }))
  })
  const next = (t: string): Promise<Record<string, unknown>> => {
    const at = inbox.findIndex((message) => message.t === t)
    if (at >= 0) return Promise.resolve(inbox.splice(at, 1)[0] ?? {})
    return new Promise((resolve) => waiting.set(t, resolve))
  }
  return new Promise((resolve, reject) => {
    ws.once('open', () => resolve({ ws, next, closed, frame }))
    ws.once('error', reject)
    ws.once('unexpected-response', (_request, response) => {
      let body = ''
      response.on('data', (part: Buffer) => {
        body += part.toString()
      })
      response.on('end', () => reject(new Error(`${response.statusCode} ${body}`)))
    })
  })
}

function control(message: object): Buffer {
  return Buffer.concat([Buffer.from([CONTROL]), encodeControl(message)])
}
const hello = {
  t: 'hello',
  protocol: PROTOCOL_VERSION,
  game: walkers.id,
  schema: walkers.schemaHash,
}

describe.each(['ws', 'uWebSockets.js'] as const)('a served game over %s', (name) => {
  beforeEach(() => {
    skipWithout(name)
    transport = name
  })

  it('logs its address and transport when it starts', async () => {
    const lines: LogLine[] = []
    const server = await start({ log: (line) => lines.push(line) })
    expect(server.transport).toBe(name)
    const message = `players connect at ${server.url}, by ${name}. This is Tickmesh ${VERSION}.`
    const listening = { level: 'info', event: 'listening', message, transport: name, port: server.port, tls: false }
    expect(lines).toEqual([listening])
  })

  it('drops a player with TIMED_OUT if it sends nothing for too long, even if the socket is still open', async () => {
    const server = await start({ limits: { idleMs: 100 } })
    const peer = await connect(server.url)
    peer.ws.send(control(hello))
    expect(await peer.next('bye')).toMatchObject({ code: 'TIMED_OUT' })
    expect((await peer.closed).text).toContain('TIMED_OUT')
  })

  it('accepts players over WebSockets, sends them frames, and tells them when it stops', async () => {
    const server = await start()
    expect(server.url).toBe(`ws://127.0.0.1:${server.port}/tickmesh`)
    const peer = await connect(server.url)
    peer.ws.send(control(hello))
    expect(await peer.next('welcome')).toMatchObject({ seat: 1, roomId: 'main' })
    await peer.frame
    expect(server.rooms.get('main')?.players.size).toBe(1)
    expect(server.stats).toMatchObject({ rooms: 1, players: 1, connections: 1 })
    const closing = server.close()
    expect(await peer.next('bye')).toMatchObject({ code: 'SERVER_STOPPING' })
    expect((await peer.closed).text).toContain('SERVER_STOPPING')
    await closing
    expect(server.rooms.size).toBe(0)
    await expect(fetch(`http://127.0.0.1:${server.port}/`)).rejects.toThrow()
  })

  it('says which port is in use, and what to do', async () => {
    const first = await start()
    const second = serve(walkers, walkerRules, { host: '127.0.0.1', port: first.port, transport })
    await expect(second).rejects.toMatchObject({ code: 'PORT_IN_USE' })
    await expect(second).rejects.toThrow(`port ${first.port}`)
    await expect(second).rejects.toThrow('another port')
  })

  it('accepts pages from its own host, from localhost and from listed origins, and refuses others', async () => {
    const server = await start({ origins: ['https://game.example'] })
    for (const origin of [`http://127.0.0.1:${server.port}`, 'http://localhost:5173', 'https://game.example']) {
      const peer = await connect(server.url, { origin })
      peer.ws.terminate()
    }
    await expect(connect(server.url, { origin: 'https://evil.example' })).rejects.toThrow('403 ORIGIN_REFUSED')
    await expect(connect(server.url, { origin: 'null' })).rejects.toThrow('403')
  })

  it('accepts subdomains by a wildcard, also for CORS, and warns of an entry that matches no page', async () => {
    const lines: LogLine[] = []
    const origins = ['https://*.game.example', 'https://game-*.example', 'capacitor://app']
    const server = await start({ origins, log: (line) => lines.push(line) })
    expect(lines.filter(({ event }) => event === 'origin-never-matches')).toMatchObject([
      { level: 'warn', message: expect.stringContaining('"https://game-*.example"') },
    ])
    const readerOf = async (origin: string) => {
      const answer = await fetch(`http://127.0.0.1:${server.port}/tickmesh/rtc?tickmesh`, {
        method: 'OPTIONS',
        headers: { origin },
      })
      return answer.headers.get('access-control-allow-origin')
    }
    for (const origin of ['https://eu.game.example', 'capacitor://app']) {
      const peer = await connect(server.url, { origin })
      peer.ws.terminate()
      expect(await readerOf(origin)).toBe(origin)
    }
    await expect(connect(server.url, { origin: 'https://evil-game.example' })).rejects.toThrow('403 ORIGIN_REFUSED')
    expect(await readerOf('https://evil-game.example')).toBeNull()
  })

  it('accepts pages from another port of its host in development, and names the origin and the option otherwise', async () => {
    // A phone gets such a page from a dev server that runs beside this server.
    const origin = 'http://127.0.0.2:5173'
    const host = (port: number) => ({ origin, host: `127.0.0.2:${port}` })
    const open = await start({ development: true })
    const peer = await connect(open.url, host(open.port))
    peer.ws.terminate()
    const strict = await start({ development: false })
    await expect(connect(strict.url, host(strict.port))).rejects.toThrow(
      `pages from ${origin} may not connect to this server. Add this origin to the server option "origins", or to the flag --origins.`,
    )
  })

  it('limits the connections of one address, and does not count closed ones', async () => {
    const server = await start({ limits: { connectionsPerAddress: 2, pendingShare: 1 } })
    const [one] = [await connect(server.url), await connect(server.url)]
    await expect(connect(server.url)).rejects.toThrow('429 TOO_MANY_CONNECTIONS')
    one.ws.close()
    await one.closed
    await expect
      .poll(() =>
        connect(server.url).then(
          () => true,
          () => false,
        ),
      )
      .toBe(true)
  })

  it('answers other requests with 404, or lets the game handle them', async () => {
    const plain = await start()
    expect((await fetch(`http://127.0.0.1:${plain.port}/`)).status).toBe(404)
    await expect(connect(`ws://127.0.0.1:${plain.port}/elsewhere`)).rejects.toThrow('404')
    const handled = await start({
      handleRequest: (_request, response) => {
        response.end('the page')
      },
    })
    expect(await (await fetch(`http://127.0.0.1:${handled.port}/`)).text()).toBe('the page')
  })
})

describe('a served game', () => {
  it('uses ws by default, although uWebSockets.js is installed', async () => {
    const server = await serve(walkers, walkerRules, { host: '127.0.0.1', log: () => {} })
    servers.push(server)
    expect(server.transport).toBe('ws')
  })

  it.each(['ws', 'uWebSockets.js'] as const)(
    'leaves nothing open that keeps the process alive, over %s',
    { tags: ['long'] },
    async (name) => {
      skipWithout(name)
      const script = fileURLToPath(new URL('serve-and-close.ts', import.meta.url))
      const args = [...SOURCE_FLAGS, script, name]
      const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 100_000 })
      const { aliveMs, ...rest } = JSON.parse(stdout)
      expect(rest).toEqual({ transport: name, page: 'a page', closed: 'SERVER_STOPPING' })
      // A timer or a kept connection of the server would last 5 s or more.
      expect(aliveMs).toBeLessThan(4_500)
    },
  )
})
