/** A room's replay buffer as it was at one tick. It stays the same while the match goes on. All long work runs between ticks. */
import {
  type CompiledGame,
  endRecord,
  headRecord,
  type IncrementalWork,
  type JournalHead,
  type JournalRecord,
  journalHead,
  packedLevelOf,
  packRecordsInSteps,
  RECORD_KEYFRAME,
  RECORD_LEVEL,
  RECORD_TICK,
  Replica,
} from '@tickmesh/shared/internal'
import type { CopiedParts } from '../../room/backup/standby-recorder.ts'
import type { TimeSlicedJob } from '../../tick/time-sliced-jobs.ts'
import type { ReplayBuffer, ReplaySegment } from './replay-buffer.ts'
import type { Shot } from './shot-record.ts'

/** Calls `run` when the next tick is far enough away. */
export type RunBetweenTicks = <Result>(run: () => Result) => Promise<Result>

export class ReplayClip {
  readonly firstTick: number
  readonly lastTick: number
  readonly shots: readonly Shot[]
  private readonly parts: CopiedParts
  private readonly head: JournalHead
  private readonly stretches: readonly ReplaySegment[]
  private replica: Replica | undefined
  /** The stretch in which the replica stands. Undefined while the replica loads a stretch, or if that has failed. */
  private loaded: ReplaySegment | undefined
  /** Readers take turns, because they share the replica. */
  private turn: Promise<unknown> = Promise.resolve()
  private packed: Uint8Array | undefined

  constructor(parts: CopiedParts, past: ReplayBuffer, shots: readonly Shot[]) {
    this.parts = parts
    this.firstTick = past.firstTick
    this.lastTick = past.lastTick
    this.shots = shots.filter(({ tick }) => tick > this.firstTick)
    this.stretches = past.stretches.map((stretch) => ({ ...stretch, records: [...stretch.records] }))
    this.head = journalHead(parts.match.sim, { historyTicks: 1, room: parts.options.id, startedAt: '' })
  }

  /**
   * Calls `read` with the match at the end of a tick from `firstTick` to `lastTick`. For a tick within an idle period, it is the
   * match before that idle period. `read` must not keep it.
   */
  at<Result>(tick: number, inGap: RunBetweenTicks, read: (match: Replica) => Result): Promise<Result> {
    const result = this.turn.then(() => this.inSlices(this.seek(tick))).then((match) => inGap(() => read(match)))
    this.turn = result.catch(() => {})
    return result
  }

  /** A recording. It begins with the keyframe before `firstTick`. */
  async file(): Promise<Uint8Array> {
    this.packed ??= await this.inSlices(packRecordsInSteps([...this.records()]))
    return this.packed
  }

  private *seek(tick: number): IncrementalWork<Replica> {
    this.replica ??= new Replica(withoutOpaque(this.parts.match.game), this.head, 'the past')
    const { replica, stretches } = this
    const stretch = stretches.findLast(({ firstTick }) => firstTick <= tick) as ReplaySegment
    const next = stretch.records.findIndex((record) => record.tick > replica.tick)
    const goesOn = this.loaded === stretch && replica.tick <= tick && next >= 0
    this.loaded = undefined
    if (!goesOn) yield* replica.loadInSteps(stretch.keyframe)
    for (const record of stretch.records.slice(goesOn ? next : 0)) {
      if (record.tick > tick) break
      replica.apply(record.content)
      yield record.content.length
    }
    this.loaded = stretch
    return replica
  }

  private *records(): Generator<JournalRecord> {
    const level = packedLevelOf(this.parts.match.sim.world)
    yield headRecord(this.head)
    if (level !== undefined) yield { kind: RECORD_LEVEL, content: level.bytes }
    for (const { keyframe, records } of this.stretches) {
      yield { kind: RECORD_KEYFRAME, content: keyframe }
      for (const { content } of records) yield { kind: RECORD_TICK, content }
    }
    yield endRecord(this.lastTick, 'The console has taken this part of a running match.')
  }

  private async inSlices<Result>(work: IncrementalWork<Result>): Promise<Result> {
    const job = await new Promise<TimeSlicedJob<Result>>((done) => this.parts.options.slicedJobs.start(work, done))
    return job.result()
  }
}

/** `opaque.create` and `opaque.load` are the game's code, and may reach the state of the running match. */
function withoutOpaque(game: CompiledGame): CompiledGame {
  return game.opaque === undefined ? game : { ...game, opaque: undefined }
}
