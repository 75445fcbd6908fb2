/** In a project that imports `tickmesh/deterministic-math`, finds the code that the import cannot make exact. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { normalizePath, parseAst } from 'vite'
import { GAME_FILES } from '../../project/game-module.ts'
import { sourceFiles } from '../../project/source-files.ts'
import type { PlacedProblem } from '../../testing/check/problem.ts'
import { importsIn, isFile, type Resolve } from '../../vite/collect-game-modules.ts'
import { asksForMath, importsMath, MATH_ENTRY, withoutComments } from '../../vite/deterministic-math-hoister.ts'
import { SCRIPT } from '../../vite/resolve-asset-paths.ts'
import { IN_FRAMEWORK } from '../../vite/server-environment.ts'
import { type SyntaxNode, walk } from '../../vite/syntax-tree.ts'
import { placeOf, readSource, type SourceFile } from './lint-sources.ts'

type Node = SyntaxNode & { readonly [Name in 'left' | 'right' | 'callee' | 'argument']?: Node } & {
  readonly operator?: string
}

const WARNING = { level: 'warning', code: 'NON_DETERMINISTIC' } as const
/** Spares most libraries the parser. */
const MAY_HAVE_POWER = /(?<![/*])\*\*(?![/*])/
const PACKAGE_NAME = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/
const MAY_BE_INEXACT = /\bMath\b(?!\.(?:[A-Z]|abs|ceil|clz32|floor|fround|imul|max|min|random|round|sign|sqrt|trunc))/

interface Module extends SourceFile {
  /** The text without comments. */
  readonly code: string
  /** In their order. Of Tickmesh's entry points, only `MATH_ENTRY` is listed. */
  readonly imports: (Module | typeof MATH_ENTRY)[]
}

/** `paths` are the author's modules that the server loads. `resolve` finds imports as the page does. */
export async function adviseOnMath(root: string, paths: readonly string[], resolve: Resolve): Promise<PlacedProblem[]> {
  if (!paths.some((path) => importsMath(readFileSync(path, 'utf8'))) && !asksForMath(root)) return []
  const read = moduleReader(root, resolve)
  const games = (await read(paths)).filter(({ code }) => /\bdefineGame\s*(?:\(|as\b)/.test(code))
  const late = games.filter(({ imports }) => imports[0] !== MATH_ENTRY)
  const problems = late.map((game) =>
    orderProblem(game, `The project uses "${MATH_ENTRY}", but this game does not import it first.`),
  )
  const shared = new Set(loadOrder(games).filter((module) => module !== MATH_ENTRY))
  for (const module of shared) {
    const library = PACKAGE_NAME.exec(module.name)?.[1]
    for (const node of inexactPowers(module))
      if (!problems.some(({ where }) => where === library)) problems.push(powerProblem(module, node, library))
  }
  if (late.length > 0) return problems
  const atTop = readdirSync(root).map((name) => join(root, name))
  const own = await read([...atTop, ...['src', 'test', 'tests'].flatMap((folder) => sourceFiles(root, folder))])
  for (const entry of entriesWithoutPlugin(root, own, atTop)) {
    const order = loadOrder([entry])
    const before = order.slice(0, order.indexOf(MATH_ENTRY) + 1).filter((module) => module !== MATH_ENTRY)
    const early = before.find((module) => shared.has(module) && MAY_BE_INEXACT.test(module.code))
    if (early) problems.push(orderProblem(entry, `This file loads ${early.name} before "${MATH_ENTRY}".`))
  }
  return problems
}

/** Returns a function that reads scripts with all that they import, each only once. */
function moduleReader(root: string, resolve: Resolve): (paths: readonly string[]) => Promise<Module[]> {
  const known = new Map<string, Module>()
  async function readNew(path: string): Promise<Module> {
    const file = await readSource(root, path)
    const module: Module = { ...file, code: withoutComments(file.text), imports: [] }
    known.set(path, module)
    for (const name of importsIn(module.code)) {
      if (name === MATH_ENTRY) module.imports.push(name)
      else if (!IN_FRAMEWORK.test(name) && !/^vite(st)?(\/|$)/.test(name))
        module.imports.push(...(await read([(await resolve(name, path).catch(() => undefined)) ?? ''])))
    }
    return module
  }
  async function read(paths: readonly string[]): Promise<Module[]> {
    const modules = []
    for (const path of paths.map(normalizePath))
      if (SCRIPT.test(path) && isFile(path)) modules.push(known.get(path) ?? (await readNew(path)))
    return modules
  }
  return read
}

/** A module runs after its imports. */
function loadOrder(modules: Module['imports'], seen = new Set<unknown>()): Module['imports'] {
  return modules.flatMap((module) => {
    if (seen.has(module)) return []
    seen.add(module)
    return module === MATH_ENTRY ? [module] : [...loadOrder(module.imports, seen), module]
  })
}

/** The files that nothing imports, and whose import order the plugin does not fix: tests, workers and own programs. */
function entriesWithoutPlugin(root: string, own: readonly Module[], atTop: readonly string[]): Module[] {
  const imported = new Set(own.flatMap(({ imports }) => imports))
  const entries = own.filter((module) => !imported.has(module))
  if (!asksForMath(root)) return entries
  const pages = atTop.filter((path) => path.endsWith('.html') && isFile(path)).map((path) => readFileSync(path, 'utf8'))
  const [config] = ['vitest', 'vite'].flatMap((tool) => own.filter(({ name }) => name.startsWith(`${tool}.config.`)))
  return entries.filter(({ name }) =>
    /\.(test|spec)\./.test(name)
      ? !config?.code.includes('tickmesh/vite')
      : ![...GAME_FILES, ...pages].some((text) => text.includes(name)),
  )
}

function orderProblem({ name }: SourceFile, problem: string): PlacedProblem {
  return {
    ...WARNING,
    where: name,
    message: `${problem} Without Tickmesh's Vite plugin, code that loads earlier may keep functions or results of the engine's Math.`,
    remedy: `Begin the file with: import '${MATH_ENTRY}'`,
  }
}

function powerProblem(file: SourceFile, node: Node, library: string | undefined): PlacedProblem {
  return {
    ...WARNING,
    where: library ?? file.name,
    place: placeOf({ file, node }),
    message: `This code uses **, whose result may differ between browsers, even with "${MATH_ENTRY}".`,
    remedy: library ? `Make sure that no step calls a function of ${library} that uses **.` : 'Use Math.pow.',
  }
}

function inexactPowers({ name, text, code }: Module): Node[] {
  if (!MAY_HAVE_POWER.test(code)) return []
  const found: Node[] = []
  try {
    walk(parseAst(text, { lang: /\.[cm]?ts$/.test(name) ? 'ts' : 'tsx' }), (node: Node) => {
      if (node.operator?.startsWith('**') && !isExact(node)) found.push(node)
    })
  } catch {
    // A library may have syntax that only CommonJS allows.
    found.push({ type: 'Program', start: text.search(MAY_HAVE_POWER), end: text.length })
  }
  return found
}

/** Engines agree on BigInts, squares, and whole powers of two. three.js has the last two. */
function isExact({ left, right }: Node): boolean {
  if (right?.value === 2 || typeof (left?.value ?? right?.value) === 'bigint') return true
  const isRounded = /^(round|floor|ceil)$/.test(right?.callee?.property?.name ?? '')
  return left?.value === 2 && (isRounded || Number.isInteger((right?.argument ?? right)?.value))
}
