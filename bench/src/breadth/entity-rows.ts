/** What entities cost a room and a client. */
import { field } from './field.ts'
import { type Part, type Row, timed } from './row.ts'
import { timedPlay } from './timed-play.ts'

const MANY = [1_000, 10_000] as const
const FEW = [200, 2_000] as const

const playing = (part: Part, options?: Parameters<typeof field>[1]) => async (entities: number) =>
  timedPlay(await field(entities, options), part)

export const ENTITY_ROWS: readonly Row[] = [
  {
    name: 'a join, both ends: entities',
    sizes: MANY,
    async measure(entities) {
      const { match } = await field(entities, { isStill: true })
      return timed(() => match.join())
    },
  },
  { name: 'room for 2 s: still entities', sizes: MANY, measure: playing('server', { isStill: true }) },
  { name: 'room for 2 s: moving entities', sizes: MANY, measure: playing('server') },
  {
    name: 'room for 2 s, interest, 8 players: still entities',
    sizes: MANY,
    measure: playing('server', { players: 8, hasInterest: true, isStill: true }),
  },
  {
    name: 'room for 2 s, interest, 8 players: moving entities',
    sizes: MANY,
    measure: playing('server', { players: 8, hasInterest: true }),
  },
  {
    name: 'room for 2 s, each calls within: entities',
    sizes: FEW,
    measure: playing('server', {
      onTick({ world: { monster } }) {
        for (const { x, y } of monster) monster.within(x, y, 50, () => {})
      },
    }),
  },
  {
    name: 'room for 2 s, 20 respawns a tick: entities',
    sizes: MANY,
    measure: (entities) =>
      playing('server', {
        isStill: true,
        onTick(room) {
          const { rock } = room.world
          if (room.tick % 2 === 0) while (rock.count < entities) room.spawn('rock', { x: 5, y: 5 })
          else for (let n = 0; n < 40 && n < rock.count; n++) room.despawn(rock.at(n))
        },
      })(entities),
  },
  { name: 'client for 2 s: still entities', sizes: FEW, measure: playing('clients', { isStill: true }) },
  { name: 'client for 2 s: moving entities', sizes: FEW, measure: playing('clients') },
  {
    name: 'client for 2 s, sees 60: entities in the room',
    sizes: MANY,
    measure: playing('clients', { hasInterest: true }),
  },
  {
    name: 'testMatch for 3 s, 60 entities: players',
    sizes: [6, 60],
    measure: async (players) => timedPlay(await field(60, { players }), 'all', 3_000),
  },
]
