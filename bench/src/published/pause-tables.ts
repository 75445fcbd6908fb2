/** How long players wait at a crash or a deploy. A pause that never ended has no length, so it makes its run invalid. */
import { numberText, tableText } from './cells.ts'
import type { Sources } from './sources.ts'

interface Pause {
  readonly medianMs: number | undefined
  readonly longestMs: number | undefined
}

const HEADINGS = ['event', 'pause, median, ms', 'longest, ms']

function pauseRow(event: string, pause: Pause | undefined): string[] {
  return [event, numberText(pause?.medianMs), numberText(pause?.longestMs)]
}

function lossText(made: number, lost: number, twice: number): string {
  const sent = `Players sent ${numberText(made)} inputs, and the servers`
  if (lost === 0 && twice === 0) return `${sent} applied each exactly once.`
  return `${sent} lost ${numberText(lost)} and applied ${numberText(twice)} twice.`
}

/** Names the counts that are not zero. */
function counted(counts: Readonly<Record<string, number>>): string[] {
  return Object.entries(counts).flatMap(([name, count]) => (count > 0 ? `${name}: ${count}` : []))
}

function clusterPauses(sources: Sources, part: 'failover' | 'vanish') {
  const [run] = sources.outputs(part)
  if (run === undefined) return undefined
  const lost = counted({ 'matches lost': run.matchesLost, 'players who did not resume': run.clientsWithoutFrames })
  const problems = [...lost, ...run.problems]
  if (problems.length > 0) {
    sources.leaveOut(part, `the run of \`${part}\``, problems)
    return undefined
  }
  const pauseOf = (gaps: typeof run.withWord) => gaps && { medianMs: gaps.gapMsP50, longestMs: gaps.gapMsMax }
  const losses = lossText(run.presses + run.messages, run.inputsLost, run.inputsTwice)
  return {
    supervised: pauseOf(run.withWord),
    unsupervised: pauseOf(run.withoutWord),
    summary: `The bench ${part === 'vanish' ? 'permanently paused' : 'killed'} ${run.killed} shards, and their matches resumed on other shards. ${losses}`,
  }
}

export function failoverTable(sources: Sources): string {
  const [kills, vanishes] = [clusterPauses(sources, 'failover'), clusterPauses(sources, 'vanish')]
  const table = tableText(HEADINGS, [
    pauseRow('a shard is killed, and a supervisor tells the others', kills?.supervised),
    pauseRow('a shard is killed, without a supervisor', kills?.unsupervised),
    pauseRow('a shard stops responding, as when its machine vanishes', vanishes?.unsupervised),
  ])
  return `${table}\n\n${[kills, vanishes].flatMap((run) => run?.summary ?? []).join('\n')}`
}

function machinePauses(sources: Sources) {
  const faults = sources.outputs('shard-kills')[0]?.football?.faults
  if (faults === undefined) return undefined
  const problems = counted({
    'matches lost': faults.wrong.matchesLost,
    'seats lost': faults.wrong.seatsLost,
    'unreadable snapshots': faults.wrong.unreadableSnapshots,
    'players who did not reload exactly once': faults.wrong.notReloadedOnce,
  })
  if (problems.length === 0) return faults
  sources.leaveOut('shard-kills', 'the run of `shard-kills`', problems)
  return undefined
}

export function shardKillsTable(sources: Sources): string {
  const faults = machinePauses(sources)
  const table = tableText(HEADINGS, [
    pauseRow('a shard is killed', faults?.kill),
    pauseRow('a deploy', faults?.release),
  ])
  if (faults === undefined) return table
  const { players, presses, wrong } = faults
  return `${table}\n\nAll ${players} players kept their seats. ${lossText(presses.made, wrong.pressesLost, wrong.pressesTwice)}`
}

export function restartTable(sources: Sources): string {
  const { deploy, kill, overlap } = sources.outputs('restart')[0]?.pauses ?? {}
  const row = (event: string, figures: typeof deploy) => [
    ...pauseRow(event, { medianMs: figures?.backMsMedian, longestMs: figures?.backMsMax }),
    numberText(figures?.undoneMsMax),
  ]
  return tableText(
    ['event', 'pause after the new server is ready, median, ms', 'longest, ms', 'most play time lost, ms'],
    [
      row('the host stops the server, and starts another on the same volume', deploy),
      row('the host kills the server, and starts another on the same volume', kill),
      row('the old and the new server run side by side, with one PostgreSQL', overlap),
    ],
  )
}

export function fullRestartTable(sources: Sources): string {
  const disk = sources.outputs('resume')[0]?.resume
  const database = sources.outputs('handover')[0]?.handover
  const row = (part: 'resume' | 'handover', event: string, rooms = 0, back = 0, ...times: (number | undefined)[]) => {
    if (back < rooms) sources.leaveOut(part, event, [`only ${back} of ${rooms} rooms resumed`])
    return [event, ...[rooms || undefined, ...times].map((value) => numberText(back < rooms ? undefined : value))]
  }
  const fromDisk = (event: 'deploy' | 'crash') => {
    const { rooms, ownRoomMs, resumeMs } = disk?.[event] ?? {}
    return row('resume', `\`strike\` from disk, after a ${event}`, disk?.rooms, rooms, ownRoomMs, resumeMs)
  }
  const { rooms, roomsMoved, newcomerMs, allRoomsMs } = database ?? {}
  return tableText(
    ['what resumes', 'rooms', 'first player seated, ms', 'all rooms back, ms'],
    [
      fromDisk('deploy'),
      fromDisk('crash'),
      row('handover', 'idle rooms through PostgreSQL', rooms, roomsMoved, newcomerMs, allRoomsMs),
    ],
  )
}
