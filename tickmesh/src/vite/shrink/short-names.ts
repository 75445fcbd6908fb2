/** Gives short names to the properties that only Tickmesh's client uses. Minifiers shorten only variables. */
import { INTERNAL_NAMES } from './internal-names.ts'
import { type Edit, propertyOf, type SyntaxNode, walk } from './syntax-tree.ts'

const LETTERS = 'etnriaoscludfpmhgvybxSCwTEDOkAjMNPFILRzBVHUWGKqJYXZQ'

/** The short name of each property. It is '' for a method that no code calls, such as one that only servers need. */
export type ShortNames = ReadonlyMap<string, string>

function* letterNames(): Generator<string, never> {
  for (let count = 1; ; count++) {
    let name = ''
    for (let rest = count; rest > 0; rest = Math.floor((rest - 1) / LETTERS.length))
      name += LETTERS[(rest - 1) % LETTERS.length]
    yield name
  }
}

/**
 * `client` has the syntax trees of the client's modules. A name among the `words` of the page stays as it is. The most
 * frequent names become the shortest.
 */
export function chooseShortNames(client: unknown, words: ReadonlySet<string>): ShortNames {
  const counts = new Map<string, number>()
  const used = new Set<string>()
  walk(client, (node) => {
    const name = propertyOf(node)?.name
    if (name === undefined) return
    counts.set(name, (counts.get(name) ?? 0) + 1)
    if (node.type !== 'MethodDefinition') used.add(name)
  })
  const letters = letterNames()
  const freeName = (): string => {
    const { value } = letters.next()
    return words.has(value) || counts.has(value) ? freeName() : value
  }
  const internal = [...counts].filter(([name]) => INTERNAL_NAMES.has(name) && !words.has(name))
  return new Map(internal.sort(([, a], [, b]) => b - a).map(([name]) => [name, used.has(name) ? freeName() : '']))
}

export function nameEdit(names: ShortNames, node: SyntaxNode): Edit | undefined {
  const { name = '', start, end } = propertyOf(node) ?? node
  const short = propertyOf(node) === undefined ? undefined : names.get(name)
  if (short === undefined) return undefined
  if (short === '') return { start: node.start, end: node.end, text: ';' }
  return { start, end, text: node.shorthand === true ? `${short}:${name}` : short }
}
