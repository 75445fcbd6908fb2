/** A page that cannot load the code for WebRTC, as after a deployment that removed its file. */
import { VirtualScheduler } from '@tickmesh/shared/internal'
import { afterAll, expect, it, vi } from 'vitest'

const webSocket = { kind: 'websocket' }
// Other test files run in the same process, before and after this one, and need the real files.
vi.resetModules()
vi.doMock('../src/connection/websocket-link.ts', () => ({ connectWebSocket: async () => webSocket }))
vi.doMock('../src/connection/dial-webrtc.ts', () => Promise.reject(new Error('no such file')))
const { dial } = await import('../src/connection/dial.ts')
afterAll(() => {
  vi.doUnmock('../src/connection/websocket-link.ts')
  vi.doUnmock('../src/connection/dial-webrtc.ts')
  vi.resetModules()
})

const scheduler = new VirtualScheduler()

it('uses a WebSocket with `auto`', async () => {
  expect(await dial('ws://game.example', { scheduler, link: 'auto' })).toBe(webSocket)
})

it('fails with `webrtc`', async () => {
  await expect(dial('ws://game.example', { scheduler, link: 'webrtc' })).rejects.toMatchObject({
    cause: { message: 'no such file' },
  })
})

it('does not wait for a file that never comes, once `signal` cancels', async () => {
  vi.resetModules()
  vi.doMock('../src/connection/dial-webrtc.ts', () => new Promise(() => {}))
  vi.doUnmock('../src/connection/websocket-link.ts')
  const waiting = await import('../src/connection/dial.ts')
  const stop = new AbortController()
  const dialled = waiting.dial('ws://127.0.0.1:0', { scheduler, link: 'webrtc', signal: stop.signal })
  stop.abort()
  await expect(dialled).rejects.toMatchObject({ code: 'LEFT' })
})
