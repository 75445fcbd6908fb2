/** Walks through the syntax tree of a module (ESTree). */

/** The parts of a node that the plugin reads. */
export interface SyntaxNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly name?: string
  readonly value?: unknown
  readonly computed?: boolean
  readonly key?: SyntaxNode
  /** Read it only from a loop: other nodes may have a list here. */
  readonly body?: SyntaxNode
  readonly property?: SyntaxNode
}

function isNode(value: unknown): value is SyntaxNode {
  return typeof value === 'object' && value !== null && 'type' in value && 'start' in value
}

/** Calls `visit` for each node, parents first. */
export function walk(tree: unknown, visit: (node: SyntaxNode, parent?: SyntaxNode) => void, parent?: SyntaxNode): void {
  if (typeof tree !== 'object' || tree === null) return
  const node = isNode(tree) ? tree : undefined
  if (node !== undefined) visit(node, parent)
  // Most parts are numbers and texts, and `Object.values` would copy them for each node.
  for (const key in tree) {
    const part = (tree as Readonly<Record<string, unknown>>)[key]
    if (typeof part === 'object') walk(part, visit, node ?? parent)
  }
}
