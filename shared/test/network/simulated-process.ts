/**
 * A process on the simulated network. It runs one protocol of the cluster, or a whole node, and calls `tick` when that
 * is due. It has a clock of its own, and can stall, die and start again. Each rig extends it with its protocol.
 */
import type { Endpoint, Lane, SimulatedNetwork } from './simulated-network.ts'

export interface Program {
  readonly nextMs: number
  tick(nowMs: number): void
}

/** Gets the time on the clock of the process in which it runs. */
type Task = (nowMs: number) => void

/** What a process needs of its network. */
type Network = Pick<SimulatedNetwork, 'time' | 'nowMs' | 'attach' | 'datagram' | 'stream' | 'exchange'>

/** A timer is never shorter than this, so that time goes on even if a program always wants to run. */
const MIN_WAIT_MS = 0.01
const NEVER = Number.POSITIVE_INFINITY

export class SimulatedProcess implements Endpoint {
  readonly index: number
  boot = 0
  /** The clock of the process shows `offsetMs + rate * time of the network`. */
  offsetMs = 0
  rate = 1
  readonly #network: Network
  /** Undefined unless the process runs. */
  #program: Program | undefined
  #isSilent = false
  /** The messages and timers that wait for a stalled process. Undefined if it is not stalled. */
  #inbox: Task[] | undefined
  #cancelResume = (): void => {}
  #wakeMs = NEVER

  constructor(network: Network) {
    this.#network = network
    this.index = network.attach(this)
  }

  get isUp(): boolean {
    return this.#program !== undefined
  }

  get isStalled(): boolean {
    return this.#inbox !== undefined
  }

  get listens(): boolean {
    return this.isUp || this.#isSilent
  }

  get nowMs(): number {
    return this.local(this.#network.nowMs)
  }

  local(networkMs: number): number {
    return this.offsetMs + this.rate * networkMs
  }

  global(localMs: number): number {
    return (localMs - this.offsetMs) / this.rate
  }

  /** Starts a program, in place of the one that runs. */
  start(program: Program): void {
    this.kill()
    this.boot++
    this.#program = program
    this.wake()
  }

  /** Ends the process. Its machine then refuses connections. */
  kill(): void {
    this.#program = undefined
    this.#isSilent = false
    this.#inbox = undefined
    this.#wakeMs = NEVER
  }

  /** Ends the process as a power cut does: its machine does not even refuse connections. */
  silence(): void {
    this.kill()
    this.#isSilent = true
  }

  /** Lets messages and timers wait for `forMs`, or until `resume` is called. */
  stall(forMs = NEVER): void {
    this.#inbox ??= []
    this.#cancelResume()
    this.#cancelResume = this.#network.time.at(this.#network.nowMs + forMs, () => this.resume())
  }

  resume(): void {
    const waiting = this.#inbox ?? []
    this.#inbox = undefined
    for (const task of waiting) this.accept(task)
  }

  /** Runs a task in the process: now, or when its stall ends, or never if it has ended. */
  accept(task: Task): void {
    if (this.#program === undefined) return
    if (this.#inbox !== undefined) return void this.#inbox.push(task)
    task(this.nowMs)
    this.ran()
    this.wake()
  }

  /** Is called after each task. A rig can check its invariants here. */
  protected ran(): void {}

  /** Sets a timer on the clock of the process. It ends with the process. Returns a function that cancels it. */
  at(localMs: number, task: Task): () => void {
    const { boot } = this
    return this.#network.time.at(this.global(localMs), () => {
      if (this.boot === boot) this.accept(task)
    })
  }

  wake(): void {
    const program = this.#program
    if (program === undefined) return
    const atMs = Math.max(this.global(program.nextMs), this.#network.nowMs + MIN_WAIT_MS)
    if (atMs >= this.#wakeMs) return
    this.#wakeMs = atMs
    this.#network.time.at(atMs, () => {
      if (this.#wakeMs === atMs) this.accept(this.#tick)
    })
  }

  readonly #tick: Task = (nowMs) => {
    this.#wakeMs = NEVER
    if (this.#program !== undefined && this.global(this.#program.nextMs) <= this.#network.nowMs)
      this.#program.tick(nowMs)
  }

  /** Sends a message. `receive` runs in the other process. `refused` runs in this one, if a connection is refused. */
  send(to: SimulatedProcess | undefined, lane: Lane, receive: Task, refused?: Task): void {
    if (to === undefined || !this.isUp) return
    const deliver = () => to.accept(receive)
    if (lane === 'datagram') return this.#network.datagram(this.index, to.index, deliver)
    const { boot } = this
    this.#network.stream(this.index, to.index, deliver, (isRefused) => {
      if (isRefused && refused !== undefined && this.boot === boot) this.accept(refused)
    })
  }

  /** Sends a request. `serve` runs in the other process, and `answered` in this one. A reply without bytes is a failure. */
  exchange(
    to: SimulatedProcess | undefined,
    serve: (nowMs: number) => Uint8Array | string | undefined,
    answered: (bytes: Uint8Array | undefined, nowMs: number) => void,
  ): void {
    const { boot } = this
    this.#network.exchange(
      this.index,
      to?.index,
      (reply) =>
        to?.accept((nowMs) => {
          const bytes = serve(nowMs)
          reply(typeof bytes === 'string' ? undefined : bytes)
        }),
      (bytes) => {
        if (this.boot === boot) this.accept((nowMs) => answered(bytes, nowMs))
      },
    )
  }
}
