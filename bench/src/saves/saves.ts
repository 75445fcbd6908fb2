/**
 * `npm run bench -- saves` checks with real processes that no kill doubles a coin, and measures what saving costs.
 *   --only kills,cost,stalls,writes,scale,far   --databases postgres,sqlite   --json
 *   kills: --kills 100 --seed 1     cost: --players 1000 --seconds 6 --rounds 3     scale: --characters 1000000
 *   far: --rooms 100 --round-trip-ms 250 --connections 4 --joins 20     writes: --minutes 11
 */
import { option, readOptions } from '../options.ts'
import { figuresTable, finish, heading } from '../report.ts'
import { measureCost } from './cost.ts'
import { DATABASES, type DatabaseKind } from './databases.ts'
import { type KillPlan, type KillResult, killServer, killShards } from './kills.ts'
import { WORLDS } from './large-worlds.ts'
import { measureFar } from './remote-database.ts'
import { FEW, measureScale } from './scale.ts'
import { buildSavingServers } from './single-server.ts'
import { measureStalls, STALL_GOALS } from './stalls.ts'
import { measureWrites } from './world-writes.ts'

const PARTS = ['kills', 'cost', 'stalls', 'writes', 'scale', 'far'] as const
const GOALS = {
  ...{ coinsDoubled: 0, coinsMissing: 0, durableActsLost: 0 },
  ...{ latenessP50Ratio: 1.2, latenessP99Ratio: 1.2, joinLongerMs: 20 },
  ...STALL_GOALS,
  ...{ sentKilobytesPerSecond: 50, loggedKilobytesPerSecond: 50 },
  ...{ joinRatio: 2, boardRatio: 2, loadQueryRatio: 2, boardQueryRatio: 2 },
  ...{ findNameManyMs: 200, findCommonNameManyMs: 200 },
  ...{ joinMaxMs: 2_000, newRoomJoinMaxMs: 2_000, takeOverJoinMaxMs: 2_000, crowdJoinMaxMs: 2_000 },
}

export async function run(args: readonly string[]): Promise<void> {
  const { only, databases, ...given } = readOptions(args, {
    only: option.list(PARTS),
    databases: option.list(DATABASES),
    kills: option.number(100, 1, 1_000),
    seed: option.number(1, 0, 0xffff_ffff),
    players: option.number(1_000, 2, 10_000),
    seconds: option.number(6, 1, 120),
    rounds: option.number(3, 1, 20),
    characters: option.number(1_000_000, FEW, 10_000_000),
    rooms: option.number(100, 1, 1_000),
    roundTripMs: option.number(250, 0, 1_000),
    connections: option.number(4, 2, 100),
    minutes: option.number(11, 0.1, 60),
    joins: option.number(20, 1, 1_000),
  })
  const built = await buildSavingServers()
  const plan = { ...given, kinds: databases, characters: Math.round(given.characters), built }
  const results: Record<string, object> = {}
  for (const part of only) {
    let columns: Record<string, object> = {}
    if (part === 'kills') {
      heading(`${plan.kills} kills each: three shards on PostgreSQL, one server on SQLite`)
      columns = await killAll(plan.kinds, plan)
    } else if (part === 'cost') {
      heading(`${plan.players} players who each trade once a second`)
      columns = await measureCost(plan)
    } else if (part === 'stalls') {
      heading('The longest stall that a world of nearly 4 MiB causes')
      for (const kind of WORLDS) columns[kind] = await measureStalls(plan.built, kind)
    } else if (part === 'writes') {
      heading(`What a town of 3 MB writes to PostgreSQL for six edits a second, over ${plan.minutes} minutes`)
      if (plan.kinds.includes('postgres')) columns = await measureWrites(plan.minutes)
    } else if (part === 'far') {
      heading(`${plan.rooms} saving rooms, with PostgreSQL at a round trip of ${plan.roundTripMs} ms`)
      if (plan.kinds.includes('postgres')) columns = { postgres: await measureFar(plan) }
    } else {
      heading(`Few (${FEW}) and many (${plan.characters}) saved characters`)
      for (const kind of plan.kinds) columns[kind] = await measureScale(plan.built, kind, plan.characters)
    }
    figuresTable(columns, GOALS)
    results[part] = columns
  }
  finish(args, { kind: 'saves', ...results })
}

/** No time is measured here, so both databases run at once. A broken promise sets the exit code. */
async function killAll(kinds: readonly DatabaseKind[], plan: KillPlan): Promise<Record<string, KillResult>> {
  const running = kinds.map(async (kind) => {
    const result = await (kind === 'postgres' ? killShards : killServer)(plan)
    const lost = kind === 'postgres' ? result.actsLost : result.durableActsLost
    if (result.coinsDoubled + result.coinsMissing + lost > 0) {
      console.error(`On ${kind}, coins were doubled or are missing, or acts were lost that must be safe.`)
      process.exitCode = 1
    }
    return [kind, result] as const
  })
  return Object.fromEntries(await Promise.all(running))
}
