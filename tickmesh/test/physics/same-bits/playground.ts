/** A game that uses all that bodies can do, in 2D or in 3D. Lengths are in metres, and y points up. */
import { bool, defineGame, entityRef, int, press, publicInput, stick } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'

export const PILE = 12
const COUNT = int(0, 10_000_000)

/** Lets the game use one set of calls. In 2D, they drop each z. */
function physicsIn(dimensions: 2 | 3, groundFriction: number) {
  const is3d = dimensions === 3
  const v = (x: number, y: number, z = 0) => (is3d ? { x, y, z } : { x, y })
  const box = (width: number, height: number, depth: number, at?) => ({
    kind: 'box',
    width,
    height,
    ...(is3d && { depth }),
    ...(at && { at }),
  })
  const ramp = is3d
    ? { kind: 'mesh', points: [v(-2, 0, -3), v(-5, 1, 0), v(-2, 0, 3)], triangles: [0, 1, 2] }
    : { kind: 'line', points: [v(-2, 0), v(-5, 1), v(-6, 0)] }
  const scenery = [
    { name: 'ground', shape: box(60, 2, 40, v(0, -1)), friction: groundFriction },
    { name: 'ramp', shape: ramp },
    ...[-16, 16].map((x) => ({ name: 'wall', shape: box(2, 30, 40, v(x, 15)) })),
  ]
  const physics = (is3d ? physics3d : physics2d)({ gravity: v(0, -10), scenery })
  const withZ = (call) => (entity, x: number, y: number, z: number, more?) =>
    is3d ? call(entity, x, y, z, more) : call(entity, x, y, more)
  return {
    ...physics,
    v,
    box,
    round: (radius: number) => ({ kind: is3d ? 'sphere' : 'circle', radius }),
    impulse: withZ(physics.impulse),
    force: withZ(physics.force),
    raycast: withZ(physics.raycast),
    torque: (entity, amount: number) =>
      is3d ? physics.torque(entity, 0, amount, amount) : physics.torque(entity, amount),
  }
}

/** Each joint has a field of its own, which is named like its kind. */
function jointsIn(dimensions: 2 | 3, v) {
  const atOther = (x: number) => v(x, -1)
  return [
    { kind: 'fixed', atOther: atOther(-2.5) },
    {
      kind: 'hinge',
      atOther: atOther(-1.5),
      at: v(0, 0.5),
      limits: [-1, 1],
      ...(dimensions === 3 && { axis: v(0, 0, 1) }),
    },
    { kind: 'slider', atOther: atOther(-0.5), axis: v(0, 1), limits: [-0.5, 0.5] },
    { kind: 'rope', atOther: atOther(0.5), length: 0.5 },
    { kind: 'spring', atOther: atOther(1.5), length: 0.3, stiffness: 60, damping: 4 },
    ...(dimensions === 3 ? [{ kind: 'ball', atOther: atOther(2.5), at: v(0, 0.5) }] : []),
  ].map((joint) => ({ ...joint, to: joint.kind }))
}

export function makePlayground(
  dimensions: 2 | 3,
  { crateMass = 4, groundFriction = 0.6, extend = (definition) => definition } = {},
) {
  const physics = physicsIn(dimensions, groundFriction)
  const { fields, body, box, round, v } = physics
  const joints = jointsIn(dimensions, v)
  const wedge = [v(-0.3, -0.2, -0.2), v(0.3, -0.2, -0.2), v(0, 0.3), v(0, -0.25, 0.3)]
  const age = (entity, _input, ctx) => {
    if (++entity.age > 90) ctx.despawn(entity)
  }
  const definition = extend({
    id: `playground${dimensions}`,
    tickRate: 60,
    snapshotRate: 20,
    maxPlayers: 4,
    input: { move: publicInput(stick()), jump: press(), shoot: press(), toss: press() },
    messages: { toServer: { shove: {} } },
    entities: {
      player: {
        max: 4,
        fields: { ...fields, hits: COUNT, jumps: COUNT, rises: bool() },
        body: body({
          shape: { kind: 'capsule', radius: 0.3, height: 1.4 },
          mass: 60,
          turns: false,
          drag: 1,
          ignoresWhile: { rises: ['lift'] },
        }),
        step(player, { move, jump, shoot, toss }, ctx) {
          // A weak pull to the middle keeps the players away from the pile, so that it can rest.
          if (move.x !== 0 || move.y !== 0)
            physics.force(player, 800 * move.x - 80 * player.x, 0, 600 * move.y - 200 * (player.z ?? 0))
          player.rises = player.vy > 1
          let stands = false
          if (jump > 0) physics.contacts(player, ({ normalY }) => (stands ||= normalY > 0.5))
          if (stands) {
            physics.impulse(player, 0, 300, 0)
            player.jumps++
          }
          if (toss > 0) ctx.spawn('ball', { ...v(player.x, player.y + 1, player.z), vx: 16 * ctx.random() - 8, vy: 3 })
          const hit = shoot > 0 && physics.raycast(player, 10 - player.x, 0.2, -(player.z ?? 0), { types: ['crate'] })
          if (!hit) return
          physics.impulse(ctx.world.crate.get(hit.id), 12, 4, 1, v(hit.x, hit.y, hit.z))
          player.hits++
        },
      },
      crate: { max: PILE, fields, body: body({ shape: box(0.8, 0.8, 0.8), mass: crateMass }) },
      ball: {
        max: 8,
        fields: { ...fields, age: COUNT },
        body: body({ shape: round(0.2), bounce: 0.5, ignores: ['player'] }),
        step: age,
        onContact(ball, { speed, normalX, normalY }, ctx) {
          if (speed < 2) return
          ctx.spawn('chip', {
            ...v(ball.x, ball.y + 0.3, ball.z),
            vx: 3 * normalX + ctx.random(),
            vy: 3 * normalY,
            age: 60,
          })
          ctx.despawn(ball)
        },
      },
      chip: {
        max: 8,
        fields: { ...fields, age: COUNT },
        body: body({ shape: { kind: 'hull', points: wedge }, mass: 0.2, group: 'litter', ignores: ['litter'] }),
        step(chip, input, ctx) {
          physics.torque(chip, 0.05)
          age(chip, input, ctx)
        },
      },
      lift: {
        max: 1,
        fields,
        body: body({ kind: 'kinematic', shape: box(2, 0.2, 4) }),
        step(lift, _input, { tick }) {
          lift.vy = [1, -1, 0, 0, 0, 0][Math.floor(tick / 60) % 6]
        },
      },
      beam: { max: 1, fields, body: body({ kind: 'fixed', shape: [box(6, 0.2, 0.2), box(0.2, 1, 0.2, v(0, 0.5))] }) },
      weight: {
        max: 6,
        fields: { ...fields, ...Object.fromEntries(joints.map(({ to }) => [to, entityRef()])) },
        body: body({ shape: box(0.3, 0.3, 0.3), drag: 4, spinDrag: 4, joints }),
      },
      zone: {
        max: 1,
        fields: { ...fields, touches: COUNT },
        body: body({ kind: 'fixed', sensor: true, shape: round(1), ignores: ['ground', 'ramp', 'lift'] }),
        onContact: (zone) => void zone.touches++,
      },
    },
  })
  return { game: defineGame(definition), physics, joints }
}

/** The rules push bodies from all places where they run. `pushes` counts that. */
export function playgroundRules({ physics, joints }: ReturnType<typeof makePlayground>) {
  const pushes = { message: 0, timer: 0, onTick: 0 }
  const push = (by: keyof typeof pushes, room, table, strength: number) => {
    const body = [...table][Math.floor(room.random() * table.count)]
    // There are no crates in the tick in which the pile is replaced.
    if (body === undefined) return
    physics.impulse(
      body,
      strength * (room.random() - 0.5),
      strength,
      strength / 4,
      physics.v(body.x + 0.1, body.y, body.z),
    )
    pushes[by]++
  }
  const buildPile = (room) => {
    for (let n = 0; n < PILE; n++) room.spawn('crate', { x: 9 + 0.81 * (n % 4), y: 0.41 + 0.81 * Math.floor(n / 4) })
  }
  const rules = {
    onCreate(room) {
      buildPile(room)
      room.spawn('lift', { x: 3, y: 0.1 })
      room.spawn('zone', { x: 0, y: 1 })
      const beam = room.spawn('beam', { x: -10, y: 4 }).id
      for (const { to, atOther } of joints) room.spawn('weight', { x: atOther.x - 10, y: 2.6, [to]: beam })
      room.scheduleEvery('swing', 7_000)
      room.scheduleEvery('rebuild', 61_000)
    },
    onJoin: (room, { seat }) => void room.spawn('player', { owner: seat, x: seat - 2, y: 1 }),
    onTick(room) {
      if (room.tick % 3_000 === 300) push('onTick', room, room.world.crate, 10)
      // A despawned entity keeps its row until the end of the tick, so the new pile comes one tick later.
      if (room.world.crate.count === 0) buildPile(room)
    },
    messages: { shove: (room) => push('message', room, room.world.player, 200) },
    timers: {
      swing: (room) => push('timer', room, room.world.weight, 3),
      rebuild(room) {
        for (const crate of [...room.world.crate]) room.despawn(crate)
      },
    },
  }
  return { rules, pushes }
}

/** A scripted player, which holds each direction for about a second. `random` gives numbers from 0 to 1. */
export function scriptedInput(random: () => number, shotsPerTick: number, pauses = () => false) {
  let move = { x: 0, y: 0 }
  const sometimes = (share: number) => (random() < share ? 1 : 0)
  return () => {
    if (pauses()) return { move: { x: 0, y: 0 }, jump: 0, toss: 0, shoot: 0 }
    if (sometimes(1 / 60)) move = { x: Math.floor(3 * random()) - 1, y: Math.floor(3 * random()) - 1 }
    return { move, jump: sometimes(1 / 200), toss: sometimes(1 / 200), shoot: sometimes(shotsPerTick) }
  }
}
