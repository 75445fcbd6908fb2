import { expect, it } from 'vitest'
import { whoIs } from '../../src/room/seats/replicated-player-sessions.ts'
import { TestServer } from '../raw-client.ts'
import { walkerRules, walkers } from '../test-game.ts'

it("a bot of the server's own process is direct if its hello says so, and copies of the room know it", () => {
  const server = new TestServer(walkers, walkerRules)
  server.join()
  for (const hello of [{ direct: true }, {}]) server.connect({}, undefined, true, { isBot: true }).hello(hello)
  server.run(100)
  const room = server.host.runner.rooms.get('main')
  expect(room?.match.sim.inputs.isDirectBot.slice(1, 4)).toEqual(Uint8Array.of(0, 1, 0))
  expect(room?.seats.players.map((player) => whoIs(player, () => {}).drawsCarried)).toEqual([true, undefined, true])
})

it.each([{}, { spectate: 0 }])('any other client that says it is direct is refused: %o', (hello) => {
  const server = new TestServer(walkers, walkerRules, { spectators: {} })
  server.join()
  expect(server.join('main', {}, { direct: true, ...hello }).closed?.code).toBe('MALFORMED')
})
