/**
 * `npm run bench -- quality --network all` plays `target-practice.ts` on networks that stall, in virtual time: with
 * Tickmesh's adaptive buffers, and with `fixed-buffer.ts` as the baseline. Both meet the same stalls.
 *
 *     --network all         every profile, or profiles and trace files with commas between
 *     --links ordered,datagram
 *     --guessed             the server guesses late inputs for good, as in a game with bodies
 *     --device slow         each display frame blocks the client for 30 ms
 *     --seconds 120         seconds that are measured per match
 *     --seed 1 --seeds 1    the first seed, and how many seeds each figure averages
 *     --processes 2         by default one per core
 *     --plot file.svg       plots the matches of the first seed over time
 *     --html file.html      the same plots as a page
 *     --out file.json       also writes the result to this file
 *     --compare old.json    compares the result with an older one
 *     --json                the last line is one JSON object
 */
import { writeFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { basename } from 'node:path'
import { isSlowDevice } from '@tickmesh/shared/internal'
import { compareGrids } from '../../../../tickmesh/src/commands/bench/compare-results.ts'
import { showComparison } from '../../../../tickmesh/src/commands/bench/comparison-text.ts'
import { networkName } from '../../../../tickmesh/src/commands/bench/network-grid/game-metrics.ts'
import { readJson, validated } from '../../../../tickmesh/src/commands/bench/read-result.ts'
import type { Figure } from '../../../../tickmesh/src/commands/bench/report-page/metric.ts'
import { readNetworkNames } from '../../../../tickmesh/src/traces/load-trace.ts'
import { LINKS, type LinkKind } from '../../../../tickmesh/src/traces/network-conditions.ts'
import { mean, round } from '../../figures.ts'
import { type Options, option, readOptions, SEED } from '../../options.ts'
import { playAll } from '../../play-all.ts'
import { finish, heading, progress, table } from '../../report.ts'
import { DELIVERY } from '../../write-result.ts'
import { FIXED_DELAY_MS, FIXED_LEAD_MS } from './fixed-buffer.ts'
import type { Played, Practice, playPractice } from './target-practice.ts'
import { type Timeline, timelinePlot } from './timeline-plot.ts'

type Figures = Played['figures']
type Cell = Practice['condition'] & Record<Practice['buffer'], Figures>

const WORKER = new URL('./worker.ts', import.meta.url)
const KIND = 'quality --network'
const BUFFERS = ['adaptive', 'fixed'] as const
const OPTIONS = {
  ...DELIVERY,
  network: (text = 'all') => readNetworkNames(text),
  links: option.list(LINKS),
  guessed: option.flag,
  device: (text: string | undefined) => (isSlowDevice(text) ? text : undefined),
  seconds: option.number(120, 5, 3600),
  seed: SEED,
  seeds: option.number(1, 1, 100),
  processes: option.number(availableParallelism(), 1, 64),
  plot: option.text,
}
const COLUMNS = [
  { id: 'latencyMs', name: 'lead + delay', unit: 'ms', digits: 0, better: 'lower', minChange: 3 },
  { id: 'lateInputsPct', name: 'late inputs', unit: '%', digits: 1, better: 'lower', minChange: 0.3 },
  { id: 'starvationPct', name: 'starved frames', unit: '%', digits: 1, better: 'lower', minChange: 0.3 },
  { id: 'correctionsPerMinute', name: 'corrections', unit: '/min', digits: 1, better: 'lower', minChange: 1 },
  { id: 'hitsPct', name: 'hits', unit: '%', digits: 1, better: 'higher', minChange: 0.5 },
] as const
const COMPARED = COLUMNS.map((one): Figure<Cell> => ({ ...one, minRatio: 0, read: (cell) => cell.adaptive[one.id] }))

export async function run(args: readonly string[]): Promise<void> {
  const given = readOptions(args, OPTIONS)
  const { seed, seeds, seconds } = given
  const old = given.compare === undefined ? undefined : validated(await readJson(given.compare), KIND, 1)
  const { cells, timelines } = await measure(given)
  const result = { kind: KIND, version: 1, seed, seeds, seconds, cells }
  for (const link of given.links) show(link, cells)
  if (old !== undefined) showComparison(compareGrids(old, result, COMPARED, ['seed', 'seeds', 'seconds'], networkName))
  const plot = timelinePlot(timelines).text
  if (given.out !== undefined) await writeFile(given.out, `${JSON.stringify(result)}\n`)
  if (given.plot !== undefined) await writeFile(given.plot, plot)
  if (given.html !== undefined)
    await writeFile(given.html, `<!doctype html><meta charset="utf-8"><title>Netcode over time</title>\n${plot}`)
  finish(args, result)
}

async function measure({ network, links, device, guessed, seconds, seed, seeds, processes }: Options<typeof OPTIONS>) {
  const conditions = network.flatMap((profile) =>
    links.map((link) => ({ link, profile, rttMs: 0, jitterMs: 0, lossPct: 0, ...(device && { device }) })),
  )
  const tasks = conditions.flatMap((condition) =>
    BUFFERS.flatMap((buffer) =>
      Array.from({ length: seeds }, (_, n) => ({ condition, buffer, guessed, seconds, seed: seed + n })),
    ),
  )
  const played = await playAll<typeof playPractice>(WORKER, tasks, processes, ({ condition }) => networkName(condition))
  const cells: Cell[] = []
  const timelines: Timeline[] = []
  for (const condition of conditions) {
    const [adaptive, fixed] = [played.splice(0, seeds), played.splice(0, seeds)]
    const figuresOf = (matches: readonly Played[]) => meanOf(matches.map(({ figures }) => figures))
    cells.push({ ...condition, adaptive: figuresOf(adaptive), fixed: figuresOf(fixed) })
    if (adaptive[0] && fixed[0])
      timelines.push({ title: networkName(condition), adaptive: adaptive[0].series, fixed: fixed[0].series })
  }
  return { cells, timelines }
}

function meanOf(all: readonly Figures[]): Figures {
  return Object.fromEntries(COLUMNS.map(({ id }) => [id, round(mean(all.map((one) => one[id])), 3)])) as Figures
}

function show(link: LinkKind, all: readonly Cell[]): void {
  const cells = all.filter((cell) => cell.link === link)
  const row = (name: string, some: readonly Cell[]) => {
    const [adaptive, fixed] = BUFFERS.map((buffer) => meanOf(some.map((cell) => cell[buffer])))
    return [
      name,
      ...COLUMNS.map(({ id, digits }) => `${adaptive?.[id].toFixed(digits)} (${fixed?.[id].toFixed(digits)})`),
    ]
  }
  heading(link === 'ordered' ? 'WebSocket' : 'Datagrams')
  table([
    ['', ...COLUMNS.map(({ name, unit }) => `${name}, ${unit}`)],
    ...cells.map((cell) => row(basename(cell.profile), [cell])),
    row('mean', cells),
  ])
  progress(
    `in brackets: a fixed lead of ${FIXED_LEAD_MS} ms and delay of ${FIXED_DELAY_MS} ms, above the median one-way delay`,
  )
}
