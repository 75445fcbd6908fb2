/** Turns a stored journal into the copy from which its room resumes. A single server and a shard do this alike. */

import type { IncrementalWork } from '@tickmesh/shared/internal'
import { isRefused } from '../host/recovery/recovery-machine.ts'
import type { Crash } from '../host/recovery/recovery-states.ts'
import type { RoomRecovery } from '../host/recovery/room-recovery.ts'
import type { Log } from '../log/log-line.ts'
import { unpackHead } from '../room/backup/keyframe-header.ts'
import { ReplicaStateTables } from '../room/backup/replica-state-tables.ts'
import { unpackNotes } from '../room/backup/state-change-codec.ts'
import type { Upgraded, Upgrader } from '../room/backup/upgrade-room.ts'
import type { Keyframe } from '../room/match/standby-stream.ts'
import { matchIdOf } from '../room/state/match-id.ts'
import type { Store } from '../store/store-api.ts'
import type { StoredJournal } from './journal-store.ts'

/** Finds the match that crashes a process again and again. */
export interface CrashMonitor {
  /** Call this before a room opens. */
  start(): void
  /** Call this before a room resumes. `hasCrashed`: its last shard has died. */
  resumes(hasCrashed?: boolean): void
  /** What the last process has noted against this match. */
  crashOf(matchId: string): Crash | undefined
  /** Names the match whose code runs now. */
  running(id?: string): void
}

export interface ResumeOptions {
  readonly host: {
    openReplica(keyframe: Keyframe): Upgraded
    readonly recovery?: Pick<RoomRecovery, 'finishEnded' | 'effectKeys' | 'saves'> | undefined
  }
  /** Without an upgrader, the server takes no matches of other versions of the game. */
  readonly upgrader?: Upgrader
  readonly log?: Log
  /** True on a shard, where a match that it refuses may still resume from another shard's copy. */
  readonly isShard?: boolean
  /** `crashes` is set with `keepMatches`, and on any shard. */
  readonly keeping?: { readonly crashes?: CrashMonitor | undefined; readonly database?: Store | undefined } | undefined
}

/** The copy is readable, but resuming it could crash the server or duplicate an item. */
export class UnsafeResumeError extends Error {}

/** Each step computes one tick. Throws UnsafeResumeError, UpgradeRefusal, or another error if the journal is unreadable. */
export function* replayJournal(options: ResumeOptions, id: string, journal: StoredJournal): IncrementalWork<Upgraded> {
  const crashes = options.keeping?.crashes
  const refusal = crashRefusal(options, id, journal.keyframe)
  if (refusal !== undefined) throw new UnsafeResumeError(refusal)
  const steps = replay(options, id, journal)
  const matchId = matchIdIn(id, journal.keyframe)
  for (;;) {
    // Other rooms tick between two steps.
    const step = blaming(crashes, matchId, () => steps.next())
    if (step.done === true) return step.value
    yield step.value
  }
}

/** Call this before a copy is read. Returns why it must not be, or undefined. `hasCrashed`: its last shard has died. */
export function crashRefusal(
  { keeping }: ResumeOptions,
  id: string,
  copy: Keyframe | Upgraded,
  hasCrashed = false,
): string | undefined {
  keeping?.crashes?.resumes(hasCrashed)
  const crash = keeping?.crashes?.crashOf(matchIdIn(id, copy))
  return crash !== undefined && isRefused(crash) ? crash.why : undefined
}

function* replay(options: ResumeOptions, id: string, { keyframe, records }: StoredJournal): IncrementalWork<Upgraded> {
  const { host, upgrader } = options
  const isUpgrade = upgrader?.isNeeded(keyframe, records) === true
  const replica = isUpgrade ? upgrader.upgrade(keyframe, records) : host.openReplica(keyframe)
  if (!isUpgrade) yield* replica.reading
  for (const record of isUpgrade ? [] : records) {
    yield replica.game.worldInts
    replica.append(record)
    if (record.stillTicks !== undefined) replica.exactFromTick = record.tick + 1
    replica.replay(Number.POSITIVE_INFINITY)
  }
  const refusal = replayRefusal(replica)
  if (refusal !== undefined) throw new UnsafeResumeError(refusal)
  if (replica.head.hasOldOpaque === true) {
    const message = 'the match resumes with an earlier `opaque` state, because `opaque.save` threw for its last copy.'
    options.log?.({ level: 'warn', event: 'replay-differs', message, room: id })
  }
  return replica
}

/** The id of the match in a copy of this room. If its head is unreadable, the room's id stands for it. */
export function matchIdIn(room: string, copy: Keyframe | Upgraded): string {
  const head = 'head' in copy ? copy.head : unpackHead(copy.about)
  return head === undefined ? room : matchIdOf(room, head.publicSeed)
}

/** If `run` crashes the process, the next process knows the match. */
export function blaming<Result>(crashes: CrashMonitor | undefined, matchId: string, run: () => Result): Result {
  crashes?.running(matchId)
  try {
    return run()
  } finally {
    crashes?.running()
  }
}

/** A replay that differs may leave an item in the world that a player has already saved elsewhere. */
export function replayRefusal(replica: Upgraded): string | undefined {
  const diverged = replica.diverged ?? replica.divergedBeforeUpgrade
  if (diverged === undefined || replica.head.saves === undefined) return undefined
  return `its replay differs from tick ${diverged} on, so it may not fit the saves`
}

/** Reads a room's players, effects and so on. This runs no code of the game. */
export function replicaStatesOf({ keyframe, records }: StoredJournal): ReplicaStateTables {
  const replicaStateTables = new ReplicaStateTables()
  for (const { session } of [keyframe, ...records]) replicaStateTables.apply(unpackNotes(session) ?? [])
  return replicaStateTables
}
