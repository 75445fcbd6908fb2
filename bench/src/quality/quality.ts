/**
 * `npm run bench -- quality` measures how well a game plays on many kinds of bad networks, in virtual time.
 *
 *     --game arena          a shooter (default), or football: see football/football.ts
 *     --network all         profiles or trace files, against a fixed buffer: see networks/networks.ts
 *     --grid full           96 network conditions (default), or small: 12
 *     --only "datagram 100 50 5, ordered 40 0 0"   only these: link, round trip, jitter, loss
 *     --jitter-shape        uniform (default) or exponential
 *     --guessed             the server guesses late inputs for good, as in a game with bodies, so buffers are longer
 *     --warm-up 10          seconds before the measurement of each condition
 *     --seconds 60          seconds that are measured per condition; 30 in the small grid
 *     --players 8           players in the game
 *     --display-hz 60       pictures per second on their screens
 *     --seed 1              seed of the random numbers
 *     --processes 2         how many processes share the work; by default one per core
 *     --json                the last line is one JSON object
 *     --out file.json       also writes the result to this file
 *     --html report.html    writes a report
 *     --compare old.json    compares the result with an older one
 */

import { availableParallelism } from 'node:os'
import {
  type Condition,
  conditionOf,
  gridOf,
  nameOf,
  networkModelText,
} from '../../../tickmesh/src/traces/network-conditions.ts'
import { JITTER_SHAPE, option, peekOption, readOptions, SEED } from '../options.ts'
import { playAll } from '../play-all.ts'
import { finish, heading, progress } from '../report.ts'
import { DELIVERY, prepareDelivery } from '../write-result.ts'
import { PIXELS_PER_UNIT } from './measure.ts'
import type { QualityResult } from './quality-result.ts'
import { showQuality } from './quality-tables.ts'
import { targetsOf } from './targets.ts'
import type { CellTask, PlayCell } from './worker.ts'

const WORKER = new URL('./worker.ts', import.meta.url)
const TICK_RATE = 60
const SNAPSHOT_RATE = 20

export async function run(args: readonly string[]): Promise<void> {
  if (peekOption(args, 'network', option.flag)) return (await import('./networks/networks.ts')).run(args)
  const game = peekOption(args, 'game', option.choice(['arena', 'football']))
  if (game === 'football') return (await import('./football/football.ts')).run(args)
  if (peekOption(args, 'predict', option.flag)) throw new Error('--predict works only with --game football. Add that.')
  const { given, tasks, settings } = planOf(args)
  const deliver = await prepareDelivery(given)
  const { players, seconds, seed, warmUpSeconds, displayHz } = settings
  heading(`Netcode quality: ${tasks.length} cells of ${seconds} s with ${players} players, on virtual time`)
  const networkModel = networkModelText(settings.jitterShape)
  for (const line of networkModel) progress(line)
  const reports = await playAll<PlayCell>(WORKER, tasks, given.processes, (task) => nameOf(task.settings.condition))
  const cells = reports.map(({ cell }) => cell)
  const result: QualityResult = {
    kind: 'quality',
    version: 1,
    seed,
    players,
    secondsPerCell: seconds,
    warmUpSeconds,
    tickRate: TICK_RATE,
    snapshotRate: SNAPSHOT_RATE,
    displayHz,
    pixelsPerUnit: PIXELS_PER_UNIT,
    networkModel,
    cells,
    targets: targetsOf(cells),
    series: reports.flatMap(({ series }) => (series === undefined ? [] : [series])),
  }
  showQuality(result)
  progress('For networks that stall, such as Wi-Fi and LTE, pass --network all.')
  await deliver(result)
  finish(args, result)
}

function planOf(args: readonly string[]) {
  const given = readOptions(args, {
    ...DELIVERY,
    game: option.text,
    guessed: option.flag,
    jitterShape: JITTER_SHAPE,
    processes: option.number(availableParallelism(), 1, 64),
    seed: SEED,
    players: option.number(8, 2, 16),
    warmUp: option.number(10, 0, 600),
    seconds: option.number(undefined, 5, 3600),
    displayHz: option.number(60, 20, 360),
    only: option.text,
    grid: option.text,
    network: option.text,
  })
  const { only, grid = 'full', jitterShape, seed, players, displayHz } = given
  const conditions = only === undefined ? gridOf(grid) : only.split(',').map(conditionOf)
  const seconds = given.seconds ?? (grid === 'small' ? 30 : 60)
  const settings = {
    jitterShape,
    seed,
    players,
    warmUpSeconds: given.warmUp,
    seconds,
    displayHz,
    runsLateInputs: !given.guessed,
  }
  const tasks = conditions.map((condition): CellTask => {
    const withSeries = only !== undefined || hasSeries(condition)
    return { settings: { ...settings, condition }, withSeries }
  })
  return { given, tasks, settings }
}

/** The report has charts over time only for some network conditions. Returns true if this is one of them. */
function hasSeries({ rttMs, jitterMs, lossPct }: Condition): boolean {
  return (rttMs === 100 || rttMs === 200) && ((jitterMs === 20 && lossPct === 2) || (jitterMs === 50 && lossPct === 5))
}
