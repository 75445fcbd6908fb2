/**
 * Notices a frame rate that stays low. Inputs and snapshots wait while the main thread draws, so slow frames look like a
 * bad network in the other figures.
 */
import { BAD_PERCENT } from './charts.ts'
import type { StatsHistory } from './stats-history.ts'

/** Below the 30 frames a second to which power saving limits a browser. */
const LOW_FPS = 24
/** Frames are counted in periods of at least this length. A hitch of any length falls into one period. */
const PERIOD_MS = 1000
const SLOW_PERIODS = 3
/** Frames up to this length leave the main thread time for messages. */
const HARMLESS_FRAME_MS = 1000 / 30
/** An input and its answer wait for several frames. So each ms beyond a harmless frame explains this much round trip. */
const SHORTEST_TRIP_FACTOR = 4
/** Messages also queue behind each other, so the current round trip may be this many frames. */
const ROUND_TRIP_FRAMES = 6

export class FrameRateMonitor {
  private fps = Number.NaN
  private startMs = Number.NaN
  private frames = 0
  private slowPeriods = 0

  /** Call this in each display frame. Returns true if a period has begun, so that the warning may have changed. */
  count(nowMs: number): boolean {
    this.frames++
    const passedMs = nowMs - this.startMs
    if (passedMs < PERIOD_MS) return false
    this.fps = (this.frames * 1000) / passedMs
    this.slowPeriods = this.fps < LOW_FPS ? this.slowPeriods + 1 : 0
    this.startMs = nowMs
    this.frames = 0
    return true
  }

  /** Starts over with the next frame. Call it when the browser has paused or slowed the frames on purpose. */
  reset(): void {
    this.startMs = Number.NaN
  }

  /** Empty unless the frame rate is low. The network is cleared of blame only if the frames explain its figures. */
  warning(history: Pick<StatsHistory, 'newest' | 'recent'>): string {
    if (this.slowPeriods < SLOW_PERIODS) return ''
    const frameMs = 1000 / this.fps
    const isExplained =
      history.newest('rttMs') <= SHORTEST_TRIP_FACTOR * (frameMs - HARMLESS_FRAME_MS) &&
      history.recent('lastRttMs') <= ROUND_TRIP_FRAMES * frameMs &&
      history.newest('lossPct') < BAD_PERCENT
    const verdict = isExplained ? 'cause the lag, not the network' : 'add lag. Fix them first'
    return `${Math.round(this.fps)} fps: slow frames ${verdict}`
  }
}
