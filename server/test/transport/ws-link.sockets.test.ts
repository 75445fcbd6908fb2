/** Tests WebSocket links between our server and our client. Clients that misbehave are in listeners.sockets.test.ts. */
import { createServer, type Server } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { setImmediate as nextTurn, setTimeout as wait } from 'node:timers/promises'
import type { Link, Scheduler } from '@tickmesh/shared/internal'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { connectWebSocket } from '../../../client-sdk/src/connection/websocket-link.ts'
import { WsTransport } from '../../src/transport/ws-transport.ts'
import { canary, type LinkRig, linkConformance, Recorder, stepUntil } from '../link-conformance.ts'

const scheduler: Scheduler = {
  now: () => performance.now(),
  at: (timeMs, run) => {
    const timer = setTimeout(run, timeMs - performance.now())
    return () => clearTimeout(timer)
  },
}

interface Listening {
  readonly server: Server
  readonly url: string
  readonly port: number
  /** Resolves with the server's end of the next connection. */
  accepted(): Promise<Link>
  /** Called synchronously with each new link, so that a test can attach a receiver in time. */
  onLink: ((link: Link) => void) | undefined
  stop(): Promise<void>
}

async function listen(): Promise<Listening> {
  const transport = new WsTransport({ closeTimeoutMs: 300, onDefect: (error) => expect.unreachable(String(error)) })
  const server = createServer()
  const sockets = new Set<Socket>()
  server.on('connection', (socket) => sockets.add(socket))
  const waiting: ((link: Link) => void)[] = []
  const listening: Listening = {
    server,
    url: '',
    port: 0,
    onLink: undefined,
    accepted: () => new Promise((resolve) => waiting.push(resolve)),
    stop: async () => {
      for (const socket of sockets) socket.destroy()
      await new Promise((resolve) => server.close(resolve))
    },
  }
  server.on('upgrade', (request, socket, head) => {
    transport.handleUpgrade(request, socket, head, (link) => {
      listening.onLink?.(link)
      waiting.shift()?.(link)
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  return Object.assign(listening, { port, url: `ws://127.0.0.1:${port}` })
}

/** Opens a raw socket that has done the WebSocket handshake. */
async function rawClient(port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1')
  socket.on('error', () => {})
  socket.write(
    'GET / HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n',
  )
  await new Promise((resolve) => socket.once('data', resolve))
  return socket
}

const until = (condition: () => boolean): Promise<void> => stepUntil(condition, 5_000, () => wait(1))

async function socketsRig(): Promise<LinkRig> {
  const listening = await listen()
  return {
    maxMessageBytes: 65_536,
    connect: async () => {
      const accepted = listening.accepted()
      const a = await connectWebSocket(listening.url, { scheduler })
      return { a, b: await accepted }
    },
    connectToStuckPeer: async () => {
      const accepted = listening.accepted()
      const socket = await rawClient(listening.port)
      socket.pause()
      return accepted
    },
    connectToMortalPeer: async () => {
      const accepted = listening.accepted()
      const socket = await rawClient(listening.port)
      return { link: await accepted, die: () => socket.resetAndDestroy() }
    },
    maxCloseMessageBytes: 120,
    until,
    settle: () => wait(5),
    dispose: () => listening.stop(),
  }
}

linkConformance('a WebSocket link between our client and our server', socketsRig)

describe('the WebSocket transport', () => {
  let listening: Listening
  beforeEach(async () => {
    listening = await listen()
  })
  afterEach(() => listening.stop())

  it('cuts off a client that does not answer a close, and one that stays after its own close', async () => {
    const links: Link[] = []
    const recorders: Recorder[] = []
    listening.onLink = (link) => {
      links.push(link)
      recorders.push(new Recorder(link))
    }
    const deaf = await rawClient(listening.port)
    deaf.resume()
    links[0]?.close({ code: 'KICKED', message: '' })
    const stubborn = connect({ port: listening.port, host: '127.0.0.1', allowHalfOpen: true })
    stubborn.on('error', () => {})
    stubborn.write(
      'GET / HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n',
    )
    await new Promise((resolve) => stubborn.once('data', resolve))
    stubborn.resume()
    stubborn.write(Buffer.from([0x88, 0x80, 0, 0, 0, 0, 0x82, 0x81, 0, 0, 0, 0, 9]))
    await until(() => deaf.destroyed && recorders[1]?.closes.length === 1)
    expect(recorders[1]?.closes[0]?.code).toBe('LEFT')
    expect(recorders[1]?.messages).toEqual([])
    stubborn.destroy()
  })
})

describe('the client’s connectWebSocket', () => {
  it('fails with CONNECT_FAILED if no server listens', async () => {
    const listening = await listen()
    await listening.stop()
    await expect(connectWebSocket(listening.url, { scheduler })).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
  })

  it('fails with CONNECT_FAILED if the server does not answer in time', async () => {
    const server = createServer()
    server.on('upgrade', () => {})
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    const { port } = server.address() as AddressInfo
    await expect(connectWebSocket(`ws://127.0.0.1:${port}`, { scheduler, timeoutMs: 50 })).rejects.toMatchObject({
      code: 'CONNECT_FAILED',
    })
    server.closeAllConnections()
    server.close()
  })

  it('fails with BAD_ARGUMENT for an invalid address', async () => {
    await expect(connectWebSocket('nonsense', { scheduler })).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
  })

  it('keeps messages from the server until the client attaches a receiver, in order', async () => {
    const listening = await listen()
    listening.onLink = (link) => {
      new Recorder(link)
      for (let n = 0; n < 3; n++) link.send('reliable', canary(9, n, 20))
      link.close({ code: 'ROOM_FULL', message: 'no seat' })
    }
    const link = await connectWebSocket(listening.url, { scheduler })
    for (let n = 0; n < 20; n++) await nextTurn()
    const at = new Recorder(link)
    expect(at.messages).toEqual([])
    await until(() => at.closes.length === 1)
    expect(at.messages.length).toBe(3)
    expect(at.closes).toEqual([{ code: 'ROOM_FULL', message: 'no seat' }])
    await listening.stop()
  })
})
