/** Saving for a server in a page. The data lasts until the page is closed or reloaded. */
import type { HostOptions, Log } from '@tickmesh/server/host'
import { accountFromAuth, MemoryStore, Saves } from '@tickmesh/server/memory-saves'

/** All servers of the page share it, so a player who joins again finds its character. */
const store = new MemoryStore(Date.now)

export function pageSaves(parts: Required<Pick<HostOptions, 'timer' | 'entropy'>> & { readonly log: Log }) {
  return { saves: new Saves({ ...parts, store }), authenticate: accountFromAuth }
}
