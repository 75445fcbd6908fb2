/** The types of the handlers that get deliveries. */
import type { Game, Shape, ShapeOf } from '@tickmesh/shared'
import type { Player, Room } from './rules-api.ts'

/**
 * What a function in `rules.answers` gets from `server.accounts.deliver`.
 *
 *     answers: {
 *       coins(room, { player, data }: Delivery<{ amount: number }, typeof game>) {
 *         hero.change(player, (own) => { own.coins += data.amount })
 *       },
 *     },
 */
export interface Delivery<Data, G extends Game> {
  /** The `id` that `deliver` got. */
  readonly id: string
  /** A copy of what `deliver` got. */
  readonly data: Data
  readonly player: Player<ShapeOf<G>>
  readonly result: undefined
  readonly refusal: undefined
}

/** The handlers in `rules.answers` that have no effect. */
export type DeliveryRules<S extends Shape, Effects, Names extends string> = {
  readonly [Name in Names]?: Name extends keyof Effects
    ? unknown
    : { run(room: Room<S>, delivery: Delivery<unknown, Game<S>>): unknown }['run']
}
