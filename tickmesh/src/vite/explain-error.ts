/** Explains an error in an author's code by its place in that code, without the frames of other code. */
import { isAbsolute, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { stripVTControlCharacters } from 'node:util'
import { NetError } from '@tickmesh/shared'
import { ProjectError } from '../project/project-error.ts'

export interface ExplainedError {
  /** What happened, behind the author's file and line if they are known. */
  readonly message: string
  /** The author's code around the error, or the places that led to the error; '' if neither is known. */
  readonly stack: string
}

/** What Vite adds to errors. */
interface ViteError extends Error {
  /** The places of mistakes in a file that cannot be compiled. */
  readonly errors?: readonly (ViteError | { readonly text: string })[]
  /** The code around `loc`, before Vite 8. */
  readonly frame?: string
  readonly loc?: { readonly file?: string; readonly line: number; readonly column: number }
  /** Its stack says which module imported the module that could not be loaded. */
  readonly runnerError?: Error
}

const importers = new WeakMap<Error, string | undefined>()

/** Records which file imported the package that threw `error` while it loaded. The stack does not show that file. */
export function noteImporter(error: Error, file: string | undefined): void {
  importers.set(error, file)
}

/** `root` is the folder of the author's project. */
export function explainError(error: unknown, root: string): ExplainedError {
  if (error instanceof ProjectError) return { message: error.message, stack: '' }
  if (!(error instanceof Error)) return { message: String(error), stack: '' }
  const { errors: [compileError] = [], runnerError, loc, frame = '' }: ViteError = error
  if (compileError !== undefined && 'message' in compileError) return explainCompileError(compileError, root)
  // Before Vite 8, the error itself has the place, and esbuild repeats the problem in the frame.
  if (loc?.file !== undefined) {
    const problem = compileError?.text ?? error.message
    const code = stripVTControlCharacters(frame).replace(problem, '').replace(/^\n+/, '')
    return explainCompileError({ name: error.name, message: `${problem}\n${code}`, loc }, root)
  }
  const own = ownPlaces(error.stack, root)
  const places = own.length > 0 ? own : ownPlaces(runnerError?.stack, root)
  const text = error instanceof NetError ? error.message : `${error.name}: ${error.message}${browserPackageHint(error)}`
  const importer = importers.get(error)
  const [first = importer && nameIn(root, importer)] = places
  const message = first === undefined ? text : `${first}: ${text}`
  return { message, stack: places.map((place) => `    at ${place}`).join('\n') }
}

/** A package such as Phaser throws as soon as the server imports it. */
function browserPackageHint({ message, stack = '' }: Error): string {
  if (!/^(?:window|document|navigator|self|HTML\w*Element) is not defined$/.test(message)) return ''
  const [topFrame = ''] = /^\s+at .*/m.exec(stack) ?? []
  const [, name] = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(topFrame.replaceAll('\\', '/')) ?? []
  if (name === undefined || name === 'tickmesh') return ''
  return `. The package "${name}" needs a browser. Import it only in files that the server does not load.`
}

/** The first line of the compiler's message is the problem. The others show the code, and sometimes only they say where. */
function explainCompileError({ message, loc }: ViteError, root: string): ExplainedError {
  const text = stripVTControlCharacters(message).trimEnd()
  const [problem = '', ...code] = text.split('\n')
  const place =
    loc?.file === undefined ? /─\[ (.+?) \]/.exec(text)?.[1] : `${nameIn(root, loc.file)}:${loc.line}:${loc.column + 1}`
  return { message: place === undefined ? problem : `${place}: ${problem}`, stack: code.join('\n') }
}

/** The places in the author's own code on the way to an error, the nearest first. */
export function ownPlaces(stack = '', root: string): string[] {
  const places = stack.split('\n').flatMap((line) => {
    const place = /^\s+at .*?\(?((?:file:\/\/)?(?:\/|[A-Za-z]:[\\/]).*?)(:\d+:\d+)\)?$/.exec(line)
    if (place === null) return []
    const [, location = '', position = ''] = place
    // Vite writes paths, in which only spaces are encoded.
    const path = location.startsWith('file:') ? fileURLToPath(location) : location.replaceAll('%20', ' ')
    const name = nameIn(root, path)
    // On Windows, a file on another drive has no relative name.
    return name.startsWith('../') || isAbsolute(name) || name.includes('node_modules/') ? [] : [`${name}${position}`]
  })
  return [...new Set(places)]
}

function nameIn(root: string, path: string): string {
  return relative(root, path).split(sep).join('/')
}
