/**
 * Checks the walks through the code in ARCHITECTURE.md. Each row of their tables links to one file and names the
 * functions by which the story runs there: `Class.method` is written as `method`.
 */
import { parseAst } from 'vite'
import type { SourceFile } from './source-file.ts'

const PAGE = 'ARCHITECTURE.md'
/** The tables, by the start of their heading, and how many files a newcomer may have to read for each. */
const walks = [
  { heading: '## An input', maxFiles: 12 },
  { heading: '## A trade', maxFiles: 10 },
  { heading: '## A delivery', maxFiles: 10 },
  { heading: '## A shard dies', maxFiles: 15 },
]
const functionTypes = new Set(['FunctionExpression', 'ArrowFunctionExpression'])

const isRecord = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

/** Returns the names of all functions and methods that are declared below a node of the syntax tree. */
function declaredIn(node: unknown): string[] {
  if (Array.isArray(node)) return node.flatMap(declaredIn)
  if (!isRecord(node)) return []
  const isFunction =
    node.type === 'FunctionDeclaration' ||
    node.type === 'MethodDefinition' ||
    [node.value, node.init].some((value) => isRecord(value) && functionTypes.has(String(value.type)))
  const name = node.key ?? node.id
  const own =
    isFunction && isRecord(name) && typeof name.name === 'string'
      ? [name.type === 'PrivateIdentifier' ? `#${name.name}` : name.name]
      : []
  return [...own, ...Object.values(node).flatMap(declaredIn)]
}

function problemsOfRow(row: string, files: readonly SourceFile[]): string[] {
  const [, , place = '', functions = ''] = row.split('|')
  const path = /\]\(([^)]+)\)/.exec(place)?.[1]
  const names = [...functions.matchAll(/`([^`]+)`/g)].map(([, name = '']) => name)
  if (path === undefined || names.length === 0)
    return ['lacks a link to a file in its second column, or names of functions in its third']
  const file = files.find((known) => known.path === path)
  if (file === undefined) return [`names ${path}, which does not exist`]
  const declared = [...new Set(declaredIn(parseAst(file.lines.join('\n'), { lang: 'ts' })))]
  return names
    .filter((name) => !declared.includes(name))
    .map((name) => `names the function ${name}, but ${path} declares only: ${declared.join(', ')}`)
}

/** Returns one line of text for each row that is not true any more. It begins with `file:line`. */
export function outdatedWalks(files: readonly SourceFile[]): string[] {
  const lines = files.find(({ path }) => path === PAGE)?.lines ?? []
  return walks.flatMap(({ heading, maxFiles }) => {
    const first = lines.findIndex((line) => line.startsWith(heading))
    if (first < 0) return [`${PAGE} has no heading that begins with "${heading}"`]
    const end = lines.findIndex((line, index) => index > first && line.startsWith('## '))
    const rows = [...lines.entries()].slice(first, end < 0 ? undefined : end).filter(([, line]) => /^\| \d/.test(line))
    const problems = rows.flatMap(([index, row]) =>
      problemsOfRow(row, files).map((problem) => `${PAGE}:${index + 1} ${problem}`),
    )
    if (rows.length >= 1 && rows.length <= maxFiles) return problems
    return [...problems, `${PAGE}:${first + 1} has a table of ${rows.length} files. It must have 1 to ${maxFiles}`]
  })
}

/** Returns one line of text for each type on the page that no source file declares. */
export function unknownTypes(files: readonly SourceFile[]): string[] {
  const code = files.filter(({ path }) => path.includes('/src/')).flatMap(({ lines }) => lines)
  const declared = new Set(code.map((line) => /^(?:export )?(?:class|interface|type) (\w+)/.exec(line)?.[1]))
  return (files.find(({ path }) => path === PAGE)?.lines ?? []).flatMap((line, index) =>
    [...line.matchAll(/`([A-Z][a-z]\w+)`/g)]
      .filter(([, name]) => !declared.has(name))
      .map(([, name]) => `${PAGE}:${index + 1} names the type ${name}, which does not exist`),
  )
}
