import { expect, it } from 'vitest'
import type { Rules } from '../../src/index.ts'
import { settled } from '../later.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

function start(rules: Partial<Rules<Walkers>>) {
  const server = new TestServer<Walkers>(walkers, { ...walkerRules, ...rules }, { development: true, syncTest: true })
  const [one, two] = [server.join(), server.join()]
  const room = server.host.rooms.get('main')
  if (room === undefined) throw new Error('the room has ended')
  return { server, one, two, room }
}

it('an entity that was kept over an await is still the same, and writing to one that is gone throws', async () => {
  const seen: unknown[] = []
  const { server, one, two, room } = start({
    messages: {
      async say(room, player) {
        const first = room.world.walker.ownedBy(1)
        const mine = room.world.walker.ownedBy(player.seat)
        if (first === undefined || mine === undefined) return
        const { id } = mine
        await Promise.resolve()
        return () => {
          seen.push(first.alive, mine.owner, room.find(id) === mine)
          mine.x = 9
          first.x = 5
        }
      },
    },
  })
  two.say('say', { text: 'hi' })
  server.play([one, two], 1)
  room.call(() => room.despawn(room.world.walker.at(0)))
  await settled()
  server.play([one, two], 1)
  expect(seen).toEqual([false, 2, true])
  const line = server.lines.find(({ event }) => event === 'message-rule-failed')
  expect(line?.message).toContain('walker.x was written, but this entity is gone')
  expect(line?.message).toContain('room.find(id)')
  expect([...room.world.walker].map(({ x }) => x)).toEqual([0])
})

it('an entity that stays in its place can be kept', () => {
  let walker: { x: number } | undefined
  const { server, one, two, room } = start({
    onCreate(room) {
      walker = room.spawn('walker', { x: 1 })
    },
    onTick() {
      if (walker !== undefined) walker.x += 1
    },
  })
  two.control({ t: 'leave' })
  server.play([one], 10)
  expect(room.world.walker.at(0).x).toBeGreaterThan(10)
  expect(server.lines.filter(({ level }) => level === 'error')).toEqual([])
})
