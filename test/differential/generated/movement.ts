/** The traits that move a hero without a body. */
import {
  clamp,
  fixed,
  groundedFlag,
  int,
  type LevelMesh,
  level,
  linear,
  platformRef,
  press,
  solidMesh,
  walk,
} from 'tickmesh'
import { oneOf, type Setting, type Trait } from './trait.ts'

const speed = fixed(-64, 64, 1 / 1024)

export function glides({ random, position }: Setting): Trait {
  const top = random.int(3, 9)
  return {
    hero: {
      fields: { ...position, vx: speed, vy: speed },
      motion(hero, _held, dt) {
        hero.x = clamp(hero.x + hero.vx * dt, -12, 12)
        hero.y = clamp(hero.y + hero.vy * dt, -12, 12)
      },
      step(hero, { move }, ctx) {
        hero.vx += (move.x * top - hero.vx) / 8
        hero.vy += (move.y * top - hero.vy) / 8
        ctx.move(hero)
      },
    },
  }
}

type Profile = readonly (readonly [x: number, y: number])[]

/** A strip along x, with these points as its profile. */
function strip(profile: Profile, halfWidth: number): LevelMesh {
  return {
    points: profile.flatMap(([x, y]) => [x, y, -halfWidth, x, y, halfWidth]),
    triangles: profile.slice(1).flatMap((_, at) => [0, 1, 3, 0, 3, 2].map((corner) => 2 * at + corner)),
  }
}

/** Heroes start above x = 0. */
function profileOf({ random, has }: Setting): Profile {
  const along = (count: number, point: (at: number) => Profile) =>
    Array.from({ length: count }, (_, at) => point(at)).flat()
  const rise = oneOf(random, [0.25, 0.5, 0.75])
  if (has('ramps')) return along(41, (at) => [[6 * (at - 20), (at % 2) * 6 * rise]])
  const heightOf = (step: number) => Math.abs(step - 200) * 0.4 * rise
  if (has('stairs')) return along(400, (at) => [at, at + 1].map((end) => [(end - 200) / 2, heightOf(at)]))
  const depth = has('gully') ? 2 + 4 * rise : 0
  return [-120, -1, 0, 1, 120].map((x) => [x, x === 0 ? -depth : 0])
}

function meshOf(setting: Setting): LevelMesh {
  const { random, has } = setting
  const deck = [-30, 30].map((x) => [x, 2] as const)
  const path = [0, 0, 0, 0, 3, random.int(9, 18), random.int(0, 3), 0, 6, 0, 0, 0]
  return { ...strip(profileOf(setting), 120), ...(has('platform') && { platforms: [{ ...strip(deck, 30), path }] }) }
}

export function walks(setting: Setting): Trait {
  const { random, position, has } = setting
  const [top, jumpSpeed] = [random.int(3, 8), random.int(4, 8)]
  const size = { radius: oneOf(random, [0.3, 0.4]), height: oneOf(random, [1.2, 1.8]) }
  const mesh = meshOf(setting)
  return {
    game: { up: 'y', level: level<LevelMesh>(), input: { jump: press() } },
    hero: {
      fields: {
        ...position,
        vx: speed,
        vy: speed,
        vz: speed,
        grounded: groundedFlag(),
        tick: int(0, 2 ** 31 - 1),
        ...(has('platform-ref') && { platform: platformRef() }),
      },
      motion(hero, { move }, dt, arena) {
        // On a platform, a slow walk leaves most of the movement to the platform.
        hero.vx = move.x * (has('platform') ? 1 : top)
        hero.vz = move.y * (has('platform') ? 1 : top)
        walk(hero, dt, solidMesh(arena), size)
      },
      step(hero, { jump }, ctx) {
        if (jump && hero.grounded) hero.vy = jumpSpeed
        hero.tick = ctx.tick
        ctx.move(hero)
      },
    },
    rules: { onCreate: (room) => room.setLevel(mesh) },
  }
}

/** How drones and darts fly. `linear` takes no `float32` positions. */
export function flight({ is3d }: Setting) {
  const place = fixed(-256, 256, 1 / 256)
  const fields = { x: place, y: place, ...(is3d && { z: place }), vx: speed, vy: speed }
  return { fields, motion: linear(['x', 'vx'], ['y', 'vy']) }
}
