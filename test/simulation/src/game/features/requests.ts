/** Players send numbered requests, whose handler waits before it changes the world and answers. */
import { NetError } from '@tickmesh/shared'
import { sleep } from '../../pass-time.ts'
import type { MakeFeature } from '../feature.ts'
import { isSmooth } from '../feature-context.ts'

const ASK_MS = { usual: 600, calm: 9_000 }
const HANDLER_MS = 100

export const requests: MakeFeature = (stage) => {
  const counts = { asked: 0, answered: 0 }
  /** A room that ends still runs the handlers that are done waiting, but no snapshot follows them. */
  const closedOn = new Set<string>()
  return {
    rules: ({ options: { timer } }) => ({
      onLeave: (_room, { id }, { code }) => void (code === 'ROOM_CLOSED' && closedOn.add(id)),
      messages: {
        async ask(room, player, { number }) {
          await sleep(timer, HANDLER_MS)
          return () => {
            const hero = player.hasLeft ? undefined : room.world.hero.ownedBy(player.seat)
            if (hero?.alive !== true) return { number: 0 }
            if (hero.asked === number) stage.accuse('request ran twice', `${room.id} ${player.id}: ${number}`)
            hero.asked = number
            return { number }
          }
        },
      },
    }),
    play(page) {
      const { room } = page
      if (page.isSpectator) return
      page.every(ASK_MS[stage.has('rest') ? 'calm' : 'usual'], () => {
        const number = ++counts.asked
        room.request('ask', { number }).then(
          (answer) => {
            counts.answered++
            if (answer.number === 0 || !room.open || closedOn.has(page.id)) return
            const asked = room.debug.server.hero.ownedBy(room.seat)?.asked ?? number
            // After a set-back, the client's newest snapshot may be one of the lost ticks.
            if (answer.number !== number || (asked < number && !page.counts.wasSetBack))
              page.accuse('wrong answer', `${answer.number} to request ${number}, with the effect of ${asked}`)
          },
          (error: unknown) => {
            if (!(error instanceof NetError)) throw error
            if (room.open && (error.code === 'MOVED' || error.code === 'TIMED_OUT') && isSmooth(stage, page))
              page.accuse('planned move lost a request', `${number}: ${error.code}`)
          },
        )
      })
    },
    counts: () => counts,
  }
}
