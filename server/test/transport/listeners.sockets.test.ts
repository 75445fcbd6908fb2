/**
 * Tests the port to which players connect: with `ws` and with uWebSockets.js, with and without TLS. The other side is
 * our client, or a raw socket that misbehaves.
 */

import uWebSockets from 'uWebSockets.js'
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as wait } from 'node:timers/promises'
import type { Link } from '@tickmesh/shared/internal'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { WebSocket } from 'ws'
import { connectWebSocket } from '../../../client-sdk/src/connection/websocket-link.ts'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { listenOn } from '../../src/transport/choose-listener.ts'
import { CUT_AFTER_MS, type FrontName, type ListenerOptions } from '../../src/transport/listener.ts'
import { findUws } from '../../src/transport/uws-module.ts'
import { canary, expectCanary, type LinkRig, linkConformance, Recorder, stepUntil } from '../link-conformance.ts'
import { listenForTest, realScheduler, type TestFront, testTls } from './listener-rig.ts'
import { skipWithout, whyNot } from './native-uws.ts'

const scheduler = realScheduler
const until = (condition: () => boolean): Promise<void> => stepUntil(condition, 5_000, () => wait(1))

async function frontRig(name: FrontName, change: Partial<ListenerOptions> = {}): Promise<LinkRig> {
  const front = await listenForTest(name, undefined, change)
  const stuck = async () => {
    const accepted = front.accepted()
    // Connect a client that then stops reading. A raw socket cannot do TLS, so that needs a WebSocket library.
    if (change.tls !== undefined) {
      const ws = new WebSocket(front.url)
      ws.on('error', () => {})
      ws.on('open', () => ws.pause())
      return { link: await accepted, die: () => ws.terminate() }
    }
    const socket = await front.raw()
    socket.pause()
    return { link: await accepted, die: () => socket.resetAndDestroy() }
  }
  return {
    maxMessageBytes: 65_536,
    maxCloseMessageBytes: 120,
    connect: async () => {
      const accepted = front.accepted()
      const a = await connectWebSocket(front.url, { scheduler })
      return { a, b: await accepted }
    },
    connectToStuckPeer: async () => (await stuck()).link,
    connectToMortalPeer: stuck,
    until,
    settle: () => wait(5),
    dispose: () => front.stop(),
  }
}

// The same link runs this suite over TLS, so only `npm run prove` repeats the suite without TLS.
if (rounds(0, 1) > 0) linkConformance('a link over uWebSockets.js', () => frontRig('uWebSockets.js'))

describe('over TLS', () => {
  const before = process.env.NODE_TLS_REJECT_UNAUTHORIZED
  beforeAll(() => {
    process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0'
  })
  afterAll(() => {
    if (before === undefined) delete process.env.NODE_TLS_REJECT_UNAUTHORIZED
    else process.env.NODE_TLS_REJECT_UNAUTHORIZED = before
  })
  linkConformance('a link over uWebSockets.js', () => frontRig('uWebSockets.js', { tls: testTls }))
  linkConformance('a link over ws', () => frontRig('ws', { tls: testTls }))

  it.each(['ws', 'uWebSockets.js'] as const)('%s answers HTTP requests', async (name) => {
    const front = await listenForTest(name, (_request, response) => response.end('x'.repeat(300_000)), { tls: testTls })
    const response = await fetch(`${front.httpUrl}/page`)
    expect((await response.text()).length).toBe(300_000)
    await front.stop()
  })

  it.each(['ws', 'uWebSockets.js'] as const)(
    '%s closes in time although a TLS handshake never ends',
    async (name) => {
      const front = await listenForTest(name, undefined, { tls: testTls })
      const silent = connect(front.front.port, '127.0.0.1')
      silent.on('error', () => {})
      await once(silent, 'connect')
      // When this answer arrives, the server has also accepted the silent connection.
      await (await fetch(front.httpUrl)).text()
      const fromMs = performance.now()
      await front.stop()
      expect(performance.now() - fromMs).toBeLessThan(CUT_AFTER_MS + 1_000)
      silent.destroy()
    },
    10_000,
  )

  it.each(['ws', 'uWebSockets.js'] as const)('%s says what is wrong with a certificate', async (name) => {
    for (const certFile of ['/nowhere.pem', testTls.keyFile]) {
      const listening = listenForTest(name, undefined, { tls: { ...testTls, certFile } })
      await expect(listening).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
      await expect(listening).rejects.toThrow('tls.certFile')
    }
  })
})

describe('uWebSockets.js', () => {
  it('runs its native code in these tests', async () => {
    skipWithout('uWebSockets.js')
    expect(String(uWebSockets.App)).toContain('[native code]')
    expect(await findUws()).toEqual({ found: true, uws: uWebSockets })
    const front = await listenForTest('uWebSockets.js')
    expect(front.front.name).toBe('uWebSockets.js')
    await front.stop()
  })

  const missing = Object.assign(new Error("Cannot find package 'uWebSockets.js'"), { code: 'ERR_MODULE_NOT_FOUND' })
  const module = () => Promise.resolve(uWebSockets)
  it.each([
    ['not installed', () => Promise.reject(missing), true, 'is not installed'],
    ['built for another machine', () => Promise.reject(new Error('GLIBC_2.38 not found')), true, 'GLIBC_2.38'],
    ['only a substitute in JavaScript', () => Promise.resolve({ App: () => ({}) }), true, 'no native code'],
    ['on a Linux without glibc, where it would crash later', module, false, 'needs glibc'],
  ])('is replaced by ws if it is %s, and the log says why', async (_case, load, hasGlibc, problem) => {
    const options = { ...({ port: 0, host: '127.0.0.1', path: '/' } as ListenerOptions), tls: undefined }
    const messages: string[] = []
    const find = () => findUws(load, () => hasGlibc)
    const front = await listenOn('uWebSockets.js', ({ message }) => messages.push(message), options, find)
    expect(front.name).toBe('ws')
    expect(messages).toEqual([expect.stringContaining(problem)])
    expect(messages[0]).toContain('npm install --allow-git=all uNetworking/uWebSockets.js#v')
    await front.close()
  })

  it.runIf(process.platform === 'linux')('is looked for without looking up the names of open connections', async () => {
    const excluded: unknown[] = []
    const look = vi.spyOn(process.report, 'getReport').mockImplementation(() => {
      excluded.push(Reflect.get(process.report, 'excludeNetwork'))
      return {}
    })
    await findUws(module)
    look.mockRestore()
    expect([...excluded, Reflect.get(process.report, 'excludeNetwork')]).toEqual([true, false])
  })

  it('is not even loaded unless it is requested by name', async () => {
    const options = { ...({ port: 0, host: '127.0.0.1', path: '/' } as ListenerOptions), tls: undefined }
    const unused = () => expect.unreachable()
    const front = await listenOn('auto', unused, options, unused)
    expect(front.name).toBe('ws')
    await front.close()
  })
})

describe.each(['ws', 'uWebSockets.js'] as const)('the port with %s', (name) => {
  let front: TestFront
  let recorders: Recorder[]
  beforeEach(async () => {
    front = await listenForTest(name)
    recorders = []
    front.onLink = (link) => recorders.push(new Recorder(link))
  })
  afterEach(() => front.stop())

  it('passes the data of a handshake to the connection guard, obeys its refusal, and reports each end', async () => {
    const headers = { 'x-forwarded-for': ['1.2.3.4', '5.6.7.8, 9.9.9.9'], origin: 'https://game.example' }
    const ws = new WebSocket(front.url, { headers } as object)
    await new Promise((resolve) => ws.once('open', resolve))
    expect(front.visits.map((visit) => ({ ...visit, forwardedFor: visit.forwardedFor?.replaceAll(' ', '') }))).toEqual([
      {
        peer: '127.0.0.1',
        forwardedFor: '1.2.3.4,5.6.7.8,9.9.9.9',
        origin: 'https://game.example',
        host: `127.0.0.1:${front.front.port}`,
      },
    ])
    expect(front.inside()).toBe(1)
    ws.terminate()
    await until(() => front.inside() === 0)
    front.refuse = 'so it is.'
    const answer = await answerTo(front, handshake())
    expect(answer).toMatch(/^HTTP\/1\.1 429 Too Many Requests\r\n/)
    expect(answer).toContain('TOO_MANY_CONNECTIONS: so it is.')
    expect(front.inside()).toBe(0)
  })

  it('answers an invalid handshake, or one for another path, with an HTTP error', async () => {
    const cases = [
      handshake({ key: '' }),
      handshake({ key: 'short' }),
      handshake({ version: '12' }),
      handshake({ path: '/elsewhere' }),
    ]
    for (const request of cases) expect(await answerTo(front, request)).toMatch(/^HTTP\/1\.1 4\d\d /)
    expect(await answerTo(front, handshake({ path: '/elsewhere' }))).toContain('Clients connect at /play.')
    await until(() => front.inside() === 0)
    expect(recorders.length).toBe(0)
  })

  it('refuses text messages, and says why', async () => {
    const socket = new WebSocket(front.url)
    const closed = new Promise((resolve) => socket.on('close', (code, text) => resolve([code, text.toString()])))
    await new Promise((resolve) => socket.once('open', resolve))
    socket.send('hello')
    expect(await closed).toEqual([4009, 'MALFORMED: A text message arrived. Send only binary ones.'])
    await until(() => recorders[0]?.closes.length === 1)
    expect(recorders[0]?.closes[0]?.code).toBe('MALFORMED')
    expect(recorders[0]?.messages).toEqual([])
  })

  const malformed: [string, number[], string][] = [
    ['a reserved bit', [0xc2, 0x81, 0, 0, 0, 0, 0], 'MALFORMED'],
    ['an unknown opcode', [0x83, 0x80, 0, 0, 0, 0], 'MALFORMED'],
    ['a fragmented ping', [0x09, 0x80, 0, 0, 0, 0], 'MALFORMED'],
    ['a huge length', [0x82, 0xff, 0x7f, ...new Array(7).fill(0xff), 0, 0, 0, 0], 'TOO_LARGE'],
  ]
  const onlyForWs: typeof malformed = [
    ['an unmasked frame', [0x82, 0x01, 0x00], 'MALFORMED'],
    ['a continuation without a first frame', [0x80, 0x80, 0, 0, 0, 0], 'MALFORMED'],
    ['a close frame of one byte', [0x88, 0x81, 0, 0, 0, 0, 0], 'MALFORMED'],
    ['a length above the limit', [0x82, 0xff, 0, 0, 0, 0, 0, 1, 0, 1, 0, 0, 0, 0], 'TOO_LARGE'],
    [
      'a hundred tiny fragments',
      [0x02, 0x80, 0, 0, 0, 0, ...new Array(100).fill([0, 0x80, 0, 0, 0, 0]).flat()],
      'TOO_LARGE',
    ],
  ]
  if (name === 'ws') malformed.push(...onlyForWs)
  it.each(malformed)('closes only the connection that sent %s', async (_name, bytes, code) => {
    const neighbour = await connectWebSocket(front.url, { scheduler })
    const atNeighbour = new Recorder(neighbour)
    const socket = await front.raw()
    socket.resume()
    const good = [0x82, 0x81, 1, 2, 3, 4, 5]
    socket.write(Buffer.from([...good, ...bytes, ...good]))
    await until(() => recorders[1]?.closes.length === 1 && (socket.readableEnded || socket.destroyed))
    // If a client sends invalid data, uWebSockets.js closes the connection but does not say why. So the link can only
    // report CONNECTION_LOST.
    const known = name === 'ws' || code === 'TOO_LARGE' ? code : 'CONNECTION_LOST'
    expect(recorders[1]?.closes[0]?.code).toBe(known)
    expect(recorders[1]?.messages).toEqual([Uint8Array.of(4)])
    neighbour.send('reliable', canary(1, 1, 100))
    await until(() => recorders[0]?.messages.length === 1)
    expectCanary(recorders[0]?.messages[0] ?? new Uint8Array(12), 1, 1)
    expect(atNeighbour.closes).toEqual([])
  })

  it('answers a ping, joins fragments, and continues to read', async () => {
    const socket = new WebSocket(front.url)
    await new Promise((resolve) => socket.once('open', resolve))
    const pong = new Promise((resolve) => socket.once('pong', resolve))
    socket.send(Uint8Array.of(1))
    socket.ping('x')
    socket.send(Uint8Array.of(2), { fin: false })
    socket.send(Uint8Array.of(3), { fin: true })
    socket.send(Uint8Array.of(4))
    await pong
    await until(() => recorders[0]?.messages.length === 3)
    expect(recorders[0]?.messages.map((message) => [...message])).toEqual([[1], [2, 3], [4]])
    socket.terminate()
  })

  it('reports LEFT if a client closes without a reason', async () => {
    const leaving = new WebSocket(front.url)
    await new Promise((resolve) => leaving.once('open', resolve))
    leaving.close()
    await until(() => recorders[0]?.closes.length === 1)
    expect(recorders[0]?.closes[0]?.code).toBe('LEFT')
  })

  it('cuts off a client that does not answer a close', { tags: ['long'] }, async () => {
    const links: Link[] = []
    front.onLink = (link) => {
      links.push(link)
      recorders.push(new Recorder(link))
    }
    const deaf = await front.raw()
    deaf.resume()
    links[0]?.close({ code: 'KICKED', message: '' })
    // The client keeps sending, because only a failed write shows it that the server has closed the connection.
    await stepUntil(
      () => deaf.destroyed,
      1_500,
      async () => {
        deaf.write(Buffer.from([0x82, 0x81, 0, 0, 0, 0, 9]))
        await wait(10)
      },
    )
    expect(recorders[0]?.messages).toEqual([])
  })

  it('closes only the connection whose receiver throws, and reports the error', async () => {
    const failure = new Error('a defect')
    const closes: string[] = []
    front.onLink = (link) =>
      link.attach({
        onMessage: () => {
          throw failure
        },
        onClose: (reason) => closes.push(reason.code),
      })
    const a = await connectWebSocket(front.url, { scheduler })
    const atA = new Recorder(a)
    a.send('reliable', Uint8Array.of(1))
    await until(() => atA.closes.length === 1 && closes.length === 1)
    expect(atA.closes[0]?.code).toBe('INTERNAL')
    expect(front.defects).toEqual([failure])
  })

  it('says which port is in use, by either implementation', async () => {
    const { port } = front.front
    for (const other of ['ws', 'uWebSockets.js'] as const) {
      if (whyNot(other) !== undefined) continue
      const second = listenForTest(other, undefined, { port })
      await expect(second).rejects.toMatchObject({ code: 'PORT_IN_USE' })
      await expect(second).rejects.toThrow(`port ${port} is used`)
    }
  })

  it('can listen again right after it has closed, although connections are still ending', async () => {
    const { port } = front.front
    await front.stop()
    for (let n = 0; n < 3; n++) {
      front = await listenForTest(name, undefined, { port })
      const atPlayer = new Recorder(await connectWebSocket(front.url, { scheduler }))
      await (await fetch(front.httpUrl)).text()
      await front.stop()
      await until(() => atPlayer.closes.length === 1)
    }
  })

  it('can run next to another one, which continues when it stops', async () => {
    const other = await listenForTest(name)
    const accepted = other.accepted()
    const a = await connectWebSocket(other.url, { scheduler })
    const [b, atA] = [await accepted, new Recorder(a)]
    new Recorder(b).onEach = () => b.send('reliable', Uint8Array.of(1))
    await front.stop()
    a.send('reliable', Uint8Array.of(2))
    await until(() => atA.messages.length === 1)
    a.close({ code: 'LEFT', message: '' })
    await other.stop()
  })
})

function handshake({ path = '/play', key = 'dGhlIHNhbXBsZSBub25jZQ==', version = '13' } = {}): string {
  const lines = ['Host: x', 'Upgrade: websocket', 'Connection: Upgrade']
  const own = [`Sec-WebSocket-Key: ${key}`, `Sec-WebSocket-Version: ${version}`]
  return [`GET ${path} HTTP/1.1`, ...lines, ...own, '\r\n'].join('\r\n')
}

/** Sends a request on a raw socket. Returns everything that arrives until the connection ends. */
function answerTo(front: TestFront, request: string): Promise<string> {
  const socket = connect(front.front.port, '127.0.0.1')
  socket.write(request)
  let text = ''
  return new Promise((resolve, reject) => {
    socket.on('data', (part) => {
      text += part.toString()
    })
    socket.on('close', () => resolve(text))
    socket.on('error', reject)
  })
}
