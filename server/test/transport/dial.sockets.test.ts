/** Tests the client's `dial` with real servers. It uses WebRTC if that works, and otherwise a WebSocket. */
import { createServer } from 'node:http'
import { setTimeout as wait } from 'node:timers/promises'
import type { Link } from '@tickmesh/shared/internal'
import { afterEach, describe, expect, it } from 'vitest'
import { type DialOptions, dial } from '../../../client-sdk/src/connection/dial.ts'
import { type ServeOptions, type Server, serve } from '../../src/index.ts'
import { stepUntil } from '../link-conformance.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'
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
  const startedMs = performance.now()
  const link = await dial(url, { scheduler, link: 'auto', ...options })
  links.push(link)
  return { kind: link.kind, tookMs: performance.now() - startedMs }
}

afterEach(async () => {
  for (const link of links.splice(0)) link.close({ code: 'LEFT', message: '' })
  await Promise.all(servers.splice(0).map((server) => server.close()))
})

describe('dial()', () => {
  it('uses WebRTC if the server offers it, and leaves no WebSocket open', async () => {
    const server = await start({ webrtc })
    expect((await dialled(server.url)).kind).toBe('webrtc')
    await wait(300)
    await until(() => server.stats.connections === 1)
  })

  it.each(['ws', 'uWebSockets.js'] as const)(
    'uses a WebSocket at once if the server, on %s, says that it has no WebRTC',
    async (transport) => {
      const server = await start({ transport })
      const { kind, tookMs } = await dialled(server.url, { webrtcTimeoutMs: 5_000 })
      expect(kind).toBe('websocket')
      expect(tookMs).toBeLessThan(4_000)
    },
  )

  it('also works for WebRTC on a server with uWebSockets.js', async () => {
    const server = await start({ webrtc, transport: 'uWebSockets.js' })
    expect((await dialled(server.url, { link: 'webrtc' })).kind).toBe('webrtc')
  })

  it('falls back to the open WebSocket if UDP packets do not arrive, and the server frees the WebRTC peer', async () => {
    // This address is reserved for documentation, so no host answers there.
    const server = await start({ webrtc: { ...webrtc, publicAddress: '192.0.2.254' }, limits: { handshakeMs: 1_500 } })
    const { kind, tookMs } = await dialled(server.url, { webrtcTimeoutMs: 700 })
    expect(kind).toBe('websocket')
    expect(tookMs).toBeGreaterThan(690)
    expect(tookMs).toBeLessThan(2_500)
    await until(() => server.stats.connections === 1)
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

  it('fails if neither works', async () => {
    const none = createServer()
    await new Promise<void>((resolve) => none.listen(0, '127.0.0.1', resolve))
    const address = none.address() as { port: number }
    await new Promise((resolve) => none.close(resolve))
    await expect(dialled(`ws://127.0.0.1:${address.port}/x`)).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
    await expect(dialled('nonsense')).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
  })

  it('says what to do if only WebRTC is allowed and the server has none', async () => {
    const server = await start()
    const failing = dialled(server.url, { link: 'webrtc' })
    await expect(failing).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
    await expect(failing).rejects.toThrow('link: "auto"')
  })

  it('can be cancelled at any moment', { tags: ['long'] }, async () => {
    const server = await start({ webrtc: { ...webrtc, publicAddress: '192.0.2.254' }, limits: { handshakeMs: 300 } })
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
