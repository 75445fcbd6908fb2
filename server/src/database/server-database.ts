/** All that a server has only with a database. `serve` loads this file when it needs one. */
import { Saves, type SavesOptions } from '../room/saves/saves.ts'
import { MemoryStore } from '../store/memory-store.ts'

export interface ServerDatabase {
  readonly saves: Saves
  /** Call this after the last saves. */
  close(): Promise<void>
}

export async function openDatabase(_options: object, parts: Omit<SavesOptions, 'store'>): Promise<ServerDatabase> {
  const saves = new Saves({ ...parts, store: new MemoryStore(Date.now) })
  return { saves, close: () => saves.close(0) }
}
