/** The traits whose state a resume can lose unnoticed: the room's private state, and the ends of timer fields. */
import { defineState, int, ranOut, stateOf, timer } from 'tickmesh'
import type { Setting, Trait } from './trait.ts'

/** Each round deals a card. An attribute shows the hands, so that they are in the trace. */
export function secrets({ random }: Setting): Trait {
  const handSize = random.int(1, 5)
  const table = defineState({
    initial: () => ({ hands: {} as Record<number, number[]> }),
    view: ({ hands }, player) => ({ hand: (player && hands[player.seat]) ?? [] }),
  })
  return {
    game: { state: stateOf<typeof table>() },
    rules: {
      state: table,
      timers: {
        round(room) {
          const { hands } = room.state
          const seat = (Number(room.attributes.round) % 3) + 1
          hands[seat] ??= []
          if (hands[seat].push(Math.floor(room.random() * 52)) > handSize) hands[seat].shift()
          room.setAttributes({ hands: JSON.stringify(hands) })
        },
      },
    },
  }
}

export function fuses({ random }: Setting): Trait {
  const seconds = random.int(2, 9) / 10
  return {
    hero: {
      fields: { fuse: timer(1), bangs: int(0, 1000) },
      step(hero) {
        if (ranOut(hero, 'fuse')) hero.bangs++
        if (hero.fuse === 0) hero.fuse = seconds
      },
    },
  }
}
