/**
 * Two players stand 15 m apart, strafe, and shoot at each other's heads of 30 cm. They reach their speed at once, and turn
 * round every 0.2 to 1 s, at any moment between two display frames. They aim only by what their last frame has drawn.
 */
import type { Room } from '@tickmesh/client'
import {
  angle,
  axis,
  bool,
  button,
  cos,
  defineGame,
  fixed,
  int,
  press,
  SeededRandom,
  sin,
  sphere,
} from '@tickmesh/shared'
import type { Link, ShapeOf } from '@tickmesh/shared/internal'
import { type Condition, pathOf } from '../../../tickmesh/src/traces/network-conditions.ts'
import { Lab } from '../lab/lab.ts'

export const PLACE_STEP = 1 / 1024
const HEAD_RADIUS = 0.15
/** Angles of 16 bits move the crosshair by up to 1 mm. So a shot on the head keeps this far from its edge. */
const EDGE = 0.002
const BESIDE = 0.05
const DISTANCE = 15
/** A player who gets this far from the middle runs back. */
const WIDTH = 6
const HELD_FIRE_TICKS = 3
const WARM_UP_MS = 3_000
/** Shots that the server has not judged by then count as lost. */
const LAST_SHOTS_MS = 2_000

export interface Place {
  readonly x: number
  readonly y: number
  readonly z: number
}

export interface RangeSettings {
  readonly condition: Condition
  readonly displayHz: number
  /** In m/s. */
  readonly speed: number
  /** `click`: a press that carries its aim, every 35 to 65 ms. `held`: a button, with a shot in each third tick. */
  readonly weapon: 'click' | 'held'
  readonly seconds: number
  readonly seed: number
  readonly maxRewindMs?: number
  /** The server has no time for extra snapshots, so the room batches its ticks despite loss. */
  readonly isBusy?: boolean
  /** Changes what the pages send. */
  readonly tap?: (link: Link, game: RangeGame) => Link
  /** Gets each step of the server: where the player is, and where its ray has started if it shot. */
  readonly onStep?: (seat: number, place: Place, origin: Place | undefined) => void
}

interface Count {
  shots: number
  hits: number
}

export interface RangeResult {
  readonly onHead: Count
  readonly beside: Count
}

const countOf = (result: RangeResult, isBeside: boolean): Count => (isBeside ? result.beside : result.onHead)

function makeGame({ speed, onStep }: RangeSettings, result: RangeResult) {
  const place = fixed(-100, 100, PLACE_STEP)
  const aim = { yaw: angle(16), pitch: angle(16), isBeside: bool() }
  return defineGame({
    id: 'range',
    input: { strafe: axis(), ...aim, trigger: button(), click: press(aim) },
    entities: {
      player: {
        fields: { x: place, y: place, z: place, wait: int(0, HELD_FIRE_TICKS) },
        hitbox: sphere(HEAD_RADIUS),
        motion(player, { strafe }, dt) {
          player.z += strafe * speed * dt
        },
        step(player, input, ctx) {
          ctx.move(player)
          if (player.wait > 0) player.wait--
          const isHeld = input.trigger && player.wait === 0
          if (isHeld) player.wait = HELD_FIRE_TICKS
          const shot = isHeld ? input : input.click
          if (!ctx.predicting) onStep?.(player.owner, player, shot ? ctx.seenBy(player).self : undefined)
          if (!shot) return
          const { yaw, pitch, isBeside } = shot
          const hit = ctx.seenBy(player).raycast3(player, cos(yaw) * cos(pitch), sin(pitch), sin(yaw) * cos(pitch))
          if (ctx.predicting) return
          if (isHeld) countOf(result, isBeside).shots++
          if (hit) countOf(result, isBeside).hits++
        },
      },
    },
  })
}

export type RangeGame = ReturnType<typeof makeGame>
type Range = ShapeOf<RangeGame>

/** Aims at a random point of the head, or of the circle that lies `BESIDE` outside of it. */
function aimAt(eye: Place, head: Place, random: SeededRandom) {
  const isBeside = random.next() < 0.5
  const off = isBeside ? HEAD_RADIUS + BESIDE : (HEAD_RADIUS - EDGE) * Math.sqrt(random.next())
  const [dx, dz, around] = [head.x - eye.x, head.z - eye.z, random.next() * 2 * Math.PI]
  const turn = Math.asin(off / Math.hypot(dx, dz))
  return { yaw: Math.atan2(dz, dx) + turn * Math.cos(around), pitch: turn * Math.sin(around), isBeside }
}

export async function playRange(settings: RangeSettings): Promise<RangeResult> {
  const { condition, displayHz, weapon, seconds, seed, tap, maxRewindMs } = settings
  const result = { onHead: { shots: 0, hits: 0 }, beside: { shots: 0, hits: 0 } }
  const game = makeGame(settings, result)
  const lab = new Lab<Range>({
    game,
    rules: { onJoin: (room, { seat }) => void room.spawn('player', { owner: seat, x: DISTANCE * seat }) },
    seed,
    development: false,
    groupsTicks: true,
    ...(maxRewindMs !== undefined && { maxRewindMs }),
  })
  lab.host.runner.loop.extras.areAllowed = !settings.isBusy
  const random = new SeededRandom(seed)
  const repeat = (minMs: number, maxMs: number, run: () => void): void =>
    void lab.scheduler.at(lab.scheduler.now() + minMs + random.next() * (maxMs - minMs), () => {
      run()
      repeat(minMs, maxMs, run)
    })
  let isFiring = false
  for (let n = 0; n < 2; n++) {
    let [strafe, z] = [0, 0]
    let aim = { yaw: 0, pitch: 0, isBeside: false }
    const room: Room<Range> = await lab.join({
      path: pathOf(condition, 'uniform'),
      displayHz,
      sample: () => ({ strafe, ...aim, trigger: isFiring && weapon === 'held' }),
      ...(tap && { tapClient: (link: Link) => tap(link, game) }),
    })
    room.onFrame((view) => {
      const [me, other] = [view.player.ownedBy(room.seat), view.player.ownedBy(3 - room.seat)]
      if (me === undefined || other === undefined) return
      aim = aimAt(me, other, random)
      z = me.z
    })
    repeat(200, 1_000, () => {
      strafe = Math.abs(z) > WIDTH ? -Math.sign(z) : -strafe || 1
    })
    repeat(35, 65, () => {
      if (!isFiring || weapon !== 'click') return
      countOf(result, aim.isBeside).shots++
      room.press('click', aim)
    })
  }
  await lab.run(WARM_UP_MS)
  isFiring = true
  await lab.run(seconds * 1000)
  isFiring = false
  await lab.run(LAST_SHOTS_MS)
  return result
}
