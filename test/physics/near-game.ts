/** A small game with bodies for the tests of `predict: 'near'`, and a match of it. All lengths are in centimetres. */
import type { FrameView, Room } from '@tickmesh/client'
import type { Rules } from '@tickmesh/server'
import { defineGame, fixed, int, press, publicInput, type ShapeOf, stick } from '@tickmesh/shared'
import { physics2d } from 'tickmesh/physics2d'
import type { LabOptions, LabPlayerOptions } from 'tickmesh/testing/advanced'
import { Lab } from '../../bench/src/lab/lab.ts'

export const RADIUS = { player: 20, ball: 12 }
const physics = physics2d({ unitsPerMetre: 100 })

export interface Spot {
  readonly id: number
  readonly x: number
  readonly y: number
}

/** Called in the step of a shot, with the balls that `ctx.seenBy` gives. */
export type OnShot = (seat: number, balls: Spot[], predicting: boolean) => void

function makeYard(onShot: OnShot = () => {}) {
  return defineGame({
    id: 'yard',
    maxPlayers: 4,
    input: { move: publicInput(stick()), shoot: press(), toss: press(), kick: press() },
    events: { waved: {}, burst: { x: fixed(-9000, 9000, 1), y: fixed(-9000, 9000, 1) } },
    entities: {
      player: {
        fields: { ...physics.fields, seen: int(0, 1_000_000), waveTick: int(0, 100_000) },
        body: physics.body({ shape: { kind: 'circle', radius: RADIUS.player }, mass: 50, turns: false }),
        step(player, { move, shoot, toss, kick }, ctx) {
          player.vx += (250 * move.x - player.vx) * 5 * ctx.dt
          player.vy += (250 * move.y - player.vy) * 5 * ctx.dt
          if (player.waveTick === ctx.tick) ctx.emit('waved', {})
          if (toss > 0) ctx.spawn('ball', { x: player.x, y: player.y + 40, vy: 300, lastTick: ctx.tick + 6 })
          if (kick > 0) ctx.world.ball.at(0).vx = 600
          if (shoot === 0) return
          const balls = [...ctx.seenBy(player).world.ball].map(({ id, x, y }) => ({ id, x, y }))
          // This puts what the shot saw into the state, so that a replay must find exactly the same.
          player.seen = Math.floor(Math.abs(balls.reduce((sum, { x, y }) => sum + 256 * (x + y), 0))) % 1_000_000
          onShot(player.owner, balls, ctx.predicting)
        },
      },
      ball: {
        fields: { ...physics.fields, lastTick: int(0, 100_000) },
        body: physics.body({ shape: { kind: 'circle', radius: RADIUS.ball }, bounce: 0.6 }),
        step(ball, _input, ctx) {
          if (ball.lastTick !== ctx.tick) return
          ctx.emit('burst', { x: ball.x, y: ball.y })
          ctx.despawn(ball)
        },
      },
      cloud: {
        fields: { x: fixed(-9000, 9000, 1 / 256) },
        step(cloud) {
          cloud.x += 1
        },
      },
    },
  })
}

export type Yard = ShapeOf<ReturnType<typeof makeYard>>
type RulesRoom = Parameters<NonNullable<Rules<Yard>['onTick']>>[0]

export interface Frame {
  /** The present and the playback, in ticks. */
  readonly tick: number
  readonly viewTick: number
  readonly balls: readonly Spot[]
  readonly clouds: readonly Spot[]
}

export interface Screen {
  readonly room: Room<Yard>
  readonly frames: Frame[]
}

const FAR_PATH = { rttMs: 200, ordered: false }

export class YardMatch {
  readonly lab: Lab<Yard>
  readonly game: ReturnType<typeof makeYard>
  readonly #jobs: ((room: RulesRoom) => void)[] = []

  constructor(onShot?: OnShot, rules: Rules<Yard> = {}, options: Partial<LabOptions<Yard>> = {}) {
    this.game = makeYard(onShot)
    const onTick = (room: RulesRoom) => {
      for (const job of this.#jobs.splice(0)) job(room)
    }
    this.lab = new Lab<Yard>({ game: this.game, rules: { ...rules, onTick }, seed: 1, ...options })
  }

  /** Lets the rules do something before the steps of the next tick, and resolves with what it returns. */
  async onServer<T>(job: (room: RulesRoom) => T): Promise<T> {
    const results: T[] = []
    this.#jobs.push((room) => results.push(job(room)))
    await this.lab.runUntil(() => results.length > 0, 1_000)
    return results[0] as T
  }

  /** Joins, with a body at `place` if that is given, and waits until the client has found its delays. */
  async join(place?: { x: number; y: number }, options: Partial<LabPlayerOptions<Yard>> = {}): Promise<Screen> {
    const room = await this.lab.join({ path: FAR_PATH, ...options })
    if (place !== undefined) await this.onServer((server) => server.spawn('player', { owner: room.seat, ...place }))
    await this.lab.run(2_000)
    const frames: Frame[] = []
    room.onFrame((view, { tick, viewTick }) => frames.push({ tick, viewTick, ...spotsOf(view) }))
    return { room, frames }
  }
}

function spotsOf(view: FrameView<Yard>) {
  return {
    balls: [...view.ball].map(({ id, x, y }) => ({ id, x, y })),
    clouds: [...view.cloud].map(({ id, x }) => ({ id, x, y: 0 })),
  }
}
