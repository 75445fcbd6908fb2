/** Players watch each other, live and as a kill cam. Their own presses still count, no secret leaks, and each watch ends. */
import type { ClientSession } from '../../play/client-session.ts'
import type { MakeFeature } from '../feature.ts'
import { WATCH_MS } from '../schema.ts'

export const watch: MakeFeature = (stage) => {
  const watching = new Set<ClientSession>()
  return {
    rules: () => ({
      commands: {
        pressed({ players }, { by, number }) {
          if (number % 7 !== 1) return
          const other = [...players.values()].find(({ seat }) => seat !== by)
          players.get(by)?.watch(other, { msAgo: (number % 2) * WATCH_MS, forMs: WATCH_MS })
        },
      },
    }),
    play(page) {
      page.room.onFrame((_view, frame) => {
        if (!frame.watching) return void watching.delete(page)
        watching.add(page)
        if (frame.own === page.room.seat) page.accuse('watch shows the watcher', `in tick ${frame.tick}`)
      })
    },
    whatIsWrong: () => stage.pages().flatMap((page) => (watching.has(page) ? `${page.name} still watches` : [])),
  }
}
