/** Writes what happens to the played rooms into the records of their matches. */
import { scoresOf } from '../game/features/effects.ts'
import { rowsOf, textOf, worldOf } from '../game/world-rows.ts'
import type { KeptRoom, RoomWitness } from './gameplay-api.ts'
import type { Beginning } from './match-versions.ts'
import type { Matches } from './matches.ts'

export function matchWitness(matches: Matches, ticked: (room: KeptRoom) => void): RoomWitness {
  return {
    opened: (room, epoch) => matches.opened(room.id, epoch, beginningOf(room)),
    restore({ epoch, replica, how }, restore) {
      const { tick, isUpgraded } = replica
      const converted = isUpgraded ? textOf(rowsOf(worldOf(replica.match.sim.world))) : undefined
      const room = restore()
      const { id, match, saves } = room
      const way = isUpgraded && how !== 'restart' ? 'upgrade' : how
      const setBacks = matches.setBacks
      // Like any reader of records, the witness begins with a keyframe. Until one is taken, records are empty.
      const beginning = beginningOf(room)
      // After a crash, another version computes the last ticks of a journal with its own steps.
      if ((isUpgraded && how === 'restart') || matches.isBeyondRecord(id, match.seeds.publicSeed, tick, way)) {
        matches.beginAnew(id, epoch, beginning, way)
      } else {
        matches.restored(id, epoch, isUpgraded ? undefined : match.game, tick, way)
        const stillTicks = match.tick - tick
        if (stillTicks > 0) matches.of(id)?.record(epoch, { tick: match.tick, stillTicks })
        if (converted !== undefined) matches.of(id)?.versions.upgraded(beginning, converted)
      }
      if (matches.setBacks > setBacks) matches.runsSetBack.add(saves?.run.id ?? '')
      return room
    },
    returned: ({ id, match }, epoch) => matches.restored(id, epoch, match.game, match.tick, 'return'),
    recorded(room, epoch, record) {
      const { id, forRules } = room
      const match = matches.of(id)
      const hasWoken = match?.newestTick === 0 && record.tick > 1 && record.stillTicks === undefined
      if (hasWoken) matches.beginAnew(id, epoch, beginningOf(room), 'wake')
      else match?.record(epoch, record)
      matches.of(id)?.versions.ticked(room.match.game, levelOf(room.match))
      for (const { id: player, stats } of forRules.players.values()) match?.refused(epoch, player, stats.refusedPresses)
      ticked(room)
    },
    committed: (id, epoch, tick, hasStandby) => matches.of(id)?.committed(epoch, tick, hasStandby),
    ended: (id) => matches.ended(id, 'ended'),
    lost(id) {
      const epoch = matches.of(id)?.epoch
      if (epoch !== undefined) matches.lost(id, epoch)
    },
  }
}

const levelOf = ({ sim }: KeptRoom['match']) => sim.world.level as object | undefined

function beginningOf({ match, backup, forRules }: KeptRoom): Beginning {
  const { tick, journal } = backup.keyframe()
  return {
    game: match.game,
    base: { tick, journal: journal.slice() },
    head: { historyTicks: match.history.capacity, ...match.seeds },
    effects: scoresOf(Number(forRules.attributes.presses)),
    level: levelOf(match),
  }
}
