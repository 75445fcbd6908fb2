/** The files of a project that have secrets. Git, Docker and the dev server all leave them out. */
import { type Dirent, readdirSync } from 'node:fs'
import { posix } from 'node:path'
import { CRASH, DEFAULT_JOURNAL_DIR, FILES_BESIDE_JOURNALS, JOURNAL_FILES } from '@tickmesh/server/internal'

const RECORDINGS = '*.tickmesh'
/** As in `.gitignore`: a pattern without a slash applies in every folder. */
const PRIVATE_FILES = ['.env*', '*.key', RECORDINGS, ...JOURNAL_FILES, 'data/*.db*', DEFAULT_JOURNAL_DIR]
/** The dev server looks this many folders deep for journals. */
const MAX_DEPTH = 5

const matcherOf = (patterns: readonly string[]) =>
  new RegExp(`(?:^|/)(?:${patterns.join('|').replaceAll('.', '\\.').replaceAll('*', '[^/]*')})$`)
const OF_JOURNALS = matcherOf(JOURNAL_FILES)
const BESIDE_JOURNALS = matcherOf(FILES_BESIDE_JOURNALS)
/** A package may bring recordings for its page. */
const OF_PACKAGES = matcherOf(['.git', '.npmrc', ...PRIVATE_FILES.filter((pattern) => pattern !== RECORDINGS)])

/** Whether a file's name marks it as secret. Recordings do not count, because a client may play them. */
export function isPrivate(path: string): boolean {
  return OF_PACKAGES.test(path)
}

export const PRIVATE_FOR_GIT = [...PRIVATE_FILES, '!.env.example']

/** `game` is '', or the game's path in a workspace, whose other games have saves too. A recording in `public` is meant for the page. */
export function privateForDocker(game: string): string[] {
  return [
    ...PRIVATE_FILES.map((pattern) => (pattern.includes('/') && game === '' ? pattern : `**/${pattern}`)),
    `!${game}public/**/*.tickmesh`,
  ]
}

/** Returns a test for the entries of one folder in a workspace's package. Paths have forward slashes. */
export function privateInPackage(entries: readonly Dirent[]): (path: string) => boolean {
  const shared = sharedNamesOfJournals(entries)
  return (path) => OF_PACKAGES.test(path) || shared.includes(posix.basename(path))
}

/** Vite matches absolute paths, and not their folders. `root` has forward slashes. */
export function privateForVite(root: string): string[] {
  const folder = escaped(root)
  const named = PRIVATE_FILES.flatMap((pattern) =>
    pattern.includes('/') ? [`${folder}/${pattern}`, `${folder}/${pattern}/**`] : pattern,
  )
  return [...named, ...besideJournals(root, MAX_DEPTH).map(escaped)]
}

function escaped(path: string): string {
  return path.replace(/[()[\]{}*?!+@|]/g, '\\$&')
}

/** The journal folder can be set by a flag of another command, so only its files tell where it is. */
function besideJournals(folder: string, depth: number): string[] {
  const entries = entriesOf(folder)
  const inner = entries.filter(
    (entry) => depth > 0 && entry.isDirectory() && !/^(\.git|node_modules)$/.test(entry.name),
  )
  return [
    ...sharedNamesOfJournals(entries).map((name) => `${folder}/${name}`),
    ...inner.flatMap(({ name }) => besideJournals(`${folder}/${name}`, depth - 1)),
  ]
}

/** Vite cannot serve from a folder that cannot be read, either. */
function entriesOf(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
  } catch {
    return []
  }
}

/** A crash file proves no journal folder, because authors copy those into their projects. */
function sharedNamesOfJournals(entries: readonly Dirent[]): string[] {
  const names = entries.filter((entry) => entry.isFile()).map(({ name }) => name)
  const hasJournals = names.some((name) => OF_JOURNALS.test(name) && !name.endsWith(CRASH))
  return hasJournals ? names.filter((name) => BESIDE_JOURNALS.test(name)) : []
}
