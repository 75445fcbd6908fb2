/**
 * Decides when a room keeps its replay buffer: always, or from the time that a console looks at it. Holds the clips through which
 * operators drag.
 */
import { NetError } from '@tickmesh/shared'
import { KeyframeEncoder } from '@tickmesh/shared/internal'
import { failureLine } from '../../log/game-error-log-line.ts'
import type { StandbyBackup } from '../../room/backup/standby-backup.ts'
import type { CopiedParts } from '../../room/backup/standby-recorder.ts'
import type { RoomFeature } from '../../room/extension/room-feature.ts'
import { REPLAY_SECONDS, ReplayBuffer } from './replay-buffer.ts'
import { ReplayClip } from './replay-clip.ts'
import { ShotRecorder } from './shot-recorder.ts'

const MAX_BYTES = 64 * 1024 * 1024
/** So long after the last request, a room stops keeping its replay buffer, unless it always does. */
const WATCHED_SECONDS = 60
/** So long after its last use, a clip is dropped. With more clips, the clip that was used longest ago is dropped. */
const CLIP_SECONDS = 300
const MAX_CLIPS = 3

/**
 * Why the past is shorter than 30 s. `young`: the match is. `arrived`: the room has moved here, was taken over, or woke.
 * `unwatched`: no console was open before. `memory`: the rest did not fit. `too-large` and `failed`: there is no past.
 */
export type Shorter = 'young' | 'arrived' | 'unwatched' | 'memory' | 'too-large' | 'failed'

export interface ReplaySpan {
  readonly firstTick: number
  readonly lastTick: number
  readonly tickRate: number
  readonly bytes: number
  readonly shorter: Shorter | undefined
}

export function pastOf({ parts }: StandbyBackup): ReplayBufferController {
  return (
    parts.features.all.find((feature) => feature instanceof ReplayBufferController) ??
    parts.features.add(new ReplayBufferController(parts))
  )
}

export function keepPast(backup: StandbyBackup): void {
  pastOf(backup).keepAlways()
}

export class ReplayBufferController implements RoomFeature {
  private readonly parts: CopiedParts
  private readonly maxBytes: number
  private readonly shots: ShotRecorder
  /** By their last tick, in the order of their last use. */
  private readonly clips = new Map<number, { readonly clip: ReplayClip; readonly untilTick: number }>()
  private records: ReplayBuffer | undefined
  private packer: KeyframeEncoder | undefined
  private isAlways = false
  private untilTick = 0
  private reason: Shorter = 'unwatched'

  constructor(parts: CopiedParts, maxBytes = MAX_BYTES) {
    this.parts = parts
    this.maxBytes = maxBytes
    this.shots = new ShotRecorder(parts.match)
  }

  /** Call this before the room's first tick on this server. Otherwise only `look` makes the room keep its replay buffer. */
  keepAlways(): void {
    this.isAlways = true
  }

  /** Says what is kept, and keeps the past for another minute. It begins with the room's next tick. */
  look(): ReplaySpan {
    const { tick, game } = this.parts.match
    const { tickRate } = game
    // An idle room has no tick that would do this.
    this.records?.takeKeyframe()
    const { firstTick = tick, lastTick = tick, bytes = 0, isCut } = this.records ?? {}
    this.untilTick = tick + WATCHED_SECONDS * tickRate
    const isWhole = lastTick - firstTick >= REPLAY_SECONDS * tickRate
    return { firstTick, lastTick, tickRate, bytes, shorter: isWhole ? undefined : isCut ? 'memory' : this.reason }
  }

  /** Holds the past as it is now. The clip's `lastTick` is its name for `clip`. */
  hold(): ReplayClip {
    const { records, clips } = this
    records?.takeKeyframe()
    if (records === undefined || records.stretches.length === 0)
      throw new NetError('BAD_STATE', 'this room has no past yet.', 'Let the match run for a moment.')
    return this.use(clips.get(records.lastTick)?.clip ?? new ReplayClip(this.parts, records, this.shots.shots))
  }

  clip(lastTick: number): ReplayClip {
    const cached = this.clips.get(lastTick)
    if (cached !== undefined) return this.use(cached.clip)
    const problem =
      'this part of the past is gone, because the room has moved or begun again, or it was not used lately.'
    throw new NetError('BAD_STATE', problem, 'Go back to the live match.')
  }

  private use(clip: ReplayClip): ReplayClip {
    const { clips } = this
    const { tick, game } = this.parts.match
    clips.delete(clip.lastTick)
    clips.set(clip.lastTick, { clip, untilTick: tick + CLIP_SECONDS * game.tickRate })
    for (const name of clips.keys()) if (clips.size > MAX_CLIPS) clips.delete(name)
    return clip
  }

  sealed(tick: number): void {
    if (this.clips.size > 0)
      for (const [name, cached] of this.clips) if (tick > cached.untilTick) this.clips.delete(name)
    if (this.reason === 'failed' || this.reason === 'too-large') return
    if (!this.isAlways && tick > this.untilTick) return this.stop('unwatched')
    try {
      this.records?.endTick(tick)
      this.records ??= this.begin(tick)
      this.shots.dropUpTo(this.records.firstTick)
      if (this.records.isTooLarge) this.stop('too-large')
    } catch (error) {
      const { log, id: room } = this.parts.options
      const problem = 'the console can no longer show the past of this room, but the match continues'
      log(failureLine('recording-failed', problem, error, { room }))
      this.stop('failed')
    }
  }

  skipped(_from: number, to: number): void {
    this.records?.skipTo(to)
  }

  private begin(tick: number): ReplayBuffer {
    if (this.isAlways) this.reason = tick > 1 ? 'arrived' : 'young'
    this.shots.start()
    this.packer ??= new KeyframeEncoder(this.parts.match.sim)
    return new ReplayBuffer(this.parts, this.packer, this.maxBytes)
  }

  private stop(reason: Shorter): void {
    this.reason = reason
    this.records?.stop()
    this.records = undefined
    this.shots.stop()
  }
}
