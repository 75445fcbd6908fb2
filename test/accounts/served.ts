/** Real servers on loopback, which end with their test. */
import { type JoinOptions, join, type LobbyOptions, lobby } from '@tickmesh/client'
import { type Identity, type ServeOptions, serve } from '@tickmesh/server'
import type { LobbyPlace } from '@tickmesh/shared'
import { defineRules } from 'tickmesh'
import { onTestFinished } from 'vitest'
import { game } from './account-lab.ts'

let newest: unknown
const rules = defineRules(game, {
  onJoin(_room, { identity }) {
    newest = identity
  },
})

export async function served(options: ServeOptions) {
  const lines: unknown[] = []
  const server = await serve(game, rules, { host: '127.0.0.1', log: (line) => void lines.push(line), ...options })
  onTestFinished(() => server.close())
  return {
    server,
    logged: () => JSON.stringify(lines),
    /** Joins, leaves, and returns the identity that the rules saw. */
    async identity(who: Pick<JoinOptions<never>, 'auth' | 'guest'> = {}, place?: LobbyPlace) {
      const room = await (place === undefined ? join(game, server.url, who) : join(game, place, who))
      await room.leave()
      return newest as Identity
    },
    async visit(who: LobbyOptions = {}) {
      const hall = await lobby(game, server.url, who)
      onTestFinished(() => hall.close())
      return hall
    },
  }
}
