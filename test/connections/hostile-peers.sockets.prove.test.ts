/**
 * Connects misbehaving peers over real sockets. The server must disconnect each of them within a certain time, tell it
 * the reason, and count it. Meanwhile five honest players in the same room play on.
 */
import { randomBytes } from 'node:crypto'
import { connect as connectTcp, type Socket } from 'node:net'
import { join, type Room } from '@tickmesh/client'
import { type LogLine, type ServeOptions, type Server, serve } from '@tickmesh/server'
import { CONTROL, fromWebSocketClose, packControl } from '@tickmesh/shared/internal'
import { beforeEach, describe, expect, it } from 'vitest'
import { pilot } from '../../bench/src/lab/pilot.ts'
import { shareUntilFailure } from '../../scripts/rigs/shared-set-up.ts'
import { skipWithout } from '../../server/test/transport/native-uws.ts'
import { AttackPlayer, helloBytes } from './hostile-peers/attack-player.ts'
import { type AttackedGame, attackedGame, attackedRules } from './hostile-peers/attacked-game.ts'
import { FrameFinder, frameOf, PING, TEXT } from './hostile-peers/frames.ts'

const ROOM = 'arena'
const LIMITS = { handshakeMs: 700, idleMs: 8_000, stuckMs: 1_200 }
/** Extra time for each answer, because the machine may be busy. */
const PATIENCE_MS = 6_000
const UPGRADE = 'GET /tickmesh HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n'

/** A hand-written WebSocket client that can break the protocol on purpose. */
class RawPeer {
  readonly player = new AttackPlayer()
  /** The error code with which the server closed the connection, or `CUT` if it gave none. */
  readonly ended: Promise<string>
  private readonly socket: Socket
  private why = ''

  private constructor(socket: Socket) {
    this.socket = socket
    const finder = new FrameFinder({
      onMessage: (bytes) => this.player.read(bytes),
      onClose: (code, text) => {
        this.why ||= fromWebSocketClose(code, text).code
      },
    })
    this.ended = new Promise((resolve) => socket.once('close', () => resolve(this.why || 'CUT')))
    socket.on('error', () => {})
    socket.on('data', (chunk: Buffer) => finder.read(chunk))
    socket.on('end', () => socket.end())
  }

  static open(port: number): Promise<RawPeer> {
    const socket = connectTcp({ port, host: '127.0.0.1', noDelay: true })
    const key = randomBytes(16).toString('base64')
    socket.write(`${UPGRADE}Sec-WebSocket-Key: ${key}\r\nSec-WebSocket-Version: 13\r\n\r\n`)
    return new Promise((resolve, reject) => {
      socket.once('error', reject)
      socket.once('data', (answer: Buffer) => {
        const end = answer.indexOf('\r\n\r\n')
        if (!answer.toString('latin1').startsWith('HTTP/1.1 101')) return reject(new Error(answer.toString()))
        const peer = new RawPeer(socket)
        const rest = answer.subarray(end + 4)
        if (rest.length > 0) socket.emit('data', rest)
        resolve(peer)
      })
    })
  }

  send(bytes: Uint8Array, tricks: Parameters<typeof frameOf>[1] = {}): void {
    if (!this.socket.destroyed) this.socket.write(frameOf(bytes, tricks))
  }

  raw(bytes: Uint8Array): void {
    if (!this.socket.destroyed) this.socket.write(bytes)
  }

  readNothing(forMs: number): void {
    this.socket.pause()
    setTimeout(() => this.socket.resume(), forMs)
  }

  every(ms: number, step: (n: number) => void): void {
    let n = 0
    const timer = setInterval(() => step(n++), ms)
    this.socket.once('close', () => clearInterval(timer))
  }

  async welcomed(): Promise<void> {
    this.send(helloBytes({ room: ROOM }))
    await expect.poll(() => this.player.tick, { timeout: PATIENCE_MS }).toBeGreaterThan(0)
  }

  leave(): void {
    this.socket.destroy()
  }
}

const bytesOf = (text: string) => new TextEncoder().encode(text)
const ping = packControl({ t: 'ping', id: 1 })

interface Hostile {
  readonly name: string
  readonly told: RegExp
  readonly withinMs: number
  act(peer: RawPeer): void | Promise<void>
}

const AT_ONCE = 0
const HOSTILE: readonly Hostile[] = [
  {
    name: 'sends a malformed message',
    told: /MALFORMED/,
    withinMs: AT_ONCE,
    act: (peer) => peer.send(Uint8Array.of(9, 9, 9)),
  },
  { name: 'sends an empty message', told: /MALFORMED/, withinMs: AT_ONCE, act: (peer) => peer.send(new Uint8Array(0)) },
  {
    name: 'sends text',
    told: /MALFORMED/,
    withinMs: AT_ONCE,
    act: (peer) => peer.send(bytesOf('{}'), { opcode: TEXT }),
  },
  {
    // uWebSockets.js does not notice that the mask is missing. It reads the first bytes of the data as the mask, and
    // waits for more data until the handshake times out.
    name: 'sends an unmasked frame',
    told: /MALFORMED|HANDSHAKE_TIMEOUT/,
    withinMs: LIMITS.handshakeMs,
    act: (peer) => peer.send(helloBytes(), { masked: false }),
  },
  {
    name: 'sends a large control frame',
    told: /MALFORMED|CUT/,
    withinMs: AT_ONCE,
    act: (peer) => peer.send(new Uint8Array(200), { opcode: PING }),
  },
  {
    name: 'sends a message over the size limit',
    told: /TOO_LARGE/,
    withinMs: AT_ONCE,
    act: (peer) => peer.send(new Uint8Array(20_000)),
  },
  {
    name: 'declares an impossible message length',
    told: /TOO_LARGE|MALFORMED|CUT/,
    withinMs: AT_ONCE,
    act: (peer) => peer.send(new Uint8Array(10), { declared: 1n << 62n }),
  },
  {
    name: 'sends deeply nested data',
    told: /TOO_LARGE/,
    withinMs: AT_ONCE,
    act: (peer) => peer.send(Uint8Array.from([CONTROL, ...new Array<number>(2_000).fill(0x91), 0xc0])),
  },
  {
    name: 'sends a truncated hello',
    told: /MALFORMED/,
    withinMs: AT_ONCE,
    act: (peer) => peer.send(helloBytes().subarray(0, -3)),
  },
  {
    name: 'sends its hello twice',
    told: /MALFORMED/,
    withinMs: AT_ONCE,
    async act(peer) {
      await peer.welcomed()
      peer.send(helloBytes({ room: ROOM }))
    },
  },
  {
    name: 'sends an input before its hello',
    told: /MALFORMED/,
    withinMs: AT_ONCE,
    act: (peer) => peer.send(peer.player.input(5)),
  },
  {
    name: 'sends too many messages a second',
    told: /TOO_FAST/,
    withinMs: AT_ONCE,
    async act(peer) {
      await peer.welcomed()
      for (let n = 0; n < 1_200; n++) peer.send(ping)
    },
  },
  {
    name: 'sends its hello too slowly, byte by byte',
    told: /HANDSHAKE_TIMEOUT/,
    withinMs: LIMITS.handshakeMs,
    act(peer) {
      const frame = frameOf(helloBytes({ room: ROOM }))
      peer.every(100, (n) => peer.raw(frame.subarray(n, n + 1)))
    },
  },
  { name: 'sends nothing', told: /HANDSHAKE_TIMEOUT/, withinMs: LIMITS.handshakeMs, act: () => {} },
  {
    name: 'joins and then never answers',
    told: /TOO_SLOW|TIMED_OUT/,
    withinMs: LIMITS.stuckMs,
    act: (peer) => peer.welcomed(),
  },
  {
    name: 'never reads',
    told: /TOO_SLOW/,
    withinMs: LIMITS.stuckMs,
    async act(peer) {
      await peer.welcomed()
      peer.readNothing(2 * LIMITS.stuckMs)
      const from = peer.player.tick + 3
      peer.every(1000 / 60, (n) => peer.send(peer.player.input(from + n, { ackTick: from - 3 })))
    },
  },
]

for (const transport of ['ws', 'uWebSockets.js'] satisfies ServeOptions['transport'][]) {
  describe(`on ${transport}, a peer that`, () => {
    const lines: LogLine[] = []
    const changes: string[] = []
    const honest: Room<AttackedGame>[] = []
    let server: Server<AttackedGame>
    let fates: Promise<{ why: string; ms: number }>[] = []

    beforeEach(() => skipWithout(transport))

    shareUntilFailure(
      async () => {
        lines.length = 0
        const log = (line: LogLine) => void lines.push(line)
        server = await serve(attackedGame, attackedRules, {
          host: '127.0.0.1',
          transport,
          limits: LIMITS,
          graceMs: 0,
          log,
          development: false,
        })
        for (let n = 0; n < 5; n++) {
          const { sample } = pilot(n)
          const room = await join(attackedGame, server.url, { room: ROOM, sample })
          room.onConnection(({ state }) => changes.push(state))
          honest.push(room)
        }
        changes.length = 0
        fates = HOSTILE.map(async ({ act }) => {
          const peer = await RawPeer.open(server.port)
          await act(peer)
          const since = performance.now()
          return { why: await peer.ended, ms: performance.now() - since }
        })
        for (const fate of fates) fate.catch(() => {})
      },
      async () => {
        for (const room of honest.splice(0)) room.leave()
        await server?.close()
      },
    )

    HOSTILE.forEach(({ name, told, withinMs }, n) => {
      it(`${name} is told why and dropped in time`, async () => {
        const fate = await fates[n]
        expect(fate?.why).toMatch(told)
        expect(fate?.ms).toBeLessThan(withinMs + PATIENCE_MS)
      })
    })

    it('sends late, early and repeated inputs has them ignored and counted', async () => {
      const peer = await RawPeer.open(server.port)
      await peer.welcomed()
      const { player } = peer
      const from = player.tick
      const inputs = Array.from({ length: 30 }, (_, n) => player.input(from + n))
      for (const bytes of [...inputs.reverse(), ...inputs, player.input(from + 9_000)]) peer.send(bytes)
      const strange = () => {
        const players = [...(server.rooms.get(ROOM)?.players.values() ?? [])]
        return players.reduce((sum, { stats }) => sum + stats.ignoredInputs, 0)
      }
      await expect.poll(strange, { timeout: PATIENCE_MS }).toBeGreaterThan(0)
      peer.leave()
    })

    it.each([
      ['no path', 'GET\r\n\r\n'],
      ['an unknown version', 'GET /tickmesh HTTP/9.9\r\nHost: x\r\n\r\n'],
      ['a short WebSocket key', `${UPGRADE}Sec-WebSocket-Key: short\r\nSec-WebSocket-Version: 13\r\n\r\n`],
      ['no WebSocket key', `${UPGRADE}Sec-WebSocket-Version: 99\r\n\r\n`],
      ['two lengths', 'POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n'],
      ['headers of 100 kB', `GET / HTTP/1.1\r\nX: ${'a'.repeat(100_000)}\r\n\r\n`],
    ])('sends a request with %s gets an error, or is cut off', async (_, request) => {
      const socket = connectTcp({ port: server.port, host: '127.0.0.1' })
      const answer = new Promise<string>((resolve) => {
        socket.on('error', () => {})
        socket.on('data', (bytes) => resolve(String(bytes)))
        socket.on('close', () => resolve(''))
      })
      socket.write(request)
      expect(await answer).toMatch(/^(HTTP\/1\.1 [45]|$)/)
      socket.destroy()
    })

    it('plays honestly keeps its connection and its room', async () => {
      await Promise.all(fates)
      expect(changes).toEqual([])
      const before = honest.map(({ tick }) => tick)
      await expect
        .poll(() => honest.every(({ tick }, n) => tick > (before[n] ?? 0) + 30), { timeout: 10_000 })
        .toBe(true)
      await expect.poll(() => server.rooms.get(ROOM)?.players.size, { timeout: PATIENCE_MS }).toBe(5)
      expect(honest.every(({ open }) => open)).toBe(true)
      // One peer sends a large control frame. uWebSockets.js closes that connection without reporting an error, so the
      // server does not count the peer.
      expect(server.stats.peersDropped).toBeGreaterThanOrEqual(HOSTILE.length - (transport === 'ws' ? 0 : 1))
      expect(lines.filter(({ level }) => level === 'error')).toEqual([])
    })
  })
}
