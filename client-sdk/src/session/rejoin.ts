/** Keeps trying to join while the server restarts or is full: for `room.joinAgain`, and for `join` with `retryMs`. */

import { NetError, retryOf } from '@tickmesh/shared'
import type { JoinAgainOptions } from '../api/join-options.ts'
import { waitUntil } from '../platform/abortable-timer.ts'
import type { ClientHost, GuestSecretStore } from '../platform/client-host.ts'
import { backoffMs } from './backoff.ts'
import type { Welcome } from './handshake.ts'
import type { SavedSession } from './saved-session.ts'

/** What changes when a client joins again. All other options stay. */
export interface RejoinChanges extends Pick<JoinAgainOptions, 'signal' | 'ticket'> {
  readonly room: string
  /** Where the room may be now, besides the address that was joined first. */
  readonly urls: readonly string[]
  readonly saved: SavedSession | undefined
  readonly created?: Welcome['created']
  readonly shortRooms: number
  readonly keeper: GuestSecretStore
}

interface RetryOptions extends Pick<JoinAgainOptions, 'signal' | 'onRetry'> {
  readonly retryMs?: number
  readonly create?: boolean
}

const DEFAULT_TIMEOUT_MS = 120_000

/** Calls `join` until it succeeds, fails for good, or the time is over. After `failures`, the first wait is longer. */
export async function retryJoin<Joined>(
  host: ClientHost,
  join: () => Promise<Joined>,
  { signal, timeoutMs = DEFAULT_TIMEOUT_MS, onRetry }: JoinAgainOptions,
  failures = 0,
): Promise<Joined> {
  if (failures > 0) await waitUntil(host, host.now() + backoffMs(failures, host.random()), signal)
  let untilMs = host.now() + timeoutMs
  for (let tries = 1; ; tries++) {
    try {
      return await join()
    } catch (error) {
      if (!mayPass(error)) throw error
      const startMs = host.now() + Math.max(backoffMs(tries, host.random()), error.retryAfterMs ?? 0)
      if (startMs > untilMs) throw error
      onRetry?.(error)
      await waitUntil(host, startMs, signal)
      // The time in which a phone was locked or a laptop slept does not count.
      untilMs += Math.max(0, host.now() - startMs)
    }
  }
}

/** Joins once, or keeps trying for `retryMs`. Without `onRetry`, the console says once why the player must wait. */
export function joinWithRetry<Joined>(
  host: ClientHost,
  { retryMs = 0, onRetry, signal, create }: RetryOptions,
  join: () => Promise<Joined>,
): Promise<Joined> {
  if (!(retryMs > 0)) return join()
  let isTold = false
  const tell = ({ message }: NetError) => {
    if (!isTold) host.warn?.(`${message} The client keeps trying.`)
    isTold = true
  }
  return retryJoin(host, join, {
    timeoutMs: retryMs,
    onRetry(error) {
      if (create === false && error.code === 'ROOM_NOT_FOUND') throw error
      if (onRetry === undefined) tell(error)
      else onRetry(error)
    },
    ...(signal && { signal }),
  })
}

/** A spectator's room is there again when the first player has come back. */
function mayPass(error: unknown): error is NetError {
  return error instanceof NetError && (error.code === 'ROOM_NOT_FOUND' || retryOf(error.code) !== 'never')
}
