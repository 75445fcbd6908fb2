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
  character.change(player, (saved) => Object.assign(saved, { name, level, xp, gold, hasCrown, bag: bag.toArray() }))
}
