import { join, lobby } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished, vi } from 'vitest'
import { coinsIn, town, townRules } from './town.ts'

it('tickets and the lobby wake a room, and deleteWorld lets it begin anew', async () => {
  const options = { database: 'memory', lobby: true, port: 0, host: '127.0.0.1', log() {} }
  const server = await serve(town, townRules, options)
  onTestFinished(() => server.close())
  const hall = await lobby(town, server.url)
  onTestFinished(() => hall.close())
  const visit = async (entering: Promise<unknown>) => {
    await entering
    const room = server.rooms.get('main')
    const coins = room && coinsIn(room).length
    room?.call(() => {
      room.spawn('coin')
      room.close()
    })
    await vi.waitFor(() => expect(server.rooms.size).toBe(0), { interval: 5, timeout: 5_000 })
    return coins
  }
  await expect(hall.find('main')).rejects.toMatchObject({ code: 'ROOM_NOT_FOUND' })
  expect(await visit(join(town, server.url))).toBe(0)
  expect([(await hall.lookUp('main')).room, server.rooms.size]).toEqual(['main', 0])
  expect(await visit(join(town, await hall.find('main')))).toBe(1)
  expect(await visit(join(town, await hall.create({ room: 'main' })))).toBe(2)
  expect(await visit(join(town, server.url, { ticket: await server.reserve({ room: 'main', identity: 'ann' }) }))).toBe(
    3,
  )
  await join(town, server.url)
  await server.deleteWorld('main')
  expect(await visit(join(town, server.url))).toBe(0)
})
