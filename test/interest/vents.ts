/** A game in which Ann follows a script within one step. Bob stands beside her, and Cy at the vent's exit. */
import { bool, defineGame, entityRef, fixed, int, press, type ShapeOf, watchable } from 'tickmesh'
import type { Interest, Rules } from 'tickmesh/server'

export const ENTRANCE = 100
export const EXIT = 900
const RADIUS = 200
const place = fixed(0, 1_000, 1)

export type Act = 'emit' | 'vent' | 'cloak' | 'decloak' | 'die' | 'command'

export function ventsOf(script: readonly Act[]) {
  return defineGame({
    id: 'vents',
    watch: watchable({ maxMsAgo: 1_000 }),
    input: { act: press() },
    events: { puff: { x: place, y: place }, named: { who: entityRef(), other: entityRef() } },
    commands: { puff: { who: entityRef() } },
    entities: {
      hero: {
        fields: { x: place, y: place, isCloaked: bool(), acts: int(0, 9) },
        step(hero, input, ctx) {
          if (!input.act && hero.acts === 0) return
          hero.acts = 0
          for (const act of script) {
            if (act === 'emit') ctx.emit('puff', { x: hero.x, y: hero.y })
            if (act === 'command') ctx.command('puff', { who: hero.id })
            if (act === 'cloak' || act === 'decloak') hero.isCloaked = act === 'cloak'
            if (act === 'die') ctx.despawn(hero)
            if (act !== 'vent') continue
            hero.x = EXIT
            hero.teleported()
          }
        },
      },
    },
  })
}

export type Vents = ShapeOf<ReturnType<typeof ventsOf>>

const visible: Interest<Vents>['visible'] = (_room, _viewer, hero) => !hero.isCloaked

/** Three ways to say the same. */
export const SIGHTS: Record<string, Interest<Vents>> = {
  around: { grid: { radius: RADIUS }, visible },
  center: {
    grid: { radius: RADIUS },
    center: (room, viewer) => viewer && room.world.hero.ownedBy(viewer.seat),
    visible,
  },
  visible: {
    visible(room, viewer, { x, y, isCloaked }) {
      const own = viewer && room.world.hero.ownedBy(viewer.seat)
      // Development refuses `Math.hypot` in a step, but this is none.
      return own !== undefined && !isCloaked && Math.hypot(x - own.x, y - own.y) <= RADIUS
    },
  },
}

export function ventRules(interest: Interest<Vents> | undefined, isCloaked = false): Rules<Vents> {
  return {
    ...(interest && { interest }),
    onJoin: (room, { seat }) =>
      void room.spawn('hero', { owner: seat, x: seat === 3 ? EXIT : ENTRANCE, isCloaked: isCloaked && seat === 1 }),
    commands: { puff: (room, { who }) => room.emit('named', { who }) },
  }
}
