/** Writes what happens to the played rooms into the records of their matches. */
import { scoresOf } from '../game/features/effects.ts'
import { rowsOf, textOf, worldOf } from '../game/world-rows.ts'
import { replacing } from '../seeded-bug.ts'
import { matchKey } from './excuses.ts'
import type { KeptRoom, RoomWitness } from './gameplay-api.ts'
import type { Beginning } from './match-versions.ts'
import type { RunFeatureContext } from './run-feature-context.ts'

/** For a record that began after an idle period: the tick of the copy from which it began. */
const idleCopyTicks = new WeakMap<Beginning, number>()

export function matchWitness({ matches, features, failures }: RunFeatureContext): RoomWitness {
  const { excuses, keepsMatches } = matches
  const newest = new Map<string, KeptRoom>()
  const began = (room: KeptRoom): void => {
    newest.set(room.id, room)
    // The steps and commands of a tick are over when it is stored.
    replacing(room.match, 'store', (real) => () => {
      failures.inStep = undefined
      real.call(room.match)
    })()
    for (const feature of features) feature.began?.(room)
  }
  function noteSetBack({ id, match, saves }: KeptRoom): void {
    matches.runsSetBack.add(saves?.run.id ?? '')
    if (!keepsMatches) excuses.add(matchKey(id, match.seeds.publicSeed), 'no current copy')
  }
  return {
    opened(room, epoch) {
      matches.opened(room.id, epoch, beginningOf(room))
      began(room)
    },
    restore({ epoch, replica, how: said }, restore) {
      const { tick, isUpgraded } = replica
      const converted = isUpgraded ? textOf(rowsOf(worldOf(replica.match.sim.world))) : undefined
      const room = restore()
      const { id, match, closePolicy } = room
      const key = matchKey(id, match.seeds.publicSeed)
      const how = said === 'failover' && excuses.for(key, 'ticks') === 'power cut' ? 'restart' : said
      const way = isUpgraded && how !== 'restart' ? 'upgrade' : how
      const [setBacks, effects] = [matches.setBacks, matches.withKey(key)?.effects]
      // Like any reader of records, the witness begins with a keyframe. Until one is taken, records are empty.
      const beginning = beginningOf(room)
      const isBeyondRecord = matches.isBeyondRecord(id, match.seeds.publicSeed, tick, way, closePolicy.haveHooksRun)
      // Until an upgraded room has ticked, its journal is that of the build before.
      const { first, newestTick, continued } = matches.of(id) ?? {}
      const undoesUpgrade = tick === newestTick && tick === first?.base.tick && match.game.build !== first.game.build
      // A record that began with a restart lacks that build, so it cannot follow a rollback by a deploy either.
      const lacksBuild = undoesUpgrade && !isUpgraded && how === 'deploy' && (continued?.restart ?? 0) > 0
      // That record has only skipped the copy's idle ticks, which change nothing.
      const isSameCopy = newestTick === first?.base.tick && tick === idleCopyTicks.get(first ?? beginning)
      // After a crash, another version computes the last ticks of a journal with its own steps.
      if (((isUpgraded || undoesUpgrade) && how === 'restart') || lacksBuild || isBeyondRecord || isSameCopy) {
        if (tick < match.tick) idleCopyTicks.set(beginning, tick)
        matches.beginAnew(id, epoch, beginning, way)
      } else {
        matches.restored(id, epoch, isUpgraded ? undefined : match.game, tick, way, match.tick)
        // The heroes of an ended match are saved, so their entities may lose what the new build cannot hold.
        if (isUpgraded)
          matches.of(id)?.versions.upgraded(beginning, room.closePolicy.haveHooksRun ? undefined : converted, tick)
      }
      if (matches.setBacks > setBacks) noteSetBack(room)
      const record = matches.of(id)
      if (excuses.for(key, 'ticks') !== undefined) record?.effects.undoAfter(tick)
      else if (record !== undefined && effects !== undefined && tick > 0) record.effects = effects
      record?.effects.resumedAfter(tick)
      if (room.closePolicy.haveHooksRun || record?.versions.ticksWithJoins.has(tick))
        record?.versions.vacated.set(tick, beginning.base.journal)
      began(room)
      return room
    },
    returned(room, epoch) {
      const [{ id, match, saves }, { setBacks }] = [room, matches]
      // A woken world is at its saved tick, but its record stays at 0 until it has completed a tick.
      const isWaking = saves?.run.world !== undefined && matches.isWaking(id)
      const vacated = matches.of(id)?.versions.vacated.get(match.tick)
      matches.restored(id, epoch, match.game, isWaking ? 0 : match.tick, 'return')
      // The room may have resumed at this very tick, before it was stopped.
      if (vacated !== undefined) matches.of(id)?.versions.vacated.set(match.tick, vacated)
      // The target of a migration may have run the room without a standby, before it was cut off.
      if (matches.setBacks > setBacks) noteSetBack(room)
    },
    rewound(room) {
      failures.counts.rewinds++
      const { tick, journal } = beginningOf(room).base
      const versions = matches.of(room.id)?.versions
      matches.rewound(room.id, tick)
      if (versions?.ticksWithJoins.has(tick)) versions.vacated.set(tick, journal)
      began(room)
    },
    recorded(room, epoch, record) {
      const { id, forRules } = room
      const match = matches.of(id)
      const hasWoken = match?.newestTick === 0 && record.tick > 1 && record.stillTicks === undefined
      if (hasWoken) matches.beginAnew(id, epoch, beginningOf(room), 'wake')
      else match?.record(epoch, record)
      matches.of(id)?.versions.ticked(room.match.game, levelOf(room.match))
      if (forRules.joining.length > 0) matches.of(id)?.versions.ticksWithJoins.add(record.tick)
      for (const { id: player, stats } of forRules.players.values())
        match?.refused.note(epoch, player, stats.refusedPresses)
      for (const feature of features) feature.ticked?.(room)
    },
    committed: (id, epoch, tick, hasStandby) => matches.of(id)?.committed(epoch, tick, hasStandby),
    ended(id) {
      const isUnfinished = (newest.get(id)?.parts.effects.size ?? 0) > 0
      if (isUnfinished && !keepsMatches) excuses.add(matches.of(id)?.key ?? '', 'room id reused')
      matches.ended(id, 'ended')
    },
    lost(id) {
      const epoch = matches.of(id)?.epoch
      if (epoch !== undefined) matches.lost(id, epoch)
    },
  }
}

const levelOf = ({ sim }: KeptRoom['match']) => sim.world.level as object | undefined

function beginningOf({ match, backup, forRules }: KeptRoom): Beginning {
  // `recorded` is called as the last act of a tick, when the state is complete.
  const { inTick } = match
  match.inTick = false
  const { tick, journal } = backup.keyframe()
  match.inTick = inTick
  return {
    game: match.game,
    base: { tick, journal: journal.slice() },
    head: { historyTicks: match.history.capacity, ...match.seeds },
    effects: scoresOf(Number(forRules.attributes.presses)),
    level: levelOf(match),
  }
}
