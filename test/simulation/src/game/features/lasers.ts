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

/** A circle of this radius is a half-plane for the whole map. */
const FAR = 1e8

/** True if queries find the hero on both sides of the laser. Outside of it, only a path that was skipped can be. */
function hasPassed({ hero: heroes }: SimWorld, id: number, laser: number): boolean {
  let sides = 0
  for (const side of [-FAR, FAR])
    heroes.within(side - offsetOf(0, laser), 0, FAR + HALF_WIDTH, (hero) => void (hero.id === id && sides++))
  return sides === 2
}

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
        const laser = laserAt(hero.x)
        const burn = (which: number): void => {
          while (hero.burnTicks.length < LASERS) hero.burnTicks.push(0)
          hero.burnTicks.set(which - 1, tick)
        }
        for (const near of [nearestLaser(hero.x), hero.crossed])
          if (near > 0 && near !== laser && hasPassed(world as unknown as SimWorld, hero.id, near)) burn(near)
        // Only a change is noted, so that a room can go idle with a hero in a laser.
        if (hero.laser !== laser && hero.laser > 0) burn(hero.laser)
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
