/** Measures a soak of a deployed server as it goes, and sums it up. */
import { median, round, sum } from '../../figures.ts'
import { heading, judged, progress, table } from '../../report.ts'
import { robustSlope } from '../slope.ts'
import type { ImitatedContainer } from './imitated-container.ts'
import type { Visitors } from './visitors.ts'

export const MB = 2 ** 20
const METRICS_MS = 5_000
/** The server fills and warms up in this share of the run, which the slopes leave out. */
const WARM_UP_SHARE = 1 / 3
/** The slope compares all pairs of samples, so a long run uses only this many. */
const MAX_POINTS = 500
const FAILURES = ['cluster-room-lost', 'match-not-resumed', 'cluster-room-not-restored', 'shard-ended']
const TRENDS = ['memoryMb', 'heapMb', 'objectsMb', 'codeMb', 'buffersMb', 'rooms'] as const

export type Sample = Awaited<ReturnType<SoakMeter['sample']>>

export class SoakMeter {
  readonly #container: ImitatedContainer
  readonly #visitors: Visitors
  readonly #url: string
  readonly #startMs = performance.now()
  #before: { readonly ms: number; readonly server: number; readonly bench: number }

  constructor(container: ImitatedContainer, visitors: Visitors, metricsUrl: string) {
    this.#container = container
    this.#visitors = visitors
    this.#url = metricsUrl
    this.#before = this.#times()
  }

  /** The server's own figures are NaN while it does not answer. */
  async sample() {
    const text = await fetch(this.#url, { signal: AbortSignal.timeout(METRICS_MS) })
      .then((answer) => answer.text())
      .catch(() => '')
    const metric = (name: string, combine = sum): number => {
      const series = [...text.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'gm'))]
      return series.length === 0 ? Number.NaN : combine(series.map(([, value]) => Number(value)))
    }
    const [before, now] = [this.#before, this.#times()]
    this.#before = now
    const { counts, inside, refusals, lost } = this.#visitors
    const { objectBytes, codeBytes } = this.#container.collectedHeap
    return {
      seconds: round((now.ms - this.#startMs) / 1_000),
      memoryMb: round(this.#container.usedBytes / MB),
      heapMb: round(metric('nodejs_heap_size_used_bytes') / MB),
      objectsMb: round(objectBytes / MB, 2),
      codeMb: round(codeBytes / MB, 2),
      buffersMb: round(metric('nodejs_external_memory_bytes') / MB),
      rooms: metric('tickmesh_rooms'),
      roomMb: round(metric('tickmesh_room_memory_bytes', median) / MB, 1),
      players: inside.size,
      visits: counts.visits,
      resumes: metric('tickmesh_resumes_total'),
      refused: sum(Object.values(refusals)),
      lost: sum(Object.values(lost)),
      kills: this.#container.kills,
      serverCpuPct: round((100 * (now.server - before.server)) / (now.ms - before.ms)),
      benchCpuPct: round((100 * (now.bench - before.bench)) / (now.ms - before.ms)),
    }
  }

  #times() {
    const { user, system } = process.cpuUsage()
    return { ms: performance.now(), server: this.#container.cpuMs, bench: (user + system) / 1_000 }
  }
}

/** Admission control keeps a full server's memory flat, so a leak shows as fewer and fewer rooms. */
export function summaryOf(samples: readonly Sample[], container: ImitatedContainer, visitors: Visitors) {
  const steady = samples.slice(Math.floor(WARM_UP_SHARE * samples.length)).filter(({ rooms }) => rooms >= 0)
  const points = steady.filter((_, at) => at % Math.ceil(steady.length / MAX_POINTS) === 0)
  const trends = TRENDS.map((name) => ({
    name,
    median: median(steady.map((sample) => sample[name]).filter(Number.isFinite)),
    perHour: robustSlope(
      points.filter((sample) => sample[name] >= 0).map((sample) => [sample.seconds / 3_600, sample[name]]),
    ),
  }))
  const { kills, exits, peakBytes } = container
  const { counts, refusals, lost } = visitors
  return { kills, exits, peakMb: round(peakBytes / MB), ...counts, refusals, lost, trends }
}

interface Outcome extends ReturnType<typeof summaryOf> {
  readonly events: Readonly<Record<string, number>>
  readonly emptied: Sample
  readonly admitsAgain: boolean
}

export function hasPassed({ kills, exits, lost, events, admitsAgain }: Outcome): boolean {
  return kills + exits + Object.keys(lost).length === 0 && admitsAgain && !FAILURES.some((name) => name in events)
}

export function show(outcome: Outcome): void {
  const { kills, exits, peakMb, visits, onWebRtc, cuts, lost, refusals, events, trends, emptied } = outcome
  heading(`${visits} visits: ${onWebRtc} ended on WebRTC, and ${cuts} lost their connection once`)
  table([
    ['', ''],
    ['kills', judged(kills, 0)],
    ['crashes', judged(exits + (events['shard-ended'] ?? 0), 0)],
    ['visitors who lost their match', judged(sum(Object.values(lost)), 0)],
    ['peak memory', `${peakMb} MB`],
    ['after all have left', `${emptied.memoryMb} MB, ${emptied.rooms} rooms`],
    ['takes new rooms then', outcome.admitsAgain ? 'yes' : 'NO'],
  ])
  table([
    ['after the warm-up', 'median', 'slope per hour', '95 % interval'],
    ...trends.map(({ name, median, perHour: { slope, low, high } }) => [
      name,
      String(round(median, 1)),
      String(round(slope, 1)),
      `${round(low, 1)} to ${round(high, 1)}`,
    ]),
  ])
  progress('heapMb includes garbage. objectsMb and codeMb are its parts that survived the last full collection.')
  for (const [title, counts] of Object.entries({ refused: refusals, lost, logged: events }))
    for (const [reason, count] of Object.entries(counts)) progress(`${title} ${count} times: ${reason}`)
  if (!Object.keys(refusals).some((reason) => reason.includes('memory')))
    progress('No visitor was refused for memory. Raise --visitors, or lower --memory.')
}
