/** What is saved of a hero. While it plays, its fields count, because steps and pages need them. */
import { defineCharacter } from 'tickmesh'
import { heroOf, type Player, type Room } from './heroes.ts'
import type { Stack } from './items.ts'

export const character = defineCharacter({
  initial: { name: '', level: 1, xp: 0, gold: 0, hasCrown: false, bag: [{ item: 'potion', count: 2 }] as Stack[] },
  boards: ({ name, gold }) => ({ name, scores: { richest: gold } }),
})

/** Copies the hero into its character. The room saves what has changed, together with its world. */
export function keepHero(room: Room, player: Player): void {
  if (player.isBot) return
  const { name, level, xp, gold, hasCrown, bag } = heroOf(room, player)
  const old = character.of(player)
  // This runs in each tick, and a change copies the whole character. So look first whether there is one.
  let isSame = name === old.name && level === old.level && xp === old.xp && gold === old.gold
  isSame &&= hasCrown === old.hasCrown && bag.length === old.bag.length
  for (let at = 0; isSame && at < bag.length; at++)
    isSame = bag.at(at)?.item === old.bag[at]?.item && bag.at(at)?.count === old.bag[at]?.count
  if (isSame) return
  character.change(player, (saved) => Object.assign(saved, { name, level, xp, gold, hasCrown, bag: bag.toArray() }))
}
