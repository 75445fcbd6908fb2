/** Players trade saved gems, and a field shows each one's count. Counts wander around the most that a narrow field holds. */
import { type Character, entityRef, int, press } from 'tickmesh'
import type { Player, Room } from 'tickmesh/server'
import type { Generated, Setting, Trait } from './trait.ts'

export const FIRST_GEMS = 40

type Saved = Record<'gold' | 'choices' | 'gems', number>

export function trades({ random, has }: Setting, character: Character<Saved>): Trait {
  const max = has('narrow-field') ? FIRST_GEMS - random.int(0, 1) : 1000
  const show = (room: Room<Generated>, player: Player<Generated>) => {
    const hero = room.world.hero.ownedBy(player.seat)
    if (hero !== undefined) hero.gems = Math.min(max, character.of(player).gems)
  }
  /** The richer one gives, so that the counts stay close. */
  const trade = (room: Room<Generated>, seat: number) => {
    const pair = [seat, (seat % 3) + 1].flatMap((each) => room.players.get(each) ?? [])
    const [giver, receiver] = pair.sort((a, b) => character.of(b).gems - character.of(a).gems)
    if (giver === undefined || receiver === undefined) return
    const count = room.random() < 0.5 ? 1 : 2
    // Authors compute the remainder inside the edit, or before it.
    const left = room.random() < 0.5 ? character.of(giver).gems - count : undefined
    const total = () => character.of(giver).gems + character.of(receiver).gems
    const before = total()
    character.change([giver, receiver], (from, to) => {
      from.gems = left ?? from.gems - count
      to.gems += count
    })
    for (const player of pair) show(room, player)
    room.setAttributes({
      gems: [...room.players.values()].map((player) => character.of(player).gems).join(),
      minted: Number(room.attributes.minted) + total() - before,
    })
  }
  return {
    game: { input: { offer: press() }, commands: { offered: { id: entityRef() } } },
    hero: {
      fields: { gems: int(0, max) },
      step(hero, { offer }, ctx) {
        if (offer) ctx.command('offered', { id: hero.id })
      },
    },
    rules: {
      onJoin: show,
      timers: { round: (room) => trade(room, (Number(room.attributes.round) % 3) + 1) },
      commands: { offered: (room, { id }) => trade(room, room.world.hero.get(id)?.owner ?? 1) },
    },
  }
}
