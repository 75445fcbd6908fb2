/**
 * Generates a shooting range from a seed. Steps spawn, teleport, attach, throw and despawn entities by a schedule, so a
 * client can predict all that it simulates. Each entity has a constant velocity of its own.
 */
import {
  circle,
  defineGame,
  fixed,
  groundedFlag,
  int,
  linear,
  NO_ENTITY,
  parentRef,
  press,
  SeededRandom,
  serverOnly,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'

export const SHOOTER = 1
export const MODES = ['own', 'drones', 'lifts', 'all', 'near'] as const
export const INTERESTS = ['none', 'hitsHidden', 'hitsShown'] as const
export const TYPES = ['lift', 'hero', 'drone', 'item', 'ball'] as const

export interface Range {
  readonly seed: number
  readonly mode: (typeof MODES)[number]
  readonly interest: (typeof INTERESTS)[number]
  readonly hasParents: boolean
}

const physics = physics2d({ unitsPerMetre: 100 })
const number = fixed(-30_000, 30_000, 1 / 256)
const fields = { x: number, y: number, vx: number, vy: number }
const moving = { motion: linear(['x', 'vx'], ['y', 'vy']), hitbox: circle(2) }

export const isHidden = ({ interest }: Range, { type, owner, vy }) =>
  interest !== 'none' && type === 'drone' && owner !== SHOOTER && vy < -60

const tallyOf = (world) =>
  TYPES.flatMap((type) => [...(world[type] ?? [])]).reduce((sum, { x }) => sum + 256 * x, 0) & 0xffff

export function generateRange(range: Range, onShot) {
  const { seed, mode, interest, hasParents } = range
  const random = new SeededRandom(seed)
  const pick = <Value>(...values: Value[]) => values[Math.floor(random.next() * values.length)] as Value
  const [tickRate, snapshotRate] = pick([60, 20], [60, 30], [30, 15])
  const rolls = Array.from({ length: 251 }, () => random.next())
  const roll = (key: number, count: number) => Math.floor(rolls[key % rolls.length] * count)
  const velocity = (key: number) => ({
    vx: 60 * (2 + roll(key, 4)) * (roll(key + 1, 2) ? 1 : -1),
    vy: 60 * (roll(key + 2, 7) - 3),
  })
  const parent = hasParents && { on: parentRef() }
  /** Each entity has a new act every 1.5 s. Returns its number in the tick in which it begins. */
  const actOf = ({ id }, { tick }) => (tick + roll(id, tickRate)) / (1.5 * tickRate)

  function launch(from, ctx) {
    const key = ctx.tick + 7 * from.id
    if (key % (tickRate / 2 + 1) !== 0) return
    const life = 1 + roll(key + 3, 2 * tickRate)
    ctx.spawn('drone', { x: roll(key, 500), y: roll(key + 4, 500), ...velocity(key), life })
  }

  /** The rival stands on the shooter, is thrown, boards a lift and jumps off. The shooter only rides and jumps. */
  function ride(hero, act: number, { world }) {
    const isCarried = hero.owner !== SHOOTER && act % 4 === 1
    hero.stands = act % 2 === 1
    hero.on = (hero.stands && (isCarried ? world.hero.ownedBy(SHOOTER) : world.lift.at(roll(act, 2)))?.id) || NO_ENTITY
  }

  const type = { drones: 'drone', lifts: 'lift' }[mode]
  const game = defineGame({
    id: 'range',
    tickRate,
    snapshotRate,
    maxPlayers: 2,
    inputDelayTicks: pick(0, 0, 2),
    predict: type ? (entity, seat) => entity.owner === seat || entity.type === type : mode,
    input: { fire: press({ shot: int(0, 999) }) },
    entities: {
      lift: {
        ...moving,
        max: 2,
        fields,
        step(lift, _input, ctx) {
          ctx.move(lift)
          launch(lift, ctx)
        },
      },
      hero: {
        ...moving,
        max: 2,
        fields: { ...fields, ...parent, stands: groundedFlag(), tally: serverOnly(int(0, 0xffff)) },
        step(hero, { fire }, ctx) {
          ctx.move(hero)
          launch(hero, ctx)
          if (hasParents && Number.isInteger(actOf(hero, ctx))) ride(hero, actOf(hero, ctx), ctx)
          if (fire) onShot(fire.shot, ctx.seenBy(hero), ctx)
          // This puts the rewound world into the state, so that a replay must find exactly the same.
          if (!ctx.predicting && (fire || ctx.tick % 4 === 0)) hero.tally = tallyOf(ctx.seenBy(hero).world)
        },
      },
      drone: {
        ...moving,
        max: 32,
        fields: { ...fields, life: int(0, 255) },
        step(drone, _input, ctx) {
          ctx.move(drone)
          if (--drone.life === 0) ctx.despawn(drone)
          else if (drone.life === tickRate && drone.vy > 0 && mode === 'own') drone.owner = 0
          else if (drone.life === 20 && drone.vy <= 0) {
            drone.x += 300
            drone.teleported()
          }
        },
      },
      item: {
        ...moving,
        max: 2,
        fields: { ...fields, ...parent },
        step(item, _input, ctx) {
          ctx.move(item)
          const act = actOf(item, ctx)
          if (!hasParents || !Number.isInteger(act)) return
          item.on = (act % 2 === 1 && ctx.world.hero.ownedBy(1 + (item.id % 2))?.id) || NO_ENTITY
        },
      },
      ...(mode === 'near' && {
        ball: { max: 3, fields: physics.fields, body: physics.body({ shape: { kind: 'circle', radius: 10 } }) },
      }),
    },
  })
  const rules = {
    onCreate(room) {
      for (const [n, name] of ['lift', 'lift', 'item', 'item'].entries()) room.spawn(name, velocity(10 * n))
    },
    onJoin(room, { seat: owner }) {
      room.spawn('hero', { owner, stands: true, ...velocity(100 * owner) })
      if (mode === 'near') room.spawn('ball', { owner, y: 5000 * owner, vx: 120 })
    },
    ...(interest !== 'none' && {
      interest: {
        visible: (_room, _viewer, entity) => !isHidden(range, entity),
        hitsHidden: interest === 'hitsHidden',
      },
    }),
  }
  return { game, rules, player: { path: { rttMs: pick(20, 100, 160) }, displayHz: pick(50, 60, 144) } }
}
