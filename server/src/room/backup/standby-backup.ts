/** Copies a running match to its standbys, which can continue it. */

import { NetError } from '@tickmesh/shared'
import { assert } from '@tickmesh/shared/internal'
import { EFFECTS } from '../effects/replicated-side-effects.ts'
import type { Keyframe, KeyframeUse } from '../match/standby-stream.ts'
import { type CopiedParts, StandbyRecorder } from './standby-recorder.ts'
import { packNotes, unpackNotes } from './state-change-codec.ts'
import type { MovingRoom, Upgraded } from './upgrade-room.ts'

export class StandbyBackup {
  readonly parts: CopiedParts
  /** The copy of another version from which the room was converted, until it completes a tick. A rollback loses nothing of it. */
  original: MovingRoom | undefined = undefined
  /** What the room has resumed from, until it completes a tick. */
  adopted: (Pick<Upgraded, 'stateTables' | 'unconverted'> & { readonly opaque: Uint8Array | undefined }) | undefined =
    undefined
  private standby: StandbyRecorder | undefined
  /** The newest tick that was copied, or from which the match has resumed. */
  private tick = 0
  /** Set if the room is idle after the running tick. */
  private restsUntil: number | undefined

  constructor(parts: CopiedParts) {
    this.parts = parts
  }

  /** A persistent room has got its world, or has learnt that it is new. */
  woke(): void {
    if (this.parts.match.tick > 0) this.record()
  }

  /** Copies each tick from now on. */
  start(): void {
    assert(this.standby === undefined && !this.parts.match.inTick, 'copying starts once, between two ticks')
    this.tick = this.parts.match.tick
    this.record()
  }

  private record(): void {
    const { options } = this.parts
    if (options.standby === undefined) return
    this.standby = new StandbyRecorder(this.parts, options.standby, this.standby, this.adopted?.opaque)
  }

  endTick(tick: number): void {
    const { restsUntil } = this
    this.tick = tick
    this.restsUntil = undefined
    this.original = undefined
    this.standby?.endTick(tick, restsUntil)
    this.adopted = undefined
  }

  /** Gives the journal the newest tick, if it has deferred that. */
  recordDeferred(): void {
    this.standby?.recordDeferred()
  }

  /** Copies what has changed since the room closed, or since the last call. Returns the tick of that record. */
  recordEnd(): number {
    this.original = undefined
    return this.stream.recordEnd()
  }

  /** Marks an effect as done in `original`, so that a rollback does not run it. */
  dropFromOriginal(effectId: string): void {
    const { original } = this
    const notes = original && unpackNotes(original.session)
    if (original === undefined || notes === undefined) return
    this.original = { ...original, session: packNotes([...notes, EFFECTS.offNoteOf(effectId)]) }
  }

  get hasLastGood(): boolean {
    return this.tick > 0 && this.standby?.isWhole === true
  }

  /** The room as it was after its last complete tick. It may be in the middle of the next. */
  lastGood(use: KeyframeUse = 'for-standby'): Keyframe {
    return this.stream.lastGood(use)
  }

  /** The tick of the newest record, and the packed notes that the copies have after it. Undefined until the room is copied. */
  copied(): { readonly tick: number; readonly notes: Uint8Array } | undefined {
    return this.standby && { tick: this.standby.tick, notes: this.standby.sessionLog.pack() }
  }

  /** False if a copy needs a record of each tick. */
  get mayRest(): boolean {
    const { standby } = this.parts.options
    return standby === undefined || standby.mayRest === true
  }

  /** Wakes the room if its standbys now need each tick. */
  mayRestChanged(): void {
    if (!this.mayRest) this.parts.time.handle.wake()
  }

  /** The room goes idle after the running tick. `untilTick` is the next tick that is sure to run. */
  idleUntil(untilTick: number): void {
    assert(this.tick < this.parts.match.tick, "a tick's record says whether the room goes idle")
    if (untilTick > this.parts.match.tick + 1) this.restsUntil = untilTick
  }

  /** An idle period has left out the ticks up to `tick`. */
  skipTo(tick: number): void {
    this.standby?.skipTo(tick, tick - this.tick)
    this.tick = tick
  }

  /** What a new standby needs to continue after the newest tick. Throws BAD_STATE in a room without standbys. */
  keyframe(use: KeyframeUse = 'for-standby', isForJournal = false): Keyframe {
    return this.stream.keyframe(use, isForJournal)
  }

  private get stream(): StandbyRecorder {
    if (this.standby !== undefined) return this.standby
    throw new NetError(
      'BAD_STATE',
      `the room "${this.parts.options.id}" has no standby stream, so no other shard can copy it.`,
      'Set the `standby` option when you create the room.',
    )
  }
}
