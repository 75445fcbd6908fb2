/**
 * `npm run bench -- latency --duel` plays the same duel on Tickmesh and on Colyseus, each with its own prediction and
 * lag compensation. Two players strafe, and fire five shots a second at each other's drawn head.
 *
 *     --only clean,lte   some of the networks: clean, loss, starlink, wifi-poor, lte
 *     --network a.txt,5g recordings or profiles, in place of those five, or after the ones of `--only`
 *     --contenders Tickmesh   some of: Tickmesh, Colyseus-100, Colyseus-50
 *     --virtual          runs on virtual time, which is faster and independent of the machine's load
 *     --on-tick          gives Tickmesh's rules an `onTick`, so that a stalled player catches up over several ticks
 *     --rounds 3         each round has another seed
 *     --warm-up 10       seconds before each round's measurement
 *     --seconds 120      seconds that are measured in each round
 *     --seed 1           seed of the first round
 *     --json             the last line is one JSON object
 *
 * Each real client reaches its real server on a WebSocket, through the TCP relay. A network's duels run at once, a
 * process each, so a busy machine affects both frameworks. They get the same keys, and on a profile the same stalls.
 * Random loss strikes by packet, so it is only equal on average. A recording loops from the start of the warm-up, and the
 * second player is 20 s ahead in it. Clients redial through their relay, which delays the WebSocket's handshake, but not
 * TCP's. Both servers keep a seat for 15 s, and a player whose inputs stay away stands still.
 *
 * A shot that the server drops is a miss. The latency runs from the key that turns a player to the rival's first frame
 * that shows the turn. Bytes are TCP payload, so they include the WebSocket's framing.
 *
 * docs/benchmarks/networks.md defines jumps, the age of hits, and misplaced hits. A phantom hit touches no part of the
 * victim's true path between the same two turns.
 */
import { loadavg } from 'node:os'
import { startServerChild } from '../../child.ts'
import { buildPeers } from '../../harness/build-peers.ts'
import { peerVersion } from '../../harness/peers-folder.ts'
import { option, readOptions, SEED } from '../../options.ts'
import { finish, heading, progress } from '../../report.ts'
import { judgeTimers } from '../timer-lateness.ts'
import { CONTENDERS, chooseNetworks, NETWORKS, readContenders } from './duel-plan.ts'
import type { DuelProcess, DuelSetup } from './duel-process.ts'
import { type DuelResult, type DuelRow, duelTable, timersLateMs } from './duel-table.ts'

const PROCESS = new URL('./duel-process.ts', import.meta.url)
/** A duel that takes this much longer than planned hangs. */
const OVERTIME_MS = 90_000

export async function run(args: readonly string[]): Promise<void> {
  const {
    only,
    network: named,
    contenders,
    rounds,
    warmUp,
    seconds,
    seed,
    virtual: isVirtual,
    onTick: hasOnTick,
  } = readOptions(args, {
    duel: option.flag,
    virtual: option.flag,
    onTick: option.flag,
    only: option.list(NETWORKS, []),
    network: option.text,
    contenders: readContenders,
    rounds: option.number(3, 1, 100),
    warmUp: option.number(10, 2, 600),
    seconds: option.number(120, 2, 600),
    seed: SEED,
  })
  const networks = chooseNetworks(only, named)
  heading('A duel on Tickmesh and on Colyseus')
  const hasPeer = contenders.some((contender) => CONTENDERS[contender].isPeer)
  const peerModule = hasPeer ? new URL('colyseus-duel.js', await buildPeers()).href : ''
  const rows = networks.flatMap((network) =>
    contenders.map((contender): DuelRow => ({ network, contender, rounds: [] })),
  )
  const loads: number[] = []
  for (let round = 0; round < rounds; round++) {
    const plan = {
      peerModule,
      isVirtual,
      hasOnTick,
      seed: seed + round,
      warmUpMs: warmUp * 1000,
      measuredMs: seconds * 1000,
    }
    for (const network of networks) {
      progress(`round ${round + 1} of ${rounds}: ${network}`)
      await playRound(
        rows.filter((row) => row.network === network),
        plan,
      )
      loads.push(loadavg()[0] ?? 0)
    }
  }
  const result: DuelResult = {
    isVirtual,
    seconds,
    colyseusVersion: peerVersion('@colyseus/core'),
    loads,
    rows,
  }
  console.log(`\n${duelTable(result)}`)
  if (!isVirtual) judgeTimers(timersLateMs(rows))
  finish(args, result)
}

/** Adds a round to each row. No duel begins until all processes have loaded their code. */
async function playRound(rows: readonly DuelRow[], plan: Omit<DuelSetup, 'network' | 'contender'>): Promise<void> {
  const duels = []
  // Sockets that are read at the tick get their times of arrival from the kernel, which knows only real time.
  const flags = plan.isVirtual ? ['--no-experimental-ffi'] : []
  try {
    for (const { rounds, ...row } of rows)
      duels.push({ rounds, child: await startServerChild<DuelProcess>(PROCESS, { ...plan, ...row }, { flags }) })
    const maxMs = plan.warmUpMs + plan.measuredMs + OVERTIME_MS
    await Promise.all(duels.map(async ({ rounds, child }) => rounds.push(await child.ask('play', undefined, maxMs))))
  } finally {
    for (const { child } of duels) child.end()
  }
}
