/** A game with every part that a definition could have in 0.1.0. Stored files belong to it, so it must not change. */
import type { Rules } from '@tickmesh/server'
import {
  angle,
  axis,
  axis2,
  bool,
  button,
  circle,
  cos,
  defineGame,
  entityRef,
  enumeration,
  fixed,
  flags,
  float32,
  int,
  linear,
  ownerOnly,
  press,
  privateInput,
  type ShapeOf,
  serverOnly,
  sin,
  text,
} from '@tickmesh/shared'

const x = fixed(0, 800, 1 / 256)
const y = fixed(0, 600, 1 / 256)
const speed = fixed(-600, 600, 1 / 1024)

export const tanksWith = (prior: string) =>
  defineGame({
    prior,
    id: 'compat-tanks',
    tickRate: 60,
    snapshotRate: 20,
    maxPlayers: 4,
    inputDelayTicks: 1,
    predict: 'own',
    input: {
      move: axis2(),
      turn: axis(),
      aim: angle(12),
      gear: int(0, 3),
      guard: privateInput(button()),
      fire: press(),
      mark: press(),
    },
    events: {
      shot: { by: entityRef(), x, y, hit: bool() },
      fell: { target: entityRef(), how: enumeration('shot', 'mine') },
    },
    commands: {
      damage: { target: entityRef(), by: int(0, 4), amount: int(0, 100) },
    },
    messages: {
      toServer: { say: { line: text(40), number: int(0, 1000) } },
      toClient: { answer: { line: text(80), number: int(0, 1000) } },
    },
    attributes: {
      room: { rounds: 0, said: 0, last: '', tags: [] as string[] },
      player: { name: '', hits: 0 },
    },
    entities: {
      tank: {
        max: 4,
        fields: {
          x,
          y,
          vx: speed,
          vy: speed,
          aim: angle(12),
          hp: int(0, 100, { initial: 100 }),
          size: enumeration('light', 'heavy'),
          state: flags('guarding', 'marked'),
          target: entityRef(),
          heat: float32(),
          shells: ownerOnly(int(0, 50, { initial: 50 })),
          luck: serverOnly(int(0, 1000)),
        },
        hitbox: circle(20),
        motion(tank, held, dt) {
          tank.vx = held.move.x * 200
          tank.vy = held.move.y * 200
          tank.x += tank.vx * dt
          tank.y += tank.vy * dt
          tank.aim = held.aim
        },
        step(tank, input, ctx) {
          ctx.move(tank)
          tank.state.guarding = input.guard
          if (input.mark > 0) tank.state.marked = !tank.state.marked
          tank.heat = tank.heat * 0.5 + input.gear + input.turn
          if (!ctx.predicting) tank.luck = Math.floor(ctx.secretRandom() * 1000)
          if (input.fire === 0 || tank.shells === 0) return
          tank.shells -= 1
          const hit = ctx.seenBy(tank).raycast(tank, tank.aim, { maxDistance: 500, types: ['tank'] })
          ctx.emit('shot', { by: tank.id, x: hit?.x ?? tank.x, y: hit?.y ?? tank.y, hit: hit !== undefined })
          if (hit !== undefined) {
            tank.target = hit.id
            ctx.command('damage', { target: hit.id, by: tank.owner, amount: 10 + Math.floor(ctx.random() * 5) })
          }
          const { owner, aim } = tank
          ctx.spawn('shell', { x: tank.x, y: tank.y, vx: cos(aim) * 300, vy: sin(aim) * 300, life: 30, owner })
        },
      },
      shell: {
        max: 32,
        fields: { x, y, vx: speed, vy: speed, life: int(0, 60) },
        motion: linear(['x', 'vx'], ['y', 'vy']),
        step(shell, _input, ctx) {
          ctx.move(shell)
          shell.life -= 1
          if (shell.life <= 0) ctx.despawn(shell)
        },
      },
      mine: { max: 8, fields: { x, y, armed: bool(true) } },
    },
    /** Runs on the server only, as clients predict their own tanks alone. */
    step(world, ctx) {
      ctx.opaque.steps += 1
      for (const mine of world.mine) mine.armed = ctx.tick % 120 < 60
    },
    opaque: {
      create: () => ({ steps: 0 }),
      save: ({ steps }) => new TextEncoder().encode(String(steps)),
      load(state, bytes) {
        state.steps = Number(new TextDecoder().decode(bytes))
      },
    },
  })

export const tanks = tanksWith('')
export type Tanks = ShapeOf<typeof tanks>

export const tankRules: Rules<Tanks> = {
  onJoin: (room, { seat }) => void room.spawn('tank', { owner: seat, x: 100 * seat, y: 300 }),
  messages: { say: (room, _player, { line }) => room.setAttributes({ last: line }) },
  commands: { damage() {} },
  timers: { round: (room, { add }: { add: number }) => room.setAttributes({ rounds: room.attributes.rounds + add }) },
  effects: { score() {} },
}
