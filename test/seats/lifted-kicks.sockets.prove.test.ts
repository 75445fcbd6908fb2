import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join as joinPath } from 'node:path'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished, vi } from 'vitest'
import { cardGame } from './card-table.ts'

it('the server lifts the kick of a player without an account, in a room that has slept through a restart', async () => {
  const folder = mkdtempSync(joinPath(tmpdir(), 'tickmesh-lifted-kicks-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const game = cardGame()
  async function start() {
    const server = await serve(
      game,
      { lasting: true },
      {
        ...{ host: '127.0.0.1', port: 0, keepMatches: false, limits: { maxBusyShare: 1 }, log: () => {} },
        database: joinPath(folder, 'game.db'),
        authenticate: ({ auth }) => ({ name: auth }),
      },
    )
    onTestFinished(() => server.close())
    async function enter(name: string) {
      const client = await join(game, server.url, {
        room: 'town',
        link: 'websocket',
        auth: name,
        guest: name.repeat(8),
      })
      onTestFinished(() => client.leave())
      return client
    }
    return { server, enter }
  }
  const first = await start()
  await first.enter('Ann')
  await first.enter('Bob')
  const town = first.server.rooms.get('town')
  town.call(() => [...town.players.values()].map((player) => town.kick(player, 'Out.')))
  await vi.waitFor(() => expect(town.players.size).toBe(0))
  const [ann, bob] = await first.server.kicks('town')
  expect([ann.name, bob.name, bob.account, bob.isNameUnverified]).toEqual(['Ann', 'Bob', undefined, false])
  await first.server.close()

  const { server, enter } = await start()
  expect(await server.kicks('town')).toEqual([ann, bob])
  await expect(server.liftKick('town', undefined)).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
  await expect(server.liftKick('tonw', bob.id)).rejects.toMatchObject({ code: 'ROOM_NOT_FOUND' })
  expect([await server.liftKick('town', bob.id), await server.liftKick('town', bob.id)]).toEqual([true, false])
  expect(server.rooms.size).toBe(0)
  await enter('Bob')
  await expect(enter('Ann')).rejects.toMatchObject({ code: 'KICKED' })
  expect(await server.liftKick('town', ann.id)).toBe(true)
  await enter('Ann')
})
