/** Tests what happens when a room has as many entities of a type as its `max` allows. */
import { defineGame, fixed, openJournal, press, Replay } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import type { Room, Rules } from '../../src/index.ts'
import { TestServer } from '../raw-client.ts'

const game = defineGame({
  id: 'fires',
  tickRate: 60,
  snapshotRate: 20,
  maxPlayers: 2,
  input: { light: press() },
  commands: { relight: {} },
  entities: {
    walker: {
      max: 2,
      fields: { x: fixed(0, 100, 1 / 256) },
      step(_walker, { light }, ctx) {
        if (light > 0) ctx.command('relight', {})
      },
    },
    fire: { max: 1, fields: { x: fixed(0, 100, 1 / 256) } },
  },
})
type Fires = NonNullable<typeof game.shape>

function relight(room: Room<Fires>): void {
  const [old] = room.world.fire
  if (old !== undefined) room.despawn(old)
  room.spawn('fire', { x: room.tick % 100 })
}

const rules: Rules<Fires> = {
  onJoin: (room, { seat }) => void room.spawn('walker', { owner: seat }),
  commands: { relight },
}

it('a rule replaces the only entity of a type in one tick, and a recording of that replays to the same match', () => {
  const chunks: Uint8Array[] = []
  const sink = { write: (bytes: Uint8Array) => void chunks.push(bytes), end: () => {} }
  const onTick: Rules<Fires>['onTick'] = (room) => {
    if (room.tick % 7 === 0) relight(room)
  }
  const server = new TestServer(game, { ...rules, onTick }, { record: () => ({ sink, startedAt: 'now' }) })
  const client = server.join()
  const room = server.host.rooms.get('main') as Room<Fires>
  const ids = new Set<number>()
  for (let n = 0; n < 100; n++) {
    client.input(server.nextTick(client), [], [n % 5 === 0 ? 1 : 0])
    server.run(1000 / 60)
    for (const { id } of room.world.fire) ids.add(id)
    expect(room.world.fire.count).toBe(1)
  }
  expect(ids.size).toBeGreaterThan(25)
  expect(room.stats.overflows).toBe(0)
  server.host.close()
  const replay = new Replay(openJournal(new Uint8Array(Buffer.concat(chunks)), game))
  while (replay.step());
  expect(replay.tick).toBeGreaterThan(100)
})

it('a player who joins in the tick in which another leaves gets its entity, even if there were already `max`', () => {
  const server = new TestServer(game, rules)
  const [one, two] = [server.join(), server.join()]
  const next = server.connect()
  one.link.close({ code: 'LEFT', message: 'bye' })
  server.run(1)
  next.hello()
  server.play([two], 10)
  const room = server.host.rooms.get('main') as Room<Fires>
  expect([...room.players.keys()].sort()).toEqual([1, 2])
  expect([...room.world.walker].map(({ owner }) => owner).sort()).toEqual([1, 2])
})

it.each([true, false])('a spawn at `max` throws, and says what to do (development: %s)', (development) => {
  const errors: string[] = []
  const onJoin: Rules<Fires>['onJoin'] = (room) => {
    room.spawn('fire')
    try {
      room.spawn('fire')
    } catch (error) {
      errors.push(String(error))
    }
  }
  const server = new TestServer(game, { ...rules, onJoin }, { development })
  server.play([server.join()], 3)
  expect(errors).toEqual([expect.stringMatching(/TOO_LARGE: no entity "fire".* 1, .*room\.canSpawn\('fire'\).*`max`/)])
  expect(server.host.rooms.get('main')?.stats.overflows).toBe(1)
})
