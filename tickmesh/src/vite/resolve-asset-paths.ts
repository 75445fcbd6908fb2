/** Decides which files a path in server code stands for, and whether they can be a part of the build. */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs'
import { posix } from 'node:path'
import { isTileset } from '../project/source-files.ts'
import { type PathUse, UNKNOWN } from './asset-path-finder.ts'

export interface ReferencedFiles {
  /** The files to copy, and the folders to make. */
  readonly paths: readonly string[]
  /** What the author must know or do. It continues a sentence that begins with the path. */
  readonly warning?: string
}

export const SCRIPT = /\.[cm]?[jt]sx?$/
const WRITES =
  /^(?:(?:write|append|output)(?:File|Json|JSON)|createWriteStream|mkdir|unlink|rename|rm|Database)(?:Sync)?$/
const CHANGING = /\.(?:db|sqlite3?|log)$/
const SECRET = /(?:^|\/)\.env[^/]*$|\.(?:env|key|pem|p12|pfx)$/
const FROM_WORKING_FOLDER = "Name it from the folder in which the server starts, as in 'data/scores.json'"

/** `all` has all uses in the module `file`, because one use may write what another reads. `root` is the project's folder. */
export function referencedFiles(
  { path, by }: PathUse,
  all: readonly PathUse[],
  file: string,
  root: string,
): ReferencedFiles {
  const refused = (warning: string) => ({ paths: [], warning })
  if (path === file) return { paths: [] }
  const isWritten = all.some((use) => WRITES.test(use.by) && (use.path === path || isWithin(path, use.path)))
  if (isWritten || CHANGING.test(path))
    return refused(`is written by the server, so it is not copied, and a build may delete it. ${FROM_WORKING_FOLDER}.`)
  if (SECRET.test(path)) return refused(`may be secret, so it is not copied. ${FROM_WORKING_FOLDER}.`)
  if (isWithin(path, `${root}/dist`)) return refused(`is a part of the build. ${FROM_WORKING_FOLDER}.`)
  const named = ['', ...(by === 'require' ? ['.js', '.json', '.node'] : [])].map((end) => path + end)
  const exact = path.includes(UNKNOWN) ? undefined : named.find((one) => existsSync(one) && statSync(one).isFile())
  if (exact !== undefined) return { paths: [exact] }

  const [known = '', ...rest] = path.split(UNKNOWN)
  const folder = (rest.length === 0 ? known : posix.dirname(`${known}x`)).replace(/\/$/, '')
  if (isWithin(root, folder))
    return refused(
      "may be any file of the project, so nothing is copied. Write the file's folder into the same expression.",
    )
  const pattern = new RegExp(`^${path.split(UNKNOWN).map(RegExp.escape).join('.*')}(?:$|/|(?<=/))`)
  const hasCode = isWithin(file, folder)
  const paths = contentOf(folder, []).filter((one) => pattern.test(one) && !(hasCode && isScript(one)))
  if (!existsSync(folder) || (rest.length > 0 && paths.length === 0))
    return refused(`does not exist, so it is not copied. If it is made later: ${FROM_WORKING_FOLDER}.`)
  const isOpen = hasCode && (rest.length === 0 || (rest.at(-1) === '' && known.endsWith('/')))
  const warning =
    'may be any file, so all data in that folder is copied. Name files of other folders in one expression.'
  return { paths: [folder, ...paths], ...(isOpen ? { warning } : {}) }
}

export function isScript(file: string): boolean {
  return SCRIPT.test(file) && !isTileset(file)
}

export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(folder.endsWith('/') ? folder : `${folder}/`)
}

/** All below a folder, but for hidden files, secrets and packages. `above` stops links that lead in a circle. */
function contentOf(folder: string, above: readonly string[]): string[] {
  if (!existsSync(folder) || !statSync(folder).isDirectory() || above.includes(realpathSync(folder))) return []
  const names = readdirSync(folder).filter((name) => !/^\.|^node_modules$/.test(name) && !SECRET.test(name))
  const paths = names.sort().map((name) => `${folder}/${name}`)
  return paths.filter(existsSync).flatMap((path) => [path, ...contentOf(path, [...above, realpathSync(folder)])])
}
