/** Plays an author's game on a grid of networks, in virtual time, on all cores. */
import { availableParallelism } from 'node:os'
import { median, percentile } from '../../../testing/statistics.ts'
import { type Condition, networkModelText } from '../../../traces/network-conditions.ts'
import type { PlayChoices } from '../bench-player.ts'
import { gameWorker } from '../game-worker.ts'
import { ProgressMeter } from '../progress-meter.ts'
import type { Worker } from '../workers.ts'
import type { Calibration } from './calibration-run.ts'
import { networkName } from './game-metrics.ts'
import type { GameCell, GameCosts, GameResult } from './game-result.ts'
import type { GridTasks } from './grid-process.ts'
import { GridRunner } from './grid-runner.ts'
import { type PlayedCell, WARM_UP_MS } from './measure-network-condition.ts'
import { adviceFrom, byHowUsual, trialsFor } from './tuning-advice.ts'
import type { Changes } from './virtual-time-match.ts'

export interface GridPlan {
  readonly choices: PlayChoices
  readonly conditions: readonly Condition[]
  /** The measured time of each network. Undefined: as much as fits. */
  readonly seconds: number | undefined
  /** When to be done, on the clock of `performance.now()`. Networks that do not fit are left out. */
  readonly untilMs: number
}

type GridWorker = Worker<GridTasks>

/** Each worker has its own copy of the game, so more would take much memory. */
const MAX_WORKERS = 8
/** Few steps, so that two runs mostly choose the same. */
const SECONDS = [20, 10] as const
const MIN_SECONDS = 5
const USUAL_TRIALS = 2
/** The time that the networks leave to the trials. */
const MAX_TRIAL_MS = 8_000
const CALIBRATION_TIMEOUT_MS = 60_000
const GOOD_NETWORK: Condition = { link: 'ordered', rttMs: 100, jitterMs: 0, lossPct: 0 }

export async function runGrid(plan: GridPlan): Promise<GameResult> {
  const count = Math.min(availableParallelism(), MAX_WORKERS, plan.conditions.length)
  const workers = Array.from({ length: count }, () => gameWorker<GridTasks>('grid', import.meta.url))
  const meter = new ProgressMeter(count + plan.conditions.length + USUAL_TRIALS)
  meter.untilMs = plan.untilMs
  const runner = new GridRunner(workers, meter)
  try {
    const first = { choices: plan.choices, condition: GOOD_NETWORK }
    // All workers look, so that each has compiled the game before its CPU time is measured.
    const [look] = await runner.playEach(workers, {
      nameOf: () => 'memory',
      play: (worker) => worker.ask('look', first, CALIBRATION_TIMEOUT_MS),
    })
    if (look === undefined) throw new Error('The grid has no network.')
    return await playGrid(plan, runner, look)
  } finally {
    runner.end()
  }
}

/** The longest time per network with which `rounds` matches in a row end within `leftMs`. */
function secondsThatFit(rounds: number, msPerSecond: number, leftMs: number): number {
  return SECONDS.find((seconds) => rounds * (seconds + WARM_UP_MS / 1000) * msPerSecond <= leftMs) ?? MIN_SECONDS
}

async function playGrid(
  { choices, conditions, untilMs, ...plan }: GridPlan,
  runner: GridRunner<GridWorker>,
  { facts, settings, memory, msPerSecond }: Calibration,
): Promise<GameResult> {
  const { workers } = runner
  const rounds = Math.ceil(conditions.length / workers.length) + Math.ceil(USUAL_TRIALS / workers.length)
  const seconds = plan.seconds ?? secondsThatFit(rounds, msPerSecond, untilMs - performance.now())
  const expectedMs = (seconds + WARM_UP_MS / 1000) * msPerSecond
  let matchMs = expectedMs
  const fits = (keptMs = 0) => performance.now() + matchMs + keptMs <= untilMs
  const play = async (worker: GridWorker, condition: Condition, changes: Changes = {}): Promise<PlayedCell> => {
    const startMs = performance.now()
    const { link, rttMs, jitterMs, lossPct, profile, device } = condition
    const network = { link, rttMs, jitterMs, lossPct, ...(profile && { profile }), ...(device && { device }) }
    const task = { choices, condition: network, changes, seconds }
    const played = await worker.ask('play', task, CALIBRATION_TIMEOUT_MS + 10 * expectedMs)
    matchMs = performance.now() - startMs
    return played
  }
  const sorted = conditions.toSorted(byHowUsual)
  const attempts = await runner.playEach(sorted, {
    nameOf: networkName,
    fits: (condition) => sorted.indexOf(condition) < workers.length || fits(Math.min(matchMs, MAX_TRIAL_MS)),
    play: async (worker, condition) => ({ index: conditions.indexOf(condition), ...(await play(worker, condition)) }),
  })
  const played = attempts.toSorted((a, b) => a.index - b.index)
  const cells = played.map(({ cell }) => cell)
  const tried = await runner.playEach(trialsFor(settings, cells), {
    nameOf: ({ changes }) => `trying ${Object.keys(changes).join(' and ')}`,
    fits: () => fits(),
    play: async (worker, { before, changes, judge }) => judge((await play(worker, before, changes)).cell),
  })
  const costs = costsOf(cells, memory)
  return {
    kind: 'game',
    version: 1,
    ...facts,
    seed: choices.seed,
    secondsPerCell: seconds,
    roomOptions: choices.roomOptions ?? null,
    networkModel: networkModelText('uniform'),
    cells,
    skipped: conditions.length - cells.length,
    costs,
    advice: [...adviceFrom(settings, cells, costs), ...tried.filter((advice) => advice !== undefined)],
    series: played.map(({ series }) => series),
  }
}

function costsOf(cells: readonly GameCell[], memory: Calibration['memory']): GameCosts {
  const each = (name: keyof GameCosts & keyof GameCell) => cells.map((cell) => cell[name])
  return {
    // The first matches of a worker still run code that is not optimised.
    serverCpuPct: percentile(each('serverCpuPct'), 0.25),
    clientCpuPct: percentile(each('clientCpuPct'), 0.25),
    bytesPerSecond: median(each('bytesPerSecond')),
    bytesUpPerSecond: median(each('bytesUpPerSecond')),
    ...memory,
  }
}
