/** Measures a folder of recordings, and deletes those that the operator's retention no longer covers. */
import { lstat, opendir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { RetentionOptions } from '../store/retention-options.ts'

/** Only files with a name that a server has given count. So renaming a recording keeps it. */
const OWN_NAME = /^[\w-]*-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d-\d{3}Z(-\d+)?\.tickmesh$/
/** Shards share the folder, so each touches its open files this often. */
export const TOUCH_EVERY_MS = 60_000
const IN_USE_MS = 3 * TOUCH_EVERY_MS

export interface PrunedRecordings {
  /** What the folder had before. */
  readonly found: { readonly files: number; readonly bytes: number }
  /** What was deleted, or would be without `dryRun`. */
  readonly due: { readonly files: number; readonly bytes: number }
}

export async function pruneRecordings(
  dir: string,
  retention: RetentionOptions,
  nowMs: number,
  signal: AbortSignal,
): Promise<PrunedRecordings> {
  const { recordingDays = Number.POSITIVE_INFINITY, recordingMegabytes = Number.POSITIVE_INFINITY, dryRun } = retention
  const files: { name: string; bytes: number; ageMs: number }[] = []
  for await (const { name } of await opendir(dir)) {
    signal.throwIfAborted()
    // Another shard may have deleted the file just now.
    const stats = OWN_NAME.test(name) ? await lstat(join(dir, name)).catch(() => undefined) : undefined
    if (stats?.isFile()) files.push({ name, bytes: stats.size, ageMs: nowMs - stats.mtimeMs })
  }
  const found = { files: files.length, bytes: files.reduce((sum, { bytes }) => sum + bytes, 0) }
  const due = { files: 0, bytes: 0 }
  const isDue = (ageMs: number) =>
    ageMs > IN_USE_MS && (ageMs > recordingDays * 86_400_000 || found.bytes - due.bytes > recordingMegabytes * 1e6)
  for (const { name, bytes, ageMs } of files.filter(({ ageMs }) => isDue(ageMs)).sort((a, b) => b.ageMs - a.ageMs)) {
    if (!isDue(ageMs) || signal.aborted) break
    if (!dryRun) await rm(join(dir, name), { force: true })
    due.files++
    due.bytes += bytes
  }
  return { found, due }
}
