/** A server in virtual time whose game saves, with a database that can be slow or away. */
import { type Character, defineCharacter, defineGame, defineRules, type Player } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect } from 'vitest'
import type { LogLine } from '../../server/src/log/log-line.ts'
import type { MemoryStore } from '../../server/src/store/memory-store.ts'
import type { Store } from '../../server/src/store/store-api.ts'

export const hero = defineCharacter({ initial: { gold: 10, bag: [] as unknown[] } })
const game = defineGame({ id: 'market', maxPlayers: 2, input: {}, entities: {} })

export function savingLab(
  character: Pick<Character<object>, 'definition'> = hero,
  earlier?: MemoryStore,
  roomIdleMs = 5_000,
  development = true,
) {
  const database = { isAway: false, losesAnswers: false }
  const tapDatabase = (memory: Store): Store => ({
    ask(name, given, done) {
      if (database.isAway) return
      lab.scheduler.at(lab.scheduler.now() + 3, () => memory.ask(name, given, database.losesAnswers ? () => {} : done))
    },
  })
  const lines: LogLine[] = []
  const log = (line: LogLine) => void lines.push(line)
  const players = new Map<unknown, Player>()
  const rules = defineRules(game, {
    character,
    onJoin: (_room, player) => void players.set(player.identity, player as Player),
  })
  const lab = new Lab({
    seed: 1,
    game,
    rules,
    log,
    roomIdleMs,
    development,
    database: earlier,
    tapDatabase,
    authenticate: ({ auth }) => auth,
  })
  const memory = lab.database
  return {
    lab,
    memory,
    database,
    events: () => lines.map(({ event }) => event),
    async join(auth: string, room = 'main') {
      const page = await lab.join({ auth, room, path: { rttMs: 20 }, displayHz: 0 })
      const closed: string[] = []
      page.onClose(({ code }) => closed.push(code))
      return {
        page,
        closed,
        player: players.get(auth) as Player,
        room: lab.host.rooms.get(room) ?? expect.unreachable(),
      }
    },
    saved(account: string): unknown {
      let data: string | undefined
      memory.ask('exportAccount', { account }, (answer) => {
        data = answer.ok ? answer.result.characters[0]?.data : undefined
      })
      return data && JSON.parse(data)
    },
  }
}
