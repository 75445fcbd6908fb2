/** The browser tab of a simulated player. Its storage survives a reload, so the next page can resume into the seat. */
import type { ClientHost } from '@tickmesh/client'

export function openTab(wallMs: () => number): NonNullable<ClientHost['page']> {
  const storage = new Map<string, string | undefined>()
  // Simulated pages are reloaded only when their room has closed, so no room waits for these events.
  const never = () => () => {}
  return {
    onHide: never,
    onReturn: never,
    read: (key) => storage.get(key),
    write: (key, value) => void storage.set(key, value),
    wallMs,
  }
}
