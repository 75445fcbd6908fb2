/**
 * Writes the ignore file of a game's image. In a workspace it is `Dockerfile.dockerignore`, which Docker reads in place of
 * the author's `.dockerignore`. So it has a copy of the author's lines. Elsewhere it is that file, and keeps those lines.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, posix, sep } from 'node:path'
import dockerPatterns from '@balena/dockerignore'
import { utf8Text } from '@tickmesh/server/internal'
import { privateForDocker } from '../../project/private-files.ts'
import { ProjectError } from '../../project/project-error.ts'
import { pathInContext } from './dockerfile.ts'
import type { Project } from './read-project.ts'
import { pathFrom } from './workspace.ts'

const OWN = '.dockerignore'
const IN_WORKSPACE = 'Dockerfile.dockerignore'
const COPY_BEGINS = '# Copied from your .dockerignore files. After you edit those, run "tickmesh deploy" again.'
const COPY_ENDS = '# End of the copy.'

export function dockerignore(project: Project): Record<string, string> {
  const { folder, workspace = folder, ownClient } = project
  const game = pathInContext(project)
  // An own client's folder may have files that no build writes.
  const output = ownClient?.serverDir ?? 'dist'
  const ours = ['.git', '.yarn/cache', '**/node_modules', game + output, ...privateForDocker(game)]
  if (game === '') return { [OWN]: textOf(extendOwn(folder, ours)) }
  const own = ownLines(workspace, game)
  if (own.length === 0) return { [IN_WORKSPACE]: textOf(ours) }
  const copy = [COPY_BEGINS, ...own, COPY_ENDS]
  // The last matching line wins. An exception of the author's must not bring a secret back, nor ours an ignored recording.
  const merged = own.some(isException)
    ? [...copy, ...ours, ...ignoredRecordings(workspace, game, own)]
    : [...ours, ...copy]
  // The image's build needs these three for `checkIgnoreCopy`.
  return { [IN_WORKSPACE]: textOf([...merged, `!${OWN}`, `!${game}${OWN}`, `!${game}${IN_WORKSPACE}`]) }
}

/** Puts `ours` after the author's lines, so that no exception brings a secret back. A second run changes nothing. */
function extendOwn(folder: string, ours: readonly string[]): string[] {
  const isKept = (line: string) => line !== '' && !ours.includes(line)
  const recordings = ignoredRecordings(folder, '', ownLines(folder, '').filter(isKept))
  const kept = readLines(join(folder, OWN)).filter((line) => isKept(line) && !recordings.includes(line))
  return [...kept, ...ours, ...recordings]
}

/** An own client's folder may have files that no build writes. Only the author knows, so the line that ignores it stays. */
export function ignoredClientWarning(project: Project): string | undefined {
  const { folder, workspace = folder, ownClient: { clientDir } = {} } = project
  if (clientDir === undefined) return undefined
  const game = pathInContext(project)
  const own = ownLines(workspace, game)
  const path = game + clientDir
  const line = own.findLast((line) => matches(line, path) || line.startsWith(`!${path}/`))
  if (line === undefined || isException(line)) return undefined
  return `Your ${OWN} leaves out ${clientDir}, so the image has only what your script "build" writes there. If that folder has other files, such as an index.html that you wrote, add the line "!${clientDir}" to the end of the game's ${OWN}, and run this command again with --force.`
}

/** Throws if the author's lines have changed since they were copied. Returns a warning if there is no copy to compare. */
export function checkIgnoreCopy(workspace: string, folder: string): string | undefined {
  if (workspace === folder || !existsSync(join(folder, IN_WORKSPACE))) return undefined
  const written = readLines(join(folder, IN_WORKSPACE))
  const own = ownLines(workspace, `${pathFrom(workspace, folder)}/`)
  const hasCopy = written.includes(COPY_BEGINS)
  const copied = hasCopy ? written.slice(written.indexOf(COPY_BEGINS) + 1, written.indexOf(COPY_ENDS)) : []
  if (textOf(copied) === textOf(own)) return undefined
  const problem = `Docker reads ${IN_WORKSPACE} in place of your ${OWN}, and it does not have your current lines. Run "tickmesh deploy" again, with --force.`
  if (hasCopy && own.length > 0) throw new ProjectError(problem)
  return problem
}

/** The patterns of the workspace's file and then the game's, all relative to the workspace. */
function ownLines(workspace: string, game: string): string[] {
  return [...new Set(['', game])].flatMap((place) =>
    readLines(join(workspace, place, OWN))
      .filter((line) => !line.startsWith('#'))
      .map((line) => line.trim())
      .filter((line) => line !== '' && line !== '!')
      .map((line) => {
        // Docker reads `**.pem` as a suffix only at the start of a line. `**/*.pem` means that anywhere.
        const own = line.replace(/^!?\s*(?:\.?\/)*/, '').replace(/^\*\*(?=[^/*?[\\][^*?[\\]*$)/, '**/*')
        const pattern = posix.join(place.replaceAll(/[*?[]/g, '[$&]'), own).replace(/\/$/, '')
        // Without its indentation, a pattern that begins with # would be a comment.
        return (isException(line) ? '!' : '') + pattern.replace(/^#/, '[#]')
      }),
  )
}

/** The recordings in the game's `public` that the author's lines leave out. */
function ignoredRecordings(workspace: string, game: string, own: readonly string[]): string[] {
  const folder = join(workspace, game, 'public')
  const names = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : []
  return names
    .filter((name) => name.endsWith('.tickmesh'))
    .map((name) => `${game}public/${name.replaceAll(sep, '/')}`)
    .filter((path) => !isException(own.findLast((line) => matches(line, path)) ?? '!'))
    .map((path) => path.replaceAll(/[*?[]/g, '[$&]'))
    .sort()
}

/** Whether the pattern of a line or an exception matches. */
function matches(line: string, path: string): boolean {
  return dockerPatterns.default({ ignorecase: false }).add(line.replace(/^!/, '')).ignores(path)
}

function isException(line: string): boolean {
  return line.startsWith('!')
}

function readLines(file: string): string[] {
  return existsSync(file) ? utf8Text(readFileSync(file), file).split(/\r\n?|\n/) : []
}

function textOf(lines: readonly string[]): string {
  return `${lines.join('\n')}\n`
}
