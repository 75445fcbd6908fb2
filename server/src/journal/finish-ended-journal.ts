/** Finishes the effects and the last save of a match that is over. It needs no room id, so a new match may have that already. */
import { type IncrementalWork, messageOf } from '@tickmesh/shared/internal'
import { MAX_STRIKES } from '../host/recovery/unread-copy.ts'
import type { RoomReplica } from '../room/backup/room-replica.ts'
import { hasEnded, isEndDue } from '../room/lifecycle/closing-state.ts'
import type { EndedJournal } from './journal-store.ts'
import { blaming, matchIdIn, type ResumeOptions, replayJournal, replicaStatesOf } from './resume-journal.ts'

/** Each step computes one tick. The result resolves when the work is done. */
export function* finishEndedJournal(options: ResumeOptions, ended: EndedJournal): IncrementalWork<Promise<unknown>> {
  const { id, journal, file } = ended
  try {
    const states = replicaStatesOf(journal)
    if (!hasEnded(states) && !isEndDue(states)) throw new Error('it was refused, or a power cut has taken its end')
    const replica = yield* replayJournal(options, id, journal)
    const finish = () => options.host.recovery?.finishEnded(id, replica)
    return Promise.resolve(blaming(options.keeping?.crashes, matchIdIn(id, replica), finish)?.then(file?.remove))
  } catch (error) {
    logUnrestored(options, id, error)
    return finishWithoutRules(options, ended)
  }
}

export function logUnrestored({ log }: ResumeOptions, room: string, error: unknown): void {
  const message = `the ended match cannot be restored: ${messageOf(error).replace(/\.$/, '')}. Its last save and its effects are made from its journal.`
  log?.({ level: 'warn', event: 'match-not-resumed', message, room })
}

/** Effects and saves are plain data, which any version can read. The journal is set aside when they are done. */
export function finishWithoutRules(options: ResumeOptions, { id, journal, file }: EndedJournal): Promise<unknown> {
  const { host, keeping, isShard = false } = options
  const matchId = matchIdIn(id, journal.keyframe)
  const copy = {
    source: journal,
    stateTables: replicaStatesOf(journal),
    strikes: keeping?.crashes?.crashOf(matchId)?.strikes,
    mayResumeElsewhere: isShard,
  }
  const finished = blaming(keeping?.crashes, matchId, () => host.recovery?.finishEnded(id, copy))
  return Promise.resolve(finished).then(file?.setAside)
}

/** The same for a standby's copy. */
export function finishRefusedReplica({ host, keeping }: ResumeOptions, id: string, replica: RoomReplica): void {
  const matchId = matchIdIn(id, replica)
  const { strikes = 0 } = keeping?.crashes?.crashOf(matchId) ?? {}
  const copy = { source: replica, stateTables: replica.stateTables, strikes, mayResumeElsewhere: true }
  blaming(keeping?.crashes, matchId, () => {
    if (strikes <= MAX_STRIKES.read) replica.replay(Number.POSITIVE_INFINITY)
    // Their requests were answered, and their effects may have run.
    if (replica.waiting > 0) replica.close('updating-tables')
    void host.recovery?.finishEnded(id, copy)
  })
}
