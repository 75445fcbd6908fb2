/** Tests that what rules do after an `await`, so between two ticks, reaches players, standbys and recordings. */
import { openJournal, Replay } from '@tickmesh/shared'
import { HEADER_COUNTS } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import type { Player, Room } from '../../../src/index.ts'
import { RoomReplica } from '../../../src/room/backup/room-replica.ts'
import { settled } from '../../later.ts'
import { makeWalkers, type Walkers } from '../../test-game.ts'
import { protectedRoom } from './standby-rig.ts'

it('everything that rules can do works after an await, and standbys and recordings get it', async () => {
  const chunks: Uint8Array[] = []
  const ran: string[] = []
  const sink = { write: (bytes: Uint8Array) => void chunks.push(bytes), end: () => {} }
  const { server, core, room, line, texts } = protectedRoom(
    {
      messages: {
        async say(of: Room<Walkers>, player: Player<Walkers>, { text }) {
          const mine = of.world.walker.ownedBy(player.seat)?.id ?? 0
          await Promise.resolve()
          if (text === 'kick') return room().call(() => of.kick(player, 'Out.'))
          if (text === 'close') return room().call(() => of.close('Over.'))
          const fresh = room().call(() => of.spawn('walker', { owner: player.seat, x: 3 }))
          room().call(() => (fresh.shots = 4))
          const old = of.find(mine)
          room().call(() => {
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

it('everything that rules do after the room has ended does no harm', async () => {
  const done: string[] = []
  const { server, room } = protectedRoom({
    timers: { ring: () => void done.push('timer') },
    async onLeave(of, player) {
      await Promise.resolve()
      const walker = room().call(() => of.spawn('walker', { owner: player.seat }))
      room().call(() => {
        of.despawn(walker)
        of.emit('shot', { by: 1 })
      })
      player.setAttributes({ points: 9 })
      room().call(() => {
        of.setAttributes({ round: 2 })
        of.send(player, 'said', { text: 'late', seat: 0 })
        of.broadcast('said', { text: 'late', seat: 0 })
        of.warn(player, 'late')
        of.kick(player, 'late')
      })
      room()
        .call(() => of.schedule('ring', 0))
        .cancel()
      room().call(() => {
        of.scheduleEvery('ring', 0)
        of.list({ state: 'closed' })
        of.close()
      })
      done.push('all')
    },
  })
  const one = server.join()
  room().call(() => room().close())
  server.run(50)
  await settled()
  server.run(1_000)
  expect([done, one.of('msg'), server.host.rooms.size, server.scheduler.pending]).toEqual([['all'], [], 0, 0])
  expect(server.lines.filter(({ level }) => level === 'error')).toEqual([])
})

it('with interest, frames that have waited for the standbys lack what rules have spawned meanwhile', () => {
  const { server, room, hold } = protectedRoom({ interest: { visible: () => true } })
  const client = server.join()
  hold()
  room().call(() => {
    for (let n = 0; n < 3; n++) {
      server.play([client], 1)
      room().spawn('walker', { owner: 1 })
      hold()
    }
  })
  server.play([client], 6)
  expect(new Set(client.statuses)).toEqual(new Set(['ok']))
  expect(client.frames.find(client.newest)?.[HEADER_COUNTS]).toBe(4)
})
