/** The rules try to fill the character of each new player beyond its limit. The others must play on. */
import { purse } from '../../../saves/coins/coin-game.ts'
import type { MakeFeature } from '../feature.ts'

const HOARD_MS = 3_000
const TOO_MUCH = 'x'.repeat(70_000)

export const limits: MakeFeature = () => ({
  expectedErrors: ['limit-reached'],
  rules: () => ({
    onJoin: (room, { seat }) => void room.schedule('hoard', HOARD_MS, seat),
    timers: {
      hoard({ players }, seat) {
        const player = players.get(Number(seat))
        if (player !== undefined) purse.change(player, (own) => Object.assign(own, { loot: TOO_MUCH }))
      },
    },
  }),
})
