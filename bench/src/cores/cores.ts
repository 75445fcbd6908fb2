/**
 * `npm run bench -- cores`: what the players of each starter cost as deployed, and what players on two shards notice of
 * kills and a release.
 *
 *   --starters football,land (all by default)   --only cpu,faults (cpu by default)
 *   cpu:    --node PATH   --setups plain,deployed,lossless,all-webrtc,shards,standbys (deployed by default)
 *           --usual-only   --players 24   --warm-up 20   --seconds 5
 *   faults: --matches 4   --kills 10   --shard-flags="--standby 0" (none by default)
 *
 * The bench packs Tickmesh, and makes the games with `tickmesh new`. Players share the cores with the server.
 *
 * - cpu: docs/benchmarks/starters.md describes the method. The exit code is 1 if a row is invalid.
 * - faults: players are real clients without prediction, steered by the starter's bots. The shard with most rooms gets
 *   SIGKILL. Then the bench changes the players' speed, builds, and sends SIGHUP. To count inputs, it adds a press to the
 *   starter. A pause is a player's longest time without a snapshot.
 */

import { execFileSync } from 'node:child_process'
import { cpus, loadavg } from 'node:os'
import { starters as allStarters } from '../../../tickmesh/src/cli/starters.ts'
import { shareOut } from '../../../tickmesh/src/commands/bench/workers.ts'
import { PackedGame } from '../../../tickmesh/test/package/packed-game.ts'
import { round } from '../figures.ts'
import { machineText } from '../markdown-table.ts'
import { option, peekOption, readOptions } from '../options.ts'
import { finish, heading, judged, progress, table } from '../report.ts'
import { type CpuRow, cpuTable, measureCpu, SETUPS, type Setup } from './cpu.ts'
import { type FaultPlan, playThroughFaults } from './faults.ts'
import { EDITS, StarterGame } from './starter-game.ts'

export interface StarterResult {
  readonly cpu: readonly CpuRow[]
  readonly faults: Awaited<ReturnType<typeof playThroughFaults>> | undefined
  readonly load: number
}

const GOALS = { pauseMs: 400 }
const PARTS = option.list(['cpu', 'faults'], ['cpu'])

export async function run(args: readonly string[]): Promise<void> {
  const hasFaults = peekOption(args, 'only', PARTS).includes('faults')
  const { starters, only, setups, warmUp, node, ...given } = readOptions(args, {
    starters: option.list(hasFaults ? [...EDITS.keys()] : allStarters().map(({ name }) => name)),
    only: PARTS,
    node: readNode,
    setups: option.list(Object.keys(SETUPS) as Setup[], ['deployed']),
    usualOnly: option.flag,
    players: option.number(24, 1, 2_000),
    seconds: option.number(5, 1, 600),
    warmUp: option.number(20, 1, 600),
    matches: option.number(4, 1, 100),
    kills: option.number(10, 1, 100),
    shardFlags: (text) => ['--shards', '2', ...(text?.split(' ') ?? [])],
  })
  const plan = { ...given, warmUpSeconds: warmUp, node: node.path }
  progress('packing and installing Tickmesh')
  const packed = new PackedGame('tickmesh-cores-')
  await packed.install()
  const results: Record<string, StarterResult> = {}
  try {
    progress('building the starters')
    for (const game of await shareOut(cpus(), starters, (_core, name) => StarterGame.create(packed, name))) {
      heading(game.name)
      // CPU comes first, while the starter is unchanged.
      const cpu: CpuRow[] = []
      for (const setup of only.includes('cpu') ? setups : []) cpu.push(...(await measureCpu(game, setup, plan)))
      const faults = hasFaults ? await showFaults(game, plan) : undefined
      results[game.name] = { cpu, faults, load: round(loadavg()[0] ?? 0, 1) }
    }
  } finally {
    // If a starter fails, the earlier ones keep their rows.
    const rows = Object.values(results).flatMap(({ cpu }) => cpu)
    if (rows.length > 0) console.log(`\n${cpuTable(rows)}\n\n${plan.seconds} s a row, on ${machineText(node.version)}.`)
    if (rows.some(({ problem }) => problem !== undefined)) process.exitCode = 1
    packed.remove()
  }
  finish(args, { plan, ...results })
}

function readNode(given = process.execPath): { path: string; version: string } {
  try {
    const script = 'JSON.stringify({ path: process.execPath, version: process.versions.node })'
    return JSON.parse(execFileSync(given, ['--print', script], { encoding: 'utf8', stdio: 'pipe' }))
  } catch {
    throw new Error(`--node is "${given}", which does not run. Pass the path of a Node program.`)
  }
}

async function showFaults(game: StarterGame, plan: FaultPlan) {
  const faults = await playThroughFaults(game, plan)
  const { players, kill, release, presses, wrong, reasons } = faults
  table([
    [`${players} players`, ''],
    ['pause at a kill, median', judged(kill.medianMs, GOALS.pauseMs, ' ms')],
    ['pause at a kill, longest', `${kill.longestMs} ms`],
    ['pause at the release, median / longest', `${release.medianMs} / ${release.longestMs} ms`],
    ['presses made / dropped by the client / refused as late', Object.values(presses).join(' / ')],
    ['presses not made: paused for a reload', `${faults.pressesWhilePaused}`],
    ['presses lost', judged(wrong.pressesLost, 0)],
    ['presses applied twice', judged(wrong.pressesTwice, 0)],
    ['matches lost', judged(wrong.matchesLost, 0)],
    ['seats lost', judged(wrong.seatsLost, 0)],
    ['snapshots that a client could not read', judged(wrong.unreadableSnapshots, 0)],
    ['players who did not reload exactly once', judged(wrong.notReloadedOnce, 0)],
  ])
  for (const reason of reasons) progress(reason)
  if (Object.values(wrong).some((count) => count > 0)) process.exitCode = 1
  return faults
}
