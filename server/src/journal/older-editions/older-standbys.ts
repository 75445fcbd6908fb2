import type { JournalStore } from '../journal-store.ts'
import type { StreamedRoom } from '../standby-stream.ts'

/**
 * A standby up to 0.6.0 refuses some ended matches, and the cluster then declares this shard's journal stale. So once such
 * an end is committed, its journal becomes an `.ended` file, which older releases ignore and later ones always finish.
 */
export async function keepEndFromOlderStandbys(
  store: JournalStore | undefined,
  id: string,
  { ending, closePolicy }: StreamedRoom,
): Promise<void> {
  if (store?.sync === undefined || closePolicy?.barsOlderReleases !== true) return
  await ending?.whenCommitted
  if (ending?.state === 'finishing') store.ended(id, ending.whenFinished)
}
