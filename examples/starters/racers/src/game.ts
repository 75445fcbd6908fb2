/** What exists, and how cars drive. The server and all pages run this code, so it uses only the maths of `tickmesh`. */
import {
  axis,
  bool,
  button,
  clamp,
  cos,
  defineGame,
  fixed,
  int,
  publicInput,
  ranOut,
  type ShapeOf,
  type StepContext,
  sin,
  timer,
  type ViewOf,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { advance, PIECES, pieceAt, ROAD, sideOf, steerAlong } from './track.ts'

const TICKS = 60
export const LAPS = 3
export const SEATS = 8
/** Speeds in metres per second. */
const TOP = 34
const BOOSTED = 46
/** Grass takes most of the speed. */
const ON_GRASS = 0.4
/** Arrows on the road that make cars faster: the piece of the road, and metres right of its middle. */
export const boosts = [
  { piece: 22, side: 3 },
  { piece: 70, side: -3 },
  { piece: 136, side: 3.5 },
  { piece: 182, side: -2 },
  { piece: 214, side: 3 },
] as const

const metres = fixed(-250, 250, 1 / 256)
/** Seen from above, the race is flat, so its physics is in 2D. The hills are only drawn. */
const physics = physics2d({ reach: 250, topSpeed: 80 })
/** Cones stand in rows of three beside the ideal line: the first piece of each row, and metres right of the middle. */
export const cones = [
  { piece: 12, side: -5.5 },
  { piece: 96, side: 5.5 },
  { piece: 160, side: -5.5 },
  { piece: 228, side: -5.5 },
].flatMap(({ piece, side }) => [0, 1, 2].map((step) => ({ piece: piece + step, side })))

export const game = defineGame({
  id: 'racers',
  tickRate: TICKS,
  snapshotRate: 20,
  maxPlayers: SEATS,
  // Every page draws all cars ahead of the server. With 'near', a distant rival would be drawn in the past, which is
  // several car lengths behind its place in the race.
  predict: 'all',
  input: { steer: publicInput(axis()), brake: publicInput(button()), drift: publicInput(button()) },
  events: {
    bump: { x: metres, y: metres, force: int(0, 40, { smooth: true }) },
    boost: { seat: int(0, SEATS) },
    lap: { seat: int(0, SEATS), lap: int(0, LAPS) },
  },
  commands: { finish: { seat: int(0, SEATS) }, nextRace: {} },
  attributes: { player: { name: '', wins: 0 } },
  entities: {
    race: {
      max: 1,
      fields: {
        /** Ticks since the start; below 0 while the lights count down. */
        clock: int(-5 * TICKS, 600 * TICKS, { initial: -5 * TICKS }),
        /** Seconds until the next race; 0 until somebody has finished. */
        next: timer(30),
      },
      step(race, _input, ctx) {
        if (race.clock < 600 * TICKS) race.clock += 1
        if (ranOut(race, 'next')) ctx.command('nextRace', {})
      },
    },
    car: {
      max: SEATS,
      fields: {
        ...physics.fields,
        /** Where on the road it is, from 0 to PIECES - 1. */
        piece: int(0, PIECES - 1),
        lap: int(-1, LAPS),
        /** Ticks of drifting, which become a boost of the same length. */
        charge: int(0, 90),
        boost: timer(1.5),
        /** The race's clock when the car finished, else 0. */
        time: int(0, 600 * TICKS),
        bot: bool(),
      },
      // A capsule stands along y, and a car points along x. Round ends let cars slide past each other.
      body: physics.body({
        shape: { kind: 'capsule', radius: 1, height: 3.9, angle: Math.PI / 2 },
        mass: 800,
        friction: 0.1,
        bounce: 0.4,
      }),
      step(car, input, ctx) {
        const clock = ctx.world.race.at(0).clock
        if (clock < 0) return stop(car)
        // After the finish, cars go on by themselves.
        if (car.time > 0) drive(car, steerAlong(car, 6), TOP * 0.6, false, ctx.dt)
        else drive(car, input.steer, input.brake ? -8 : TOP, input.drift, ctx.dt)
        followRoad(car, clock, ctx)
      },
      onContact(car, { id, type, x, y, speed }, ctx) {
        // Both cars get this call, and one of them makes the sound.
        if (type === 'car' && id > car.id && speed > 3)
          ctx.emit('bump', { x, y, force: Math.min(40, Math.round(speed)) })
      },
    },
    cone: {
      max: cones.length,
      fields: { ...physics.fields, fallen: bool() },
      body: physics.body({ shape: { kind: 'circle', radius: 0.45 }, mass: 5, drag: 2, spinDrag: 2, bounce: 0.4 }),
      onContact(cone, { x, y, speed }, ctx) {
        if (cone.fallen || speed < 3) return
        cone.fallen = true
        ctx.emit('bump', { x, y, force: 4 })
      },
    },
  },
})

export type Racers = ShapeOf<typeof game>
export type Car = ViewOf<Racers, 'car'>
type Context = StepContext<Racers>

/** Engine and tyres change only the speed and the spin. The physics then moves the car, and lets it collide. */
function drive(car: Car, steer: number, wanted: number, drift: boolean, dt: number): void {
  const [dirX, dirY] = [cos(car.angle), sin(car.angle)]
  let forward = car.vx * dirX + car.vy * dirY
  let sideways = car.vy * dirX - car.vx * dirY

  const onGrass = Math.abs(sideOf(pieceAt(car.piece), car)) > ROAD + 1
  const top = (car.boost > 0 ? BOOSTED : wanted) * (onGrass && wanted > 0 ? ON_GRASS : 1)
  const [brakes, engine] = [onGrass || wanted < 0 ? -30 : -12, car.boost > 0 ? 45 : 15]
  forward += clamp((top - forward) * 1.5, brakes, engine) * dt

  // A drifting car turns faster, and slides. That charges a boost for the moment when its driver lets go.
  const agility = (drift ? 2.5 : 1.4) * clamp(forward / 9, -1, 1)
  car.spin += (steer * agility - car.spin) * 9 * dt
  const grip = sideways * (drift ? 2.2 : 7) * dt
  sideways -= grip
  forward += Math.abs(grip) * 0.5
  const slides = drift && Math.abs(sideways) > 4
  if (slides) car.charge = Math.min(car.charge + 1, 90)
  if (!drift) {
    if (car.charge > 25) car.boost = Math.max(car.boost, car.charge / TICKS)
    car.charge = 0
  }

  car.vx = forward * dirX - sideways * dirY
  car.vy = forward * dirY + sideways * dirX
}

function stop(car: Car): void {
  car.vx = 0
  car.vy = 0
  car.spin = 0
}

function followRoad(car: Car, clock: number, ctx: Context): void {
  const piece = car.piece + advance(car.piece, car)
  car.piece = (piece + PIECES) % PIECES
  if (piece < 0 && car.lap >= 0) car.lap -= 1
  if (piece >= PIECES && car.lap < LAPS) {
    car.lap += 1
    if (car.lap > 0) ctx.emit('lap', { seat: car.owner, lap: car.lap })
    if (car.lap === LAPS && car.time === 0) {
      car.time = clock
      ctx.command('finish', { seat: car.owner })
    }
  }
  const side = sideOf(pieceAt(car.piece), car)
  if (Math.abs(side) > 3 * ROAD) putOnRoad(car, car.piece, 0)
  for (const pad of boosts) {
    if (Math.abs(car.piece - pad.piece) > 1 || Math.abs(side - pad.side) > 2.5 || car.boost > 2 / 3) continue
    car.boost = 1
    ctx.emit('boost', { seat: car.owner })
  }
}

/** Places a car on the road, at rest and looking ahead. */
export function putOnRoad(car: Car, piece: number, side: number): void {
  const { x, y, dirX, dirY, heading } = pieceAt(piece)
  car.x = x - dirY * side
  car.y = y + dirX * side
  car.angle = heading
  stop(car)
  car.piece = (piece + PIECES) % PIECES
  car.teleported()
}

/** How far a car has come in this race, in pieces of the road. Cars that finished are ahead of all others. */
export function progress({ lap, piece, time }: Pick<Car, 'lap' | 'piece' | 'time'>): number {
  return time > 0 ? 1e6 - time : lap * PIECES + piece
}
