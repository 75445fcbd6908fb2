/**
 * Timer fields. A press lights its hero's wick, whose end the step must see exactly once, also after a stall. The table's
 * wick starts again at each end, and must keep its end tick through idle periods, resumes and upgrades. Both look away for
 * some ticks, and must then see the end late.
 */
import { ranOut } from '@tickmesh/shared'
import type { MakeFeature } from '../feature.ts'
import { TICK_RATE } from '../schema.ts'

const HERO_SECONDS = 0.35
const TABLE_SECONDS = 8.5
const looksAway = (tick: number) => tick % 23 < 9

export const fuses: MakeFeature = (stage) => ({
  steps: {
    hero: {
      step(hero, { fire }, { tick }) {
        // A press may replace the hero by a copy, which has no unseen end.
        if (fire === 0 && looksAway(tick)) return
        const hasEnded = ranOut(hero, 'wick')
        if (hasEnded !== (hero.isLit && hero.wick === 0)) hero.wrongEnds++
        hero.isLit = fire > 0 || hero.wick > 0
        if (fire > 0 && hero.wick === 0) hero.wick = HERO_SECONDS
      },
    },
  },
  rules: () => ({
    onTick({ id, tick, world }) {
      for (const table of looksAway(tick) ? [] : world.table) {
        // This hook runs before the steps, so the world is that of the tick before.
        const isDue = table.wickEndTick <= tick - 1
        const isFirst = table.wickEndTick === 0
        if (!isFirst && ranOut(table, 'wick') !== isDue)
          stage.accuse('timer field in the wrong tick', `${id}: tick ${tick}, due after ${table.wickEndTick}`)
        if (!isDue) continue
        table.wick = TABLE_SECONDS
        table.wickEndTick = tick - 1 + TABLE_SECONDS * TICK_RATE
      }
      for (const { owner, wrongEnds } of world.hero)
        if (wrongEnds > 0) stage.accuse('timer field ran out twice or never', `${id}: seat ${owner}, tick ${tick}`)
    },
  }),
})
