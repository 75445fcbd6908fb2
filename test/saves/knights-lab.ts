/** A server of the knights in virtual time, as in production. */
import {
  type Character,
  defineCharacter,
  type defineRules,
  type RulesPlayerOf,
  type RulesRoomOf,
  type ShapeOf,
} from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import type { LogLine } from '../../server/src/log/log-line.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { ALL, knights, NEW, store } from './knights.ts'

export type Knights = ReturnType<typeof knights>
export type KnightRules = Parameters<typeof defineRules<ShapeOf<Knights>>>[1]
export type KnightRoom = RulesRoomOf<Knights>
export type Knight = NonNullable<ReturnType<KnightRoom['world']['knight']['ownedBy']>>

export const character = defineCharacter({ initial: NEW })
export const declared: KnightRules = {
  character,
  savedFields: { knight: ALL },
  onJoin: (room, { seat }) => room.spawn('knight', { owner: seat }),
}

/** Copies all fields at the join, and back at the leave. */
export function byHand(hero: Character<typeof NEW> = character): KnightRules {
  return {
    character: hero,
    onJoin: (room, player) => room.spawn('knight', { ...(hero.of(player) as object), owner: player.seat }),
    onLeave: (room, player) => copyBack(hero, room, player),
  }
}

function copyBack(hero: Character<typeof NEW>, room: KnightRoom, player: RulesPlayerOf<Knights>): void {
  const knight = JSON.parse(JSON.stringify(room.world.knight.ownedBy(player.seat)))
  hero.change(player, (data) => Object.assign(data, Object.fromEntries(ALL.map((name) => [name, knight[name]]))))
}

export const withAnn = (data: object) => store(new MemoryStore(() => 0), 'ann', data)

export function knightsLab(rules = declared, database?: MemoryStore, game = knights()) {
  const lines: LogLine[] = []
  const log = (line: LogLine) => void lines.push(line)
  const lab = new Lab({ seed: 1, game, rules, log, database, development: false, authenticate: ({ auth }) => auth })
  const room = () => lab.host.rooms.get('main') ?? missing('the room')
  return {
    lab,
    room,
    database: lab.database,
    lines,
    events: () => lines.map(({ event }) => event),
    async join(auth: string) {
      const page = await lab.join({ auth, room: 'main', path: { rttMs: 20 }, displayHz: 0 })
      const closed: string[] = []
      page.onClose(({ code }) => closed.push(code))
      const player = room().players.get(page.seat) ?? missing('the player')
      return { page, closed, player, knight: () => room().world.knight.ownedBy(player.seat) ?? missing('the knight') }
    },
    async stop() {
      lab.host.close()
      await lab.run(100)
    },
  }
}

function missing(what: string): never {
  throw new Error(`${what} is missing`)
}
