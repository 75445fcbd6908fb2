/** What exists, and how animals run and bump. The server and all pages run this code. */
import {
  bool,
  type ChatLine,
  defineGame,
  entityRef,
  enumeration,
  fixed,
  press,
  publicInput,
  ranOut,
  type ShapeOf,
  type StepContext,
  stick,
  text,
  timer,
  type ViewOf,
  WAITING_ROOM_PLAYER,
  waitingRoomMessages,
} from 'tickmesh'

export const SEATS = 8
/** The meadow is round, and its middle is at 0, 0. */
export const MEADOW = 50
/** The radius of an animal. */
export const SIZE = 4.5
/** A round is announced for INTRO seconds, and then played for PLAY seconds. */
export const INTRO = 3
export const PLAY = 20

const place = fixed(-70, 70, 1 / 256)
const speed = fixed(-200, 200, 1 / 256)

export const game = defineGame({
  id: 'party',
  tickRate: 60,
  snapshotRate: 20,
  maxPlayers: SEATS,
  // Every page computes all animals ahead of the server, so that they can push each other.
  predict: 'all',
  input: { move: publicInput(stick()), dash: press() },
  events: {
    bump: { x: place, y: place },
    coin: { x: place, y: place },
    boom: { x: place, y: place },
    splash: { x: place, y: place },
  },
  commands: { next: {} },
  messages: { toServer: { ...waitingRoomMessages(), say: { text: text(80) }, start: {} } },
  attributes: {
    // Not messages, because who comes later reads them, too.
    room: { chat: [] as ChatLine[], podium: [] as { seat: number; name: string; points: number; place: number }[] },
    player: { ...WAITING_ROOM_PLAYER, isBot: false, points: 0, wins: 0 },
  },
  entities: {
    stage: {
      max: 1,
      fields: {
        round: enumeration('waiting', 'coins', 'bomb', 'ice', 'podium'),
        /** Seconds until the round ends. */
        left: timer(60),
        /** How much of the meadow is left. Who runs off the ice falls into the water. */
        radius: fixed(0, MEADOW, 1 / 256, { initial: MEADOW }),
        /** Who has the bomb, and when it goes off. */
        bomb: entityRef(),
        fuse: timer(10),
      },
      step(stage, _input, ctx) {
        if (stage.round === 'ice' && stage.left < PLAY) stage.radius = 10 + ((MEADOW - 10) * stage.left) / PLAY
        if (ranOut(stage, 'left')) ctx.command('next', {})
      },
    },
    animal: {
      max: SEATS,
      fields: { x: place, y: place, vx: speed, vy: speed, cooldown: timer(1), isOut: bool() },
      step(animal, input, ctx) {
        const stage = ctx.world.stage.at(0)
        if (animal.isOut) return
        run(animal, input.move, input.dash > 0, stage.round === 'ice', ctx.dt)
        const distance = Math.sqrt(animal.x * animal.x + animal.y * animal.y)
        // The hedge stays while the round is announced.
        if (stage.round === 'ice' && stage.left <= PLAY) {
          if (distance <= stage.radius) return
          animal.isOut = true
          ctx.emit('splash', { x: animal.x, y: animal.y })
        } else if (distance > MEADOW - SIZE) {
          // A hedge surrounds the meadow.
          animal.x *= (MEADOW - SIZE) / distance
          animal.y *= (MEADOW - SIZE) / distance
        }
      },
    },
    coin: { max: 12, fields: { x: place, y: place } },
  },
  step(world, ctx) {
    for (let i = 1; i < world.animal.count; i++) for (let j = 0; j < i; j++) push(i, j, ctx)
  },
})

export type Party = ShapeOf<typeof game>
export type Animal = ViewOf<Party, 'animal'>
export type Stage = ViewOf<Party, 'stage'>

export interface Point {
  readonly x: number
  readonly y: number
}

export function isNear(a: Point, b: Point, distance: number): boolean {
  return (a.x - b.x) * (a.x - b.x) + (a.y - b.y) * (a.y - b.y) < distance * distance
}

function run(animal: Animal, move: Point, dash: boolean, onIce: boolean, dt: number): void {
  const push = (onIce ? 150 : 330) * dt
  animal.vx += move.x * push
  animal.vy += move.y * push
  if (dash && animal.cooldown === 0) {
    animal.vx += move.x * 70
    animal.vy += move.y * 70
    animal.cooldown = 0.75
  }
  const keep = 1 - (onIce ? 2.8 : 7) * dt
  animal.vx *= keep
  animal.vy *= keep
  animal.x += animal.vx * dt
  animal.y += animal.vy * dt
}

/** Animals that touch push each other away, the harder the faster they are. */
function push(i: number, j: number, ctx: StepContext<Party>): void {
  const [a, b] = [ctx.world.animal.at(i), ctx.world.animal.at(j)]
  const [dx, dy] = [b.x - a.x, b.y - a.y]
  const distance = Math.sqrt(dx * dx + dy * dy)
  if (a.isOut || b.isOut || distance === 0 || distance >= 2 * SIZE) return
  const [toX, toY] = [dx / distance, dy / distance]
  const closing = Math.max(0, (a.vx - b.vx) * toX + (a.vy - b.vy) * toY)
  const apart = SIZE - distance / 2
  const kick = closing * 0.9 + 12
  for (const [animal, sign] of [
    [a, -1],
    [b, 1],
  ] as const) {
    animal.x += sign * apart * toX
    animal.y += sign * apart * toY
    animal.vx += sign * kick * toX
    animal.vy += sign * kick * toY
  }
  if (closing > 35) ctx.emit('bump', { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 })
}
