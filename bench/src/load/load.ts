/**
 * `npm run bench -- load` measures how many players a server holds on one core, and the CPU time per player, compared
 * with a hand-written server for the same game. This process simulates the players. It loads one server at a time,
 * alternately, with equal players and inputs.
 *   --hz 20 | 60   --rooms auto | N   --seconds N (per measurement, except while searching for the most rooms)   --pairs N   --quick
 *   --cpu-prof   --json   --warm-up N (seconds)   --cores apart | shared | any
 *
 * Each server first warms up until its compiler rests (`harness/warm-up.ts`), and its memory is read at the end of that. Every
 * second pair runs backwards, and a pair in which a load was too high enters no figure. `--rooms N` skips the search.
 *
 * The defaults are 20 Hz, 4 seconds and 4 pairs. A load is too high if, in both of two tries, 1 % of the ticks are more
 * than half a tick late, 3 % of the ticks or states are missing, or the core is 97 % full. If this process is busy
 * for 95 % of the time, the search ends with "load process full", and its result is a lower bound.
 */

import { maxHeld, nextRooms, rampEnd, refusal } from '../../../tickmesh/src/commands/bench/load-ramp.ts'
import { median, round } from '../figures.ts'
import { BenchServer } from '../harness/bench-server.ts'
import { CORES, CorePlacement, type Cores, coresText } from '../harness/core-placement.ts'
import { HandWrittenPlayer } from '../harness/raw-player.ts'
import { RoomsCrowd } from '../harness/rooms-crowd.ts'
import { turnOrder } from '../harness/rounds.ts'
import { settle, WARM_UP, warmUp, warmUpText } from '../harness/warm-up.ts'
import { option, readOptions } from '../options.ts'
import { WirePlayer, wireOf } from '../players/wire-player.ts'
import { spreadText } from '../published/cells.ts'
import { finish, heading, progress, table } from '../report.ts'
import { makeLoadGame, PLAYERS_PER_ROOM } from './load-game.ts'
import { type Step, stepOf, validPairs } from './step.ts'

const COMPARED_SHARE = 0.75
const MAX_TRIES = 2
/** Servers warm up, and memory is compared, at this many states a second: 800 players at 20 Hz. */
const MEMORY_STATES_PER_SECOND = 16_000

type Plan = ReturnType<typeof planOf>

function planOf(args: readonly string[]) {
  const {
    quick,
    warmUp: warmUpSeconds,
    ...given
  } = readOptions(args, {
    hz: option.number(20, 1, 120),
    rooms: (text = 'auto', flag) => (text === 'auto' ? undefined : Math.ceil(option.number(1, 1, 2000)(text, flag))),
    seconds: option.number(undefined, 0.5, 60),
    pairs: option.number(undefined, 1, 20),
    warmUp: WARM_UP,
    cores: CORES,
    quick: option.flag,
    cpuProf: option.flag,
  })
  return {
    ...given,
    warmUpSeconds: warmUpSeconds ?? (quick ? 2 : undefined),
    settleMs: quick ? 500 : 2000,
    stepSettleMs: quick ? 500 : 1000,
    stepMs: quick ? 1500 : 2500,
    pairMs: (given.seconds ?? (quick ? 2 : 4)) * 1000,
    pairs: given.pairs ?? (quick ? 2 : 4),
    maxSteps: quick ? 5 : 8,
  }
}

function crowdFor({ setup: { kind, hz } }: BenchServer, rooms: number): RoomsCrowd {
  const wire = wireOf(makeLoadGame(hz, PLAYERS_PER_ROOM))
  return new RoomsCrowd(hz, rooms, (place) =>
    kind === 'tickmesh' ? new WirePlayer(wire, place) : new HandWrittenPlayer(place.port, place.room, place.seed, hz),
  )
}

async function measure(server: BenchServer, crowd: RoomsCrowd, settleMs: number, lengthMs: number): Promise<Step> {
  const { kind, hz } = server.setup
  await settle(server.codeBytes, settleMs)
  const { served, played } = await server.measure(crowd, lengthMs)
  const step = stepOf(hz, served, played)
  const why = refusal(step, hz)
  progress(
    `${kind.padEnd(12)} ${String(step.players).padStart(5)} players  ${step.microsPerClientTick.toFixed(2).padStart(6)} us  core ${Math.round(step.cpuShare * 100)} %  late p99 ${step.tickLatenessP99Ms.toFixed(1)} ms  load process ${Math.round(step.loadCpuShare * 100)} %${why === undefined ? '' : `  <- ${why}`}`,
  )
  return step
}

/** Measures a refused load again with the same players, because the rush of their joins may still have disturbed it. */
async function bestTry(server: BenchServer, crowd: RoomsCrowd, plan: Plan): Promise<Step> {
  for (let tries = 1; ; tries++) {
    const step = await measure(server, crowd, plan.stepSettleMs, plan.stepMs)
    if (refusal(step, plan.hz) === undefined || tries === MAX_TRIES) return step
  }
}

async function findMost(server: BenchServer, plan: Plan): Promise<Step[]> {
  const steps: Step[] = []
  const next = () =>
    steps.length < plan.maxSteps
      ? nextRooms(steps, plan.hz, steps.length === 0 ? Math.ceil(400 / plan.hz) : 1)
      : undefined
  // After an overload, a Tickmesh room sends fewer snapshots for a while. So the search goes on with a new crowd.
  while (next() !== undefined) {
    const crowd = crowdFor(server, 0)
    await server.play(crowd, async () => {
      for (let rooms = next(); rooms !== undefined; rooms = next()) {
        await crowd.join(server.port, rooms)
        const step = await bestTry(server, crowd, plan)
        steps.push(step)
        if (refusal(step, plan.hz) !== undefined) return
      }
    })
  }
  progress(`the ramp of ${server.setup.kind} ended: ${rampEnd(steps, plan.hz)}`)
  return steps
}

interface Both<Value> {
  readonly ours: Value
  readonly theirs: Value
}

async function compare(servers: Both<BenchServer>, plan: Plan, rooms: number): Promise<Both<Step[]>> {
  const steps: Both<Step[]> = { ours: [], theirs: [] }
  for (let pair = 0; pair < plan.pairs; pair++)
    for (const side of turnOrder(['ours', 'theirs'] as const, pair)) {
      const server = servers[side]
      const crowd = crowdFor(server, rooms)
      steps[side].push(await server.play(crowd, () => measure(server, crowd, plan.settleMs, plan.pairMs)))
    }
  return steps
}

type Warmed = Awaited<ReturnType<typeof warm>>

/** This must be the server's first load, because a process keeps much of the memory that an earlier load took. */
async function warm(server: BenchServer, plan: Plan) {
  const rooms = plan.rooms ?? Math.ceil(MEMORY_STATES_PER_SECOND / plan.hz / PLAYERS_PER_ROOM)
  const idle = await server.figures()
  const crowd = crowdFor(server, rooms)
  return server.play(crowd, async () => {
    const warmed = await warmUp(server.codeBytes, plan.warmUpSeconds)
    const { rssMb } = await server.figures()
    crowd.throwFailure()
    progress(`${server.setup.kind.padEnd(12)} warm-up ${warmed.seconds} s, ${warmed.end}`)
    const memory = { players: crowd.players.length, idleMb: idle.rssMb, loadedMb: rssMb }
    return { title: server.setup.kind, warmUp: warmed, memory }
  })
}

export type LoadResult = ReturnType<typeof report>

function report(plan: Plan, compared: Both<Step[]>, ramps: Both<readonly Step[]>, warmed: Both<Warmed>, cores: Cores) {
  const maxOurs = maxHeld(ramps.ours, plan.hz)
  const maxTheirs = maxHeld(ramps.theirs, plan.hz)
  const endOf = (steps: readonly Step[]) => (steps.length === 0 ? null : rampEnd(steps, plan.hz))
  const of = (steps: readonly Step[], what: keyof Step) => round(median(steps.map((step) => step[what])), 3)
  const { ours, theirs, refusals, micros, handWrittenMicros, ratio } = validPairs(compared, plan.hz)
  const memory = { ours: warmed.ours.memory, theirs: warmed.theirs.memory }
  const heldNothing = plan.rooms === undefined && !(maxOurs && maxTheirs)
  const result = {
    problem: heldNothing || ours.length === 0 ? 'a server did not hold the compared load' : null,
    pairs: plan.pairs,
    /** One reason for each pair that enters no figure. */
    refusals,
    method: `${warmUpText([warmed.ours, warmed.theirs])} ${coresText(cores)}`,
    hz: plan.hz,
    players: maxOurs?.players ?? of(compared.ours, 'players'),
    handWrittenPlayers: maxTheirs?.players ?? of(compared.theirs, 'players'),
    rampEnd: endOf(ramps.ours),
    handWrittenRampEnd: endOf(ramps.theirs),
    comparedPlayers: of(compared.ours, 'players'),
    microsPerClientTick: micros,
    handWrittenMicrosPerClientTick: handWrittenMicros,
    vsHandWritten: ratio,
    tickLatenessP99Ms: of(ours, 'tickLatenessP99Ms'),
    handWrittenTickLatenessP99Ms: of(theirs, 'tickLatenessP99Ms'),
    memory: memory.ours,
    handWrittenMemory: memory.theirs,
    bytesPerClientPerSecond: of(ours, 'bytesPerClientPerSecond'),
    handWrittenBytesPerClientPerSecond: of(theirs, 'bytesPerClientPerSecond'),
  }
  table([
    ['', 'Tickmesh', 'hand-written'],
    ['players on one core', String(result.players), String(result.handWrittenPlayers)],
    [
      `CPU per client and tick in us, ${result.comparedPlayers} players`,
      spreadText(micros, 1),
      spreadText(handWrittenMicros, 1),
    ],
    ['tick lateness, p99 in ms', String(result.tickLatenessP99Ms), String(result.handWrittenTickLatenessP99Ms)],
    [
      'bytes per client and second',
      String(result.bytesPerClientPerSecond),
      String(result.handWrittenBytesPerClientPerSecond),
    ],
    [`memory in MB, ${memory.ours.players} players`, String(memory.ours.loadedMb), String(memory.theirs.loadedMb)],
    ['memory in MB, no players', String(memory.ours.idleMb), String(memory.theirs.idleMb)],
  ])
  const valid = `${ours.length} valid pairs of ${plan.pairs}`
  progress(`CPU time relative to the hand-written server: ${spreadText(ratio, 2)}, in ${valid}. The goal is 1.`)
  progress(result.method)
  return result
}

export async function run(args: readonly string[]): Promise<void> {
  const plan = planOf(args)
  const profile = plan.cpuProf ? ['--cpu-prof', '--cpu-prof-interval', '500'] : []
  heading(`Load: rooms of ${PLAYERS_PER_ROOM} at ${plan.hz} Hz, one input and one state per client and tick`)
  const ours = await BenchServer.start({ name: 'load', hz: plan.hz }, 'tickmesh-ws', profile)
  const theirs = await BenchServer.start({ name: 'load', hz: plan.hz }, 'hand-written-ws', profile)
  try {
    const placement = new CorePlacement(plan.cores)
    for (const { pid } of [ours, theirs]) placement.placeServer(pid)
    placement.placePlayers(process.pid)
    const warmed = { ours: await warm(ours, plan), theirs: await warm(theirs, plan) }
    const ramps =
      plan.rooms === undefined
        ? { ours: await findMost(ours, plan), theirs: await findMost(theirs, plan) }
        : { ours: [], theirs: [] }
    const weaker = Math.min(maxHeld(ramps.ours, plan.hz)?.rooms ?? 1, maxHeld(ramps.theirs, plan.hz)?.rooms ?? 1)
    const rooms = plan.rooms ?? Math.max(1, Math.floor(weaker * COMPARED_SHARE))
    progress(`comparing alternately, with ${rooms} rooms each`)
    const compared = await compare({ ours, theirs }, plan, rooms)
    finish(args, report(plan, compared, ramps, warmed, placement.cores))
  } finally {
    await ours.stop()
    await theirs.stop()
  }
}
