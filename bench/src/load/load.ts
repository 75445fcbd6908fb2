/**
 * `npm run bench -- load` measures how many players a server holds on one core, and the CPU time per player, compared
 * with a hand-written server for the same game. This process simulates the players. It loads one server at a time,
 * alternately, with equal players and inputs.
 *   --hz 20 | 60   --rooms auto | N   --seconds N (per measurement, except while searching for the most rooms)   --pairs N   --quick   --only tickmesh | hand-written   --transport ws | uWebSockets.js (for both servers)   --cpu-prof   --json
 *   --warm-up N (seconds)   --cores apart | shared | any
 *
 * Each server first warms up until its compiler rests (`warm-up.ts`), and its memory is read at the end of that. Every
 * second pair runs backwards, and a pair in which a load was too high enters no figure. `--rooms N` skips the search.
 *
 * The defaults are 20 Hz, 4 seconds and 4 pairs. A load is too high if, in both of two tries, 1 % of the ticks are more
 * than half a tick late, 3 % of the ticks or states are missing, or the core is 97 % full. If this process is busy
 * for 95 % of the time, the search ends with "load process full", and its result is a lower bound.
 */

import { setTimeout as wait } from 'node:timers/promises'
import { busyMeter } from '../../../tickmesh/src/commands/bench/client-load.ts'
import { maxHeld, nextRooms, rampEnd, refusal } from '../../../tickmesh/src/commands/bench/load-ramp.ts'
import { type ServerChild, startServerChild } from '../child.ts'
import { stopwatch } from '../cpu-time.ts'
import { median, round } from '../figures.ts'
import { option, readOptions } from '../options.ts'
import { WirePlayer, wireOf } from '../players/wire-player.ts'
import { spreadText } from '../published/cells.ts'
import { finish, heading, progress, table } from '../report.ts'
import { builtServer } from './build-servers.ts'
import { CORES, CorePlacement, type Cores, coresText } from './core-placement.ts'
import { Crowd } from './crowd.ts'
import { makeLoadGame, PLAYERS_PER_ROOM } from './load-game.ts'
import type { MeasuredServer } from './measured-process.ts'
import type { ServerKind, ServerSetup } from './messages.ts'
import { loadNativeUws } from './native-uws.ts'
import { HandWrittenPlayer } from './player.ts'
import { type Step, stepOf, validPairs } from './step.ts'
import { turnOrder } from './turn-order.ts'
import { settle, WARM_UP, warmUp, warmUpText } from './warm-up.ts'

const COMPARED_SHARE = 0.75
const MAX_TRIES = 2
/** Servers warm up, and memory is compared, at this many states a second: 800 players at 20 Hz. */
const MEMORY_STATES_PER_SECOND = 16_000
/** How long to wait until a server has closed its empty rooms. */
const ROOMS_END_MS = 800

type Plan = ReturnType<typeof planOf>

function planOf(args: readonly string[]) {
  const {
    quick,
    players,
    warmUp: warmUpSeconds,
    ...given
  } = readOptions(args, {
    hz: option.number(20, 1, 120),
    // Both servers use the same WebSocket library, so that the comparison is fair.
    transport: option.choice(['ws', 'uWebSockets.js']),
    rooms: (text = 'auto', flag) => (text === 'auto' ? undefined : Math.ceil(option.number(1, 1, 2000)(text, flag))),
    only: (text, flag) => text && option.choice(['tickmesh', 'hand-written'])(text, flag),
    seconds: option.number(undefined, 0.5, 60),
    players: option.number(PLAYERS_PER_ROOM, 1, 1000),
    pairs: option.number(undefined, 1, 20),
    warmUp: WARM_UP,
    cores: CORES,
    quick: option.flag,
    cpuProf: option.flag,
  })
  if (players !== PLAYERS_PER_ROOM)
    throw new Error(
      `--players is ${players}, but this bench compares only rooms of ${PLAYERS_PER_ROOM}. Leave the option out.`,
    )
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

type ServerUnderLoad = ServerChild<MeasuredServer> & { readonly kind: ServerKind }

async function startServer(kind: ServerKind, { hz, transport }: Plan, flags: string[] = []): Promise<ServerUnderLoad> {
  const setup: ServerSetup = { kind, hz, transport }
  return Object.assign(await startServerChild<MeasuredServer>(await builtServer('load'), setup, { flags }), { kind })
}

let crowds = 0
function crowdFor(server: ServerUnderLoad, hz: number): Crowd {
  const { kind, port } = server
  const name = `${kind}-${crowds++}`
  if (kind === 'hand-written') return new Crowd(name, hz, (room, seed) => new HandWrittenPlayer(port, room, seed, hz))
  const wire = wireOf(makeLoadGame(hz, PLAYERS_PER_ROOM))
  return new Crowd(name, hz, (room, seed) => new WirePlayer(wire, { port, room, seed }))
}

async function measure(server: ServerUnderLoad, crowd: Crowd, plan: Plan, lengthMs: number): Promise<Step> {
  await settle(() => server.ask('codeBytes'), plan.settleMs)
  await server.ask('start')
  await wait(100)
  const before = crowd.counts
  const spent = stopwatch()
  const busyShare = busyMeter()
  await wait(lengthMs)
  const { cpuMicros: loadCpuMicros, wallMs: loadWallMs } = spent()
  const clientsBusyShare = busyShare()
  const figures = await server.ask('figures')
  const after = crowd.counts
  crowd.throwFailure()
  return stepOf({
    rooms: crowd.players.length / PLAYERS_PER_ROOM,
    players: crowd.players.length,
    hz: plan.hz,
    figures,
    states: after.states - before.states,
    bytesIn: after.bytesIn - before.bytesIn,
    inputs: after.inputs - before.inputs,
    loadCpuMicros,
    loadWallMs,
    clientsBusyShare,
  })
}

function line(kind: ServerKind, step: Step, hz: number): string {
  const why = refusal(step, hz)
  const held = why === undefined ? '' : `  <- ${why}`
  return `${kind.padEnd(12)} ${String(step.players).padStart(5)} players  ${step.microsPerClientTick.toFixed(2).padStart(6)} us  core ${Math.round(step.cpuShare * 100)} %  late p99 ${step.tickLatenessP99Ms.toFixed(1)} ms  load process ${Math.round(step.loadCpuShare * 100)} %${held}`
}

/** Measures a refused load again with the same players, because the rush of their joins may still have disturbed it. */
async function bestTry(server: ServerUnderLoad, crowd: Crowd, plan: Plan): Promise<Step> {
  for (let tries = 1; ; tries++) {
    const step = await measure(server, crowd, { ...plan, settleMs: plan.stepSettleMs }, plan.stepMs)
    progress(line(server.kind, step, plan.hz))
    if (refusal(step, plan.hz) === undefined || tries === MAX_TRIES) return step
  }
}

async function findMost(server: ServerUnderLoad, plan: Plan): Promise<Step[]> {
  let crowd = crowdFor(server, plan.hz)
  const steps: Step[] = []
  try {
    let rooms = nextRooms(steps, plan.hz, Math.ceil(400 / plan.hz))
    while (rooms !== undefined && steps.length < plan.maxSteps) {
      await crowd.resize(rooms)
      const step = await bestTry(server, crowd, plan)
      steps.push(step)
      rooms = nextRooms(steps, plan.hz, 1)
      if (refusal(step, plan.hz) === undefined) continue
      // After an overload, a Tickmesh room sends fewer snapshots for a while. So the next measurement starts with new
      // rooms.
      crowd.end()
      await wait(ROOMS_END_MS)
      crowd = crowdFor(server, plan.hz)
    }
  } finally {
    crowd.end()
  }
  progress(`the ramp of ${server.kind} ended: ${rampEnd(steps, plan.hz)}`)
  return steps
}

/** The players of this many rooms join, and leave after `use`. */
async function withCrowd<Result>(
  server: ServerUnderLoad,
  plan: Plan,
  rooms: number,
  use: (crowd: Crowd) => Promise<Result>,
): Promise<Result> {
  const crowd = crowdFor(server, plan.hz)
  try {
    await crowd.resize(rooms)
    return await use(crowd)
  } finally {
    crowd.end()
    await wait(ROOMS_END_MS)
  }
}

async function turn(server: ServerUnderLoad, plan: Plan, rooms: number): Promise<Step> {
  const step = await withCrowd(server, plan, rooms, (crowd) => measure(server, crowd, plan, plan.pairMs))
  progress(line(server.kind, step, plan.hz))
  return step
}

interface Both<Value> {
  readonly ours: Value
  readonly theirs: Value
}

async function compare(servers: Both<ServerUnderLoad>, plan: Plan, rooms: number): Promise<Both<Step[]>> {
  const steps: Both<Step[]> = { ours: [], theirs: [] }
  for (let pair = 0; pair < plan.pairs; pair++)
    for (const side of turnOrder(['ours', 'theirs'] as const, pair))
      steps[side].push(await turn(servers[side], plan, rooms))
  return steps
}

type Warmed = Awaited<ReturnType<typeof warm>>

/** This must be the server's first load, because a process keeps much of the memory that an earlier load took. */
async function warm(server: ServerUnderLoad, plan: Plan) {
  const rooms = plan.rooms ?? Math.ceil(MEMORY_STATES_PER_SECOND / plan.hz / PLAYERS_PER_ROOM)
  const idle = await server.ask('figures')
  return withCrowd(server, plan, rooms, async (crowd) => {
    const warmed = await warmUp(() => server.ask('codeBytes'), plan.warmUpSeconds)
    const { rssMb } = await server.ask('figures')
    crowd.throwFailure()
    progress(`${server.kind.padEnd(12)} warm-up ${warmed.seconds} s, ${warmed.end}`)
    const memory = { players: crowd.players.length, idleMb: idle.rssMb, loadedMb: rssMb }
    return { title: server.kind, warmUp: warmed, memory }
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
    transport: plan.transport,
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
    microsPerClientTickAtMost: maxOurs?.microsPerClientTick ?? null,
    tickLatenessP99MsAtMost: maxOurs?.tickLatenessP99Ms ?? null,
    rssMb: maxOurs?.rssMb ?? of(ours, 'rssMb'),
    handWrittenRssMb: maxTheirs?.rssMb ?? of(theirs, 'rssMb'),
    memory: memory.ours,
    handWrittenMemory: memory.theirs,
    bytesPerClientPerSecond: of(ours, 'bytesPerClientPerSecond'),
    handWrittenBytesPerClientPerSecond: of(theirs, 'bytesPerClientPerSecond'),
    statesShare: of(ours, 'statesShare'),
    inputsShare: of(ours, 'inputsShare'),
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
  heading(
    `Load: rooms of ${PLAYERS_PER_ROOM} at ${plan.hz} Hz on ${plan.transport}, one input and one state per client and tick`,
  )
  if (plan.transport === 'uWebSockets.js') await loadNativeUws()
  const ours = await startServer('tickmesh', plan, profile)
  const theirs = await startServer('hand-written', plan, profile)
  try {
    const placement = new CorePlacement(plan.cores)
    for (const { pid } of [ours, theirs]) placement.placeServer(pid)
    placement.placePlayers(process.pid)
    if (plan.only) return await runOne(plan.only === 'tickmesh' ? ours : theirs, plan, args)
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

async function runOne(server: ServerUnderLoad, plan: Plan, args: readonly string[]): Promise<void> {
  await warm(server, plan)
  if (plan.rooms === undefined) finish(args, maxHeld(await findMost(server, plan), plan.hz) ?? {})
  else finish(args, await turn(server, plan, plan.rooms))
}
