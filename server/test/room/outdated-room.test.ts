import { expect, it } from 'vitest'
import { TestServer } from '../raw-client.ts'
import { walkerRules, walkers } from '../test-game.ts'

it.each([
  ['an outdated room ends as soon as its last player has left, so that new pages can use its id', true],
  ['a room of the current version waits a moment for the next player', false],
])('%s', (_name, isOutdated) => {
  const server = new TestServer(walkers, walkerRules)
  const client = server.join()
  server.play([client], 10)
  if (isOutdated) server.host.runner.playOn(60_000)
  server.run(500)
  expect(server.host.rooms.has('main')).toBe(true)
  client.control({ t: 'leave' })
  server.run(500)
  expect(server.host.rooms.has('main')).toBe(!isOutdated)
})
