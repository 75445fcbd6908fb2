/**
 * Gives `defineGame` a build name in the builds of page and server, so that a page never plays on a server with other
 * steps. The name is a hash of the module that calls it, and of all that this module imports.
 */
import { existsSync } from 'node:fs'
import type { Plugin, ResolvedConfig } from 'vite'
import { sharedCode } from './collect-game-modules.ts'
import { projectFolder } from './project-folder.ts'
import { GAME_ENVIRONMENT, IN_FRAMEWORK } from './server-environment.ts'
import { sourceHash } from './source-hash.ts'
import { type SyntaxNode, walk } from './syntax-tree.ts'

/** The parts of imports and calls that are read here. */
interface Node extends SyntaxNode {
  readonly source?: Node
  readonly specifiers?: readonly Node[]
  readonly imported?: Node
  readonly local?: Node
  readonly callee?: Node
  readonly object?: Node
  readonly arguments?: readonly Node[]
  readonly properties?: readonly Node[]
}

/** The files that got a name, by that name. */
type Names = ReadonlyMap<string, string>

/** For each project, the names of the side that was built first. Vite may load the plugin anew for the other side. */
const builtFirst = new Map<string, { readonly side: string; readonly names: Names }>()

/** Returns the plugin for the build of one environment. */
export function buildName(config: ResolvedConfig): Plugin {
  // Both sides resolve imports as the page does, so they hash the same files.
  const resolve = config.createResolver()
  const names = new Map<string, string>()
  return {
    name: 'tickmesh:build-name',
    buildStart: () => names.clear(),
    transform: {
      filter: { id: /\.[cm]?[jt]sx?$/, code: 'defineGame' },
      async handler(code, id) {
        const definitions = existsSync(id) ? unnamedDefinitions(this.parse(code)) : []
        if (definitions.length === 0) return undefined
        const name = await sourceHash(
          id,
          sharedCode(this, resolve, projectFolder(config)),
          this.environment.getTopLevelConfig(),
        )
        names.set(name, id)
        let named = code
        for (const { start, end } of definitions.reverse())
          named = `${named.slice(0, start)}{build:"${name}",...${named.slice(start, end)}}${named.slice(end)}`
        return { code: named, map: null }
      },
    },
    buildEnd(error) {
      const side = this.environment.name
      if (error !== undefined || (side !== 'client' && side !== GAME_ENVIRONMENT)) return
      const first = builtFirst.get(config.root)
      if (first === undefined || first.side === side) return void builtFirst.set(config.root, { side, names })
      builtFirst.delete(config.root)
      const problem = disagreement(first.names, names)
      if (problem !== undefined) this.error(problem)
    },
  }
}

/** A side without a name fits all builds. A page may define further games, such as a tutorial. */
function disagreement(one: Names, other: Names): string | undefined {
  const [, differing] = [...one].find(([name, file]) => !other.has(name) && [...other.values()].includes(file)) ?? []
  const isShared = one.size === 0 || other.size === 0 || [...one.keys()].some((name) => other.has(name))
  if (isShared && differing === undefined) return undefined
  const files = differing === undefined ? [...new Set([...one.values(), ...other.values()])] : [differing]
  return files.length === 1
    ? `Client and server got different code from ${files[0]} and its imports, so the server would refuse the client. If a file changed during the build, build again. If a \`define\` or a virtual module differs between the two, give defineGame a \`build\` of your own.`
    : `Client and server define the game in different files, so the server would refuse the client: ${files.join(', ')}. Import the game from one file, or give each defineGame the same \`build\`.`
}

/** The arguments of the calls of Tickmesh's `defineGame`, but for those with a `build` of their own. */
function unnamedDefinitions(tree: unknown): Node[] {
  const functions = new Set<string | undefined>()
  const packages = new Set<string | undefined>()
  const calls: Node[] = []
  walk(tree, (node: Node) => {
    if (node.type === 'CallExpression') calls.push(node)
    if (node.type !== 'ImportDeclaration' || !IN_FRAMEWORK.test(String(node.source?.value))) return
    for (const { type, imported, local } of node.specifiers ?? []) {
      if (type === 'ImportNamespaceSpecifier') packages.add(local?.name)
      else if (imported?.name === 'defineGame') functions.add(local?.name)
    }
  })
  return calls.flatMap(({ callee, arguments: [definition] = [] }) => {
    const isOurs =
      functions.has(callee?.name) || (callee?.property?.name === 'defineGame' && packages.has(callee.object?.name))
    const isNamed = definition?.properties?.some(({ key }) => (key?.name ?? key?.value) === 'build') === true
    return !isOurs || isNamed || definition === undefined || definition.type === 'SpreadElement' ? [] : [definition]
  })
}
