/** Finds the callbacks of `room.after` and `room.every` that nothing starts again in a resumed match. */
import { cutText } from '@tickmesh/shared/internal'
import type { Problem } from './problem.ts'
import type { RunningRoom } from './throwaway-match.ts'

interface SeenTimer {
  /** The name in `rules.timers`, or the code of a callback. */
  readonly name: string
  readonly everyTicks: number
  /** False for named timers, and for `room.after(0, …)`, which is over before a server has stopped. */
  readonly canBeLost: boolean
}

/** Vite rewrites the use of an import to this. */
const IMPORTED = /\(0,\s*__vite_ssr_import_\d+__\.([\w$]+)\)|__vite_ssr_import_\d+__\./g

/** The different timers that a room has had. */
export class TimerLog {
  readonly seen = new Map<string, SeenTimer>()

  readonly look = ({ parts, match }: RunningRoom): void => {
    for (const { id, name, everyTicks, dueTick } of parts.timers.upcoming(Infinity).next) {
      const canBeLost = id === 0 && (everyTicks > 0 || dueTick > match.tick + 1)
      if (canBeLost || !this.seen.has(name)) this.seen.set(name, { name, everyTicks, canBeLost })
    }
  }
}

/** `timers` are all of the original match, and `pending` those that were waiting when it was copied. */
export function findLostCallbacks(
  { timers, pending }: { readonly timers: TimerLog; readonly pending: TimerLog },
  resumed: TimerLog,
  hasOnRestore: boolean,
): Problem[] {
  // Without `onRestore`, a restart at another moment would lose the other callbacks.
  const lost = [...timers.seen.values()].filter(
    ({ name, canBeLost }) => canBeLost && !resumed.seen.has(name) && (pending.seen.has(name) || !hasOnRestore),
  )
  // The rules may restart a timer with other code. So each new timer replaces a lost one, if possible of its period.
  const added = [...resumed.seen.values()].filter(({ name }) => !timers.seen.has(name))
  for (const { everyTicks } of added) {
    const at = lost.findIndex((timer) => timer.everyTicks === everyTicks)
    lost.splice(Math.max(0, at), 1)
  }
  return lost.map(({ name, everyTicks }) => {
    const [call, cure] = everyTicks > 0 ? ['room.every', 'room.scheduleEvery'] : ['room.after', 'room.schedule']
    const isCertain = everyTicks > 0 && pending.seen.has(name) && !hasOnRestore && added.length === 0
    const code = cutText(name.replace(IMPORTED, '$1').replace(/\s+/g, ' '), 100)
    return {
      level: isCertain ? 'error' : 'warning',
      code: 'CALLBACK_LOST',
      where: call,
      message: `A restart or deploy loses this callback, and the resumed match did not start it again: ${code}`,
      remedy: `Use ${cure} with a function in rules.timers, or start the callback again in rules.onRestore.`,
    }
  })
}
