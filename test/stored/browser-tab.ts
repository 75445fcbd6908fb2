/** Makes this process look like a browser tab, as far as `resumeAfterReload` needs it. */

/** A session is an entry of `sessionStorage` as JSON, with `PORT` in place of the server's port. */
export function openTab(url: string, session?: string) {
  const port = `:${new URL(url).port}`
  const storage = new Map<string, string>()
  if (session !== undefined) {
    const [key, value]: [string, string] = JSON.parse(session.replaceAll(':PORT', port))
    // A session begins with the time at which it expires.
    storage.set(key, value.replace(/^\d+/, String(Date.now() + 120_000)))
  }
  const events = new EventTarget()
  return {
    storage,
    globals: {
      document: { hidden: false, hasFocus: () => true },
      addEventListener: events.addEventListener.bind(events),
      removeEventListener: events.removeEventListener.bind(events),
      sessionStorage: {
        getItem: (key: string) => storage.get(key) ?? null,
        setItem: (key: string, value: string) => storage.set(key, value),
        removeItem: (key: string) => storage.delete(key),
      },
    },
    /** Leaves the page, and returns the session that it has saved. */
    leave(): string {
      events.dispatchEvent(new Event('pagehide'))
      return JSON.stringify([...storage][0]).replaceAll(port, ':PORT')
    },
  }
}
