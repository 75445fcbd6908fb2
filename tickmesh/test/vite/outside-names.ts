/** Finds the property names of the client that are known outside of its code. A build must not shorten these. */
import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { parseSync } from 'vite'
import { propertyOf, type SyntaxNode, walk } from '../../src/vite/shrink/syntax-tree.ts'

const root = fileURLToPath(new URL('../../../', import.meta.url))
const ENTRIES = ['shared/src/authors.ts', 'client-sdk/src/index.ts', 'client-sdk/src/netgraph/index.ts']
/** Their types describe what is sent, what is stored, or what the browser offers. */
const AT_THE_EDGE = /wire\/messages\/|connection\/|link\/link|channel|ice-servers|journal\/|saved-session/
/** Exported types refer to theirs, as `Game` does to `CompiledGame`, but only for Tickmesh's own use. */
const INSIDE = /shared\/src\/(world|sim|wire\/(bytes|inputs|snapshots))\/|game\/compiled|hit-finder/

interface TypedNode extends SyntaxNode {
  readonly typeName?: SyntaxNode
  readonly expression?: SyntaxNode
  readonly declaration?: SyntaxNode | null
  readonly exported?: SyntaxNode
}

function filesOf(folder: string, ending: string): string[] {
  const names = readdirSync(`${root}${folder}`, { recursive: true, encoding: 'utf8' })
  return names.filter((name) => name.endsWith(ending)).map((name) => `${folder}/${name}`)
}

function nodesOf(tree: unknown): TypedNode[] {
  const nodes: TypedNode[] = []
  walk(tree, (node) => nodes.push(node))
  return nodes
}

const treeOf = (file: string) => parseSync(file, readFileSync(`${root}${file}`, 'utf8')).program
const files = [...filesOf('shared/src', '.ts'), ...filesOf('client-sdk/src', '.ts')]
const sources = new Map(files.map((file) => [file, nodesOf(treeOf(file))]))
const nodesIn = (isWanted: (file: string) => boolean) =>
  [...sources].flatMap(([file, nodes]) => (isWanted(file) ? nodes : []))
const allNodes = nodesIn(() => true)

/** The members that types declare, without the properties that code only reads. */
function membersOf(nodes: readonly TypedNode[]): string[] {
  const declarations = nodes.filter(({ type }) => /Signature$|Definition$/.test(type))
  return declarations.flatMap((node) => propertyOf(node)?.name ?? [])
}

/** The members of all types that authors can reach from an export. */
function publicNames(): string[] {
  const declarations = nodesIn((file) => !INSIDE.test(file)).filter(({ type }) =>
    /^(TSInterface|TSTypeAlias|Class|Function)Declaration$/.test(type),
  )
  const reached = new Set(ENTRIES.flatMap((file) => sources.get(file) ?? []).map(({ exported }) => exported?.name))
  const names: string[] = []
  for (const name of reached) {
    for (const declaration of declarations.filter(({ id }) => id?.name === name)) {
      const nodes = nodesOf(withoutCode(declaration))
      names.push(...membersOf(nodes))
      for (const { type, typeName, expression } of nodes)
        reached.add(type === 'TSInterfaceHeritage' ? expression?.name : typeName?.name)
    }
  }
  return names
}

/** Leaves out the bodies of functions, and the private members of classes. */
function withoutCode(declaration: SyntaxNode): unknown {
  const isHidden = (node?: SyntaxNode) => node?.type === 'BlockStatement' || node?.key?.type === 'PrivateIdentifier'
  return JSON.parse(JSON.stringify(declaration, (_key, node) => (isHidden(node) ? undefined : node)))
}

/** The members of everything that the language and the browser define. */
function platformNames(): string[] {
  const libraries = filesOf('node_modules/@typescript', '.d.ts').filter((file) => /\/lib\.(dom|es)[^/]*$/.test(file))
  return libraries.flatMap((file) =>
    [...readFileSync(`${root}${file}`, 'utf8').matchAll(/^\s+(?:readonly |get |set )?(\w+)\??[:(<]/gm)].flatMap(
      ([, name]) => name ?? [],
    ),
  )
}

const isData = ({ type }: SyntaxNode) => type === 'TSPropertySignature'

export const outsideNames: Readonly<Record<string, ReadonlySet<string>>> = {
  'authors use it': new Set(publicNames()),
  'it is sent or stored': new Set(membersOf(nodesIn((file) => AT_THE_EDGE.test(file)).filter(isData))),
  'the browser defines it': new Set(platformNames()),
  'entities have it beside their fields': new Set(membersOf(nodesIn((file) => /-view\.ts$/.test(file)))),
  'a file of the client exports it': new Set(allNodes.flatMap(({ declaration }) => declaration?.id?.name ?? [])),
  'a string may name it': new Set(allNodes.flatMap(({ value }) => (typeof value === 'string' ? value : []))),
}
