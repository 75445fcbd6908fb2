import {
  type BotPlayer,
  type DeepReadonly,
  defineGame,
  defineRules,
  defineState,
  int,
  list,
  type Plain,
  type ShapeOf,
  stateOf,
} from 'tickmesh'
import type { RoomOf } from 'tickmesh/client'
import { useAttributes, useRoomState } from 'tickmesh/react'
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

type Json = null | number | string | Json[] | { [key: string]: Json }
type CardId = string & { readonly brand: 'card' }
const deal = defineState({
  initial: () => ({
    hand: [1],
    rows: [{ cells: [{ id: '' as CardId }] }],
    at: [0, ''] as [number, string],
    move: undefined as { kind: 'pass' } | { kind: 'play'; cards: number[] } | undefined,
    notes: null as Json,
    any: null as unknown,
  }),
  view: (state) => state,
})
const cards = defineGame({
  id: 'cards',
  state: stateOf<typeof deal>(),
  attributes: { room: { pile: [1] }, player: { look: { hats: [''] } } },
  messages: { toServer: { play: { cards: list(int(0, 9), 9) } } },
})

declare const seat: RoomOf<typeof cards>
const { state } = seat
expectTypeOf(state.hand).toEqualTypeOf<readonly number[]>()
expectTypeOf(state.rows).toEqualTypeOf<readonly { readonly cells: readonly { readonly id: CardId }[] }[]>()
expectTypeOf(state.at).toEqualTypeOf<readonly [number, string]>()
expectTypeOf(state.any).toBeUnknown()
expectTypeOf(state.notes).toExtend<Plain>()
if (state.move?.kind === 'play') expectTypeOf(state.move.cards).toEqualTypeOf<readonly number[]>()
expectTypeOf(seat.attributes.pile).toEqualTypeOf<readonly number[]>()
expectTypeOf(seat.players.get(1)?.attributes.look.hats).toEqualTypeOf<readonly string[] | undefined>()
expectTypeOf(useAttributes(seat).pile).toEqualTypeOf<readonly number[]>()
expectTypeOf(useRoomState(seat, ({ hand }) => hand)).toEqualTypeOf<readonly number[]>()
expectTypeOf<BotPlayer<ShapeOf<typeof cards>>['attributes']['look']['hats']>().toEqualTypeOf<readonly string[]>()
expectTypeOf<DeepReadonly<{ cells: number[] }[]>>().toEqualTypeOf<readonly { readonly cells: readonly number[] }[]>()
// What a client has can be sent back.
seat.send('play', { cards: state.hand })
