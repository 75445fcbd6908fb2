/** Tests rooms that stand still while their `async` `onCreate` or `onRestore` runs. */
import { describe, expect, it } from 'vitest'
import { SECOND, twoShards } from '../host/two-shards.ts'
import { later, settled } from '../later.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

function start() {
  const level = later()
  const calls: string[] = []
  const server = new TestServer<Walkers>(walkers, {
    ...walkerRules,
    async onCreate(room) {
      await level.promise
      return () => {
        room.setAttributes({ map: 'island' })
        room.spawn('walker', { x: 5 })
      }
    },
    onTick: (room) => void (calls.length < 2 && calls.push(`tick ${room.tick} on ${room.attributes.map}`)),
    onDispose: () => void calls.push('dispose'),
  })
  const client = server.connect()
  client.hello()
  server.run(1_000)
  return { server, client, level, calls }
}

describe('a room with an async onCreate', () => {
  it('begins when that is done, and players wait for it', async () => {
    const { server, client, level, calls } = start()
    expect([client.messages, calls]).toEqual([[], []])
    level.resolve()
    await settled()
    server.run(50)
    expect([client.welcome?.seat, client.of('attr')[0]?.room]).toEqual([1, { set: { map: 'island' } }])
    expect(calls).toEqual(['tick 1 on island', 'tick 2 on island'])
    server.play([client], 10)
    expect(client.frames.find(client.newest)).toBeDefined()
  })

  it('closes if that fails, and the log and the players learn why', async () => {
    const { server, client, level } = start()
    level.reject(new Error('no such level'))
    await settled()
    server.run(50)
    expect([client.closed?.code, server.host.rooms.size]).toEqual(['INTERNAL', 0])
    expect(server.lines.find(({ event }) => event === 'room-failed')?.stack).toContain('no such level')
  })

  it('closes after 10 s, so that nobody waits for ever', async () => {
    const { server, client, level, calls } = start()
    server.run(9_500)
    expect([client.closed?.code, server.host.rooms.size]).toEqual(['INTERNAL', 0])
    expect(server.lines.find(({ event }) => event === 'room-failed')?.message).toContain('within 10 s')
    level.resolve()
    await settled()
    server.run(1_000)
    expect([calls, server.scheduler.pending]).toEqual([['dispose'], 0])
  })

  it('can be closed meanwhile', async () => {
    const { server, client, level } = start()
    server.host.close()
    level.resolve()
    await settled()
    server.run(1_000)
    expect([client.closed?.code, server.scheduler.pending]).toEqual(['SERVER_STOPPING', 0])
  })
})

describe('a room that another shard continues', () => {
  it('waits for an async onRestore, and then computes every tick', async () => {
    const level = later()
    const ticks: number[] = []
    const shards = twoShards({ onRestore: () => level.promise, onTick: (room) => void ticks.push(room.tick) })
    const one = shards.first.join()
    shards.run(200)
    const tick = shards.core.match.tick
    shards.first.host.runner.dropRoom('main', { code: 'CONNECTION_LOST', message: '' })
    const room = shards.second.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, shards.replica)
    ticks.length = 0
    const again = shards.resume(one)
    shards.run(1_000)
    expect([again.welcome?.resumed, ticks]).toEqual([true, []])
    level.resolve()
    await settled()
    shards.run(50)
    expect(ticks.slice(0, 3)).toEqual([tick + 1, tick + 2, tick + 3])
    expect(room.seats.players).toHaveLength(1)
  })

  it('runs no tick after it was stopped for a move, even if its async onCreate ends then', async () => {
    const level = later()
    const ticks: number[] = []
    const { core, run } = twoShards({ onCreate: () => level.promise, onTick: (room) => void ticks.push(room.tick) })
    run(100)
    core.lifecycle.stop()
    level.resolve()
    await settled()
    run(200)
    expect(ticks).toEqual([])
    core.lifecycle.stay(SECOND)
    run(200)
    expect(ticks.slice(0, 3)).toEqual([1, 2, 3])
  })

  it('can be stopped for another move while its async onRestore runs', async () => {
    const level = later()
    const ticks: number[] = []
    const shards = twoShards({ onRestore: () => level.promise, onTick: (room) => void ticks.push(room.tick) })
    shards.run(200)
    const tick = shards.core.match.tick
    shards.first.host.runner.dropRoom('main', { code: 'CONNECTION_LOST', message: '' })
    const room = shards.second.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, shards.replica)
    ticks.length = 0
    shards.run(200)
    const stopped = room.lifecycle.stop()
    level.resolve()
    await settled()
    shards.run(200)
    expect([stopped.tick, ticks]).toEqual([tick, []])
    room.lifecycle.stay([1, 3, 1])
    shards.run(200)
    expect(ticks.slice(0, 3)).toEqual([tick + 1, tick + 2, tick + 3])
  })

  it('runs onCreate again if the first shard died before that was done', async () => {
    const calls: string[] = []
    const shards = twoShards({
      async onCreate(room) {
        calls.push(`create ${room.world.walker.count}`)
        await later().promise
        return () => room.spawn('walker', { x: 1 })
      },
      onRestore: () => void calls.push('restore'),
    })
    const replica = shards.second.host.runner.openReplica(shards.core.backup.keyframe())
    shards.first.host.runner.dropRoom('main', { code: 'CONNECTION_LOST', message: '' })
    shards.second.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, replica)
    shards.run(100)
    expect(calls).toEqual(['create 0', 'create 0'])
  })
})
