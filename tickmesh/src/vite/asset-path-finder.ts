/**
 * Finds the paths that a module builds from its own place, such as `new URL('./map.json', import.meta.url)` or
 * `join(import.meta.dirname, 'maps', name)`. It follows each path through calls and variables to where it is used.
 */
import { posix } from 'node:path'
import querystring from 'node:querystring'
import { type SyntaxNode, walk } from './syntax-tree.ts'

/** Stands for a part of a path that only the running program knows. */
export const UNKNOWN = '\0'
/** Code without one of these words has no anchor. */
export const ANCHOR_WORDS = /import\.meta\.(?:url|dirname|filename|resolve)|__(?:dir|file)name/

export interface PathUse {
  /** The whole path, with `/` between its folders. */
  readonly path: string
  /** The name of the function or class that gets the path, such as `readFileSync`. Empty if the path is not passed on. */
  readonly by: string
  readonly start: number
  readonly end: number
}

/** An expression for the module's own place, with the uses of all paths that are built from it. */
export interface Anchor {
  readonly kind: 'url' | 'dirname' | 'filename' | 'resolve'
  readonly start: number
  readonly end: number
  readonly uses: readonly PathUse[]
}

interface Node extends SyntaxNode {
  readonly object?: Node
  readonly callee?: Node
  readonly arguments?: readonly Node[]
  readonly expressions?: readonly Node[]
  readonly quasis?: readonly { readonly value: { readonly cooked: string } }[]
  readonly operator?: string
  readonly left?: Node
  readonly right?: Node
  readonly meta?: Node
  readonly kind?: string
  readonly id?: Node | null
  readonly init?: Node | null
}

/** These give the same place in another form. */
const SAME_PLACE = /^(?:fileURLToPath|pathToFileURL|normalize|decodeURI(?:Component)?|String|href|pathname|toString)$/
const PASSES_ON = /^(?:(?:Conditional|Logical|Parenthesized|TSAs|TSNonNull)Expression)$/

/** `file` is the module's path, and `tree` its syntax tree. */
export function anchorsOf(tree: unknown, file: string): Anchor[] {
  const paths = new AssetPathFinder(tree)
  return paths.nodes.flatMap((node) => {
    const kind = paths.anchorKind(node)
    if (kind === undefined) return []
    const uses = paths.usesOf(node, kind === 'dirname' ? posix.dirname(file) : file, [])
    return [{ kind, start: node.start, end: node.end, uses }]
  })
}

/** The name of what a call calls: `join` for `join(a)` and for `path.join(a)`. */
function calledBy({ callee }: Node): string {
  return callee?.name ?? callee?.property?.name ?? ''
}

class AssetPathFinder {
  readonly nodes: Node[] = []
  readonly #parents = new Map<Node, Node | undefined>()

  constructor(tree: unknown) {
    walk(tree, (node, parent) => {
      this.nodes.push(node)
      this.#parents.set(node, parent)
    })
  }

  anchorKind(node: Node): Anchor['kind'] | undefined {
    const isMeta = node.object?.meta?.name === 'import'
    const name = isMeta ? node.property?.name : /^__(dirname|filename)$/.exec(node.name ?? '')?.[1]
    if (name !== 'resolve' && name !== 'url' && name !== 'dirname' && name !== 'filename') return undefined
    if (isMeta) return name
    // Many modules declare `__dirname` themselves.
    const isBound = this.nodes.some((one) => one.name === node.name && this.#isBinding(one))
    return !isBound && this.#isReference(node) ? name : undefined
  }

  /** `node` has the value `path`. `passed` has the variables on the way here, so that a circle ends. */
  usesOf(node: Node, path: string, passed: readonly Node[]): PathUse[] {
    const parent = this.#parents.get(node)
    if (parent === undefined || parent.type === 'UnaryExpression' || passed.includes(parent)) return []
    const next = this.#valueOf(parent, node, path)
    if (next !== undefined) return /^\w{2,}:/.test(next) ? [] : this.usesOf(parent, next, passed)
    const use = { path, by: parent.arguments === undefined ? '' : calledBy(parent), start: node.start, end: node.end }
    if (use.by === 'createRequire') return this.#required(parent, path)
    if (parent.type !== 'VariableDeclarator' || parent.id?.name === undefined) return [use]
    const uses = this.#readers(parent).flatMap((reader) => this.usesOf(reader, path, [...passed, parent]))
    return this.#scopeOf(parent)?.type === 'ExportNamedDeclaration' ? [use, ...uses] : uses
  }

  /** The path that `parent` makes of its part `node`, or undefined if it makes none. */
  #valueOf(parent: Node, node: Node, path: string): string | undefined {
    const [first, ...rest] = parent.arguments ?? []
    const called = calledBy(parent)
    if (PASSES_ON.test(parent.type) || SAME_PLACE.test(called) || SAME_PLACE.test(parent.property?.name ?? ''))
      return path
    if (parent.callee === node && this.anchorKind(node) === 'resolve') {
      const text = this.#textOf(first)
      return text.startsWith('.') ? urlPath(text, path) : `package:${text}`
    }
    if (parent.callee === node && node.property?.name === 'toString') return path
    if (parent.operator === '+' && parent.left === node) return posix.normalize(path + this.#textOf(parent.right))
    if (parent.expressions?.[0] === node && parent.quasis?.[0]?.value.cooked === '')
      return posix.normalize(path + this.#textOf(parent).slice(UNKNOWN.length))
    if (called === 'URL') return first === node ? path : urlPath(this.#textOf(first), path)
    if (first !== node) return undefined
    if (called === 'dirname') return posix.dirname(path)
    const isJoin = called === 'join' || called === 'resolve'
    return isJoin ? posix.join(path, ...rest.map((part) => this.#textOf(part))) : undefined
  }

  #textOf(node: Node | null | undefined, depth = 0): string {
    if (node === undefined || node === null || depth > 8) return UNKNOWN
    const text = (part: Node | null | undefined) => this.#textOf(part, depth + 1)
    if (typeof node.value === 'string') return node.value
    if (node.operator === '+' && node.left !== undefined) return text(node.left) + text(node.right)
    if (node.quasis !== undefined)
      return node.quasis
        .map(({ value }, at) => (at === 0 ? '' : text(node.expressions?.[at - 1])) + value.cooked)
        .join('')
    if (node.type !== 'Identifier') return UNKNOWN
    const [only, ...others] = this.nodes.filter((one) => one.name === node.name && this.#isBinding(one))
    const declarator = only && this.#parents.get(only)
    const isConstant = declarator !== undefined && this.#parents.get(declarator)?.kind === 'const'
    return isConstant && others.length === 0 ? text(declarator.init) : UNKNOWN
  }

  /** The files that the function from `createRequire` loads by a relative path, such as a native addon. */
  #required(made: Node, path: string): PathUse[] {
    const declarator = this.#parents.get(made)
    const functions = declarator?.type === 'VariableDeclarator' ? this.#readers(declarator) : [made]
    return functions.flatMap((one) => {
      const { start, end, arguments: [name] = [] } = this.#parents.get(one) ?? one
      const text = this.#textOf(name)
      return text.startsWith('.') ? [{ path: posix.join(posix.dirname(path), text), by: 'require', start, end }] : []
    })
  }

  #readers(declarator: Node): Node[] {
    const scope = this.#scopeOf(declarator)
    const { start, end } = scope?.type === 'BlockStatement' ? scope : { start: 0, end: Number.POSITIVE_INFINITY }
    const isReader = (one: Node) => one.name === declarator.id?.name && this.#isReference(one)
    return this.nodes.filter((one) => one.start >= start && one.end <= end && isReader(one))
  }

  #scopeOf(declarator: Node): Node | undefined {
    return this.#parents.get(this.#parents.get(declarator) ?? declarator)
  }

  #isBinding(node: Node): boolean {
    const parent = this.#parents.get(node)
    const isParameter = parent?.type.includes('Function') === true && !('body' in parent && parent.body === node)
    return parent?.id === node || isParameter || parent?.type === 'ImportSpecifier'
  }

  #isReference(node: Node): boolean {
    const parent = this.#parents.get(node)
    const isName = (parent?.key === node || parent?.property === node) && parent.computed !== true
    return node.type === 'Identifier' && !isName && !this.#isBinding(node)
  }
}

/** What `new URL(text, base)` names. An address with a scheme stays as it is. */
function urlPath(text: string, base: string): string {
  if (/^\w{2,}:/.test(text)) return text
  const path = querystring.unescape(text.replace(/[?#].*/s, ''))
  if (path.startsWith('/')) return `file:${path}`
  return posix.join(base.endsWith('/') ? base : posix.dirname(base), path.replace(/(?<=^|\/)\.\.?$/, '$&/'))
}
