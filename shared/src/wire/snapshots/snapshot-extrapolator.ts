/**
 * Computes what a client shows for entities that the server left out of its snapshots: they move on by their `motion`
 * functions, with the inputs that their owners held.
 */
import { HEADER_COUNTS, SEAT_PRESENT } from '../../game/compiled-game.ts'
import type { SnapshotSource } from '../../sim/lag-compensation/rewound-world.ts'
import { World } from '../../world/world.ts'
import { publicValue } from './collect-held-inputs.ts'
import { CODING_FLOAT, type SnapshotLayout, type TypePlan } from './snapshot-layout.ts'
import { moveLinear, moveRows } from './snapshot-motion.ts'

/**
 * Returns whether clients can extrapolate entities of this type while the server sends no updates. They cannot if the
 * type has a float field, because floats are never predicted.
 */
export function goesOnByItself(plan: TypePlan): boolean {
  return plan.moves && plan.fields.every(({ coding }) => coding !== CODING_FLOAT)
}

export class Extrapolator {
  private readonly layout: SnapshotLayout
  private readonly scratch: World
  private readonly dt: number
  private readonly room: Pick<World, 'level'> | undefined

  /** `room` has the level, for `motion` functions. */
  constructor(layout: SnapshotLayout, room?: Pick<World, 'level'>) {
    this.room = room
    this.layout = layout
    this.scratch = new World(layout.game, { strict: false })
    this.dt = 1 / layout.game.tickRate
  }

  /**
   * Moves entities from the end of tick `from` to the end of tick `to`. `moves` is 1 for each entity type to move. The
   * players' inputs come from the snapshots in `held`.
   */
  advance(memory: Int32Array, from: number, to: number, held: SnapshotSource, moves: Uint8Array): void {
    const { types } = this.layout
    let byViews = false
    for (let index = 0; index < types.length; index++) {
      const plan = types[index]
      if (plan === undefined || moves[index] !== 1) continue
      if (plan.linear.length === 0) {
        byViews = true
        copyRows(plan, memory, this.scratch.ints)
        continue
      }
      const count = memory[HEADER_COUNTS + index] ?? 0
      for (let tick = from; tick < to; tick++) moveLinear(plan, memory, count, this.dt)
    }
    if (byViews) this.advanceByViews(memory, from, to, held, moves)
  }

  private advanceByViews(memory: Int32Array, from: number, to: number, held: SnapshotSource, moves: Uint8Array): void {
    const { types } = this.layout
    this.scratch.level = this.room?.level
    for (let tick = from + 1; tick <= to; tick++) {
      this.scratch.tick = tick
      const world = held.find(tick)
      if (world !== undefined) this.showHeldInputs(world)
      for (let index = 0; index < types.length; index++) {
        const plan = types[index]
        if (plan !== undefined && moves[index] === 1 && plan.linear.length === 0) moveRows(plan, this.scratch, this.dt)
      }
    }
    for (let index = 0; index < types.length; index++) {
      const plan = types[index]
      if (plan !== undefined && moves[index] === 1 && plan.linear.length === 0)
        copyRows(plan, this.scratch.ints, memory)
    }
  }

  /** Sets the inputs that players held at the end of a tick. Empty seats get neutral inputs. */
  private showHeldInputs(world: Int32Array): void {
    const { levels, game } = this.layout
    const { ints } = this.scratch
    const present = game.seatBase + SEAT_PRESENT * game.seatRows
    for (let l = 0; l < levels.length; l++) {
      const level = levels[l]
      if (level === undefined) continue
      for (let seat = 0; seat < game.seatRows; seat++) {
        ints[level.offset + seat] = world[present + seat] !== 0 ? publicValue(level, world, seat) : level.initial
      }
    }
  }
}

function copyRows(plan: TypePlan, from: Int32Array, to: Int32Array): void {
  const count = from[HEADER_COUNTS + plan.index] ?? 0
  to[HEADER_COUNTS + plan.index] = count
  for (let row = 0; row < count; row++) {
    to[plan.ids + row] = from[plan.ids + row] ?? 0
    to[plan.owners + row] = from[plan.owners + row] ?? 0
    to[plan.flags + row] = from[plan.flags + row] ?? 0
  }
  for (let i = 0; i < plan.fields.length; i++) {
    const offset = plan.fields[i]?.offset ?? 0
    for (let row = 0; row < count; row++) to[offset + row] = from[offset + row] ?? 0
  }
}
