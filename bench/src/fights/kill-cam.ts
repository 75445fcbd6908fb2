/**
 * A killer follows the head of its victim, 15 m away, and clicks every 150 to 350 ms. Both strafe at 15 m/s, and turn round
 * every 0.2 to 1 s. After a hit, the victim watches the last 1.5 s as a kill cam, on a display like the killer's. Both
 * pages note, for each frame that they draw, how far the crosshair is beside and above the head.
 *
 * A shot compares the killer's frame at the click with the frame in which the kill cam plays the shot's event. Any other
 * frame is compared with the killer's two frames around the same `viewTick`.
 *
 * A late click runs in its own tick, but the kill cam plays its event in the tick in which it arrived, with that tick's aim
 * and view. So shots around late inputs have rows of their own, and every shot is also compared with the server's ray.
 * The kill cam also lacks the blends with which the killer drew a victim whose own inputs were late.
 */
import type { FrameView } from '@tickmesh/client'
import { angle, axis, cos, defineGame, fixed, int, press, SeededRandom, sin, sphere, watchable } from '@tickmesh/shared'
import { KILL_CAM_FRAGMENT, type Link, type ShapeOf } from '@tickmesh/shared/internal'
import { type Condition, pathOf } from '../../../tickmesh/src/traces/network-conditions.ts'
import { round } from '../figures.ts'
import { Lab } from '../lab/lab.ts'
import { DISPLAYS_HZ, type FightRow, type FightSettings, ROUND_TRIPS_MS } from './fight-row.ts'

const [KILLER, VICTIM] = [1, 2]
const SPEED = 15
const DISTANCE = 15
/** A player who gets this far from the middle runs back. */
const WIDTH = 6
const MS_AGO = 1_500
const SECONDS = 30
const GOAL_CM = 2
/** A shot counts as around late inputs if the killer learns of one within this time, before or after the click. */
const AROUND_LATE_MS = 500
const NETWORKS = [
  { name: 'WebSocket', link: 'ordered', lossPct: 0 },
  { name: 'datagrams, 2 % loss', link: 'datagram', lossPct: 2 },
] as const

const place = fixed(-100, 100, 1 / 1024)
const aim = { yaw: angle(16), pitch: fixed(-2, 2, 1 / 8192) }
const shotNumber = int(0, 9_999)
const game = defineGame({
  id: 'kill-cam',
  watch: watchable({ maxMsAgo: MS_AGO }),
  input: { strafe: axis(), ...aim, click: press({ ...aim, shotNumber }) },
  events: { shot: { shotNumber } },
  commands: { hit: {}, cast: { shotNumber, ...aim, headZ: place, tick: int(0, 1e9) } },
  entities: {
    player: {
      max: 2,
      fields: { x: place, y: place, z: place, ...aim },
      hitbox: sphere(0.15),
      motion(player, { strafe }, dt) {
        player.z += strafe * SPEED * dt
      },
      step(player, input, ctx) {
        ctx.move(player)
        const { yaw, pitch } = input.click || input
        Object.assign(player, { yaw, pitch })
        if (!input.click) return
        ctx.emit('shot', { shotNumber: input.click.shotNumber })
        const seen = ctx.seenBy(player)
        const headZ = (seen.world.player.ownedBy(VICTIM)?.z ?? 0) - seen.self.z
        ctx.command('cast', { shotNumber: input.click.shotNumber, yaw, pitch, headZ, tick: ctx.tick })
        const hit = seen.raycast3(player, cos(yaw) * cos(pitch), sin(pitch), sin(yaw) * cos(pitch))
        if (hit) ctx.command('hit')
      },
    },
  },
})
type Shape = ShapeOf<typeof game>

/** Where the crosshair of a frame is, from the middle of the head. In m. */
interface Crosshair {
  readonly viewTick: number
  readonly beside: number
  readonly above: number
}

interface Click {
  readonly atMs: number
  readonly drawn: Crosshair | undefined
  /** The crosshair of the server's ray. */
  cast?: Omit<Crosshair, 'viewTick'>
  /** True if the click arrived after its tick, and the server ran that tick again. */
  isLate?: boolean
}

interface Result {
  /** How far the kill cam's crosshair is from the killer's and from the server's, in cm. */
  readonly shots: { fromKiller: number; fromServer: number; isAroundLate: boolean }[]
  readonly frames: number[]
  bytes: number
  seconds: number
}

/** Returns the direction and distance of the victim's head, and the killer's aim as the frame has it. */
function lineOf({ player }: FrameView<Shape>) {
  const [eye, head] = [player.ownedBy(KILLER), player.ownedBy(VICTIM)]
  if (eye === undefined || head === undefined) return undefined
  const [dx, dz] = [head.x - eye.x, head.z - eye.z]
  return { eye, toHead: Math.atan2(dz, dx), distance: Math.hypot(dx, dz) }
}

/** A shot that plays without its picture counts as missed by far. */
const apartCm = (a: Omit<Crosshair, 'viewTick'> | undefined, b: Crosshair | undefined) =>
  a && b ? 100 * Math.hypot(a.beside - b.beside, a.above - b.above) : Number.POSITIVE_INFINITY

function crosshairAt(frames: readonly Crosshair[], viewTick: number) {
  const at = frames.findLastIndex((frame) => frame.viewTick <= viewTick)
  const [a, b] = [frames[at], frames[at + 1]]
  if (a === undefined || b === undefined) return undefined
  const share = (viewTick - a.viewTick) / (b.viewTick - a.viewTick)
  return { beside: a.beside + (b.beside - a.beside) * share, above: a.above + (b.above - a.above) * share }
}

function labOf(seed: number, clicks: readonly Click[]) {
  return new Lab<Shape>({
    game,
    rules: {
      onJoin: (room, { seat }) => void room.spawn('player', { owner: seat, x: DISTANCE * seat }),
      commands: {
        cast(room, { shotNumber, yaw, pitch, headZ, tick }) {
          const [click, distance] = [clicks[shotNumber], Math.hypot(DISTANCE, headZ)]
          if (click === undefined) return
          click.cast = { beside: (yaw - Math.atan2(headZ, DISTANCE)) * distance, above: pitch * distance }
          click.isLate = tick < room.tick
        },
        hit({ players }) {
          const victim = players.get(VICTIM)
          if (victim?.watching === undefined) victim?.watch(players.get(KILLER), { msAgo: MS_AGO })
        },
      },
    },
    seed,
    development: false,
    groupsTicks: true,
  })
}

async function play(condition: Condition, displayHz: number, seconds: number, seed: number, result: Result) {
  const clicks: Click[] = []
  const lab = labOf(seed, clicks)
  const random = new SeededRandom(seed)
  const repeat = (minMs: number, maxMs: number, run: () => void): void =>
    void lab.scheduler.at(lab.scheduler.now() + minMs + random.next() * (maxMs - minMs), () => {
      run()
      repeat(minMs, maxMs, run)
    })
  const tapServer = (link: Link): Link => {
    const send = link.send.bind(link)
    link.send = (lane, bytes) => {
      if (bytes[0] === KILL_CAM_FRAGMENT) result.bytes += bytes.length
      send(lane, bytes)
    }
    return link
  }
  const join = async () => {
    const held = { strafe: 0, yaw: 0, pitch: 0 }
    const room = await lab.join({ path: pathOf(condition, 'uniform'), displayHz, tapServer, sample: () => held })
    repeat(200, 1_000, () => {
      const z = room.debug.server.player.ownedBy(room.seat)?.z ?? 0
      held.strafe = Math.abs(z) > WIDTH ? -Math.sign(z) : -held.strafe || 1
    })
    return { room, held }
  }
  const [killer, victim] = [await join(), await join()]
  const drawn: Crosshair[] = []
  const late = { count: 0, atMs: [] as number[] }
  killer.room.onFrame((view, { nowMs, viewTick }) => {
    const { lateInputs } = killer.room.stats
    if (lateInputs > late.count) late.atMs.push(nowMs)
    late.count = lateInputs
    const line = lineOf(view)
    if (line === undefined) return
    const [beside, above] = [0.2 * Math.sin(nowMs / 170), 0.1 * Math.sin(nowMs / 230)]
    Object.assign(killer.held, { yaw: line.toHead + beside / line.distance, pitch: above / line.distance })
    drawn.push({ viewTick, beside, above })
  })
  await lab.run(3_000)
  repeat(150, 350, () => {
    const { yaw, pitch } = killer.held
    const shotNumber = clicks.push({ atMs: lab.scheduler.now(), drawn: drawn.at(-1) }) - 1
    killer.room.press('click', { yaw, pitch, shotNumber })
  })
  const played: number[] = []
  const shownShots: [Click | undefined, Crosshair | undefined][] = []
  victim.room.onEvent('shot', ({ shotNumber }, { watched }) => void (watched && played.push(shotNumber)))
  victim.room.onFrame((view, { watching, viewTick }) => {
    const line = watching && lineOf(view)
    const shots = played.splice(0).map((number) => clicks[number])
    const shown = line && {
      viewTick,
      beside: (line.eye.yaw - line.toHead) * line.distance,
      above: line.eye.pitch * line.distance,
    }
    for (const click of shots) shownShots.push([click, shown])
    if (shown === undefined) return
    const then = shots.length === 0 ? crosshairAt(drawn, viewTick) : undefined
    if (then !== undefined) result.frames.push(apartCm(then, shown))
    result.seconds += 1 / displayHz
  })
  await lab.run(seconds * 1000)
  for (const [click, shown] of shownShots)
    result.shots.push({
      fromKiller: apartCm(click?.drawn, shown),
      fromServer: apartCm(click?.cast, shown),
      isAroundLate:
        click?.isLate === true || late.atMs.some((atMs) => click && Math.abs(atMs - click.atMs) <= AROUND_LATE_MS),
    })
}

function quantile(values: readonly number[], share: number) {
  const value = values.toSorted((a, b) => a - b)[Math.ceil(share * values.length) - 1] ?? Number.NaN
  return { value: round(value, 2), unit: 'cm', of: values.length }
}

export async function measure({ seed, isQuick }: FightSettings): Promise<FightRow[]> {
  const all = ROUND_TRIPS_MS.flatMap((rttMs) => DISPLAYS_HZ.map((displayHz) => ({ rttMs, displayHz })))
  const [matches, seconds] = isQuick ? [all.slice(-1), 4] : [all, SECONDS]
  const rows: FightRow[] = []
  for (const { name, link, lossPct } of NETWORKS) {
    const result: Result = { shots: [], frames: [], bytes: 0, seconds: 0 }
    for (const [n, { rttMs, displayHz }] of matches.entries())
      await play({ rttMs, jitterMs: 10, lossPct, link }, displayHz, seconds, seed * 100 + n, result)
    const { shots } = result
    const fromServer = shots.map((shot) => shot.fromServer)
    const fromKiller = shots.map((shot) => shot.fromKiller)
    const inTime = shots.filter((shot) => !shot.isAroundLate).map((shot) => shot.fromKiller)
    const off = shots.filter((shot) => shot.isAroundLate && shot.fromKiller > GOAL_CM)
    rows.push(
      { what: `${name}: from the server's ray, worst shot`, ...quantile(fromServer, 1), atMost: GOAL_CM },
      { what: `${name}: from the killer's crosshair, worst shot`, ...quantile(fromKiller, 1) },
      { what: `${name}: the same, without shots around late inputs`, ...quantile(inTime, 1), atMost: GOAL_CM },
      {
        what: `${name}: shots around late inputs, over ${GOAL_CM} cm off`,
        value: off.length,
        unit: '',
        of: shots.length,
      },
      {
        what: `${name}: all shots over ${GOAL_CM} cm off`,
        value: fromKiller.filter((cm) => cm > GOAL_CM).length,
        unit: '',
        of: shots.length,
      },
      { what: `${name}: between shots, median`, ...quantile(result.frames, 0.5) },
      { what: `${name}: between shots, 95 % of the frames`, ...quantile(result.frames, 0.95) },
      { what: `${name}: sent to the watcher`, value: round(result.bytes / result.seconds, 0), unit: 'B/s' },
    )
  }
  return rows
}
