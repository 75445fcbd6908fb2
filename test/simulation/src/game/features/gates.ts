/**
 * Each `say` opens or closes a gate, which the heroes and the table hold. A hero climbs while it is open. No step
 * without a press may find the gate as a later tick has left it, although a stalled player's messages
 * arrive with its late inputs.
 */
import type { MakeFeature } from '../feature.ts'

export const gates: MakeFeature = (stage) => ({
  steps: {
    hero: {
      step(hero, { fire }, { tick, world, predicting }) {
        // A late tick with a press and a command may read the present, if that moves nothing.
        if (predicting || fire > 0) return
        // A respawn in a late tick copies the present fields into a hero that has late ticks left.
        const holders = hero.gateHero === hero.id ? [hero, ...world.table] : [...world.table]
        if (holders.some(({ gateTick }) => gateTick > tick)) hero.earlyGates++
      },
    },
  },
  rules: () => ({
    onTick({ id, tick, world }) {
      for (const { owner, earlyGates } of world.hero)
        if (earlyGates > 0) stage.accuse('gate acted before its tick', `${id}: seat ${owner}, by tick ${tick}`)
    },
    messages: {
      say({ tick, world }) {
        const isGateOpen = world.table.at(0)?.isGateOpen === false
        for (const holder of [...world.hero, ...world.table]) Object.assign(holder, { isGateOpen, gateTick: tick })
        for (const hero of world.hero) hero.gateHero = hero.id
      },
    },
  }),
})
