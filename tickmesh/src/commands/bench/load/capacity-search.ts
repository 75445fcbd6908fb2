/** Decides how many rooms a load test tries next, and says what ended it. */

import { round } from '../../../testing/statistics.ts'
import { MAX_BUSY_SHARE } from '../client-load.ts'
import { firstRefused, maxHeld, nextRooms, type RampStep, refusal } from '../load-ramp.ts'
import type { LoadResult, LoadStep } from './load-result.ts'
import type { PlayerFigures } from './players-process.ts'
import type { ServerMetrics } from './server-metrics.ts'

export type End = Pick<LoadResult, 'endedBy' | 'end'>

export interface Measurement {
  readonly rooms: number
  readonly players: number
  readonly figures: PlayerFigures
  readonly before: ServerMetrics | undefined
  readonly after: ServerMetrics | undefined
}

export interface SearchSettings {
  readonly maxPlayers: number
  readonly roomSize: number
  readonly tickRate: number
  readonly snapshotRate: number
  /** True if the server is known to be one process, so that it is full when one core is. */
  readonly hasOneCore: boolean
}

type Step = RampStep & { readonly shown: LoadStep }

const AIMED_BUSY = 0.85
/** An estimate leaves this share of a core to the players, as the search does. */
const USABLE_CORE_PCT = 93
/** A server that fails with less of a core has not failed for lack of CPU time. */
const FULL_ENOUGH_PCT = 60
const FIRST_ROOMS = 2
const BENCH_FULL = 'bench too busy'

export class CapacitySearch {
  readonly #settings: SearchSettings
  readonly #steps: Step[] = []
  /** The last step, if it failed for the first time. A single stall of the machine must not end the search. */
  #doubted: Step | undefined

  constructor(settings: SearchSettings) {
    this.#settings = settings
  }

  get steps(): readonly LoadStep[] {
    return [...this.#steps, ...(this.#doubted ? [this.#doubted] : [])].map(({ shown }) => shown)
  }

  add(measurement: Measurement): void {
    const step = stepOf(measurement, this.#settings)
    const isDoubted = step.shown.problem !== null && this.#doubted === undefined
    this.#doubted = isDoubted ? step : undefined
    if (!isDoubted) this.#steps.push(step)
  }

  /** The number of players to measure next, or what ends the search. */
  next(): number | End {
    const { maxPlayers, roomSize, snapshotRate } = this.#settings
    if (this.#doubted !== undefined) return this.#doubted.players
    const held = maxHeld(this.#steps, snapshotRate)
    if (held?.players === maxPlayers)
      return { endedBy: 'players', end: `All ${maxPlayers} players of --players were in. Ask for more.` }
    const wanted = nextRooms(this.#steps, snapshotRate, FIRST_ROOMS)
    const rooms = Math.min(wanted ?? 0, held === undefined ? Number.POSITIVE_INFINITY : affordableRooms(held))
    if (rooms > (held?.rooms ?? 0) * 1.04) return Math.min(maxPlayers, rooms * roomSize)
    const failed = firstRefused(this.#steps, snapshotRate)
    if (failed !== undefined && failed.shown.problem !== BENCH_FULL && wanted === undefined)
      return { endedBy: 'server', end: `At ${failed.players} players: ${failed.shown.problem}.${contention(failed)}` }
    const end =
      'This machine has no CPU time for more players. Use more cores, --url from several machines, or --random if your bots think much.'
    return { endedBy: 'machine', end }
  }

  outcome({ endedBy }: End): Pick<LoadResult, 'playersHeld' | 'playersPerCore' | 'isEstimate'> {
    const held = maxHeld(this.#steps, this.#settings.snapshotRate)
    const playersHeld = held?.players ?? 0
    const cpuPct = held?.shown.serverCpuPct ?? 0
    if (cpuPct <= 0) return { playersHeld, playersPerCore: null, isEstimate: false }
    if (endedBy === 'server' && this.#settings.hasOneCore && cpuPct >= FULL_ENOUGH_PCT)
      return { playersHeld, playersPerCore: playersHeld, isEstimate: false }
    const estimate = Number(((playersHeld * USABLE_CORE_PCT) / cpuPct).toPrecision(2))
    return { playersHeld, playersPerCore: Math.round(estimate), isEstimate: true }
  }
}

/** How many rooms the bench's own processes can play. They get cheaper as Node optimises them, so a few more are tried. */
function affordableRooms({ rooms, shown }: Step): number {
  const growth = (100 * AIMED_BUSY) / Math.max(1, shown.playersBusyPct)
  return growth > 1 ? Math.max(Math.floor(rooms * growth), Math.ceil(rooms * 1.1)) : rooms
}

function contention({ shown: { serverCpuPct } }: Step): string {
  if (serverCpuPct === null || serverCpuPct >= FULL_ENOUGH_PCT) return ''
  return ` The server used only ${Math.round(serverCpuPct)} % of a core. So other programs took its time, or single ticks are slow.`
}

function stepOf({ rooms, players, figures, before, after }: Measurement, settings: SearchSettings): Step {
  const { playerSeconds, busyShare, dropped, tickLatenessP99Ms } = figures
  // The counters of a server that has restarted begin at 0.
  const server = before && after && after.cpuSeconds >= before.cpuSeconds ? { before, after } : undefined
  const grown = (name: keyof ServerMetrics) => (server ? server.after[name] - server.before[name] : 0)
  const cpuShare = server && (1000 * grown('cpuSeconds')) / grown('atMs')
  const step: RampStep = {
    rooms,
    players,
    cpuShare: settings.hasOneCore ? (cpuShare ?? 0) : 0,
    tickLatenessP99Ms,
    ticksShare: 1 - grown('lostTicks') / Math.max(1, grown('ticks') + grown('lostTicks')),
    statesShare: dropped > 0 ? 0 : 1 - figures.overloadShare,
    inputsShare: 1,
    clientsBusyShare: busyShare,
  }
  const shown = {
    rooms,
    players,
    playersOnWebRtc: figures.onWebRtc,
    serverCpuPct: cpuShare === undefined ? null : round(100 * cpuShare, 1),
    serverMemoryMb: after === undefined ? null : round(after.memoryBytes / 1e6),
    tickLatenessP99Ms: round(tickLatenessP99Ms, 1),
    lateInputsPct: round((100 * figures.lateInputs) / Math.max(1, playerSeconds * settings.tickRate), 2),
    bytesPerSecond: round(figures.bytesIn / Math.max(1, playerSeconds)),
    playersBusyPct: round(100 * busyShare),
    problem: problemOf(step, dropped, settings.snapshotRate),
  }
  return { ...step, shown }
}

function problemOf(step: RampStep, dropped: number, snapshotRate: number): string | null {
  if (step.clientsBusyShare > MAX_BUSY_SHARE) return BENCH_FULL
  if (dropped > 0) return `${dropped} lost their connection`
  const problem = refusal(step, snapshotRate)
  return problem === 'states missing' ? 'rooms overloaded' : (problem ?? null)
}
