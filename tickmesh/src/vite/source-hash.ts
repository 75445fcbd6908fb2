/**
 * Hashes a module and all that it imports, but Tickmesh. It reads the files as the author wrote them, and not what a
 * bundler makes of them, so the hash does not depend on folders, line ends, the time or the machine.
 */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { IN_FRAMEWORK } from './game-environment.ts'

/** Returns the file that an import means, with `/` between its folders. */
type Resolve = (imported: string, importer: string) => Promise<string | undefined>

const HASH_DIGITS = 12
const SCRIPT = /\.[cm]?[jt]sx?$/
const TYPE_IMPORT = /\b(?:import|export)\s+type\s+(?:\{[^}]*\}|\*\s*(?:as\s+\w+)?|\w+)\s*from\s*(['"]).*?\1/g
/** It finds imports in comments, too. That does no harm: their files count, or do not exist. */
const IMPORT = /\b(?:from|import|(?:import|require)\s*\()\s*(['"])([^'"\n]+)\1/g
const PACKAGE_FOLDER = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/

export async function sourceHash(entry: string, resolve: Resolve): Promise<string> {
  const hash = createHash('sha256')
  // The loop also visits the files that it adds.
  const files = new Set([entry])
  for (const file of files) {
    const text = versionOfPackage(file) ?? readFileSync(file, 'latin1').replaceAll('\r\n', '\n')
    hash.update(`${text.length} ${text}`)
    if (!SCRIPT.test(file)) continue
    for (const [, , imported = ''] of text.replace(TYPE_IMPORT, '').matchAll(IMPORT)) {
      if (IN_FRAMEWORK.test(imported)) continue
      const specifier = Buffer.from(imported, 'latin1').toString()
      const found = (await resolve(specifier, file).catch(() => undefined))?.replace(/\?.*/, '')
      if (found !== undefined && statSync(found, { throwIfNoEntry: false })?.isFile()) files.add(found)
    }
  }
  return hash.digest('hex').slice(0, HASH_DIGITS)
}

/** Name and version stand for the code of an installed package. Undefined for other files. */
function versionOfPackage(file: string): string | undefined {
  const folder = PACKAGE_FOLDER.exec(file)?.[0]
  if (folder === undefined || !existsSync(`${folder}/package.json`)) return undefined
  const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'))
  return `${name}@${version}`
}
