/**
 * The rules burn a hero that they see in a laser. Its step notes each laser that it crosses, also in late ticks, and the
 * rules must have burnt it there.
 */
import type { MakeFeature } from '../feature.ts'
import { LASER_GAP, LASERS, SIZE, type SimWorld, TICK_RATE } from '../schema.ts'

/** The most that any build moves a hero in a tick. */
const STRIDE = 9
/** A crossing has a point within half a stride of the middle. So no timely hero could pass, and no stalled one may. */
const HALF_WIDTH = STRIDE / 2
/** A guess may have shown the place at the start of the longest wait. */
const WAIT_TICKS = 3 * TICK_RATE

const nearestLaser = (x: number): number => 1 + Math.round((x + SIZE) / LASER_GAP)
const offsetOf = (x: number, laser: number): number => x + SIZE - (laser - 1) * LASER_GAP
const laserAt = (x: number): number => (Math.abs(offsetOf(x, nearestLaser(x))) <= HALF_WIDTH ? nearestLaser(x) : 0)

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
    onTick({ tick, world }) {
      for (const hero of world.hero) {
        const laser = laserAt(hero.x)
        // Only a change is noted, so that a room can go idle with a hero in a laser.
        if (hero.laser === laser) continue
        if (hero.laser > 0) {
          while (hero.burnTicks.length < LASERS) hero.burnTicks.push(0)
          hero.burnTicks.set(hero.laser - 1, tick)
        }
        hero.laser = laser
      }
    },
  }),
  ticked({ id, forRules }) {
    // A culprit undoes `onTick` in some ticks, and it then misses a timely hero, too.
    if (stage.has('culprits')) return
    const world = forRules.world as unknown as SimWorld
    for (const { x, laser, burnTicks, crossed, crossedTick, owner } of world.hero) {
      // The rules see this position in the next tick.
      if (crossed === 0 || crossed === laser || crossed === laserAt(x)) continue
      const burnTick = burnTicks.at(crossed - 1) ?? 0
      if (burnTick === 0 || burnTick < crossedTick - WAIT_TICKS)
        stage.accuse('laser crossed unharmed', `${id}: seat ${owner}, laser ${crossed} in tick ${crossedTick}`)
    }
  },
})
