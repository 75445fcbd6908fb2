/** What saves cost: characters, deliveries and persistent worlds. The database is in memory, and its time counts. */
import { type Delivery, defineCharacter, defineGame, defineRules, grid, int, SeededRandom } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { type Row, timed } from './row.ts'
import { started, timedPlay } from './timed-play.ts'

const ITEMS = [120, 1_200] as const

type Data = { xp: number; gold: number; bag: { id: string; count: number; worn: boolean }[] }

/** `change` runs in each tick. Without it, a saved field changes. */
function characters(items: number, change?: (data: Data) => unknown) {
  const bag = Array.from({ length: items }, (_, count) => ({ id: `item-${count}`, count, worn: false }))
  const hero = defineCharacter({ initial: { xp: 0, gold: 0, bag } })
  const game = defineGame({ id: 'heroes', entities: { purse: { fields: { gold: int(0, 1_000_000) } } } })
  const rules = defineRules(game, {
    character: hero,
    savedFields: { purse: ['gold'] },
    onJoin: (room, { seat }) => void room.spawn('purse', { owner: seat }),
    onTick(room) {
      if (change === undefined) for (const purse of room.world.purse) purse.gold++
      else for (const player of room.players.values()) hero.change(player, (data) => void change(data))
    },
    answers: {
      coins(_room, { player, data }: Delivery<number, typeof game>) {
        hero.change(player, (own) => (own.xp += data))
      },
    },
  })
  return { hero, match: testMatch(game, rules) }
}

function changes(name: string, change?: (data: Data) => unknown): Row {
  return {
    name: `room for 20 s, ${name} in each tick: items`,
    sizes: ITEMS,
    measure: async (items) => timedPlay(await started(characters(items, change).match), 'server', 20_000),
  }
}

function deliveries(name: string, isOnline: boolean): Row {
  return {
    name: `deliveries to ${name}: deliveries`,
    sizes: [30, 300],
    async measure(count) {
      const { hero, match } = characters(120, () => {})
      const join = () => match.join({ auth: 'ann' })
      if (isOnline) await join()
      return timed(async () => {
        for (let n = 0; n < count; n++) await match.deliver('ann', 'coins', 1, { id: `payment-${n}` })
        if (!isOnline) await join()
        await match.until(
          () => [...match.room.players.values()].some((player) => hero.of(player).xp === count),
          600_000,
        )
      })
    },
  }
}

/** A grid of random cells, one of which changes in each tick. From 250,000 cells on, it is stored in pieces. */
function town(cells: number, isLasting: boolean) {
  const side = Math.round(Math.sqrt(cells))
  const game = defineGame({ id: 'town', grids: { ground: grid(side, side, int(0, 63)) } })
  const rules = defineRules(game, {
    lasting: isLasting,
    onCreate({ world }) {
      const random = new SeededRandom(1)
      for (let y = 0; y < side; y++) for (let x = 0; x < side; x++) world.ground.set(x, y, random.int(0, 63))
    },
    onTick: ({ world, tick }) => world.ground.set((tick * 37) % side, (tick * 91) % side, tick % 64),
  })
  return { game, rules, match: testMatch(game, rules) }
}

const CELLS = [300_000, 3_000_000] as const

export const SAVE_ROWS: readonly Row[] = [
  changes('character.change of a number', (data) => data.xp++),
  changes('character.change of an item', ({ bag }) => bag[7] && bag[7].count++),
  changes('character.change of an item that it finds', ({ bag }) => {
    const item = bag.find(({ id }) => id === 'item-100')
    if (item) item.count++
  }),
  changes('a saved field changes'),
  deliveries('a player', true),
  deliveries('an absent player, who then joins', false),
  {
    name: 'grid for 5 s, a cell changes in each tick: cells',
    sizes: CELLS,
    async measure(cells) {
      const playing = await started(town(cells, false).match)
      await playing.match.run(20_000)
      return timedPlay(playing, 'all', 5_000)
    },
  },
  {
    name: 'world in pieces for 30 s, with 3 saves: cells',
    sizes: CELLS,
    async measure(cells) {
      const playing = await started(town(cells, true).match)
      await playing.match.run(20_000)
      return timedPlay(playing, 'all', 30_000)
    },
  },
  {
    name: 'world in pieces wakes after a crash, with a join: cells',
    sizes: CELLS,
    async measure(cells) {
      const { game, rules, match } = town(cells, true)
      await started(match)
      await match.run(35_000)
      return timed(() => testMatch(game, rules, { database: match.database }).join())
    },
  },
]
