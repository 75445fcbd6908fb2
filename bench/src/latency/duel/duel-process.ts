/** A child process that plays one duel. It runs the server, both clients and their relays, so they share a clock. */
import { SeededRandom } from '@tickmesh/shared'
import { profileTrace } from '@tickmesh/shared/internal'
import { pressTimes } from '../../../../tickmesh/src/commands/bench/random-press-times.ts'
import { directionOf } from '../../../../tickmesh/src/traces/network-conditions.ts'
import { grown, mean, percentile, sumEach } from '../../figures.ts'
import { answerParent, setupFromParent } from '../../parent.ts'
import { startTcpRelay } from '../../relay/tcp-relay.ts'
import { watchTimers } from '../timer-lateness.ts'
import { CONTENDERS, type Contender, duelCondition, type Network } from './duel-plan.ts'
import type { StartDuel } from './duel-rules.ts'
import { RivalObserver } from './rival-observer.ts'
import { VirtualProcessClock } from './virtual-process-clock.ts'

export interface DuelSetup {
  readonly contender: Contender
  readonly network: Network
  /** The URL of the compiled `colyseus-duel.ts`. */
  readonly peerModule: string
  readonly isVirtual: boolean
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

const { contender, network, peerModule, isVirtual, seed, warmUpMs, measuredMs } = setupFromParent<DuelSetup>()
const virtualClock = isVirtual ? new VirtualProcessClock() : undefined
const { isPeer, delayMs } = CONTENDERS[contender]
const { start }: { start: StartDuel } = await (isPeer ? import(peerModule) : import('./tickmesh-duel.ts'))
const verdicts: boolean[] = []
const server = await start((isHit) => verdicts.push(isHit), { delayMs, isVirtual })

const until = (timeMs: number) => new Promise((resolve) => setTimeout(resolve, Math.max(0, timeMs - performance.now())))

async function play() {
  // Scripts and traces count from here, so each framework meets the same stalls with the same shots.
  const fromMs = performance.now() + warmUpMs
  const [a, b] = await Promise.all([
    joinPlayer(2 * seed, DISPLAY_HZ, fromMs),
    joinPlayer(2 * seed + 1, OTHER_DISPLAY_HZ, fromMs),
  ])
  if (performance.now() > fromMs) throw new Error(`Joining ${contender} on ${network} took too long. Raise --warm-up.`)
  if (virtualClock) virtualClock.isPaced = false
  await until(fromMs)
  const timersLate = watchTimers()
  const before = sumEach([a.counts(), b.counts()])
  await until(fromMs + measuredMs)
  const counts = grown(before, sumEach([a.counts(), b.counts()]))
  const timersLateP99Ms = timersLate()
  await until(fromMs + measuredMs + DRAIN_MS)
  if (!a.isConnected() || !b.isConnected())
    throw new Error(`A client of ${contender} lost its connection on ${network}.`)
  const latencies = [...a.latenciesTo(b.observer), ...b.latenciesTo(a.observer)]
  const shots = a.shots + b.shots
  const playerSeconds = (2 * measuredMs) / 1000
  return {
    shots,
    turns: latencies.length,
    hitsPct: (100 * verdicts.filter(Boolean).length) / shots,
    unjudgedPct: 100 - (100 * verdicts.length) / shots,
    latencyMs: mean(latencies),
    latencyP95Ms: percentile(latencies, 0.95),
    unevenFramesPct: (100 * counts.unevenFrames) / counts.frames,
    correctionsPerMinute: (60 * counts.corrections) / playerSeconds,
    bytesDown: counts.inBytes / playerSeconds,
    bytesUp: counts.outBytes / playerSeconds,
    timersLateP99Ms,
  }
}

/** Joins through a relay of its own, and schedules the player's keys. */
async function joinPlayer(seed: number, displayHz: number, fromMs: number) {
  const condition = duelCondition(network)
  const direction = directionOf(condition, 'uniform')
  const relay = await startTcpRelay({
    listenPort: 0,
    toHost: '127.0.0.1',
    toPort: server.port,
    out: { ...direction, seed: 100 * seed },
    in: { ...direction, seed: 100 * seed + 1 },
    trace: condition.profile === undefined ? undefined : profileTrace(condition.profile)(seed, 0),
  })
  const observer = new RivalObserver()
  const player = await server.join(relay.port, {
    displayHz,
    drawRival: (y, turns) => observer.onFrame(performance.now(), y, turns),
  })
  const random = new SeededRandom(seed)
  const turnedMs: number[] = []
  for (const timeMs of turnTimes(random, fromMs - warmUpMs, fromMs + measuredMs))
    void until(timeMs).then(() => {
      turnedMs.push(performance.now())
      player.turn()
    })
  const shotTimes = pressTimes(random, fromMs, measuredMs)
  for (const timeMs of shotTimes) void until(timeMs).then(() => player.fire((2 * random.next() - 1) * SPREAD))
  return {
    observer,
    shots: shotTimes.length,
    isConnected: player.isConnected,
    counts: () => ({
      ...relay.totals,
      frames: observer.frames,
      unevenFrames: observer.unevenFrames,
      corrections: player.corrections(),
    }),
    latenciesTo: ({ shownMs }: RivalObserver) =>
      turnedMs.flatMap((timeMs, turn) => {
        const shown = shownMs[turn]
        if (shown === undefined) throw new Error(`${contender} never showed turn ${turn + 1} on ${network}.`)
        return timeMs < fromMs ? [] : shown - timeMs
      }),
  }
}

/** The player runs out for 0.1 to 0.5 s, turns, and runs back through the middle. So it never reaches a wall. */
function turnTimes(random: SeededRandom, fromMs: number, toMs: number): number[] {
  const times: number[] = []
  for (let middleMs = fromMs; ; ) {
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
