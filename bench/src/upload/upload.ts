/**
 * `npm run bench -- upload` measures what real clients send over a WebSocket, in virtual time: when they leave out
 * unchanged inputs, and when they send each tick. Bytes are the payload of all messages.
 *
 *     --only "ordered 100 20 0"   the networks: link, round trip, jitter, loss
 *     --jitter-shape              uniform (default) or exponential
 *     --seconds 60                measured seconds, after 30 s of play
 *     --display-hz 60             pictures per second on the players' screens
 *     --seed 1
 */

import { conditionOf, nameOf, pathOf } from '../../../tickmesh/src/traces/network-conditions.ts'
import { mean, round, sum } from '../figures.ts'
import { JITTER_SHAPE, option, readOptions, SEED } from '../options.ts'
import { finish, heading, judged, table } from '../report.ts'
import { STYLES, type Walker, type WalkerOptions, WalkMatch } from './walk-match.ts'

const GOAL_BYTES = 200
const PLAYERS_A_STYLE = 3
/** The lead follows from the last 30 s. */
const WARM_UP_MS = 30_000
const LEAD_EVERY_MS = 1_000

function countsOf({ bytes, inputMessages, room }: Walker) {
  const { lateInputs, ownCorrections } = room.stats
  return { bytes, inputMessages, lateInputs, ownCorrections }
}

async function measure(player: Omit<WalkerOptions, 'style'>, seconds: number, seed: number) {
  const match = new WalkMatch(seed)
  const styles = STYLES.flatMap((style) => Array.from({ length: PLAYERS_A_STYLE }, () => style))
  for (const style of styles) await match.join({ ...player, style })
  await match.lab.run(WARM_UP_MS)
  const traces = match.walkers.map((walker) => ({
    walker,
    before: countsOf(walker),
    fromTick: walker.room.tick,
    leadsMs: [] as number[],
  }))
  for (let second = 0; second < seconds; second++) {
    await match.lab.run(LEAD_EVERY_MS)
    for (const { walker, leadsMs } of traces) leadsMs.push(walker.room.stats.leadMs)
  }
  return STYLES.map((style) => {
    const own = traces.filter((_, n) => styles[n] === style)
    const grown = (name: keyof ReturnType<typeof countsOf>) =>
      sum(own.map(({ walker, before }) => countsOf(walker)[name] - before[name]))
    const views = own.map(({ walker, fromTick }) => walker.views(fromTick))
    const differentShare = sum(views.map(({ different }) => different)) / sum(views.map(({ compared }) => compared))
    return {
      style,
      sendsAll: player.sendsAll === true,
      bytesPerSecond: round(grown('bytes') / seconds / own.length),
      messagesPerSecond: round(grown('inputMessages') / seconds / own.length, 1),
      lateInputsPct: round((100 * grown('lateInputs')) / grown('inputMessages'), 2),
      leadMs: round(mean(own.flatMap(({ leadsMs }) => leadsMs)), 1),
      correctionsPerMinute: round((60 * grown('ownCorrections')) / seconds / own.length, 1),
      sameViewPct: round(100 - 100 * differentShare, 2),
    }
  })
}

export async function run(args: readonly string[]): Promise<void> {
  const { seconds, seed, displayHz, jitterShape, only } = readOptions(args, {
    jitterShape: JITTER_SHAPE,
    seconds: option.number(60, 5, 3600),
    seed: SEED,
    displayHz: option.number(60, 20, 360),
    only: option.text,
  })
  const networks = []
  for (const condition of (only ?? 'ordered 100 20 0').split(',').map(conditionOf)) {
    heading(`Upload: ${nameOf(condition)}, ${seconds} s, 60 ticks a second`)
    const path = pathOf(condition, jitterShape)
    const rows = [
      ...(await measure({ path, displayHz }, seconds, seed)),
      ...(await measure({ path, displayHz, sendsAll: true }, seconds, seed)),
    ]
    table([
      ['player', 'sends', 'B/s', 'messages/s', 'late %', 'lead ms', 'corrections/min', 'same view %'],
      ...rows.map((row) => [
        row.style,
        row.sendsAll ? 'each tick' : 'changes',
        row.sendsAll || row.style === 'aims' ? `${row.bytesPerSecond}` : judged(row.bytesPerSecond, GOAL_BYTES),
        ...[row.messagesPerSecond, row.lateInputsPct, row.leadMs, row.correctionsPerMinute, row.sameViewPct].map(
          String,
        ),
      ]),
    ])
    networks.push({ ...condition, rows })
  }
  finish(args, { seconds, seed, displayHz, networks })
}
