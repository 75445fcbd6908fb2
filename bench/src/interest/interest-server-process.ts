/** The child process that runs the game of the interest bench on Tickmesh's public API. */

import type { Room, Rules } from '@tickmesh/server'
import type { Game, Shape } from '@tickmesh/shared'
import { hashRandom } from '@tickmesh/shared/internal'
import { answerOrders } from '../harness/measured-process.ts'
import { serveTickmesh } from '../harness/serve-tickmesh.ts'
import type { ServerSetup } from '../harness/server-setup.ts'
import { RoomPhase, TickMeter } from '../harness/tick-meter.ts'
import { setupFromParent } from '../parent.ts'
import {
  counts,
  type FieldPlan,
  fieldSize,
  type InterestGame,
  makeInterestGame,
  SNAPSHOT_RATE,
  TICK_RATE,
  VIEW_RADIUS,
} from './interest-game.ts'

export interface ServerPlan extends FieldPlan {
  /** False if every player gets all entities. */
  readonly interest: boolean
}

type InterestShape = InterestGame extends Game<infer S extends Shape> ? S : never

/** Every third tick, one crate changes. */
const CRATE_TICKS = 3

/** Places drones and crates at random, the same way in each run. */
function furnish(room: Room<InterestShape>, plan: ServerPlan): void {
  const size = fieldSize(plan)
  const { drones, crates } = counts(plan)
  const at = (n: number, axis: number) => hashRandom(1, n, axis, 0) * size
  for (let n = 0; n < drones; n++) {
    const vx = 200 * hashRandom(2, n, 0, 0) - 100
    room.spawn('drone', { x: at(n, 0), y: at(n, 1), vx, vy: 200 * hashRandom(2, n, 1, 0) - 100 })
  }
  for (let n = 0; n < crates; n++) {
    const crate = room.spawn('crate', { x: at(n, 2), y: at(n, 3) })
    crate.asleep = true
  }
}

function rulesOf(plan: ServerPlan, meter: TickMeter): Rules<InterestShape> {
  const size = fieldSize(plan)
  const phase = new RoomPhase()
  return {
    onCreate: (room) => furnish(room, plan),
    onJoin(room, { seat }) {
      room.spawn('ship', { owner: seat, x: hashRandom(3, seat, 0, 0) * size, y: hashRandom(3, seat, 1, 0) * size })
    },
    ...(plan.interest ? { interest: { grid: { around: ['ship'], radius: VIEW_RADIUS } } } : {}),
    onTick(room) {
      meter.tick(phase, room.tick, room.players.size, performance.now())
      const { crate } = room.world
      if (room.tick % CRATE_TICKS !== 0 || crate.count === 0) return
      const hit = crate.at(Math.floor(room.random() * crate.count))
      hit.hp = hit.hp <= 10 ? 100 : hit.hp - 10
    },
  }
}

const plan = setupFromParent<ServerSetup & ServerPlan>()
const meter = new TickMeter(1000 / TICK_RATE, TICK_RATE / SNAPSHOT_RATE)
const server = await serveTickmesh(makeInterestGame(plan), rulesOf(plan, meter), plan)
answerOrders({ ...server, prepare: () => globalThis.gc?.() }, meter)
