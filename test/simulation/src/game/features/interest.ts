/** Players see what is near, spectators see at any distance, and none sees a ghost. A page must have just the entities that it may see. */
import type { MakeFeature } from '../feature.ts'
import { teamOf } from '../schema.ts'

export const GRID = { around: ['hero'], radius: 250, leaveRadius: 300, limitsSpectators: false } as const

export const interest: MakeFeature = (stage) => ({
  rules: () => ({
    interest: {
      grid: GRID,
      always: ['table'],
      visible: (_room, _viewer, entity) => entity.type !== 'ghost' || entity.isOut,
    },
    onCreate: (room) => void room.spawn('ghost', { x: 200 }),
    commands: {
      pressed(room, { number }) {
        for (const ghost of room.world.ghost) ghost.mood = stage.twin.secret(number) ?? ghost.mood
      },
    },
  }),
  checkWorld: ({ ghost }, page) => (page !== undefined && ghost.count > 0 ? ['it sees the ghost'] : []),
  project(row, { room, isSpectator, index, build }, { hero }) {
    const own = hero.ownedBy(room.seat)
    if (row.type === 'ghost') row.shown = 'no'
    if (isSpectator || own === undefined) return
    if (row.type !== 'hero') return
    const sharesPlans = stage.has('secrets') && stage.has('teams') && build.hasPlans === true
    if (sharesPlans && teamOf(Number(row.index)) === teamOf(index)) return
    const distance = Math.hypot(Number(row.x) - own.x, Number(row.y) - own.y)
    if (distance >= GRID.radius) row.shown = distance > GRID.leaveRadius ? 'no' : 'either'
  },
})
