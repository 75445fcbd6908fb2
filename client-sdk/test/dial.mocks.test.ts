/** A page that cannot load the code for WebRTC, as after a deployment that removed its file. */
import { VirtualScheduler } from '@tickmesh/shared/internal'
import { afterAll, describe, expect, it, vi } from 'vitest'
import type { DialOptions } from '../src/connection/dial.ts'
import type { JoinedRoom } from '../src/room/joined-room.ts'

const LONG = { tags: ['long'] }
const webSocket = { kind: 'websocket' }
// Other test files run in the same process, before and after this one, and need the real files.
vi.resetModules()
vi.doMock('../src/connection/websocket-link.ts', () => ({ connectWebSocket: async () => webSocket }))
vi.doMock('../src/connection/webrtc-dial.ts', () => Promise.reject(new Error('no such file')))
const { dial } = await import('../src/connection/dial.ts')
afterAll(() => {
  vi.doUnmock('../src/connection/websocket-link.ts')
  vi.doUnmock('../src/connection/webrtc-dial.ts')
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

describe('the time limit includes the time in which the file loads', () => {
  /** Dials with a limit of 4 s. Each kind of link reports its own limit at once. */
  async function dialWhile(loaded: Promise<void>) {
    const opened =
      (kind: string) =>
      async (_url: string, { timeoutMs }: DialOptions) => ({ kind, timeoutMs })
    vi.resetModules()
    vi.doMock('../src/connection/websocket-link.ts', () => ({ connectWebSocket: opened('websocket') }))
    vi.doMock('../src/connection/webrtc-dial.ts', () => loaded.then(() => ({ connectWebRtc: opened('webrtc') })))
    const { dial } = await import('../src/connection/dial.ts')
    const scheduler = new VirtualScheduler()
    return { scheduler, dialled: dial('ws://game.example', { scheduler, link: 'webrtc', timeoutMs: 4_000 }) }
  }

  it('WebRTC gets only the rest', async () => {
    let load = () => {}
    const { scheduler, dialled } = await dialWhile(
      new Promise((resolve) => {
        load = resolve
      }),
    )
    scheduler.runUntil(1_500)
    load()
    expect(await dialled).toEqual({ kind: 'webrtc', timeoutMs: 2_500 })
  })

  it('`webrtc` fails at its end if the file never comes', async () => {
    const { scheduler, dialled } = await dialWhile(new Promise(() => {}))
    scheduler.runUntil(4_000)
    await expect(dialled).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
  })
})

it.each(['fails', 'hangs'])('`auto` uses WebRTC if the WebSocket %s', async (how) => {
  const signals: (AbortSignal | undefined)[] = []
  vi.resetModules()
  vi.doMock('../src/connection/websocket-link.ts', () => ({
    connectWebSocket(_url: string, { signal }: DialOptions) {
      signals.push(signal)
      return how === 'fails' ? Promise.reject(new Error('refused')) : new Promise(() => {})
    },
  }))
  vi.doMock('../src/connection/webrtc-dial.ts', () => ({
    connectWebRtc: async (_url: string, { timeoutMs }: DialOptions) => ({ kind: 'webrtc', timeoutMs }),
  }))
  const { dial } = await import('../src/connection/dial.ts')
  const scheduler = new VirtualScheduler()
  const dialled = dial('ws://game.example', { scheduler, link: 'auto', webrtcTimeoutMs: 700 })
  if (how === 'hangs') scheduler.runUntil(2_000)
  expect(await dialled).toEqual({ kind: 'webrtc', timeoutMs: 700 })
  expect(signals.map((signal) => signal?.aborted)).toEqual([true])
})

it('does not wait for a file that never comes, once `signal` cancels', async () => {
  vi.resetModules()
  vi.doMock('../src/connection/webrtc-dial.ts', () => new Promise(() => {}))
  vi.doUnmock('../src/connection/websocket-link.ts')
  const waiting = await import('../src/connection/dial.ts')
  const stop = new AbortController()
  const dialled = waiting.dial('ws://127.0.0.1:0', { scheduler, link: 'webrtc', signal: stop.signal })
  stop.abort()
  await expect(dialled).rejects.toMatchObject({ code: 'LEFT' })
})

it.each([true, false])('a room with `auto` plays, and has an advisor if the file loads: %s', LONG, async (loads) => {
  vi.resetModules()
  vi.doUnmock('../src/connection/websocket-link.ts')
  if (loads) vi.doUnmock('../src/connection/webrtc-dial.ts')
  else vi.doMock('../src/connection/webrtc-dial.ts', () => Promise.reject(new Error('no such file')))
  const { PondLab, TestHost } = await import('./pond-lab.ts')
  const lab = new PondLab()
  const { importWebRtc } = await import('../src/connection/import-webrtc.ts')
  const options = { link: 'auto', preferWebRtc: false, loadAdvisor: importWebRtc } as const
  const { joined, links } = lab.joinByAddress(new TestHost(lab.scheduler, 0, 0), options)
  await lab.run(500)
  await vi.dynamicImportSettled()
  await lab.run(2_000)
  const room = (await joined) as unknown as JoinedRoom
  expect([room.open, links.length, room.protocol.session.advisor !== undefined]).toEqual([true, 1, loads])
})
