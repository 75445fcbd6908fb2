/** Chooses a command's Vite config: that of `--config`, that of the project's script, or Vite's default. */
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join, posix, relative, resolve } from 'node:path'
import { findCommand, readPackageFile } from './package-file.ts'
import { ProjectError } from './project-error.ts'

/** The script whose config a command shares. */
export type Script = 'dev' | 'build'

/** Vite tries them in this order. */
const DEFAULT_FILES = ['js', 'mjs', 'ts', 'cjs', 'mts', 'cts'].map((extension) => `vite.config.${extension}`)
const LIKELY_FILE =
  /^(?:vite\/.*config.*|(?:configs?\/)?vite\.(?:.*config.*|dev\w*|prod\w*))(?<!\.d|\.timestamp-.*)\.[cm]?[jt]s$/

/** The `--config` of this process, relative to the working directory. */
let given: string | undefined
const warned = new Set<string>()

/** Notes `--config` for all later uses of Vite, and returns the other arguments. */
export function takeConfigFlag(args: readonly string[]): readonly string[] {
  const { file, rest } = splitConfigFlag(args)
  if (file === '') throw new ProjectError('--config needs a file, as in: --config vite/config.prod.mjs')
  if (file !== undefined && !isFile(file))
    throw new ProjectError(`--config is "${file}", but ${resolve(file)} is not a file.`)
  given = file && relative('.', file)
  return rest
}

/** The last flag wins, as in `npm run build -- --config other.mjs`. */
function splitConfigFlag(args: readonly string[] = []): { file: string | undefined; rest: string[] } {
  const rest: string[] = []
  let file: string | undefined
  for (let at = 0; at < args.length; at++) {
    const word = args[at] ?? ''
    if (word === '--') return { file, rest: [...rest, ...args.slice(at)] }
    if (word === '--config' || word === '-c') file = args[++at] ?? ''
    else if (word.startsWith('--config=')) file = word.slice('--config='.length)
    else rest.push(word)
  }
  return { file, rest }
}

/** The path of `--config`, if the script `build` would use another config. */
export function configBesideScript(folder: string): string | undefined {
  const usual = declaredIn(folder, 'build') ?? defaultIn(folder) ?? ''
  return given === undefined || resolve(given) === resolve(folder, usual) ? undefined : given
}

/** Returns an absolute path. `folder` may have another version of the project, which then uses its own copy of the file. */
export function findViteConfig(folder: string, script: Script): string | undefined {
  if (given !== undefined) return isFile(resolve(folder, given)) ? resolve(folder, given) : resolve(given)
  const declared = declaredIn(folder, script)
  if (declared !== undefined && !isFile(resolve(folder, declared)))
    throw new ProjectError(
      `The script "${script}" has --config "${declared}", which is not a file. Correct it, or pass --config.`,
    )
  const file = declared ?? defaultIn(folder)
  if (declared === undefined) warnOfUnused(folder, script, file)
  return file && resolve(folder, file)
}

function declaredIn(folder: string, script: Script): string | undefined {
  return splitConfigFlag(findCommand(readPackageFile(folder).scripts?.[script] ?? '', 'tickmesh', script)?.after).file
}

function defaultIn(folder: string): string | undefined {
  return DEFAULT_FILES.find((name) => existsSync(join(folder, name)))
}

/** Beside a default config, other files may be parts of it, so only the matching script counts as evidence. */
function warnOfUnused(folder: string, script: Script, used: string | undefined): void {
  const { scripts = {} } = readPackageFile(folder)
  const named = (used === undefined ? Object.values(scripts) : [scripts[script] ?? ''])
    .flatMap((line) => [findCommand(line, 'vite'), findCommand(line, 'tickmesh')])
    .flatMap((command) => splitConfigFlag(command?.after).file ?? [])
  const found = new Set([...named.map(posix.normalize), ...(used === undefined ? likelyFiles(folder) : [])])
  const unused = [...found].filter((file) => file !== used && isFile(resolve(folder, file))).join(', ')
  if (unused === '' || warned.has(unused)) return
  warned.add(unused)
  console.warn(
    `This command uses ${used ?? 'no Vite config'}, but the project has ${unused}. Pass --config FILE, or set the script "${script}" to: tickmesh ${script} --config FILE`,
  )
}

function likelyFiles(folder: string): string[] {
  return ['.', 'vite', 'config', 'configs']
    .filter((inner) => statSync(join(folder, inner), { throwIfNoEntry: false })?.isDirectory())
    .flatMap((inner) => readdirSync(join(folder, inner)).map((name) => posix.join(inner, name)))
    .filter((file) => LIKELY_FILE.test(file))
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile()
}
