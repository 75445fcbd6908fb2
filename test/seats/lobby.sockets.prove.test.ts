import { join, lobby } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'
import { cardGame } from './card-table.ts'

const game = cardGame()

async function start() {
  const server = await serve(game, {}, { host: '127.0.0.1', port: 0, lobby: true, log: () => {} })
  onTestFinished(() => server.close())
  const visit = async (name: string) => {
    const hall = await lobby(game, server.url, { guest: `the long secret of ${name}` })
    onTestFinished(() => hall.close())
    return hall
  }
  const enter = async (place) => {
    const room = await join(game, await place, { link: 'websocket' })
    onTestFinished(() => room.leave())
    return room
  }
  return { server, visit, enter }
}

it('a code leads its player back into a locked, full room', async () => {
  const { server, visit, enter } = await start()
  const { id } = await enter((await visit('ann')).create({ code: true }))
  await enter((await visit('bob')).find(id))
  const room = server.rooms.get(id)
  const bob = room.players.get(2)
  room.call(() => room.list({ state: 'closed' }))
  await expect((await visit('cy')).find(id)).rejects.toMatchObject({ code: 'ROOM_FULL' })
  const again = await enter((await visit('bob')).find(id))
  expect(room.players.get(again.seat)).toBe(bob)
  expect(again.protocol.session.resumable.graceMs).toBe(300_000)
})

it('a kicked player reads the kick when it enters the code, and quick match gives it another room', async () => {
  const { server, visit, enter } = await start()
  const { id } = await enter((await visit('ann')).quickMatch())
  const hall = await visit('bob')
  const bob = await enter(hall.quickMatch())
  expect(bob.id).toBe(id)
  const room = server.rooms.get(id)
  room.call(() => room.kick(room.players.get(2), 'Go home.'))
  await expect.poll(() => room.players.size).toBe(1)
  await expect(hall.find(id)).rejects.toMatchObject({ code: 'KICKED', text: 'Go home.' })
  expect((await enter(hall.quickMatch())).id).not.toBe(id)
})
