/**
 * The journal of a room's last seconds, in memory. It has the result of each tick, and not its inputs. So reading it runs
 * none of the game's steps, which could change a variable that they share with the running match.
 */
import { JournalStream, type KeyframeEncoder } from '@tickmesh/shared/internal'
import { MetadataChangeTracker } from '../../room/backup/metadata-change-tracker.ts'
import type { CopiedParts } from '../../room/backup/standby-recorder.ts'
import type { TimeSlicedJob, TimeSlicedJobs } from '../../tick/time-sliced-jobs.ts'

export const REPLAY_SECONDS = 30
const KEYFRAME_SECONDS = 10
/** About how much memory a record takes besides its bytes. */
const RECORD_BYTES = 256

/** A keyframe, and the records that follow it. */
export interface ReplaySegment {
  readonly firstTick: number
  readonly keyframe: Uint8Array
  /** An idle period has one record, and `tick` is its end. */
  readonly records: { readonly tick: number; readonly content: Uint8Array }[]
  recordBytes: number
}

export class ReplayBuffer {
  /** The oldest comes first. Empty until the first keyframe is packed. */
  readonly stretches: ReplaySegment[] = []
  lastTick: number
  /** True if the last stretch that was dropped was still needed, but took too much memory. */
  isCut = false
  /** True if a keyframe does not fit into the memory. */
  isTooLarge = false
  /** The stretch whose keyframe is still being packed. Until then, the stretch before it gets its records, too. */
  private next: (Omit<ReplaySegment, 'keyframe'> & { readonly job: TimeSlicedJob<Uint8Array> }) | undefined
  private readonly packer: KeyframeEncoder
  private readonly timeSlicedJobs: TimeSlicedJobs
  private readonly stream: JournalStream
  private readonly taker: MetadataChangeTracker
  private readonly tickRate: number
  private readonly maxBytes: number

  /** Create this object at the end of a tick. A keyframe, and the records after it, may each take a quarter of `maxBytes`. */
  constructor(parts: CopiedParts, packer: KeyframeEncoder, maxBytes: number) {
    const { sim, history, game, tick } = parts.match
    this.packer = packer
    this.timeSlicedJobs = parts.options.slicedJobs
    this.stream = new JournalStream(sim, history)
    this.taker = new MetadataChangeTracker(parts)
    this.tickRate = game.tickRate
    this.maxBytes = maxBytes
    this.lastTick = tick
    this.beginStretch()
  }

  get bytes(): number {
    let bytes = 0
    for (let n = 0; n < this.stretches.length; n++) bytes += bytesOf(this.stretches[n] as ReplaySegment)
    return bytes
  }

  /** The oldest tick to show. The first keyframe may be older. */
  get firstTick(): number {
    return Math.max(this.stretches[0]?.firstTick ?? this.lastTick, this.lastTick - REPLAY_SECONDS * this.tickRate)
  }

  endTick(tick: number): void {
    const { stretches, taker } = this
    this.takeKeyframe()
    taker.look()
    this.add(tick, this.stream.tick(taker.notes, 'states'))
    const stretch = this.next === undefined ? stretches.at(-1) : undefined
    // Records count, and not time, so that an idle room seldom makes a keyframe.
    if (
      stretch &&
      (stretch.records.length >= KEYFRAME_SECONDS * this.tickRate || 4 * stretch.recordBytes > this.maxBytes)
    )
      this.beginStretch()
    while (stretches.length > 1) {
      const isNeeded = (stretches[1] as ReplaySegment).firstTick > tick - REPLAY_SECONDS * this.tickRate
      if (isNeeded && this.bytes <= this.maxBytes) return
      this.isCut = isNeeded
      stretches.shift()
    }
  }

  skipTo(tick: number): void {
    if (tick > this.lastTick) this.add(tick, this.stream.still(tick))
  }

  /** Begins the next stretch if its keyframe is ready. Throws if packing has failed. */
  takeKeyframe(): void {
    if (this.next?.job.isDone !== true) return
    const { job, ...stretch } = this.next
    const keyframe = job.result().slice()
    this.next = undefined
    this.isTooLarge = 4 * keyframe.length > this.maxBytes
    if (this.isTooLarge) return
    const before = this.stretches.at(-1)
    if (before !== undefined) {
      before.records.length -= stretch.records.length
      before.recordBytes -= stretch.recordBytes
    }
    this.stretches.push({ ...stretch, keyframe })
  }

  /** Call this before the packer is used for other records. */
  stop(): void {
    this.next?.job.cancel()
  }

  private add(tick: number, content: Uint8Array): void {
    append(this.stretches.at(-1), tick, content)
    append(this.next, tick, content)
    this.lastTick = tick
  }

  /** The tick only copies the world. A large one is packed between the following ticks. */
  private beginStretch(): void {
    const job = this.timeSlicedJobs.start(this.packer.keyframe(this.taker.state()))
    this.next = { firstTick: this.lastTick, job, records: [], recordBytes: 0 }
    this.takeKeyframe()
  }
}

function append(stretch: Omit<ReplaySegment, 'keyframe'> | undefined, tick: number, content: Uint8Array): void {
  if (stretch === undefined) return
  stretch.records.push({ tick, content })
  stretch.recordBytes += content.length + RECORD_BYTES
}

function bytesOf({ keyframe, recordBytes }: ReplaySegment): number {
  return keyframe.length + recordBytes
}
