/**
 * After a press, the ghost appears, wails, vanishes and wails again, all in one step. No snapshot ever has it. Exactly the
 * players near it get the first wail, and no one gets the second. With `culprits`, `hears` lets both through, but neither may
 * name the ghost.
 */
import { NO_ENTITY } from '@tickmesh/shared'
import type { MakeFeature } from '../feature.ts'
import { TICK_RATE } from '../schema.ts'
import { GRID } from './interest.ts'

export const hauntings: MakeFeature = (stage) => {
  const counts = { witnessedWails: 0, distantWails: 0 }
  return {
    steps: {
      ghost: {
        step(ghost, _input, ctx) {
          if (!ghost.haunts) return
          ghost.haunts = false
          let near = 0
          for (const { x, y, owner } of ctx.world.hero)
            if ((x - ghost.x) * (x - ghost.x) + (y - ghost.y) * (y - ghost.y) <= GRID.radius * GRID.radius)
              near |= 1 << owner
          ghost.isOut = true
          ctx.emit('wailed', { by: ghost.id, isOut: true })
          ghost.isOut = false
          ctx.emit('wailed', { by: ghost.id, isOut: false })
          ctx.command('haunted', { near })
        },
      },
    },
    rules: () => ({
      commands: {
        pressed(room) {
          for (const ghost of room.world.ghost) ghost.haunts = true
        },
        // This event has no place, so all get it, after the wails of its tick.
        haunted: (room, { near }) => room.emit('haunted', { near }),
      },
    }),
    play(page) {
      const { room } = page
      const wails = new Set<number>()
      /** After a gap, a client plays only some events, and ticks may repeat. */
      const gaps = () => room.stats.reconnects + room.stats.eventsStale + room.stats.eventTicksUntold
      let gapsBefore = 0
      /** A client plays each event when it shows its emitter, so a wail may follow its `haunted`. */
      const unjudged: { tick: number; isWitness: boolean }[] = []
      let gapTick = -1
      room.onEvent('wailed', ({ by, isOut }, { tick, watched }) => {
        if (stage.has('culprits') ? by !== NO_ENTITY : !isOut) page.accuse('hidden event', `a wail in tick ${tick}`)
        if (!watched) wails.add(tick)
      })
      room.onEvent('haunted', ({ near }, { tick, watched }) => {
        if (watched || stage.has('culprits')) return
        const isWitness = page.isSpectator || (near & (1 << room.seat)) !== 0
        counts[isWitness ? 'witnessedWails' : 'distantWails']++
        if (gaps() !== gapsBefore) {
          gapsBefore = gaps()
          gapTick = room.stats.serverTick
          unjudged.length = 0
          wails.clear()
        }
        if (tick > gapTick + TICK_RATE) unjudged.push({ tick, isWitness })
        while ((unjudged[0]?.tick ?? tick) < tick - TICK_RATE) {
          const old = unjudged.shift()
          if (old !== undefined && old.isWitness !== wails.has(old.tick))
            page.accuse(old.isWitness ? 'witness missed an event' : 'hidden event', `the wail of tick ${old.tick}`)
        }
      })
    },
    counts: () => counts,
  }
}
