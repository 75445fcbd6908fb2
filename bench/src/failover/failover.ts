/**
 * `npm run bench -- failover` kills shards of a real cluster while bots play arena matches on it, and measures how long
 * the players wait until another shard takes their match over.
 *
 *     --kills 20      how many shards are lost, one after another. Each is back before the next is lost
 *     --fault kill    or freeze: the process is paused, and continues after the takeover
 *                     or vanish: it is paused, and never continues
 *     --word both     after every second kill, a supervisor tells the other shards at once that the process has ended
 *                     or yes: after every kill; or no: never, so the shards find out by themselves
 *     --matches 10    how many matches run at the same time
 *     --bots 8        players in each match
 *     --shards 3      servers in the cluster
 *     --authority none  or etcd: starts an etcd as the cluster's authority, which allows `--shards 2`. Before the first
 *                     shard is lost, etcd itself is killed for ten seconds
 *     --standby 1     how many other shards have a copy of each match
 *     --seed 1        seed of the random numbers
 *     --json          the last line is one JSON object
 *
 * The numbers are the defaults.
 *
 * A gap is the time from the last frame of the old owner to the first frame of the new one, as a client sees it. Shards
 * and bots share this machine's cores.
 */

import { loadavg } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import { percentile, round, sum } from '../figures.ts'
import { type Options, option, readOptions } from '../options.ts'
import { finish, heading, judged, table } from '../report.ts'
import { playScenario, STAGE_OPTIONS, showScenario } from '../shards/scenario.ts'
import { startEtcd } from './etcd-process.ts'
import { type AuthorityLoss, loseAuthority } from './kill-authority.ts'
import { gapFigures, judgeKills } from './kill-result.ts'
import { loseShard } from './kill-shard.ts'

const OPTIONS = {
  ...STAGE_OPTIONS,
  kills: option.number(20, 1, 1_000),
  fault: option.choice(['kill', 'freeze', 'vanish']),
  word: option.choice(['both', 'yes', 'no']),
  authority: option.choice(['none', 'etcd']),
  standby: option.number(1, 1, 2),
}
const AUTHORITY_AWAY_MS = 10_000
/** Shortest pause between two faults. A random time of up to MORE_CALM_MS is added to it. */
const MIN_CALM_MS = 1_000
const MORE_CALM_MS = 2_000

export async function run(args: readonly string[]): Promise<void> {
  const plan = readOptions(args, OPTIONS)
  if (plan.shards < 3 && plan.authority === 'none')
    throw new Error(`--shards is ${plan.shards}, but a failover needs three shards, or --authority etcd.`)
  const result = await measure(plan)
  show(result)
  finish(args, result)
}

async function measure(plan: Options<typeof OPTIONS>) {
  const { fault, word } = plan
  const etcd = plan.authority === 'etcd' ? await startEtcd() : undefined
  let authorityLoss: AuthorityLoss | undefined
  const { outcomes, bots, figures, createdRooms } = await playScenario(plan, {
    name: fault,
    times: plan.kills,
    cluster: { standby: { holders: plan.standby as 1 | 2 }, ...(etcd && { authority: etcd.url }) },
    warmUpMs: MIN_CALM_MS + MORE_CALM_MS,
    async disturb({ shards, players, rooms, random }, at) {
      await shards.even(rooms)
      if (etcd !== undefined) authorityLoss ??= await loseAuthority(shards, players, etcd, AUTHORITY_AWAY_MS)
      await wait(MIN_CALM_MS + random.next() * MORE_CALM_MS)
      await shards.settled(rooms)
      if (etcd !== undefined) await shards.authorityReady()
      const owners = shards.living.filter(({ status }) => status.rooms.length > 0)
      const victim = owners[random.int(0, owners.length - 1)]
      if (victim === undefined)
        throw new Error('no shard runs a match any more. Look for errors in the output of the shards.')
      const withWord = fault === 'kill' && (word === 'both' ? at % 2 === 0 : word === 'yes')
      return loseShard(shards, players, victim, { fault, withWord })
    },
  }).finally(() => etcd?.end())
  // If a match was created a second time, its first state was lost.
  const createdAgain = createdRooms.filter((room, at) => createdRooms.indexOf(room) !== at)
  const abandoned = bots.filter(({ open, connected }) => !open || !connected).map(({ room }) => room)
  const replaysMs = outcomes.flatMap((kill) => kill.replaysMs)
  return {
    kind: 'failover',
    ...plan,
    ...figures,
    killed: outcomes.length,
    ...gapFigures(outcomes),
    withWord: judgeKills(outcomes, fault, true),
    withoutWord: judgeKills(outcomes, fault, false),
    authorityLoss,
    matchesLost: new Set([...abandoned, ...createdAgain]).size,
    clientsWithoutFrames: sum(outcomes.map(({ missing }) => missing)),
    staleFrames: sum(bots.map(({ staleFrames }) => staleFrames)),
    replayMsP99: round(percentile(replaysMs, 0.99), 1),
    loadAverageNow: round(loadavg()[0] ?? 0, 1),
    perKill: outcomes.map((kill) => {
      const { withWord, rooms, gaps, missing, times, load } = kill
      return { ...gapFigures([kill]), withWord, rooms, clients: gaps.length, missing, ...times, load }
    }),
  }
}

export type FailoverResult = Awaited<ReturnType<typeof measure>>

function show(result: FailoverResult): void {
  heading(
    `${result.kills} shards lost (${result.fault}), ${result.matches} matches of ${result.bots} bots, ${result.shards} shards`,
  )
  const cases = [
    ['told by a supervisor', result.withWord],
    ['not told', result.withoutWord],
  ] as const
  for (const [name, figures] of cases) {
    if (figures === undefined) continue
    const { gapMsP50, gapMsP99, gapMsMax, targets, phases, kills } = figures
    const p50 = targets.p50 === undefined ? `${gapMsP50} ms` : judged(gapMsP50, targets.p50, ' ms')
    console.log(`\n  ${name}: ${kills}`)
    table([
      ['gap, p50', p50],
      ['gap, p99', judged(gapMsP99, targets.p99, ' ms')],
      ['gap, worst', `${gapMsMax} ms`],
      ['  fault to exit of the process', `${phases.faultToWordMs} ms`],
      ['  fault to new membership', `${phases.faultToViewMs} ms`],
      ['  membership to takeover', `${phases.viewToTakeoverMs} ms`],
      ['  takeover to the first tick', `${phases.takeoverToTickMs} ms`],
      ['  first match to the last', `${phases.tickToAllMs} ms`],
      ['  first tick to first frames', `${phases.tickToFrameMs} ms`],
    ])
  }
  if (result.authorityLoss !== undefined) showAuthorityLoss(result.authorityLoss)
  console.log('')
  showScenario(result, [
    ['matches lost', judged(result.matchesLost, 0)],
    ['replay, p99', `${result.replayMsP99} ms`],
  ])
}

function showAuthorityLoss(loss: AuthorityLoss): void {
  console.log(`\n  etcd killed, and started again after ${loss.awayMs} ms`)
  table([
    ['longest time without a frame', `${loss.silenceMs} ms`],
    ['  in as long a time before', `${loss.calmSilenceMs} ms`],
    ['pauses of rooms', judged(loss.pauses, 0)],
    ['reconnects', judged(loss.reconnects, 0)],
    ['inputs lost', judged(loss.inputsLost, 0)],
    ['from its start until it can vote', `${loss.readyAfterMs} ms`],
  ])
}
