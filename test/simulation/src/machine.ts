/**
 * A simulated machine with clocks, a disk, and the process of one shard, which can crash, freeze and restart. While the
 * process is frozen, its messages and timers wait. When it continues, they all happen at once. A slow process is
 * frozen again and again, each time for one turn of its event loop.
 *
 * With `--machines`, several of these share a zone, which stands for one physical machine (zones.ts).
 */
import type { PeerLane } from '@tickmesh/server/cluster'
import { SeededRandom } from '@tickmesh/shared'
import { DiskFaults } from './disk-faults.ts'
import type { MachineClock } from './machine-clock.ts'
import { Process } from './process.ts'
import type { ProcessHost } from './process-host.ts'
import type { SimEnvironment } from './sim-environment.ts'

/** This many messages can wait for a frozen process, as in the buffers of its sockets. Further messages are lost. */
const MAX_INBOX = 2_000
const ROOM_TICK_MS = 50
/** Node reads this many datagrams in one turn of its event loop. */
const DATAGRAMS_A_TURN = 32
/** The shortest turn of a slow process, as a share of its longest. */
const SHORTEST_TURN = 0.3
const WAS_SLOW_MS = 3_000

export class Machine implements ProcessHost {
  readonly index: number
  self: ProcessHost['self']
  readonly clock: MachineClock
  readonly journals: DiskFaults
  build: ProcessHost['build']
  process: Process | undefined
  patch = 0
  boot = 0
  readonly #around: SimEnvironment
  readonly #random: SeededRandom
  readonly #inbox: ((process: Process, nowMs: number) => void)[] = []
  /** Datagrams that a slow process has not read yet. */
  readonly #datagrams: ((process: Process, nowMs: number) => void)[] = []
  /** Until when the process is slow, and how long its turns take at most. */
  #slow = { untilMs: Number.NEGATIVE_INFINITY, turnMs: 0 }
  /** When the frozen process continues, in the simulation's time. 0 if it is not frozen. */
  #hungUntilMs = 0
  /** True if rooms missed a tick while the process was frozen. */
  #roomsDue = false
  #wakeAtMs = Number.POSITIVE_INFINITY
  #eager = 0
  #ticking = false
  #lastShardId: string | undefined

  constructor(index: number, clock: MachineClock, seed: number, around: SimEnvironment, zone: string) {
    this.index = index
    this.self = {
      name: `shard-${index}`,
      address: `10.0.0.${index + 1}:7946`,
      url: `ws://10.0.0.${index + 1}:8080`,
      zone,
      weight: 1,
      draining: false,
    }
    this.clock = clock
    this.journals = new DiskFaults(around.sharedDisk)
    this.#around = around
    this.#random = new SeededRandom(seed)
  }

  get listens(): boolean {
    return this.process !== undefined
  }

  get hung(): boolean {
    return this.#hungUntilMs > this.#around.time.now()
  }

  get pace(): ProcessHost['pace'] {
    if (this.#isSlow) return 'slow'
    return this.#slow.untilMs + WAS_SLOW_MS > this.#around.time.now() ? 'was slow' : 'usual'
  }

  get #isSlow(): boolean {
    return this.#slow.untilMs > this.#around.time.now()
  }

  start(): void {
    const { rules, time, trace } = this.#around
    if (this.process !== undefined || time.now() < this.journals.mountsAtMs) return
    this.boot++
    const shardId = rules.shell.nextShardId(() => this.#random.uint32(), this.#lastShardId)
    this.#lastShardId = shardId
    this.#hungUntilMs = 0
    this.#inbox.length = 0
    this.#wakeAtMs = Number.POSITIVE_INFINITY
    trace.add(time.now(), 'starts', this.index, shardId)
    if (this.#roomsDue) this.#ticking = false
    this.#roomsDue = false
    this.process = new Process(this, this.#around, shardId, new SeededRandom(this.#random.uint32()))
    this.#run(() => {})
  }

  /** Ends the process at once, like `kill -9`. */
  crash(why: string): void {
    const { process } = this
    if (process === undefined) return
    this.#around.trace.add(this.#around.time.now(), why, this.index)
    process.gone()
    this.journals.cancelKill()
    this.process = undefined
    this.#slow.untilMs = Number.NEGATIVE_INFINITY
    this.#datagrams.length = 0
    this.#inbox.length = 0
    this.#hungUntilMs = 0
  }

  /** The machine dies for good. A fresh one takes its place behind its URL, with another name and address. */
  replace(): void {
    const { byAddress } = this.#around
    const { boot, index } = this
    this.crash('dies for good')
    this.journals.membership = undefined
    if (this.#around.sharedDisk === undefined) this.journals.files.clear()
    byAddress.delete(this.self.address)
    this.self = { ...this.self, name: `fresh-${boot}-shard-${index}`, address: `10.1.${boot}.${index + 1}:7946` }
    byAddress.set(this.self.address, this)
  }

  /** Freezes the process for a while, like SIGSTOP followed by SIGCONT. */
  hang(forMs: number): void {
    const { time, trace } = this.#around
    if (this.process === undefined || (this.hung && !this.#isSlow)) return
    trace.add(time.now(), 'hangs', this.index, forMs)
    this.#standStill(forMs)
  }

  /** For a while, each turn of the process takes up to `turnMs`. Its timers and reads happen only between two turns. */
  slowDown(forMs: number, turnMs: number): void {
    const { time, trace } = this.#around
    if (this.process === undefined) return
    trace.add(time.now(), 'is slow, with turns of', this.index, turnMs)
    this.#slow = { untilMs: time.now() + forMs, turnMs }
    if (!this.hung) this.#beginTurn()
  }

  /** Ends a hang and slowness. */
  recover(): void {
    this.#slow.untilMs = Math.min(this.#slow.untilMs, this.#around.time.now())
    if (this.hung) this.#resume()
  }

  #beginTurn(): void {
    this.#standStill(this.#slow.turnMs * (SHORTEST_TURN + (1 - SHORTEST_TURN) * this.#random.next()))
  }

  #standStill(forMs: number): void {
    const untilMs = this.#around.time.now() + forMs
    this.#hungUntilMs = untilMs
    this.clock.stoodStillMs = untilMs
    this.#around.time.at(untilMs, () => {
      if (this.#hungUntilMs === untilMs) this.#resume()
    })
  }

  /**
   * Continues a frozen process, and runs the timers and messages that waited for it. Whether timers or messages come
   * first is random, as on a real system.
   */
  #resume(): void {
    this.#around.trace.add(this.#around.time.now(), 'continues', this.index)
    this.#hungUntilMs = 0
    const datagrams = this.#datagrams.splice(0, this.#isSlow ? DATAGRAMS_A_TURN : MAX_INBOX)
    const waiting = [...this.#inbox.splice(0), ...datagrams]
    const due = [
      () => this.#run((process, nowMs) => process.node.tick(nowMs)),
      () => {
        if (this.#roomsDue) this.#tickRooms()
      },
      () => {
        for (const what of waiting) this.#run(what)
      },
    ]
    while (due.length > 0) due.splice(this.#random.int(0, due.length - 1), 1)[0]?.()
    if (this.#isSlow && !this.hung) this.#beginTurn()
  }

  /** Runs `what` in the process now. If the process is frozen, runs it when the process continues. */
  accept(what: (process: Process, nowMs: number) => void, lane: PeerLane = 'stream'): void {
    if (this.process === undefined) return
    const queue = lane === 'datagram' && this.#isSlow ? this.#datagrams : this.#inbox
    if (queue === this.#inbox && !this.hung) this.#run(what)
    else if (queue.length < MAX_INBOX) queue.push(what)
  }

  setRate(rate: number): void {
    this.clock.setRate(rate)
    this.#wakeAtMs = Number.POSITIVE_INFINITY
    if (!this.hung) this.#run(() => {})
  }

  startTicking(): void {
    if (this.#ticking) return
    this.#ticking = true
    this.#scheduleRoomTick()
  }

  #run(what: (process: Process, nowMs: number) => void): void {
    const { process } = this
    if (process === undefined) return
    what(process, this.clock.localMs)
    process.lookAtLease()
    if (process.ended === undefined) return this.#scheduleWake(process)
    this.crash(`shard ends: ${process.ended}`)
    if (!process.isLeaving) this.#restartSoon()
  }

  #restartSoon(): void {
    const { time } = this.#around
    const { boot } = this
    time.at(time.now() + 50 + 200 * this.#random.next(), () => {
      if (this.boot === boot) this.start()
    })
  }

  #scheduleRoomTick(): void {
    const { time } = this.#around
    const at = this.clock.trueAt(Math.floor(this.clock.localMs / ROOM_TICK_MS + 1) * ROOM_TICK_MS)
    // Rounding can make `at` the current time. The next tick must be later than that.
    time.at(Math.max(at, time.now() + 1), () => {
      if (this.hung) this.#roomsDue = true
      else this.#tickRooms()
    })
  }

  #tickRooms(): void {
    this.#ticking = false
    this.#roomsDue = false
    this.#run((process, nowMs) => {
      process.light.tick(nowMs)
      if (process.light.running.size > 0) this.startTicking()
    })
  }

  #scheduleWake(process: Process): void {
    const { time, invariants } = this.#around
    const { nextMs } = process.node
    if (nextMs === Number.POSITIVE_INFINITY) return
    const nowMs = time.now()
    const dueMs = this.clock.trueAt(nextMs)
    this.#eager = dueMs <= nowMs ? this.#eager + 1 : 0
    if (this.#eager === 20_000)
      invariants.accuse('shard never idle', `shard ${this.index} wants to run again after each of 20,000 ticks`)
    // Simulated timers fire slightly late, as on a real system, but never early.
    const atMs = Math.max(dueMs, nowMs + 0.05) + 0.7 * this.#random.next()
    if (atMs >= this.#wakeAtMs - 1) return
    this.#wakeAtMs = atMs
    const { boot } = this
    time.at(atMs, () => {
      if (this.boot !== boot || this.#wakeAtMs !== atMs) return
      this.#wakeAtMs = Number.POSITIVE_INFINITY
      this.accept((running, localMs) => running.node.tick(localMs))
    })
  }
}
