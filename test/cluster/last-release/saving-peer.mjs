/**
 * A shard of a game that saves, the owner of its SQLite file, or its pages. Like peer.mjs, it runs on today's packages
 * and on those of the last release.
 */
import { join } from '@tickmesh/client'
import { serve } from '@tickmesh/server'
import { openStore } from '@tickmesh/server/database'
import { defineCharacter, defineGame, enumeration, grid, int, request } from 'tickmesh'

const game = defineGame({
  id: 'town',
  // The last release needs this line.
  edition: 5,
  tickRate: 10,
  snapshotRate: 10,
  input: {},
  grids: { ground: grid(16, 1, enumeration('grass', 'road')) },
  messages: { toServer: { work: request({ wage: int(1, 99) }, { gold: int(0, 999) }) } },
  entities: { hero: { fields: { gold: int(0, 999) } }, coin: { fields: { worth: int(0, 99) } } },
})
const character = defineCharacter({
  initial: { name: '', gold: 0 },
  boards: ({ name, gold }) => ({ name, scores: { richest: gold } }),
})

const rules = {
  character,
  lasting: (id) => id === 'town',
  onJoin: (room, player) => void room.spawn('hero', { owner: player.seat, gold: character.of(player).gold }),
  messages: {
    /** Changes the character, an entity and the grid in one tick. */
    work(room, player, { wage }) {
      const hero = room.world.hero.ownedBy(player.seat)
      hero.gold += wage
      character.change(player, (data) => Object.assign(data, { name: player.identity, gold: hero.gold }))
      room.world.ground.set(room.world.coin.count, 0, 'road')
      room.spawn('coin', { worth: wage })
      return { gold: hero.gold }
    },
  },
}

let server
let file
const pages = new Map()
const problems = []

const calls = {
  source: () => import.meta.resolve('@tickmesh/server'),
  /** As a supervisor does. */
  async own(path) {
    file = await openStore(path, { endsRuns: true })
  },
  async serve(name, seeds, database) {
    const keys = [Buffer.alloc(32, 9).toString('base64')]
    server = await serve(game, rules, {
      host: '127.0.0.1',
      database,
      shareDatabase: async (path) => path,
      authenticate: ({ auth }) => auth,
      log: ({ event, message }) =>
        /database-away|run-lost|-refused|not-saved|unfinished|unreadable/.test(event) && problems.push(message),
      cluster: { cluster: 'mixed', name, port: 0, keys, join: seeds, rebalance: false, dashboard: false },
    })
    return { url: server.url, address: server.cluster.address }
  },
  async stop() {
    server?.rooms.get('town')?.close()
    await server?.close()
    await file?.close()
    return problems
  },
  shard() {
    const status = server.cluster.status()
    const world = server.rooms.get('town')?.world
    return {
      life: status?.life,
      members: status?.views.view?.members.length,
      hasLease: status?.views.leaseLeftMs > 0,
      standby: status?.standby.rooms.find(({ id }) => id === 'town')?.holders[0]?.state,
      coins: world && [...world.coin].map(({ worth }) => worth),
      roads: world && Array.from({ length: 16 }, (_, x) => world.ground.get(x, 0)).lastIndexOf('road') + 1,
      problems,
    }
  },
  move: (to) => server.cluster.move('town', to),
  save: () => server.rooms.get('town').save(),
  board: async () => (await server.rooms.get('town').board('richest')).top.map(({ name, score }) => `${name} ${score}`),
  ban: (account) => server.ban(account),
  unban: (account) => server.unban(account),
  export: (account) => server.accounts.export(account),
  delete: (account) => server.accounts.delete(account),

  /** Returns `in`, or why the page is refused. */
  async join(url, auth) {
    const room = await join(game, url, { room: 'town', auth, retryMs: 20_000 }).catch(({ message }) => message)
    if (typeof room === 'string') return room
    pages.set(auth, room)
    return 'in'
  },
  isOpen: (account) => pages.get(account).open,
  work: async (account, wage) => (await pages.get(account).request('work', { wage })).gold,
}

process.on('message', async ({ id, name, args }) => {
  try {
    process.send({ id, value: await calls[name](...args) })
  } catch (error) {
    process.send({ id, error: String(error) })
  }
})
process.on('disconnect', () => process.exit())
