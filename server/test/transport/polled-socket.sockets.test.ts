/** Tests sockets that a room reads at its ticks. A write over loopback has reached the other socket when it returns. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { setTimeout as wait } from 'node:timers/promises'
import type { Link } from '@tickmesh/shared/internal'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { descriptorOf } from '../../src/transport/direct-socket-write.ts'
import { TimestampedRead } from '../../src/transport/timestamped-read.ts'
import { WsTransport } from '../../src/transport/ws-transport.ts'
import { stepUntil } from '../link-conformance.ts'

const HANDSHAKE =
  'GET / HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n'
const CLOSE_FRAME = Uint8Array.of(0x88, 0x80, 0, 0, 0, 0)
const frame = (...bytes: number[]) => Buffer.of(0x82, 0x80 + bytes.length, 7, 7, 7, 7, ...bytes.map((byte) => byte ^ 7))
const until = (condition: () => boolean): Promise<void> => stepUntil(condition, 5_000, () => wait(1))

const endings: (() => void)[] = []
afterEach(() => {
  vi.restoreAllMocks()
  for (const end of endings.splice(0)) end()
})

async function listen() {
  const transport = new WsTransport({ onDefect: (error) => expect.unreachable(String(error)) })
  const server = createServer().listen(0, '127.0.0.1')
  endings.push(() => server.close())
  await once(server, 'listening')
  return async function join() {
    const client = connect({ port: (server.address() as AddressInfo).port, host: '127.0.0.1', noDelay: true })
    client.on('error', () => {}).write(HANDSHAKE)
    const [request, socket, head] = await once(server, 'upgrade')
    endings.push(() => void [client.destroy(), socket.destroy()])
    const link = await new Promise<Link>((resolve) => transport.handleUpgrade(request, socket, head, resolve))
    await once(client, 'data')
    return new Peer(client, socket, link)
  }
}

class Peer {
  readonly client: Socket
  readonly socket: Socket
  readonly link: Link
  readonly got: number[][] = []
  readonly arrival = { waitedMs: 0, isExact: true }
  closedBy: string | undefined
  whileReading = () => {}

  constructor(client: Socket, socket: Socket, link: Link) {
    this.client = client
    this.socket = socket
    this.link = link
    link.attach({
      onMessage: (_lane, bytes) => {
        this.whileReading()
        this.got.push([...bytes])
      },
      onClose: ({ code }) => {
        this.closedBy = code
      },
    })
  }

  poll(pollsAgain = true): number[][] {
    this.link.poll?.(this.arrival, pollsAgain)
    return this.got.splice(0)
  }

  /** Sends one message for each poll, until the socket is out of the event loop. */
  async settle(): Promise<this> {
    for (let n = 0; n < 20 && !this.socket.isPaused(); n++) {
      this.client.write(frame(n))
      await until(() => this.got.length > 0)
      this.poll()
      // Linux turns timestamps on with a delay. Until then, a read returns the socket to the event loop.
      if (this.socket.isPaused()) this.client.write(frame(n))
      if (this.socket.isPaused()) this.poll()
    }
    return this
  }

  keepPace(): this {
    for (let n = 0; n < 10; n++) {
      this.client.write(frame(n))
      this.poll()
    }
    return this
  }
}

const settled = async () => (await (await listen())()).settle()

describe.runIf(process.platform === 'linux')('the socket of a client that sends one message for each poll', () => {
  it('keeps its message until the poll, which says how long it has waited', async () => {
    const peer = await settled()
    const beforeMs = performance.now()
    peer.client.write(frame(1, 2))
    const sentMs = performance.now()
    await wait(10)
    expect(peer.got).toEqual([])
    const leastMs = performance.now() - sentMs
    expect(peer.poll()).toEqual([[1, 2]])
    expect(peer.arrival.isExact).toBe(true)
    expect(peer.arrival.waitedMs).toBeGreaterThan(leastMs - 0.1)
    expect(peer.arrival.waitedMs).toBeLessThan(performance.now() - beforeMs + 0.1)
  })

  it.each([
    ['nothing', [], true, []],
    ['three messages', [...frame(1), ...frame(2), ...frame(3)], true, [[1], [2], [3]]],
    ['a message, but is the last', [...frame(1)], false, [[1]]],
  ])('delivers at once again after a poll that finds %s', async (_name, bytes, pollsAgain, messages) => {
    const peer = (await settled()).keepPace()
    peer.client.write(Buffer.from(bytes))
    expect(peer.poll(pollsAgain)).toEqual(messages)
    expect(peer.arrival.isExact).toBe(messages.length === 1)
    peer.client.write(frame(9))
    await until(() => peer.got.length > 0)
    expect(peer.poll(pollsAgain)).toEqual([[9]])
    expect(peer.socket.isPaused()).toBe(false)
  })

  it('knows only when the last of two messages has arrived, and so allows that only now and then', async () => {
    const peer = (await settled()).keepPace()
    const sendTwo = () => peer.client.write(Buffer.concat([frame(1), frame(2, 3)]))
    const areExact: boolean[] = []
    peer.whileReading = () => void areExact.push(peer.arrival.isExact)
    sendTwo()
    expect(peer.poll()).toEqual([[1], [2, 3]])
    expect([areExact, peer.socket.isPaused()]).toEqual([[false, true], true])
    for (let n = 0; n < 2; n++) {
      sendTwo()
      peer.poll()
    }
    expect(peer.socket.isPaused()).toBe(false)
  })

  it('loses nothing of a partial frame, or of a flood', async () => {
    const peer = await settled()
    peer.client.write(frame(1, 2, 3).subarray(0, 7))
    expect(peer.poll()).toEqual([])
    peer.client.write(frame(1, 2, 3).subarray(7))
    await until(() => peer.got.length > 0)
    expect(peer.poll()).toEqual([[1, 2, 3]])
    await peer.settle()
    const flood = Array.from({ length: 10_000 }, (_, n) => [n & 255, n >> 8])
    peer.client.write(Buffer.concat(flood.map((bytes) => frame(...bytes))))
    const polled = peer.poll()
    await until(() => polled.length + peer.got.length >= flood.length)
    expect([...polled, ...peer.got].join(' ')).toBe(flood.join(' '))
  })

  it.each([
    ['closes', (client: Socket) => client.end(CLOSE_FRAME)],
    ['vanishes', (client: Socket) => client.destroy()],
    ['resets', (client: Socket) => client.resetAndDestroy()],
  ])('ends after one poll if the client %s', async (_name, end) => {
    const peer = await settled()
    end(peer.client)
    peer.poll()
    await until(() => peer.closedBy !== undefined)
    expect(peer.socket.destroyed).toBe(true)
  })

  it('finishes the closing handshake without a poll', async () => {
    const peer = await settled()
    peer.link.close({ code: 'KICKED', message: 'Bye.' })
    expect(peer.socket.isPaused()).toBe(false)
    peer.client.end(CLOSE_FRAME)
    await until(() => peer.socket.destroyed)
  })

  it('is not read once it is destroyed, because its descriptor may be that of another client', async () => {
    const peer = await settled()
    const descriptor = descriptorOf(peer.socket)
    const read = vi.spyOn(TimestampedRead.prototype, 'read')
    peer.client.write(frame(1))
    peer.poll()
    peer.socket.destroy()
    peer.poll()
    expect(read.mock.calls.map(([from]) => from)).toEqual([descriptor])
  })

  it("does not overwrite another client's message that is being read", async () => {
    const join = await listen()
    const [peer, other] = [await (await join()).settle(), await join()]
    other.whileReading = () => void peer.link.poll?.(peer.arrival, false)
    peer.client.write(frame(1))
    other.client.write(frame(2))
    await until(() => peer.got.length > 0)
    expect([peer.got, other.got]).toEqual([[[1]], [[2]]])
  })

  it.each([-500, 60_000, Number.NaN])('does not believe a wait of %d ms', async (waitedMs) => {
    const peer = await settled()
    const { read } = TimestampedRead.prototype
    vi.spyOn(TimestampedRead.prototype, 'read').mockImplementation(function (this: TimestampedRead, from, result) {
      const length = read.call(this, from, result)
      result.waitedMs = waitedMs
      return length
    })
    peer.client.write(frame(1))
    expect(peer.poll()).toEqual([[1]])
    expect(peer.arrival).toEqual({ waitedMs: 0, isExact: false })
  })

  it('stays in the event loop without node:ffi', async () => {
    vi.spyOn(process, 'getBuiltinModule').mockReturnValue(undefined)
    expect((await settled()).socket.isPaused()).toBe(false)
  })
})
