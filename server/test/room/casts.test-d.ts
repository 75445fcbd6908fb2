import { defineGame, int, type Shape, type StepContext, stick, type WorldView } from '@tickmesh/shared'
import { expectTypeOf, it } from 'vitest'
import type { Room } from '../../src/index.ts'

const game = defineGame({
  id: 'casts',
  input: { move: stick() },
  attributes: { room: { red: 0 } },
  entities: { dot: { fields: { x: int(0, 9) } }, ball: { fields: { y: int(0, 9) } } },
})
type Own = typeof game extends { readonly shape?: infer S } ? Exclude<S, undefined> : never
declare const any: { room: Room<Shape>; world: WorldView<Shape>; ctx: StepContext<Shape> }
declare const own: Room<Own>

it('a room, a world and a context of any game can be cast to those of one game, and back', () => {
  expectTypeOf((any.room as Room<Own>).world.dot.at(0).x).toBeNumber()
  expectTypeOf((any.world as WorldView<Own>).ball.at(0).y).toBeNumber()
  expectTypeOf((any.ctx as StepContext<Own>).inputOf(1).move.x).toBeNumber()
  expectTypeOf((own as Room<Shape>).tick).toBeNumber()
})
