/** Finishes the effects and the last save of an ended match. It needs no room id, so a new match may have that already. */
import { type IncrementalWork, messageOf } from '@tickmesh/shared/internal'
import { hasEnded } from '../room/lifecycle/closing-state.ts'
import type { EndedJournal } from './journal-store.ts'
import {
  abandonMatch,
  blaming,
  crashRefusal,
  type ResumeOptions,
  replayJournal,
  replicaStatesOf,
} from './resume-journal.ts'

/** Each step computes one tick. The result resolves when the work is done. */
export function* finishEndedJournal(options: ResumeOptions, ended: EndedJournal): IncrementalWork<Promise<unknown>> {
  const { id, journal, file } = ended
  try {
    if (!hasEnded(replicaStatesOf(journal))) throw new Error('its journal lacks the end, as after a power cut')
    const replica = yield* replayJournal(options, id, journal)
    const finished = blaming(options.keeping?.crashes, id, () => options.host.recovery?.finishEnded(id, replica))
    return Promise.resolve(finished?.then(file?.remove))
  } catch (error) {
    return finishWithoutWorld(options, ended, error)
  }
}

/** Effects and characters are plain data, which any version can read. `error` says why the rest cannot be restored. */
export function finishWithoutWorld(
  options: ResumeOptions,
  { id, journal, file }: EndedJournal,
  error: unknown,
): Promise<unknown> {
  const [{ keyframe }, stateTables] = [journal, replicaStatesOf(journal)]
  const mayRun = hasEnded(stateTables) && crashRefusal(options, id, keyframe) === undefined
  const result = mayRun ? 'Its effects still run, but a persistent room keeps its last save' : 'Its effects do not run'
  const message = `the ended match cannot be restored: ${messageOf(error).replace(/\.$/, '')}. ${result}.`
  options.log?.({ level: mayRun ? 'warn' : 'error', event: 'match-not-resumed', message, room: id })
  const finish = () => options.host.recovery?.finishEnded(id, { keyframe, stateTables })
  const finished = mayRun ? blaming(options.keeping?.crashes, id, finish) : undefined
  if (finished === undefined) abandonMatch(options, id, stateTables)
  return Promise.resolve(finished).then(file?.setAside)
}
