/** What exists, and what players can do. The server and all pages run this code, so it uses only the maths of `tickmesh`. */
import {
  angle,
  bool,
  clamp,
  cos,
  defineGame,
  entityRef,
  enumeration,
  fixed,
  int,
  NO_ENTITY,
  press,
  publicInput,
  type ShapeOf,
  type StepContext,
  sin,
  stick,
  timer,
  type ViewOf,
} from 'tickmesh'
import { levelAt, spotBefore } from './stacks.ts'
import { distance, physics, TEAMS } from './yard.ts'

/** Seconds until a player has the next cannon ball. */
export const RELOAD = 12
const BALL_LIFE = 2
/** In metres per second. */
const WALK = 5.5
const JUMP = 6.5

const metres = fixed(-60, 60, 1 / 1024)

export const game = defineGame({
  id: 'crates',
  up: 'y',
  tickRate: 60,
  snapshotRate: 20,
  maxPlayers: 8,
  input: { move: publicInput(stick()), aim: publicInput(angle(8)), jump: press(), grab: press(), fire: press() },
  events: {
    knock: { x: metres, z: metres, speed: int(0, 20, { smooth: true }) },
    act: { x: metres, z: metres, kind: enumeration('lift', 'put', 'throw', 'shoot') },
  },
  attributes: {
    room: { phase: 'play' as 'play' | 'over', blue: 0, red: 0 },
    player: { name: '', isBot: false },
  },
  entities: {
    clock: { max: 1, fields: { left: timer(3600) } },
    player: {
      max: 8,
      fields: {
        ...physics.fields,
        /** From +x towards +z. The body itself never turns, so looking around wakes no crate. */
        aim: angle(8),
        team: enumeration(...TEAMS),
        reload: timer(RELOAD),
      },
      body: physics.body({ shape: { kind: 'capsule', radius: 0.4, height: 1.5 }, mass: 20, friction: 0, turns: false }),
      step(player, { move, aim, jump, grab, fire }, ctx) {
        player.aim = aim
        player.vx += clamp(move.x * WALK - player.vx, -0.5, 0.5)
        player.vz += clamp(move.y * WALK - player.vz, -0.5, 0.5)
        if (jump && isStanding(player)) player.vy = JUMP
        if (grab || fire) act(player, grab > 0, ctx)
      },
    },
    crate: {
      max: 100,
      fields: {
        ...physics.fields,
        /** True while a player carries it, and while it floats to the spot `toX`, `toZ` where the player has put it. */
        held: bool(),
        carrier: entityRef(),
        toX: metres,
        toZ: metres,
      },
      body: physics.body({
        shape: { kind: 'box', width: 1, height: 1, depth: 1 },
        mass: 30,
        friction: 0.7,
        spinDrag: 0.3,
        ignoresWhile: { held: ['player', 'crate', 'ball'] },
      }),
      step(crate, _input, ctx) {
        if (crate.held) (crate.carrier === NO_ENTITY ? floatToStack : followCarrier)(crate, ctx)
      },
      onContact({ id, x, z }, contact, ctx) {
        // Both crates get the contact, but only one makes the sound.
        const isMine = contact.type !== 'player' && (contact.type !== 'crate' || id < contact.id)
        if (isMine && contact.speed > 3) ctx.emit('knock', { x, z, speed: Math.min(20, Math.round(contact.speed)) })
      },
    },
    ball: {
      max: 8,
      fields: { ...physics.fields, life: timer(BALL_LIFE) },
      body: physics.body({ shape: { kind: 'sphere', radius: 0.4 }, mass: 70, bounce: 0.3, drag: 0.4 }),
      step(ball, _input, ctx) {
        if (ball.life === 0) ctx.despawn(ball)
      },
    },
  },
})

type Crates = ShapeOf<typeof game>
type Player = ViewOf<Crates, 'player'>
type Crate = ViewOf<Crates, 'crate'>
type Context = StepContext<Crates>

function isStanding(player: Player): boolean {
  let stands = false
  physics.contacts(player, ({ normalY }) => {
    if (normalY > 0.5) stands = true
  })
  return stands
}

/** Grab lifts a crate or puts it down. Fire throws it, or shoots a cannon ball if the hands are empty. */
function act(player: Player, grabs: boolean, ctx: Context): void {
  const load = [...ctx.world.crate].find(({ carrier }) => carrier === player.id)
  if (load) (grabs ? put : hurl)(player, load, ctx)
  else (grabs ? lift : shoot)(player, ctx)
}

function lift(player: Player, ctx: Context): void {
  const { x, y, z, aim } = player
  // The rays hit the crates where this player's screen showed them. A fan of them forgives a rough aim.
  const options = { origin: { x, y: y - 0.2, z }, maxDistance: 1.8, types: ['crate'], in: ctx.seenBy(player) }
  for (const turn of [0, -0.4, 0.4, -0.8, 0.8]) {
    const hit = physics.raycast(player, cos(aim + turn), 0, sin(aim + turn), options)
    const crate = hit && ctx.world.crate.get(hit.id)
    if (!crate || crate.held || hit.teleported) continue
    crate.held = true
    crate.carrier = player.id
    ctx.emit('act', { x, z, kind: 'lift' })
    return
  }
}

function put(player: Player, crate: Crate, ctx: Context): void {
  const { x, z } = spotBefore(player, ctx.world.crate)
  crate.carrier = NO_ENTITY
  crate.toX = x
  crate.toZ = z
  ctx.emit('act', { x, z, kind: 'put' })
}

function hurl({ x, z, aim }: Player, crate: Crate, ctx: Context): void {
  letGo(crate)
  crate.vx = 11 * cos(aim)
  crate.vy = 4
  crate.vz = 11 * sin(aim)
  crate.spinX = 4 * sin(aim)
  crate.spinZ = -4 * cos(aim)
  ctx.emit('act', { x, z, kind: 'throw' })
}

function shoot(player: Player, ctx: Context): void {
  if (player.reload > 0) return
  player.reload = RELOAD
  const { x, y, z, aim } = player
  const [dx, dz] = [cos(aim), sin(aim)]
  ctx.spawn('ball', { x: x + 0.5 * dx, y: y + 1.1, z: z + 0.5 * dz, vx: 18 * dx, vy: 2, vz: 18 * dz, life: BALL_LIFE })
  ctx.emit('act', { x, z, kind: 'shoot' })
}

function letGo(crate: Crate): void {
  crate.held = false
  crate.carrier = NO_ENTITY
}

function followCarrier(crate: Crate, ctx: Context): void {
  const carrier = ctx.world.player.get(crate.carrier)
  if (carrier) steer(crate, carrier.x + carrier.vx / PULL, carrier.y + 1.35, carrier.z + carrier.vz / PULL)
  else letGo(crate)
}

/** The crate first rises beside the stack, and then slides onto it. */
function floatToStack(crate: Crate, ctx: Context): void {
  const spot = { x: crate.toX, z: crate.toZ }
  const level = levelAt(spot, ctx.world.crate) + 0.02
  const away = distance(crate, spot)
  if (crate.y < level - 0.3) steer(crate, crate.x, level + 0.3, crate.z)
  else steer(crate, spot.x, level + Math.min(0.5, away), spot.z)
  if (away < 0.01 && Math.abs(crate.y - level) < 0.04) letGo(crate)
}

/** A held crate flies at this many times its distance from its goal per second. */
const PULL = 15

/** Sets the speeds that take a crate to a point, and turn it upright. */
function steer(crate: Crate, x: number, y: number, z: number): void {
  crate.vx = clamp((x - crate.x) * PULL, -12, 12)
  crate.vy = clamp((y - crate.y) * PULL, -12, 12)
  crate.vz = clamp((z - crate.z) * PULL, -12, 12)
  const back = crate.qw < 0 ? 2 * PULL : -2 * PULL
  crate.spinX = crate.qx * back
  crate.spinY = crate.qy * back
  crate.spinZ = crate.qz * back
}
