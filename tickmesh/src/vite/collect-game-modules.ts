/** Finds and reads the modules that a game imports, in the same way for the builds of page and server. */

import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { posix } from 'node:path'
import { findPackage } from '../project/find-package.ts'
import { ANCHOR_WORDS, anchorsOf } from './asset-path-finder.ts'
import { referencedFiles, SCRIPT } from './resolve-asset-paths.ts'
import { IN_FRAMEWORK } from './server-environment.ts'

/** What is used of a plugin's context. */
interface Bundler {
  parse(code: string, options: { lang: 'ts' | 'tsx' }): unknown
  resolve(imported: string, importer: string): Promise<{ readonly id: string; readonly external?: unknown } | null>
  load(module: { id: string }): Promise<{ readonly code: string | null }>
}

/** Returns the file that an import means, with `/` between its folders. */
export type Resolve = (imported: string, importer: string) => Promise<string | undefined>

export interface SharedModule {
  /** The module's code as the author or a plugin wrote it, or the versions of an installed package. */
  readonly text: string
  /** The ids of the modules that it imports, but for Tickmesh. */
  readonly imports: readonly string[]
}

const TYPE_IMPORT = /\b(?:import|export)\s+type\s+(?:\{[^}]*\}|\*\s*(?:as\s+\w+)?|\w+)\s*from\s*(['"]).*?\1/g
/** The pattern finds imports in comments, too. That does no harm: their files count, or do not exist. */
const IMPORT = /\b(?:from|import|(?:import|require)\s*\()\s*(['"])([^'"\n]+)\1/g
const IMPORT_BY_PATTERN = /\bimport\.meta\.glob\b|\bimport\s*\(\s*`/
/** Vite's own virtual modules differ between page and server. */
const VIRTUAL = /^(\0(?!vite\/)|virtual:)/
const PACKAGE_FOLDER = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/

/** Returns a function that reads a module by its id. `resolve` must be the page's, also in the build of the server. */
export function sharedCode(bundler: Bundler, resolve: Resolve, root: string): (id: string) => Promise<SharedModule> {
  async function find(imported: string, importer: string): Promise<string[]> {
    if (IN_FRAMEWORK.test(imported) || isBuiltin(imported)) return []
    const file = (await resolve(imported, importer))?.replace(/\?.*/, '')
    if (file !== undefined && isFile(file)) return [file]
    // Only plugins know the rest, such as virtual modules.
    const found = await bundler.resolve(imported, importer)
    if (found === null || found.external) return []
    return VIRTUAL.test(found.id) ? [found.id] : [found.id.replace(/\?.*/, '')].filter(isFile)
  }

  /** Lets Vite turn the patterns into imports. The query makes it another module, which gets no build name. */
  async function matchedFiles(file: string): Promise<string[]> {
    const { code } = await bundler.load({ id: `${file}?tickmesh-imports` })
    return [...new Set(importsIn(code ?? '').filter((imported) => /^[./]/.test(imported)))].sort()
  }

  /** The files that a module names by `import.meta.url` and the like, as the server's build copies them. */
  function dataFiles(id: string, text: string): string[] {
    if (!ANCHOR_WORDS.test(text)) return []
    try {
      const tree = bundler.parse(text, { lang: /\.[cm]?ts$/.test(id) ? 'ts' : 'tsx' })
      const uses = anchorsOf(tree, id).flatMap((anchor) => anchor.uses)
      return uses.flatMap((use) => referencedFiles(use, uses, id, root).paths).filter(isFile)
    } catch {
      // Before version 8, Vite parses no TypeScript.
      return []
    }
  }

  /** A game imports only the type of its state. But clients depend on the shape of their views, so that file counts. */
  async function stateFiles(id: string, text: string): Promise<string[]> {
    const names = [...text.matchAll(IMPORT)].map(([, , imported = '']) => imported)
    const found = await Promise.all(names.map((one) => find(one, id).catch(() => [])))
    return found.flat().filter((file) => isFile(file) && /\bdefineState\b/.test(readFileSync(file, 'utf8')))
  }

  return async (id) => {
    const folder = PACKAGE_FOLDER.exec(id)?.[0]
    if (folder !== undefined && isFile(`${folder}/package.json`)) return { text: versionsOf(folder), imports: [] }
    const isVirtual = !isFile(id)
    const isScript = isVirtual || SCRIPT.test(id)
    const read = isVirtual ? (await bundler.load({ id })).code : readFileSync(id, isScript ? 'utf8' : 'latin1')
    const text = (read ?? '').replaceAll('\r\n', '\n')
    if (!isScript) return { text, imports: [] }
    const matched = !isVirtual && IMPORT_BY_PATTERN.test(text) ? await matchedFiles(id) : []
    const found = await Promise.all([...importsIn(text), ...matched].map((one) => find(one, id).catch(() => [])))
    if (/\bstateOf\b/.test(text)) found.push(await stateFiles(id, text))
    // Virtual modules import files by their whole path.
    if (isVirtual) return { text: text.replaceAll(`${root}/`, '/'), imports: found.flat() }
    // The names of matched files are keys in the code.
    const data = dataFiles(id, text)
    const names = [...matched, ...data.map((file) => posix.relative(id, file))]
    return { text: [text, ...names].join('\n'), imports: [...found.flat(), ...data] }
  }
}

export function isFile(id: string): boolean {
  return existsSync(id) && statSync(id).isFile()
}

export function importsIn(code: string): string[] {
  return [...code.replace(TYPE_IMPORT, '').matchAll(IMPORT)].map(([, , imported = '']) => imported)
}

export function versionsOf(folder: string): string {
  return [...new Set(packagesOf(folder).map(({ name, version }) => `${name}@${version}`))].sort().join()
}

/** A package and all that it needs. Optional packages differ between machines, and do not count. */
export function packagesOf(folder: string): { name: string; version: string }[] {
  const packages = []
  // The loop also visits the folders that it adds.
  const folders = new Set([realpathSync(folder)])
  for (const one of folders) {
    const { name, version, dependencies, optionalDependencies } = JSON.parse(
      readFileSync(`${one}/package.json`, 'utf8'),
    )
    packages.push({ name, version })
    for (const needed of Object.keys(dependencies ?? {})) {
      const found = IN_FRAMEWORK.test(needed) || optionalDependencies?.[needed] ? undefined : findPackage(needed, one)
      if (found !== undefined) folders.add(found)
    }
  }
  return packages
}
