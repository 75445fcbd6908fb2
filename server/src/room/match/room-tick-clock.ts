/** When a room's ticks are due, and whether they run. */
import { batchEndOf } from '../../tick/tick-batch-end.ts'
import type { TickHandle } from '../../tick/tick-loop.ts'
import { LinkPoller } from './link-poller.ts'
import type { RoomOptions } from './room-options.ts'
import { TickLoadMonitor } from './tick-load-monitor.ts'

export class RoomTickClock {
  readonly handle: TickHandle
  readonly extras: RoomOptions['extras']
  /** How long ticks take, and how late they start. */
  readonly pace: TickLoadMonitor
  /**
   * - running
   * - paused: this shard has lost its lease, the permission to run rooms; or the author has paused the room
   * - stopped: the room is about to move to another shard
   * - waiting: after a migration or a takeover, for the players to connect again
   */
  state: 'running' | 'paused' | 'stopped' | 'waiting' = 'running'
  /** True shortly before the room stops for an upgrade. Inputs that arrive are ignored, as if they were lost. */
  areInputsClosed = false
  /** True if the room closes as a throw has left it, perhaps in the middle of a tick. */
  hasThrown = false
  /** How many ticks the room runs at once, when the last of them is due. Usually 1: see `TickBatching`. */
  batchTicks = 1
  /** Reads the players' connections before ticks. */
  readonly poller: LinkPoller
  private readonly options: RoomOptions

  constructor(handle: TickHandle, options: RoomOptions) {
    this.extras = options.extras
    this.handle = handle
    this.options = options
    this.poller = new LinkPoller(handle.rate)
    this.pace = new TickLoadMonitor(options.id, 1000 / handle.rate, options.log)
  }

  nowMs(): number {
    return this.options.clock.nowMs()
  }

  get timer(): RoomOptions['timer'] {
    return this.options.timer
  }

  /**
   * Converts a time of this machine's clock to the clock that all shards share. Clients set their clocks by the shared
   * clock.
   */
  shared(ms: number): number {
    return ms + (this.options.clusterOffsetMs ?? 0)
  }

  /** When tick 0 was due, on the shared clock. It grows when the room falls behind its schedule. */
  get tickZeroMs(): number {
    return this.shared(this.handle.tickZeroMs)
  }

  dueMs(tick: number): number {
    return this.handle.dueMs(tick)
  }

  /** Whether players who lose datagrams may get snapshots between the usual ones. */
  get allowsExtras(): boolean {
    return this.extras?.areAllowed !== false
  }

  batch(ticks: number): void {
    this.batchTicks = ticks
    this.handle.batch(ticks)
  }

  /** How long `tick` waits for the last tick of its batch. */
  batchWaitMs(tick: number): number {
    return this.dueMs(batchEndOf(tick, this.batchTicks)) - this.dueMs(tick)
  }

  /**
   * Returns the first tick that may apply a message, join or leave that is being read. `tick` is the newest that has run.
   * 0 means the next tick. It skips a tick that is due already, as an idle room does. Otherwise a player could tell that a
   * secret keeps the room awake. The ticks of a batch run late, so a message would also overtake earlier inputs.
   */
  tickOfArrival(tick: number): number {
    const { handle } = this
    const arrivedMs = this.nowMs() - this.poller.arrival.waitedMs
    if (this.batchTicks === 1) return this.state === 'running' && handle.dueMs(tick + 1) < arrivedMs ? tick + 2 : 0
    const lastTick = batchEndOf(tick + 1, this.batchTicks)
    let next = tick + 1
    while (next < lastTick && handle.dueMs(next) < arrivedMs) next++
    return next
  }
}
