/** What players find when their server was started again, over real sockets. */
import { join, lobby, type Room } from '@tickmesh/client'
import { type Server, serve } from '@tickmesh/server'
import { afterEach, expect, it } from 'vitest'
import { type Duel, duel, duelRules } from '../../bench/src/lab/duel.ts'

let server: Server<Duel> | undefined

afterEach(() => server?.close())

const start = (port = 0) =>
  serve(duel, duelRules, { host: '127.0.0.1', port, transport: 'ws', lobby: true, log: () => {}, development: false })

it('a room is as the lobby had made it, and who came while the server was down gets in', async () => {
  server = await start()
  const { port, url } = server
  const hall = await lobby(duel, url)
  const place = await hall.create({ attributes: { mode: 'quick' } })
  const ada = await join(duel, place)
  hall.close()
  const ended = new Promise((resolve) => ada.onClose(resolve))
  await server.close()
  await ended
  const back = ada.joinAgain()
  let newcomer: Promise<Room<Duel>> | undefined
  const reason = await new Promise<string>((resolve) => {
    newcomer = join(duel, url, { retryMs: 60_000, onRetry: ({ code }) => resolve(code) })
  })
  expect(reason).toBe('CONNECT_FAILED')
  server = await start(port)
  expect((await back).id).toBe(place.room)
  expect(server.rooms.get(place.room)?.options).toEqual({ mode: 'quick' })
  expect((await newcomer)?.id).toBe('main')
})
