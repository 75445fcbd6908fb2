/** The result of `tickmesh bench --players` as JSON, and how its figures are named. */

import type { GameFacts } from '../bench-player.ts'
import type { RampStep } from '../load-ramp.ts'
import { formatValue } from '../report-page/format.ts'
import type { Figure } from '../report-page/metric.ts'
import { firstLimitText } from './first-limit.ts'

/** One measurement. Figures of the server are null if its `/metrics` cannot be read. */
export interface LoadStep extends Pick<RampStep, 'rooms' | 'players' | 'tickLatenessP99Ms'> {
  readonly playersOnWebRtc: number
  readonly serverCpuPct: number | null
  readonly serverMemoryMb: number | null
  readonly lateInputsPct: number
  readonly bytesPerSecond: number
  /** How busy the busiest process with the bench's players was. */
  readonly playersBusyPct: number
  /** Why this load was too much. Null if it was held. */
  readonly problem: string | null
}

/** What the server has turned on. A result has these only if the bench started the server itself. */
export interface Features {
  readonly hasWebRtc: boolean
  readonly keepsMatches: boolean
}

export interface LoadResult extends GameFacts, Partial<Features> {
  readonly kind: 'load'
  readonly version: 1
  /** Null: the bench started the server itself. */
  readonly url: string | null
  readonly secondsPerStep: number
  readonly steps: readonly LoadStep[]
  /** The most players of a step that was held. */
  readonly playersHeld: number
  /** Null if no step was held, or if the server's CPU time is unknown. */
  readonly playersPerCore: number | null
  /** True if the search ended before a core was full. `playersPerCore` then follows from the CPU time of the last step. */
  readonly isEstimate: boolean
  readonly endedBy: 'server' | 'players' | 'time' | 'machine' | 'refusal'
  /** What ended the search, and what to do about it. */
  readonly end: string
}

/** The columns of the steps, in the terminal and the report. */
export const STEP_COLUMNS: readonly (readonly [name: string, text: (step: LoadStep) => string])[] = [
  ['players', ({ players }) => String(players)],
  ['on WebRTC', ({ playersOnWebRtc }) => String(playersOnWebRtc)],
  ['rooms', ({ rooms }) => String(rooms)],
  ['server CPU %', ({ serverCpuPct }) => formatValue(serverCpuPct, 1)],
  ['memory MB', ({ serverMemoryMb }) => formatValue(serverMemoryMb, 0)],
  ['ticks late p99 ms', ({ tickLatenessP99Ms }) => formatValue(tickLatenessP99Ms, 1)],
  ['late inputs %', ({ lateInputsPct }) => formatValue(lateInputsPct, 1)],
  ['down kB/s', ({ bytesPerSecond }) => formatValue(bytesPerSecond / 1000, 2)],
  ['bench busy %', ({ playersBusyPct }) => formatValue(playersBusyPct, 0)],
  ['outcome', ({ problem }) => problem ?? 'held'],
]

const COUNT = { unit: '', better: 'higher', digits: 0, minChange: 1, minRatio: 0.2 } as const

export const LOAD_FIGURES: readonly Figure<LoadResult>[] = [
  {
    ...COUNT,
    id: 'playersPerCore',
    name: 'Players per core',
    read: ({ playersPerCore }) => playersPerCore ?? undefined,
  },
  { ...COUNT, id: 'playersHeld', name: 'Players held', read: ({ playersHeld }) => playersHeld },
]

export function serverText({ url, hasWebRtc, keepsMatches }: LoadResult): string {
  return (
    url ?? `the built server, with ${hasWebRtc ? 'WebRTC' : 'WebSockets'}${keepsMatches ? ' and kept matches' : ''}`
  )
}

export function verdictOf(result: LoadResult): string {
  const held = result.steps.findLast(({ players, problem }) => players === result.playersHeld && problem === null)
  const sentences = [capacityOf(result)]
  if (held?.serverMemoryMb) sentences.push(`With ${held.players} players, it took ${held.serverMemoryMb} MB of memory.`)
  if (held !== undefined && result.hasWebRtc && held.playersOnWebRtc < held.players)
    sentences.push(`Only ${held.playersOnWebRtc} of them used WebRTC, which costs more than a WebSocket.`)
  if (held !== undefined && result.needsBots !== undefined)
    sentences.push(
      result.needsBots
        ? "That counts only people, and includes the cost of the server's bots."
        : "Emptier rooms cost more per player, because the server's bots fill them: measure that with --room-size 1.",
    )
  return [...sentences, ...firstLimitText(result)].join(' ')
}

function capacityOf({ playersHeld, playersPerCore, isEstimate }: LoadResult): string {
  if (playersHeld === 0) return 'No step was held.'
  const held = `The server held ${playersHeld} players.`
  if (playersPerCore === null)
    return `${held} Its CPU time is unknown, because /metrics cannot be read. Pass --metrics-token-file.`
  if (!isEstimate) return `A core holds ${playersPerCore} players.`
  return `${held} By its CPU time, a core holds about ${playersPerCore}. No core was full, so that is an estimate, and likely low.`
}
