/**
 * `npm run bench -- hostile` runs all attacks at once against a local server on which 20 honest players share a room,
 * and reports how much these players notice.
 *   --seconds 60   total time of the attacks, which alternate with calm phases
 *   --quick        takes about a minute: all attacks for 18 s, and no wait for the attackers' seats and rooms to expire
 *   --share-cores  gives the server no core of its own
 *   --transport ws | uWebSockets.js | auto   --attacks a,b,c   --seed 1   --no-webrtc   --json
 *   --attack-kb, --attack-messages, --attack-connects   the most that all attackers together may send per second
 * The server uses its default limits. Honest players connect from 127.0.0.1 and each attack from its own loopback
 * addresses, so that limits per address apply. On Linux, the thread that runs the ticks gets a core to itself.
 *
 * The honest players turn their aim all the time, so nearly each of their ticks has an input that can be late.
 * After the attack `lagSwitch`, the bench measures what such a switch gains (`lag-switch-gains.ts`).
 */

import { availableParallelism } from 'node:os'
import { styleText } from 'node:util'
import { sum } from '../figures.ts'
import { option, readOptions } from '../options.ts'
import { finish, heading, judged, progress, table } from '../report.ts'
import { type Ratio, stretchPlan } from './attack-phases.ts'
import type { AttackOutcome } from './attack-tally.ts'
import { HONEST_PLAYERS } from './attacked-game.ts'
import { attackNamed, attacks } from './attacks.ts'
import { lagSwitch } from './attacks-of-play.ts'
import type { LagSwitchGains } from './lag-switch-gains.ts'
import { type AttackRunPlan, type AttackRunResult, runAttack } from './run-attack.ts'

/** `risePoints`: by how many percentage points the shares of late inputs and of starved frames may rise. */
const TARGETS = { crashes: 0, risePoints: 0.5, honestDisconnects: 0, rssGrowthMb: 50 } as const
/** The phases of a quick run are still long enough for the server to drop connections that send no hello. */
const QUICK = { seconds: 18, phaseSeconds: 6, warmUpMs: 3_000 } as const
const FULL = { seconds: 60, phaseSeconds: 5, warmUpMs: 5_000 } as const
/** The server's default. */
const MAX_REWIND_MS = 500
const REHEARSAL_MS = 3_000
/**
 * The longest wait after an attack, until the server is calm again. The server keeps the seats of lost players for 15
 * s, and then the empty rooms for 5 s.
 */
const REST_MS = 25_000

export async function run(args: readonly string[]): Promise<void> {
  const given = readOptions(args, {
    seconds: option.number(undefined, 2, 3600),
    transport: option.choice(['auto', 'ws', 'uWebSockets.js']),
    attackKb: option.number(1_500, 1, 1_000_000),
    attackMessages: option.number(3_000, 1, 1_000_000),
    attackConnects: option.number(60, 1, 100_000),
    seed: option.number(1, 0, 2 ** 31),
    attacks: option.text,
    quick: option.flag,
    noWebrtc: option.flag,
    shareCores: option.flag,
  })
  const pace = given.quick ? QUICK : FULL
  const seconds = given.seconds ?? pace.seconds
  const named = given.attacks?.split(',') ?? attacks.map(({ name }) => name)
  for (const name of named) attackNamed(name)
  const plan: AttackRunPlan = {
    transport: given.transport,
    webrtc: !given.noWebrtc,
    attacks: named,
    players: HONEST_PLAYERS,
    stretches: stretchPlan(seconds, pace.phaseSeconds),
    warmUpMs: pace.warmUpMs,
    rehearsalMs: REHEARSAL_MS,
    restMs: REST_MS,
    sweeps: given.quick,
    seeksGains: named.includes(lagSwitch.name),
    sharesCores: given.shareCores,
    intensity: { kiloBytes: given.attackKb, messages: given.attackMessages, connects: given.attackConnects },
    seed: given.seed,
    onStage: progress,
  }
  heading(
    `Attack run: ${named.length} attacks at once for ${seconds} s, against a server with ${HONEST_PLAYERS} honest players in one room`,
  )
  const siege = await runAttack(plan)
  print(siege)
  // A crash or a lost connection is a bug, no matter on which machine. Late inputs and memory use may also come from
  // a busy machine, so they do not fail the command.
  if (siege.crashes > 0 || siege.honestDisconnects > 0) process.exitCode = 1
  const { intensity } = plan
  finish(args, {
    kind: 'hostile',
    seconds,
    quick: given.quick,
    players: HONEST_PLAYERS,
    cores: availableParallelism(),
    intensity,
    ...siege,
  })
}

function print(siege: AttackRunResult): void {
  const { calm, attack } = siege
  heading(
    `What the honest players noticed (server on ${siege.transport}, ${siege.hasOwnCore ? 'with' : 'without'} a core of its own)`,
  )
  table([
    ['', 'calm', 'under attack'],
    ['tick lateness p50', `${calm.tickLatenessP50Ms} ms`, `${attack.tickLatenessP50Ms} ms`],
    ['tick lateness p99', `${calm.tickLatenessP99Ms} ms`, `${attack.tickLatenessP99Ms} ms`],
    ['  p99 without waiting for a core', `${calm.ownLatenessP99Ms} ms`, `${attack.ownLatenessP99Ms} ms`],
    ['  p99 of all rooms', `${calm.allRoomsLatenessP99Ms} ms`, `${attack.allRoomsLatenessP99Ms} ms`],
    ['tick lateness max', `${calm.tickLatenessMaxMs} ms`, `${attack.tickLatenessMaxMs} ms`],
    ['late inputs', percent(calm.inputsLateShare, 2), percent(attack.inputsLateShare, 2)],
    ['starved frames', percent(calm.framesStarvedShare, 2), percent(attack.framesStarvedShare, 2)],
    ['CPU of the server', percent(calm.serverCpu), percent(attack.serverCpu)],
    ['CPU of the honest players', percent(calm.honestCpu), percent(attack.honestCpu)],
    ['CPU of the attackers', '', percent(siege.attackerCpu)],
  ])
  const { honestTickLatenessSpread: ratio, ownLatenessRatio: own } = siege
  progress(`tick lateness p99, attack / calm: ${ratio.value} (90 % interval: ${spread(ratio)})`)
  progress(`the same without waiting for a core: ${own.value} (${spread(own)})`)
  heading('How the attacks ended')
  table([
    ['', 'attempts', 'opened', 'refused', 'dropped', 'left', 'got a reason', 'kB', 'ms until dropped'],
    ...siege.attacks.map(attackRow),
  ])
  for (const { name, refused, dropped } of siege.attacks) {
    const ends = [...named(refused, 'refused'), ...named(dropped, 'dropped')]
    if (ends.length > 0) progress(`${name}: ${ends.join(', ')}`)
  }
  if (siege.gains !== undefined) printGains(siege.gains)
  heading('Verdict')
  table([
    ['', ''],
    ['crashes', judged(siege.crashes, TARGETS.crashes)],
    ['late inputs, attack - calm', judged(siege.lateInputsRise, TARGETS.risePoints, ' points')],
    ['starved frames, attack - calm', judged(siege.starvedFramesRise, TARGETS.risePoints, ' points')],
    ['honest disconnects', judged(siege.honestDisconnects, TARGETS.honestDisconnects)],
    ['memory growth', judged(siege.rssGrowthMb, TARGETS.rssGrowthMb, ' MB')],
  ])
  for (const problem of [...siege.problems, ...siege.disconnectReasons]) console.log(styleText('red', `  ${problem}`))
}

function printGains(gains: LagSwitchGains): void {
  heading(`What a lag switch gained, in ${gains.attempts} attempts each`)
  table([
    ['', ''],
    [`unharmed, of ${gains.laserCrossings} runs through a laser`, judged(gains.unharmedCrossings, 0)],
    ['head start at a gate', judged(gains.headStartMs, 0, ' ms')],
    [`latest of ${gains.hits} hits, after the target took cover`, judged(gains.latestHitMs, MAX_REWIND_MS, ' ms')],
  ])
}

function attackRow(outcome: AttackOutcome): string[] {
  const { name, attempts, opened, refused, dropped, left, toldShare, bytesSent, medianMsToDrop } = outcome
  const counts = [attempts, opened, sum(Object.values(refused)), sum(Object.values(dropped)), left]
  const ms = Number.isNaN(medianMsToDrop) ? '' : String(medianMsToDrop)
  return [name, ...counts.map(String), percent(toldShare), String(Math.round(bytesSent / 1000)), ms]
}

function named(counts: Readonly<Record<string, number>>, verb: string): string[] {
  return Object.entries(counts).map(([why, count]) => `${verb} ${count} × ${why}`)
}

function spread({ low, high }: Ratio): string {
  return `${low} to ${high}`
}

function percent(share: number, digits = 1): string {
  return `${(share * 100).toFixed(digits)} %`
}
