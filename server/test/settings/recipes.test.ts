/** The files in deploy/ and the commands in the docs use flags and variables that exist. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { expect, it } from 'vitest'
import { variableFor } from '../../src/settings/env-variables.ts'
import { SETTINGS } from '../../src/settings/settings-table.ts'

const root = new URL('../../../', import.meta.url)
const flags = new Set([...SETTINGS.values()].flatMap(({ flag, file }) => [flag, `no-${flag}`, ...(file ? [file] : [])]))
// `tickmesh start` reads these itself.
flags.add('shards').add('shard-url').add('help')
const variables = new Set([...flags].map(variableFor))

function filesIn(folder: string): string[] {
  return readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' })
    .map((name) => folder + name)
    .filter((path) => statSync(new URL(path, root)).isFile())
}

const recipes = [
  ...filesIn('deploy/'),
  ...filesIn('docs/operations/').filter((path) => path.endsWith('.md')),
  'docs/guide/deploying.md',
  'docs/internals/arena.md',
]

it('recipes set only variables that a server reads', () => {
  for (const path of recipes) {
    const named = readFileSync(new URL(path, root), 'utf8').match(/\bTICKMESH_[A-Z_]+\b/g) ?? []
    expect({ path, unknown: named.filter((name) => !variables.has(name)) }).toEqual({ path, unknown: [] })
  }
})

it('recipes give a server only flags that it knows', () => {
  // What follows the name of a program that starts a server, up to the end of the command.
  const commands = /(?:shard\.[jt]s|npm run shard --|tickmesh start)((?:[^\n]*\\\n)*[^\n`#]*)/g
  const found = new Set<string>()
  for (const path of recipes) {
    const text = readFileSync(new URL(path, root), 'utf8')
    const isArguments = path.endsWith('.yaml') && text.includes('--cluster-port')
    const parts = isArguments
      ? text.split('\n').filter((line) => /^\s+(?:- )?["']?--/.test(line))
      : [...text.matchAll(commands)].map(([, given = '']) => given)
    const named = parts.flatMap((part) => part.match(/(?<=(?:^|[\s"'[])--)[a-z][a-z-]*/g) ?? [])
    for (const name of named) found.add(name)
    expect({ path, unknown: named.filter((name) => !flags.has(name) && name !== 'bots') }).toEqual({
      path,
      unknown: [],
    })
  }
  expect(found.size).toBeGreaterThan(8)
})
