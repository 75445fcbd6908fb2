/** Guards the border of the page: neither the server's entries nor the rules may get in. */
import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import type { DevEnvironment, Plugin } from 'vite'
import { GAME_FILES } from '../project/game-module.ts'
import { projectFolder } from './project-folder.ts'
import { SCRIPT } from './resolve-asset-paths.ts'
import { type SyntaxNode, walk } from './syntax-tree.ts'

export const SERVER_ENTRY = /^tickmesh\/(?:server|vite)(?:\/|$)/
const REFUSED = '\0tickmesh:refused:'
/** The modules of Node, as Vite names them in the build of a page. */
const OF_NODE = /^node:|vite-browser-external/
const OF_TICKMESH = /\/(?:server|tickmesh)\/(?:src|dist)\//
/** A page with this module runs rooms itself, as with `tickmesh/local`. */
const ROOM_HOST = /\/server\/(?:src|dist)\/host\/room-host\.[jt]s$/
const FOR_SERVER = /^define(?:Rules|Bots)$/
/** Other libraries have a `defineState`, too. */
const IMPORTS_DEFINE_STATE = /\bimport\s*(?:\{[^}]*\bdefineState\b[^}]*\}|\*\s*as\s+\w+)\s*from\s*['"]tickmesh['"]/

type Next = (id: string) => Iterable<string>

/** Returns all modules that `next` leads to from `first`, nearest first. Each has its way back to `first`. */
function reach(first: string, next: Next): Map<string, readonly string[]> {
  const ways = new Map<string, readonly string[]>([[first, [first]]])
  for (const [id, way] of ways) for (const other of next(id)) if (!ways.has(other)) ways.set(other, [other, ...way])
  return ways
}

/** The shortest chain of imports from a start of the page to the module `id`. */
function chainTo(id: string, importersOf: Next, isStart: (id: string) => boolean): readonly string[] | undefined {
  return [...reach(id, importersOf)].find(([other]) => isStart(other))?.[1]
}

function refusal(entry: string, importers: readonly string[], root: string): string {
  const chain = [...importers.map((id) => posix.relative(root, id.replace(/\?.*/, ''))), entry].join(' → ')
  return `The client imports "${entry}", which runs only in Node: ${chain}
Move the code that needs it into src/server.ts, and do not import that file in the client. For types, write "import type". To run the rules in the browser, use playLocally of "tickmesh/local".`
}

/** Under the dev server, a page's import of a server entry resolves to a module that `throwIfRefused` does not load. */
export function refuseServerEntry(entry: string, importer: string | undefined): string | undefined {
  return SERVER_ENTRY.test(entry) ? `${REFUSED}${entry}:${importer}` : undefined
}

/** Call this when a module is loaded. Vite shows the error in its overlay. */
export function throwIfRefused({ moduleGraph, config }: DevEnvironment, id: string): void {
  if (!id.startsWith(REFUSED)) return
  const [, entry = '', importer = ''] = /^(.*?):(.*)/.exec(id.slice(REFUSED.length)) ?? []
  const importersOf = (of: string) =>
    [...(moduleGraph.getModuleById(of)?.importers ?? [])].flatMap((one) => one.id ?? [])
  const chain = chainTo(importer, importersOf, (one) => importersOf(one).length === 0) ?? [importer]
  throw Object.assign(new Error(refusal(entry, chain, projectFolder(config))), { stack: '' })
}

/** A build is judged by what is left in its bundle. So one file may have the game and code that only the server uses. */
export function importGuardInBuild(): Plugin {
  /** The names of the imported entries, by their modules. */
  const entries = new Map<string, string>()
  return {
    name: 'tickmesh:page-border',
    resolveId: {
      order: 'pre',
      filter: { id: SERVER_ENTRY },
      async handler(entry, importer, options) {
        const found = await this.resolve(entry, importer, options)
        if (found !== null) entries.set(found.id, entry)
        return found
      },
    },
    transform: {
      filter: { id: SCRIPT, code: /\bdefine(?:Rules|Bots|State)\(/ },
      handler(code) {
        return { code: withRemovableRules(code, this.parse(code)), map: null }
      },
    },
    generateBundle({ sourcemapExcludeSources }, bundle) {
      const { build, logger } = this.environment.config
      const root = projectFolder(this.environment.config)
      const chunks = Object.values(bundle).filter((file) => file.type === 'chunk')
      const kept = new Map(chunks.flatMap(({ modules }) => Object.entries(modules)).filter(([, { code }]) => code))
      const info = (id: string) => this.getModuleInfo(id)
      const imports = (id: string) => info(id)?.importedIds ?? []
      const needsNode = (id: string) =>
        kept.has(id) && OF_TICKMESH.test(id) && imports(id).some((one) => OF_NODE.test(one))
      const isStart = (id: string) => info(id)?.isEntry === true
      for (const [id, entry] of entries) {
        if (![...reach(id, imports).keys()].some(needsNode)) continue
        const chain = chainTo(id, (of) => info(of)?.importers ?? [], isStart)
        if (chain !== undefined) this.error(refusal(entry, chain.slice(0, -1), root))
        // A page may never run an `import()`.
        const lazy = chainTo(
          id,
          (of) => [...(info(of)?.importers ?? []), ...(info(of)?.dynamicImporters ?? [])],
          isStart,
        )
        logger.warn(refusal(entry, lazy?.slice(0, -1) ?? [], root))
      }
      if ([...kept.keys()].some((id) => ROOM_HOST.test(id))) return
      const mapsSources = build.sourcemap && !sourcemapExcludeSources
      const serverFile = GAME_FILES.find((name) => existsSync(join(root, name)))
      for (const [id, { code, renderedExports }] of kept) {
        const file = posix.relative(root, id)
        if (calls('defineRules', code) || (file === serverFile && renderedExports.includes('rules')))
          this.error(rulesInPage(file))
        const source = info(id)?.code ?? ''
        if (mapsSources && calls('defineRules', source)) this.error(rulesInSourceMaps(file))
        if (!IMPORTS_DEFINE_STATE.test(source)) continue
        if (calls('defineState', code)) this.error(stateInPage(file, 'The page contains'))
        if (mapsSources && calls('defineState', source)) this.error(stateInPage(file, "The page's source maps contain"))
      }
    },
  }
}

/** Rollup refuses a named import from Node's modules, even in server code that it then drops. Vite 8 accepts it. */
export const allowNodeImports: Plugin = {
  name: 'tickmesh:node-imports',
  transform: {
    filter: { id: /^__vite-browser-external(?::[\w:/]+)?$/ },
    handler: (code) => ({ code, map: null, syntheticNamedExports: true }),
  },
}

/** Lets the bundler drop rules, states and bots that the page does not use, with all that they call and import. */
function withRemovableRules(code: string, tree: unknown): string {
  const calls: SyntaxNode[] = []
  const functions: SyntaxNode[] = []
  const isIn = (inner: SyntaxNode) => (outer: SyntaxNode) => outer.start <= inner.start && inner.end <= outer.end
  walk(tree, (node: SyntaxNode & { readonly callee?: SyntaxNode }, parent) => {
    if (node.type.includes('Function')) functions.push(node)
    const isValue = parent?.type === 'VariableDeclarator' || parent?.type === 'Property'
    const name = node.callee?.name ?? ''
    const isCall = isValue && (FOR_SERVER.test(name) || (name === 'defineState' && IMPORTS_DEFINE_STATE.test(code)))
    if (!(isCall || node.type === 'AwaitExpression') || functions.some(isIn(node))) return
    if (isCall && !calls.some(isIn(node))) calls.push(node)
    // An `await` among the arguments cannot move into a function.
    else if (!isCall && calls.some(isIn(node))) calls.pop()
  })
  return calls.reduceRight(
    (text, { start, end }) =>
      `${text.slice(0, start)}/* @__PURE__ */ (() => ${text.slice(start, end)})()${text.slice(end)}`,
    code,
  )
}

function calls(name: string, code: string | null | undefined): boolean {
  const call = new RegExp(String.raw`(?<!function )\b${name}(?:\$\d+)?\(`)
  return call.test(code?.replaceAll(/^\s*(?:\/\/|\/?\*).*/gm, '') ?? '')
}

function rulesInPage(file: string): string {
  return `The page contains the rules of ${file}, so every player could read them. Move them into src/server.ts, and let the page import only what it needs, by name: import { game } from './game.ts'`
}

function stateInPage(file: string, where: string): string {
  return `${where} the defineState of ${file}, so every player could read it. Move it into a file of its own, such as src/state.ts, and let the game import only its type: import type { table } from './state.ts'`
}

function rulesInSourceMaps(file: string): string {
  return `The page's source maps contain the rules of ${file}, so every player could read them. Move them into src/server.ts, or turn build.sourcemap off.`
}
