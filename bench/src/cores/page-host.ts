import type { ClientHost } from '@tickmesh/client'

interface PageLife {
  isGone(): boolean
  /** Gets the functions to call when the page is left. */
  readonly onHide: Set<() => void>
}

/** What a browser gives the client in one load of a page. `storage` belongs to the tab, and so outlives the page. */
export function pageHost(storage: Map<string, string>, { isGone, onHide }: PageLife): ClientHost {
  return {
    now: () => performance.now(),
    at: (timeMs, run) => {
      const timer = setTimeout(() => isGone() || run(), Math.max(0, timeMs - performance.now())).unref()
      return () => clearTimeout(timer)
    },
    requestFrame: undefined,
    isAway: () => false,
    random: Math.random,
    page: {
      onHide: (run) => {
        onHide.add(run)
        return () => void onHide.delete(run)
      },
      onReturn: () => () => {},
      read: (key) => storage.get(key),
      write: (key, value) => {
        if (isGone()) return
        if (value === undefined) storage.delete(key)
        else storage.set(key, value)
      },
      wallMs: Date.now,
    },
  }
}
