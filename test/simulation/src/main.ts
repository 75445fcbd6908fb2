/**
 * `npm run simulate [-- --seed 1 --shards 5 --minutes 2 --faults all|none|crash,hang,… --json]` simulates a whole
 * cluster in virtual time, causes faults, and checks that its guarantees hold. `-- --runs 1000` plays that many seeds
 * on up to 16 processors. If a guarantee is violated, the exit code is 1 and the output says how to repeat the run.
 * With `--authority`, the cluster has a simulated store as one more vote. The seed chooses the features of the game,
 * unless `--features` names them. `--versions` and `--saves` each add one. `--single` runs a single server with
 * `keepMatches`, which its host deploys and kills. `--machines 3` puts several shards on each machine, and lets whole
 * machines die. With `--memory`, shards run out of memory now and then. `--bank` plays only what concerns saved gold.
 */
import { parseArgs, styleText } from 'node:util'
import { round, sum, sumEach } from '../../../bench/src/figures.ts'
import { problemText } from '../../../bench/src/problem-text.ts'
import { figuresTable, finish, heading, progress, table } from '../../../bench/src/report.ts'
import { parseFaults, parseNames } from './fault-names.ts'
import { ALL_FEATURES } from './game/feature-names.ts'
import { foldHashes, type Played, playSeeds } from './many-runs.ts'
import { pairsOf, showPairs } from './pairwise-coverage.ts'
import { PLAY_COUNTS, type PlayCounts } from './play/play-counts.ts'
import { COUNTED, type RunResult, type RunSettings, runSimulation, type VersionCounts } from './run.ts'
import { type Choice, replayCommand, settingsOf, settingsOfMany } from './seeds.ts'
import { hostOf } from './single/single-run.ts'
import { STEPS, stepName } from './step-faults.ts'

const MAX_SHARDS = 60
const MAX_MACHINES = 20
const MAX_MINUTES = 600
const MAX_RUNS = 1_000_000

function numberOf(name: string, text: string | undefined, min: number, max: number, whole = true): number | undefined {
  if (text === undefined) return undefined
  const value = Number(text)
  if (value >= min && value <= max && (!whole || Number.isInteger(value))) return value
  throw new Error(`--${name} is "${text}", but must be a ${whole ? 'whole ' : ''}number from ${min} to ${max}.`)
}

function showViolations(settings: RunSettings, result: RunResult): void {
  for (const { rule, atMs, what } of result.violations) {
    console.log(styleText('red', `  seed ${settings.seed}, ${round(atMs, 1)} ms: ${rule}: ${what}`))
  }
  console.log(`  To repeat this run: ${replayCommand(settings)}`)
}

async function playOne(settings: RunSettings, json: boolean): Promise<void> {
  const { seed, shards, minutes } = settings
  const servers = settings.isSingle === true ? `a single server with ${hostOf(seed).name}` : `${shards} shards`
  heading(`Simulation: seed ${seed}, ${servers}, ${minutes} minutes, faults ${settings.faults.join(', ') || 'none'}`)
  const startMs = performance.now()
  const result = await runSimulation(settings)
  const seconds = (performance.now() - startMs) / 1000
  const { lastEvents, violations, stepsHit, ...counts } = result
  if (violations.length > 0) {
    console.log('  Last events before the first violation:')
    for (const line of lastEvents) console.log(`    ${line}`)
    showViolations(settings, result)
    process.exitCode = 1
  }
  table([
    ['events', 'faults', 'views', 'rooms', 'room ticks', 'frames', 'packets', 'recovered after'],
    [
      ...[
        counts.events,
        counts.faults,
        counts.views,
        counts.roomsOpened,
        counts.roomTicks,
        counts.frames,
        counts.packets,
      ].map(String),
      counts.healedMs === undefined ? 'never' : `${counts.healedMs} ms`,
    ],
  ])
  console.log(`  features: ${counts.met.features.join(', ') || 'none'}`)
  showMatches(counts)
  if (counts.saves !== undefined) figuresTable({ count: counts.saves })
  if (counts.bank !== undefined) figuresTable({ count: counts.bank })
  if (counts.memory !== undefined) figuresTable({ count: counts.memory })
  if (counts.single !== undefined) figuresTable({ count: counts.single })
  showVersions(counts.versions)
  console.log(
    `  ${round(counts.virtualSeconds)} virtual seconds in ${round(seconds, 2)} s, ${round(counts.events / seconds)} events/s, trace ${counts.traceHash}`,
  )
  if (violations.length === 0) console.log(styleText('green', '  no violations'))
  finish(json ? ['--json'] : [], {
    ...counts,
    stepsHit: stepsHit.map((at) => stepName(STEPS[at])),
    violations,
    seconds: round(seconds, 3),
    eventsPerSecond: round(counts.events / seconds),
  })
}

function showMatches(counts: PlayCounts): void {
  table([
    ['matches', 'lost', 'failovers', 'moves', 'committed ticks', 'inputs', 'lost', 'twice', 'effects', 'reconnects'],
    [
      counts.matches,
      counts.matchesLost,
      counts.failovers,
      counts.moves,
      counts.ticksHeld,
      counts.inputsAccepted,
      counts.inputsLost,
      counts.inputsTwice,
      counts.effects,
      counts.reconnects,
    ].map(String),
  ])
  table([
    ['presses not applied', 'dropped by clients', 'refused as late'],
    [counts.pressesLost, counts.pressesDropped, counts.pressesRefused].map(String),
  ])
  table([
    ['rests', 'skipped ticks', 'taken over in a rest'],
    [counts.rests, counts.ticksSkipped, counts.restsTakenOver].map(String),
  ])
}

async function playMany(runs: number, firstSeed: number, choice: Choice, json: boolean): Promise<void> {
  heading(`Simulation: ${runs} seeds from ${firstSeed}, faults ${choice.faults.join(', ') || 'none'}`)
  const startMs = performance.now()
  const all = settingsOfMany(firstSeed, runs, choice)
  const played = await playSeeds(all, ({ settings, result }, done) => {
    if (result.violations.length > 0) showViolations(settings, result)
    if (done % 50 === 0) progress(`${done} of ${all.length}, ${round((performance.now() - startMs) / 1000)} s`)
  })
  const seconds = (performance.now() - startMs) / 1000
  finishMany(played, seconds, json)
}

function finishMany(played: readonly Played[], seconds: number, json: boolean): void {
  const failing = played.filter(({ result }) => result.violations.length > 0)
  const violations = sum(failing.map(({ result }) => result.violations.length))
  const events = sum(played.map(({ result }) => result.events))
  showVersions(versionCounts(played).versions)
  const ofFeatures = featureCounts(played)
  for (const [name, counts] of Object.entries(ofFeatures)) figuresTable({ [name]: counts })
  const clusters = played.filter(({ settings }) => settings.isSingle !== true)
  const pairs = pairsOf(clusters.map(({ result }) => result.met))
  if (clusters.length > 0) showPairs(pairs)
  const colour = violations === 0 ? 'green' : 'red'
  const virtualHours = round(sum(played.map(({ result }) => result.virtualSeconds)) / 3600, 1)
  console.log(
    styleText(
      colour,
      `  ${played.length} runs, ${virtualHours} virtual hours, ${events} events in ${round(seconds, 1)} s: ${violations} violations`,
    ),
  )
  if (violations > 0) process.exitCode = 1
  finish(json ? ['--json'] : [], {
    runs: played.length,
    violations,
    failingSeeds: failing.map(({ settings }) => settings.seed),
    replay: failing.map(({ settings }) => replayCommand(settings)),
    traceHash: foldHashes(played.map(({ result }) => result.traceHash)),
    seconds: round(seconds, 1),
    virtualHours,
    events,
    faults: sum(played.map(({ result }) => result.faults)),
    views: sum(played.map(({ result }) => result.views)),
    roomTicks: sum(played.map(({ result }) => result.roomTicks)),
    ...playedCounts(played),
    ...ofFeatures,
    pairs,
    twins: sum(played.map(({ result }) => result.twins)),
    ...coverageOf(played),
    ...authorityCounts(played),
    ...versionCounts(played),
  })
}

function featureCounts(played: readonly Played[]): Record<string, Record<string, number>> {
  return Object.fromEntries(
    ([...COUNTED, 'single', 'memory'] as const).flatMap((name) => {
      const all = played.map(({ result }) => result[name]).filter((counts) => counts !== undefined)
      return all.length === 0 ? [] : [[name, sumEach(all)]]
    }),
  )
}

function authorityCounts(played: readonly Played[]): { authority?: Record<string, number> } {
  const all = played.flatMap(({ result }) => result.authority ?? [])
  if (all.length === 0) return {}
  return {
    authority: {
      requests: sum(all.map(({ requests }) => requests)),
      faults: sum(all.map(({ faults }) => faults)),
      failoverTrials: all.filter(({ trial }) => trial === 'failover').length,
      replacementTrials: all.filter(({ trial }) => trial === 'replacement').length,
    },
  }
}

function versionCounts(played: readonly Played[]): { versions?: VersionCounts } {
  const all = played.flatMap(({ result }) => result.versions ?? [])
  return all.length === 0 ? {} : { versions: sumEach(all) }
}

function showVersions(counts: VersionCounts | undefined): void {
  if (counts === undefined) return
  const { releases, rollbacks, upgrades, upgradesUndone, upgradeFaults, reloads, resumes } = counts
  table([
    ['releases', 'rollbacks', 'matches moved on', 'undone', 'faults in upgrades', 'reloads', 'back in their seats'],
    [releases, rollbacks, upgrades, upgradesUndone, upgradeFaults, reloads, resumes].map(String),
  ])
}

function playedCounts(played: readonly Played[]): Record<keyof PlayCounts, number> {
  const totals = PLAY_COUNTS.map((name) => [name, sum(played.map(({ result }) => result[name]))])
  return Object.fromEntries(totals)
}

/**
 * `STEPS` lists faults that happen right before or after a certain message. Returns how many of them the runs have
 * caused, and which are missing.
 */
function coverageOf(played: readonly Played[]): {
  stepFaults: number
  stepsSeen: number
  steps: number
  stepsNeverSeen: string[]
} {
  const times = STEPS.map(() => 0)
  for (const { result } of played) for (const at of result.stepsHit) times[at] = (times[at] ?? 0) + 1
  return {
    stepFaults: sum(times),
    stepsSeen: times.filter((count) => count > 0).length,
    steps: STEPS.length,
    stepsNeverSeen: STEPS.filter((_, at) => times[at] === 0).map((step) => stepName(step)),
  }
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      seed: { type: 'string', default: '1' },
      shards: { type: 'string' },
      machines: { type: 'string' },
      minutes: { type: 'string' },
      faults: { type: 'string', default: 'all' },
      features: { type: 'string' },
      runs: { type: 'string' },
      authority: { type: 'boolean', default: false },
      memory: { type: 'boolean', default: false },
      single: { type: 'boolean', default: false },
      versions: { type: 'boolean', default: false },
      saves: { type: 'boolean', default: false },
      bank: { type: 'boolean', default: false },
      'each-feature': { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
    },
  })
  if (values.single && (values.authority || values.memory || values.shards !== undefined))
    throw new Error('--single runs no cluster, so leave out --shards, --memory and --authority.')
  if (values.machines !== undefined && (values.single || values.authority))
    throw new Error('--machines runs a cluster without a tie-breaker, so leave out --single and --authority.')
  const machines = numberOf('machines', values.machines, 3, MAX_MACHINES)
  const choice: Choice = {
    shards: numberOf('shards', values.shards, machines ?? 1, MAX_SHARDS),
    ...(machines !== undefined && { machines }),
    minutes: numberOf('minutes', values.minutes, 0.1, MAX_MINUTES, false),
    faults: parseFaults(values.faults),
    features: values.features === undefined ? undefined : parseNames('features', ALL_FEATURES, values.features),
    hasAuthority: values.authority,
    isSingle: values.single,
    hasMemoryLimit: values.memory,
    hasVersions: values.versions,
    hasSaves: values.saves,
    hasBank: values.bank,
    forcesEach: values['each-feature'],
  }
  const seed = numberOf('seed', values.seed, 0, 0xffff_ffff) ?? 1
  const runs = numberOf('runs', values.runs, 1, MAX_RUNS)
  if (runs === undefined) await playOne(settingsOf(seed, choice), values.json)
  else await playMany(runs, seed, choice, values.json)
}

try {
  await main()
} catch (error) {
  console.error(problemText(error))
  process.exitCode = 1
}
