/**
 * What exists, and what players can do. The server and all pages run this code, so it uses only the maths of `tickmesh`.
 * Lengths are in metres. A soldier's x, y, z are its feet, and with a yaw of 0 it looks along -z.
 */
import {
  angle,
  bool,
  button,
  capsule3,
  clamp,
  cos,
  defineGame,
  enumeration,
  fixed,
  groundedFlag,
  hypot,
  int,
  level,
  linear,
  parts,
  press,
  type ShapeOf,
  type StepContext,
  sin,
  solidMesh,
  sphere,
  stick,
  timer,
  type ViewOf,
  walk,
  watchable,
} from 'tickmesh'
import type { GltfLevel } from 'tickmesh/gltf'

export const TEAMS = ['blue', 'red'] as const
/** The radius of a head. The eyes are in its middle. */
export const HEAD = 0.22
export const STANDING = { radius: 0.4, height: 1.875 }
const CROUCHING = { radius: 0.4, height: 1.25 }
/** Speeds are in metres per second, and `reload` and `life` are in seconds. */
const LEGS = { run: 8, creep: 3.5, jump: 7.5 }
const RIFLE = { reload: 8 / 60, range: 80, damage: { body: 18, head: 50 } }
export const ROCKET = { reload: 3, life: 2.5, speed: 28, radius: 4.5, damage: 90, ownDamage: 25, push: 13 }
/** How far from the level's origin a soldier can be, along each axis. */
export const REACH = 256
const DEADLY_DEPTH = -30

const [metres, speed] = [fixed(-REACH, REACH, 1 / 256), fixed(-64, 64, 1 / 256)]
const place = { x: metres, y: metres, z: metres }
const velocity = { vx: speed, vy: speed, vz: speed }
const aim = { yaw: angle(16), pitch: fixed(-1.625, 1.625, 1 / 8192, { slide: true }) }
const [team, seat, weapon] = [enumeration(...TEAMS), int(0, 255), enumeration('rifle', 'head', 'rocket', 'fall')]

export const game = defineGame({
  id: 'strike',
  up: 'y',
  maxPlayers: 12,
  level: level<GltfLevel>(),
  watch: watchable({ maxMsAgo: 3_000 }),
  input: {
    move: stick(),
    ...aim,
    crouch: button(),
    jump: press(),
    trigger: button(),
    rifle: press(aim),
    rocket: press(aim),
  },
  events: {
    shot: { by: seat, ...place, hit: enumeration('air', 'wall', 'body', 'head') },
    launch: place,
    blast: { ...place, hasHit: bool() },
    hurt: { by: seat, victim: seat },
  },
  commands: { hit: { by: seat, victim: seat, weapon, damage: int(0, 100), ...velocity }, died: { seat, weapon } },
  messages: { toClient: { spawned: { yaw: aim.yaw }, killed: { by: seat, victim: seat, weapon } } },
  attributes: { room: { blue: 0, red: 0, winner: '' }, player: { name: '', kills: 0, deaths: 0 } },
  entities: {
    soldier: {
      fields: {
        ...place,
        ...velocity,
        ...aim,
        team,
        height: fixed(1, 2, 1 / 256, { initial: STANDING.height, slide: true }),
        grounded: groundedFlag(),
        health: int(0, 100),
        /** After a start, nothing hurts the soldier until this runs out. */
        shield: timer(2),
        rifleWait: timer(RIFLE.reload),
        rocketWait: timer(ROCKET.reload),
      },
      hitbox: parts({
        head: sphere(HEAD, { at: { y: { field: 'height', plus: -HEAD } } }),
        body: capsule3({ field: 'height', plus: -2 * HEAD }, 0.4, {
          at: { y: { field: 'height', times: 0.5, plus: -HEAD } },
        }),
      }),
      motion(me, { move, yaw, pitch, crouch }, dt, arena) {
        const pace = me.health === 0 ? 0 : me.height < STANDING.height ? LEGS.creep : LEGS.run
        // In the air a soldier steers only a little, so a blast carries it far.
        const grip = (me.grounded ? 12 : 1.5) * dt
        me.vx += (pace * (move.x * cos(yaw) + move.y * sin(yaw)) - me.vx) * grip
        me.vz += (pace * (move.y * cos(yaw) - move.x * sin(yaw)) - me.vz) * grip
        if (me.health > 0) turn(me, yaw, pitch)
        walk(me, dt, solidMesh(arena), crouch ? CROUCHING : STANDING)
      },
      step(me, input, ctx) {
        if (input.jump && me.grounded && me.health > 0) me.vy = LEGS.jump
        ctx.move(me)
        if (me.y < DEADLY_DEPTH && me.health > 0) hurtSelf(me, 100, 'fall', ctx)
        if (me.health === 0) return
        // A click fires one shot, and the held trigger goes on firing.
        if (input.rocket && me.rocketWait === 0) launch(me, input.rocket, ctx)
        else if ((input.rifle || input.trigger) && me.rifleWait === 0) shoot(me, input.rifle || input, ctx)
      },
    },
    rocket: {
      fields: { ...place, ...velocity, team, life: timer(ROCKET.life) },
      motion: linear(['x', 'vx'], ['y', 'vy'], ['z', 'vz']),
      step(rocket, _input, ctx) {
        // It looks a little further than it flies, so the blast is in front of the wall.
        const ahead = { x: rocket.vx, y: rocket.vy, z: rocket.vz }
        const hit = firstHit(rocket, rocket, ahead, ROCKET.speed * ctx.dt + 0.25, ctx)
        if (hit || rocket.life === 0) explode(rocket, hit?.id, ctx)
        else ctx.move(rocket)
      },
    },
  },
})

export type Place = Readonly<Record<'x' | 'y' | 'z', number>>
export type Aim = Readonly<Record<'yaw' | 'pitch', number>>
export type Soldier = ViewOf<ShapeOf<typeof game>, 'soldier'>
type Rocket = ViewOf<ShapeOf<typeof game>, 'rocket'>
type Context = StepContext<ShapeOf<typeof game>>

export const eyesOf = ({ x, y, z, height }: Place & { readonly height: number }) => ({ x, y: y + height - HEAD, z })

function turn(me: { yaw: number; pitch: number }, yaw: number, pitch: number): void {
  me.yaw = yaw
  me.pitch = pitch
}

const forward = ({ yaw, pitch }: Aim) => ({ x: -sin(yaw) * cos(pitch), y: sin(pitch), z: -cos(yaw) * cos(pitch) })

/** In a wide level, a shot can end where the fields of a place cannot store it. */
function withinReach({ x, y, z }: Place): Place {
  return { x: clamp(x, -REACH, REACH), y: clamp(y, -REACH, REACH), z: clamp(z, -REACH, REACH) }
}

/** The first wall or living enemy in a direction. */
function firstHit(from: Soldier | Rocket, origin: Place, { x, y, z }: Place, maxDistance: number, ctx: Context) {
  return ctx.seenBy(from).raycast3(from, x, y, z, {
    origin,
    maxDistance,
    stopAt: solidMesh(ctx.level),
    skip: (other) => other.team === from.team || other.health === 0,
    immune: (other) => other.shield > 0,
  })
}

function shoot(me: Soldier, { yaw, pitch }: Aim, ctx: Context): void {
  turn(me, yaw, pitch)
  me.rifleWait = RIFLE.reload
  const [eyes, way] = [eyesOf(ctx.seenBy(me).self), forward(me)]
  const hit = firstHit(me, eyes, way, RIFLE.range, ctx)
  const far = hit?.distance ?? RIFLE.range
  const end = { x: eyes.x + way.x * far, y: eyes.y + way.y * far, z: eyes.z + way.z * far }
  ctx.emit('shot', { by: me.owner, ...withinReach(end), hit: hit ? (hit.part ?? 'wall') : 'air' })
  const victim = hit && ctx.world.soldier.get(hit.id)?.owner
  if (!victim || !hit.part || hit.teleported) return
  const weapon = hit.part === 'head' ? 'head' : 'rifle'
  ctx.command('hit', { by: me.owner, victim, weapon, damage: RIFLE.damage[hit.part] })
}

function launch(me: Soldier, { yaw, pitch }: Aim, ctx: Context): void {
  turn(me, yaw, pitch)
  me.rocketWait = ROCKET.reload
  const [eyes, { x, y, z }] = [withinReach(eyesOf(ctx.seenBy(me).self)), forward(me)]
  const { speed, life } = ROCKET
  ctx.spawn('rocket', { ...eyes, team: me.team, vx: x * speed, vy: y * speed, vz: z * speed, life })
  ctx.emit('launch', eyes)
}

/** A blast hurts and throws enemies and the shooter, unless a wall covers them. */
function explode(rocket: Rocket, struck: number | undefined, ctx: Context): void {
  const { x, y, z, owner: by } = rocket
  const me = ctx.world.soldier.ownedBy(by)
  const seen = ctx.seenBy(rocket)
  // An enemy that has respawned since it was seen is no longer here.
  const enemies = [...seen.world.soldier].filter(
    ({ id, team }) => team !== (me ?? rocket).team && !seen.hasTeleported(id),
  )
  let hasHit = false
  for (const target of me ? [me, ...enemies] : enemies) {
    const [dx, dy, dz] = [target.x - x, target.y + target.height * 0.7 - y, target.z - z]
    const gap = Math.max(0.01, hypot(dx, dy, dz))
    if (gap > ROCKET.radius || target.health === 0 || target.shield > 0) continue
    if (solidMesh(ctx.level).ray(x, y, z, dx / gap, dy / gap, dz / gap, gap) >= 0) continue
    const force = target.id === struck ? 1 : 1 - gap / ROCKET.radius
    const power = (force * ROCKET.push) / gap
    const push = { vx: dx * power, vy: dy * power + 3 * force, vz: dz * power }
    const damage = Math.round(force * (target === me ? ROCKET.ownDamage : ROCKET.damage))
    if (target === me) {
      knock(me, push)
      hurtSelf(me, damage, 'rocket', ctx)
    } else {
      hasHit = true
      ctx.command('hit', { by, victim: target.owner, weapon: 'rocket', damage, ...push })
    }
  }
  ctx.emit('blast', { x, y, z, hasHit })
  ctx.despawn(rocket)
}

/** A step may change its own player's soldier, so the page predicts this, and a dead soldier stops without a correction. */
function hurtSelf(me: Soldier, damage: number, weapon: 'rocket' | 'fall', ctx: Context): void {
  me.health = Math.max(0, me.health - damage)
  ctx.emit('hurt', { by: me.owner, victim: me.owner })
  if (me.health === 0) ctx.command('died', { seat: me.owner, weapon })
}

export function knock(soldier: Soldier, push: Readonly<Record<'vx' | 'vy' | 'vz', number>>): void {
  for (const axis of ['vx', 'vy', 'vz'] as const) soldier[axis] = clamp(soldier[axis] + push[axis], -40, 40)
}
