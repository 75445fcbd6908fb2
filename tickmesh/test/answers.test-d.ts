import { expectTypeOf, it } from 'vitest'
import {
  type Delivery,
  defineCharacter,
  defineGame,
  defineRules,
  type Effect,
  type NetError,
  type Rules,
  type RulesPlayerOf,
  type ShapeOf,
} from '../src/index.ts'

const game = defineGame({ id: 'shop', input: {}, entities: {} })

it("a handler has the types of its effect's data and result", () => {
  const rules = defineRules(game, {
    onJoin: (room, player) => room.effect('charge', { price: 8 }, { player }),
    effects: {
      charge: async ({ id, data }: Effect<{ price: number }>) => ({ receipt: id, price: data.price }),
      count: ({ id }) => id.length,
      async report({ data }) {
        expectTypeOf(data).toBeUnknown()
      },
    },
    answers: {
      charge(_room, { player, data, result, refusal }) {
        expectTypeOf(player).toEqualTypeOf<RulesPlayerOf<typeof game> | undefined>()
        expectTypeOf(data).toEqualTypeOf<{ price: number }>()
        // @ts-expect-error The effect may have been refused.
        result.receipt
        if (refusal) expectTypeOf(refusal).toEqualTypeOf<NetError>()
        else expectTypeOf(result).toEqualTypeOf<{ receipt: string; price: number }>()
      },
      count(_room, { data, result }) {
        expectTypeOf(data).toBeUnknown()
        expectTypeOf(result).toEqualTypeOf<number | undefined>()
      },
    },
  })
  expectTypeOf(rules).toEqualTypeOf<Rules<ShapeOf<typeof game>>>()
  // A test replaces the backend like this.
  defineRules(game, { ...rules, effects: { ...rules.effects, charge: () => ({ receipt: 'fake' }) } })
})

it('a handler without an effect gets deliveries, whose player is always there', () => {
  const hero = defineCharacter({ initial: { coins: 0 } })
  defineRules(game, {
    character: hero,
    effects: { charge: () => 1 },
    answers: {
      charge: (_room, { result }) => expectTypeOf(result).toEqualTypeOf<number | undefined>(),
      coins(_room, { player, data }: Delivery<{ amount: number }, typeof game>) {
        hero.change(player, (own) => {
          own.coins += data.amount
        })
      },
      gift(_room, { data }) {
        expectTypeOf(data).toBeUnknown()
      },
    },
  })
  defineRules(game, { character: hero, answers: { coins(_room, _delivery: Delivery<number, typeof game>) {} } })
  // @ts-expect-error A handler is a function.
  defineRules(game, { effects: { charge: () => 1 }, answers: { coins: 1 } })
})
