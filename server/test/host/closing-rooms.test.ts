/** Tests what a server does for effects of rooms that have ended, above all when it stops. */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { ClosingRooms } from '../../src/host/closing-rooms.ts'
import type { Rules } from '../../src/index.ts'
import { later, settled } from '../later.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

function serverThatSaves(isUp: () => boolean) {
  const saved: unknown[] = []
  const server = new TestServer<Walkers>(walkers, {
    ...walkerRules,
    onLeave: (room, player) => room.effect('save', { seat: player.seat }),
    effects: {
      async save({ data }) {
        if (!isUp()) throw new Error('no database')
        saved.push(data)
      },
    },
  })
  const run = async (ms: number) => {
    for (let n = 0; n < ms; n += 100) {
      server.run(100)
      await settled()
    }
  }
  const lost = () => server.lines.filter(({ event }) => event === 'effects-given-up').map(({ message }) => message)
  return { server, saved, run, lost }
}

it('a stopping server uses the time that it has until the database is back', async () => {
  let isUp = false
  const { server, saved, run, lost } = serverThatSaves(() => isUp)
  server.join()
  server.host.close()
  let isDone = false
  void server.host.finished(20_000).then(() => {
    isDone = true
  })
  await run(15_000)
  expect(isDone).toBe(false)
  isUp = true
  await run(1_200)
  expect([isDone, saved, lost()]).toEqual([true, [{ seat: 1 }], []])
})

it('a stopping server waits 4 s for an async function that hangs, even if it has more time', async () => {
  const server = new TestServer<Walkers>(walkers, { ...walkerRules, onLeave: () => new Promise(() => {}) })
  server.join()
  server.host.close()
  let isDone = false
  void server.host.finished(20_000).then(() => {
    isDone = true
  })
  for (let n = 0; n < 42; n++) {
    server.run(100)
    await settled()
  }
  expect(isDone).toBe(true)
  expect(server.lines.map(({ event }) => event)).toEqual(['work-unfinished'])
})

it('the log does not promise another try of an effect that was given up while it ran', async () => {
  const save = later()
  const server = new TestServer<Walkers>(walkers, {
    ...walkerRules,
    onLeave: (room) => room.effect('save'),
    effects: { save: () => save.promise },
  })
  server.join()
  server.host.close()
  void server.host.finished()
  for (let n = 0; n < 42; n++) {
    server.run(100)
    await settled()
  }
  save.reject(new Error('no database'))
  await settled()
  expect(server.lines.map(({ event }) => event)).toEqual(['effects-given-up', 'effect-failed'])
  expect(server.lines[1]?.message).toContain('does not run again here')
})

it('a server that stops logs what it could not save, with all data', async () => {
  const { server, run, lost } = serverThatSaves(() => false)
  for (const room of ['a', 'b', 'c', 'd', 'e', 'f', 'g']) server.join(room)
  server.host.close()
  let isDone = false
  void server.host.finished().then(() => {
    isDone = true
  })
  await run(4_200)
  expect(isDone).toBe(true)
  expect(lost()).toHaveLength(7)
  expect(lost()[0]).toMatch(/save \(a\/.*\) was given up, because the server has stopped.*\{"seat":1\}$/)
  expect(server.scheduler.pending).toBe(0)
})

it('above the common bound of all ended rooms, their effects stay, no room opens, and the log says so once', () => {
  const { scheduler } = serverThatSaves(() => true).server
  const events: string[] = []
  const timer = { nowMs: () => scheduler.now(), wakeAt: (ms: number, run: () => void) => scheduler.at(ms, run) }
  const rooms = new ClosingRooms(timer, ({ event }) => void events.push(event))
  const end = (id: string, size: number, bytes: number) => {
    const effects = { size, limits: { bytes, refuseIfFull() {} }, hurry() {}, leave: () => void events.push('left') }
    rooms.add({ id, hooks: { running: 0 }, effects })
    return effects
  }
  for (const id of ['a', 'b', 'c', 'd']) end(id, 4_000, 1_000)
  end('e', 1, 2 ** 25)
  rooms.refuseIfBacklogged()
  const last = end('f', 384, 1_000)
  for (const _ of [1, 2]) expect(() => rooms.refuseIfBacklogged()).toThrow(/too many effects/)
  last.size--
  rooms.refuseIfBacklogged()
  expect(events).toEqual(['effects-backlog'])
})

/** Checks that the server no longer refers to a room with these rules, a second after it has ended. */
async function expectFreed(rules: Partial<Rules<Walkers>>): Promise<void> {
  setFlagsFromString('--expose_gc')
  const collectGarbage = runInNewContext('gc') as () => void
  const server = new TestServer<Walkers>(walkers, { ...walkerRules, ...rules })
  const open = () => new WeakRef(server.host.runner.openRoom('main'))
  const room = open()
  server.run(50)
  server.host.runner.closeRoom('main', { code: 'ROOM_CLOSED', message: '' })
  await settled()
  server.run(1_000)
  const isFreed = () => {
    collectGarbage()
    return room.deref() === undefined
  }
  // V8's compiler thread holds the room while it optimizes one of the room's closures. The server's clock stands still meanwhile.
  await expect.poll(isFreed, { timeout: 20_000 }).toBe(true)
  // The server itself must outlive the check.
  expect(server.host.rooms.size).toBe(0)
}

it('a room that saved when it ended does not stay in memory until another room ends', { tags: ['long'] }, async () => {
  await expectFreed({ onDispose: async () => {} })
})

it('a room does not stay in memory while the server tries again to save its scores', { tags: ['long'] }, async () => {
  const save = () => Promise.reject(new Error('no database'))
  await expectFreed({ onDispose: (room) => room.effect('save'), effects: { save } })
})
