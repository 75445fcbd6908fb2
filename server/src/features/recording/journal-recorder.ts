/** Records a room in a journal, for replays. If this fails, the error is logged and the match continues. */

import type { CloseReason } from '@tickmesh/shared'
import { type JournalSink, JournalWriter } from '@tickmesh/shared/internal'
import { failureLine } from '../../log/game-error-log-line.ts'
import { MetadataChangeTracker } from '../../room/backup/metadata-change-tracker.ts'
import type { CopiedParts } from '../../room/backup/standby-recorder.ts'
import type { RoomFeature } from '../../room/extension/room-feature.ts'
import type { Stepper } from '../../room/match/match.ts'

/** @internal */
export interface Recording {
  readonly sink: JournalSink
  /** When the recording began, as a human-readable string, such as an ISO date. */
  readonly startedAt: string
  /** Called after each tick. If this returns a recording, the match continues in that one. */
  next?(): Recording | undefined
}

export class JournalRecorder implements RoomFeature, Stepper {
  private readonly parts: CopiedParts
  private recording: Recording
  /** Runs the steps that this records. Undefined while a persistent room waits for its world. */
  private inner: Stepper | undefined
  /** Undefined before the recording begins, and after its end. */
  private open: { readonly writer: JournalWriter; readonly taker: MetadataChangeTracker } | undefined

  constructor(parts: CopiedParts, recording: Recording) {
    this.parts = parts
    this.recording = recording
    if (parts.features.services.saves?.isWaking !== true) this.begin()
  }

  woke(): void {
    this.begin()
  }

  private begin(): void {
    if (this.inner !== undefined) return
    const { match } = this.parts
    this.openWriter()
    // Other features change the world in `beforeSteps` and `afterSteps`, and that must not count as the steps' work.
    this.inner = match.stepper
    match.stepper = this
  }

  private openWriter(): void {
    const { match, options } = this.parts
    const { sink, startedAt } = this.recording
    const { sim, history } = match
    const taker = new MetadataChangeTracker(this.parts)
    const state = () => taker.state()
    this.open = { taker, writer: new JournalWriter({ sink, sim, history, room: options.id, startedAt, state }) }
  }

  step(tick: number): void {
    this.open?.writer.beforeStep()
    this.inner?.step(tick)
    this.open?.writer.afterStep()
  }

  sealed(): void {
    if (this.open === undefined) return
    const { writer, taker } = this.open
    const { hooks } = this.parts
    try {
      taker.look()
      // With interest management, shots are judged by what each client was sent. Replays do not know that.
      writer.endTick(taker.notes, hooks.rules.interest === undefined ? 'inputs' : 'states')
      const next = this.recording.next?.()
      if (next === undefined) return
      this.recording = next
      writer.end('The match continues in the next recording.')
      this.openWriter()
    } catch (error) {
      this.fail(error)
    }
  }

  idled(): void {
    try {
      this.open?.writer.flush()
    } catch (error) {
      this.fail(error)
    }
  }

  skipped(_from: number, to: number): void {
    this.open?.writer.skipTo(to)
  }

  ended(_how: unknown, { code, message }: CloseReason): void {
    try {
      // A room that has never woken still leaves a valid recording.
      this.begin()
      this.open?.writer.end(`${code}: ${message}`)
    } catch (error) {
      this.fail(error)
    }
    this.open = undefined
  }

  private fail(error: unknown): void {
    const { options } = this.parts
    this.open = undefined
    const problem = 'the recording of this match has failed and ends here, but the match continues'
    options.log(failureLine('recording-failed', problem, error, { room: options.id }))
    this.recording.sink.end()
  }
}
