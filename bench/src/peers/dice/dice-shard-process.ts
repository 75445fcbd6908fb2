/** A shard that runs the dice game. */
import { cpuMicros } from '../../cpu-time.ts'
import { codeBytes } from '../../load/compiled-code.ts'
import { serveShard, variantOfGame } from '../../shards/serve-shard.ts'
import { makeDiceGame } from './dice-game.ts'
import { DICE_LIMITS, makeDiceRules } from './dice-rules.ts'

const { hz } = variantOfGame<{ hz: number }>()

await serveShard(makeDiceGame(hz), makeDiceRules(hz, false), {
  transport: 'ws',
  limits: DICE_LIMITS,
  statusMs: 250,
  questions: { cpuMicros, codeBytes },
})
