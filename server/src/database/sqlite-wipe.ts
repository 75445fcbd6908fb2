/**
 * Removes all bytes of deleted rows from an open SQLite file and its log, in place and in short steps. `secure_delete`
 * is not enough: it misses copies of rows that have moved to another page, and what earlier releases have deleted.
 */
import { closeSync, fdatasyncSync, openSync, readSync } from 'node:fs'
import { SqlitePages } from './sqlite-pages.ts'
import type { SqliteStore } from './sqlite-store.ts'

const STEP_PAGES = 256
const LOG_HEADER_BYTES = 32
const FRAME_HEADER_BYTES = 24

/**
 * `file` is a writable descriptor of `path`. Each step yields by how many bytes it has advanced. Transactions may run
 * between two steps, but no checkpoint.
 */
export function* wipeSteps(store: SqliteStore, path: string, file: number, stepPages = STEP_PAGES): Generator<number> {
  store.query('PRAGMA wal_autocheckpoint = 0')
  try {
    for (let next = 1, changed: number[] = []; ;) {
      if (store.query('PRAGMA wal_checkpoint(TRUNCATE)')[0]?.busy !== 0) throw new Error('its log is in use')
      // SQLite would write the old bytes back from its cache.
      store.query('PRAGMA shrink_memory')
      const pages = new SqlitePages(file)
      const first = next
      const free = pages.freeAmong(new Set([...changed, ...Array.from({ length: stepPages }, (_, at) => first + at)]))
      for (const page of changed) pages.wipe(page, free)
      const maxReads = pages.reads + stepPages
      while (next < first + stepPages && pages.reads < maxReads) pages.wipe(next++, free)
      if (pages.writes > 0) fdatasyncSync(file)
      if (next > pages.count) return
      yield (next - first) * pages.pageBytes
      // When SQLite rebalances a tree, it renumbers pages. That can move old bytes into the part that is done.
      changed = pagesInLog(`${path}-wal`, pages.pageBytes)
    }
  } finally {
    store.query('PRAGMA wal_autocheckpoint = 1000')
  }
}

function pagesInLog(path: string, pageBytes: number): number[] {
  const [log, number, pages] = [openSync(path, 'r'), Buffer.alloc(4), new Set<number>()]
  try {
    for (let at = LOG_HEADER_BYTES; readSync(log, number, 0, 4, at) === 4; at += FRAME_HEADER_BYTES + pageBytes)
      pages.add(number.readUInt32BE())
    return [...pages]
  } finally {
    closeSync(log)
  }
}
