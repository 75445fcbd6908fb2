/**
 * The simulated network between machines. Datagrams can be lost, duplicated and reordered. Streams stay in order: a
 * lost packet delays everything behind it until it is sent again, as with TCP. Each direction between two machines can
 * be cut separately.
 */
import type { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'

export interface Weather {
  delayMs: number
  /** Each packet gets a random additional delay, exponentially distributed. This is its mean. */
  jitterMs: number
  /** Share of packets that are lost, from 0 to 1. */
  loss: number
  /** Share of packets that arrive twice. */
  duplicate: number
  /** Share of packets that other packets can overtake. */
  reorder: number
}

const FAIR: Readonly<Weather> = { delayMs: 0.3, jitterMs: 0.1, loss: 0, duplicate: 0, reorder: 0 }

export interface Port {
  /** Undefined if no process runs on this machine. The machine then refuses connections. */
  readonly process: object | undefined
  /** Counts how often the machine's process was started. A restart breaks all connections to it. */
  readonly boot: number
}

const RETRANSMIT_MS = 200
const MAX_RETRANSMIT_MS = 3_200
/** A connection breaks if no data has got through for this long. */
const STREAM_TIMEOUT_MS = 12_000
const REORDER_MS = 40
const JITTER_CUT = 8

interface Segment {
  readonly arriveMs: number
  readonly boot: number
  readonly deliver: () => void
  readonly fail: (refused: boolean) => void
}

/**
 * One direction of a connection. `segments` has the data that has not arrived yet, in the order in which it was sent.
 */
interface Pipe {
  readonly segments: Segment[]
  pumping: boolean
  lastArriveMs: number
  stalledMs: number
}

export class Network {
  weather: Weather = { ...FAIR }
  /** The number of messages that have been sent over connections and have not arrived yet. */
  waiting = 0
  sent = 0
  readonly #time: VirtualScheduler
  readonly #random: SeededRandom
  readonly #ports: Port[] = []
  /** For each direction between two machines: how many faults cut it at the moment. */
  readonly #cuts = new Map<number, number>()
  readonly #pipes = new Map<number, Pipe>()
  /** Machines that refuse connections although their process runs, as behind a firewall. Datagrams still reach them. */
  readonly #refused = new Set<number>()

  constructor(time: VirtualScheduler, random: SeededRandom) {
    this.#time = time
    this.#random = random
  }

  attach(port: Port): number {
    this.#ports.push(port)
    return this.#ports.length - 1
  }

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

  refuse(to: number, refuses: boolean): void {
    if (refuses) this.#refused.add(to)
    else this.#refused.delete(to)
  }

  healAll(): void {
    this.#cuts.clear()
    this.#refused.clear()
    this.weather = { ...FAIR }
  }

  datagram(from: number, to: number, deliver: () => void): void {
    this.sent++
    const { weather } = this
    if (this.#isLost(from, to)) return
    const late = weather.reorder > 0 && this.#random.next() < weather.reorder ? REORDER_MS * this.#random.next() : 0
    this.#arrive(from, to, this.delayMs() + late, deliver)
    if (weather.duplicate > 0 && this.#random.next() < weather.duplicate) {
      this.#arrive(from, to, this.delayMs() + REORDER_MS * this.#random.next(), deliver)
    }
  }

  /**
   * Sends a message over the connection from one machine to another. Calls `fail` if the connection is refused, or
   * breaks before the message arrives.
   */
  stream(from: number, to: number, deliver: () => void, fail: (refused: boolean) => void): void {
    this.sent++
    const key = keyOf(from, to)
    let pipe = this.#pipes.get(key)
    if (pipe === undefined) {
      pipe = { segments: [], pumping: false, lastArriveMs: 0, stalledMs: 0 }
      this.#pipes.set(key, pipe)
    }
    let arriveMs = this.#time.now() + this.delayMs()
    const { loss } = this.weather
    for (let stall = RETRANSMIT_MS; stall <= MAX_RETRANSMIT_MS && this.#random.next() < loss; stall *= 2)
      arriveMs += stall
    pipe.lastArriveMs = Math.max(pipe.lastArriveMs, arriveMs)
    const boot = this.#ports[to]?.boot ?? -1
    pipe.segments.push({ arriveMs: pipe.lastArriveMs, boot, deliver, fail })
    this.waiting++
    if (pipe.pumping) return
    pipe.pumping = true
    this.#time.at(pipe.lastArriveMs, () => this.#pump(from, to, pipe, RETRANSMIT_MS))
  }

  delayMs(): number {
    const { delayMs, jitterMs } = this.weather
    return delayMs + Math.min(JITTER_CUT, -Math.log(1 - this.#random.next())) * jitterMs
  }

  #pump(from: number, to: number, pipe: Pipe, stallMs: number): void {
    const nowMs = this.#time.now()
    if (this.#isCut(from, to) || this.#isCut(to, from)) {
      pipe.stalledMs += stallMs
      if (pipe.stalledMs > STREAM_TIMEOUT_MS) return this.#break(pipe, false)
      this.#time.at(nowMs + stallMs, () => this.#pump(from, to, pipe, Math.min(MAX_RETRANSMIT_MS, 2 * stallMs)))
      return
    }
    pipe.stalledMs = 0
    while (pipe.segments.length > 0 && (pipe.segments[0]?.arriveMs ?? 0) <= nowMs) {
      const segment = pipe.segments.shift()
      if (segment === undefined) break
      const port = this.#ports[to]
      if (port?.process === undefined || port.boot !== segment.boot || this.#refused.has(to)) {
        pipe.segments.unshift(segment)
        return this.#break(pipe, true)
      }
      this.waiting--
      segment.deliver()
    }
    const next = pipe.segments[0]
    pipe.pumping = next !== undefined
    if (next !== undefined) this.#time.at(next.arriveMs, () => this.#pump(from, to, pipe, RETRANSMIT_MS))
  }

  #break(pipe: Pipe, refused: boolean): void {
    const { segments } = pipe
    pipe.pumping = false
    pipe.stalledMs = 0
    this.waiting -= segments.length
    const broken = segments.splice(0)
    this.#time.at(this.#time.now() + this.delayMs(), () => {
      for (const segment of broken) segment.fail(refused)
    })
  }

  #arrive(from: number, to: number, delayMs: number, deliver: () => void): void {
    this.#time.at(this.#time.now() + delayMs, () => {
      if (!this.#isCut(from, to) && this.#ports[to]?.process !== undefined) deliver()
    })
  }

  #isLost(from: number, to: number): boolean {
    if (this.#isCut(from, to)) return true
    const { loss } = this.weather
    return loss > 0 && this.#random.next() < loss
  }

  #isCut(from: number, to: number): boolean {
    return this.#cuts.has(keyOf(from, to))
  }
}

function keyOf(from: number, to: number): number {
  return from * 4096 + to
}
