/** A child process that plays one duel. It runs the server, both clients and their relays, so they share a clock. */
import { SeededRandom } from '@tickmesh/shared'
import { type DelayTrace, isNetworkProfile } from '@tickmesh/shared/internal'
import { pressTimes } from '../../../../tickmesh/src/commands/bench/random-press-times.ts'
import { loadTrace } from '../../../../tickmesh/src/traces/load-trace.ts'
import { directionOf } from '../../../../tickmesh/src/traces/network-conditions.ts'
import { grown, mean, percentile, sumEach } from '../../figures.ts'
import { answerParent, setupFromParent } from '../../parent.ts'
import { startTcpRelay } from '../../relay/tcp-relay.ts'
import { watchTimers } from '../timer-lateness.ts'
import { CONTENDERS, type Contender, duelCondition, type Network } from './duel-plan.ts'
import type { StartDuel } from './duel-rules.ts'
import { HitLog, type OwnFrame } from './hit-log.ts'
import { RivalObserver } from './rival-observer.ts'
import { VirtualProcessClock } from './virtual-process-clock.ts'

export interface DuelSetup {
  readonly contender: Contender
  readonly network: Network
  /** The URL of the compiled `colyseus-duel.ts`. */
  readonly peerModule: string
  readonly isVirtual: boolean
  readonly hasOnTick?: boolean
  readonly seed: number
  readonly warmUpMs: number
  readonly measuredMs: number
}

export type DuelProcess = typeof functions
export type DuelFigures = Awaited<ReturnType<typeof play>>

/** The displays differ a little from each other and from the tick rate, so their frames pass through every phase. */
const DISPLAY_HZ = 59.94
const OTHER_DISPLAY_HZ = 60.05
/** Shots spread evenly over this share of the head's width. */
const SPREAD = 0.9
/** The last shots and turns get this long to arrive. */
const DRAIN_MS = 4_000
/** If an outage still hides a turn by then, the duel waits at most this much longer. */
const MAX_OUTAGE_MS = 30_000
/** The second player is this far ahead in a recording, so that the two do not stall together. */
const RECORDING_OFFSET_MS = 20_000
/** No packet takes longer until its player has joined, so a recording may begin with an outage. */
const MAX_JOINING_DELAY_MS = 200

const { contender, network, peerModule, isVirtual, hasOnTick, seed, warmUpMs, measuredMs } =
  setupFromParent<DuelSetup>()
const virtualClock = isVirtual ? new VirtualProcessClock() : undefined
const { isPeer, delayMs } = CONTENDERS[contender]
const { start }: { start: StartDuel } = await (isPeer ? import(peerModule) : import('./tickmesh-duel.ts'))
const log = new HitLog(() => performance.now())
const server = await start(log, { delayMs, isVirtual, hasOnTick, seed })

const until = (timeMs: number) => new Promise((resolve) => setTimeout(resolve, Math.max(0, timeMs - performance.now())))

async function play() {
  // Scripts and traces count from here, so each framework meets the same stalls with the same shots.
  const fromMs = performance.now() + warmUpMs
  const [a, b] = await Promise.all([
    joinPlayer(2 * seed, DISPLAY_HZ, 0, fromMs),
    joinPlayer(2 * seed + 1, OTHER_DISPLAY_HZ, RECORDING_OFFSET_MS, fromMs),
  ])
  if (performance.now() > fromMs) throw new Error(`Joining ${contender} on ${network} took too long. Raise --warm-up.`)
  if (virtualClock) virtualClock.isPaced = false
  await until(fromMs)
  // Virtual timers are never late.
  const timersLate = isVirtual ? () => 0 : watchTimers()
  const before = sumEach([a.counts(), b.counts()])
  for (const { observer } of [a, b]) observer.jumpsMm.length = 0
  await until(fromMs + measuredMs)
  const counts = grown(before, sumEach([a.counts(), b.counts()]))
  const jumpsMm = [...a.observer.jumpsMm, ...b.observer.jumpsMm]
  const timersLateP99Ms = timersLate()
  const drainedMs = fromMs + measuredMs + DRAIN_MS
  const unshownTurns = () => a.turnsHiddenFrom(b.observer) + b.turnsHiddenFrom(a.observer)
  await until(drainedMs)
  while (unshownTurns() > 0 && performance.now() < drainedMs + MAX_OUTAGE_MS) await until(performance.now() + 1000)
  const latencies = [...a.latenciesTo(b.observer), ...b.latenciesTo(a.observer)]
  const shots = a.shots + b.shots
  const playerSeconds = (2 * measuredMs) / 1000
  return {
    shots,
    turns: latencies.length,
    hitsPct: (100 * log.hits.length) / shots,
    unjudgedPct: 100 - (100 * log.judgedShots) / shots,
    latencyMs: mean(latencies),
    latencyP95Ms: percentile(latencies, 0.95),
    unevenFramesPct: (100 * counts.unevenFrames) / counts.frames,
    correctionsPerMinute: (60 * counts.corrections) / playerSeconds,
    bytesDown: counts.inBytes / playerSeconds,
    bytesUp: counts.outBytes / playerSeconds,
    timersLateP99Ms,
    jumpsPerMinute: (60 * jumpsMm.length) / playerSeconds,
    jumpMeanMm: jumpsMm.length === 0 ? 0 : mean(jumpsMm),
    jumpMaxMm: Math.max(0, ...jumpsMm),
    ...log.figures((id) => (id === a.id ? a : b).ownFrames),
    redialsPerMinute: (60 * counts.redials) / playerSeconds,
    lostPlayers: [a, b].filter((player) => !player.isConnected()).length,
    unshownTurns: unshownTurns(),
  }
}

/** Joins through a relay of its own, and schedules the player's keys. */
async function joinPlayer(seed: number, displayHz: number, offsetMs: number, fromMs: number) {
  const condition = duelCondition(network)
  const direction = directionOf(condition, 'uniform')
  const { profile } = condition
  const trace = profile === undefined ? undefined : loadTrace(profile)(seed, isNetworkProfile(profile) ? 0 : -offsetMs)
  let maxDelayMs = MAX_JOINING_DELAY_MS
  const limited =
    (delayOf: DelayTrace): DelayTrace =>
    (timeMs, bytes) =>
      Math.min(maxDelayMs, delayOf(timeMs, bytes))
  const relay = await startTcpRelay({
    listenPort: 0,
    toHost: '127.0.0.1',
    toPort: server.port,
    out: { ...direction, seed: 100 * seed },
    in: { ...direction, seed: 100 * seed + 1 },
    trace: trace && { up: limited(trace.up), down: limited(trace.down) },
  })
  const observer = new RivalObserver()
  const turnedMs: number[] = []
  const ownFrames: OwnFrame[] = []
  const player = await server.join(relay.port, {
    displayHz,
    drawSelf: (y) => void ownFrames.push({ nowMs: performance.now(), y, turns: turnedMs.length }),
    drawRival: (y, turns) => observer.onFrame(performance.now(), y, turns),
  })
  maxDelayMs = Number.POSITIVE_INFINITY
  const random = new SeededRandom(seed)
  for (const timeMs of turnTimes(random, fromMs - warmUpMs, fromMs + measuredMs))
    void until(timeMs).then(() => {
      turnedMs.push(performance.now())
      player.turn()
    })
  const shotTimes = pressTimes(random, fromMs, measuredMs)
  for (const timeMs of shotTimes) void until(timeMs).then(() => player.fire((2 * random.next() - 1) * SPREAD))
  return {
    id: player.id,
    observer,
    ownFrames,
    shots: shotTimes.length,
    isConnected: player.isConnected,
    counts: () => ({
      ...relay.totals,
      frames: observer.frames,
      unevenFrames: observer.unevenFrames,
      corrections: player.corrections(),
      redials: player.redials(),
    }),
    turnsHiddenFrom: ({ shownMs }: RivalObserver) => Math.max(0, turnedMs.length - shownMs.length),
    /** A turn that was never shown counts until now. */
    latenciesTo: ({ shownMs }: RivalObserver) =>
      turnedMs.flatMap((timeMs, turn) => (timeMs < fromMs ? [] : (shownMs[turn] ?? performance.now()) - timeMs)),
  }
}

/** The player runs out for 0.1 to 0.5 s, turns, and runs back through the middle. So it never reaches a wall. */
function turnTimes(random: SeededRandom, fromMs: number, toMs: number): number[] {
  const times: number[] = []
  for (let middleMs = fromMs; ;) {
    const outMs = 100 + 400 * random.next()
    if (middleMs + outMs >= toMs) return times
    times.push(middleMs + outMs)
    middleMs += 2 * outMs
  }
}

const functions = answerParent({
  address: () => ({ port: server.port }),
  play: () => virtualClock?.runUntil(play()) ?? play(),
})
