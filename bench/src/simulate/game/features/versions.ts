/** The rules of each build take the matches of other builds, or refuse them. `Releases` replaces the builds. */
import { buildOf, markOf } from '../builds.ts'
import type { MakeFeature } from '../feature.ts'
import { lowered } from './levels.ts'

export const versions: MakeFeature = (stage) => ({
  rules({ machine: { build } }) {
    const { takes } = buildOf(build)
    const mark = markOf(build)
    return {
      upgrade: takes !== 'none' && {
        ...(stage.has('levels') && { level: lowered }),
        entities: {
          // A sleeping world has no heroes, so no build refuses it for good.
          hero(_old, { luck }) {
            if (takes === 'some' && luck % 4 === 1) throw new Error('this build takes no match with such luck')
          },
          table(_old, table) {
            table.mark = mark
          },
        },
      },
      onRestore(room) {
        // A world also wakes under a build that has no `upgrade`.
        if (takes === 'none' && stage.matches.isWaking(room.id)) for (const table of room.world.table) table.mark = mark
      },
      onTick({ id, world }) {
        for (const table of world.table)
          if (table.mark !== mark)
            stage.accuse('room runs without being converted', `${id}: state of build ${table.mark} on ${build}`)
      },
    }
  },
  checkWorld: ({ table }, page) =>
    [...table].flatMap(({ mark }) =>
      page === undefined || (page.isSpectator && page.build.takes === 'none') || mark === markOf(page.game.build)
        ? []
        : `${page.game.build} plays in build ${mark}`,
    ),
})
