/** What a live migration asks of this shard: to stop a room that leaves, and to resume one that arrives. */

import { describeThrown } from '@tickmesh/shared/internal'
import type { RoomEpoch } from '../../core/membership.ts'
import { matchIdIn } from '../../journal/resume-journal.ts'
import { RoomReplica } from '../../room/backup/room-replica.ts'
import type { MigrationCallbacks, StoppedAt } from '../migration/migration-api.ts'
import type { HostingOptions } from './api.ts'
import { type RoomUpgrades, unpackUpgradeState } from './room-upgrades.ts'
import { NOT_OWNER, type RunningRooms } from './running-rooms.ts'

interface MigrationParts {
  readonly options: HostingOptions
  readonly running: Pick<RunningRooms, 'entries' | 'drain' | 'isClosing' | 'restore' | 'resumeStopped'>
  readonly upgrades: RoomUpgrades
}

export function migrationCallbacks(parts: MigrationParts) {
  const { options, running, upgrades } = parts
  const { host } = options
  const runsCalls = (id: string, nowMs: number) => host.roomNamed(id)?.parts.hooks.calls.isBusy(nowMs) === true
  return {
    awaitsRollback: (id) => host.roomNamed(id)?.lifecycle.isHeld === true,
    announce: (id, url) => {
      if (options.carries !== true) host.roomNamed(id)?.notifier.announceMove(url)
    },
    // Proxied players never connect to the target in advance. With 0 players, the migration does not wait for them.
    connected: (id) => {
      if (options.carries === true) return 0
      const players = host.roomNamed(id)?.seats.players ?? []
      return players.filter(({ connection }) => connection.isOpen).length
    },
    bestHaltMs: (id, nowMs = options.nowMs()) => host.roomNamed(id)?.lifecycle.bestStopMs(nowMs) ?? nowMs,
    runsCalls,
    awaitsCalls: (id, nowMs) => {
      // In a drain, the rooms with running functions share the time that is left. None gets over half, unless it is alone.
      const busy =
        running.drain !== undefined ? [...running.entries.keys()].filter((other) => runsCalls(other, nowMs)).length : 0
      const maxMs =
        ((running.drain?.untilMs ?? Number.POSITIVE_INFINITY) - nowMs) /
        Math.max(busy, Math.min(2, running.entries.size))
      return host.roomNamed(id)?.lifecycle.awaitsCalls(nowMs, maxMs) === true
    },
    halt: (id) => {
      const [room, hosted] = [host.roomNamed(id), running.entries.get(id)]
      if (room === undefined || hosted === undefined || hosted.stoppedAfter !== undefined) return undefined
      const stopped = room.lifecycle.stop()
      hosted.stoppedAfter = stopped.tick
      hosted.stream.journal?.handOff()
      return stopped
    },
    goOn: (id, epoch) => running.resumeStopped(id, epoch),
    calledOff: (id) => {
      const room = host.roomNamed(id)
      room?.notifier.announceMove('')
      room?.lifecycle.openInputs()
    },
    runsElsewhere: (id) => {
      if (options.carries === true) host.roomNamed(id)?.seats.redial(NOT_OWNER)
    },
    expect: (id, isExpected) => {
      const replica = isExpected ? options.life()?.standby.replicaOf(id) : undefined
      host.expectRoom(id, replica instanceof RoomReplica ? replica : undefined)
    },
    arrived: (id) => host.arrived(id),
    openAt: (id, epoch, stopped) => {
      // The stop has chosen the rooms that it stores, and would end this one.
      if (running.isClosing || options.headroom?.shortage('match') !== undefined) return false
      return stopped.isUpgrade === true
        ? resumeUpgraded(parts, id, epoch, stopped)
        : resumeMigrated(parts, id, epoch, stopped)
    },
    isWatched: () => host.formerFeeds?.areWatched === true,
    upgrades: () => upgrades,
  } satisfies Omit<MigrationCallbacks, 'handedOver' | 'close'>
}

function resumeMigrated(
  { options, running }: MigrationParts,
  id: string,
  epoch: RoomEpoch,
  stopped: StoppedAt,
): boolean {
  const { note, nowMs } = options
  const standby = options.life()?.standby
  const replica = standby?.replicaOf(id)
  if (standby === undefined || !(replica instanceof RoomReplica)) return false
  try {
    replica.replay(Number.POSITIVE_INFINITY)
  } catch (error) {
    note(
      'replay-failed',
      `cannot move the room "${id}" here, because this shard's copy cannot be restored. Its present owner continues it. The cause: ${describeThrown(error)}`,
    )
    return false
  }
  if (replica.tick !== stopped.tick || replica.hash() !== stopped.hash) {
    note(
      'room-not-moved',
      `cannot move the room "${id}" here: this shard's copy differs from the original in tick ${stopped.tick}. Its present owner continues it`,
    )
    return false
  }
  if (standby.takeOver(id, epoch, nowMs()) !== replica) return false
  // A match that is held for a crash would crash this shard, too, unless that has other code.
  const crash = options.keeping?.crashes?.crashOf(matchIdIn(id, replica))
  return running.restore(id, epoch, replica, { late: stopped.late, ...(crash?.kind === 'blamed' && { crash }) })
}

/** Resumes a room that a shard of another version has stopped. */
function resumeUpgraded(
  { options, running, upgrades }: MigrationParts,
  id: string,
  epoch: RoomEpoch,
  { tick, late: state, level }: StoppedAt,
): boolean {
  const { note, nowMs, store } = options
  const replica = upgrades.convert(state, level)
  if (typeof replica === 'string') {
    note(
      'room-not-upgraded',
      `the match in the room "${id}" stays on its version, because this one cannot take it: ${replica}`,
    )
    return false
  }
  if (replica.tick !== tick) return false
  options.life()?.standby.succeed(id, epoch, nowMs())
  // If this version fails, a rollback resumes the match from its state before the conversion.
  const keyframe = store && unpackUpgradeState(state, level)
  const inherits =
    keyframe !== undefined && store?.receive?.({ id, epoch, journal: { keyframe, records: [] } }) === true
  if (!running.restore(id, epoch, replica, { inherits })) {
    if (inherits) store.drop(id)
    return false
  }
  note('room-upgraded', `the match in the room "${id}" has moved on to this version after tick ${tick}`)
  return true
}
