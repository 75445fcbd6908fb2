/**
 * Each press throws a dart, and looks at the darts as its player saw them. The result goes into the state, so standbys,
 * resumed rooms and replays must find the same.
 */
import type { MakeFeature } from '../feature.ts'
import { FUSE } from '../schema.ts'

const SPEED = 16

export const shots: MakeFeature = (stage) => ({
  steps: {
    hero: {
      step(hero, { fire }, ctx) {
        if (fire === 0) return
        for (const { x } of ctx.seenBy(hero).world.dart) hero.sighted = (hero.sighted + x) % 9_999
        if (ctx.canSpawn('dart')) ctx.spawn('dart')
      },
    },
    dart: {
      step(dart, { fire }, ctx) {
        // Without a press, a player's own dart counts as drawn at the end of the last tick.
        const seen = ctx.predicting || fire > 0 ? dart : ctx.seenBy(dart).world.dart.get(dart.id)
        if (seen?.x !== dart.x) stage.accuse('judged off its place', `a dart at ${dart.x} is judged at ${seen?.x}`)
        dart.x += SPEED
        if (dart.x >= SPEED * FUSE) ctx.despawn(dart)
      },
    },
  },
})
