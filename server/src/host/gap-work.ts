/** What the transports do in the gaps between a host's ticks. */
import { BackgroundWork } from '../connections/background-work.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import type { RoomRunner } from './room-runner.ts'

export class GapWork {
  /** Runs slow work that clients cause, such as creating WebRTC peers, in the gaps between ticks. */
  readonly chores: BackgroundWork
  /** Answers plain HTTP requests in the gaps between ticks. They are shorter and more frequent than `chores`. */
  readonly pages: BackgroundWork

  constructor(runner: Pick<RoomRunner, 'loop'>, timer: TickTimer) {
    const nextTickMs = () => runner.loop.nextTickMs
    this.chores = new BackgroundWork(timer, nextTickMs)
    this.pages = new BackgroundWork(timer, nextTickMs, {
      gapMs: 1.5,
      patienceMs: 20,
      // A browser asks for six files at a time, and a school class shares one address.
      maxPerAddress: 256,
      maxWaiting: 512,
    })
  }
}
