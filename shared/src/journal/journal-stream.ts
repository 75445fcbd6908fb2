/**
 * Writes a running match as a stream of records. A recording calls `beforeStep`, `afterStep` and `tick` for each tick.
 * Journals and standbys get only states, from `draftState`.
 *
 * No record needs the game's server code: it contains what this code changed in the world before and after the steps.
 * FORMAT.md describes the format.
 */

import { ByteWriter } from '../bytes/byte-writer.ts'
import { assert, NetError } from '../errors/error.ts'
import { type CompiledGame, HEADER_TICK } from '../game/compiled-game.ts'
import { DRAW_WIDTH, MAX_LOGGED_DRAWS } from '../sim/secret-draws.ts'
import type { Simulation } from '../sim/simulation.ts'
import { STAMP_WIDTH } from '../sim/tick-inputs.ts'
import { copyWorld, saveWorld } from '../world/copy-and-compare.ts'
import { LISTED_EVENTS } from '../world/event-log.ts'
import type { SnapshotRing } from '../world/snapshot-ring.ts'
import { eventsNoteOf, writeEvents } from './journal-events.ts'
import { type JournalNote, packNote } from './journal-metadata.ts'
import { saveOpaque } from './opaque-state.ts'
import { progressWidth, saveProgress } from './resume-simulation.ts'
import { hashTickSigned, hashWorldSigned, settleAll, writeWorldDelta } from './world-delta.ts'

/**
 * What the records of the stream contain. With `inputs`, they have the inputs of each tick, and a replay computes the
 * tick again. With `states`, they have the resulting world.
 */
export type StreamMode = 'inputs' | 'states'

/** The first byte of a tick's record. */
export const STREAM_INPUTS = 1
export const STREAM_STATES = 2
/** The record stands for all ticks of an idle period, or for ticks whose changes the next record has. */
export const STREAM_STILL = 3
/** Like `STREAM_INPUTS`, for a tick whose steps have drawn secret random numbers. The record has these, too. */
export const STREAM_INPUTS_AND_DRAWS = 4

const FIRST_BYTES = 16_384
const MAX_BYTES = 2 ** 30
const NO_BLOBS: readonly Uint8Array[] = []

export class JournalStream {
  private readonly game: CompiledGame
  private readonly sim: Simulation
  private readonly history: SnapshotRing
  readonly nothing: Int32Array
  /** The world at the end of the last tick (`ended`), just before the steps of this tick, and just after them. */
  readonly ended: Int32Array
  private readonly before: Int32Array
  private readonly after: Int32Array
  private endedTick = 0
  private progress: Int32Array
  private stepEvents = 0
  /** False if `before` and `after` were left out in this tick, because its record has only the result. */
  private watchesSteps = true
  /** True if a replay lacks the newest `opaque` state. In the mode `states`, `tick` writes it only once a second. */
  private opaqueIsOld = false
  private readonly writer = new ByteWriter()
  /** Has the record that `draftState` wrote, until the next call of any method. @internal */
  bytes = new Uint8Array(FIRST_BYTES)

  /** Create this object between two ticks of the simulation. */
  constructor(sim: Simulation, history: SnapshotRing) {
    const { game } = sim
    this.game = game
    this.sim = sim
    this.history = history
    this.nothing = new Int32Array(game.worldInts)
    this.ended = new Int32Array(game.worldInts)
    this.before = new Int32Array(game.worldInts)
    this.after = new Int32Array(game.worldInts)
    this.progress = new Int32Array(progressWidth(game))
    this.begin()
  }

  /** Lets the stream begin with the match as it is now. */
  begin(): void {
    const { world, context } = this.sim
    world.seal()
    saveWorld(world, this.ended)
    this.endedTick = world.tick
    saveProgress(context, this.progress)
  }

  /** Call this after joins, messages, timers and inputs were applied, just before the steps run. `wanted` is as for `tick`. */
  beforeStep(wanted: StreamMode = 'inputs'): void {
    this.sim.settle()
    this.watchesSteps = wanted === 'inputs'
    if (this.watchesSteps) saveWorld(this.sim.world, this.before)
  }

  /** Call this right after the steps, before the game's server code changes the world again. */
  afterStep(): void {
    const { world, events } = this.sim
    if (this.watchesSteps) saveWorld(world, this.after)
    this.stepEvents = events.count(world.tick)
  }

  /**
   * Returns the record of the tick that just ended. Call it after `world.settle()`, and after the world was stored in
   * the history. `wanted` says what the record contains. If the mode was `states` until now, the first record with
   * `inputs` can still contain the resulting world: a replay first needs the newest `opaque` state of the game.
   */
  tick(notes: readonly JournalNote[], wanted: StreamMode): Uint8Array {
    const { game, sim } = this
    const { tick } = sim.world
    const isListed = sim.events.count(tick) <= LISTED_EVENTS && (sim.secrets?.countIn(tick) ?? 0) <= MAX_LOGGED_DRAWS
    const isRepeatable = sim.inputs.isRepeatable && isListed
    const mode = isRepeatable && this.watchesSteps ? wanted : 'states'
    const hasInputs = mode === 'inputs' && !this.opaqueIsOld
    const hasOpaque = !hasInputs && game.opaque !== undefined && (mode === 'inputs' || tick % game.tickRate === 0)
    if (!hasInputs) this.opaqueIsOld = game.opaque !== undefined && !hasOpaque
    const length = this.draft(notes, hasInputs, hasOpaque ? saveOpaque(sim) : undefined)
    return this.bytes.slice(0, length)
  }

  /**
   * Leaves the result of the tick that just ended in `bytes`, and returns its length.
   * An ordinary tick allocates nothing. @internal
   */
  draftState(notes: readonly JournalNote[], opaque: Uint8Array | undefined): number {
    return this.draft(notes, false, opaque)
  }

  /** The tick that just ended gets no record for now. It must have no notes and no events. @internal */
  defer(): void {
    saveProgress(this.sim.context, this.progress)
  }

  /**
   * Like `draftState`, for the newest tick that was deferred. Its world comes from the history, because the rules may
   * have changed the live one since. `hasInputs`: whether the simulation still has that tick's inputs. @internal
   */
  draftDeferred(tick: number, hasInputs: boolean): number {
    const { game, history, ended, writer } = this
    const ints = history.peek?.(tick) ?? history.find(tick)
    assert(ints !== undefined, 'the history has a deferred tick')
    const hash = hashWorldSigned(game, ints, this.sim.world.blocks)
    this.endedTick = tick
    do {
      writer.start(this.bytes)
      writer.u8(STREAM_STATES)
      writer.varint(tick)
      // Two empty lists: no view stamps, and no presses.
      if (hasInputs) this.writePlayers(writer)
      else writer.u16(0)
      this.writeWorld(writer, ended, ints)
      // No events, and no notes.
      writer.u16(0)
      writer.u32(hash)
      writeBlobs(writer, NO_BLOBS)
      this.writeProgress(writer)
    } while (this.growIfFull())
    copyWorld(game, ints, ended)
    return writer.position
  }

  /** Leaves a record in `bytes` that skips `count` ticks up to `tick`, and returns its length. @internal */
  draftGap(tick: number, count: number): number {
    const writer = this.writer.start(this.bytes)
    writer.u8(STREAM_STILL)
    writer.varint(tick)
    writer.varint(count)
    return writer.position
  }

  private draft(notes: readonly JournalNote[], hasInputs: boolean, opaque: Uint8Array | undefined): number {
    const { game, sim, ended, before, after, writer } = this
    const { tick, ints } = sim.world
    const eventsNote = eventsNoteOf(sim, tick)
    const all = eventsNote === undefined ? notes : [...notes, eventsNote]
    const packed = all.length === 0 ? NO_BLOBS : all.map(packNote)
    const hash = hashTickSigned(sim, tick)
    const draws = hasInputs && sim.secrets?.countIn(tick) ? sim.secrets.logOf(tick) : undefined
    if (hasInputs) settleAll(game, after)
    saveProgress(sim.context, this.progress)
    this.endedTick = tick
    do {
      writer.start(this.bytes)
      if (draws !== undefined) writer.u8(STREAM_INPUTS_AND_DRAWS)
      else writer.u8(hasInputs ? STREAM_INPUTS : STREAM_STATES)
      writer.varint(tick)
      if (draws !== undefined) writeDraws(writer, draws)
      if (hasInputs) this.writeWorld(writer, ended, before)
      this.writePlayers(writer)
      this.writeWorld(writer, hasInputs ? after : ended, ints)
      writeEvents(writer, sim, tick, hasInputs ? this.stepEvents : 0)
      writeBlobs(writer, packed)
      writer.u32(hash)
      if (!hasInputs) writeBlobs(writer, opaque === undefined ? NO_BLOBS : [opaque])
      this.writeProgress(writer)
    } while (this.growIfFull())
    saveWorld(sim.world, ended)
    return writer.position
  }

  /**
   * Returns one record for all ticks after the newest, up to `tick`. The room has skipped them, because they would have
   * changed nothing. Call this between two ticks.
   */
  still(tick: number): Uint8Array {
    const count = tick - this.endedTick
    this.endedTick = tick
    this.ended[HEADER_TICK] = tick
    this.progress.fill(0)
    return this.bytes.slice(0, this.draftGap(tick, count))
  }

  /**
   * Returns everything that is needed to continue after the newest tick: the world, and past snapshots and events. Call
   * this between two ticks. `notes` must describe all current players and attributes. Only the snapshots of the
   * newest `historyTicks` ticks are included, and only as many as fit into `maxBytes` together with the world.
   */
  keyframe(
    notes: readonly JournalNote[],
    historyTicks = this.history.capacity,
    maxBytes = MAX_BYTES,
    opaque = saveOpaque(this.sim),
  ): Uint8Array {
    const { history, endedTick, ended } = this
    const rest = this.afterWorld([...notes, ...this.pastEventsNotes()], opaque)
    return this.pack((writer) => {
      writer.varint(endedTick)
      this.writeWorld(writer, this.nothing, ended)
      let newer = ended
      for (let at = endedTick; at > endedTick - historyTicks && at >= 0 && writer.ok; at--) {
        const snapshot = history.peek?.(at) ?? history.find(at)
        if (snapshot === undefined) continue
        const start = writer.position
        writer.varint(endedTick - at + 1)
        this.writeWorld(writer, newer, snapshot)
        if (writer.position > maxBytes && at < endedTick) {
          writer.position = start
          break
        }
        newer = snapshot
      }
      writer.raw(rest)
    })
  }

  /** Returns the part of a keyframe that follows the world and its past snapshots. */
  afterWorld(notes: readonly JournalNote[], opaque = saveOpaque(this.sim)): Uint8Array {
    const packed = notes.map(packNote)
    return this.pack((writer) => {
      writer.u8(0)
      writeBlob(writer, opaque)
      writeBlobs(writer, packed)
      this.writePlayers(writer)
      this.writeEventLog(writer)
      this.writeProgress(writer)
    })
  }

  /** The notes with the past events that a keyframe cannot list. @internal */
  pastEventsNotes(): JournalNote[] {
    const notes = this.eventTicks().map((tick) => eventsNoteOf(this.sim, tick))
    return notes.filter((note) => note !== undefined)
  }

  private writeWorld(writer: ByteWriter, from: Int32Array, to: Int32Array): void {
    writeWorldDelta(writer, this.game, from, to, this.sim.world.blocks)
  }

  /** Returns what `fill` writes. If the memory is too small, it grows and `fill` is called again. */
  private pack(fill: (writer: ByteWriter) => void): Uint8Array {
    const { writer } = this
    do fill(writer.start(this.bytes))
    while (this.growIfFull())
    return this.bytes.slice(0, writer.position)
  }

  private growIfFull(): boolean {
    if (this.writer.ok) return false
    if (this.bytes.length >= MAX_BYTES)
      throw new NetError(
        'TOO_LARGE',
        `a record of the journal needs more than ${MAX_BYTES} bytes.`,
        'Lower `max` of the entities.',
      )
    this.bytes = new Uint8Array(this.bytes.length * 2)
    return true
  }

  /**
   * Writes what each player pressed in this tick, and which two snapshots the player saw at that time. Held buttons and
   * directions are already in the world.
   */
  private writePlayers(writer: ByteWriter): void {
    const { inputs } = this.sim
    const { seatRows, presses } = this.game
    let last = 0
    for (let seat = 1; seat < seatRows; seat++) {
      const at = seat * STAMP_WIDTH
      const older = inputs.stamps[at] ?? -1
      if (older < 0) continue
      writer.varint(seat - last)
      writer.varint(this.endedTick - older)
      writer.varint((inputs.stamps[at + 1] ?? -1) - older)
      writer.varint(inputs.stamps[at + 2] ?? 0)
      last = seat
    }
    writer.u8(0)
    last = 0
    for (let seat = 1; seat < seatRows; seat++) {
      if (!inputs.hasPress(seat)) continue
      writer.varint(seat - last)
      writer.varint(inputs.pressTotals[seat] ?? 0)
      for (let press = 0; press < presses.length; press++) {
        const count = inputs.pressed[seat * presses.length + press] ?? 0
        writer.varint(count)
        const kind = presses[press]
        if (kind?.values === undefined) continue
        for (let n = 0; n < count; n++)
          for (const { offset } of kind.values)
            writer.signedVarint(inputs.pressed[offset + seat * (kind.perTick ?? 1) + n] ?? 0)
      }
      last = seat
    }
    writer.u8(0)
  }

  private writeEventLog(writer: ByteWriter): void {
    for (const tick of this.eventTicks()) {
      writer.varint(this.endedTick - tick + 1)
      writeEvents(writer, this.sim, tick, 0)
    }
    writer.u8(0)
  }

  /** The ticks of the log that have events, newest first. */
  private eventTicks(): number[] {
    const { events } = this.sim
    const ticks = Array.from({ length: events.historyTicks }, (_, age) => this.endedTick - age)
    return ticks.filter((tick) => tick >= 0 && events.count(tick) > 0)
  }

  private writeProgress(writer: ByteWriter): void {
    const { progress } = this
    let last = -1
    for (let at = 0; at < progress.length; at++) {
      if (progress[at] === 0) continue
      writer.varint(at - last)
      writer.varint(progress[at] ?? 0)
      last = at
    }
    writer.u8(0)
  }
}

/** Leaves out each draw's tick: a tick with late ticks is recorded as its result. */
function writeDraws(writer: ByteWriter, log: Int32Array): void {
  writer.varint(log.length / DRAW_WIDTH)
  for (let at = 0; at < log.length; at += DRAW_WIDTH) {
    writer.signedVarint(log[at + 1] ?? 0)
    writer.signedVarint(log[at + 2] ?? 0)
    writer.u32(log[at + 3] ?? 0)
  }
}

function writeBlob(writer: ByteWriter, blob: Uint8Array): void {
  writer.varint(blob.length)
  writer.raw(blob)
}

function writeBlobs(writer: ByteWriter, blobs: readonly Uint8Array[]): void {
  writer.varint(blobs.length)
  for (let i = 0; i < blobs.length; i++) writeBlob(writer, blobs[i] as Uint8Array)
}
