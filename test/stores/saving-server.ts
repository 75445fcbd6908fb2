/** A real server whose game gives a player one coin at each join. */
import { defineCharacter, defineGame, defineRules } from 'tickmesh'
import { join } from 'tickmesh/client'
import { type ServeOptions, serve } from 'tickmesh/server'
import { onTestFinished } from 'vitest'

const purse = defineCharacter({ initial: { coins: 0 } })
const game = defineGame({ id: 'mint', input: {}, entities: {} })
const rules = defineRules(game, {
  character: purse,
  lasting: (id) => id === 'town',
  onJoin: (_room, player) => void purse.change(player, (data) => data.coins++),
})

export async function savingServer(database: string, more: ServeOptions = {}) {
  const options = { database, host: '127.0.0.1', log() {}, ...more }
  const server = await serve(game, rules, { ...options, authenticate: ({ auth }) => auth })
  onTestFinished(() => server.close())
  return {
    server,
    options: { ...options, port: server.port },
    get: async (path: string) => (await fetch(`http://127.0.0.1:${server.port}${path}`)).text(),
    /** With `others`, the client has a list of regions, and asks this server first. */
    async enter(auth: string, room: string, others?: Record<string, string>) {
      const { region = '' } = more
      const page = await (others === undefined
        ? join(game, server.url, { auth, room })
        : join(game, { [region]: server.url, ...others }, { auth, room, region }))
      onTestFinished(() => page.leave())
      return page
    },
    async visit(auth: string, name = '') {
      const page = await join(game, server.url, { auth, options: { name }, timeoutMs: 90_000 })
      onTestFinished(() => page.leave())
      await server.rooms.get('main')?.save()
      return page
    },
  }
}
