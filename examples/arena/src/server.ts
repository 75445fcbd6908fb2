/** The arena as the commands of `tickmesh` load it. */
import { arenaRules } from './rules.ts'

export { arena as game } from './game.ts'
export const rules = arenaRules({ spawns: 'spread' })
