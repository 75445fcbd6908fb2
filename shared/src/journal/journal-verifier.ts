/** Computes all ticks of a journal again, and compares each with the recording. An idle period takes one step, however long it is. */
import type { Journal } from './open-journal.ts'
import { Replay } from './replay.ts'

export class JournalVerifier {
  /** Stands at the tick that was checked last. */
  readonly replay: Replay
  #records = 0

  constructor(journal: Journal) {
    this.replay = new Replay(journal)
  }

  /** Checks the next tick or idle period. Returns false at the end. Throws JournalError if the result differs. */
  step(): boolean {
    const { replay } = this
    const record = replay.journal.ticks[this.#records++]
    if (record === undefined) return false
    // A seek to the record's own tick could load a keyframe, instead of comparing with it.
    if (record.tick - 1 > replay.tick) replay.seek(record.tick - 1)
    return replay.step()
  }
}
