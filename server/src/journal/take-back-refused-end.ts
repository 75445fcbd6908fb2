/** Takes back the ended matches that a release up to 0.6.0 has set aside, because it would have repeated their `onDispose`. */

import { join } from 'node:path'
import { CLOSING } from '../room/lifecycle/closing-state.ts'
import { ASIDE, ENDED_LEVEL, ENDING, FINISHED, LEVEL } from './file-names.ts'
import type { Disk } from './file-system.ts'
import { moveJournal } from './move-journal.ts'
import { endedName } from './owner-epoch.ts'
import { readRestartFile } from './restart-file.ts'
import { replicaStatesOf } from './resume-journal.ts'

/** Returns the file's new name, if it is such a match. */
export function takeBackRefusedEnd(disk: Disk, dir: string, id: string): string | undefined {
  const [path, levelPath] = [join(dir, id + ENDING + ASIDE), join(dir, id + LEVEL + ASIDE)]
  const read = (from: string) => (disk.existsSync(from) ? new Uint8Array(disk.readFileSync(from)) : undefined)
  const [bytes, level] = [read(path), read(levelPath)]
  const file = bytes && readRestartFile(bytes, level)
  if (file === undefined || replicaStatesOf(file.journal).rowsOf(CLOSING)[0]?.barsOlderReleases !== true)
    return undefined
  const name = endedName(id, file.epoch)
  if (new TextDecoder().decode(read(join(dir, id + FINISHED))) === name) return undefined
  const to = join(dir, name)
  const copyLevel = () => level && disk.writeFileSync(to + ENDED_LEVEL, level, { mode: 0o600 })
  moveJournal(disk, [path, to], [levelPath, to + ENDED_LEVEL], copyLevel)
  disk.rmSync(levelPath, { force: true, recursive: true })
  return name
}
