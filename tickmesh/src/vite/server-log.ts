import type { Log, LogLine } from '@tickmesh/server'
import type { Logger } from 'vite'
import { ownPlaces } from './explain-error.ts'

/** These lines are advice for machines with many rooms. While you write a game, the browser keeps the machine busy. */
const MACHINE_IS_BUSY = new Set(['overload', 'timeline-shifted'])

/** Each edit starts a new server. These lines are printed again only if they have changed. */
const OF_THE_START = new Set(['database', 'database-url-unused', 'production-client', 'webrtc-failed'])

/** True for problems that concern the author of a game. */
export function isProblem({ level, event }: Pick<LogLine, 'level' | 'event'>): boolean {
  return level !== 'info' && !MACHINE_IS_BUSY.has(event)
}

/** Prints problems of the game's server among Vite's lines, each with the places in the author's own code. */
export function serverLog(logger: Pick<Logger, 'info' | 'warn' | 'error'>, root: string): Log {
  const printed = new Map<string, string>()
  return ({ level, event, message, stack, room }) => {
    if (printed.get(event) === message) return
    if (OF_THE_START.has(event)) printed.set(event, message)
    if (event === 'database') logger.info(message, { timestamp: true })
    if (level === 'info' || !isProblem({ level, event })) return
    const places = ownPlaces(stack, root).map((place) => `\n    at ${place}`)
    // The matches of other rooms may continue.
    const where = event === 'match-not-resumed' && room !== undefined ? `Room ${JSON.stringify(room)}: ` : ''
    logger[level](`${where}${message}${places.join('')}`, { timestamp: true })
  }
}
