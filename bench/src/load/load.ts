/**
 * `npm run bench -- load` measures how many players a server holds on one core, and the CPU time per player, compared
 * with a hand-written server for the same game. This process simulates the players. It loads one server at a time,
 * alternately, with equal players and inputs.
 *   --hz 20 | 60   --rooms auto | N   --seconds N (per measurement, except while searching for the most rooms)   --pairs N   --quick   --only tickmesh | hand-written   --transport ws | uWebSockets.js (for both servers)   --cpu-prof   --json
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
import { median, medianRatio, round } from '../figures.ts'
import { option, readOptions } from '../options.ts'
import { WirePlayer, wireOf } from '../players/wire-player.ts'
import { finish, heading, judged, progress, table } from '../report.ts'
import { builtServer } from './build-servers.ts'
import { Crowd } from './crowd.ts'
import { makeLoadGame, PLAYERS_PER_ROOM } from './load-game.ts'
import type { MeasuredServer } from './measured-process.ts'
import type { ServerKind, ServerSetup } from './messages.ts'
import { loadNativeUws } from './native-uws.ts'
import { HandWrittenPlayer } from './player.ts'
import { type Step, stepOf } from './step.ts'

const COMPARED_SHARE = 0.75
const MAX_TRIES = 2
/** Memory is compared at this many states a second: 800 players at 20 Hz. */
const MEMORY_STATES_PER_SECOND = 16_000
/** How long to wait until a server has closed its empty rooms. */
const ROOMS_END_MS = 800

type Plan = ReturnType<typeof planOf>

function planOf(args: readonly string[]) {
  const { quick, players, ...given } = readOptions(args, {
    hz: option.number(20, 1, 120),
    // Both servers use the same WebSocket library, so that the comparison is fair.
    transport: option.choice(['ws', 'uWebSockets.js']),
    rooms: (text = 'auto', flag) => (text === 'auto' ? undefined : Math.ceil(option.number(1, 1, 2000)(text, flag))),
    only: (text, flag) => text && option.choice(['tickmesh', 'hand-written'])(text, flag),
    seconds: option.number(undefined, 0.5, 60),
    players: option.number(PLAYERS_PER_ROOM, 1, 1000),
    pairs: option.number(undefined, 1, 20),
    quick: option.flag,
    cpuProf: option.flag,
  })
  if (players !== PLAYERS_PER_ROOM)
    throw new Error(
      `--players is ${players}, but this bench compares only rooms of ${PLAYERS_PER_ROOM}. Leave the option out.`,
    )
  return {
    ...given,
    settleMs: quick ? 500 : 1000,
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
  await server.ask('collect')
  await wait(plan.settleMs)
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
    const step = await measure(server, crowd, plan, plan.stepMs)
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

/** Measures one server with this number of rooms. The players join, are measured, and leave. */
async function turn(server: ServerUnderLoad, plan: Plan, rooms: number, remark = ''): Promise<Step> {
  const crowd = crowdFor(server, plan.hz)
  try {
    await crowd.resize(rooms)
    const step = await measure(server, crowd, plan, plan.pairMs)
    progress(`${line(server.kind, step, plan.hz)} ${remark}`)
    return step
  } finally {
    crowd.end()
    await wait(ROOMS_END_MS)
  }
}

interface Compared {
  readonly ours: readonly Step[]
  readonly theirs: readonly Step[]
}

async function compare(ours: ServerUnderLoad, theirs: ServerUnderLoad, plan: Plan, rooms: number): Promise<Compared> {
  const result: { ours: Step[]; theirs: Step[] } = { ours: [], theirs: [] }
  if (plan.rooms !== undefined) {
    // Gives both servers the time to compile their code before anything is measured.
    for (const server of [ours, theirs]) await turn(server, { ...plan, pairMs: plan.stepMs }, rooms, 'warm-up')
  }
  for (let pair = 0; pair < plan.pairs; pair++) {
    result.ours.push(await turn(ours, plan, rooms))
    result.theirs.push(await turn(theirs, plan, rooms))
  }
  return result
}

type Memory = Awaited<ReturnType<typeof memoryOf>>

/** Starts a new process for the measurement, because a process keeps much of the memory that an earlier load took. */
async function memoryOf(kind: ServerKind, plan: Plan) {
  const rooms = plan.rooms ?? Math.ceil(MEMORY_STATES_PER_SECOND / plan.hz / PLAYERS_PER_ROOM)
  const server = await startServer(kind, plan)
  try {
    const idle = await server.ask('figures')
    const { players, rssMb } = await turn(server, plan, rooms, 'for its memory')
    return { players, idleMb: idle.rssMb, loadedMb: rssMb }
  } finally {
    await server.stop()
  }
}

interface Both<Value> {
  readonly ours: Value
  readonly theirs: Value
}

export type LoadResult = ReturnType<typeof report>

function report(plan: Plan, compared: Compared, ramps: Both<readonly Step[]>, memory: Both<Memory>) {
  const maxOurs = maxHeld(ramps.ours, plan.hz)
  const maxTheirs = maxHeld(ramps.theirs, plan.hz)
  const endOf = (steps: readonly Step[]) => (steps.length === 0 ? null : rampEnd(steps, plan.hz))
  const of = (steps: readonly Step[], what: keyof Step) => round(median(steps.map((step) => step[what])), 3)
  const { ours, theirs } = compared
  const micros = (steps: readonly Step[]) => steps.map((step) => step.microsPerClientTick)
  const heldNothing = plan.rooms === undefined && !(maxOurs && maxTheirs)
  // The figures are medians, so they bear a few overloaded measurements.
  const isOverloaded = (steps: readonly Step[]) =>
    2 * steps.filter((step) => refusal(step, plan.hz)).length >= steps.length
  const result = {
    problem: heldNothing || [ours, theirs].some(isOverloaded) ? 'a server did not hold the compared load' : null,
    hz: plan.hz,
    transport: plan.transport,
    players: maxOurs?.players ?? of(ours, 'players'),
    handWrittenPlayers: maxTheirs?.players ?? of(theirs, 'players'),
    rampEnd: endOf(ramps.ours),
    handWrittenRampEnd: endOf(ramps.theirs),
    comparedPlayers: of(ours, 'players'),
    microsPerClientTick: of(ours, 'microsPerClientTick'),
    handWrittenMicrosPerClientTick: of(theirs, 'microsPerClientTick'),
    vsHandWritten: round(medianRatio(micros(ours), micros(theirs)), 3),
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
      String(result.microsPerClientTick),
      String(result.handWrittenMicrosPerClientTick),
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
  progress(`CPU time relative to the hand-written server: ${judged(result.vsHandWritten, 1)}`)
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
    if (plan.only) return await runOne(plan.only === 'tickmesh' ? ours : theirs, plan, args)
    const ramps =
      plan.rooms === undefined
        ? { ours: await findMost(ours, plan), theirs: await findMost(theirs, plan) }
        : { ours: [], theirs: [] }
    const weaker = Math.min(maxHeld(ramps.ours, plan.hz)?.rooms ?? 1, maxHeld(ramps.theirs, plan.hz)?.rooms ?? 1)
    const rooms = plan.rooms ?? Math.max(1, Math.floor(weaker * COMPARED_SHARE))
    progress(`comparing alternately, with ${rooms} rooms each`)
    const compared = await compare(ours, theirs, plan, rooms)
    const memory = { ours: await memoryOf('tickmesh', plan), theirs: await memoryOf('hand-written', plan) }
    finish(args, report(plan, compared, ramps, memory))
  } finally {
    await ours.stop()
    await theirs.stop()
  }
}

async function runOne(server: ServerUnderLoad, plan: Plan, args: readonly string[]): Promise<void> {
  if (plan.rooms === undefined) finish(args, maxHeld(await findMost(server, plan), plan.hz) ?? {})
  else finish(args, await turn(server, plan, plan.rooms))
}
