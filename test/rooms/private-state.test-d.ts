import { defineGame, defineRules, defineState, stateOf } from 'tickmesh'
import type { RoomOf } from 'tickmesh/client'
import { expectTypeOf } from 'vitest'

type Role = 'wolf' | 'seer'

const table = defineState({
  initial: () => ({ day: 0, roles: {} as Record<string, Role> }),
  view: ({ day, roles }, player) => ({ day, role: player && roles[player.id] }),
})
const game = defineGame({ id: 'wolves', state: stateOf<typeof table>() })

defineRules(game, {
  state: table,
  onJoin({ state }, { id }) {
    state.roles[id] = 'wolf'
    // @ts-expect-error There is no such role.
    state.roles[id] = 'witch'
  },
})
// @ts-expect-error The game declares a state.
defineRules(game, {})
// @ts-expect-error This is another state.
defineRules(game, { state: defineState({ initial: () => ({ night: 0 }) }) })

declare const room: RoomOf<typeof game>
expectTypeOf(room.state.role).toEqualTypeOf<Role | undefined>()
// @ts-expect-error The view does not have it.
room.state.roles
// @ts-expect-error A client cannot change its view.
room.state.day = 1
