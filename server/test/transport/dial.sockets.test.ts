/** Tests the client's `dial` with real servers. */
import { createServer } from 'node:http'
import { setTimeout as wait } from 'node:timers/promises'
import type { Link } from '@tickmesh/shared/internal'
import { afterEach, describe, expect, it } from 'vitest'
import { type DialOptions, dial } from '../../../client-sdk/src/connection/dial.ts'
import { type ServeOptions, type Server, serve } from '../../src/index.ts'
import { stepUntil } from '../link-conformance.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'
import { blockedUdp } from './blocked-udp.ts'
import { skipWithout } from './native-uws.ts'
import { scheduler } from './rtc-server.ts'

const until = (condition: () => boolean): Promise<void> => stepUntil(condition, 5_000, () => wait(2))
const webrtc = { bindAddress: '127.0.0.1' }
const servers: Server<Walkers>[] = []
const links: Link[] = []

async function start(options: ServeOptions = {}): Promise<Server<Walkers>> {
  skipWithout(options.transport)
  const server = await serve(walkers, walkerRules, { host: '127.0.0.1', log: () => {}, ...options })
  servers.push(server)
  return server
}

async function dialled(url: string, options: Partial<DialOptions> = {}) {
  const link = await dial(url, { scheduler, link: 'webrtc', ...options })
  links.push(link)
  return link
}

afterEach(async () => {
  for (const link of links.splice(0)) link.close({ code: 'LEFT', message: '' })
  await Promise.all(servers.splice(0).map((server) => server.close()))
})

describe('dial()', () => {
  it('opens a WebSocket for `auto`, even if the server offers WebRTC', async () => {
    const server = await start({ webrtc })
    expect((await dialled(server.url, { link: 'auto' })).kind).toBe('websocket')
    expect(server.peerConnections).toBe(0)
  })

  it.each(['ws', 'uWebSockets.js'] as const)('learns from a server on %s that it has no WebRTC', async (transport) => {
    const server = await start({ transport })
    await expect(dialled(server.url)).rejects.toThrow('does not offer WebRTC')
  })

  it('also works for WebRTC on a server with uWebSockets.js', async () => {
    const server = await start({ webrtc, transport: 'uWebSockets.js' })
    expect((await dialled(server.url, { link: 'webrtc' })).kind).toBe('webrtc')
  })

  it('fails if UDP packets do not arrive, and the server frees the peers and warns once', {
    tags: ['long'],
  }, async () => {
    const events: string[] = []
    const log: ServeOptions['log'] = ({ event }) => void events.push(event)
    const server = await start({ webrtc: await blockedUdp(), limits: { handshakeMs: 1_000 }, log })
    const fails = () => expect(dialled(server.url, { timeoutMs: 1_500 })).rejects.toThrow('opened no channel')
    await Promise.all([fails(), fails(), fails()])
    await until(() => server.peerConnections === 0)
    expect(events.filter((event) => event === 'webrtc-failed')).toHaveLength(1)
  })

  it.each(['websocket', 'webrtc', 'auto'] as const)(
    'does not connect (%s) if its signal was aborted before',
    async (link) => {
      const server = await start({ webrtc })
      await expect(dialled(server.url, { link, signal: AbortSignal.abort() })).rejects.toMatchObject({ code: 'LEFT' })
      await dialled(server.url, { link: 'websocket' })
      expect(server.stats.connections).toBe(1)
    },
  )

  it('fails without a server', async () => {
    const none = createServer()
    await new Promise<void>((resolve) => none.listen(0, '127.0.0.1', resolve))
    const address = none.address() as { port: number }
    await new Promise((resolve) => none.close(resolve))
    await expect(dialled(`ws://127.0.0.1:${address.port}/x`)).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
    await expect(dialled(`ws://127.0.0.1:${address.port}/x`, { link: 'auto' })).rejects.toThrow('ws://')
    await expect(dialled('nonsense')).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
  })

  it('says what to do if only WebRTC is allowed and the server has none', async () => {
    const server = await start()
    const failing = dialled(server.url, { link: 'webrtc' })
    await expect(failing).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
    await expect(failing).rejects.toThrow('link: "auto"')
  })

  it('can be cancelled at any moment', { tags: ['long'] }, async () => {
    const server = await start({ webrtc: await blockedUdp(), limits: { handshakeMs: 300 } })
    for (const afterMs of [0, 5, 400]) {
      const stop = new AbortController()
      const failing = expect(dialled(server.url, { signal: stop.signal })).rejects.toMatchObject({ code: 'LEFT' })
      await wait(afterMs)
      stop.abort()
      await failing
    }
    await until(() => server.stats.connections === 0)
  })
})
