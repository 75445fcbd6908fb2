/**
 * The network between shards, for all tests, benches and simulations in virtual time. The same seed gives the same run.
 * Datagrams can be lost, duplicated and reordered. Streams stay in order: a lost packet delays everything behind it
 * until it is sent again, as with TCP. Each direction between two endpoints can be cut separately.
 */
import { SeededRandom } from '../../src/math/random.ts'
import { VirtualScheduler, type VirtualSchedulerOptions } from '../../src/time/virtual-scheduler.ts'

export type Lane = 'datagram' | 'stream'

/** How bad the network is. Shares go from 0 to 1. What is left out does not happen. */
export interface Weather {
  /** The least delay of a packet. */
  delayMs: number
  /** Mean of a random additional delay, exponentially distributed. */
  jitterMs?: number
  /** Maximum of a random additional delay, evenly distributed. */
  spreadMs?: number
  /** Share of packets that are lost. */
  loss?: number
  /** Mean number of datagrams that are lost in a row. Without it, each is lost independently. */
  lossBurst?: number
  /** Share of datagrams that arrive twice. The second one is late. */
  duplicate?: number
  /** Share of datagrams that are late, so that others overtake them. */
  reorder?: number
  /** A late datagram takes up to this much longer; 40 by default. */
  lateMs?: number
  /** Share of stream messages that break their connection. They are lost, with all that is on its way there. */
  breaks?: number
}

export const LAN: Readonly<Weather> = { delayMs: 0.3, jitterMs: 0.1 }

export interface Endpoint {
  /** False if no process runs on this machine. The machine then refuses connections. */
  readonly listens: boolean
  /** Counts how often the machine's process was started. A restart breaks all connections to it. */
  readonly boot: number
  /** Sets the timer of the process again. `run` calls it first, because a test may have called the process directly. */
  wake?(): void
}

export interface NetworkOptions extends VirtualSchedulerOptions {
  readonly seed?: number
  readonly weather?: Weather
}

const RETRANSMIT_MS = 200
const MAX_RETRANSMIT_MS = 3_200
/** A connection breaks if no data has got through for this long. */
const STREAM_TIMEOUT_MS = 12_000
const EXCHANGE_TIMEOUT_MS = 10_000
const LATE_MS = 40
const JITTER_CUT = 8
const MAX_ENDPOINTS = 2 ** 15

interface Segment {
  readonly arriveMs: number
  readonly boot: number
  readonly deliver: () => void
  readonly fail: (refused: boolean) => void
}

/** One direction of a connection. */
interface Pipe {
  /** The messages that have not arrived yet, in the order in which they were sent. */
  readonly segments: Segment[]
  pumping: boolean
  lastArriveMs: number
  stalledMs: number
}

/** Methods name an endpoint by its index, which `attach` returns. */
export class SimulatedNetwork<E extends Endpoint = Endpoint> {
  readonly time: VirtualScheduler
  readonly random: SeededRandom
  readonly endpoints: E[] = []
  weather: Weather
  /** Returns the share of packets that one direction loses, or undefined if `weather.loss` applies. 1 is a cut. */
  loss: ((from: E, to: E, lane: Lane) => number | undefined) | undefined
  /** The number of messages that have been sent over connections and have not arrived yet. */
  waiting = 0
  /** The number of datagrams and stream messages that were sent. */
  packets = 0
  /** For each direction: how many faults cut it at the moment. */
  readonly #cuts = new Map<number, number>()
  /** For each direction: the additional delay of `slowDown`. */
  readonly #heldUntilMs = new Map<number, number>()
  readonly #slowMs = new Map<number, number>()
  /** The directions that are in a burst of losses. */
  readonly #bursts = new Set<number>()
  readonly #pipes = new Map<number, Pipe>()
  /** Endpoints that refuse connections although their process runs, as behind a firewall. Datagrams still reach them. */
  readonly #refused = new Set<number>()

  constructor({ seed = 1, weather = LAN, ...time }: NetworkOptions = {}) {
    this.time = new VirtualScheduler(time)
    this.random = new SeededRandom(seed)
    this.weather = { ...weather }
  }

  get nowMs(): number {
    return this.time.now()
  }

  attach(endpoint: E): number {
    if (this.endpoints.length === MAX_ENDPOINTS) throw new Error(`a network has at most ${MAX_ENDPOINTS} endpoints`)
    return this.endpoints.push(endpoint) - 1
  }

  at(index: number): E {
    const endpoint = this.endpoints[index]
    if (endpoint === undefined) throw new Error(`there is no endpoint ${index}: only ${this.endpoints.length} exist`)
    return endpoint
  }

  run(ms: number): void {
    for (const endpoint of this.endpoints) endpoint.wake?.()
    this.time.runUntil(this.nowMs + ms)
  }

  /** Runs in steps of 50 ms until `reached` returns true, and returns how long that took. */
  until(reached: () => boolean, withinMs = 30_000): number {
    const startMs = this.nowMs
    while (!reached()) {
      if (this.nowMs - startMs > withinMs)
        throw new Error(`this did not happen within ${withinMs} ms: ${reached}\n${this.describe()}`)
      this.run(50)
    }
    return this.nowMs - startMs
  }

  /** The state of the endpoints, for the error of `until`. */
  describe(): string {
    return ''
  }

  after(ms: number, run: () => void): void {
    this.time.at(this.nowMs + ms, run)
  }

  /** Cuts one direction. Streams need both directions. Each cut needs its own `mend`. */
  cut(from: number, to: number): void {
    const key = keyOf(from, to)
    this.#cuts.set(key, (this.#cuts.get(key) ?? 0) + 1)
  }

  mend(from: number, to: number): void {
    const key = keyOf(from, to)
    const cuts = (this.#cuts.get(key) ?? 0) - 1
    if (cuts > 0) this.#cuts.set(key, cuts)
    else this.#cuts.delete(key)
  }

  /** Cuts both directions. */
  separate(a: number, b: number): void {
    this.cut(a, b)
    this.cut(b, a)
  }

  /** Makes a partition, which replaces `loss`. All endpoints that are in no group, also later ones, form one more. */
  split(groups: readonly (readonly E[])[]): void {
    const groupOf = (endpoint: E) => groups.findIndex((group) => group.includes(endpoint))
    this.loss = (from, to) => (groupOf(from) === groupOf(to) ? undefined : 1)
  }

  refuse(to: number, refuses: boolean): void {
    if (refuses) this.#refused.add(to)
    else this.#refused.delete(to)
  }

  /** Ends all cuts, partitions and refusals. Weather and slow links stay. */
  heal(): void {
    this.#cuts.clear()
    this.#refused.clear()
    this.loss = undefined
  }

  /** Adds a delay to both directions, until `speedUp` is called. */
  slowDown(a: number, b: number, byMs: number): void {
    this.#slowMs.set(keyOf(a, b), byMs).set(keyOf(b, a), byMs)
  }

  speedUp(): void {
    this.#slowMs.clear()
  }

  datagram(from: number, to: number, deliver: () => void): void {
    this.packets++
    if (this.#isLost(from, to)) return
    const { reorder, duplicate, lateMs = LATE_MS } = this.weather
    const late = this.#chance(reorder) ? lateMs * this.random.next() : 0
    this.#arrive(from, to, this.#travelMs(from, to) + late, deliver)
    if (this.#chance(duplicate)) this.#arrive(from, to, this.#travelMs(from, to) + lateMs * this.random.next(), deliver)
  }

  /** Sends a message over a connection. Calls `fail` if that is refused, or breaks before the message arrives. */
  stream(from: number, to: number, deliver: () => void, fail: (refused: boolean) => void): void {
    this.packets++
    const key = keyOf(from, to)
    const pipe = this.#pipes.get(key) ?? this.#openPipe(key)
    let arriveMs = this.nowMs + this.#travelMs(from, to)
    const loss = this.#lossOf(from, to, 'stream')
    // A cut adds no delay here: `#pump` waits for its end.
    for (let stall = RETRANSMIT_MS; stall <= MAX_RETRANSMIT_MS && loss < 1 && this.random.next() < loss; stall *= 2)
      arriveMs += stall
    pipe.lastArriveMs = Math.max(pipe.lastArriveMs, arriveMs, this.#heldUntilMs.get(from) ?? 0)
    pipe.segments.push({ arriveMs: pipe.lastArriveMs, boot: this.at(to).boot, deliver, fail })
    this.waiting++
    if (this.#chance(this.weather.breaks)) {
      this.#pipes.delete(key)
      return this.#break(pipe, false)
    }
    if (pipe.pumping) return
    pipe.pumping = true
    this.time.at(pipe.lastArriveMs, () => this.#pump(from, to, pipe, RETRANSMIT_MS))
  }

  /** What a machine sends on its connections from now on arrives at `untilMs` at the earliest. */
  holdStreams(from: number, untilMs: number): void {
    this.#heldUntilMs.set(from, untilMs)
  }

  /**
   * Sends a request over a connection, as gossip does. `serve` runs when the request arrives. `done` is called once:
   * with the reply, or with undefined after a failure or 10 s. `to` is undefined if no machine has the address.
   */
  exchange(
    from: number,
    to: number | undefined,
    serve: (reply: (bytes: Uint8Array | undefined) => void) => void,
    done: (bytes: Uint8Array | undefined) => void,
  ): void {
    let isDone = false
    const finish = (bytes: Uint8Array | undefined) => {
      if (isDone) return
      isDone = true
      cancelTimeout()
      done(bytes)
    }
    const fail = () => finish(undefined)
    const cancelTimeout = this.time.at(this.nowMs + EXCHANGE_TIMEOUT_MS, fail)
    if (to === undefined) return
    const reply = (bytes: Uint8Array | undefined) => this.stream(to, from, () => finish(bytes), fail)
    this.stream(from, to, () => serve(reply), fail)
  }

  /** Draws the delay of one packet in the present weather. */
  delayMs(): number {
    const { delayMs, jitterMs, spreadMs } = this.weather
    const jitter = jitterMs === undefined ? 0 : Math.min(JITTER_CUT, -Math.log(1 - this.random.next())) * jitterMs
    return delayMs + jitter + (spreadMs === undefined ? 0 : this.random.next() * spreadMs)
  }

  #travelMs(from: number, to: number): number {
    return this.delayMs() + (this.#slowMs.get(keyOf(from, to)) ?? 0)
  }

  #openPipe(key: number): Pipe {
    const pipe = { segments: [], pumping: false, lastArriveMs: 0, stalledMs: 0 }
    this.#pipes.set(key, pipe)
    return pipe
  }

  /** Delivers the messages that are due. During a cut, tries again after `stallMs`. */
  #pump(from: number, to: number, pipe: Pipe, stallMs: number): void {
    const { segments } = pipe
    if (this.#stopsStreams(from, to) || this.#stopsStreams(to, from)) {
      pipe.stalledMs += stallMs
      if (pipe.stalledMs > STREAM_TIMEOUT_MS) return this.#break(pipe, false)
      return this.after(stallMs, () => this.#pump(from, to, pipe, Math.min(MAX_RETRANSMIT_MS, 2 * stallMs)))
    }
    pipe.stalledMs = 0
    const target = this.at(to)
    for (let due = segments[0]; due !== undefined && due.arriveMs <= this.nowMs; due = segments[0]) {
      if (!target.listens || target.boot !== due.boot || this.#refused.has(to)) return this.#break(pipe, true)
      segments.shift()
      this.waiting--
      due.deliver()
    }
    const next = segments[0]
    pipe.pumping = next !== undefined
    if (next !== undefined) this.time.at(next.arriveMs, () => this.#pump(from, to, pipe, RETRANSMIT_MS))
  }

  #break(pipe: Pipe, refused: boolean): void {
    const broken = pipe.segments.splice(0)
    pipe.pumping = false
    pipe.stalledMs = 0
    this.waiting -= broken.length
    this.after(this.delayMs(), () => {
      for (const segment of broken) segment.fail(refused)
    })
  }

  #arrive(from: number, to: number, delayMs: number, deliver: () => void): void {
    this.after(delayMs, () => {
      if (!this.#cuts.has(keyOf(from, to)) && this.at(to).listens) deliver()
    })
  }

  #isLost(from: number, to: number): boolean {
    const key = keyOf(from, to)
    if (this.#cuts.has(key)) return true
    const loss = this.#lossOf(from, to, 'datagram')
    const { lossBurst } = this.weather
    if (lossBurst === undefined || loss === 1) return this.#chance(loss)
    // Gilbert model: all datagrams are lost during a burst, and none at other times.
    const isLost = this.#chance(this.#bursts.delete(key) ? 1 - 1 / lossBurst : loss / (1 - loss) / lossBurst)
    if (isLost) this.#bursts.add(key)
    return isLost
  }

  #stopsStreams(from: number, to: number): boolean {
    return this.#cuts.has(keyOf(from, to)) || this.#lossOf(from, to, 'stream') === 1
  }

  #lossOf(from: number, to: number, lane: Lane): number {
    return this.loss?.(this.at(from), this.at(to), lane) ?? this.weather.loss ?? 0
  }

  /** Draws no number for what cannot happen, so that a kind of fault that is not used changes no run. */
  #chance(share = 0): boolean {
    return share > 0 && this.random.next() < share
  }
}

function keyOf(from: number, to: number): number {
  return from * MAX_ENDPOINTS + to
}
