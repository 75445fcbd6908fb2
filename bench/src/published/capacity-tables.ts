/** What the starters, shards, standbys and a large room cost, and what a core holds beside a hand-written server. */
import type { CpuRow, Setup } from '../cores/cpu.ts'
import type { RoomCost } from '../interest/interest.ts'
import { NO_FIGURE, numberText, ratioText, type Spread, spreadOf, spreadText, tableText } from './cells.ts'
import { STARTERS, type Starter } from './parts.ts'
import type { Sources } from './sources.ts'

const SETUP_TITLES: readonly (readonly [Setup, string])[] = [
  ['plain', 'one process on `ws`, without WebRTC and kept matches'],
  ['deployed', 'as deployed'],
  ['shards', 'as deployed, with `--shards 2`'],
  ['standbys', 'as deployed, with `--shards 2 --standby 1`'],
]

function usualLoad(sources: Sources, starter: Starter, setup: Setup = 'deployed'): CpuRow | undefined {
  const part = setup === 'deployed' ? starter : 'setups'
  const row = sources.outputs(part)[0]?.[starter]?.cpu.find((row) => row.setup === setup && row.load === 'usual')
  if (row?.problem === undefined) return row
  sources.leaveOut(part, `\`${starter}\`, ${setup}`, [row.problem])
  return undefined
}

/** The search returns a load that the server held. Its problem only says why it found no higher one. */
function highestLoad(sources: Sources, starter: Starter): CpuRow | undefined {
  if (usualLoad(sources, starter) === undefined) return undefined
  const row = sources.outputs(starter)[0]?.[starter]?.cpu.find(({ load }) => load !== 'usual')
  if (row?.problem !== undefined) sources.note(`\`${starter}\` shows its highest valid load`, [row.problem])
  return row
}

/** The value is that of the whole measurement, because a median of its thirds would hide periodic work. */
function corePercent(row: CpuRow | undefined): Spread | undefined {
  const thirds = spreadOf(row?.cpuShares.map((share) => 100 * share) ?? [])
  return row && thirds && { ...thirds, value: 100 * row.cpuShare }
}

function loadCells(row: CpuRow | undefined): string[] {
  return [numberText(row?.players), spreadText(corePercent(row)), numberText(row?.memoryMb)]
}

const LOAD_HEADINGS = ['players', '% of a core', 'memory, MB']

export function startersTables(sources: Sources): string {
  const usual = STARTERS.map((starter) => {
    const row = usualLoad(sources, starter)
    const setup = row
      ? `rooms of ${row.roomSize}, ${row.link}${row.shards > 1 ? `, ${row.shards} shards` : ''}`
      : NO_FIGURE
    return [`\`${starter}\``, setup, ...loadCells(row), numberText(row && row.players / row.cpuShare)]
  })
  const highest = STARTERS.flatMap((starter) => {
    const row = highestLoad(sources, starter)
    return row ? [[`\`${starter}\``, ...loadCells(row)]] : []
  })
  return [
    tableText(['usual load', 'set-up', ...LOAD_HEADINGS, 'players per core, extrapolated'], usual),
    tableText(['high load', ...LOAD_HEADINGS], highest),
  ].join('\n\n')
}

export function setupsTable(sources: Sources): string {
  const deployed = corePercent(usualLoad(sources, 'football'))
  const rows = SETUP_TITLES.map(([setup, title]) => {
    const row = usualLoad(sources, 'football', setup)
    return [title, ...loadCells(row), ratioText(corePercent(row), deployed)]
  })
  return tableText(['`football`', ...LOAD_HEADINGS, 'CPU, deployed = 1'], rows)
}

export function largeRoomTable(sources: Sources): string {
  const runs = sources.outputs('large-room')
  const row = (title: string, rounds: readonly (RoomCost | { failed: string })[]) => {
    const judged = rounds.map((round) => ('failed' in round ? round.failed : (round.disturbed ?? round)))
    const problems = judged.filter((round) => typeof round === 'string')
    const valid = judged.filter((round) => typeof round !== 'string')
    if (problems.length > 0)
      sources.leaveOut('large-room', `${problems.length} of ${runs.length} rounds ${title}`, problems)
    const cell = (read: (round: RoomCost) => number, digits = 0) => spreadText(spreadOf(valid.map(read)), digits)
    return [title, cell(({ cpu }) => 100 * cpu), cell((round) => round.bytesPerClientPerSecond / 1000, 1)]
  }
  const plainRuns = runs.map(({ withoutInterest }) => withoutInterest)
  const rows = [row('with `interest`', runs), row('without `interest`', plainRuns)]
  return tableText([`median and range of ${runs.length} rounds`, '% of a core', 'kB/s per client'], rows)
}

export function loadTable(sources: Sources): string {
  const [output] = sources.outputs('load-ws')
  if (output?.problem) sources.leaveOut('load-ws', 'the run', [output.problem])
  const run = output?.problem ? undefined : output
  if (run?.refusals.length) sources.leaveOut('load-ws', `${run.refusals.length} of ${run.pairs} rounds`, run.refusals)
  const row = (server: string, players?: number, micros?: Spread, memoryMb?: number, end?: string | null) => [
    `${server} on ws`,
    // The server may hold more if the simulated players gave out first, or the search ran out of steps.
    `${/^(load process|no step)/.test(end ?? '') ? 'at least ' : ''}${numberText(players)}`,
    spreadText(micros, 1),
    numberText(memoryMb),
  ]
  const table = tableText(
    ['server', 'players on one core', 'CPU per player and tick, µs', 'memory, MB'],
    [
      row('Tickmesh', run?.players, run?.microsPerClientTick, run?.memory.loadedMb, run?.rampEnd),
      row(
        'hand-written',
        run?.handWrittenPlayers,
        run?.handWrittenMicrosPerClientTick,
        run?.handWrittenMemory.loadedMb,
        run?.handWrittenRampEnd,
      ),
    ],
  )
  if (run === undefined) return table
  return `${table}\n\nCPU time is for ${numberText(run.comparedPlayers)} players, and memory for ${numberText(run.memory.players)}. Within a round, Tickmesh takes ${spreadText(run.vsHandWritten, 2)} times the CPU time of the hand-written server. These are medians and ranges of ${run.pairs} rounds. ${run.method}`
}
