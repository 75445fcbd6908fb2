/** The defaults of `join`. */
import { defineGame } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished, vi } from 'vitest'

async function served(options = {}) {
  const game = defineGame({ id: 'pond', input: {}, entities: {} })
  const server = await serve(game, {}, { host: '127.0.0.1', port: 0, development: false, log: () => {}, ...options })
  onTestFinished(() => server.close())
  return async (given = {}) => {
    const room = await join(game, server.url, given)
    onTestFinished(() => room.leave())
    return room
  }
}

it('a player who prefers WebRTC switches to it, and others keep their WebSocket on a clean network', async () => {
  const joinPond = await served({ webrtc: true })
  const rooms = [await joinPond(), await joinPond({ link: 'websocket' }), await joinPond({ preferWebRtc: true })]
  await expect.poll(() => rooms[2].stats.link).toBe('webrtc')
  expect(rooms.map(({ stats }) => stats.link)).toEqual(['websocket', 'websocket', 'webrtc'])
})

it('a player does not try WebRTC on a server that has it turned off', async () => {
  const fetched = vi.spyOn(globalThis, 'fetch')
  onTestFinished(() => fetched.mockRestore())
  const [joinWithout, joinWith] = [await served(), await served({ webrtc: true })]
  await joinWithout({ preferWebRtc: true })
  const later = await joinWith({ preferWebRtc: true })
  await expect.poll(() => later.stats.link).toBe('webrtc')
  expect(new Set(fetched.mock.calls.map(([url]) => new URL(url).port)).size).toBe(1)
})

it.each([
  [undefined, true],
  [false, false],
])('with resumeAfterReload: %s, a reloaded page keeps its seat: %s', async (resumes, isKept) => {
  onTestFinished(() => vi.unstubAllGlobals())
  const joinPond = await served()
  const [window, storage] = [new EventTarget(), new Map()]
  vi.stubGlobal('document', { hidden: false, hasFocus: () => true })
  vi.stubGlobal('addEventListener', window.addEventListener.bind(window))
  vi.stubGlobal('removeEventListener', window.removeEventListener.bind(window))
  vi.stubGlobal('sessionStorage', {
    getItem: (key) => storage.get(key),
    setItem: (key, value) => storage.set(key, value),
    removeItem: (key) => storage.delete(key),
  })
  await joinPond({ resumeAfterReload: resumes })
  window.dispatchEvent(new Event('pagehide'))
  expect((await joinPond({ resumeAfterReload: resumes })).resumed).toBe(isKept)
})
