/**
 * Pauses all rooms while this shard has no lease, the cluster's permission to run them. The lease is checked before
 * each tick and before snapshots are sent, so an expired lease is noticed even after the process stalled. While rooms
 * are paused, the lease is checked every 20 ms.
 */
import { NetError } from '@tickmesh/shared'
import type { Log } from '../log/log-line.ts'
import type { TickLoop } from '../tick/tick-loop.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

const POLL_EVERY_MS = 20

export class LeaseMonitor {
  frozen = false
  pauses = 0
  pausedMs = 0
  private sinceMs = 0
  private readonly loop: TickLoop
  private readonly timer: TickTimer
  readonly mayAct: () => boolean
  private readonly log: Log
  private cancelLook: (() => void) | undefined
  private stopped = false

  constructor(loop: TickLoop, timer: TickTimer, mayAct: (() => boolean) | undefined, log: Log) {
    this.loop = loop
    this.timer = timer
    this.mayAct = mayAct ?? (() => true)
    this.log = log
  }

  /** Pauses all rooms. They continue by themselves when the lease is back. Idempotent. */
  freeze(): void {
    if (this.frozen || this.stopped) return
    this.frozen = true
    this.pauses++
    this.sinceMs = this.timer.nowMs()
    this.log({
      level: 'warn',
      event: 'frozen',
      message:
        'this shard has no lease, so its rooms are paused until it gets one. If this lasts, check whether it can reach the other shards.',
    })
    this.loop.pause()
    this.look()
  }

  thaw(): void {
    if (!this.frozen || this.stopped || !this.mayAct()) return
    this.frozen = false
    this.cancelLook?.()
    const ms = this.timer.nowMs() - this.sinceMs
    this.pausedMs += ms
    this.log({
      level: 'info',
      event: 'thawed',
      message: `this shard has a lease again: its rooms continue after a pause of ${Math.round(ms)} ms.`,
    })
    this.loop.release()
  }

  /** Throws NOT_READY if this shard has no lease. */
  refuseIfFrozen(): void {
    if (!this.frozen && this.mayAct()) return
    const problem = 'this shard has no lease at the moment, so its rooms are paused.'
    throw new NetError('NOT_READY', problem, 'Try again in a second.')
  }

  stop(): void {
    this.stopped = true
    this.cancelLook?.()
  }

  private look(): void {
    this.cancelLook = this.timer.wakeAt(this.timer.nowMs() + POLL_EVERY_MS, () => {
      this.thaw()
      if (this.frozen && !this.stopped) this.look()
    })
  }
}
