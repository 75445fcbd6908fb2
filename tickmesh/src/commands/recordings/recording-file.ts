/** Finds and reads the recording that a command names. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '@tickmesh/shared/internal'
import { ProjectError } from '../../project/project-error.ts'

export interface RecordingFile {
  readonly file: string
  readonly bytes: Uint8Array
}

/** `path` is a file, or a folder, which stands for its newest recording. */
export function readRecording(path: string): RecordingFile {
  try {
    const file = statSync(path).isDirectory() ? newestIn(path) : path
    return { file, bytes: readFileSync(file) }
  } catch (error) {
    if (error instanceof ProjectError) throw error
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'ENOTDIR') throw new ProjectError(`There is no file ${path}. Check the path.`)
    const remedy = code === 'EACCES' ? 'Only the user of the server that recorded it may read it.' : 'Check the file.'
    throw new ProjectError(`${path} cannot be read (${messageOf(error)}). ${remedy}`)
  }
}

function newestIn(folder: string): string {
  const [newest] = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith('.tickmesh'))
    .map(({ name }) => ({ file: join(folder, name), changedMs: statSync(join(folder, name)).mtimeMs }))
    .sort((a, b) => b.changedMs - a.changedMs)
  if (newest !== undefined) return newest.file
  throw new ProjectError(
    `The folder ${folder} has no recording. Play a match under: npx tickmesh dev --record ${folder}`,
  )
}
