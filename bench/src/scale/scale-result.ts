/** The figures of `npm run bench -- scale`, and their names. */

/** `goal` applies to 100 shards. */
const FIGURES = {
  sentKBps: { name: 'a shard sends, kB/s', goal: 'at most 250' },
  cpuPercent: { name: 'its CPU, %', goal: 'at most 10' },
  matchmakerPercent: { name: 'CPU of the matchmaking shard, %', goal: 'at most 40' },
  lobbyMs: { name: 'serving the lobby, ms of each 200', goal: 'at most 4' },
  clientKBps: { name: 'a lobby client gets for its room list, kB/s', goal: 'at most 2' },
  allListsKBps: { name: 'the same, with the list of people, kB/s', goal: '' },
  rebalanceMs: { name: 'rebalancing, ms every 5 s', goal: 'at most 2' },
  listedMs: { name: 'all shards list a new room, longest ms', goal: '' },
  heapMB: { name: 'heap of a shard, MB', goal: '' },
  joinCallMs: { name: 'longest call when a shard joins, ms', goal: 'at most 20' },
  takeoverSeconds: { name: 'a machine dies: all its rooms resume, s', goal: '' },
  lostAtDeath: { name: 'a machine dies: matches lost', goal: '0' },
  updateSeconds: { name: 'rolling update: time for a machine, s', goal: '' },
  updateWaitMs: { name: 'rolling update: longest quick match, ms', goal: '' },
  lostAtUpdate: { name: 'rolling update: matches lost', goal: '0' },
  callsAnswered: { name: 'calls answered, of 10,000 in a second', goal: '10,000' },
  rankedPerSecond: { name: 'ranked matches a second, of 600', goal: 'at least 500' },
  seatsPerSecond: { name: 'a crowd comes: seats a second', goal: 'at least 1,000' },
  crowdSeconds: { name: 'a crowd comes: all are seated, s', goal: 'at most 10' },
} as const

type FigureName = keyof typeof FIGURES
export const FIGURE_NAMES = Object.keys(FIGURES) as FigureName[]

/** A figure is NaN if what it times has not happened, and missing if it was not measured. */
export type Figures = Partial<Record<FigureName, number>>

export interface ScaleRun {
  readonly shards: number
  readonly rooms: number
  readonly figures: Figures
}

/** A line for the heading, and one for each figure that was measured. */
export function rowsOf(runs: readonly ScaleRun[]): string[][] {
  const heads = runs.map(({ shards, rooms }) => `${shards} / ${rooms}`)
  const rows = FIGURE_NAMES.filter((key) => runs.some(({ figures }) => key in figures)).map((key) => [
    FIGURES[key].name,
    ...runs.map(({ figures }) => textOf(figures[key])),
    FIGURES[key].goal,
  ])
  return [['shards / rooms', ...heads, 'goal at 100'], ...rows]
}

function textOf(value: number | undefined): string {
  if (value === undefined || Number.isNaN(value)) return '-'
  return String(value >= 100 ? Math.round(value) : Number(value.toPrecision(2)))
}
