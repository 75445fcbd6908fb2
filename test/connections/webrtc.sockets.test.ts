/** Plays a game over WebRTC between a client and a server in Node. */
import { spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { join } from '@tickmesh/client'
import { type LogLine, type Server, serve } from '@tickmesh/server'
import { afterEach, expect, it } from 'vitest'
import { type Duel, duel, duelRules } from '../../bench/src/lab/duel.ts'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'

let server: Server<Duel> | undefined
afterEach(() => server?.close())

it('a match runs over WebRTC, and ends with the reason that the server gives', { tags: ['long'] }, async () => {
  server = await serve(duel, duelRules, { host: '127.0.0.1', log: () => {}, webrtc: true })
  const room = await join(duel, server.url, { preferWebRtc: true })
  const ended = new Promise((resolve) => room.onClose(({ code }) => resolve(code)))
  expect(room.stats.link).toBe('websocket')
  await expect.poll(() => room.stats.link, { timeout: 10_000 }).toBe('webrtc')
  const from = room.stats.serverTick
  await expect.poll(() => room.stats.serverTick - from, { timeout: 10_000 }).toBeGreaterThan(60)
  expect(server.stats).toMatchObject({ connections: 1, players: 1 })
  await server.close()
  expect(await ended).toBe('SERVER_STOPPING')
})

it('players play by WebSocket if another program has the UDP port, and the log says so', async () => {
  const other = createSocket('udp4').bind(0, '127.0.0.1')
  await once(other, 'listening')
  const { port } = other.address()
  const lines: LogLine[] = []
  const webrtc = { portRange: { begin: port, end: port } }
  server = await serve(duel, duelRules, { host: '127.0.0.1', log: (line) => lines.push(line), webrtc })
  expect(lines).toContainEqual(expect.objectContaining({ level: 'error', event: 'webrtc-failed' }))
  const room = await join(duel, server.url, { preferWebRtc: true })
  expect(room.stats.link).toBe('websocket')
  other.close()
})

it('neither server nor client keeps its process alive after closing', { tags: ['long'] }, async () => {
  const script = `
    import { join } from '@tickmesh/client'
    import { serve } from '@tickmesh/server'
    import { duel, duelRules } from '../bench/src/lab/duel.ts'
    const server = await serve(duel, duelRules, { host: '127.0.0.1', log: () => {}, webrtc: { bindAddress: '127.0.0.1' } })
    const room = await join(duel, server.url, { link: 'webrtc' })
    room.leave()
    await server.close()
    console.log('closed')`
  const args = [...SOURCE_FLAGS, '--input-type=module', '-e', script]
  const cwd = fileURLToPath(new URL('..', import.meta.url))
  const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] })
  let closedMs = Number.NaN
  child.stdout.once('data', () => {
    closedMs = performance.now()
  })
  const [code] = await once(child, 'exit')
  expect(code).toBe(0)
  expect(performance.now() - closedMs).toBeLessThan(5_000)
})
