/** Opens a connection when a component appears, and closes it when the component goes. */
import { type CloseReason, NetError, retryOf } from '@tickmesh/shared'
import { useCallback, useEffect, useRef, useState } from 'react'

interface Closable {
  onClose(listener: (reason: CloseReason) => void): unknown
}

export type Connection<Opened> =
  | { readonly state: 'joining'; readonly opened: undefined; readonly error: undefined }
  /** While `returning`, `opened` has ended, and another connection is being opened in its place. */
  | { readonly state: 'open' | 'returning'; readonly opened: Opened; readonly error: undefined }
  /** `isRetrying`: the reason may pass, so the next attempt follows by itself. */
  | {
      readonly state: 'closed'
      readonly opened: undefined
      readonly error: NetError | undefined
      readonly isRetrying?: boolean
    }

export interface ConnectionActions<Opened> {
  /** May try several times. It then calls `onRetry` after each failure but the last. */
  open(signal: AbortSignal, onRetry: (error: NetError) => void): Promise<Opened>
  close(opened: Opened): void
  /** Opens another connection in the place of a connection that has ended, if `retryOf` says that this can help. */
  readonly reopen?: (ended: Opened, signal: AbortSignal) => Promise<Opened>
}

/**
 * If this many connections in a row each ended within `SHORT_MS`, the page asks the player before it opens the next
 * one. Perhaps this player makes the game's code fail.
 */
const MAX_SHORT_ONES = 3
const SHORT_MS = 10_000

const JOINING = { state: 'joining', opened: undefined, error: undefined } as const

/** Opens another connection when `key` changes, and when `again` is called. */
export function useConnection<Opened extends Closable>(
  key: string,
  actions: ConnectionActions<Opened>,
): readonly [now: Connection<Opened>, again: () => void] {
  const [attempt, setAttempt] = useState(0)
  const again = useCallback(() => setAttempt((before) => before + 1), [])
  const id = `${attempt} ${key}`
  const [reported, setReported] = useState<{ readonly id: string; readonly now: Connection<Opened> }>()
  const opening = useRef<ConnectionAttempt<Opened>>(undefined)
  const latest = useRef(actions)
  useEffect(() => {
    latest.current = actions
  })
  useEffect(() => {
    // React's `Activity` hides a component, which ends its effects, and shows it again with its old state.
    if (opening.current?.id !== id || opening.current.isOver) {
      // The earlier connection is closed. It must not count again if `key` changes back.
      setReported(undefined)
      opening.current = new ConnectionAttempt(id, latest.current, (now) => setReported({ id, now }))
    }
    const mine = opening.current
    mine.keep()
    return () => mine.release()
  }, [id])
  // What the connection before this one reported does not count any more.
  return [reported?.id === id ? reported.now : JOINING, again]
}

/**
 * React's StrictMode, and each edit of a component under a dev server, run an effect's end and its start at once, one
 * after the other. So opening and closing wait until that is over: the player joins once, and keeps the seat.
 */
class ConnectionAttempt<Opened extends Closable> {
  readonly id: string
  readonly #actions: ConnectionActions<Opened>
  readonly #report: (now: Connection<Opened>) => void
  readonly #ending = new AbortController()
  /** How many connections in a row ended soon after they had been opened. */
  #shortOnes = 0
  #isKept = false
  #isStarted = false

  constructor(id: string, actions: ConnectionActions<Opened>, report: (now: Connection<Opened>) => void) {
    this.id = id
    this.#actions = actions
    this.#report = report
  }

  get isOver(): boolean {
    return this.#ending.signal.aborted
  }

  keep(): void {
    this.#isKept = true
    queueMicrotask(() => {
      if (!this.#isKept || this.#isStarted) return
      this.#isStarted = true
      void this.#follow(() => this.#actions.open(this.#ending.signal, (error) => this.#closed(error, true)))
    })
  }

  release(): void {
    this.#isKept = false
    queueMicrotask(() => {
      if (!this.#isKept) this.#ending.abort()
    })
  }

  async #follow(open: () => Promise<Opened>): Promise<void> {
    const { signal } = this.#ending
    try {
      const opened = await open()
      const close = () => this.#actions.close(opened)
      if (signal.aborted) return close()
      signal.addEventListener('abort', close)
      const openedMs = performance.now()
      this.#report({ state: 'open', opened, error: undefined })
      opened.onClose((reason) => {
        signal.removeEventListener('abort', close)
        this.#shortOnes = performance.now() - openedMs < SHORT_MS ? this.#shortOnes + 1 : 0
        if (!signal.aborted) this.#ended(opened, reason)
      })
    } catch (error) {
      this.#closed(error instanceof NetError ? error : wrapped(error))
    }
  }

  #ended(opened: Opened, reason: CloseReason): void {
    const { code } = reason
    const { reopen } = this.#actions
    if (code === 'TRAVEL') this.#shortOnes = 0
    if (reopen === undefined || (code !== 'TRAVEL' && retryOf(code) === 'never') || this.#shortOnes >= MAX_SHORT_ONES)
      return this.#closed(code === 'LEFT' ? undefined : NetError.of(reason))
    this.#report({ state: 'returning', opened, error: undefined })
    void this.#follow(() => reopen(opened, this.#ending.signal))
  }

  #closed(error: NetError | undefined, isRetrying = false): void {
    if (!this.isOver) this.#report({ state: 'closed', opened: undefined, error, isRetrying })
  }
}

/** For errors of the page's own code, such as a function that gets a login token. */
function wrapped(cause: unknown): NetError {
  return Object.assign(new NetError('INTERNAL', String(cause), ''), { cause })
}
