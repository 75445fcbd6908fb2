/**
 * Heroes die and respawn, in steps and in rules, and the other features' counts stay right. With saves, a hero borrows a
 * coin before it dies, and the new entity pays it back. `belongings` finds a write that does not count once.
 */
import type { StepContext, ViewOf } from '@tickmesh/shared'
import type { MakeFeature } from '../feature.ts'
import type { Sim } from '../schema.ts'

export const deaths: MakeFeature = (stage) => {
  function respawn(hero: ViewOf<Sim, 'hero'>, by: Pick<StepContext<Sim>, 'spawn' | 'despawn'>): void {
    const { gold: _gold, charm: _charm, ...unsaved } = hero
    const diesFirst = hero.luck % 2 === 0
    if (stage.has('saves')) hero.gold += 1
    if (diesFirst) by.despawn(hero)
    const next = by.spawn('hero', unsaved)
    if (!diesFirst) by.despawn(hero)
    // On a page, the new entity lacks the saved values.
    if (stage.has('saves') && next.gold > 0) next.gold -= 1
  }
  return {
    steps: {
      hero: {
        step(hero, { fire }, ctx) {
          if (fire > 0 && hero.fires % 4 === 1) respawn(hero, ctx)
        },
      },
    },
    rules: () => ({
      commands: {
        pressed(room, { by, number }) {
          const hero = room.world.hero.ownedBy(by)
          if (number % 3 === 2 && hero?.fires === number) respawn(hero, room)
        },
      },
    }),
  }
}
