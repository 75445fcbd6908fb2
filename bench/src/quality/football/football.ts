/**
 * `npm run bench -- quality --game football` measures how a ball looks with each choice of `predict`, in virtual time.
 *
 *     --grid full           9 network conditions (default), or small: 3
 *     --predict own,near    only these choices; by default own, all and near
 *     --seconds 20          seconds that are measured per condition and choice
 *     --warm-up 2           seconds before that
 *     --players 6           players in the match
 *
 * --only, --jitter-shape, --seed, --processes, --json and --out work as in `quality`.
 *
 * The full grid has round trips of 50, 100 and 200 ms. Each has datagrams without jitter and loss, and both kinds of
 * link with 20 ms of jitter and 2 % loss. Each choice plays a match of its own. figures.ts defines the figures.
 */

import { writeFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { conditionOf, nameOf, networkModelText } from '../../../../tickmesh/src/traces/network-conditions.ts'
import { JITTER_SHAPE, option, peekOption, readOptions, SEED } from '../../options.ts'
import { playAll } from '../../play-all.ts'
import { finish, heading, progress, table } from '../../report.ts'
import { CHOICES } from './match.ts'
import { type Figures, type FootballResult, figuresOf } from './result.ts'
import type { PlayMatch } from './worker.ts'

const WORKER = new URL('./worker.ts', import.meta.url)
const RTTS = [50, 100, 200]
const GRIDS = {
  full: RTTS.flatMap((rtt) => [`datagram ${rtt} 0 0`, `datagram ${rtt} 20 2`, `ordered ${rtt} 20 2`]),
  small: RTTS.map((rtt) => `datagram ${rtt} 20 2`),
}

export async function run(args: readonly string[]): Promise<void> {
  for (const name of ['html', 'compare', 'display-hz'])
    if (peekOption(args, name, option.flag))
      throw new Error(`--${name} does not work with --game football. Leave it out.`)
  const given = readOptions(args, {
    game: option.text,
    jitterShape: JITTER_SHAPE,
    predict: option.list(CHOICES),
    seed: SEED,
    players: option.number(6, 2, 10),
    warmUp: option.number(2, 1, 600),
    seconds: option.number(20, 5, 3600),
    processes: option.number(availableParallelism(), 1, 64),
    grid: option.choice(['full', 'small']),
    out: option.text,
    only: option.text,
  })
  const { predict: choices, jitterShape, seed, players, seconds, processes, out } = given
  const settings = { jitterShape, seed, players, warmUpSeconds: given.warmUp, seconds }
  const conditions = (given.only?.split(',') ?? GRIDS[given.grid]).map(conditionOf)
  const tasks = conditions.flatMap((condition) => choices.map((predict) => ({ ...settings, condition, predict })))
  heading(`Football: ${tasks.length} matches of ${seconds} s with ${players} players, on virtual time`)
  const reports = await playAll<PlayMatch>(WORKER, tasks, processes, ({ condition }) => nameOf(condition))
  const result: FootballResult = {
    kind: 'football',
    version: 1,
    seed,
    players,
    secondsPerCell: seconds,
    networkModel: networkModelText(settings.jitterShape),
    cells: reports.map(({ settings: { condition, predict }, counts }) => ({
      ...condition,
      predict,
      ...figuresOf([counts], players),
    })),
    totals: choices.map((predict) => {
      const matches = reports.filter(({ settings }) => settings.predict === predict).map(({ counts }) => counts)
      return { predict, ...figuresOf(matches, players) }
    }),
  }
  show(result)
  if (out !== undefined) await writeFile(out, `${JSON.stringify(result)}\n`)
  finish(args, result)
}

function show({ cells, totals }: FootballResult): void {
  table([
    [
      'network',
      'predict',
      'inside %',
      'jolts',
      'sudden',
      'astray %',
      'wall %',
      'player jolts',
      'kick',
      'next frame %',
      'hit cm',
    ],
    ...cells.map((cell) => [nameOf(cell), cell.predict, ...columns(cell)]),
    ...totals.map((total) => ['all networks', total.predict, ...columns(total)]),
  ])
  progress('Pairs are: the player at the ball / those who watch. In brackets: the same count on the server.')
  progress('inside: frames of a contact that are drawn deeper in the ball than a tenth of its radius')
  progress("sudden: changes of the ball's step above 5 cm, a minute; jolts: those that the server's ball did not have")
  progress(
    "astray: frames with the ball further than its diameter from the server's path; wall: with its centre beyond a wall",
  )
  progress('player jolts: the own player / each other one, a minute; kick: frames until the ball answers, median')
  progress('hit: from the drawn ball to the one of ctx.seenBy on the server, median / 95th percentile')
}

function columns({ toucher, watcher, server, ...rest }: Figures): string[] {
  return [
    `${toucher.insidePct} / ${watcher.insidePct} (${server.insidePct})`,
    `${toucher.joltsPerMinute} / ${watcher.joltsPerMinute}`,
    `${toucher.suddenPerMinute} / ${watcher.suddenPerMinute} (${server.suddenPerMinute})`,
    `${toucher.astrayPct} / ${watcher.astrayPct}`,
    `${toucher.throughWallPct} / ${watcher.throughWallPct}`,
    `${rest.ownPlayerJoltsPerMinute} / ${rest.otherPlayerJoltsPerMinute}`,
    String(rest.kickFramesMedian ?? '-'),
    `${rest.kicksInNextFramePct} of ${rest.kicks}`,
    `${rest.hitErrorMedianCm} / ${rest.hitErrorP95Cm}`,
  ]
}
