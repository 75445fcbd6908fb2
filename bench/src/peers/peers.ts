/**
 * `npm run bench -- peers` runs the game of the load bench on Tickmesh, on hand-written servers and on other frameworks.
 * The servers take turns, with equal players and inputs. This process simulates the players.
 *   --hz 20   --rooms N   --seconds N (per measurement)   --rounds N   --quick   --only a,b   --json
 *   --warm-up N (seconds)   --cores apart | shared | any
 * With `--workload`, it runs another game instead, in which all players have real clients: see `workloads/`.
 *
 * The defaults are 25 rooms, 3 seconds and 3 rounds; `--quick` is one round after 2 s of warm-up. `--only` takes some of
 * hand-written-ws, hand-written-links, tickmesh-ws, hand-written-uws, tickmesh-uws, colyseus, colyseus-uws,
 * socket-io and nengi.
 *
 * Each server warms up until its compiler rests (`harness/warm-up.ts`). Every
 * second round runs backwards. In each round, the players join over loopback, play for 3 to 11 s, until the compiler rests again,
 * are measured, and leave. Figures are medians of the valid rounds, and ratios are taken within each round. The first and
 * the last room have the framework's real client. The other players decode no states, so that this process is not
 * the limit. On Tickmesh, they have different round trips. The other servers do the same work for any round trip.
 *
 * - Bytes are the WebSocket payload that a real client receives.
 * - Tick lateness is how long after its place in a fixed grid a tick begins.
 * - The age of a move is the time from sending an input until another player's client has decoded a state with it.
 * - The check: each real client must see each move of the other players, 99 % of them within 250 ms. 95 % of the ticks
 *   must run, and as many of the states must arrive. This process may be busy for at most 95 % of the time. On a busy
 *   machine, any server can fail.
 *
 * How each server is set up:
 *
 * - Tickmesh: the defaults of `serve`, but for higher limits of rooms and connections, and no grace time.
 * - Hand-written: binary inputs, and in each tick one array of Float32 with all players for everyone.
 *   `hand-written-links` runs the same rooms over the socket code that Tickmesh uses on `ws`.
 * - Colyseus: its default transport, `defineInput`, `setFixedTimestep`, fields of 16 bits, a patch after each step, no
 *   rewinding. `colyseus-uws` has the transport that its docs recommend for production, on our copy of uWebSockets.js.
 * - socket.io: the hand-written messages over WebSocket only, with the native add-ons of `ws` and the msgpack parser.
 * - nengi: Float32 fields, a channel for each room, no historian, one ping a second, and commands that leave at once.
 */

import type { BenchServer } from '../harness/bench-server.ts'
import { CORES, CorePlacement, coresText } from '../harness/core-placement.ts'
import { type Entrant, inTurns, withServers } from '../harness/rounds.ts'
import { SERVERS, type ServerId } from '../harness/servers.ts'
import { settle, WARM_UP, warmUp, warmUpText } from '../harness/warm-up.ts'
import { PLAYERS_PER_ROOM } from '../load/load-game.ts'
import { machineText } from '../markdown-table.ts'
import { option, peekOption, readOptions } from '../options.ts'
import { finish, heading } from '../report.ts'
import type { Connect } from './client.ts'
import { IN_TIME_MS, problemOf, type Turn, turnOf } from './measurement.ts'
import { markdownTable, standingOf } from './standings.ts'
import { WATCHED_ROOMS, WatchedCrowd } from './watched-crowd.ts'
import { runWorkload } from './workloads/run-workload.ts'
import { WORKLOADS } from './workloads/workloads.ts'

/** In the order of their turns. CPU times are compared with the first. */
export const CONTENDER_IDS = (Object.keys(SERVERS) as ServerId[]).filter((id) => id !== 'tickmesh-deployed')
/** By default, a server sends this many states a second: 400 players at 20 Hz. The slowest one can still do that. */
const STATES_PER_SECOND = 8000
/** A Tickmesh client needs up to this long to settle how early it sends its inputs. */
const MAX_SETTLE_MS = 3000

type Plan = ReturnType<typeof planOf>

export function run(args: readonly string[]): Promise<void> {
  const name = peekOption(args, 'workload', option.choice(['busy', ...WORKLOADS.map(({ id }) => id)]))
  const workload = WORKLOADS.find(({ id }) => id === name)
  const foreign = name === 'busy' ? ['servers-only'] : ['hz']
  foreign.push(...(name === 'waiting' ? ['servers-only', 'cores'] : ['roll-seconds']))
  const wrong = foreign.find((own) => peekOption(args, own, option.flag))
  if (wrong !== undefined) throw new Error(`--${wrong} does not apply to the workload "${name}". Leave it out.`)
  return workload === undefined ? runBusy(args) : runWorkload(workload, args)
}

function planOf(args: readonly string[]) {
  const given = readOptions(args, {
    workload: option.text,
    hz: option.number(20, 10, 120),
    rooms: option.number(undefined, WATCHED_ROOMS, 2000),
    seconds: option.number(3, 1, 60),
    only: option.list(CONTENDER_IDS),
    rounds: option.number(undefined, 1, 20),
    warmUp: WARM_UP,
    cores: CORES,
    quick: option.flag,
  })
  return {
    ...given,
    rooms: Math.floor(given.rooms ?? Math.ceil(STATES_PER_SECOND / given.hz / PLAYERS_PER_ROOM)),
    rounds: given.rounds ?? (given.quick ? 1 : 3),
    warmUp: given.warmUp ?? (given.quick ? 2 : undefined),
  }
}

async function runBusy(args: readonly string[]): Promise<void> {
  const plan = planOf(args)
  const { hz, only, rounds, seconds } = plan
  const players = plan.rooms * PLAYERS_PER_ROOM
  heading(`Peers: ${players} players in rooms of ${PLAYERS_PER_ROOM} at ${hz} Hz`)
  const placement = new CorePlacement(plan.cores)
  const choices = only.map((server) => ({ server }))
  const measured = await withServers({ name: 'load', hz }, choices, async (started) => {
    await Promise.allSettled(started.map(async ({ running }) => placement.placeServer((await running).pid)))
    placement.placePlayers(process.pid)
    const entrants = started.map(({ server, running }) => entrantOf(server, running, plan))
    return inTurns(entrants, rounds)
  })
  const outcomes = only.map((id, at) => ({ id, title: SERVERS[id].title, rounds: [], ...measured[at] }))
  const baseline = outcomes.find(({ id }) => id === 'hand-written-ws')
  const servers = outcomes.map((outcome) => standingOf(outcome, baseline))
  const [machine, { cores }] = [machineText(), placement]
  console.log(`\n${markdownTable(servers)}\n`)
  console.log(
    `${players} players at ${hz} Hz, medians of ${rounds} × ${seconds} s, on ${machine}. ${warmUpText(servers)} ${coresText(cores)}`,
  )
  finish(args, { hz, players, inTimeMs: IN_TIME_MS, machine, cores, servers })
}

function entrantOf(id: ServerId, running: Promise<BenchServer>, plan: Plan): Entrant<Turn> {
  async function play<Result>(use: (server: BenchServer, crowd: WatchedCrowd) => Promise<Result>): Promise<Result> {
    const server = await running
    const { connect }: { connect: Connect } = await import(server.programs.client.href)
    const crowd = new WatchedCrowd(server.setup, connect, plan.rooms)
    return server.play(crowd, () => use(server, crowd))
  }
  return {
    id,
    // This also lets the engine compile the real clients, which stalls this process.
    warmUp: () => play((server) => warmUp(server.codeBytes, plan.warmUp)),
    measure: () =>
      play(async (server, crowd) => {
        await settle(server.codeBytes, Math.min(MAX_SETTLE_MS, 1000 * plan.seconds))
        const { served, played } = await server.measure(crowd, 1000 * plan.seconds)
        return turnOf(plan.hz, served, played)
      }),
    describe: (turn) =>
      `${turn.microsPerClientTick.toFixed(1)} µs  core ${(100 * turn.cpuShare).toFixed(0)} %  load process ${(100 * turn.loadCpuShare).toFixed(0)} %  age of moves ${turn.moveAgeP50Ms.toFixed(0)} and ${turn.moveAgeP99Ms.toFixed(0)} ms  ${problemOf(turn) ?? ''}`,
  }
}
