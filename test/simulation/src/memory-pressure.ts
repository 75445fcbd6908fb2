/**
 * Gives each shard a container, whose free memory another program takes for some seconds. A shard that then starts a room
 * would be killed. The pressure has random numbers of its own.
 */
import type { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import type { Log } from '../../../server/src/log/log-line.ts'
import { MemoryHeadroom } from '../../../server/src/tick/memory-headroom.ts'
import type { Invariants } from './invariants.ts'
import type { Trace } from './trace.ts'

const MB = 2 ** 20
const BYTES = { limit: 512 * MB, idle: 90 * MB, room: 12 * MB }
/** What the other program leaves free: nothing, or enough for existing matches, but not for new rooms. */
const FREE_BYTES = { full: 2 * MB, tight: 80 * MB }
const MAX_GAP_MS = 8_000
const MAX_PRESSURE_MS = 8_000
const ALL_SHARDS_SHARE = 0.3
/** A shard's last reading may be this old, also on a slow clock. */
const NOTICED_MS = 500

type Level = keyof typeof FREE_BYTES
type Field = { readonly time: VirtualScheduler; readonly trace: Trace; readonly invariants: Invariants }

export class MemoryPressure {
  readonly counts = { pressures: 0, matchesWaited: 0 }
  readonly #field: Field
  readonly #pressures = new Map<number, { readonly level: Level; readonly fromMs: number; readonly untilMs: number }>()

  constructor(field: Field) {
    this.#field = field
  }

  start(random: SeededRandom, machines: number, endMs: number): void {
    const { time } = this.#field
    const fromMs = time.now() + MAX_GAP_MS * random.next()
    if (fromMs >= endMs) return
    time.at(fromMs, () => {
      const [only, isAll] = [random.int(0, machines - 1), random.next() < ALL_SHARDS_SHARE]
      const forMs = Math.min(endMs - fromMs, MAX_PRESSURE_MS * random.next())
      const level = random.int(0, 2) === 0 ? 'tight' : 'full'
      for (let index = 0; index < machines; index++) if (isAll || index === only) this.press(index, level, forMs)
      this.start(random, machines, endMs)
    })
  }

  press(index: number, level: Level, forMs: number): void {
    const { time, trace } = this.#field
    this.counts.pressures++
    this.#pressures.set(index, { level, fromMs: time.now(), untilMs: time.now() + forMs })
    trace.add(time.now(), `memory is ${level} for`, index, forMs)
  }

  /** The measure of a process on this machine. */
  headroomOf(index: number, nowMs: () => number, rooms: () => number): MemoryHeadroom {
    const { time, trace } = this.#field
    const log: Log = ({ event, room }) => {
      if (event === 'match-waits') this.counts.matchesWaited++
      trace.add(time.now(), event, index, room)
    }
    const read = () => {
      const [residentBytes, pressure] = [BYTES.idle + rooms() * BYTES.room, this.#pressureOn(index)]
      const usedBytes = pressure === undefined ? residentBytes : BYTES.limit - FREE_BYTES[pressure.level]
      return { limits: [{ name: 'the container', limitBytes: BYTES.limit, usedBytes }] as const, residentBytes }
    }
    return new MemoryHeadroom({ share: 0.85, processes: 1, log, nowMs, read })
  }

  roomStarted(index: number, room: string): void {
    const { time, invariants } = this.#field
    const pressure = this.#pressureOn(index)
    if (pressure?.level === 'full' && time.now() > pressure.fromMs + NOTICED_MS)
      invariants.accuse('room started without memory', `${room} on shard-${index}`)
  }

  #pressureOn(index: number) {
    const pressure = this.#pressures.get(index)
    return pressure !== undefined && this.#field.time.now() < pressure.untilMs ? pressure : undefined
  }
}
