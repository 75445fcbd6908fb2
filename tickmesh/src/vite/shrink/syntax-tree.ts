/** Walks through the syntax tree of a chunk (ESTree), and replaces parts of its text. */

/** The parts of a node that this folder reads. */
export interface SyntaxNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly name?: string
  readonly computed?: boolean
  readonly shorthand?: boolean
  readonly key?: SyntaxNode
  readonly property?: SyntaxNode
  readonly callee?: SyntaxNode
  readonly kind?: string
  readonly value?: unknown
  readonly declarations?: readonly SyntaxNode[]
  readonly init?: SyntaxNode | null
  readonly id?: SyntaxNode | null
}

export interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

function isNode(value: object): value is SyntaxNode {
  return 'type' in value && 'start' in value
}

/** Calls `visit` for each node, parents first. */
export function walk(tree: unknown, visit: (node: SyntaxNode, parent?: SyntaxNode) => void, parent?: SyntaxNode): void {
  if (typeof tree !== 'object' || tree === null) return
  const node = isNode(tree) ? tree : undefined
  if (node !== undefined) visit(node, parent)
  for (const part of Object.values(tree)) walk(part, visit, node ?? parent)
}

/** Returns the name in `a.name`, in `{ name: a }` or of a class member. Undefined for all other nodes. */
export function propertyOf(node: SyntaxNode): SyntaxNode | undefined {
  const name = node.key ?? (node.type === 'MemberExpression' ? node.property : undefined)
  return name?.type === 'Identifier' && node.computed !== true ? name : undefined
}

/**
 * Applies the edits, except those within an earlier one. Shorter texts are filled up with spaces and keep their line
 * breaks, so the chunk's source map stays valid. A longer text shifts only the rest of its line.
 */
export function edited(code: string, edits: readonly Edit[]): string {
  let result = ''
  let at = 0
  for (const { start, end, text } of [...edits].sort((a, b) => a.start - b.start)) {
    if (start < at) continue
    result += code.slice(at, start) + text + code.slice(start + text.length, end).replace(/[^\n]/g, ' ')
    at = end
  }
  return result + code.slice(at)
}
