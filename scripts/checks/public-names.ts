/**
 * Compares what the package exports with the list in public-names.txt, and with the docs. `npm run check` reports each
 * difference. `npm run names` adds new names to the list if they are documented, and never removes one.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { exportedNames, type Names } from './exported-names.ts'
import { knownOptions, TABLE, tableText } from './known-options.ts'
import { overviewProblems, UNMENTIONED, unmentionedNames } from './names-in-docs.ts'

const LIST = 'scripts/checks/public-names.txt'
const HEADING = `# The names that programs may rely on, by entry. A line has one export, and after the colon its members.
# \`npm run check\` compares this list with the sources. \`npm run names\` adds new names.
# Names marked @internal are not listed. All others must be mentioned in the docs. Those with a "?" are older than this rule. Add no "?".
`

interface List {
  /** The public names of each entry, such as `tickmesh/client`. */
  readonly names: Names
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
    for (const name of [...all].sort()) {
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

/** Returns the names that `others` lacks. If an export is lacking, its members are not named. */
function lackingIn(others: ReadonlySet<string>, names: ReadonlySet<string>): string[] {
  return [...names].filter((name) => {
    const { owner, member } = split(name)
    return !others.has(name) && (member === undefined || others.has(owner))
  })
}

function differences(listed: Names, exported: Names): Difference[] {
  const gone = (what: string) => ({
    message: `${what} is gone. Bring it back if the docs of a release show it. Otherwise, delete it from ${LIST}.`,
    isAllowed: false,
  })
  const added = (what: string) => ({
    message: `${what} is new. If it should be public, run \`npm run names\`, which adds it to ${LIST}.`,
    isAllowed: true,
  })
  return [...new Set([...listed.keys(), ...exported.keys()])].flatMap((entry) => {
    const [before, now] = [listed.get(entry), exported.get(entry)]
    if (now === undefined) return gone(`${entry}: the entry`)
    if (before === undefined) return added(`${entry}: the entry`)
    return [
      ...lackingIn(now, before).map((name) => gone(`${entry}: the ${name}`)),
      ...lackingIn(before, now).map((name) => added(`${entry}: the ${name}`)),
    ]
  })
}

/** Returns all problems, and what the list should be. */
function compare(root: string): { problems: Difference[]; text: string } {
  const [{ names, exceptions }, exported] = [readList(root), exportedNames(root)]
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

/** Adds the new names to the list. If a name is gone or undocumented, it changes nothing, and returns one line for each. */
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
