/**
 * The rules burn a hero that they see in a laser. Its step notes each laser that it crosses, also in late ticks, and the
 * rules must have burnt it there.
 */
import type { MakeFeature } from '../feature.ts'
import { LASER_GAP, LASERS, SIZE, TICK_RATE } from '../schema.ts'

/** The most that any build moves a hero in a tick. */
const STRIDE = 9
/** A crossing has a point within half a stride of the middle, and the rules see the hero within a stride of that. */
const HALF_WIDTH = Math.ceil(1.5 * STRIDE)
/** A guess may have shown the place at the start of the longest wait. */
const WAIT_TICKS = 3 * TICK_RATE

const nearestLaser = (x: number): number => 1 + Math.round((x + SIZE) / LASER_GAP)
const offsetOf = (x: number, laser: number): number => x + SIZE - (laser - 1) * LASER_GAP

export const lasers: MakeFeature = (stage) => ({
  steps: {
    hero: {
      step(hero, _input, { tick }) {
        const { x, steppedX } = hero
        const laser = nearestLaser(x)
        hero.steppedX = x
        if (Math.abs(x - steppedX) > STRIDE || offsetOf(x, laser) < 0 === offsetOf(steppedX, laser) < 0) return
        hero.crossed = laser
        hero.crossedTick = tick
      },
    },
  },
  rules: () => ({
    onTick({ id, tick, world }) {
      for (const hero of world.hero) {
        const nearest = nearestLaser(hero.x)
        const laser = Math.abs(offsetOf(hero.x, nearest)) <= HALF_WIDTH ? nearest : 0
        // Only a change is noted, so that a room can go idle with a hero in a laser.
        if (hero.laser !== laser && hero.laser > 0) {
          while (hero.burnTicks.length < LASERS) hero.burnTicks.push(0)
          hero.burnTicks.set(hero.laser - 1, tick)
        }
        hero.laser = laser
        const { crossed, crossedTick, owner } = hero
        // A culprit undoes this hook in some ticks, and it then misses a timely hero, too.
        if (crossed === 0 || crossed === laser || stage.has('culprits')) continue
        const burnTick = hero.burnTicks.at(crossed - 1) ?? 0
        if (burnTick === 0 || burnTick < crossedTick - WAIT_TICKS)
          stage.accuse('laser crossed unharmed', `${id}: seat ${owner}, laser ${crossed} in tick ${crossedTick}`)
      }
    },
  }),
})
