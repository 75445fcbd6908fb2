/**
 * One player on the network under test strafes, and fires at the drawn head (30 cm) of a strafing target 15 m away, whose
 * own network is clean. Every shot is well aimed, so each miss is the netcode's. A shot that the server drops is a miss.
 */
import type { Room, RoomStats } from '@tickmesh/client'
import { angle, axis, circle, defineGame, fixed, int, press, SeededRandom } from '@tickmesh/shared'
import { type NetworkTrace, type ShapeOf, TRACE_STEP_MS } from '@tickmesh/shared/internal'
import { loadTrace } from '../../../../tickmesh/src/traces/load-trace.ts'
import { type Condition, pathOf } from '../../../../tickmesh/src/traces/network-conditions.ts'
import { mean, percentile } from '../../figures.ts'
import { Lab } from '../../lab/lab.ts'
import { fixBuffers } from './fixed-buffer.ts'

export interface Practice {
  readonly condition: Condition & { readonly profile: string }
  readonly buffer: 'adaptive' | 'fixed'
  /** If true, the game cannot run late inputs, so the server's guesses stay. */
  readonly guessed: boolean
  readonly seed: number
  readonly seconds: number
}

/** Each step has one sample and one shot. */
export const STEP_MS = 100
const WARM_UP_MS = 10_000
const LAST_SHOTS_MS = 2_000
const HEAD_RADIUS = 0.15
/** Shots spread evenly over this share of the head's width. */
const SPREAD = 0.9
const DISTANCE = 15
const SPEED = 8
/** A player who gets this far from the middle runs back. */
const WIDTH = 6

type Range = ShapeOf<ReturnType<typeof makeGame>>
export type Played = Awaited<ReturnType<typeof playPractice>>

/** A `predict` function makes the server guess late inputs for good, even if it chooses what `'own'` does. */
function makeGame(guessed: boolean, onHit: (shot: number) => void) {
  const metres = fixed(-500, 500, 1 / 1024)
  return defineGame({
    id: 'practice',
    predict: guessed ? (entity, seat) => entity.owner === seat : 'own',
    input: { side: axis(), yaw: angle(16), fire: press({ yaw: angle(16), shot: int(0, 65_535) }) },
    entities: {
      player: {
        fields: { x: metres, y: metres },
        hitbox: circle(HEAD_RADIUS),
        motion(player, { side }, dt) {
          player.y += side * SPEED * dt
        },
        step(player, { fire }, ctx) {
          ctx.move(player)
          if (fire && ctx.seenBy(player).raycast(player, fire.yaw) && !ctx.predicting) onHit(fire.shot)
        },
      },
    },
  })
}

export async function playPractice({ condition, buffer, guessed, seed, seconds }: Practice) {
  const hits = new Set<number>()
  const game = makeGame(guessed, (shot) => hits.add(shot))
  const lab = new Lab<Range>({
    game,
    rules: { onJoin: (room, { seat }) => void room.spawn('player', { owner: seat, x: DISTANCE * seat }) },
    seed,
    development: false,
  })
  const trace = loadTrace(condition.profile)
  const path = { ...pathOf(condition, 'uniform'), trace: () => trace(seed, 0) }
  const [side, timing] = [strafe(lab, 1, seed), new SeededRandom(seed)]
  let aim = () => 0
  const shooter = await lab.join({ path, redials: () => path, sample: () => ({ side: side(), yaw: aim() }) })
  aim = aimOf(shooter, new SeededRandom(-seed))
  const targetSide = strafe(lab, 2, seed)
  await lab.join({ path: { rttMs: 30 }, displayHz: 0, sample: () => ({ side: targetSide() }) })
  const steps = Math.round((seconds * 1000) / STEP_MS)
  const { oneWayMs, ...pathSeries } = pathDelays(trace(seed, 0), lab.scheduler.now() + WARM_UP_MS, steps)
  if (buffer === 'fixed') fixBuffers(shooter, oneWayMs)
  await lab.run(WARM_UP_MS)

  const lateInputs = () => {
    const player = lab.host.rooms.get('main')?.players.get(shooter.seat)
    if (shooter.open && player) return player.stats.lateInputs
    throw new Error(`The player lost its seat on ${condition.profile}. Cut the longest outage from the trace.`)
  }
  const [before, lateBefore] = [shooter.stats, lateInputs()]
  const samples: RoomStats[] = []
  for (let shot = 0; shot < steps && shooter.open; shot++) {
    lab.scheduler.at(lab.scheduler.now() + timing.next() * STEP_MS * 0.5, () =>
      shooter.press('fire', { yaw: aim(), shot }),
    )
    await lab.run(STEP_MS)
    samples.push(shooter.stats)
  }
  const [after, late] = [shooter.stats, lateInputs() - lateBefore]
  await lab.run(LAST_SHOTS_MS)
  const leadMs = samples.map((stats) => stats.leadMs)
  const interpolationDelayMs = samples.map((stats) => stats.interpolationDelayMs)
  return {
    figures: {
      latencyMs: mean(leadMs) + mean(interpolationDelayMs),
      lateInputsPct: (100 * late) / (seconds * game.tickRate),
      starvationPct: (100 * (after.starvedFrames - before.starvedFrames)) / (after.drawnFrames - before.drawnFrames),
      correctionsPerMinute: (60 * (after.ownCorrections - before.ownCorrections)) / seconds,
      hitsPct: (100 * hits.size) / steps,
    },
    series: {
      ...pathSeries,
      leadMs,
      interpolationDelayMs,
      missedSteps: [...samples.keys()].filter((n) => !hits.has(n)),
    },
  }
}

/** Returns a player's direction, which turns every 0.2 to 1 s. */
function strafe({ scheduler, host }: Lab<Range>, seat: number, seed: number): () => number {
  const random = new SeededRandom(seed * 100 + seat)
  let [side, turnMs] = [1, 0]
  return () => {
    if (scheduler.now() < turnMs) return side
    turnMs += 200 + 800 * random.next()
    const y = host.rooms.get('main')?.world.player.ownedBy(seat)?.y ?? 0
    side = Math.abs(y) > WIDTH ? -Math.sign(y) : -side
    return side
  }
}

/** Returns the angle to a random point of the head, as the last frame has drawn it. */
function aimOf(room: Room<Range>, random: SeededRandom): () => number {
  let yaw = 0
  room.onFrame(({ player }) => {
    const dy = (player.ownedBy(2)?.y ?? 0) - (player.ownedBy(1)?.y ?? 0)
    yaw = Math.atan2(dy, DISTANCE) + ((2 * random.next() - 1) * SPREAD * HEAD_RADIUS) / Math.hypot(dy, DISTANCE)
  })
  return () => yaw
}

/** The longest delay of each step and direction, and the median of all. Lost packets do not count. */
function pathDelays({ up, down }: ReturnType<NetworkTrace>, fromMs: number, steps: number) {
  const offsetsMs = Array.from({ length: STEP_MS / TRACE_STEP_MS }, (_, n) => fromMs + n * TRACE_STEP_MS)
  const [ups = [], downs = []] = [up, down].map((delayAt) =>
    Array.from({ length: steps }, (_, n) =>
      offsetsMs.map((ms) => delayAt(ms + n * STEP_MS, 0)).filter(Number.isFinite),
    ),
  )
  const longest = (delays: number[]) => Math.max(0, ...delays)
  const oneWayMs = mean([ups, downs].map((way) => percentile(way.flat(), 0.5)))
  return { oneWayMs, upMs: ups.map(longest), downMs: downs.map(longest) }
}
