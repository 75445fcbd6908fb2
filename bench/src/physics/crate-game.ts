/** The game of the physics bench, in 2D or 3D: piles of crates, players who walk, and rockets. */
import { angle, axis2, button, defineGame, defineRules, press } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'

/**
 * - `rest`: nothing disturbs the piles.
 * - `play`: each second, a rocket hits one of them.
 * - `storm`: all crates are thrown up all the time, so none ever rests.
 */
export type Weather = 'rest' | 'play' | 'storm'

export interface Layout {
  readonly dimensions: 2 | 3
  readonly piles: number
  /** Crates in a pile, along x, y and z. */
  readonly pile: readonly [number, number, number]
  readonly weather: Weather
}

/** The players walk this far from the middle, away from the piles. */
const ASIDE = 60
const GAP = 1.02
const ROCKET = { radius: 0.3, mass: 200, speed: 30, ticks: 50 }
export const CRATE_MASS = 20

const pileX = ({ piles, pile }: Layout, number: number) => (number - piles / 2) * (pile[0] + 5)

export function cratePlaces(layout: Layout): { x: number; y: number; z: number }[] {
  const [wide, high, deep] = layout.pile
  return Array.from({ length: layout.piles * wide * high * deep }, (_, crate) => ({
    x: pileX(layout, Math.floor(crate / (wide * high * deep))) + (crate % wide) * GAP,
    y: 0.5 + (Math.floor(crate / wide) % high),
    z: (Math.floor(crate / (wide * high)) % deep) * GAP,
  }))
}

/** The game names only fields that 2D and 3D share, so it is written once, with the types of 2D. */
function bodiesIn3d() {
  const shape = { kind: 'box', width: 1000, height: 2, depth: 1000, at: { x: 0, y: -1, z: 0 } } as const
  const { fields, body, isResting } = physics3d({ scenery: [{ shape }] })
  return {
    fields,
    isResting,
    crate: body({ shape: { kind: 'box', width: 1, height: 1, depth: 1 }, mass: CRATE_MASS }),
    rocket: body({ shape: { kind: 'sphere', radius: ROCKET.radius }, mass: ROCKET.mass }),
    player: body({ shape: { kind: 'capsule', radius: 0.4, height: 1.8 }, mass: 80, turns: false }),
  } as unknown as ReturnType<typeof bodiesIn2d>
}

function bodiesIn2d() {
  const shape = { kind: 'box', width: 1000, height: 2, at: { x: 0, y: -1 } } as const
  const { fields, body, isResting } = physics2d({ gravity: { x: 0, y: -9.81 }, scenery: [{ shape }] })
  return {
    fields,
    isResting: isResting as (crate: object) => boolean,
    crate: body({ shape: { kind: 'box', width: 1, height: 1 }, mass: CRATE_MASS }),
    rocket: body({ shape: { kind: 'circle', radius: ROCKET.radius }, mass: ROCKET.mass }),
    player: body({ shape: { kind: 'capsule', radius: 0.4, height: 1.8 }, mass: 80, turns: false }),
  }
}

export function crateGame(layout: Layout) {
  const { fields, isResting, ...bodies } = layout.dimensions === 2 ? bodiesIn2d() : bodiesIn3d()
  const places = cratePlaces(layout)
  const depth = (z: number) => (layout.dimensions === 3 ? { z } : {})
  const rocketAt = (pile: number) => ({
    x: pileX(layout, pile) - 3,
    y: 1.7,
    vx: ROCKET.speed,
    ...depth((layout.pile[2] - 1) / 2 + 0.2),
  })
  const game = defineGame({
    id: 'crate-bench',
    maxPlayers: 4,
    input: { move: axis2(), aim: angle(12), run: button(), fire: press() },
    entities: {
      player: {
        max: 4,
        fields,
        body: bodies.player,
        step(player, { move }) {
          player.vx = 3 * move.x
        },
      },
      crate: { max: places.length, fields, body: bodies.crate },
      rocket: { max: 2, fields, body: bodies.rocket },
    },
    step({ crate: crates, rocket: rockets }, ctx) {
      if (ctx.tick % 60 === ROCKET.ticks) for (const rocket of rockets) ctx.despawn(rocket)
      if (layout.weather === 'play' && ctx.tick % 60 === 0)
        ctx.spawn('rocket', rocketAt(((3 * ctx.tick) / 60) % layout.piles))
      if (layout.weather !== 'storm') return
      for (let index = ctx.tick % 30; index < crates.count; index += 30) crates.at(index).vy = 1 + ctx.random()
    },
  })
  const rules = defineRules(game, {
    onCreate(room) {
      for (const { x, y, z } of places) room.spawn('crate', { x, y, ...depth(z) })
    },
    onJoin: (room, { seat }) => void room.spawn('player', { owner: seat, x: -ASIDE - 20 * seat, y: 0.9 }),
  })
  return { game, rules, rocketAt, isResting }
}
