/** A game whose hero walks as fast as a function says, so that a test chooses what the step reads. */

import type { RulesRoomOf } from 'tickmesh'
import { bool, button, defineGame, entityRef, fixed, grid, int, ownerOnly, press, teamOnly } from 'tickmesh'
import type { Interest, Rules } from 'tickmesh/server'

const place = fixed(0, 5000, 1 / 16)
const speed = int(0, 500)

function define(
  speedOf: (hero: never, ctx: never, use: number, run: boolean) => number | undefined,
  predict: 'own' | 'all',
) {
  return defineGame({
    id: 'dungeon',
    predict,
    input: { use: press(), run: button() },
    grids: { mud: grid(500, 32, int(0, 500), { cellSize: 10 }) },
    entities: {
      hero: {
        max: 8,
        fields: { x: place, y: place, goal: entityRef(), mana: ownerOnly(speed), mood: teamOnly(speed) },
        step(hero, { use, run }, ctx) {
          hero.y = (hero.y + (speedOf(hero as never, ctx as never, use, run) ?? 0) * ctx.dt) % 90
        },
      },
      tile: { max: 32, fields: { x: place, y: place, speed, isCloaked: bool() } },
      pole: { max: 4, fields: { left: place, top: place, speed } },
      card: { max: 4, fields: { speed } },
      stage: { max: 1, fields: { speed } },
    },
  })
}

type Dungeon = NonNullable<ReturnType<typeof define>['shape']>
export type Room = RulesRoomOf<ReturnType<typeof define>>
type Hero = ReturnType<Room['world']['hero']['at']>
export type Speed = (
  hero: Hero,
  ctx: { readonly world: Room['world']; readonly predicting: boolean },
  use: number,
  run?: boolean,
) => number | undefined

export const NEAR = { grid: { around: ['hero'], radius: 300 } } as const

/** Tile n is at x = 100 n, and the hero of seat n at x = 1,000 n. */
export function dungeon(speedOf: Speed, interest: Interest<Dungeon> | null = NEAR, predict: 'own' | 'all' = 'own') {
  const rules: Rules<Dungeon> = {
    ...(interest && { interest }),
    onCreate(room) {
      for (let n = 0; n < 32; n++) room.spawn('tile', { x: 100 * n, speed: 10 + 10 * n, isCloaked: n === 10 })
      room.spawn('pole', { left: 1000, speed: 50 })
      room.spawn('card', { speed: 60 })
      room.spawn('stage', { speed: 70 })
      room.world.mud.fill(0, 0, 500, 32, 80)
    },
    onJoin(room, { seat }) {
      room.spawn('hero', { owner: seat, x: 1000 * seat, goal: room.world.tile.at(31).id, mana: 90, mood: 90 })
    },
  }
  return { game: define(speedOf, predict), rules }
}
