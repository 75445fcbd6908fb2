/** A game with every kind of block. Its steps write them, so that clients predict the writes. */
import {
  defineGame,
  defineRules,
  fixed,
  grid,
  int,
  list,
  ownerOnly,
  press,
  record,
  serverOnly,
  stick,
  textField,
} from 'tickmesh'

export const painters = defineGame({
  id: 'painters',
  maxPlayers: 8,
  input: { move: stick(), dig: press() },
  grids: { ground: grid(300, 200, int(0, 8), { clips: true }), ore: grid(40, 40, serverOnly(int(0, 3))) },
  entities: {
    hero: {
      max: 8,
      fields: {
        x: fixed(0, 299, 1 / 64),
        y: fixed(0, 199, 1 / 64),
        name: textField(12),
        home: record({ x: int(0, 299), y: int(0, 199, { initial: 7 }) }),
        trail: list(record({ x: int(0, 299), y: int(0, 199) }), 20),
        bag: ownerOnly(list(int(0, 999), 5)),
        plan: serverOnly(list(int(0, 9), 4)),
      },
      step(hero, input, ctx) {
        hero.x = Math.min(299, Math.max(0, hero.x + input.move.x * 30 * ctx.dt))
        hero.y = Math.min(199, Math.max(0, hero.y + input.move.y * 30 * ctx.dt))
        const [x, y] = [Math.floor(hero.x), Math.floor(hero.y)]
        if (input.dig) {
          if (hero.bag.length < hero.bag.max) hero.bag.push(x)
          else hero.bag.clear()
          hero.home.x = x
          ctx.world.ground.fill(x - 3, y - 3, 7, 7, hero.owner)
        }
        const last = hero.trail.at(-1)
        if (last?.x === x && last.y === y) return
        if (hero.trail.length === hero.trail.max) hero.trail.shift()
        hero.trail.push({ x, y })
        ctx.world.ground.set(x, y, hero.owner)
      },
    },
  },
})

export const painterRules = defineRules(painters, {
  onCreate: (room) => room.world.ore.set(3, 4, 2),
  onJoin(room, { seat }) {
    room.spawn('hero', { owner: seat, x: 20 * seat, y: 20, name: `héro 🦊${seat}`, bag: [seat], plan: [1, 2] })
  },
})

export function cellsOf(ground) {
  const cells = []
  for (let y = 0; y < ground.height; y++)
    for (let x = 0; x < ground.width; x++) if (ground.get(x, y) !== 0) cells.push(`${x},${y}:${ground.get(x, y)}`)
  return cells
}
