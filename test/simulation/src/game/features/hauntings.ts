/**
 * After a press, the ghost appears, wails, vanishes and wails again, all in one step. No snapshot ever has it. Exactly the
 * players near it get the first wail, and no one gets the second. With `culprits`, `hears` lets both through, but neither may
 * name the ghost.
 */
import { NO_ENTITY } from '@tickmesh/shared'
import type { MakeFeature } from '../feature.ts'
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
      let wailTick = -1
      room.onEvent('wailed', ({ by, isOut }, { tick, watched }) => {
        if (stage.has('culprits') ? by !== NO_ENTITY : !isOut) page.accuse('hidden event', `a wail in tick ${tick}`)
        if (!watched) wailTick = tick
      })
      room.onEvent('haunted', ({ near }, { tick, watched }) => {
        if (watched || stage.has('culprits')) return
        const isWitness = page.isSpectator || (near & (1 << room.seat)) !== 0
        counts[isWitness ? 'witnessedWails' : 'distantWails']++
        if (isWitness !== (wailTick === tick))
          page.accuse(isWitness ? 'witness missed an event' : 'hidden event', `the wail of tick ${tick}`)
      })
    },
    counts: () => counts,
  }
}
