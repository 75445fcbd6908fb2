/** Makes disks slow, hung or full for some seconds. All processes that use a disk share this. */
import type { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import type { Trace } from './trace.ts'

const KINDS = ['slow', 'hung', 'full'] as const
export const TROUBLE_MS = { min: 500, max: 6_000 }
const MAX_CALL_MS = 1_500
/** A journal may need this long to catch up with its room. */
const CATCH_UP_MS = 3_000

export class DiskTrouble {
  count = 0
  readonly #time: VirtualScheduler
  readonly #trace: Trace
  #kind: (typeof KINDS)[number] = 'slow'
  #untilMs = Number.NEGATIVE_INFINITY
  #callMs = 0
  /** The machines whose disks are in trouble. Undefined: all. */
  #machines: readonly number[] | undefined

  constructor(time: VirtualScheduler, trace: Trace) {
    this.#time = time
    this.#trace = trace
  }

  strike(random: SeededRandom, machines?: readonly number[]): void {
    if (this.isRecent) return
    const forMs = TROUBLE_MS.min + (TROUBLE_MS.max - TROUBLE_MS.min) * random.next()
    this.begin(KINDS[random.int(0, KINDS.length - 1)] ?? 'slow', forMs, MAX_CALL_MS * random.next(), machines)
  }

  begin(kind: (typeof KINDS)[number], forMs: number, slowMs = MAX_CALL_MS, machines?: readonly number[]): void {
    this.count++
    this.#machines = machines
    this.#kind = kind
    this.#untilMs = this.#time.now() + forMs
    this.#callMs = { slow: slowMs, hung: forMs, full: 0 }[this.#kind]
    this.#trace.add(this.#time.now(), `the disk of ${machines ?? 'all'} is ${this.#kind} for`, -1, forMs)
  }

  /** What a machine with a disk of its own notices. */
  on(machine: number): Pick<DiskTrouble, 'delayMs' | 'isFull'> {
    const own = () => (this.#machines?.includes(machine) === false ? { delayMs: 0, isFull: false } : this)
    return {
      get delayMs() {
        return own().delayMs
      },
      get isFull() {
        return own().isFull
      },
    }
  }

  /** How much longer than usual a call takes that begins now. */
  get delayMs(): number {
    return Math.max(0, Math.min(this.#callMs, this.#untilMs - this.#time.now()))
  }

  get isFull(): boolean {
    return this.#kind === 'full' && this.#time.now() < this.#untilMs
  }

  /** Whether journals may be behind their rooms. */
  get isRecent(): boolean {
    return this.#time.now() < this.#untilMs + CATCH_UP_MS
  }
}
