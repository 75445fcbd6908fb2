/** Reads the world of a copy that cannot resume, with as little of the game's code as possible. */
import {
  type CompiledGame,
  gameFromDescription,
  isSchemaOf,
  packedLevelOf,
  STREAM_INPUTS,
} from '@tickmesh/shared/internal'
import type { CopiedWorld, MatchCopy } from '../../features/saves/rows-of-copy.ts'
import { descriptionIn, forOtherVersions, type StandbyHead, unpackHead } from '../../room/backup/keyframe-header.ts'
import type { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { RoomReplica } from '../../room/backup/room-replica.ts'
import { variantOfCopy } from '../../room/backup/variant-of-copy.ts'
import type { Keyframe, TickRecord } from '../../room/match/standby-stream.ts'
import type { HostedGames } from '../hosted-games.ts'

export interface UnreadCopy {
  /** A journal, or a replica without waiting ticks. */
  readonly source: { readonly keyframe: Keyframe; readonly records: readonly TickRecord[] } | RoomReplica
  readonly stateTables: ReplicaStateTables
  /** How many crashes count against the match. */
  readonly strikes?: number | undefined
  /** True if another shard may resume the match from a copy of its own. */
  readonly mayResumeElsewhere?: boolean
}

/** Each crash takes something away: first the ticks, then the hooks, then the steps and `upgrade.back`, and at last the world. */
export const MAX_STRIKES = { replay: 2, read: 3 }
const NO_CLOCK = { nowMs: () => 0 }

export function headOfCopy(source: UnreadCopy['source']): StandbyHead | undefined {
  return source instanceof RoomReplica ? source.head : unpackHead(source.keyframe.about)
}

export function openCopy({ source, stateTables, strikes = 0 }: UnreadCopy, games: HostedGames): MatchCopy {
  const head = headOfCopy(source)
  const hosted = games.named(head?.game ?? '')
  const level = source instanceof RoomReplica ? packedLevelOf(source.match.sim.world)?.bytes : source.keyframe.level

  function readWorld(): CopiedWorld {
    if (strikes > MAX_STRIKES.read) throw new Error('reading its world has crashed the server')
    if (source instanceof RoomReplica) return worldOf(source)
    const replay = (game: CompiledGame) => {
      const replica = new RoomReplica(game, source.keyframe, NO_CLOCK)
      for (const record of source.records) {
        replica.append(record)
        replica.replay(Number.POSITIVE_INFINITY)
        if (replica.diverged !== undefined) break
      }
      return worldOf(replica)
    }
    try {
      // A description has no steps. It is enough for a keyframe, for records of states, and where steps change nothing.
      const from = descriptionIn(head)
      if (from === undefined) throw new Error('it has no description of its version')
      // No hash shows what the steps have done to `opaque`, which only a persistent world keeps.
      const keepsOpaque = from.hasOpaque && head?.saves?.world !== undefined
      if (keepsOpaque && source.records.some(({ journal }) => journal[0] === STREAM_INPUTS))
        throw new Error('only the steps of its version can compute its `opaque` state')
      return replay(gameFromDescription(from))
    } catch (error) {
      if (hosted === undefined || strikes > MAX_STRIKES.replay) throw error
      const variant = variantOfCopy(hosted.game, source.keyframe, source.records)
      if (variant === undefined) throw error
      return replay(variant)
    }
  }

  function worldOf({ head, game, match, diverged, isDamaged }: RoomReplica): CopiedWorld {
    if (isDamaged || diverged !== undefined) throw new Error(`its ticks from ${diverged} on cannot be computed again`)
    // A standby gets no description, because it runs the same version.
    const described = head.definition === undefined && hosted !== undefined && forOtherVersions(game, hosted.rules)
    const isOwn = hosted !== undefined && isSchemaOf(hosted.game, head.schema) && hosted.game.build === head.buildName
    const version = isOwn && strikes <= MAX_STRIKES.replay ? hosted : undefined
    return { head: { ...head, ...described }, match, version }
  }

  return { head, stateTables, level, readWorld }
}
