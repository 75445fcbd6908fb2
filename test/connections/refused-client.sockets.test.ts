/** Tests that a client learns why its connection was refused, although browsers hide the answer to the handshake. */
import type { AddressInfo } from 'node:net'
import { join } from '@tickmesh/client'
import { type Limits, type LogLine, type Server, serve } from '@tickmesh/server'
import { NetError } from '@tickmesh/shared'
import { packControl } from '@tickmesh/shared/internal'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { WebSocket, WebSocketServer } from 'ws'
import { explainRefusal } from '../../client-sdk/src/connection/refusal-reason.ts'
import { type Walkers, walkerRules, walkers } from '../../server/test/test-game.ts'
import { skipWithout } from '../../server/test/transport/native-uws.ts'

const FAILED = new NetError('CONNECT_FAILED', 'could not be reached.', '')
const lines: LogLine[] = []
let server: Server<Walkers> | undefined

afterEach(async () => {
  vi.unstubAllGlobals()
  lines.length = 0
  await server?.close()
})

/** Sends this page's origin with each request, as a browser does. */
function openPage(origin: string): void {
  const { fetch } = globalThis
  vi.stubGlobal('location', { href: `${origin}/` })
  vi.stubGlobal('fetch', (url: string, options: RequestInit) => fetch(url, { ...options, headers: { origin } }))
}

describe.each(['ws', 'uWebSockets.js'] as const)('a server on %s', (transport) => {
  const start = async (limits: Partial<Limits> = {}) => {
    skipWithout(transport)
    server = await serve(walkers, walkerRules, {
      host: '127.0.0.1',
      transport,
      limits,
      log: (line) => lines.push(line),
    })
    return server.url
  }

  it('names the origin and the option to a page that it refused', async () => {
    const url = await start()
    openPage('https://game.example')
    const error = await explainRefusal(FAILED, url)
    expect(error).toMatchObject({ code: 'ORIGIN_REFUSED' })
    expect(String(error)).toMatch(/pages from https:\/\/game\.example may not connect.*"origins"/)
  })

  it('says which limit the page has reached', async () => {
    const url = await start({ connectionsPerAddress: 1, pendingShare: 1 })
    const first = new WebSocket(url)
    await new Promise((resolve) => first.once('open', resolve))
    const second = new WebSocket(url)
    await new Promise((resolve) => second.once('error', resolve))
    openPage('http://localhost:5173')
    const error = await explainRefusal(FAILED, url)
    expect(error).toMatchObject({ code: 'TOO_MANY_CONNECTIONS' })
    expect(String(error)).toContain('your address already has 1 connections')
    first.terminate()
  })

  it('says so to players in Node', async () => {
    const url = await start({ maxConnections: 1 })
    const first = await join(walkers, url)
    await expect(join(walkers, url)).rejects.toThrow(/TOO_MANY_CONNECTIONS: the server has 1 connections, its maximum/)
    await first.leave()
  })

  it('says so to a new player whose address has too many connections, at once and over the connection', async () => {
    const url = await start({ connectionsPerAddress: 1 })
    const first = await join(walkers, url)
    const fetch = vi.fn()
    vi.stubGlobal('fetch', fetch)
    await expect(join(walkers, url)).rejects.toThrow(/TOO_MANY_CONNECTIONS: your address already has 1 connections/)
    expect(fetch).not.toHaveBeenCalled()
    await first.leave()
  })

  it('says so to a player whom another server has sent to it', { tags: ['long'] }, async () => {
    const url = await start({ maxConnections: 0 })
    const other = new WebSocketServer({ host: '127.0.0.1', port: 0 })
    await new Promise((resolve) => other.once('listening', resolve))
    other.on('connection', (socket) => socket.send(packControl({ t: 'moved', room: 'main', url })))
    const { port } = other.address() as AddressInfo
    const joined = join(walkers, `ws://127.0.0.1:${port}/tickmesh`, { timeoutMs: 1_500 })
    await expect(joined).rejects.toThrow(/TOO_MANY_CONNECTIONS: the server has 0 connections, its maximum/)
    other.close()
  })

  it('keeps the error if the origin is allowed', async () => {
    const url = await start()
    openPage('http://localhost:5173')
    expect(await explainRefusal(FAILED, url)).toBe(FAILED)
  })

  it('names them in its log', async () => {
    const socket = new WebSocket(await start(), { origin: `https://${'x'.repeat(5_000)}.example` })
    await new Promise((resolve) => socket.once('error', resolve))
    const line = lines.find(({ event }) => event === 'origin-refused')
    expect(line?.message).toMatch(/pages from https:\/\/x+ may not connect.*"origins"/)
    expect(line?.message.length).toBeLessThan(250)
  })
})

it('keeps the error if the server does not answer', async () => {
  openPage('https://game.example')
  server = await serve(walkers, walkerRules, { host: '127.0.0.1', log: () => {} })
  const { url } = server
  await server.close()
  expect(await explainRefusal(FAILED, url)).toBe(FAILED)
})
