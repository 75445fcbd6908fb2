/** Tests that what `room.call` does between two ticks, and what an `async` rule returns, reaches players, standbys and recordings. */
import { openJournal, Replay } from '@tickmesh/shared'
import { HEADER_COUNTS } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import type { Player, Room } from '../../../src/index.ts'
import { RoomReplica } from '../../../src/room/backup/room-replica.ts'
import { settled } from '../../later.ts'
import { makeWalkers, type Walkers } from '../../test-game.ts'
import { protectedRoom } from './standby-rig.ts'

const WAYS: Record<string, (room: Room<Walkers>, write: () => void) => unknown> = {
  'a returned function': (_room, write) => write,
  'room.call': (room, write) => room.call(write),
}

it.each(Object.entries(WAYS))('%s can do everything, and standbys and recordings get it', async (_, run) => {
  const chunks: Uint8Array[] = []
  const ran: string[] = []
  const sink = { write: (bytes: Uint8Array) => void chunks.push(bytes), end: () => {} }
  const { server, core, room, line, texts } = protectedRoom(
    {
      messages: {
        async say(of: Room<Walkers>, player: Player<Walkers>, { text }) {
          const mine = of.world.walker.ownedBy(player.seat)?.id ?? 0
          await Promise.resolve()
          return run(of, () => {
            if (text === 'kick') return of.kick(player, 'Out.')
            if (text === 'close') return of.close('Over.')
            const fresh = of.spawn('walker', { owner: player.seat, x: 3 })
            fresh.shots = 4
            const old = of.find(mine)
            if (old !== undefined) of.despawn(old)
            of.emit('shot', { by: fresh.id })
            player.setAttributes({ points: 9 })
            of.setAttributes({ round: 2 })
            of.send(player, 'said', { text: 'done', seat: 0 })
            of.broadcast('said', { text: 'all', seat: 0 })
            of.schedule('ring', 40)
            of.effect('save', of.random() < 2)
          })
        },
      },
      timers: { ring: () => void ran.push('timer') },
      effects: { save: () => void ran.push('effect') },
    },
    { record: () => ({ sink, startedAt: 'now' }) },
  )
  const keyframe = core.backup.keyframe()
  const [one, two] = [server.join(), server.join()]
  server.play([one, two], 10)
  one.say('say', { text: 'go' })
  server.play([one, two], 1)
  await settled()
  server.play([one, two], 20)
  expect([...room().world.walker].map(({ owner, x, shots }) => [owner, x, shots])).toEqual([
    [2, 0, 0],
    [1, 3, 4],
  ])
  expect(ran.sort()).toEqual(['effect', 'timer'])
  expect([texts(one), texts(two)]).toEqual([['done', 'all'], ['all']])
  expect(two.of('attr').at(-1)).toMatchObject({ room: { set: { round: 2 } }, players: [[1, { set: { points: 9 } }]] })

  const replica = new RoomReplica(makeWalkers(), keyframe, { nowMs: () => 0 })
  for (const record of line.records) replica.append(record)
  replica.replay(Number.POSITIVE_INFINITY)
  const now = new RoomReplica(makeWalkers(), core.backup.keyframe(), { nowMs: () => 0 })
  expect([replica.diverged, replica.hash()]).toEqual([undefined, now.hash()])
  expect(replica.match.book.players.get(1)?.attributes).toEqual({ name: '', points: 9 })

  two.say('say', { text: 'kick' })
  server.play([one, two], 1)
  await settled()
  server.play([one], 2)
  expect([two.closed?.code, room().players.size]).toEqual(['KICKED', 1])
  one.say('say', { text: 'close' })
  server.play([one], 1)
  await settled()
  server.run(100)
  expect([one.closed, server.host.rooms.size]).toEqual([{ code: 'ROOM_CLOSED', message: 'Over.' }, 0])
  expect(server.lines.filter(({ level }) => level === 'error')).toEqual([])

  const replay = new Replay(openJournal(new Uint8Array(Buffer.concat(chunks)), makeWalkers(), {}))
  while (replay.step());
  expect([...(replay.world.byName.walker ?? [])]).toMatchObject([{ owner: 1, x: 3, shots: 4 }])
})

it('nothing that an async onLeave does after the room has ended takes effect, and the log says so', async () => {
  const done: string[] = []
  const { server } = protectedRoom({
    timers: { ring: () => void done.push('timer') },
    async onLeave(of) {
      await Promise.resolve()
      const write = () => {
        done.push('write')
        of.broadcast('said', { text: 'late', seat: 0 })
        of.schedule('ring', 0)
      }
      expect(() => of.call(write)).toThrow('has ended')
      return write
    },
  })
  const one = server.join()
  server.call((room) => room.close())
  server.run(50)
  await settled()
  server.run(1_000)
  expect([done, one.of('msg'), server.host.rooms.size, server.scheduler.pending]).toEqual([[], [], 0, 0])
  expect(server.lines.filter(({ level }) => level === 'error').map(({ message }) => message)).toEqual([
    expect.stringMatching(/rules\.onLeave.*Remove `async`/s),
  ])
})

it('with interest, frames that have waited for the standbys lack what rules have spawned meanwhile', () => {
  const { server, hold } = protectedRoom({ interest: { visible: () => true } })
  const client = server.join()
  hold()
  for (let n = 0; n < 3; n++) {
    server.play([client], 1)
    server.call((room) => room.spawn('walker', { owner: 1 }))
    hold()
  }
  server.play([client], 6)
  expect(new Set(client.statuses)).toEqual(new Set(['ok']))
  expect(client.frames.find(client.newest)?.[HEADER_COUNTS]).toBe(4)
})
