/** Each dig moves a gem from the room to the player's character, so both must always have the same count. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { defineCharacter, defineGame, defineRules, int, request } from 'tickmesh'

/** What is wrong with the release that starts now. */
const mistake = existsSync('mistake') ? readFileSync('mistake', 'utf8') : ''
const bag = defineCharacter({ initial: { gems: 0 } })

export const game = defineGame({
  id: 'mine',
  edition: 4,
  build: 'one',
  tickRate: 20,
  input: {},
  entities: {},
  attributes: { room: { dug: 0 } },
  messages: {
    toServer: {
      dig: request({}, { dug: int(0, 999), gems: int(0, 999), pid: int(0, 2 ** 23) }),
      hang: {},
      stall: {},
      reject: {},
    },
  },
})

export const rules = defineRules(game, {
  character: bag,
  messages: {
    dig(room, player) {
      room.setAttributes({ dug: room.attributes.dug + 1 })
      return { dug: room.attributes.dug, gems: bag.change(player, (own) => ++own.gems), pid: process.pid }
    },
    stall() {
      if (existsSync('has-stalled')) return
      writeFileSync('has-stalled', '')
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 8_000)
    },
    hang: (room) => void room.schedule('hang', 500),
    reject: (room) => void room.schedule('reject', 500),
  },
  timers: {
    hang() {
      for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50)
    },
    reject(room) {
      room.schedule('reject', 500)
      void Promise.reject(new Error('a promise that no code awaits'))
    },
  },
  onRestore() {
    if (mistake === 'throws') throw new Error('a mistake in the release')
  },
})

export const options = { authenticate: ({ auth }) => ({ id: auth }), limits: { maxBusyShare: 1 } }
