/** What the transports do in the gaps between a host's ticks. */
import { BetweenTickWorkQueue } from '../connections/between-tick-work-queue.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import type { RoomRunner } from './room-runner.ts'

export function betweenTickWorkOf(runner: Pick<RoomRunner, 'loop'>, timer: TickTimer) {
  const nextTickMs = () => runner.loop.nextTickMs
  // A browser asks for six files at a time, and a school class shares one address.
  const forPages = { gapMs: 1.5, patienceMs: 20, maxPerAddress: 256, maxWaiting: 512 }
  return {
    /** Runs slow work that clients cause, such as creating WebRTC peers. */
    chores: new BetweenTickWorkQueue(timer, nextTickMs),
    /** Answers plain HTTP requests. They are shorter and more frequent than `chores`. */
    pages: new BetweenTickWorkQueue(timer, nextTickMs, forPages),
  }
}
