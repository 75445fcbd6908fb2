/** A game whose entities have each kind of field, for tests of what game code can do with their objects. */
import { defineGame, fixed, flags, int, list, press, record, serverOnly, stick, textField } from 'tickmesh'

const x = fixed(0, 800, 1 / 16)

export const quarry = defineGame({
  id: 'quarry',
  tickRate: 30,
  snapshotRate: 30,
  maxPlayers: 4,
  input: { move: stick(), split: press() },
  attributes: { room: { best: null as unknown } },
  events: { cracked: { x, size: int(0, 100) } },
  messages: { toClient: { found: { marks: flags('wet', 'hot'), ores: list(int(0, 99), 4) } } },
  entities: {
    hero: {
      fields: { x, health: int(0, 100, { initial: 100 }) },
      max: 4,
      step(hero, input, ctx) {
        hero.x += { ...input.move }.x
        const [rock] = ctx.world.rock
        if ({ ...input }.split === 0 || rock === undefined) return
        ctx.spawn('rock', { ...rock, owner: hero.owner, size: rock.size / 2 })
        ctx.spawn('rock', rock)
        ctx.spawn('dust', { ...rock })
        ctx.emit('cracked', { ...rock })
      },
    },
    rock: {
      fields: {
        x,
        size: int(0, 100),
        marks: flags('wet', 'hot'),
        ores: list(int(0, 99), 4),
        home: record({ x }),
        label: textField(8),
        gold: serverOnly(int(0, 100)),
      },
      max: 8,
    },
    dust: { fields: { x } },
  },
})

/** What players know of a rock that was spawned with these values. */
export const ROCK = { x: 12.5, size: 40, marks: { wet: true, hot: false }, ores: [3, 4], home: { x: 7 }, label: 'big' }
