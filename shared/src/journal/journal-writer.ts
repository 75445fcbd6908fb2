/**
 * Records a match in a journal file: the records that standbys get, too. For each tick, call `beforeStep`, `afterStep`
 * and `endTick`, in this order.
 */
import { revisionNote } from '../game/physics.ts'
import type { Simulation } from '../sim/simulation.ts'
import { encodeControl } from '../wire/messages/control-codec.ts'
import { packedLevelOf } from '../world/load-level.ts'
import type { SnapshotRing } from '../world/snapshot-ring.ts'
import {
  headRecord,
  type JournalHead,
  type JournalRecord,
  packRecords,
  RECORD_END,
  RECORD_KEYFRAME,
  RECORD_LEVEL,
  RECORD_TICK,
  STEP_RULES,
} from './format.ts'
import type { JournalNote } from './journal-metadata.ts'
import { JournalStream, type StreamMode } from './journal-stream.ts'

/** Receives a journal's bytes, for example to write them to a file. */
export interface JournalSink {
  /** Receives the next bytes of the file, and may keep the array. */
  write(bytes: Uint8Array): void
  end(): void
}

export interface JournalWriterOptions {
  readonly sink: JournalSink
  readonly sim: Simulation
  readonly history: SnapshotRing
  readonly room: string
  /** When the recording begins, as a human-readable string, such as an ISO date. */
  readonly startedAt?: string
  /** Returns the players and attributes at this moment, as notes. Called for each keyframe. */
  readonly state: () => readonly JournalNote[]
}

/**
 * Time between two keyframes, which contain the whole world. To jump to a tick, a replay starts from the keyframe
 * before it. So it computes at most this much of the match.
 */
const KEYFRAME_EVERY_MS = 10_000
/** How often records are passed to the sink, so that a crash loses little. */
const FLUSH_EVERY_MS = 250
/** Seeking over an idle period takes about as long as computing this many ticks, so it counts as that much of a keyframe's time. */
const IDLE_AS_TICKS = 10
const MAX_REASON_LENGTH = 500

export function journalHead(
  { game, world }: Simulation,
  about: Pick<JournalHead, 'historyTicks' | 'room' | 'startedAt'>,
): JournalHead {
  const { id, schemaHash: schema, tickRate, worldInts } = game
  return { game: id, schema, tickRate, worldInts, ...about, stepRules: STEP_RULES, ...revisionNote(world) }
}

export function endRecord(tick: number, reason: string): JournalRecord {
  return { kind: RECORD_END, content: encodeControl([tick, reason.slice(0, MAX_REASON_LENGTH)]) }
}

export class JournalWriter {
  private readonly options: JournalWriterOptions
  private readonly stream: JournalStream
  /** Not passed to the sink yet. */
  private records: JournalRecord[]
  /** The newest recorded tick. */
  private tick: number
  /** How many ticks a replay has to compute after the newest keyframe. */
  private sinceKeyframe = 0
  private hasLevel = false
  private closed = false

  /** Create this object between two ticks of the simulation. */
  constructor(options: JournalWriterOptions) {
    const { sim, history, room, startedAt = '' } = options
    this.options = options
    this.tick = sim.world.tick
    this.stream = new JournalStream(sim, history)
    this.records = [headRecord(journalHead(sim, { historyTicks: history.capacity, room, startedAt }))]
    this.addLevel()
    this.keyframe()
  }

  /** Call this after joins, messages, timers and inputs were applied, just before the steps run. */
  beforeStep(): void {
    this.stream.beforeStep()
  }

  /** Call this right after the steps, before the game's server code changes the world again. */
  afterStep(): void {
    this.stream.afterStep()
  }

  /**
   * Call this at the end of the tick, after `world.settle()`, and after the world was stored in `history`. With the mode
   * `states`, replays load the result of the tick instead of computing it.
   */
  endTick(notes: readonly JournalNote[], mode: StreamMode = 'inputs'): void {
    if (this.closed) return
    const { game, world } = this.options.sim
    this.addLevel()
    this.records.push({ kind: RECORD_TICK, content: this.stream.tick(notes, mode) })
    this.tick = world.tick
    if (++this.sinceKeyframe * 1000 >= KEYFRAME_EVERY_MS * game.tickRate) this.keyframe()
    if (this.tick % Math.ceil((FLUSH_EVERY_MS / 1000) * game.tickRate) === 0) this.flush()
  }

  /** Records that the room has skipped all ticks up to `tick`, which changed nothing. Call this between two ticks. */
  skipTo(tick: number): void {
    if (this.closed || tick <= this.tick) return
    this.records.push({ kind: RECORD_TICK, content: this.stream.still(tick) })
    this.sinceKeyframe += Math.min(tick - this.tick, IDLE_AS_TICKS)
    this.tick = tick
  }

  /** Passes all records to the sink now. Call this before an idle period, so that a crash while idle loses no tick. */
  flush(): void {
    if (this.records.length === 0) return
    this.options.sink.write(packRecords(this.records))
    this.records = []
  }

  /** Ends the journal. Calling this again does nothing. */
  end(reason: string): void {
    if (this.closed) return
    this.closed = true
    this.records.push(endRecord(this.tick, reason))
    this.flush()
    this.options.sink.end()
  }

  /** An `async` `onCreate` sets the level after the recording has begun. */
  private addLevel(): void {
    const level = this.hasLevel ? undefined : packedLevelOf(this.options.sim.world)
    if (level === undefined) return
    this.hasLevel = true
    this.records.push({ kind: RECORD_LEVEL, content: level.bytes })
  }

  private keyframe(): void {
    this.sinceKeyframe = 0
    this.records.push({ kind: RECORD_KEYFRAME, content: this.stream.keyframe(this.options.state()) })
  }
}
