/** Each new player asks the rules to fill its character beyond its limit. That is an ordinary throw, and all play on. */
import type { MakeFeature } from '../feature.ts'
import { characterOf } from './inventory.ts'

const HOARD_MS = 3_000
const TOO_MUCH = 'x'.repeat(70_000)

export const limits: MakeFeature = (stage) => ({
  expects: (line) => line.event === 'message-rule-failed' && /messages\.hoard .*TOO_LARGE/s.test(JSON.stringify(line)),
  rules: ({ machine: { build } }) => ({
    messages: {
      hoard: (_room, player) => void characterOf(build).change(player, (own) => Object.assign(own, { loot: TOO_MUCH })),
    },
  }),
  play({ room, isSpectator }) {
    if (!isSpectator) stage.time.at(stage.time.now() + HOARD_MS, () => room.open && room.send('hoard', {}))
  },
})
