/** What the standby protocol asks of this shard, as the owner of rooms and as the standby of others. */

import { describeThrown } from '@tickmesh/shared/internal'
import { memberOf } from '../../core/membership.ts'
import type { StoredRoomRecovery } from '../../journal/stored-room-recovery.ts'
import type { StandbyCallbacks } from '../standby/standby-api.ts'
import type { HostingOptions } from './api.ts'
import type { RunningRooms } from './running-rooms.ts'

export function standbyCallbacks(
  options: HostingOptions,
  running: Pick<RunningRooms, 'entries'>,
  recovery: Pick<StoredRoomRecovery, 'putReplica'>,
) {
  return {
    heldTo: (id, tick) => running.entries.get(id)?.stream.heldTo(tick),
    holdersChanged: (id, standbys) => {
      const membership = options.carries === true ? undefined : options.life()?.view
      const urls =
        membership === undefined ? [] : standbys.flatMap((shardId) => memberOf(membership, shardId)?.url ?? [])
      running.entries.get(id)?.stream.standbysChanged(standbys, urls)
    },
    mayRestChanged: (id, mayRest) => running.entries.get(id)?.stream.mayRestChanged(mayRest),
    mayCopy: () => options.headroom?.shortage('copy') === undefined,
    awaitsMemory: (id) => options.headroom?.memory?.isWaiting(id) === true,
    openReplica: (id, _epoch, keyframe) => {
      try {
        return options.host.openReplica(keyframe)
      } catch (error) {
        options.note(
          'cannot-stand-by',
          `this shard cannot keep a copy of the room "${id}". The room's owner chooses another standby if there is one. The cause: ${describeThrown(error)}`,
        )
        return undefined
      }
    },
    orphaned: (copy, replica) => recovery.putReplica(copy, replica),
  } satisfies StandbyCallbacks
}
