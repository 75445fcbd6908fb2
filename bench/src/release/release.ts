/**
 * `npm run bench -- release` releases new versions of a game on a real cluster while players come, play and go, and
 * measures what they notice.
 *
 *     --players 200   how many players there are at a time
 *     --quick         only two releases, with shorter matches and 24 players
 *     --slow 1        all clocks run so many times slower, for a machine that is too small for the players
 *     --json          the last line is one JSON object
 *
 * Each release stops one shard after the other by SIGTERM, with a drain of 30 s. Half of the players come in parties.
 * They play up to three matches of 15 s. A reload keeps only the tab's storage, and takes 500 ms. The bench fails if a
 * release met no reload, no party, or no match that moved on or ended as it should.
 *
 * - A refused join: a player asked for a match and got none.
 * - A lost match: a room ended for its players before its time.
 * - A lost input: the player made a press, and the match had not applied it when the player left.
 * - A lost seat: a player whose match moved on did not come back as the same player.
 * - A broken party: its members did not all get into their leader's room.
 * - The time to join: from asking for a match to its first snapshot, the first time with page, lobby and party.
 * - A wait: for each player and match, the time to join if it is over 500 ms, plus each standstill of over 300 ms.
 */

import { cpus, loadavg } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import { ProgressMeter } from '../../../tickmesh/src/commands/bench/progress-meter.ts'
import { round } from '../figures.ts'
import { buildBench } from '../load/build-servers.ts'
import { option, readOptions } from '../options.ts'
import { finish, heading, judged, table } from '../report.ts'
import { PlayerChurn } from './player-churn.ts'
import { type Figures, figuresOf, Observations, problemsOf } from './release-figures.ts'
import { ReleasedCluster, SHARDS } from './released-cluster.ts'
import { REAL_TIME, type Slowness, slowDown } from './slow-clock.ts'
import { LOAD_MS } from './tab.ts'
import { RELEASES, type Release } from './versions.ts'

/** The shards report the last players' presses within this time. */
const LAST_REPORTS_MS = 500
const WAIT_GOAL_MS = 2_000
const TOO_BUSY =
  'The shards were overloaded, so the waits also measure this machine. Use fewer --players, or a greater --slow.'

interface Plan {
  readonly players: number
  readonly matchMs: number
  readonly releases: readonly Release[]
  /** The caller has slowed down its own process in this way. */
  readonly slowness?: Slowness
}

export async function run(args: readonly string[]): Promise<void> {
  const given = readOptions(args, {
    players: option.number(undefined, 8, 2_000),
    slow: option.number(1, 1, 20),
    quick: option.flag,
  })
  const { quick: isQuick, players = isQuick ? 24 : 200 } = given
  const slowness = { factor: given.slow, sinceMs: Date.now() }
  slowDown(slowness)
  const result = await measureReleases({
    players,
    slowness,
    matchMs: isQuick ? 8_000 : 15_000,
    releases: RELEASES.filter((_, at) => !isQuick || at % 2 === 0),
  })
  show(result)
  finish(args, result)
  if (result.unproven.length > 0) throw new Error(`the run proves too little: ${result.unproven.join('; ')}.`)
}

export async function measureReleases({ players, matchMs, releases, slowness = REAL_TIME }: Plan) {
  const cluster = new ReleasedCluster(await buildBench('release', ['shard-process']), {
    version: 'first',
    matchMs,
    slowness,
  })
  const meter = new ProgressMeter(releases.length, 0, () => performance.now() * slowness.factor)
  const seen = new Observations()
  cluster.onEvent = (event) => seen.add(event, performance.now())
  let playerChurn: PlayerChurn | undefined
  try {
    meter.begin('starting the cluster and its players')
    await cluster.start()
    playerChurn = new PlayerChurn(cluster, players, matchMs)
    await wait(matchMs * 1.5)
    const startsMs: number[] = []
    const seconds: number[] = []
    for (const { name, to } of releases) {
      meter.begin(name)
      const fromMs = performance.now()
      startsMs.push(fromMs)
      await cluster.release(to)
      seconds.push(round((performance.now() - fromMs) / 1000, 1))
      await wait(matchMs)
      meter.advance()
    }
    const loadAverage = round(loadavg()[0] ?? 0, 1)
    await playerChurn.end()
    await wait(LAST_REPORTS_MS)
    const all = { turns: playerChurn.turns, parties: playerChurn.parties, seen }
    const [firstMs = 0] = startsMs
    const each = releases.map((release, at) => ({
      ...release,
      seconds: seconds[at] ?? 0,
      ...figuresOf(all, startsMs[at] ?? 0, startsMs[at + 1] ?? Number.POSITIVE_INFINITY),
    }))
    return {
      kind: 'release',
      players,
      shards: SHARDS,
      loadMs: LOAD_MS,
      matchMs,
      slow: slowness.factor,
      ...figuresOf(all, firstMs, Number.POSITIVE_INFINITY),
      before: figuresOf(all, 0, firstMs),
      releases: each,
      unproven: each.flatMap(unprovenOf),
      problems: problemsOf(all),
      loadAverage,
      cores: cpus().length,
    }
  } finally {
    meter.end()
    void playerChurn?.end()
    await cluster.end()
  }
}

/** Zeros mean nothing unless the release has met players in each situation. */
function unprovenOf(release: Release & Figures): string[] {
  const { name, movesOn, reloads, partyMatches, matchesMovedOn, seatsKept, matchesEndedOnOld } = release
  const lacks = [
    reloads === 0 && 'no page reloaded',
    partyMatches === 0 && 'no party played',
    movesOn && (matchesMovedOn === 0 || seatsKept === 0) && 'no match moved on with its players',
    !movesOn && matchesEndedOnOld === 0 && 'no match ended on the old version',
    !movesOn && matchesMovedOn > 0 && 'a match moved on that must not',
  ]
  return lacks.flatMap((lack) => (lack === false ? [] : `${lack} in "${name}"`))
}

function show(result: Awaited<ReturnType<typeof measureReleases>>): void {
  const columns: readonly Figures[] = [result.before, ...result.releases, result]
  const row = (name: string, key: keyof Figures, goal?: number) => [
    name,
    ...columns.map((figures) =>
      goal === undefined || figures[key] <= goal ? `${figures[key]}` : judged(figures[key], goal),
    ),
  ]
  heading(`${result.players} players on ${result.shards} shards; a page loads in ${result.loadMs} ms`)
  table([
    ['', 'before', ...result.releases.map(({ name }) => name), 'all releases'],
    row('joins', 'joins'),
    row('  refused', 'refusedJoins', 0),
    row('matches that moved on', 'matchesMovedOn'),
    row('  that ended on the old version', 'matchesEndedOnOld'),
    row('  lost', 'matchesLost', 0),
    row('inputs', 'inputs'),
    row('  lost', 'inputsLost', 0),
    row('  applied twice', 'inputsTwice', 0),
    row('  not made: paused for a reload', 'inputsWhilePaused'),
    row('reloads', 'reloads'),
    row('  back into the seat', 'seatsKept'),
    row('  seats lost', 'seatsLost', 0),
    row('matches of parties', 'partyMatches'),
    row('  parties broken', 'partiesBroken', 0),
    row('time to join, p50 in ms', 'joinMsP50'),
    row('  p99', 'joinMsP99'),
    row('wait, p50 in ms', 'waitMsP50', 0),
    row('  p99', 'waitMsP99', WAIT_GOAL_MS),
    row('  longest', 'waitMsMax'),
    row('  with a reload, p50', 'reloadWaitMsP50'),
    row('  with a reload, p99', 'reloadWaitMsP99'),
    row('warnings of overload', 'overloadWarnings'),
    ['seconds to replace all shards', '', ...result.releases.map(({ seconds }) => `${seconds}`), ''],
  ])
  console.log(`  load average ${result.loadAverage} on ${result.cores} cores`)
  if (result.slow > 1)
    console.log(`  All clocks ran ${result.slow} times slower, as if the machine were so much faster.`)
  if (result.overloadWarnings > 0 && result.waitMsP99 > WAIT_GOAL_MS) console.log(`  ${TOO_BUSY}`)
  for (const problem of result.problems) console.log(`  ${problem}`)
}
