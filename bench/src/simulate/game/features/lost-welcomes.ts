/**
 * A player's connection breaks just after its `onJoin`, so that it misses its welcome, and its client tries again. The
 * room lists the joins that have counted, and none may count twice.
 */
import type { Player } from '@tickmesh/server'
import type { MakeFeature } from '../feature.ts'
import type { Sim } from '../schema.ts'
import { indexOf } from './core.ts'

const SHARE = 0.4
const KEPT = 20
/** After these, the player or the rules have ended the stay on purpose, so the same options may come again. */
const ENDS = ['LEFT', 'TRAVEL', 'KICKED', 'ROOM_CLOSED', 'ROOM_LOST', 'JOIN_REFUSED', 'INTERNAL']

/** Each call of `join` has its own number. */
const visitOf = ({ options }: Player<Sim>): number => (options as { readonly visit: number }).visit

export const lostWelcomes: MakeFeature = (stage) => {
  const random = stage.fork()
  const counts = { lost: 0 }
  return {
    rules: () => ({
      onJoin({ id, attributes: { visits } }, player) {
        const visit = `${indexOf(player)} ${visitOf(player)}`
        if (visits.includes(visit)) stage.accuse('join counted twice', `${id}: ${visit}, now as ${player.id}`)
        if (visits.push(visit) > KEPT) visits.shift()
        if (stage.isResting || stage.isGentle || random.next() >= SHARE) return
        counts.lost++
        stage.players[indexOf(player)]?.breakConnection()
      },
      onLeave({ attributes: { visits } }, player, { code }) {
        const at = visits.indexOf(`${indexOf(player)} ${visitOf(player)}`)
        if (at >= 0 && ENDS.includes(code)) visits.splice(at, 1)
      },
    }),
    counts: () => counts,
  }
}
