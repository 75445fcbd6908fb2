import type { DeliveryRules, Effect, Player, Room, Rules } from '@tickmesh/server/rules'
import type { Game, Shape } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'

/** Like `EffectRules`, but a function may return anything, as `void` allows. They are methods, so `data` may have a type. */
type EffectFunctions = Readonly<Record<string, { run(effect: Effect): void }['run']>>

/**
 * Gives your rules the types of your game. Rules are the code that runs only on the server.
 *
 *     export const rules = defineRules(game, {
 *       onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 400, y: 300 }),
 *     })
 *
 * @__NO_SIDE_EFFECTS__
 */
export function defineRules<
  S extends Shape,
  Effects extends EffectFunctions = EffectFunctions,
  Names extends string = never,
>(
  _game: Game<S>,
  rules: Rules<S, Effects> & { readonly answers?: DeliveryRules<NoInfer<S>, NoInfer<Effects>, Names> },
): Rules<S> {
  return rules as Rules<S>
}

/** The `room` of a game's rules, for functions of your own: `function nextRound(room: RulesRoomOf<typeof game>)`. */
export type RulesRoomOf<G extends Game> = Room<ShapeOf<G>>

/** The `player` of a game's rules, for functions of your own. */
export type RulesPlayerOf<G extends Game> = Player<ShapeOf<G>>
