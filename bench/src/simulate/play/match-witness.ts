/** Writes what happens to the rooms of the tally game into the records of their matches. */
import type { Beginning } from './match-versions.ts'
import type { Matches } from './matches.ts'
import type { KeptRoom, RoomWitness } from './play-ground.ts'
import { tallyText, tallyWorld } from './tally-game.ts'

export function matchWitness(matches: Matches): RoomWitness {
  return {
    opened: (room, epoch) => matches.opened(room.id, epoch, beginningOf(room)),
    restore({ epoch, replica, isMove }, restore) {
      const { tick, isUpgraded } = replica
      const converted = isUpgraded ? tallyText(tallyWorld(replica.match.sim.world)) : undefined
      const room = restore()
      const { id, match } = room
      matches.restored(id, epoch, match.game, tick, isUpgraded ? 'upgrade' : isMove ? 'move' : 'failover')
      const stillTicks = match.tick - tick
      if (stillTicks > 0) matches.of(id)?.record(epoch, { tick: match.tick, stillTicks })
      if (converted !== undefined) matches.of(id)?.versions.upgraded(beginningOf(room), converted)
      return room
    },
    returned: ({ id, match }, epoch) => matches.restored(id, epoch, match.game, match.tick, 'return'),
    recorded({ id, forRules }, epoch, record) {
      const match = matches.of(id)
      match?.record(epoch, record)
      for (const [seat, { stats }] of forRules.players) match?.refused(epoch, seat, stats.refusedPresses)
    },
    committed: (id, epoch, tick, hasStandby) => matches.of(id)?.committed(epoch, tick, hasStandby),
    ended: (id) => matches.ended(id, 'ended'),
    lost(id) {
      const epoch = matches.of(id)?.epoch
      if (epoch !== undefined) matches.lost(id, epoch)
    },
  }
}

function beginningOf({ match, backup }: KeptRoom): Beginning {
  const { tick, journal } = backup.keyframe()
  const head = { historyTicks: match.history.capacity, ...match.seeds }
  return { game: match.game, base: { tick, journal: journal.slice() }, head }
}
