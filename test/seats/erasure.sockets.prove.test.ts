/** Two shards on a real PostgreSQL. The account is erased on the shard that does not run its room. */
import { join, lobby } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { startPostgres } from '../stores/postgres-process.ts'
import { cardGame } from './card-table.ts'

const PATIENCE = { timeout: 30_000 }
const TOKEN = 'a-token-that-may-change'
const game = cardGame({ maxPlayers: 3, attributes: { player: { name: '' } } })

it.skipIf(findServer('postgres') === undefined)(
  "the console's erasure reaches an awake room and the lobby of another shard, and the saved world",
  { timeout: 120_000 },
  async () => {
    const postgres = await startPostgres([])
    onTestFinished(() => postgres.end())
    const left: string[] = []
    const rules = {
      lasting: true,
      onCreate: (room) => room.setGrace(3 * 86_400_000),
      onJoin: (_room, player) => player.setAttributes({ name: player.identity.id }),
      onLeave: (_room, { identity }) => void left.push(identity.id),
    }
    async function shard(name: string, start: object) {
      const server = await serve(game, rules, {
        ...{ host: '127.0.0.1', port: 0, lobby: true, keepMatches: false, limits: { maxBusyShare: 1 }, log: () => {} },
        database: `postgres://admin@127.0.0.1:${postgres.port}/postgres?sslmode=disable`,
        authenticate: ({ auth }) => ({ id: auth }),
        cluster: { cluster: 'test', name, port: 0, keys: [Buffer.alloc(32, 7).toString('base64')], ...start },
        console: { changeTokens: [{ name: 'support', token: TOKEN }] },
      })
      onTestFinished(() => server.close(), PATIENCE.timeout)
      return server
    }
    const first = await shard('a', { found: 'alone' })
    const shards = [first, await shard('b', { join: [first.cluster?.address] })]
    await expect.poll(() => first.cluster?.status()?.views.view?.members, PATIENCE).toHaveLength(2)
    const ends = new Map<string, string>()
    for (const auth of ['Annabel', 'Zebediah']) {
      const room = await join(game, first.url, { room: 'town', link: 'websocket', auth, retryMs: 30_000 })
      onTestFinished(() => room.leave())
      room.onClose(({ message }) => ends.set(`${auth} in the room`, message))
    }
    const [owner, other] = shards[0].rooms.has('town') ? shards : shards.toReversed()
    const hall = await lobby(game, owner.url, { auth: 'Zebediah' })
    onTestFinished(() => hall.close())
    hall.onClose(({ message }) => ends.set('Zebediah in the lobby', message))
    const town = owner.rooms.get('town')
    await expect.poll(() => [...town.players.values()].every(({ stats }) => stats.rttMs > 0), PATIENCE).toBe(true)
    async function savedNames() {
      const rows = await postgres.sql('SELECT data FROM tickmesh_saved UNION ALL SELECT data FROM tickmesh_earlier')
      const text = rows.map(({ data }) => Buffer.from(String(data).slice(8), 'base64').toString('latin1')).join()
      return ['Annabel', 'Zebediah'].filter((name) => text.includes(name))
    }
    await town.save()
    expect(await savedNames()).toEqual(['Annabel', 'Zebediah'])

    const answer = await fetch(`http://127.0.0.1:${other.port}/dashboard/api/account.delete`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', authorization: `Bearer ${TOKEN}` },
      body: JSON.stringify({ account: 'Zebediah' }),
    })
    expect(answer.status, await answer.text()).toBe(200)
    expect(await savedNames()).toEqual(['Annabel'])
    const deleted = expect.stringContaining('deleted')
    await expect
      .poll(() => [left, Object.fromEntries(ends)], PATIENCE)
      .toEqual([['Zebediah'], { 'Zebediah in the room': deleted, 'Zebediah in the lobby': deleted }])
    await town.save()
    expect([await savedNames(), town.players.size]).toEqual([['Annabel'], 1])
  },
)
