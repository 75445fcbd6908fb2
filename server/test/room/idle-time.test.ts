import { expect, it } from 'vitest'
import type { Rules } from '../../src/index.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

const TICK_MS = 1000 / 60
const RIGHT = [127] as const

function setUp(rules: Partial<Rules<Walkers>> = {}, isBot = false) {
  const lease = { held: true }
  const server = new TestServer(walkers, { ...walkerRules, ...rules }, { mayAct: () => lease.held })
  // Bots join only rooms that exist.
  server.host.runner.openRoom('main')
  const client = server.connect({}, undefined, true, { isBot })
  client.hello({ room: 'main' })
  server.run(200.5 * TICK_MS)
  const idleTicks = () => (server.host.rooms.get('main')?.players.get(1)?.idleMs ?? Number.NaN) / TICK_MS
  return { server, client, lease, idleTicks }
}

it.each([false, true])('idleMs grows until the player changes what it holds, or presses (bot: %s)', (isBot) => {
  const { server, client, idleTicks } = setUp({}, isBot)
  server.play([client], 1, RIGHT)
  expect(idleTicks()).toBe(0)
  server.play([client], 30, RIGHT)
  expect(idleTicks()).toBeCloseTo(30)
  client.input(server.nextTick(client), RIGHT, [1])
  server.run(TICK_MS)
  expect(idleTicks()).toBe(0)
  server.play([client], 5, RIGHT)
  expect(idleTicks()).toBeCloseTo(5)
  server.play([client], 1)
  expect(idleTicks()).toBe(0)
})

it('idleMs is 0 when the player joins, and the first neutral input is no change', () => {
  const atJoin: number[] = []
  const { server, client, idleTicks } = setUp({ onJoin: (_room, { idleMs }) => void atJoin.push(idleMs) })
  expect(atJoin).toEqual([0])
  const before = idleTicks()
  server.play([client], 10)
  expect(idleTicks()).toBeCloseTo(before + 10)
})

it('idleMs grows while the inputs of a player are missing, and when they come again unchanged', () => {
  const { server, client, idleTicks } = setUp()
  server.play([client], 1, RIGHT)
  server.run(60 * TICK_MS)
  expect(idleTicks()).toBeCloseTo(60)
  server.play([client], 10, RIGHT)
  expect(idleTicks()).toBeCloseTo(70)
})

it('idleMs does not grow while the room is paused', () => {
  const { server, client, lease, idleTicks } = setUp()
  server.play([client], 1, RIGHT)
  lease.held = false
  server.run(5_000)
  lease.held = true
  server.run(100)
  expect(idleTicks()).toBeLessThan(10)
})

it('rules can remove a player who does nothing', () => {
  const { server, client } = setUp({
    onTick(room) {
      for (const player of room.players.values())
        if (player.idleMs >= 5_000) room.kick(player, 'You did nothing for 5 seconds.')
    },
  })
  server.play([client], 4 * 60, RIGHT)
  server.play([client], 4 * 60)
  expect(client.of('bye')).toEqual([])
  server.play([client], 2 * 60)
  expect(client.of('bye')).toMatchObject([{ code: 'KICKED', message: 'You did nothing for 5 seconds.' }])
})
