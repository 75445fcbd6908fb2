/**
 * `npm run bench -- migrate` moves matches between the shards of a real cluster while bots play them, and measures
 * whether the players notice.
 *
 *     --moves 40      how many moves, one after another: a random match to a random other shard
 *     --matches 10    how many matches run at the same time
 *     --bots 8        players in each match
 *     --shards 3      servers in the cluster
 *     --seed 1        seed of the random numbers
 *     --json          the last line is one JSON object
 *
 * The numbers are the defaults.
 *
 * Automatic rebalancing is off. The first 15 seconds are not measured, because the engine still compiles the code.
 *
 * The bench counts corrections of the players' own entities during each move, and during an equally long calm time just
 * before it. Only corrections after a missed input count against the move. Hits by other players cause the rest.
 */

import { setTimeout as wait } from 'node:timers/promises'
import { grown, median, percentile, round, sum, sumEach } from '../figures.ts'
import { type Options, option, readOptions } from '../options.ts'
import { type Gap, rolledBackTicks } from '../players/snapshot-monitor.ts'
import { finish, heading, judged } from '../report.ts'
import type { MatchPlayers } from '../shards/match-players.ts'
import { playScenario, STAGE_OPTIONS, type Stage, showScenario } from '../shards/scenario.ts'

const TICK_MS = 1000 / 60
/** The arena example runs 60 ticks and sends 20 snapshots a second, so it sends one every 3 ticks. */
const SNAPSHOT_TICKS = 3
/** A move is watched for this long, or until shortly after its end if that is later. */
const WATCHED_MS = 1_250
const AFTER_MOVE_MS = 250
const WARM_UP_MS = 15_000
const OPTIONS = { ...STAGE_OPTIONS, moves: option.number(40, 1, 10_000) }

export async function run(args: readonly string[]): Promise<void> {
  const result = await measure(readOptions(args, OPTIONS))
  show(result)
  finish(args, result)
}

/** Returns for how many ticks a client received no snapshots because its match moved. */
function gapTicks({ fromMs, toMs, lastTick, firstTick, usualMs }: Gap): number {
  const missing = Math.max(0, firstTick - lastTick - SNAPSHOT_TICKS)
  const usual = Math.max(usualMs, SNAPSHOT_TICKS * TICK_MS)
  return Math.max(missing, Math.floor(Math.max(0, toMs - fromMs - usual) / TICK_MS))
}

/** Returns what the players of `room` noticed while `happen` ran, and its result. */
async function watch<T>(players: MatchPlayers, room: string, happen: () => Promise<T>) {
  const noticed = async () =>
    sumEach((await players.tallies()).flatMap((bot) => (bot.room === room ? bot.noticed : [])))
  const before = await noticed()
  const fromMs = performance.now()
  const result = await happen()
  return [{ ms: performance.now() - fromMs, ...grown(before, await noticed()) }, result] as const
}

async function moveOne({ shards, players, rooms, random }: Stage) {
  const room = rooms[random.int(0, rooms.length - 1)] ?? ''
  const owner = shards.owner(room)
  const others = shards.living.filter((shard) => shard !== owner)
  const target = others[random.int(0, others.length - 1)]
  if (target === undefined)
    throw new Error(`no shard is left to which ${room} could move. Look for errors in the output of the shards.`)
  const [calm] = await watch(players, room, () => wait(WATCHED_MS))
  await players.gaps()
  const seen = shards.events.length
  const [during, { outcome, ms }] = await watch(players, room, async () => {
    const [moved] = await Promise.all([owner.move(room, target), wait(WATCHED_MS - AFTER_MOVE_MS)])
    await wait(AFTER_MOVE_MS)
    return moved
  })
  const gaps = (await players.gaps()).filter((gap) => gap.room === room)
  // A match may be restored several times. For each client, the last restore before its first new snapshot counts.
  const restores = shards.events.slice(seen).filter((event) => event.event === 'rules-restored' && event.room === room)
  const resumedTick = ({ firstTick }: Gap) => restores.findLast(({ value }) => value <= firstTick)?.value
  return { outcome, ms, gaps, during, calm, rolledBack: sum(gaps.map((gap) => rolledBackTicks(gap, resumedTick(gap)))) }
}

async function measure(plan: Options<typeof OPTIONS>) {
  const scenario = { name: 'move', times: plan.moves, cluster: { rebalance: false }, warmUpMs: WARM_UP_MS } as const
  const { outcomes: moves, bots, figures } = await playScenario(plan, { ...scenario, disturb: moveOne })
  const gaps = moves.flatMap((move) => move.gaps)
  const ticks = gaps.map(gapTicks)
  const outcomes: Record<string, number> = {}
  for (const { outcome } of moves) outcomes[outcome] = (outcomes[outcome] ?? 0) + 1
  const during = sumEach(moves.map((move) => move.during))
  const calm = sumEach(moves.map((move) => move.calm))
  const times = moves.map(({ ms }) => ms)
  const walls = gaps.map(({ fromMs, toMs }) => toMs - fromMs)
  return {
    kind: 'migrate',
    ...plan,
    ...figures,
    gapTicksP99: percentile(ticks, 0.99),
    gapTicksMax: Math.max(0, ...ticks),
    gapsOverNone: ticks.filter((count) => count > 0).length,
    handovers: ticks.length,
    betweenFramesMsP50: round(percentile(walls, 0.5)),
    betweenFramesMsP99: round(percentile(walls, 0.99)),
    usualMsP50: round(median(gaps.map(({ usualMs }) => usualMs))),
    correctionsCaused: Math.max(0, during.inputCorrections - calm.inputCorrections),
    inputCorrectionsAround: during.inputCorrections,
    inputCorrectionsBefore: calm.inputCorrections,
    missedInputsAround: during.missedInputs,
    missedInputsBefore: calm.missedInputs,
    ownCorrectionsAround: during.ownCorrections,
    ownCorrectionsBefore: calm.ownCorrections,
    secondsAround: round(during.ms / 1000, 1),
    secondsBefore: round(calm.ms / 1000, 1),
    outcomes,
    moveMsP50: round(percentile(times, 0.5)),
    moveMsP99: round(percentile(times, 0.99)),
    // These received no snapshot from the match's new shard within about a second.
    clientsMissing: sum(moves.map((move) => (move.outcome === 'moved' ? plan.bots - move.gaps.length : 0))),
    connectionsLost: gaps.filter(({ afterLoss }) => afterLoss).length + bots.filter(({ open }) => !open).length,
    moved: moves.length,
  }
}

type Result = Awaited<ReturnType<typeof measure>>

function show(result: Result): void {
  heading(`${result.moves} moves, ${result.matches} matches of ${result.bots} bots, ${result.shards} shards`)
  const outcomes = Object.entries(result.outcomes).map(([name, count]) => `${count} ${name}`)
  showScenario(result, [
    ['ticks without a snapshot, p99', judged(result.gapTicksP99, 0)],
    ['ticks without a snapshot, worst', judged(result.gapTicksMax, 2)],
    ['corrections caused by moves', judged(result.correctionsCaused, 0)],
    ['  seconds watched: moves, calm', `${result.secondsAround}, ${result.secondsBefore}`],
    ['  ticks without their input', `${result.missedInputsAround}, ${result.missedInputsBefore}`],
    ['  corrections after those', `${result.inputCorrectionsAround}, ${result.inputCorrectionsBefore}`],
    ['  all corrections, also by hits', `${result.ownCorrectionsAround}, ${result.ownCorrectionsBefore}`],
    ['connections lost', judged(result.connectionsLost, 0)],
    ['time between frames, p50 and p99', `${result.betweenFramesMsP50} and ${result.betweenFramesMsP99} ms`],
    ['moves', outcomes.join(', ')],
    ['duration of a move, p50 and p99', `${result.moveMsP50} and ${result.moveMsP99} ms`],
  ])
}
