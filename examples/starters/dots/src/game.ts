import {
  defineBots,
  defineGame,
  defineRules,
  fixed,
  int,
  type RulesRoomOf,
  type ShapeOf,
  stick,
  type ViewOf,
} from 'tickmesh'

/** The width and height of the world. */
export const WORLD_SIZE = 1000

/** The rules add crumbs until the world has this many dots. */
const DOT_COUNT = 60

// The size of a dot is its radius.
const CRUMB_SIZE = 6
const START_SIZE = 20
const BURST_SIZE = 100
/** A dot bursts before it gets this big. */
const MAX_SIZE = 1.4 * BURST_SIZE

/** In units a second. Heavier dots are slower. */
function speedOf(weight: number): number {
  return 9000 / (weight + 20)
}

/** What exists, and how it moves. The server and all pages run this. */
export const game = defineGame({
  id: 'dots',
  // What a player can do: steer.
  input: { move: stick() },
  // Moments that pages show or play. `by` is the seat of the player who ate.
  events: { eaten: { by: int(0, 16) } },
  entities: {
    // Each player owns one dot. A dot without an owner is a crumb.
    dot: {
      // A field has a range and a precision. The server sends the fields to all pages.
      fields: {
        x: fixed(0, WORLD_SIZE, 1 / 256),
        y: fixed(0, WORLD_SIZE, 1 / 256),
        size: fixed(0, 500, 1 / 256, { slide: true }), // grows smoothly on its owner's page
        weight: fixed(0, 500, 1, { initial: START_SIZE }),
        nextWeight: fixed(0, 500, 1, { initial: START_SIZE }),
      },
      // Runs in each tick, with the inputs of the dot's owner. The owner's page runs it ahead, so keys act at once.
      motion(dot, { move }, dt) {
        const speed = speedOf(dot.weight)
        dot.x += move.x * speed * dt
        dot.y += move.y * speed * dt
      },
      // The weight follows the size at least half a second late. By then the page knows of a meal, and predicts the speed.
      step(dot, _input, ctx) {
        ctx.move(dot)
        if (isCrumb(dot) || ctx.tick % 30 !== 0) return
        dot.weight = dot.nextWeight
        dot.nextWeight = dot.size
      },
    },
  },
})

type Room = RulesRoomOf<typeof game>
type Dot = ViewOf<ShapeOf<typeof game>, 'dot'>

/** What only the server decides: where dots appear, and who eats whom. */
export const rules = defineRules(game, {
  onJoin(room, player) {
    // `owner` lets this player steer the dot.
    room.spawn('dot', { owner: player.seat, size: START_SIZE, x: WORLD_SIZE * room.random(), y: WORLD_SIZE / 2 })
  },

  onTick(room) {
    if (room.world.dot.count < DOT_COUNT) room.spawn('dot', { size: CRUMB_SIZE, ...randomPlace(room) })

    for (const eater of room.world.dot) {
      if (isCrumb(eater)) continue
      // `within` visits only the dots near a point. The eater may grow meanwhile, so use the largest possible size.
      room.world.dot.within(eater.x, eater.y, MAX_SIZE, (food) => {
        if (canEat(eater, food)) eat(room, eater, food)
      })
    }
  },
})

export function isCrumb(dot: { owner: number }): boolean {
  return dot.owner === 0
}

function randomPlace(room: Room) {
  return { x: WORLD_SIZE * room.random(), y: WORLD_SIZE * room.random() }
}

/** The food must be clearly smaller, and its centre must be inside the eater. */
function canEat(eater: Dot, food: Dot): boolean {
  const distance = Math.hypot(food.x - eater.x, food.y - eater.y)
  return food.size <= 0.9 * eater.size && distance <= eater.size
}

function eat(room: Room, eater: Dot, food: Dot): void {
  // The eater gains the area of its food. If it is too big already, it bursts instead.
  eater.size = eater.size > BURST_SIZE ? START_SIZE : Math.hypot(eater.size, food.size)

  // The food starts again somewhere else. Without `teleported`, pages would show it sliding there.
  const { x, y } = randomPlace(room)
  food.x = x
  food.y = y
  food.size = isCrumb(food) ? CRUMB_SIZE : START_SIZE
  food.teleported()

  room.emit('eaten', { by: eater.owner })
}

/** Bots fill the room up to six players. `play` returns their inputs: each bot wanders in curves of its own. */
export const bots = defineBots(game, {
  fill: 6,
  play({ seat, seconds }) {
    const x = Math.sin(seconds + seat)
    const y = Math.cos(0.7 * seconds + 2 * seat)
    return { move: { x, y } }
  },
})
