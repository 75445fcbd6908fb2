/** A long match, or a database that is away, can reach a limit of the room with code that was right for hours. */
import { defineGame } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import type { Rules } from '../../src/index.ts'
import { TestServer } from '../raw-client.ts'

const game = defineGame({ id: 'long', tickRate: 20, maxPlayers: 2, input: {}, entities: {} })
type Long = NonNullable<typeof game.shape>

it.each<[string, NonNullable<Rules<Long>['onTick']>]>([
  ['timers', (room) => void Array.from({ length: 4_000 }, () => room.schedule('later', 3_600_000))],
  ['effects', (room) => void Array.from({ length: 1_500 }, () => room.effect('save', room.tick))],
])('too many %s in `onTick` do not end the match, and the log says so once', (_what, onTick) => {
  const effects = { save: () => new Promise<void>(() => {}) }
  const server = new TestServer(game, { onTick, effects, timers: { later() {} } }, { development: false })
  const client = server.join()
  server.play([client], 10)
  expect(client.closed).toBeUndefined()
  expect(server.host.rooms.get('main')?.players.size).toBe(1)
  const reached = server.lines.filter(({ event }) => event === 'hook-failed')
  expect(reached.map(({ message }) => message)).toEqual([
    expect.stringMatching(/rules\.onTick threw an error, and was undone.*already has/),
  ])
})
