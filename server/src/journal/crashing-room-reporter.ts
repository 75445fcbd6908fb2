/** Tells the crash guards of this process which match or effect makes it exit or hang. A kill from outside blames none. */
import { executingRoomTracker } from '../platform/executing-room-tracker.ts'
import { endProcessIfHung } from '../platform/watchdog.ts'
import type { CrashReporter, ProcessState } from './crash-loop-guard.ts'

/** A room that fails more rarely than this is not found, but it causes no crash loop either. */
const TRACE_MS = 600_000

const guards = new Set<(room: string | undefined, state: ProcessState) => void>()
let stopWatchdog = () => {}
let tracing: NodeJS.Timeout | undefined
/** The room that ran at the watchdog's previous look. */
let blocking: string | undefined

function blame(room: string | undefined, state: ProcessState): void {
  for (const guard of guards) guard(room, state)
}

/** After an uncaught error or an unhandled rejection, Node emits `exit` in the async context of the failed code. */
const onExit = (): void => blame(executingRoomTracker.id, 'exiting')

/** A room is blamed long before the process ends, because other shards take its rooms as soon as its lease expires. */
function blocked(): void {
  const room = executingRoomTracker.id
  blame(room === blocking ? room : undefined, 'blocked')
  blocking = room
}

function alive(): void {
  blocking = undefined
  blame(undefined, 'running')
}

export const crashReporter: CrashReporter = {
  running: (room) => executingRoomTracker.running(room),
  trace() {
    executingRoomTracker.trace(true)
    clearTimeout(tracing)
    tracing = setTimeout(() => executingRoomTracker.trace(false), TRACE_MS).unref()
  },
  watch(guard) {
    if (guards.size === 0) {
      stopWatchdog = endProcessIfHung({ blocked, alive })
      process.on('exit', onExit)
    }
    guards.add(guard)
    return () => {
      if (!guards.delete(guard) || guards.size > 0) return
      stopWatchdog()
      process.off('exit', onExit)
      executingRoomTracker.trace(false)
    }
  },
}
