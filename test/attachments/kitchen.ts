/** A game in which cooks grab and throw pots, and ride and steer vans, with the frames that each screen has drawn. */
import { angle, bool, circle, cos, defineGame, fixed, int, NO_ENTITY, parentRef, press, sin, stick } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'

const place = fixed(-500, 500, 1 / 1024)
const HAND = 0.5
const SEAT = 1

export function kitchenGame(options = {}, onShot = (_shot: { x: number; y: number; hit: number }) => {}) {
  return defineGame({
    id: 'kitchen',
    ...options,
    input: {
      move: stick(),
      grab: press(),
      hurl: press(),
      ride: press(),
      drive: press(),
      leave: press(),
      shoot: press(),
    },
    entities: {
      // Declared before their parents, so the order of the tables cannot be what makes children step later.
      pot: {
        fields: { x: place, y: place, vx: place, carrier: parentRef() },
        step(pot, _input, ctx) {
          if (pot.carrier !== NO_ENTITY) return
          pot.x += pot.vx * ctx.dt
          pot.vx = Math.max(0, pot.vx - 6 * ctx.dt)
        },
      },
      cook: {
        fields: {
          x: place,
          y: place,
          isSecret: bool(),
          steps: int(0, 1e6),
          drives: parentRef({ steers: true, turns: true }),
          rides: parentRef({ turns: true }),
        },
        hitbox: circle(0.2),
        motion(cook, { move }, dt) {
          cook.x += move.x * 6 * dt
        },
        step(cook, input, ctx) {
          if (input.leave) cook.drives = cook.rides = NO_ENTITY
          for (const van of ctx.world.van) {
            if (input.ride) cook.rides = van.id
            if (input.drive) cook.drives = van.id
            if (!cook.rides && !cook.drives) continue
            const seat = cook.drives ? 0 : SEAT
            cook.x = van.x - seat * sin(van.heading)
            cook.y = van.y + seat * cos(van.heading)
          }
          if (!cook.rides && !cook.drives) ctx.move(cook)
          for (const pot of ctx.world.pot) {
            if (input.grab && pot.carrier === NO_ENTITY)
              Object.assign(pot, { carrier: cook.id, x: cook.x + HAND, y: cook.y })
            if (input.hurl && pot.carrier === cook.id) Object.assign(pot, { carrier: NO_ENTITY, vx: 12 })
          }
          if (!input.shoot || ctx.predicting) return
          const seen = ctx.seenBy(cook)
          onShot({ x: seen.self.x, y: seen.self.y, hit: seen.raycast(cook, Math.PI / 2)?.id ?? 0 })
        },
      },
      van: {
        fields: { x: place, y: place, heading: angle(16), cruise: place },
        motion(van, { move }, dt) {
          van.x += (van.cruise + move.x * 10) * dt
          van.heading += move.y * 2 * dt
        },
      },
    },
  })
}

type Things = Record<string, number>[]
interface Frame {
  readonly pot: Things
  readonly cook: Things
  readonly van: Things
}

export class Kitchen {
  readonly lab
  readonly findings: string[] = []
  room

  constructor(game = kitchenGame(), rules = {}) {
    const onCreate = (room) => {
      this.room = room
      room.spawn('pot', { x: 1 })
      room.spawn('van', { y: 3 })
    }
    const onJoin = (room, { seat }) => void room.spawn('cook', { owner: seat })
    this.lab = new Lab({ game, rules: { onCreate, onJoin, ...rules }, seed: 1, spectators: {} })
  }

  async join(rttMs: number, options = {}) {
    const move = { x: 0, y: 0 }
    const frames: Frame[] = []
    const report = ({ message }) => this.findings.push(message)
    const room = await this.lab.join({ path: { rttMs }, sample: () => ({ move }), report, ...options })
    const copy = (table) => [...table].map((entity) => ({ ...entity }))
    room.onFrame((view) => void frames.push({ pot: copy(view.pot), cook: copy(view.cook), van: copy(view.van) }))
    await this.lab.run(600)
    return { room, move, frames }
  }
}

/** How far each attached entity is from its place on its parent, in each frame. */
export function gapsOf(frames: readonly Frame[]): number[] {
  return frames.flatMap(({ pot: pots, cook: cooks, van: vans }) => [
    ...pots.flatMap((pot) =>
      cooks.filter(({ id }) => id === pot.carrier).map(({ x, y }) => Math.hypot(pot.x - x - HAND, pot.y - y)),
    ),
    ...cooks.flatMap((cook) =>
      vans
        .filter(({ id }) => id === cook.rides || id === cook.drives)
        .map(({ x, y, heading }) => {
          const seat = cook.drives ? 0 : SEAT
          return Math.hypot(cook.x - x + seat * Math.sin(heading), cook.y - y - seat * Math.cos(heading))
        }),
    ),
  ])
}

/** The longest way that a list of positions goes back. */
export function wayBack(xs: readonly number[]): number {
  let furthest = -Infinity
  return Math.max(
    ...xs.map((x) => {
      furthest = Math.max(furthest, x)
      return furthest - x
    }),
  )
}
