/** Owns the SQLite file of a supervisor's shards, so that it stays open when one of them dies. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { DatabaseCalls } from './ipc-messages.ts'

interface Opened {
  readonly file: string
  close(): Promise<void>
}

export class SharedDatabase {
  /** By the option `database`. A relative path keeps its file, also if a new build lies in another folder. */
  readonly #files = new Map<string, Promise<Opened>>()

  readonly calls: DatabaseCalls = {
    folder: () => process.cwd(),
    shareDatabase: async ({ where, hasJournals }) => {
      const opening = this.#files.getOrInsertComputed(where, () => open(where, hasJournals))
      opening.catch(() => this.#files.delete(where))
      return (await opening).file
    },
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.#files.values()].map(async (opening) => (await opening).close()))
  }
}

async function open(where: string, hasJournals: boolean): Promise<Opened> {
  const { openStore, placeOf } = await import('@tickmesh/server/database')
  const file = where === 'memory' ? temporaryFile() : placeOf(where)
  // Matches that come back from journals continue their runs.
  const store = await openStore(file, { endsRuns: !hasJournals })
  return { file, close: () => store.close() }
}

function temporaryFile(): string {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  return join(folder, 'tickmesh.db')
}
