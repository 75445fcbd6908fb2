/** The arena as the commands of `tickmesh` load it. */
import { arenaRules } from './rules.ts'

export { bots } from './bots/bots.ts'
export { arena as game } from './game.ts'
export { options } from './server-options.ts'
export const rules = arenaRules({ spawns: 'spread' })
export const page = { strict: true }
