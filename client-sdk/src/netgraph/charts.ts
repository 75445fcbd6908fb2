/** The charts of the net graph: for each one its figures, and how it is drawn. */

import { byteRate, figure, milliseconds, percentage } from './axis-scale.ts'
import { colours, type Plot } from './plot.ts'
import type { StatsHistory } from './stats-history.ts'
import { RATE_SLOTS, SLOTS } from './stats-history.ts'

/** A figure above a chart. `bad` returns true to show it in red. */
export interface Figure {
  readonly label: string
  readonly colour: string
  text(history: StatsHistory): string
  bad?(history: StatsHistory): boolean
}

export interface Chart {
  readonly figures: readonly Figure[]
  readonly unit: string
  draw(plot: Plot): void
}

/** Late inputs, missing snapshots, corrections and replays are counted over this many samples: about ten seconds. */
const WINDOW_SLOTS = 156
/** Losses, late inputs and missing snapshots are shown in red from this percentage on, because players notice them. */
export const BAD_PERCENT = 1
/** The top of the traffic scale is at least this, in kB/s. */
const MIN_RATE = 1

const lateInputs = (history: StatsHistory) => history.percent('lateInputs', 'predictedTick', WINDOW_SLOTS)
const starved = (history: StatsHistory) => history.percent('starvedFrames', 'drawnFrames', WINDOW_SLOTS)

const roundTrip: Chart = {
  figures: [
    { label: 'round trip', colour: colours.blue, text: (history) => milliseconds(history.recent('lastRttMs')) },
    { label: 'jitter', colour: colours.text, text: (history) => milliseconds(history.newest('jitterMs')) },
    {
      label: 'loss',
      colour: colours.text,
      text: (history) => percentage(history.newest('lossPct')),
      bad: (history) => history.newest('lossPct') >= BAD_PERCENT,
    },
  ],
  unit: 'ms',
  draw(plot) {
    plot.ground(plot.max('rttMs', plot.max('lastRttMs', 50)))
    plot.marks('framesLost', colours.bad)
    // The grey line is the shortest round trip of the last ten seconds. What is above it is delay in queues.
    plot.line('rttMs', colours.grey, 1)
    plot.body('lastRttMs', colours.blue)
  },
}

const lead: Chart = {
  figures: [
    { label: 'lead', colour: colours.violet, text: (history) => milliseconds(history.newest('leadMs')) },
    {
      label: 'margin',
      colour: colours.teal,
      text: (history) => milliseconds(history.recent('marginMs')),
      bad: (history) => history.recent('marginMs') < 0,
    },
    {
      label: 'late',
      colour: colours.text,
      text: (history) => percentage(lateInputs(history)),
      bad: (history) => lateInputs(history) >= BAD_PERCENT,
    },
  ],
  unit: 'ms',
  draw(plot) {
    const max = plot.max('leadMs', plot.max('marginMs', 50))
    plot.ground(max, Math.max(-max, plot.min('marginMs', 0)))
    plot.marks('lateInputs', colours.bad)
    plot.body('leadMs', colours.violet)
    plot.line('marginMs', colours.teal)
  },
}

const interpolation: Chart = {
  figures: [
    {
      label: 'interpolation',
      colour: colours.teal,
      text: (history) => milliseconds(history.newest('interpolationDelayMs')),
    },
    { label: 'lateness', colour: colours.grey, text: (history) => milliseconds(history.recent('snapshotLatenessMs')) },
    {
      label: 'starved',
      colour: colours.text,
      text: (history) => percentage(starved(history)),
      bad: (history) => starved(history) >= BAD_PERCENT,
    },
  ],
  unit: 'ms',
  draw(plot) {
    plot.ground(plot.max('interpolationDelayMs', plot.max('snapshotLatenessMs', 100)))
    plot.marks('starvedFrames', colours.bad)
    plot.line('snapshotLatenessMs', colours.grey, 1)
    plot.body('interpolationDelayMs', colours.teal)
  },
}

const corrections: Chart = {
  figures: [
    {
      label: 'corrections',
      colour: colours.amber,
      text: (history) => `${figure(history.perSecond('corrections', WINDOW_SLOTS) * 60)} / min`,
    },
    { label: 'largest', colour: colours.amber, text: (history) => figure(history.largestCorrection(WINDOW_SLOTS)) },
    {
      label: 'replays',
      colour: colours.grey,
      text: (history) => `${figure(history.perSecond('rollbacks', WINDOW_SLOTS))} /s`,
    },
  ],
  unit: 'units',
  draw(plot) {
    plot.ground(plot.history.largestCorrection(Number.POSITIVE_INFINITY))
    plot.marks('checkFailures', colours.bad)
    plot.spikes('corrections', 'lastCorrection', colours.amber)
  },
}

const traffic: Chart = {
  figures: [
    {
      label: 'in',
      colour: colours.blue,
      text: (history) =>
        byteRate(history.perSecond('snapshotsIn', 2 * RATE_SLOTS) + history.perSecond('controlIn', 2 * RATE_SLOTS)),
    },
    {
      label: 'out',
      colour: colours.violet,
      text: (history) =>
        byteRate(history.perSecond('inputsOut', 2 * RATE_SLOTS) + history.perSecond('controlOut', 2 * RATE_SLOTS)),
    },
    {
      label: 'control',
      colour: colours.amber,
      text: (history) =>
        byteRate(history.perSecond('controlIn', 2 * RATE_SLOTS) + history.perSecond('controlOut', 2 * RATE_SLOTS)),
    },
  ],
  unit: 'kB/s',
  draw(plot) {
    const max = plot.maxRate('snapshotsIn', 'controlIn', MIN_RATE)
    plot.ground(max, -plot.maxRate('inputsOut', 'controlOut', MIN_RATE))
    plot.stack('snapshotsIn', 'controlIn', colours.blue, colours.amber, 1)
    plot.stack('inputsOut', 'controlOut', colours.violet, colours.amber, -1)
  },
}

const server: Chart = {
  figures: [
    {
      label: 'tick late',
      colour: colours.blue,
      text: (history) => milliseconds(history.recent('serverTickLateMs')),
    },
    {
      label: 'overload',
      colour: colours.text,
      text: (history) => figure(history.newest('serverOverload')),
      bad: (history) => history.newest('serverOverload') > 0,
    },
    {
      label: 'snapshots',
      colour: colours.text,
      text: (history) => `${figure(history.perSecond('frames', 2 * RATE_SLOTS))} /s`,
    },
  ],
  unit: 'ms',
  draw(plot) {
    plot.ground(plot.max('serverTickLateMs', 10))
    plot.marks('serverOverload', colours.bad)
    plot.body('serverTickLateMs', colours.blue)
  },
}

const troubleWords = [
  ['stalls', 'stall', 'stalls'],
  ['refusedPresses', 'press refused', 'presses refused'],
  ['checkFailures', 'check failed', 'checks failed'],
] as const

/** All charts, from top to bottom: first the network, last the server. */
export const charts: readonly Chart[] = [roundTrip, lead, interpolation, corrections, traffic, server]

/** Serious problems of the last twenty seconds in words, such as "2 stalls"; usually empty. */
export function recentProblems(history: StatsHistory): string {
  const told: string[] = []
  for (const [name, one, more] of troubleWords) {
    const count = history.sum(name, SLOTS)
    if (count > 0) told.push(`${count} ${count === 1 ? one : more}`)
  }
  return told.join(', ')
}
