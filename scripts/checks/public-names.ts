/**
 * Compares what the packages export with the list in public-names.txt, and with the docs. `npm run check` reports each
 * difference. `npm run names` adds new names to the list if they are marked or documented, and never removes one.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { exportedNames, type Names } from './exported-names.ts'
import { knownOptions, TABLE, tableText } from './known-options.ts'
import { overviewProblems, UNMENTIONED, unmentionedNames } from './names-in-docs.ts'

const LIST = 'public-names.txt'
const PACKAGES = ['tickmesh', 'shared', 'server', 'client-sdk']
/** Only the packages themselves use these entries. Games cannot rely on them. */
const INNER_ENTRIES = [
  '@tickmesh/shared/internal',
  '@tickmesh/client/internal',
  '@tickmesh/client/journey',
  '@tickmesh/server/host',
  '@tickmesh/server/internal',
  '@tickmesh/server/memory-saves',
  '@tickmesh/server/try-saves',
  '@tickmesh/server/database',
  '@tickmesh/server/ranking',
  '@tickmesh/server/rules',
]
/** Games do not need these entries, so they get no further exports. The types in them may get new members. */
const CLOSED_ENTRIES = [
  'tickmesh/server/cluster',
  'tickmesh/server/advanced',
  'tickmesh/testing/advanced',
  '@tickmesh/server/cluster',
  '@tickmesh/server/advanced',
]
const HEADING = `# The names that programs may rely on, by entry. A line has one export, and after the colon its members.
# \`npm run check\` compares this list with the sources. \`npm run names\` adds new names.
# Each name must be marked @internal, or mentioned in the docs. Those with a "?" are older than this rule. Add no "?".
`

interface List {
  /** The public names of each entry, such as `tickmesh/client`. */
  readonly names: ReadonlyMap<string, ReadonlySet<string>>
  /** The names with a `?`, as `tickmesh/client: the type Room.resumed`. */
  readonly exceptions: ReadonlySet<string>
}

interface Difference {
  readonly message: string
  /** True if `npm run names` may add it to the list. */
  readonly isAllowed: boolean
}

/** Splits `type Room.send` into `type Room` and `send`. The member may contain dots. */
function split(name: string): { owner: string; member?: string } {
  const dot = name.indexOf('.')
  return dot < 0 ? { owner: name } : { owner: name.slice(0, dot), member: name.slice(dot + 1) }
}

/** `exceptions` has the names that get a `?`. */
function textOf(names: Names, exceptions: ReadonlySet<string>): string {
  const sections = [...names].map(([entry, all]) => {
    const lines: string[][] = []
    for (const name of [...all.keys()].sort()) {
      const { owner, member } = split(name)
      const sign = exceptions.has(`${entry}: the ${name}`) ? '?' : ''
      if (member === undefined) lines.push([owner + sign])
      else lines.at(-1)?.push(member + sign)
    }
    const texts = lines.map(([owner, ...members]) => (members.length === 0 ? owner : `${owner}: ${members.join(', ')}`))
    return `[${entry}]\n${texts.join('\n')}\n`
  })
  return [HEADING, ...sections].join('\n')
}

function readList(root: string): List {
  const names = new Map<string, Set<string>>()
  const exceptions = new Set<string>()
  let entry = ''
  const add = (written: string) => {
    const name = written.replace(/\?$/, '')
    names.get(entry)?.add(name)
    if (name !== written) exceptions.add(`${entry}: the ${name}`)
    return name
  }
  for (const line of readFileSync(join(root, LIST), 'utf8').split(/\r?\n/)) {
    if (line.startsWith('[')) {
      entry = line.slice(1, -1)
      names.set(entry, new Set())
    } else if (line !== '' && !line.startsWith('#')) {
      const [written = '', members] = line.split(/: (.*)/)
      const owner = add(written)
      for (const member of members?.split(', ') ?? []) add(`${owner}.${member}`)
    }
  }
  return { names, exceptions }
}

function publicNames(root: string): Names {
  const isForAuthors = (entry: string) => entry.startsWith('tickmesh') && !CLOSED_ENTRIES.includes(entry)
  return new Map([...exportedNames(root, PACKAGES, isForAuthors)].filter(([entry]) => !INNER_ENTRIES.includes(entry)))
}

/** Returns the names that `others` lacks. If an export is lacking, its members are not named. */
function lackingIn(others: ReadonlySet<string>, names: ReadonlySet<string>): string[] {
  return [...names].filter((name) => {
    const { owner, member } = split(name)
    return !others.has(name) && (member === undefined || others.has(owner))
  })
}

function differences(listed: List['names'], exported: Names): Difference[] {
  const gone = (what: string) => ({
    message: `${what} is gone. Bring it back, because released names must keep working. If it was never released, delete it from ${LIST}.`,
    isAllowed: false,
  })
  const added = (what: string) => ({
    message: `${what} is new. If it should be public, run \`npm run names\`, which adds it to ${LIST}.`,
    isAllowed: true,
  })
  const refused = (what: string) => ({
    message: `${what} is new, but this entry gets no further names. Remove the export, and import the name from its own file.`,
    isAllowed: false,
  })
  return [...new Set([...listed.keys(), ...exported.keys()])].flatMap((entry) => {
    const [before, marks] = [listed.get(entry), exported.get(entry)]
    if (marks === undefined) return gone(`${entry}: the entry`)
    if (before === undefined) return added(`${entry}: the entry`)
    const now = new Set(marks.keys())
    const isRefused = (name: string) => CLOSED_ENTRIES.includes(entry) && split(name).member === undefined
    return [
      ...lackingIn(now, before).map((name) => gone(`${entry}: the ${name}`)),
      ...lackingIn(before, now).map((name) => (isRefused(name) ? refused : added)(`${entry}: the ${name}`)),
    ]
  })
}

/** Returns all problems, and what the list should be. */
function compare(root: string): { problems: Difference[]; text: string } {
  const [{ names, exceptions }, exported] = [readList(root), publicNames(root)]
  const unmentioned = unmentionedNames(root, exported)
  const gaps = [
    ...unmentioned.filter((name) => !exceptions.has(name)).map((name) => `${name} ${UNMENTIONED}`),
    ...overviewProblems(root, exported),
  ]
  return {
    problems: [...gaps.map((message) => ({ message, isAllowed: false })), ...differences(names, exported)],
    text: textOf(exported, new Set(unmentioned)),
  }
}

/** Returns one line for each difference between the list and the sources, and for each gap in the docs. */
export function publicNameProblems(root: string): string[] {
  return compare(root).problems.map(({ message }) => message)
}

/** Adds the new names to the list. If a name is gone or refused, it changes nothing, and returns one line for each. */
export function addPublicNames(root: string): string[] {
  const { problems, text } = compare(root)
  const refused = problems.filter(({ isAllowed }) => !isAllowed)
  if (refused.length === 0) writeFileSync(join(root, LIST), text)
  return refused.map(({ message }) => message)
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const root = fileURLToPath(new URL('../..', import.meta.url))
  writeFileSync(join(root, TABLE), tableText(knownOptions(root)))
  const problems = addPublicNames(root)
  console.log([...problems, problems.length === 0 ? `${LIST} is up to date.` : `${LIST} was not changed.`].join('\n'))
  if (problems.length > 0) process.exitCode = 1
}
