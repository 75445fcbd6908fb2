/**
 * If a project imports `tickmesh/deterministic-math`, runs that before its other modules. Otherwise, a module that a
 * page imports before the game could keep the engine's `Math.sin`, or a constant computed with it.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join, posix, resolve } from 'node:path'
import { type EnvironmentOptions, type HotUpdateOptions, normalizePath, type Plugin, type Rollup } from 'vite'
import { findPackage } from '../project/find-package.ts'
import { sourceFiles } from '../project/source-files.ts'
import { packagesOf } from './collect-game-modules.ts'
import { loadPhaserMath, withPhaserMath } from './phaser-server-shim.ts'
import { SCRIPT } from './resolve-asset-paths.ts'
import { GAME_ENVIRONMENT } from './server-environment.ts'

export const MATH_ENTRY = 'tickmesh/deterministic-math'
/** As a `define`, this keeps the minifier from turning `Math.pow` into `**`, and from computing calls itself. */
export const OPAQUE_MATH = { Math: 'globalThis.Math' }
const IMPORTS_MATH = /^[ \t\uFEFF]*import\s*['"]tickmesh\/deterministic-math['"]/m
/** CommonJS cannot import. It runs after the first import of the module that needs it. */
const ES_MODULE = /(?:^|[;}])[ \t]*(?:import|export)(?:\s+\w|\s*[{*'"])/m
const FRAMEWORK_FOLDER = /^(?:shared|server|client-sdk|tickmesh)\/(?:src|dist)\//

type Context = Pick<Rollup.PluginContext, 'environment' | 'resolve'>

/** Removes only the comments that begin a line, which needs no parser. */
export function withoutComments(code: string): string {
  return code.replace(/^[ \t]*(?:\/\/.*|\/\*[\s\S]*?\*\/)/gm, '')
}

export function importsMath(code: string): boolean {
  return code.includes(MATH_ENTRY) && IMPORTS_MATH.test(withoutComments(code))
}

export function asksForMath(root: string): boolean {
  return sourceFiles(root).some(fileImportsMath)
}

function fileImportsMath(file: string): boolean {
  try {
    return importsMath(readFileSync(file, 'utf8'))
  } catch {
    // An editor's lock file may be a broken link, and a file may vanish while it is saved.
    return false
  }
}

export class DeterministicMathHoister {
  readonly #root: string
  /** Never turns off, because `Math` stays replaced, and a file may be empty for a moment while it is saved. */
  #isOn: boolean
  #hasImport: boolean

  constructor(root: string) {
    this.#root = resolve(root)
    this.#hasImport = asksForMath(root)
    this.#isOn = this.#hasImport
  }

  buildOptions(environment: string): EnvironmentOptions | undefined {
    if (!this.#isOn) return undefined
    return environment === GAME_ENVIRONMENT
      ? { resolve: { noExternal: this.#bundledPackages() } }
      : { define: OPAQUE_MATH }
  }

  /** The server's build must contain these: steps may now call the client's libraries, which a deployed server lacks. */
  #bundledPackages(): string[] {
    const file = join(this.#root, 'package.json')
    if (!existsSync(file)) return []
    const { dependencies, optionalDependencies, devDependencies = {} } = JSON.parse(readFileSync(file, 'utf8').trim())
    const isMissing = (name: string) => !(name in { ...dependencies, ...optionalDependencies })
    const names = Object.keys(devDependencies).filter(isMissing)
    const needed = names.flatMap((name) => findPackage(name, this.#root) ?? []).flatMap(packagesOf)
    return [...new Set([...names, ...needed.flatMap(({ name }) => name ?? [])])].filter(isMissing)
  }

  /** No line moves, so the source map stays as it is. */
  async transform(context: Context, code: string, id: string): Promise<{ code: string; map: null } | undefined> {
    if (!this.#isOn || !SCRIPT.test(id) || id.startsWith('\0') || code.startsWith('#!')) return undefined
    if (!ES_MODULE.test(withoutComments(code))) return undefined
    const { root, consumer } = context.environment.config
    const isPackage = id.includes('/node_modules/')
    const rest = consumer === 'server' && !isPackage ? withPhaserMath(code, id) : code
    const isOwn = [root, normalizePath(this.#root)].some((folder) => id.startsWith(`${folder}/`)) && !isPackage
    const entry = isOwn ? MATH_ENTRY : await entryForLibrary(context, code, id)
    return { code: entry === undefined ? rest : `import ${JSON.stringify(entry)};${rest}`, map: null }
  }

  inBuild(): Plugin | false {
    const transform = this.transform.bind(this)
    return (
      this.#isOn && {
        name: 'tickmesh:math-first',
        load: (id) => loadPhaserMath(id, 'import'),
        transform(code, id) {
          return transform(this, code, id)
        },
      }
    )
  }

  /** Node loads a package only once, so an edit cannot reach what the package has taken from `Math`. */
  fileChanged({ file, server }: HotUpdateOptions): void {
    if (!SCRIPT.test(file) || this.#hasImport === fileImportsMath(file)) return
    // Another file may have the import, or this one may be outside of `src`.
    if (this.#hasImport === asksForMath(this.#root)) return
    this.#hasImport = !this.#hasImport
    this.#isOn = true
    for (const { moduleGraph } of Object.values(server.environments)) moduleGraph.invalidateAll()
    server.config.logger.warn(
      `The import of "${MATH_ENTRY}" was ${this.#hasImport ? 'added' : 'removed'}. Restart "tickmesh dev", so that all code uses the same Math.`,
    )
  }
}

/** A build may put a library into a chunk of its own, which runs before the chunk that imports it. */
async function entryForLibrary(context: Context, code: string, id: string): Promise<string | undefined> {
  const { root, command } = context.environment.config
  if (command !== 'build' || !/\bMath\b/.test(code)) return undefined
  const entry = (await context.resolve(MATH_ENTRY, `${root}/index.html`))?.id
  return entry && !FRAMEWORK_FOLDER.test(posix.relative(posix.join(entry, '../../..'), id)) ? entry : undefined
}
