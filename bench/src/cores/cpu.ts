/** What the same players cost on a single server, and on two shards with their supervisor. */
import { setTimeout as wait } from 'node:timers/promises'
import { readMetrics } from '../../../tickmesh/src/bench/load/server-metrics.ts'
import { median, medianRatio, round } from '../figures.ts'
import { progress } from '../report.ts'
import { StartedGame } from './started-game.ts'
import type { StarterGame } from './starter-game.ts'

export interface CpuPlan {
  readonly players: number
  readonly seconds: number
  /** Each process compiles its hot code first. */
  readonly warmUpSeconds: number
  readonly pairs: number
  readonly shardFlags: readonly string[]
}

const JOIN_MS = 60_000

export async function compareCpu(game: StarterGame, plan: CpuPlan) {
  const single: number[] = []
  const shards: number[] = []
  for (let pair = 0; pair < plan.pairs; pair++) {
    single.push(await cpuOf(game, plan, []))
    shards.push(await cpuOf(game, plan, plan.shardFlags))
  }
  return {
    singleUs: round(median(single)),
    shardsUs: round(median(shards)),
    ratio: round(medianRatio(shards, single), 2),
  }
}

/** Returns the µs of CPU that all processes of the server take for one player in one second. */
function cpuOf(game: StarterGame, plan: CpuPlan, flags: readonly string[]): Promise<number> {
  return StartedGame.during(game.folder, flags, async ({ url }) => {
    const { Crowd } = await game.import('bench/load/crowd')
    const crowd = new Crowd(1, game.choices)
    try {
      const { roomSize } = await crowd.facts()
      // The server's own bots would fill up a smaller room.
      const wanted = Math.ceil(plan.players / roomSize) * roomSize
      const { players, refusal } = await crowd.resize(url, wanted, roomSize, JOIN_MS)
      if (players < wanted) throw new Error(`Only ${players} of ${wanted} players got in. ${refusal?.message ?? ''}`)
      await wait(plan.warmUpSeconds * 1000)
      const before = await readMetrics(url, undefined)
      const { playerSeconds, dropped, overloadShare, busyShare } = await crowd.measure(plan.seconds * 1000)
      const after = await readMetrics(url, undefined)
      if (before === undefined || after === undefined) throw new Error('The server did not answer at /metrics.')
      if (dropped > 0) throw new Error(`${dropped} players lost their connection. Try fewer --players.`)
      const us = ((after.cpuSeconds - before.cpuSeconds) * 1e6) / playerSeconds
      const load = `server overloaded ${round(overloadShare * 100)} %, clients busy ${round(busyShare * 100)} %`
      progress(`${['start', ...flags].join(' ')}: ${round(us)} µs a second for each of ${players} players (${load})`)
      return us
    } finally {
      crowd.end()
    }
  })
}
