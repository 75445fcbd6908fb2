/** The traits with which a hero shoots: lag-compensated rays, and predicted darts. */
import {
  angle,
  box,
  box3,
  capsule,
  capsule3,
  circle,
  cos,
  entityRef,
  enumeration,
  fixed,
  int,
  parts,
  press,
  sin,
  sphere,
} from 'tickmesh'
import { flight } from './movement.ts'
import { oneOf, type Setting, type Trait } from './trait.ts'

const DRONES = 12
const exact = fixed(-256, 256, 1 / 1024)

/** Each hitbox is large, so that a good share of random shots hits. */
function hitboxOf({ random, is3d }: Setting, fields?: { x: 'chestX'; y: 'chestY' }) {
  const round = is3d ? sphere : circle
  const twoParts = parts({ head: round(1, { at: { x: 1 } }), body: round(1.5) }, fields)
  const others = is3d ? [box3(3, 12, 2, fields), capsule3(12, 2, fields)] : [box(3, 2, fields), capsule(4, 1, fields)]
  return oneOf(random, [round(2, fields), twoParts, ...others])
}

export function rays(setting: Setting): Trait {
  const { has, is3d, at } = setting
  const isNamed = has('named-hitbox')
  return {
    game: {
      input: { fire: press({ aim: angle(10) }) },
      events: { shot: { x: exact, y: exact, distance: exact, part: enumeration('whole', 'head', 'body') } },
      commands: { hit: { id: entityRef() } },
    },
    hero: {
      fields: {
        range: exact,
        viewTick: fixed(-1, 4096, 1 / 1024),
        near: int(0, 100),
        ...(isNamed && { chestX: exact, chestY: exact }),
      },
      hitbox: hitboxOf(setting, isNamed ? { x: 'chestX', y: 'chestY' } : undefined),
      step(hero, { fire }, ctx) {
        if (isNamed) Object.assign(hero, { chestX: hero.x + 0.25, chestY: hero.y - 0.5 })
        Object.assign(hero, { viewTick: 0, range: 0, near: 0 })
        if (!fire) return
        const seen = ctx.seenBy(hero)
        const hit = is3d ? seen.raycast3(hero, cos(fire.aim), 0, sin(fire.aim)) : seen.raycast(hero, fire.aim)
        hero.viewTick = seen.tick
        seen.within(hero.x, hero.y, 5, () => void hero.near++, is3d ? hero.z : undefined)
        if (hit === undefined) return
        hero.range = hit.distance
        ctx.emit('shot', { x: hit.x, y: hit.y, distance: hit.distance, part: hit.part ?? 'whole' })
        ctx.command('hit', { id: hit.id })
      },
    },
    entities: { drone: { ...flight(setting), hitbox: hitboxOf(setting) } },
    rules: {
      onCreate(room) {
        for (let n = 0; n < DRONES; n++)
          room.spawn('drone', { ...at(11 * cos(n / 2), 11 * sin(n / 2), has('platform') ? 3 : 1), vx: (n % 3) - 1 })
      },
      commands: { hit() {} },
    },
  }
}

export function darts(setting: Setting): Trait {
  const { fields, motion } = flight(setting)
  const lifeTicks = setting.random.int(10, 60)
  return {
    game: { input: { throw: press() } },
    hero: {
      step(hero, input, ctx) {
        if (input.throw) ctx.spawn('dart', { x: hero.x, y: hero.y, ...(setting.is3d && { z: hero.z }), vx: 9 })
      },
    },
    entities: {
      dart: {
        fields: { ...fields, age: int(0, 100) },
        motion,
        step(dart, _input, ctx) {
          ctx.move(dart)
          if (++dart.age > lifeTicks) ctx.despawn(dart)
        },
      },
    },
  }
}
