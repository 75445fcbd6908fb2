/** Defines a room's private state, and declares it in the game without importing its code. */
import type { StateDeclaration, StateDefinition } from '../game/private-state.ts'
import { checkOptions } from '../options/check-options.ts'
import { unpackView } from '../wire/views/view-reader.ts'

/**
 * Defines the state that each room keeps on the server, and what each player sees of it. Put it into a file that the
 * page does not import, and pass it to the rules as `state`. They change it in place, as `room.state`.
 *
 *     export const table = defineState({
 *       initial: () => ({ phase: 'lobby', roles: {} as Record<string, Role> }),
 *       view: (state, player) => ({ phase: state.phase, role: player && state.roles[player.id] }),
 *     })
 *
 * @__NO_SIDE_EFFECTS__
 */
export function defineState<State extends object, View extends object = Record<never, never>>(
  options: StateDefinition<State, View>,
): StateDefinition<State, View> {
  checkOptions('defineState', options)
  return options
}

/**
 * Declares in `defineGame` that rooms have a private state. It takes only the type, so the page gets no server code.
 *
 *     import type { table } from './state.ts'
 *     export const game = defineGame({ id: 'wolves', state: stateOf<typeof table>() })
 */
export function stateOf<Definition extends StateDefinition>(): StateDeclaration<
  ReturnType<Definition['initial']>,
  ReturnType<NonNullable<Definition['view']>>
> {
  return { unpack: unpackView }
}
