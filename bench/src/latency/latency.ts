/**
 * `npm run bench -- latency` measures the time from a press until the player's own screen, the server and another
 * player's screen show it. It simulates many bad networks, and measures a few of them over real sockets too.
 *
 *     --grid full           96 network conditions (default), or small: 12
 *     --only "datagram 100 50 5"   one condition: link, round trip, jitter, loss
 *     --jitter-shape        uniform (default) or exponential
 *     --warm-up 10          seconds before the measurement of each condition
 *     --seconds 40          seconds that are measured per simulated condition
 *     --real-seconds 30     seconds that are measured per condition over real sockets (only ordered links)
 *     --no-real             leaves out real sockets
 *     --display-hz 59.94    pictures per second on the players' screens
 *     --seed 1              seed of the random numbers
 *     --json                the last line is one JSON object
 *     --out file.json       also writes the result to this file
 *     --html report.html    writes a report
 *     --compare old.json    compares the result with an older one
 *     --duel                compares with Colyseus instead, with the options of `duel/duel.ts`
 *
 * The time starts when the page calls `room.press` in its event handler, and ends with the display frame
 * (`room.onFrame`) in which the page can draw the effect. Input device, browser, GPU and display are not included. They
 * add some 20 to 60 ms, whatever the netcode. The display rate of 59.94 Hz differs slightly from the tick rate, as on
 * real displays, so the time between a tick and the next frame varies.
 */

import { styleText } from 'node:util'
import { ProgressMeter } from '../../../tickmesh/src/commands/bench/progress-meter.ts'
import {
  type Condition,
  conditionOf,
  gridOf,
  nameOf,
  networkModelText,
} from '../../../tickmesh/src/traces/network-conditions.ts'
import { round } from '../figures.ts'
import { JITTER_SHAPE, option, readOptions, SEED } from '../options.ts'
import { playAll } from '../play-all.ts'
import { finish, heading, progress } from '../report.ts'
import { DELIVERY, prepareDelivery } from '../write-result.ts'
import { cellOf } from './distribution.ts'
import { SNAPSHOT_RATE, TICK_RATE } from './latency-game.ts'
import type { LatencyCell, LatencyResult } from './latency-result.ts'
import { showAgreement, showCells } from './latency-tables.ts'
import type { PlayReal, RealReport } from './real-process.ts'
import { judgeTimers } from './timer-lateness.ts'
import { type CellPlan, DRAIN_MS, playVirtual } from './virtual-cell.ts'

const SECOND = 1000

type Plan = ReturnType<typeof planOf>

export async function run(args: readonly string[]): Promise<void> {
  if (args.includes('--duel')) return (await import('./duel/duel.ts')).run(args)
  const plan = planOf(args)
  const deliver = await prepareDelivery(plan.given)
  const { cell } = plan
  const seconds = cell.measuredMs / SECOND
  heading(
    `Latency: ${plan.virtual.length} cells of ${seconds} s on virtual time, ${plan.real.length} over real sockets`,
  )
  const networkModel = [
    ...networkModelText(cell.jitterShape),
    'real sockets: WebSockets of this machine through a TCP relay with the same model, a process for each cell, timers of whole ms',
  ]
  for (const line of networkModel) progress(line)
  progress(
    'measured from the event handler to the frame that the page can draw; input device, GPU and display are not included',
  )
  const result: LatencyResult = {
    kind: 'latency',
    version: 1,
    seed: cell.seed,
    secondsPerCell: seconds,
    tickRate: TICK_RATE,
    snapshotRate: SNAPSHOT_RATE,
    displayHz: cell.displayHz,
    networkModel,
    ...(await playBoth(plan)),
  }
  showCells(result.cells)
  showAgreement(result.cells)
  judgeTimers(result.realTimersLateP99Ms)
  judgeOwnScreen(result.cells)
  await deliver(result)
  finish(args, result)
}

function planOf(args: readonly string[]) {
  const given = readOptions(args, {
    ...DELIVERY,
    jitterShape: JITTER_SHAPE,
    seed: SEED,
    warmUp: option.number(10, 0, 600),
    seconds: option.number(40, 1, 600),
    displayHz: option.number(59.94, 20, 360),
    realSeconds: option.number(30, 1, 600),
    only: option.text,
    grid: option.text,
    noReal: option.flag,
  })
  const { only, grid = 'full' } = given
  const real = given.noReal ? [] : only === undefined ? realPoints(grid) : [conditionOf(only)]
  const cell: CellPlan = {
    seed: given.seed,
    warmUpMs: given.warmUp * SECOND,
    measuredMs: given.seconds * SECOND,
    displayHz: given.displayHz,
    jitterShape: given.jitterShape,
  }
  return {
    given,
    virtual: only === undefined ? gridOf(grid) : [conditionOf(only)],
    real: real.filter(({ link }) => link === 'ordered'),
    cell,
    realCell: { ...cell, measuredMs: given.realSeconds * SECOND },
  }
}

/** All network conditions are simulated. Returns those that are measured over real sockets as well. */
function realPoints(grid: string): Condition[] {
  const points: readonly (readonly [rttMs: number, jitterMs: number, lossPct: number])[] =
    grid === 'small'
      ? [[200, 50, 0]]
      : [
          [40, 0, 0],
          [100, 0, 0],
          [200, 0, 0],
          [40, 20, 0],
          [100, 20, 0],
          [100, 20, 2],
        ]
  return points.map(([rttMs, jitterMs, lossPct]) => ({ rttMs, jitterMs, lossPct, link: 'ordered' }))
}

type Played = Pick<LatencyResult, 'cells' | 'realTimersLateP99Ms'>

async function playBoth(plan: Plan): Promise<Played> {
  const { virtual, real } = plan
  const meter = new ProgressMeter(virtual.length, real.length === 0 ? 0 : lengthOf(plan.realCell))
  const cells: LatencyCell[] = []
  for (const [index, condition] of virtual.entries()) {
    meter.begin(`cell ${index + 1} of ${virtual.length}: ${nameOf(condition)}`)
    cells.push(cellOf(condition, 'virtual', await playVirtual(condition, plan.cell)))
    meter.advance()
  }
  if (real.length === 0) {
    meter.end()
    return { cells }
  }
  const reports = await playRealOnes(plan, meter)
  meter.end()
  cells.push(...reports.map(({ cell }) => cell))
  return { cells, realTimersLateP99Ms: round(Math.max(...reports.map(({ timersLateP99Ms }) => timersLateP99Ms)), 2) }
}

function lengthOf({ warmUpMs, measuredMs }: CellPlan): number {
  return warmUpMs + measuredMs + DRAIN_MS
}

async function playRealOnes({ real, realCell }: Plan, meter: ProgressMeter): Promise<RealReport[]> {
  const what = `${real.length} ${real.length === 1 ? 'cell' : 'cells'} over real sockets`
  meter.begin(what)
  const timer = setInterval(() => meter.begin(what), SECOND)
  try {
    const tasks = real.map((condition, at) => ({ condition, plan: { ...realCell, seed: realCell.seed + at * 100 } }))
    // Each condition has a process of its own, so that their timers do not delay each other. The processes mostly wait.
    return await playAll<PlayReal>(new URL('./real-process.ts', import.meta.url), tasks, tasks.length)
  } finally {
    clearInterval(timer)
  }
}

/**
 * Prints whether the target for the player's own screen is met: for 99 % of the presses, the very next display frame
 * shows the press.
 */
function judgeOwnScreen(cells: readonly LatencyCell[]): void {
  const virtual = cells.filter(({ where }) => where === 'virtual')
  const missed = virtual.filter(({ ownFramesP99 }) => ownFramesP99 > 1)
  const worst = Math.max(...cells.map(({ ownFramesP99 }) => ownFramesP99))
  heading('Own screen')
  const text = `in ${virtual.length - missed.length} of ${virtual.length} simulated conditions, the next display frame shows a press (p99); the worst condition needs ${worst}`
  console.log(`  ${styleText(missed.length === 0 ? 'green' : 'red', text)}`)
}
