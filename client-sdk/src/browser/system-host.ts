/** The real clock, timers, display and page, in browsers and in Node. All other client code gets them passed in. */

import type { ClientHost, ClientPage } from '../platform/client-host.ts'
import { guestSecretStorage } from './guest-secret-storage.ts'

/** Without a display (Node), `requestFrame` is undefined and the room draws after each tick instead. */
export function realHost(): ClientHost {
  const page = typeof document === 'undefined' ? undefined : document
  const display = typeof requestAnimationFrame === 'undefined' ? undefined : requestAnimationFrame
  page?.defaultView?.addEventListener('pointerdown', takeFocus, true)
  return {
    now: () => performance.now(),
    at(timeMs, run) {
      // Timers drop the fraction of a delay. A timer that fires too early costs a second wake-up.
      const timer = setTimeout(run, Math.max(0, Math.ceil(timeMs - performance.now())))
      return () => clearTimeout(timer)
    },
    requestFrame:
      display === undefined
        ? undefined
        : (run) => {
            const frame = display(run)
            return () => cancelAnimationFrame(frame)
          },
    isAway: () => page !== undefined && (page.hidden || !page.hasFocus()),
    random: Math.random,
    warn: (problem) => console.warn(`Tickmesh: ${problem}`),
    page: page === undefined ? undefined : realPage(),
  }
}

/** Without the focus, a page gets no keys and sends no input. An iframe does not get the focus by a touch whose default the game prevents. */
export function takeFocus(): void {
  if (!document.hasFocus()) window.focus()
}

function realPage(): ClientPage {
  const on = <Type extends 'pagehide' | 'pageshow' | 'online'>(
    type: Type,
    // Tests of pages often call listeners without an event.
    run: (event?: WindowEventMap[Type]) => void,
  ) => {
    addEventListener(type, run)
    return () => removeEventListener(type, run)
  }
  return {
    onHide: (run) => on('pagehide', (event) => run(event?.persisted === true)),
    onReturn: (run) => on('pageshow', (event) => event?.persisted === true && run()),
    onOnline: (run) => on('online', () => run()),
    onInput(run) {
      const types = ['keydown', 'pointerdown', 'focus']
      // The game may stop these events from bubbling.
      for (const type of types) addEventListener(type, run, true)
      return () => {
        for (const type of types) removeEventListener(type, run, true)
      }
    },
    read: (key) => allowed(() => sessionStorage.getItem(key)) ?? undefined,
    write: (key, value) =>
      void allowed(() => (value === undefined ? sessionStorage.removeItem(key) : sessionStorage.setItem(key, value))),
    guest: guestSecretStorage,
    wallMs: Date.now,
  }
}

/** Returns undefined if `use` throws: embedded pages and private windows may forbid storage. */
function allowed<Result>(use: () => Result): Result | undefined {
  try {
    return use()
  } catch {
    return undefined
  }
}
