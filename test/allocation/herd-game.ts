/** A herd of units with 47 fields each, which all walk. A player steers the first one. */
import type { Rules } from '@tickmesh/server'
import { axis2, defineGame, fixed, type Game, int, type Shape } from '@tickmesh/shared'

const SIZE = 1_024
const OTHER_FIELDS = 45
/** With `wasFull`, the rules despawn the extra units in this tick. By then, all stored snapshots hold the full herd. */
const SHRINK_TICK = 180

export interface Herd {
  readonly max: number
  readonly alive: number
  /** If set, the room starts with `max` units, and `alive` of them stay. */
  readonly wasFull?: boolean
}

export function makeHerdGame(max: number) {
  const others: object = Object.fromEntries(
    Array.from({ length: OTHER_FIELDS }, (_, n) => [`stat${n}`, int(0, 1_000, { initial: 1 + n })]),
  )
  return defineGame({
    id: 'herd',
    input: { move: axis2() },
    entities: {
      unit: {
        max,
        fields: { x: fixed(0, SIZE, 1 / 64), y: fixed(0, SIZE, 1 / 64), ...others },
        step(unit, input) {
          unit.x = (unit.x + 1) % SIZE
          unit.y = (unit.y + SIZE + input.move.y) % SIZE
        },
      },
    },
  })
}

export type HerdShape = ReturnType<typeof makeHerdGame> extends Game<infer S extends Shape> ? S : never

export function herdRules({ max, alive, wasFull = false }: Herd): Rules<HerdShape> {
  return {
    // A resting client would get no snapshots, and so fill no buffers.
    rests: false,
    onJoin(room, { seat }) {
      for (let n = room.world.unit.count; n < (wasFull ? max : alive); n++)
        room.spawn('unit', { owner: n === 0 ? seat : 0, y: n % SIZE })
    },
    onTick(room) {
      if (wasFull && room.tick === SHRINK_TICK) for (const unit of [...room.world.unit].slice(alive)) room.despawn(unit)
    },
  }
}
