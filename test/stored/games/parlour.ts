/** A persistent room with a private state, saved seats and kicks. Stored files belong to this game, so it must not change. */
import { defineGame, defineRules, defineState, int, request, stateOf } from 'tickmesh'

const table = defineState({
  initial: () => ({ deck: ['two', 'king', 'Ölkarte', 'ace'], hands: {} as Record<string, string[]> }),
  view: ({ hands, deck }, player) => ({ hand: (player && hands[player.id]) ?? [], left: deck.length }),
})

export const game = defineGame({
  id: 'parlour',
  tickRate: 20,
  state: stateOf<typeof table>(),
  attributes: { room: { drawers: [] as number[] }, player: { cards: 0 } },
  entities: { chip: { max: 8, fields: { worth: int(0, 9) } } },
  messages: { toServer: { draw: request({}), kick: request({ seat: int(1, 9) }) } },
})

export const rules = defineRules(game, {
  state: table,
  lasting: (id) => id === 'table',
  onCreate: (room) => room.setGrace('match'),
  messages: {
    draw(room, player) {
      const { hands, deck } = room.state
      hands[player.id] = [...(hands[player.id] ?? []), ...deck.splice(-1)]
      player.setAttributes({ cards: player.attributes.cards + 1 })
      room.setAttributes({ drawers: [...room.attributes.drawers, player.seat] })
      room.spawn('chip', { owner: player.seat, worth: deck.length })
    },
    kick(room, _player, { seat }) {
      const player = room.players.get(seat)
      if (player !== undefined) room.kick(player, 'Out.')
    },
  },
})

export const options = { limits: { maxBusyShare: 1 } }
