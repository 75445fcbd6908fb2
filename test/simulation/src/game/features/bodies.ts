/** A crate that presses throw into the air. Whatever happens meanwhile, it must come to rest on the floor. */
import type { MakeFeature } from '../feature.ts'

const PRESSES_PER_THROW = 16

export const bodies: MakeFeature = (stage) => ({
  rules: () => ({
    ...(stage.has('interest') && { interest: { always: ['crate'] } }),
    onCreate: (room) => void room.spawn('crate', { y: 0.6 }),
    commands: {
      pressed({ world, attributes }) {
        if (attributes.presses % PRESSES_PER_THROW !== 0) return
        for (const crate of world.crate) Object.assign(crate, { vx: crate.x > 0 ? -1 : 1, vy: 2 })
      },
    },
  }),
  whatIsWrong: () =>
    stage.running().flatMap(({ id, world, level }) => {
      const [y, floor] = [world.crate.at(0)?.y ?? Number.NaN, stage.has('levels') ? level.floor : 0]
      return Math.abs(y - 0.5 - floor) < 0.1 ? [] : `the crate of ${id} is at ${y}, but the floor at ${floor}`
    }),
})
