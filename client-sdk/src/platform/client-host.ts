/**
 * What a client needs from its environment: clock, timers, display frames and the page. Browsers and Node use
 * system-host.ts; tests and benches run clients on virtual time.
 */
import type { Cancel, Scheduler } from '@tickmesh/shared/internal'

/** Keeps the secret by which one server knows a guest. It is empty if the server should draw a secret. */
export interface GuestSecretStore {
  secret: string
}

/** @internal A page that can be left, reloaded, and restored from the browser's cache. */
export interface ClientPage {
  /** Calls `run` when the page is left. `mayReturn` is true if the browser may keep the page, and show it again. */
  onHide(run: (mayReturn?: boolean) => void): Cancel
  /** Calls `run` when the browser restores the page from its cache. */
  onReturn(run: () => void): Cancel
  /** Calls `run` when the machine has a network again, perhaps another one. */
  onOnline?(run: () => void): Cancel
  /** Calls `run` at each key, click or touch, and when the page gets the focus. */
  onInput?(run: () => void): Cancel
  /** Reads from the tab's storage, which survives a reload. Undefined if the key is missing or storage is forbidden. */
  read(key: string): string | undefined
  /** Writes to the tab's storage; undefined removes the key. Never throws. */
  write(key: string, value: string | undefined): void
  /** The browser's guest for the server that has these URLs. `suffix` tells the players of one tab apart. */
  guest?(urls: readonly string[], suffix?: string): GuestSecretStore
  /** Wall-clock time in ms. Unlike `now`, it continues after a reload. */
  wallMs(): number
}

/** @internal */
export interface ClientHost extends Scheduler {
  /**
   * Calls `run` at the next display frame, and returns a function that cancels the call. Undefined without a display.
   */
  readonly requestFrame: ((run: () => void) => () => void) | undefined
  /** True while the page is hidden or not focused. The player's efforts are neutral then. */
  isAway(): boolean
  /** A random number from 0 to below 1, for waits between attempts to connect. The game never depends on it. */
  random(): number
  /** Warns the developer, in the console, about a mistake in the client code. */
  warn?(problem: string): void
  /** Undefined where there is no page, as in Node. */
  readonly page?: ClientPage | undefined
}
