/** The rules try to fill the character of each new player beyond its limit. The others must play on. */
import type { MakeFeature } from '../feature.ts'
import { characterOf } from './inventory.ts'

const HOARD_MS = 3_000
const TOO_MUCH = 'x'.repeat(70_000)

export const limits: MakeFeature = () => ({
  expectedErrors: ['limit-reached'],
  rules: ({ machine: { build } }) => ({
    onJoin: (room, { seat }) => void room.schedule('hoard', HOARD_MS, seat),
    timers: {
      hoard({ players }, seat) {
        const player = players.get(Number(seat))
        if (player !== undefined) characterOf(build).change(player, (own) => Object.assign(own, { loot: TOO_MUCH }))
      },
    },
  }),
})
