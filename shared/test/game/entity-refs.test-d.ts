import { expectTypeOf, it } from 'vitest'
import type { HeldView, InitOf, RecordOf } from '../../src/game/inferred-types.ts'
import type { ReceivedValues, SentValues } from '../../src/game/message-types.ts'
import {
  bool,
  defineGame,
  type EntityId,
  entityRef,
  enumeration,
  type InputSample,
  int,
  list,
  press,
  record,
} from '../../src/index.ts'
import type { ShapeOf } from '../../src/internal.ts'

const values = { target: entityRef(), stance: enumeration('calm', 'wild'), runs: bool(), friend: int(0, 16) }
type Values = { target: EntityId; stance: 'calm' | 'wild'; runs: boolean; friend: number }

const game = defineGame({
  id: 'refs',
  input: { ...values, go: press(values) },
  events: { chose: values },
  commands: { choose: values },
  messages: { toServer: { choose: { ...values, all: list(entityRef(), 4) } } },
  entities: {
    hero: {
      fields: { ...values, seen: list(entityRef(), 4), last: record(values), log: list(record(values), 4) },
      step(hero, input, ctx) {
        for (const { target, stance, runs, friend } of [input, input.go || hero.last, ...hero.log]) {
          hero.target = target
          hero.stance = stance
          hero.runs = runs
          hero.owner = friend
          hero.friend = hero.owner
        }
        const { target, stance, runs, friend } = input
        const chosen = { target, stance, runs, friend }
        hero.last = chosen
        hero.log.push(chosen)
        hero.seen.push(target)
        hero.seen.set(hero.seen.indexOf(target), hero.id)
        ctx.emit('chose', chosen)
        ctx.command('choose', chosen)
        ctx.spawn('hero', { ...chosen, owner: friend, seen: [target], last: chosen })
        ctx.world.hero.get(target)
        hero.target = ctx.inputOf(friend).target
      },
    },
  },
})
type Refs = ShapeOf<typeof game>

it('an input has the type of the field that declares it', () => {
  expectTypeOf<HeldView<Refs['inputs']>>().toEqualTypeOf<Readonly<Values>>()
  expectTypeOf<InputSample<Refs['inputs']>['target']>().toEqualTypeOf<EntityId | undefined>()
})

it('events, commands, messages and new entities take and give ids', () => {
  expectTypeOf<InitOf<Refs['events']['chose']>>().toEqualTypeOf<Readonly<Partial<Values>>>()
  expectTypeOf<RecordOf<Refs['commands']['choose']>>().toEqualTypeOf<Values>()
  expectTypeOf<ReceivedValues<Refs['toServer']['choose']>['all']>().toEqualTypeOf<EntityId[]>()
  expectTypeOf<SentValues<Refs['toServer']['choose']>['target']>().toEqualTypeOf<EntityId>()
  expectTypeOf<InitOf<Refs['entities']['hero']>['seen']>().toEqualTypeOf<Iterable<EntityId> | undefined>()
})
