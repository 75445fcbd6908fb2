/** The figures of one measurement of the load bench. */
import { type RampStep, refusal } from '../../../tickmesh/src/commands/bench/load-ramp.ts'
import { round } from '../figures.ts'
import type { ServerFigures } from '../harness/measured-process.ts'
import type { Swarmed } from '../harness/swarm.ts'
import { spreadOf } from '../published/cells.ts'
import { PLAYERS_PER_ROOM } from './load-game.ts'

export interface Step extends RampStep {
  readonly microsPerClientTick: number
  /** CPU time of the process with the simulated players, as a share of one core. */
  readonly loadCpuShare: number
  readonly bytesPerClientPerSecond: number
}

export function stepOf(hz: number, figures: ServerFigures, measured: Swarmed): Step {
  const { players, wallMs: loadWallMs } = measured
  const rooms = players / PLAYERS_PER_ROOM
  const ticksDue = (rooms * hz * figures.wallMs) / 1000
  const inputsDue = (players * hz * loadWallMs) / 1000
  return {
    rooms,
    players,
    cpuShare: round(figures.cpuMicros / 1000 / figures.wallMs, 3),
    microsPerClientTick: round(figures.cpuMicros / figures.clientTicks, 2),
    tickLatenessP99Ms: figures.tickLatenessP99Ms,
    ticksShare: round(figures.roomTicks / ticksDue, 3),
    statesShare: round(measured.states / (figures.clientTicks * (loadWallMs / figures.wallMs)), 3),
    inputsShare: round(measured.inputs / inputsDue, 3),
    clientsBusyShare: round(measured.clientsBusyShare, 3),
    loadCpuShare: round(measured.cpuMicros / 1000 / loadWallMs, 3),
    bytesPerClientPerSecond: Math.round(measured.bytesIn / players / (loadWallMs / 1000)),
  }
}

/** Keeps the pairs in which both servers held their load. An overloaded server saves CPU time by doing less. */
export function validPairs(all: Readonly<Record<'ours' | 'theirs', readonly Step[]>>, hz: number) {
  const whyNot = all.ours.map((step, pair) => refusal(step, hz) ?? refusal(all.theirs[pair] ?? step, hz))
  const valid = (steps: readonly Step[]) => steps.filter((_, pair) => whyNot[pair] === undefined)
  const [ours, theirs] = [valid(all.ours), valid(all.theirs)]
  const microsOf = (step: Step | undefined) => step?.microsPerClientTick ?? Number.NaN
  return {
    ours,
    theirs,
    refusals: whyNot.filter((why) => why !== undefined),
    micros: spreadOf(ours.map(microsOf)),
    handWrittenMicros: spreadOf(theirs.map(microsOf)),
    ratio: spreadOf(ours.map((step, pair) => microsOf(step) / microsOf(theirs[pair]))),
  }
}
