/** A persistent world with characters. Each harvest counts in both. An order is an effect that waits for the shop to open. */
import { appendFileSync, existsSync } from 'node:fs'
import { defineCharacter, defineGame, defineRules, int, request } from 'tickmesh'

const bag = defineCharacter({ initial: { crops: 0 } })

export const game = defineGame({
  id: 'farm',
  build: 'one',
  tickRate: 20,
  input: {},
  entities: {},
  attributes: { room: { harvests: 0 } },
  messages: { toServer: { harvest: request({}, { harvests: int(0, 99), crops: int(0, 99) }), order: request({}, {}) } },
})

export const rules = defineRules(game, {
  lasting: true,
  character: bag,
  messages: {
    harvest(room, player) {
      room.setAttributes({ harvests: room.attributes.harvests + 1 })
      return { harvests: room.attributes.harvests, crops: bag.change(player, (own) => ++own.crops) }
    },
    order(room) {
      room.effect('order', {})
      return {}
    },
  },
  effects: {
    async order({ id }) {
      if (!existsSync('shop')) throw new Error('The shop is closed.')
      appendFileSync('shop', `${id}\n`)
    },
  },
})

export const options = {
  webrtc: 'auto',
  authenticate: ({ auth }: { auth: string }) => ({ id: auth }),
  limits: { maxBusyShare: 1 },
}
