/** Tracks the files that a game's server code reads under `dev`, such as levels, so that a change restarts the server. */
import { existsSync, statSync } from 'node:fs'
import { posix, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { normalizePath, type Rollup } from 'vite'
import type { ModuleEvaluator } from 'vite/module-runner'
import { ANCHOR_WORDS, anchorsOf, UNKNOWN } from './asset-path-finder.ts'
import { isWithin, SCRIPT } from './resolve-asset-paths.ts'

const FS = /^(?:node:)?fs(?:\/promises)?$/
/** What the functions of `node:fs` do with their first and second argument. The same holds for their `Sync` twins. */
const USES: Readonly<Record<string, readonly Use[]>> = {
  readFile: ['read'],
  createReadStream: ['read'],
  openAsBlob: ['read'],
  exists: ['read'],
  open: ['read'],
  readdir: ['listed'],
  opendir: ['listed'],
  writeFile: ['written'],
  appendFile: ['written'],
  createWriteStream: ['written'],
  truncate: ['written'],
  unlink: ['written'],
  rm: ['written'],
  rename: ['written', 'written'],
  copyFile: ['read', 'written'],
  cp: ['read', 'written'],
}
/** Recordings and logs grow while the server runs, and the game's own code does not write them. */
const GROWING = /\.(?:tickmesh|log)$/

const MISSING = 'missing'

type Use = 'read' | 'listed' | 'written'

export class FileReadTracker {
  /** These outlive a reload, because the old code runs again if the new code fails. */
  readonly #paths = { read: new Set<string>(), listed: new Set<string>(), written: new Set<string>() }
  /** The version of each file just before the newest code first read it. */
  readonly #versions = new Map<string, string>()
  readonly #scripts = new Set<string>()
  #areScriptsOutdated = false
  readonly #root: string
  readonly #watch: (file: string) => void

  /** Vite watches the folder `root` by itself. `watch` is called for files outside of it. */
  constructor(root: string, watch: (file: string) => void) {
    this.#root = root
    this.#watch = watch
  }

  /** False for a file that the game also writes: saving a high score must not end the match. */
  needsRestart(file: string, change: 'create' | 'update' | 'delete'): boolean {
    const { read, listed, written } = this.#paths
    if (written.has(file) || GROWING.test(file)) return false
    const changesListing = change !== 'update' && !posix.basename(file).startsWith('.')
    return read.has(file) || (changesListing && listed.has(posix.dirname(file)))
  }

  /** Makes the next load compile every script, because more than its own text may have changed. */
  outdateScripts(): void {
    this.#areScriptsOutdated = true
  }

  /** Call this before the game's code is loaded again. Returns the scripts that Vite need not read and compile again. */
  forgetVersions(): ReadonlySet<string> {
    for (const file of this.#versions.keys())
      if (this.#areScriptsOutdated || !this.#isScriptOnDisk(file) || this.isStale(file)) this.#versions.delete(file)
    this.#areScriptsOutdated = false
    return new Set(this.#versions.keys())
  }

  /** False for a plugin's virtual module. */
  #isScriptOnDisk(file: string): boolean {
    return this.isScript(file) && this.#versions.get(file) !== MISSING
  }

  /** Call this before a file is read, so that a write during the read counts as a later version. */
  noteVersion(file: string): void {
    this.#versions.getOrInsertComputed(file, versionOf)
  }

  /** Call this when Vite loads a module. An id with a query, such as `rock.tsx?raw`, is not compiled as a script. */
  noteModule(id: string): void {
    this.noteVersion(id)
    if (SCRIPT.test(id)) this.#scripts.add(id)
  }

  /** True if the server has loaded the file as a script. All its other files are data, whatever their extension. */
  isScript(file: string): boolean {
    return this.#scripts.has(file)
  }

  /** True if the newest code has read the file, and the file has changed since. */
  isStale(file: string): boolean {
    return this.#versions.has(file) && this.#versions.get(file) !== versionOf(file)
  }

  /** True if a file has changed for which the newest code will be loaded again. */
  hasStaleFile(): boolean {
    const { written } = this.#paths
    return [...this.#versions.keys()].some((file) => !written.has(file) && !GROWING.test(file) && this.isStale(file))
  }

  /** True if the newest code has already read this version. A listing of the file's folder could still be older. */
  isCurrent(file: string): boolean {
    return this.#versions.get(file) === versionOf(file) && !this.#paths.listed.has(posix.dirname(file))
  }

  /** Packages get the real `node:fs`. So this finds the paths that a module passes to them, as in `io.read(path)`. */
  noteNamedFiles(context: Pick<Rollup.PluginContext, 'parse'>, code: string, id: string): void {
    if (!SCRIPT.test(id)) return
    // Another plugin may have loaded it.
    this.#scripts.add(id)
    if (!ANCHOR_WORDS.test(code)) return
    for (const { path, by } of anchorsOf(context.parse(code), id).flatMap(({ uses }) => uses)) {
      if (/^(?:read|load)/.test(by) && !path.includes(UNKNOWN)) this.#note('read', path)
      if (/^(?:write|output|save)/.test(by)) this.#note('written', path)
    }
  }

  /** Returns an evaluator for Vite's module runner, which gives the game's modules a `node:fs` that reports each path. */
  async evaluator(): Promise<ModuleEvaluator> {
    // A static import would fail under Vite 5, before the check of its version.
    const evaluator = new (await import('vite/module-runner')).ESModulesEvaluator()
    const load = evaluator.runExternalModule.bind(evaluator)
    evaluator.runExternalModule = async (id) => (FS.test(id) ? this.#observed(await load(id)) : load(id))
    return evaluator
  }

  #observed(fs: object): object {
    const get = (_target: object, key: string | symbol): unknown => {
      const value = Reflect.get(fs, key)
      if (key === 'default' || key === 'promises') return value && this.#observed(value)
      const name = String(key).replace(/Sync$/, '')
      if (!Object.hasOwn(USES, name) || typeof value !== 'function') return value
      return new Proxy(value, {
        apply: (call, self, args: unknown[]) => {
          const opensToWrite = name === 'open' && /^[1-9]|[wa+]/.test(flagsOf(args[1]))
          for (const [at, use] of USES[name]?.entries() ?? []) this.#note(opensToWrite ? 'written' : use, args[at])
          return Reflect.apply(call, self, args)
        },
      })
    }
    return new Proxy(fs, { get })
  }

  #note(use: Use, target: unknown): void {
    const path = pathOf(target)
    if (path === undefined) return
    if (use === 'read') this.noteVersion(path)
    if (this.#paths[use].has(path)) return
    this.#paths[use].add(path)
    if (use === 'read' && !isWithin(path, this.#root) && existsSync(path) && statSync(path).isFile()) this.#watch(path)
  }
}

function versionOf(file: string): string {
  try {
    const { ino, size, mtimeMs, ctimeMs } = statSync(file)
    return `${ino} ${size} ${mtimeMs} ${ctimeMs}`
  } catch {
    return MISSING
  }
}

/** The second argument of `open` may also be its callback. */
const flagsOf = (flags: unknown) => (typeof flags === 'string' || typeof flags === 'number' ? String(flags) : 'r')

/** Undefined for a file descriptor, and for what `node:fs` will refuse. */
function pathOf(target: unknown): string | undefined {
  if (target instanceof URL) return target.protocol === 'file:' ? normalizePath(fileURLToPath(target)) : undefined
  return typeof target === 'string' || Buffer.isBuffer(target) ? normalizePath(resolve(String(target))) : undefined
}
