/** A ranked match of guests on real shards, which share an SQLite file. The queue is for their second game. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, lobby } from '@tickmesh/client'
import { openStore } from '@tickmesh/server/database'
import { defineGame, defineRules } from 'tickmesh'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'

const game = defineGame({ id: 'cup', maxPlayers: 2, input: {}, entities: {} })
const rules = defineRules(game, {})
const town = defineGame({ id: 'town', maxPlayers: 1, input: {}, entities: {} })
const PATIENT = { timeout: 20_000 }

it('guests of two shards get a match, which moves, and is rated on its new shard', async () => {
  const folder = mkdtempSync(`${tmpdir()}/tickmesh-ranked-`)
  const file = `${folder}/ratings.db`
  const store = await openStore(file, { endsRuns: true })
  onTestFinished(() => store.close().then(() => rmSync(folder, { recursive: true })))
  async function shard(name: string, seed?: string) {
    const bootstrap = seed === undefined ? { found: 'alone' as const } : { join: [seed] }
    const options = {
      host: '127.0.0.1',
      log: () => {},
      shareDatabase: async () => file,
      lobby: { queues: { duel: { game: 'cup', teams: 2, size: 1 } } },
      cluster: { cluster: 'test', name, port: 0, keys: [Buffer.alloc(32, 7).toString('base64')], ...bootstrap },
    }
    const server = await serve(
      [
        { game: town, rules: {} },
        { game, rules },
      ],
      options,
    )
    onTestFinished(() => server.close(), PATIENT.timeout)
    return server
  }
  const a = await shard('a')
  const b = await shard('b', a.cluster?.address)
  const members = () => b.cluster?.status()?.views.view?.members ?? []
  await expect.poll(members, PATIENT).toHaveLength(2)

  async function play(url: string, name: string) {
    const hall = await lobby(game, url, { name })
    onTestFinished(() => hall.close())
    const room = await join(game, await hall.queue('duel'))
    onTestFinished(() => room.leave())
    return { hall, room }
  }
  const [ann, bob] = await Promise.all([play(a.url, 'Ann'), play(b.url, 'Bob')])
  const { id } = ann.room
  const [from, to, target] = a.botDoor.find(id) ? [a, b, 'b'] : [b, a, 'a']
  const move = () => from.cluster?.move(id, members().find(({ name }) => name === target)?.life ?? '')
  await expect.poll(move, { ...PATIENT, interval: 500 }).toBe('moved')
  await expect.poll(() => to.botDoor.find(id)?.ranked?.state, PATIENT).toBe('playing')
  await expect(join(game, to.url, { room: id })).rejects.toMatchObject({ code: 'JOIN_REFUSED' })

  await ann.room.leave()
  await expect
    .poll(async () => (await bob.hall.board('duel')).top, { ...PATIENT, interval: 600 })
    .toMatchObject([
      { name: 'Bob', isOwn: true },
      { name: 'Ann', isOwn: false },
    ])
}, 90_000)
