/**
 * Each `onJoin` queues an effect. Some players' connections break right then, so that they miss their welcome, and their
 * clients try again. Whatever else fails, no join may reach the backend under two ids.
 */
import type { Player } from '@tickmesh/server'
import type { MakeFeature } from '../feature.ts'
import type { Sim } from '../schema.ts'
import { indexOf } from './core.ts'

const SHARE = 0.4

/** All attempts of one join have the same number. */
const visitOf = ({ options }: Player<Sim>): number => (options as { readonly visit: number }).visit

export const lostWelcomes: MakeFeature = (stage) => {
  const random = stage.fork()
  const counts = { lost: 0, joins: 0 }
  const ids = new Map<unknown, string>()
  return {
    rules: () => ({
      onJoin(room, player) {
        room.effect('enter', `join ${visitOf(player)} of player ${indexOf(player)}`)
        if (stage.isResting || stage.isGentle || random.next() >= SHARE) return
        counts.lost++
        stage.players[indexOf(player)]?.breakConnection()
      },
      effects: {
        enter({ id, data }) {
          const known = ids.get(data) ?? id
          if (known !== id) stage.accuse('join counted twice', `${data}, as ${known} and as ${id}`)
          counts.joins = ids.set(data, id).size
        },
      },
    }),
    counts: () => counts,
  }
}
