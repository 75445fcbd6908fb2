/** How long this process may block its event loop before the watchdog or a supervisor kills it. */
import { NetError } from '@tickmesh/shared'
import { otherRuntime } from './detect-js-runtime.ts'

export const DEFAULT_HANG_MS = 17_000
/** The watchdog needs over a second to blame a room, and a supervisor kills a second early. */
const MIN_HANG_MS = 3_000
export const MAX_HANG_MS = 86_400_000
/** No player waits for an empty server, so it may finish a job such as a backup. */
const EMPTY_HANG_MS = 300_000

interface LimitedServer {
  readonly hangMs: number
  isEmpty(): boolean
}

const servers = new Set<LimitedServer>()
const listeners = new Set<(limitMs: number) => void>()
let announcedMs: number | undefined

export function checkHangMs(hangMs = DEFAULT_HANG_MS): void {
  if (hangMs === 0 || (hangMs >= MIN_HANG_MS && hangMs <= MAX_HANG_MS)) return
  const remedy = `Use ${MIN_HANG_MS} to ${MAX_HANG_MS} ms, or 0 to never kill the process.`
  throw new NetError('BAD_ARGUMENT', `ops.hangMs (--hang-ms) is ${hangMs}.`, remedy)
}

/** The current limit, or 0 if there is none. If the process has several servers, the most patient setting applies. */
export function hangLimitMs(): number {
  const settings = Array.from(servers, ({ hangMs }) => hangMs)
  if (settings.includes(0) || isDebuggable()) return 0
  const isEmpty = [...servers].every((server) => server.isEmpty())
  return Math.max(...settings, isEmpty ? EMPTY_HANG_MS : 0)
}

/** Tells the listeners if the limit has changed. They must know it in advance, because a blocked process cannot answer. */
export function announceHangLimit(): void {
  const limitMs = hangLimitMs()
  if (limitMs === announcedMs) return
  announcedMs = limitMs
  for (const listener of listeners) listener(limitMs)
}

/** Also calls the listener at once. Returns a function that removes it. */
export function onHangLimit(listener: (limitMs: number) => void): () => void {
  listeners.add(listener)
  announcedMs = undefined
  announceHangLimit()
  return () => void listeners.delete(listener)
}

/** Returns a function that removes the server. */
export function addHangLimit(server: LimitedServer): () => void {
  servers.add(server)
  announceHangLimit()
  return () => void servers.delete(server)
}

export function isDebuggable(): boolean {
  // Other runtimes can be debugged only from their start.
  if (otherRuntime() !== undefined) return process.execArgv.some((flag) => flag.startsWith('--inspect'))
  return process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined
}
