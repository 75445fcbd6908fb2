import { expect, test } from 'vitest'
import { asksFor } from '../../src/connections/player-paths.ts'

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
