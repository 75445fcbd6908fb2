/**
 * `npm run bench -- peers` runs the game of the load bench on Tickmesh, on hand-written servers and on other frameworks.
 * The servers take turns, with equal players and inputs. This process simulates the players.
 *   --hz 20   --rooms N   --seconds N (per measurement)   --rounds N   --quick   --only a,b   --per-core   --json
 *   --warm-up N (seconds)   --cores apart | shared | any
 * With `--workload`, it runs another game instead, in which all players have real clients: see `workloads/`.
 *
 * The defaults are 25 rooms, 3 seconds and 3 rounds; `--quick` is one round after 2 s of warm-up. `--only` takes some of
 * hand-written-ws, hand-written-links, tickmesh-ws, hand-written-uws, tickmesh-uws, colyseus, colyseus-uws,
 * socket-io and nengi.
 *
 * Each server is compiled, has a process of its own, and warms up until its compiler rests (`load/warm-up.ts`). Every
 * second round runs backwards. In each round, the players join over loopback, play for 3 to 11 s, until the compiler rests again,
 * are measured, and leave. Figures are medians of the valid rounds, and ratios are taken within each round. The first and
 * the last room have the framework's real client. The other players decode no states, so that this process is not
 * the limit. On Tickmesh, they have different round trips. The other servers do the same work for any round trip.
 *
 * - CPU is the user and system time of the server process, and memory its resident set.
 * - Bytes are the WebSocket payload that a real client receives.
 * - Tick lateness is how long after its place in a fixed grid a tick begins.
 * - The age of a move is the time from sending an input until another player's client has decoded a state with it.
 * - The check: each real client must see each move of the other players, 99 % of them within 250 ms. 95 % of the ticks
 *   must run, and as many of the states must arrive. This process may be busy for at most 95 % of the time. On a busy
 *   machine, any server can fail.
 * - `--per-core` finds the largest load that passes the check with at most 97 % of a core, in one of two tries.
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

import { CORES, CorePlacement, coresText } from '../load/core-placement.ts'
import { PLAYERS_PER_ROOM } from '../load/load-game.ts'
import { turnOrder } from '../load/turn-order.ts'
import { WARM_UP, warmSeveral, warmUpText } from '../load/warm-up.ts'
import { option, peekOption, readOptions } from '../options.ts'
import { problemText } from '../problem-text.ts'
import { finish, heading, progress } from '../report.ts'
import { CONTENDER_IDS, type ContenderId, Contenders, titleOf } from './contenders.ts'
import { WAITING } from './dice/waiting-workload.ts'
import { DEFAULTS, KEYBOARD } from './driving/driving-workloads.ts'
import { machineText } from './markdown-table.ts'
import { IN_TIME_MS, problemOf, type Turn } from './measurement.ts'
import { playersPerCore } from './per-core.ts'
import { type Load, RunningServer, WATCHED_ROOMS } from './running-server.ts'
import { markdownTable, type Outcome, standingOf } from './standings.ts'
import { runWorkload } from './workloads/run-workload.ts'

const WORKLOADS = [WAITING, DEFAULTS, KEYBOARD]

interface Entrant extends Outcome {
  /** The server, or why it could not start or warm up. */
  server: RunningServer | string
}

/** By default, a server sends this many states a second: 400 players at 20 Hz. The slowest one can still do that. */
const STATES_PER_SECOND = 8000
/** A Tickmesh client needs up to this long to settle how early it sends its inputs. */
const MAX_SETTLE_MS = 3000

type Plan = ReturnType<typeof planOf>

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
    perCore: option.flag,
  })
  const { hz, rooms = Math.ceil(STATES_PER_SECOND / hz / PLAYERS_PER_ROOM) } = given
  const measureMs = 1000 * given.seconds
  return {
    hz,
    ids: given.only,
    load: { rooms: Math.floor(rooms), settleMs: Math.min(MAX_SETTLE_MS, measureMs), measureMs },
    rounds: given.rounds ?? (given.quick ? 1 : 3),
    perCore: given.perCore,
    warmUpSeconds: given.warmUp ?? (given.quick ? 2 : undefined),
    cores: given.cores,
  }
}

/** A server that cannot start stays in the result, so that the table shows it as failing. */
async function enter(id: ContenderId, contenders: Contenders): Promise<Entrant> {
  const server = await contenders.prepare(id).then(RunningServer.start).catch(problemText)
  return { id, title: titleOf(id), rounds: [], server }
}

async function takeTurn({ title, server }: Entrant, load: Load): Promise<Turn | string> {
  const turn = typeof server === 'string' ? server : await server.measure(load).catch(problemText)
  progress(`${title.padEnd(38)} ${typeof turn === 'string' ? turn : lineOf(turn)}`)
  return turn
}

function lineOf(turn: Turn): string {
  const percent = (share: number) => `${Math.round(share * 100)} %`.padStart(5)
  const problem = problemOf(turn)
  return [
    `${turn.players} players`.padStart(12),
    `${turn.microsPerClientTick.toFixed(1)} µs`.padStart(8),
    `core ${percent(turn.cpuShare)}`,
    `load process ${percent(turn.loadCpuShare)}`,
    `age of moves ${turn.moveAgeP50Ms.toFixed(0)} and ${turn.moveAgeP99Ms.toFixed(0)} ms`,
    ...(problem === undefined ? [] : [`<- ${problem}`]),
  ].join('  ')
}

/** This also lets the engine compile the real clients, which stalls this process. */
async function warm(entrant: Entrant, { load, warmUpSeconds }: Plan): Promise<void> {
  const { title, server } = entrant
  if (typeof server === 'string') return
  try {
    entrant.warmUp = await server.warmUp(load.rooms, warmUpSeconds)
    progress(`${title.padEnd(38)} warm-up ${entrant.warmUp.seconds} s, ${entrant.warmUp.end}`)
  } catch (error) {
    entrant.server = problemText(error)
    await server.stop()
  }
}

async function measureAll(entrants: readonly Entrant[], plan: Plan): Promise<void> {
  const { load, rounds, perCore } = plan
  await warmSeveral(entrants, (entrant) => warm(entrant, plan))
  for (let round = 0; round < rounds; round++) {
    progress(`round ${round + 1} of ${rounds}`)
    for (const entrant of turnOrder(entrants, round)) entrant.rounds.push(await takeTurn(entrant, load))
  }
  if (!perCore) return
  progress('searching for the most players on one core')
  for (const entrant of entrants.filter(({ server }) => typeof server !== 'string'))
    entrant.perCore = await playersPerCore(2 * load.rooms, WATCHED_ROOMS, (rooms) =>
      takeTurn(entrant, { ...load, rooms }),
    )
}

export function run(args: readonly string[]): Promise<void> {
  const name = peekOption(args, 'workload', option.choice(['busy', ...WORKLOADS.map(({ id }) => id)]))
  const workload = WORKLOADS.find(({ id }) => id === name)
  const foreign = name === 'busy' ? ['servers-only'] : ['hz', 'per-core']
  foreign.push(...(name === 'waiting' ? ['servers-only', 'cores'] : ['roll-seconds']))
  const wrong = foreign.find((own) => peekOption(args, own, option.flag))
  if (wrong !== undefined) throw new Error(`--${wrong} does not apply to the workload "${name}". Leave it out.`)
  return workload === undefined ? runBusy(args) : runWorkload(workload, args)
}

async function runBusy(args: readonly string[]): Promise<void> {
  const plan = planOf(args)
  const players = plan.load.rooms * PLAYERS_PER_ROOM
  heading(`Peers: ${players} players in rooms of ${PLAYERS_PER_ROOM} at ${plan.hz} Hz`)
  const contenders = new Contenders(plan.hz)
  const placement = new CorePlacement(plan.cores)
  const entrants: Entrant[] = []
  try {
    for (const id of plan.ids) entrants.push(await enter(id, contenders))
    for (const { server } of entrants) if (typeof server !== 'string') placement.placeServer(server.pid)
    placement.placePlayers(process.pid)
    await measureAll(entrants, plan)
  } finally {
    for (const { server } of entrants) if (typeof server !== 'string') await server.stop()
  }
  const baseline = entrants.find(({ id }) => id === 'hand-written-ws')
  const servers = entrants.map((entrant) => standingOf(entrant, baseline))
  const machine = machineText()
  console.log(`\n${markdownTable(servers)}\n`)
  console.log(
    `${players} players at ${plan.hz} Hz, medians of ${plan.rounds} × ${plan.load.measureMs / 1000} s, on ${machine}. ${warmUpText(servers)} ${coresText(placement.cores)}`,
  )
  finish(args, { hz: plan.hz, players, inTimeMs: IN_TIME_MS, machine, cores: placement.cores, servers })
}
