import { expect, test } from 'vitest'
import { acceptsWebSockets, asksFor } from '../../src/connections/websocket-paths.ts'

const isQuestion = (url: string) => asksFor('origin', '/play/', { url })

test('the server answers questions of players at its own path and at the usual one', () => {
  for (const url of ['/play/origin', '/play/origin?tickmesh', '/tickmesh/origin'])
    expect(isQuestion(url), url).toBe(true)
  for (const url of ['/play/rtc', '/play/origin/', '/arena/origin']) expect(isQuestion(url), url).toBe(false)
})

test('the server knows questions of players from which a proxy cut off the path, and leaves those of the game to it', () => {
  for (const url of ['/origin?tickmesh', '//origin?tickmesh&mark=1']) expect(isQuestion(url), url).toBe(true)
  for (const url of ['/origin', '/origin?page=tickmesh', '/?tickmesh']) expect(isQuestion(url), url).toBe(false)
})

test('a page under a base or behind a link reaches the server with its own folder in front', () => {
  for (const path of ['/boats/play', '/room/play/', '/boats/room/play'])
    expect(acceptsWebSockets('/play/', path), path).toBe(true)
  for (const path of ['/boats/', '/replay', '/play/boats']) expect(acceptsWebSockets('/play/', path), path).toBe(false)
  expect([isQuestion('/room/play/origin?tickmesh'), isQuestion('/room/play/origin')]).toEqual([true, false])
})
