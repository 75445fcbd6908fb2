/** Finds the public names that the docs for authors and operators leave out. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Names } from './exported-names.ts'

const FOLDERS = ['docs/guide', 'docs/recipes', 'docs/manual', 'docs/operations', 'docs/reference']
const OVERVIEW = 'docs/manual/imports.md'

export const UNMENTIONED = `is public, but no page mentions it. If authors or operators need it, explain it, with its name in backticks, in one of ${FOLDERS.join(', ')}. If not, do not export it, or write /** @internal */ above its declaration.`

/** Returns the code blocks of a page, and what it has in backticks. */
function codeOf(page: string): string[] {
  return page.match(/```.*?```|`[^`\n]+`/gs) ?? []
}

/**
 * Returns the names that stand in no code of a page, as `tickmesh/client: the type Room.resumed`. A page
 * writes `room.send`, not the type's name, so any `send` counts as a mention of `Room.send`.
 */
export function unmentionedNames(root: string, names: Names): string[] {
  const code = FOLDERS.flatMap((folder) => readdirSync(join(root, folder)).map((file) => join(root, folder, file)))
    .filter((path) => path.endsWith('.md'))
    .flatMap((path) => codeOf(readFileSync(path, 'utf8')))
    .join('\n')
  const words = new Set(code.match(/\w+/g))
  // The member of a union of strings may be any text, such as `press-refused`.
  const isMentioned = (text: string) => (/^\w+$/.test(text) ? words.has(text) : code.includes(text))
  return [...names].flatMap(([entry, exported]) =>
    [...exported]
      .filter((name) => !isMentioned(name.replace(/^\w+ ([^.]*\.)?/, '')))
      .map((name) => `${entry}: the ${name}`),
  )
}

/** Under the heading of each entry, the overview must list all its values. It may list types, too. */
export function overviewProblems(root: string, names: Names): string[] {
  const sections = readFileSync(join(root, OVERVIEW), 'utf8').split(/^## /m)
  return [...names].flatMap(([entry, exported]) => {
    const section = sections.find((text) => text.split(/\s/, 1)[0] === entry) ?? ''
    const listed = codeOf(section).map((code) => code.slice(1, -1))
    const values = [...exported].flatMap((name) => /^value ([^.]+)$/.exec(name)?.[1] ?? [])
    return [
      ...values
        .filter((name) => !listed.includes(name))
        .map((name) => `${OVERVIEW} lacks \`${name}\`. Add it under "## ${entry}", or mark it as @internal.`),
      ...listed
        .filter((name) => !values.includes(name) && !exported.has(`type ${name}`))
        .map((name) => `${OVERVIEW} lists \`${name}\`, which ${entry} does not export for authors. Remove it there.`),
    ]
  })
}
