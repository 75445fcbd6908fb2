/**
 * `npm run bench -- gossip` simulates failure detection: how fast members notice a crash, how often slow members cause
 * false alarms, what the traffic costs, how long a cluster of five shards keeps a silent machine in its membership, and
 * whether packet loss ever removes a healthy one.
 *   --quick   fewer and shorter experiments   --hours 100   of packet loss on five shards   --seed 1   --json
 */

import { ALL_OF_LIFEGUARD, LAN_TIMES, type Lifeguard, NO_LIFEGUARD } from '@tickmesh/server/cluster'
import { ProgressMeter } from '../../../tickmesh/src/commands/bench/progress-meter.ts'
import { round } from '../figures.ts'
import { option, readOptions } from '../options.ts'
import { finish, heading, judged, progress, table } from '../report.ts'
import { MEMBERSHIP_STEPS, type MembershipResult, measureMembership, type Spread } from './membership.ts'
import { type LossyHours, measureFalseRemovals, measureSilentMachine, type RemovalTimes } from './membership-cluster.ts'
import { runSlowMembers, type SlowResult, type SlowSettings } from './slow-members.ts'

const LIFEGUARD_GOAL = 1 / 50
const MIN_CONTROL_DEATHS = 200
const REMOVAL_GOAL_MS = 3_000

/**
 * Results of the program Serf 0.9.4, for comparison. They were measured once, with 30 agents on loopback and the same
 * timeouts. This bench does not run Serf.
 */
const SERF_30 = {
  joinedByAllMs: 840,
  detectionFirstMs: { least: 7_100, most: 7_900 },
  detectionAllMs: { least: 7_200, most: 8_100 },
  leftAllMs: { least: 410, most: 820 },
} as const

interface LifeguardResult {
  readonly controlDeaths: number
  readonly lifeguardDeaths: number
  readonly ratio: number
  readonly control: SlowResult
  readonly all: SlowResult
  readonly alone: Readonly<Record<'none' | 'awareness' | 'dynamicSuspicion' | 'buddy', SlowResult>> | undefined
  readonly seconds: number
  readonly slow: number
  readonly members: number
}

interface LifeguardPlan {
  readonly slow: Omit<SlowSettings, 'seed'>
  readonly seeds: readonly number[]
  readonly alone: boolean
}

/** These values are from the Lifeguard paper, which slow-members.ts cites. */
const SLOW: Omit<SlowSettings, 'seed' | 'seconds'> = {
  members: 128,
  slow: 16,
  heldMs: [2_048, 8_192, 16_384, 32_768],
  wellMs: [4, 16, 64, 256, 1_024],
}

export async function run(args: readonly string[]): Promise<void> {
  const given = readOptions(args, {
    seed: option.number(1, 0, 2 ** 31),
    quick: option.flag,
    hours: option.number(undefined, 0.1, 10_000),
  })
  const { seed, quick, hours = quick ? 1 : 100 } = given
  const plan: LifeguardPlan = {
    slow: { ...SLOW, seconds: quick ? 60 : 120 },
    seeds: quick ? [seed] : [seed, seed + 1],
    alone: !quick,
  }
  const sizes = quick ? [10, 100] : [10, 100, 1_000]
  const trials = quick ? 100 : 300
  heading('Gossip, in simulation')
  const meter = new ProgressMeter(
    (sizes.length + 1) * MEMBERSHIP_STEPS + lifeguardSteps(plan) + trials + Math.ceil(hours * 60),
  )
  const results = new Map<string, MembershipResult>()
  for (const members of [30, ...sizes]) {
    const onStep = () => {
      meter.advance()
      meter.begin(`${members} members`)
    }
    results.set(`members${members}`, measureMembership(membershipOf(members, seed), onStep))
  }
  const lifeguard = measureLifeguard(plan, () => {
    meter.advance()
    meter.begin('slow members')
  })
  const step = (what: string) => () => {
    meter.advance()
    meter.begin(what)
  }
  const silentMachine = measureSilentMachine(trials, seed, step('silent machine'))
  const lossy = measureFalseRemovals(hours, seed, step('packet loss'))
  meter.end()
  printMembership([...results.values()])
  printLifeguard(lifeguard)
  printViews(silentMachine, lossy)
  finish(args, {
    kind: 'gossip',
    seed,
    quick,
    ...Object.fromEntries(results),
    serf30: SERF_30,
    lifeguard,
    views: { silentMachine, lossy },
  })
}

function membershipOf(members: number, seed: number) {
  const crashes = members > 100 ? 3 : 5
  const common = { members, crashes, quietSeconds: 10, times: LAN_TIMES, lifeguard: ALL_OF_LIFEGUARD, seed }
  return { ...common, updates: members > 100 ? 3 : 10 }
}

const ALONE: Readonly<Record<'none' | 'awareness' | 'dynamicSuspicion' | 'buddy', Lifeguard>> = {
  none: NO_LIFEGUARD,
  awareness: { ...NO_LIFEGUARD, awareness: true },
  dynamicSuspicion: { ...NO_LIFEGUARD, dynamicSuspicion: true },
  buddy: { ...NO_LIFEGUARD, buddy: true },
}

function lifeguardSteps({ slow, seeds, alone }: LifeguardPlan): number {
  return slow.seconds * (seeds.length * 2 + (alone ? 3 : 0))
}

function measureLifeguard(plan: LifeguardPlan, onSecond: () => void): LifeguardResult {
  const { slow, seeds, alone } = plan
  const runWith = (lifeguard: Lifeguard, seed: number) => runSlowMembers({ ...slow, seed }, lifeguard, onSecond)
  const controls = seeds.map((seed) => runWith(NO_LIFEGUARD, seed))
  const control = totalOf(controls)
  const all = totalOf(seeds.map((seed) => runWith(ALL_OF_LIFEGUARD, seed)))
  const [first = 0] = seeds
  const [none = control] = controls
  const { awareness, dynamicSuspicion, buddy } = ALONE
  return {
    controlDeaths: control.falseDeaths,
    lifeguardDeaths: all.falseDeaths,
    ratio: round(all.falseDeaths / Math.max(1, control.falseDeaths), 4),
    control,
    all,
    alone: alone
      ? {
          none,
          awareness: runWith(awareness, first),
          dynamicSuspicion: runWith(dynamicSuspicion, first),
          buddy: runWith(buddy, first),
        }
      : undefined,
    seconds: slow.seconds * seeds.length,
    slow: slow.slow,
    members: slow.members,
  }
}

function totalOf(results: readonly SlowResult[]): SlowResult {
  const total = { falseDeaths: 0, believedByHealthy: 0, slowDeaths: 0 }
  for (const result of results) {
    total.falseDeaths += result.falseDeaths
    total.believedByHealthy += result.believedByHealthy
    total.slowDeaths += result.slowDeaths
  }
  return total
}

function printMembership(results: readonly MembershipResult[]): void {
  heading("Speed and cost of gossip (memberlist's timeouts for a local network)")
  const spread = ({ p50, p99, max }: Spread) => `${p50} / ${p99} / ${max}`
  table([
    [
      'members',
      'crash seen by first, p50 / p99 / max ms',
      'by all',
      'update seen by all',
      'packets/s',
      'bytes/s',
      'false deaths',
    ],
    ...results.map((result) => [
      String(result.members),
      spread(result.detectionFirstMs),
      spread(result.detectionAllMs),
      spread(result.spreadMs),
      String(result.packetsPerMemberSecond),
      String(result.bytesPerMemberSecond),
      String(result.falseDeaths),
    ]),
    [
      '30 Serf agents',
      range(SERF_30.detectionFirstMs),
      range(SERF_30.detectionAllMs),
      range(SERF_30.leftAllMs),
      '',
      '',
      '0',
    ],
  ])
  progress(
    'Packets and bytes are per member while nothing changes. The last row was measured with the real binary; its update is a graceful leave.',
  )
}

function range({ least, most }: { readonly least: number; readonly most: number }): string {
  return `${least} to ${most}`
}

function printLifeguard(result: LifeguardResult): void {
  const { control, all, alone, members, slow, seconds } = result
  heading(`Slow members: ${slow} of ${members} have their messages held back repeatedly, for ${seconds} s`)
  const row = (name: string, { falseDeaths, believedByHealthy, slowDeaths }: SlowResult) => [
    name,
    String(falseDeaths),
    String(believedByHealthy),
    String(slowDeaths),
  ]
  table([
    ['', 'healthy members declared dead', 'healthy members that believed it', 'slow members declared dead'],
    row('plain SWIM', control),
    row('with Lifeguard', all),
    ...Object.entries(alone ?? {}).map(([name, one]) => row(`first run: ${name} alone`, one)),
  ])
  const goal = round(LIFEGUARD_GOAL, 4)
  table([
    ['', ''],
    ['false deaths, with Lifeguard / without', judged(result.ratio, goal)],
    ['false deaths without Lifeguard', `${result.controlDeaths} (the ratio needs at least ${MIN_CONTROL_DEATHS})`],
  ])
}

function printViews({ trials, p50Ms, p99Ms, maxMs, missed }: RemovalTimes, lossy: LossyHours): void {
  heading('Five shards, default timeouts for games: removal from the membership')
  table([
    ['', ''],
    [`silent machine, ${trials} times: p50`, `${p50Ms} ms`],
    ['p99', judged(p99Ms, REMOVAL_GOAL_MS, ' ms')],
    ['most', `${maxMs} ms`],
    ['never removed', judged(missed, 0)],
    [`false removals in ${lossy.hours} h at ${lossy.lossShare * 100} % loss in bursts`, judged(lossy.falseRemovals, 0)],
  ])
}
