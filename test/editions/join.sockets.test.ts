/** The defaults that `join` takes from the game's edition. */
import { defineGame } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished, vi } from 'vitest'

async function served(edition, options = {}) {
  const game = defineGame({ id: 'pond', edition, input: {}, entities: {} })
  const server = await serve(game, {}, { host: '127.0.0.1', port: 0, development: false, log: () => {}, ...options })
  onTestFinished(() => server.close())
  return async (given = {}) => {
    const room = await join(game, server.url, given)
    onTestFinished(() => room.leave())
    return room
  }
}

it('in edition 3, a player switches to WebRTC, unless it chooses a WebSocket', async () => {
  const [joinOld, joinNew] = [await served(2, { webrtc: true }), await served(3, { webrtc: true })]
  const rooms = [await joinOld(), await joinNew({ link: 'websocket' }), await joinNew({ link: undefined })]
  await expect.poll(() => rooms[2].stats.link).toBe('webrtc')
  expect(rooms.map(({ stats }) => stats.link)).toEqual(['websocket', 'websocket', 'webrtc'])
})

it('a player does not try WebRTC on a server that has it turned off', async () => {
  const fetched = vi.spyOn(globalThis, 'fetch')
  onTestFinished(() => fetched.mockRestore())
  const [joinWithout, joinWith] = [await served(3), await served(3, { webrtc: true })]
  await joinWithout()
  const later = await joinWith()
  await expect.poll(() => later.stats.link).toBe('webrtc')
  expect(new Set(fetched.mock.calls.map(([url]) => new URL(url).port)).size).toBe(1)
})

it.each([
  [2, undefined, false],
  [3, undefined, true],
  [3, false, false],
])('in edition %d with resumeAfterReload: %s, a reloaded page keeps its seat: %s', async (edition, resumes, isKept) => {
  onTestFinished(() => vi.unstubAllGlobals())
  const joinPond = await served(edition)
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
