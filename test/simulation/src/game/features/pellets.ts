/**
 * Heroes eat pellets in their steps, which pages predict, and the rules replace each one. A pellet that is eaten twice, or
 * by an undone step, changes their number. A page must not draw a pellet that its hero has just eaten.
 */
import type { EntityId } from '@tickmesh/shared'
import { differs, type MakeFeature } from '../feature.ts'
import { PELLETS } from '../schema.ts'

const REACH = 40

export const pellets: MakeFeature = (stage) => {
  const counts = { predictedBites: 0 }
  return {
    steps: {
      hero: {
        step(hero, _input, ctx) {
          ctx.world.pellet.within(hero.x, hero.y, REACH, (pellet) => {
            ctx.despawn(pellet)
            ctx.emit('ate', { pellet: pellet.id })
            ctx.command('ate', { x: pellet.x, y: pellet.y })
          })
        },
      },
    },
    rules: () => ({
      ...(stage.has('interest') && { interest: { always: ['pellet'] } }),
      onCreate(room) {
        for (let n = room.world.pellet.count; n < PELLETS; n++)
          room.spawn('pellet', { x: 80 * (n % 8), y: 100 * Math.floor(n / 8) - 150 })
      },
      // The new pellet lies out of this hero's reach, so that a room can go idle.
      commands: { ate: (room, { x, y }) => void room.spawn('pellet', { x, y: y > 0 ? y - 190 : y + 170 }) },
    }),
    play(page) {
      if (page.isSpectator) return
      const { room } = page
      // Only a rollback may bring a pellet back.
      const rollbackMark = () => `${room.stats.serverTick} ${room.stats.resimulatedTicks}`
      const eaten = new Map<EntityId, string>()
      room.onEvent('ate', ({ pellet }, { predicted, own }) => {
        if (!predicted || !own) return
        counts.predictedBites++
        eaten.set(pellet, rollbackMark())
      })
      room.onFrame((view, { watching }) => {
        for (const [id, mark] of eaten)
          if (watching || mark !== rollbackMark()) eaten.delete(id)
          else if (view.pellet.get(id)) page.accuse('eaten pellet is drawn', `pellet ${id}`)
      })
    },
    checkWorld: ({ pellet }) => differs('the number of pellets', [...pellet].length, PELLETS),
    counts: () => counts,
  }
}
