/**
 * The rules of each build take the matches of other builds, or refuse them. `Releases` replaces the builds.
 *
 * This must hold:
 *
 * - No room runs a tick on state that its version has not made or converted. No page sees the state of another version.
 * - An upgrade keeps the state. The final replay computes each tick with the steps of its version, and compares the
 *   state before and after each upgrade.
 * - A match is not lost while the shard that stopped it for an upgrade has a lease.
 * - A reloaded page gets its seat back as long as its match lives. Messages to it go on without a gap.
 * - No press or message is applied twice, and none that the room had confirmed is lost. A reloaded page cannot send the
 *   others again.
 * - Without faults, no press at all is lost by a reload, and matches leave a draining shard within 4 s if the new build
 *   takes all.
 * - Each release ends.
 */
import { buildOf, markOf } from '../builds.ts'
import type { MakeFeature } from '../feature.ts'
import { lowered } from './levels.ts'

export const versions: MakeFeature = (stage) => ({
  rules({ machine: { build } }) {
    const { takes } = buildOf(build)
    const mark = markOf(build)
    // Only with saved seats does a sleeping world have heroes. A build must not refuse it for good.
    const isChoosy = takes === 'some' && !stage.has('saved-seats')
    return {
      upgrade: takes !== 'none' && {
        ...(stage.has('levels') && { level: lowered }),
        entities: {
          hero(_old, { luck }) {
            if (isChoosy && luck % 4 === 1) throw new Error('this build takes no match with such luck')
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
  began({ id, match, seats }) {
    // A crash has undone an upgrade. A build that takes no match refuses the pages that have reloaded, and keeps no seat for them.
    const isUndone =
      (stage.matches.of(id)?.versions.undone ?? 0) > 0 && buildOf(match.game.build || undefined).takes === 'none'
    if (isUndone) for (const player of seats.players) stage.dismissed.add(player.id)
  },
  checkWorld: ({ table }, page) =>
    [...table].flatMap(({ mark }) =>
      page === undefined || (page.isSpectator && page.build.takes === 'none') || mark === markOf(page.game.build)
        ? []
        : `${page.game.build} plays in build ${mark}`,
    ),
})
