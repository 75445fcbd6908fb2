/**
 * `npm run bench -- interest` measures one large room in which each player sees only the entities around it. The server
 * runs in its own process. All players are simulated in this one, over real sockets.
 *   --entities 1000   --players 200   --seconds 20   --transport ws | uWebSockets.js   --sample 8 (players that decode every frame)
 *   --no-peer   skips the comparison with a room that sends everything to everyone   --no-interest   measures only that room   --cpu-prof   --json
 *   --console   looks at the room as the console's page does, from the first measured moment on
 *
 * The figures:
 * - `bytesPerClientPerSecond`: mean payload of all messages to a client. `bytesPerClientPerSecondP99`: for the clients
 * that get the most.
 * - `cpu`: cores that the whole server process used.
 * - `tickLatenessP99Ms`: how late the ticks of snapshots started, relative to the most punctual tick.
 * - `worstStalenessMs`: the greatest age of any entity in view on a sampled client's screen. At 20 snapshots a second
 * it is at least 50.
 * - `unmatched`: values on a sampled client's screen that the server never had. Anything but 0 is a bug.
 * - `entitiesInView`: entities within the view radius. `entitiesShown`: entities that sampled clients had; there are
 * more, because those that leave the view are removed a little later.
 * - `disturbed`: why the figures are unreliable, or null.
 * - `othersCpu`: cores that other programs used.
 */

import { randomUUID } from 'node:crypto'
import { cpus } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import { busyMeter, clientsProblem } from '../../../tickmesh/src/commands/bench/client-load.ts'
import { type ServerChild, startServerChild } from '../child.ts'
import { type Spent, stopwatch } from '../cpu-time.ts'
import { mean, percentile, round } from '../figures.ts'
import { builtServer } from '../load/build-servers.ts'
import { Swarm } from '../load/swarm.ts'
import { option, peekOption, readOptions } from '../options.ts'
import { WirePlayer, wireOf } from '../players/wire-player.ts'
import { finish, heading, judged, progress, table } from '../report.ts'
import { makeInterestGame, SNAPSHOT_RATE, TICK_RATE, VIEW_RADIUS } from './interest-game.ts'
import type { ServerPlan, Truth } from './messages.ts'
import type { InterestServer } from './server-process.ts'
import { SnapshotSampler } from './snapshot-sampler.ts'
import { indexTruth, type Staleness, StalenessMeter } from './staleness.ts'

interface Plan extends ServerPlan {
  readonly seconds: number
  readonly sampled: number
  readonly cpuProf: boolean
  readonly noPeer: boolean
}

/**
 * The measurement starts after this time, when the engine has compiled the code and everything moves. Short runs wait
 * less.
 */
const WARM_UP_MS = 3_000
/**
 * If less than this share of the planned ticks, inputs or snapshots happened, the machine was too busy. The result then
 * says that it is unreliable.
 */
const MIN_SHARE = 0.97
/**
 * The first second is not checked for outdated entities, because the recording has no earlier states to compare with.
 */
const UNJUDGED_TICKS = TICK_RATE
/** The server's state is recorded for about 30 s at most, because it takes about 2 MB a second. */
const TRUTH_SECONDS = 30
/** For comparison, the bench also measures a room that sends all entities to all players, for at most 5 s. */
const PEER_SECONDS = 5
const JOINING_AT_ONCE = 10
const CONSOLE_POLL_MS = 250

const GOALS = { bytesPerClientPerSecond: 4000, cpu: 0.25, worstStalenessMs: 200 }

function planOf(args: readonly string[]): Plan {
  const players = peekOption(args, 'players', option.number(200, 1, 1000))
  const given = readOptions(args, {
    players: () => players,
    entities: option.number(1000, players, 10_000),
    seconds: option.number(20, 1, 120),
    transport: option.choice(['ws', 'uWebSockets.js']),
    sample: option.number(8, 0, players),
    noInterest: option.flag,
    noPeer: option.flag,
    console: option.flag,
    cpuProf: option.flag,
  })
  return {
    ...given,
    interest: !given.noInterest,
    truthSeconds: Math.min(given.seconds, TRUTH_SECONDS) + 2,
    consoleToken: given.console ? randomUUID() : undefined,
    sampled: given.sample,
  }
}

type ServerFigures = ReturnType<InterestServer['figures']>

interface Measured {
  readonly figures: ServerFigures
  readonly bytesPerSecond: readonly number[]
  readonly framesPerSecond: readonly number[]
  readonly inputsShare: number
  readonly loadCpu: number
  readonly clientsBusyShare: number
  readonly othersCpu: number
  readonly samples: readonly SnapshotSampler[]
  readonly truth: Truth
}

async function measure(server: ServerChild<InterestServer>, plan: Plan): Promise<Measured> {
  const game = makeInterestGame(plan)
  const wire = { ...wireOf(game), hello: {}, leadTicks: 3, viewDelayMs: 75, hasViewStamps: false }
  const samples = Array.from({ length: plan.sampled }, () => new SnapshotSampler(game))
  const swarm = new Swarm<WirePlayer>(TICK_RATE)
  try {
    await swarm.join(
      plan.players,
      JOINING_AT_ONCE,
      (index) => new WirePlayer(wire, { port: server.port, seed: index + 1, sample: samples[index] }),
    )
    await wait(Math.min(WARM_UP_MS, plan.seconds * 500))
    const room = await server.ask('start')
    await wait(200)
    const before = swarm.players.map(({ bytesIn, states, inputs }) => ({ bytesIn, states, inputs }))
    for (const sample of samples) sample.keep = true
    const busyBefore = busyMs()
    const spent = stopwatch()
    const busyShare = busyMeter()
    await Promise.all([wait(plan.seconds * 1000), look({ port: server.port, room }, plan)])
    const load = spent()
    const clientsBusyShare = busyShare()
    const seconds = load.wallMs / 1000
    const busyCores = (busyMs() - busyBefore) / 1000 / seconds
    const figures = await server.ask('figures')
    for (const sample of samples) sample.keep = false
    swarm.throwFailure()
    const since = (what: 'bytesIn' | 'states' | 'inputs') =>
      swarm.players.map((player, index) => (player[what] - (before[index]?.[what] ?? 0)) / seconds)
    return {
      figures,
      bytesPerSecond: since('bytesIn'),
      framesPerSecond: since('states'),
      inputsShare: mean(since('inputs')) / TICK_RATE,
      loadCpu: cores(load),
      clientsBusyShare,
      othersCpu: Math.max(0, busyCores - cores(load) - cores(figures)),
      samples,
      truth: await server.ask('truth'),
    }
  } finally {
    swarm.end()
  }
}

async function look({ port, room }: { port: number; room: string }, { consoleToken, seconds }: Plan): Promise<void> {
  if (consoleToken === undefined) return
  const headers = { 'Content-Type': 'application/json', Authorization: `Bearer ${consoleToken}` }
  const body = JSON.stringify({ room: room, seat: 1 })
  for (const endMs = performance.now() + seconds * 1000; performance.now() < endMs; await wait(CONSOLE_POLL_MS)) {
    const answer = await fetch(`http://127.0.0.1:${port}/dashboard/api/room.view`, { method: 'POST', headers, body })
    const text = await answer.text()
    if (!answer.ok) throw new Error(`the console answered ${answer.status}: ${text}`)
  }
}

/** Total CPU time of all cores since the machine started. */
function busyMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0)
}

function cores({ cpuMicros, wallMs }: Spent): number {
  return cpuMicros / 1000 / wallMs
}

/** Returns why the result is unreliable, or null if it is reliable. */
function disturbance(measured: Measured): string | null {
  const { figures, inputsShare, framesPerSecond } = measured
  const ofClients = clientsProblem(measured.clientsBusyShare)
  if (ofClients !== undefined) return ofClients
  const ticksShare = (figures.ticks * 1000) / figures.wallMs / TICK_RATE
  if (ticksShare < MIN_SHARE) return `only ${round(ticksShare * 100)} % of the ticks ran`
  if (inputsShare < MIN_SHARE) return `only ${round(inputsShare * 100)} % of the inputs were sent`
  const frames = mean(framesPerSecond)
  return frames < MIN_SHARE * SNAPSHOT_RATE ? `only ${round(frames, 1)} frames a second arrived` : null
}

async function measureAlone(plan: Plan): Promise<Measured> {
  const flags = plan.cpuProf ? ['--cpu-prof', '--cpu-prof-interval', '500'] : []
  const server = await startServerChild<InterestServer>(await builtServer('interest'), plan, { flags })
  try {
    return await measure(server, plan)
  } finally {
    await server.stop()
  }
}

function stalenessOf({ samples, truth }: Measured, plan: Plan): Staleness {
  const game = makeInterestGame(plan)
  const meter = new StalenessMeter(indexTruth(game, truth), { centre: 'ship', radius: VIEW_RADIUS })
  for (const sample of samples) meter.add(sample, (truth.ticks[0] ?? 0) + UNJUDGED_TICKS)
  return meter.sum
}

/** Returns by how many ticks outdated entities lagged behind the server, at the percentile `q` (0 to 1). */
function agePercentile({ ages }: Staleness, q: number): number {
  const all = ages.reduce((sum, count) => sum + (count ?? 0), 0)
  let seen = 0
  for (const [age, count] of ages.entries()) {
    seen += count ?? 0
    if (seen >= q * all) return age
  }
  return 0
}

export type RoomCost = ReturnType<typeof common>

function common(measured: Measured) {
  const { figures, bytesPerSecond, framesPerSecond, inputsShare, loadCpu, othersCpu } = measured
  return {
    bytesPerClientPerSecond: round(mean(bytesPerSecond)),
    bytesPerClientPerSecondP99: round(percentile(bytesPerSecond, 0.99)),
    cpu: round(cores(figures), 3),
    tickLatenessP99Ms: figures.tickLatenessP99Ms,
    tickLatenessMaxMs: figures.tickLatenessMaxMs,
    tickDurationMeanMs: figures.tickDurationMeanMs,
    framesPerSecond: round(mean(framesPerSecond), 2),
    framesSkipped: figures.framesSkipped,
    bodiesEncoded: figures.bodiesEncoded,
    skippedTicks: figures.skippedTicks,
    overload: figures.overload,
    inputsShare: round(inputsShare, 3),
    loadCpu: round(loadCpu, 3),
    othersCpu: round(othersCpu, 2),
    disturbed: disturbance(measured),
    rssMb: figures.rssMb,
  }
}

function result(plan: Plan, measured: Measured) {
  const { figures, samples } = measured
  const staleness = stalenessOf(measured, plan)
  const shown = samples.reduce((sum, { entitiesShown }) => sum + entitiesShown, 0)
  const frames = samples.reduce((sum, { framesShown }) => sum + framesShown, 0)
  const tickMs = 1000 / TICK_RATE
  return {
    entities: figures.entities,
    players: figures.players,
    transport: plan.transport,
    interest: plan.interest,
    seconds: plan.seconds,
    ...common(measured),
    entitiesInView: round(staleness.inView / Math.max(1, staleness.moments), 1),
    entitiesShown: round(shown / Math.max(1, frames), 1),
    worstStalenessMs: round(staleness.worstTicks * tickMs),
    stalenessP99Ms: round(agePercentile(staleness, 0.99) * tickMs),
    missing: staleness.missing,
    unmatched: staleness.unmatched,
  }
}

/** Measures the room once more for comparison, but sends all entities to all players. This may overload the machine. */
async function peer(plan: Plan) {
  const seconds = Math.min(PEER_SECONDS, plan.seconds)
  try {
    return common(
      await measureAlone({ ...plan, interest: false, sampled: 0, seconds, truthSeconds: 1, cpuProf: false }),
    )
  } catch (error) {
    return { failed: error instanceof Error ? error.message : String(error) }
  }
}

export async function run(args: readonly string[]): Promise<void> {
  const plan = planOf(args)
  heading(`Interest: ${plan.entities} entities, ${plan.players} players, ${TICK_RATE} Hz, over ${plan.transport}`)
  const ours = result(plan, await measureAlone(plan))
  progress(`bytes per client and second: ${judged(ours.bytesPerClientPerSecond, GOALS.bytesPerClientPerSecond)}`)
  progress(`cores: ${judged(ours.cpu, GOALS.cpu)}`)
  if (ours.disturbed !== null) progress(`unreliable, because the machine was too busy: ${ours.disturbed}`)
  progress(`greatest age of anything on a screen: ${judged(ours.worstStalenessMs, GOALS.worstStalenessMs, ' ms')}`)
  table(Object.entries(ours).map(([name, value]) => [name, String(value)]))
  const withPeer = plan.interest && !plan.noPeer
  const withoutInterest = withPeer ? await peer(plan) : undefined
  if (withoutInterest !== undefined) {
    progress('The same room when all players receive everything:')
    table(Object.entries(withoutInterest).map(([name, value]) => [name, String(value)]))
  }
  finish(args, { ...ours, ...(withoutInterest === undefined ? {} : { withoutInterest }) })
}
