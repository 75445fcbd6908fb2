/** Players write `ownerOnly` and `teamOnly` fields. Other pages must still read the first values. */
import type { ClientSession } from '../../play/client-session.ts'
import type { MakeFeature } from '../feature.ts'
import { teamOf } from '../schema.ts'
import { indexOf } from './core.ts'
import { isRanked } from './ranked.ts'

const WHISPER_MS = { usual: 1_500, calm: 6_000 }
const FIRST = 1

export const secrets: MakeFeature = (stage) => {
  const hiddenFrom = ({ room, index, isSpectator }: ClientSession, hero: { owner: number; index?: unknown }) => {
    if (hero.owner === room.seat) return []
    const isMate = stage.has('teams') && !isSpectator && teamOf(Number(hero.index)) === teamOf(index)
    // A ranked room has teams, also if its rules deal out none.
    const isRankedMate = isRanked(room.id) && !isSpectator && teamOf(Number(hero.index)) === teamOf(index)
    return isMate || isRankedMate ? (['secret'] as const) : (['secret', 'plan'] as const)
  }
  return {
    rules: () => ({
      onJoin(room, { seat }) {
        for (const hero of room.world.hero) if (hero.owner === seat) hero.secret = FIRST
      },
      messages: {
        whisper(room, player, { number }) {
          const hero = room.world.hero.ownedBy(player.seat)
          const secret = stage.twin.secret(number, indexOf(player))
          if (hero === undefined || secret === undefined) return
          hero.secret = secret
          if (hero.plan !== undefined) hero.plan = secret
        },
      },
    }),
    play(page) {
      let number = 0
      if (page.isSpectator) return
      page.every(WHISPER_MS[stage.has('rest') ? 'calm' : 'usual'], () =>
        page.room.send('whisper', { number: ++number }),
      )
    },
    checkWorld: ({ hero }, page) =>
      [...hero].flatMap((one) => {
        if (page === undefined) return []
        if (one.owner === page.room.seat && one.secret < FIRST) return 'it lacks its own secret'
        return hiddenFrom(page, one).flatMap((name) => (one[name] > 0 ? `it has the ${name} of seat ${one.owner}` : []))
      }),
    project(row, page) {
      if (row.type === 'hero') for (const name of hiddenFrom(page, row)) if (name in row) row[name] = 0
    },
  }
}
