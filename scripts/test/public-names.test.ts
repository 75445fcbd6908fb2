/** Tests the list of public names with the real compiler, on four tiny packages. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { addPublicNames, publicNameProblems } from '../checks/public-names.ts'
import { withInnerNamesDeprecated } from '../package/inner-names.mjs'

const manifest = (name: string, sources: Record<string, string>) =>
  JSON.stringify({
    name,
    exports: Object.fromEntries(Object.entries(sources).map(([path, source]) => [path, { source }])),
  })

const FILES = {
  'public-names.txt': '',
  'docs/guide/index.md':
    'Prose does not count: kick. `room.send()`, `Room.open`, `leave`\n```\nCode: full, no room\n```',
  'docs/recipes/index.md': '',
  'docs/operations/index.md': '',
  'docs/manual/imports.md': '## tickmesh\n`join`, `Room`',
  'tickmesh/tsconfig.json': '{ "compilerOptions": { "lib": ["ES5"], "types": [], "target": "ES2023" } }',
  'tickmesh/package.json': manifest('tickmesh', { '.': './index.ts', './server/cluster': './cluster.ts' }),
  'tickmesh/index.ts': "export * from './join'\nexport { Room } from './room'",
  'tickmesh/join.ts': "export function join() {}\nexport type Code = 'full' | 'no room'",
  'tickmesh/room.ts': 'export class Room extends Error { static open() {}; send() {}; private seat = 0; #tick = 0 }',
  'tickmesh/cluster.ts': 'export interface Shard { name: string }',
  'shared/package.json': manifest('@tickmesh/shared', { './internal': './internal.ts' }),
  'shared/internal.ts': 'export const inner = 1',
  'server/package.json': manifest('@tickmesh/server', {}),
  'client-sdk/package.json': manifest('@tickmesh/client', {}),
}

let root = ''
const read = (file: string) => readFileSync(join(root, file), 'utf8')
const change = (file: keyof typeof FILES, from: string, to: string) =>
  writeFileSync(join(root, file), read(file).replace(from, to))

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'tickmesh-names-'))
  for (const [file, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), text)
  }
  addPublicNames(root)
})
afterEach(() => rmSync(root, { recursive: true }))

it('the list has the values, types and public members of each public entry', { tags: ['long'] }, () => {
  expect(read('public-names.txt').trim().split('\n').slice(4)).toEqual([
    '[tickmesh]',
    'type Code: full, no room',
    'type Room: send',
    'value Room: open',
    'value join',
    '',
    '[tickmesh/server/cluster]',
    'type Shard: name',
  ])
  expect(publicNameProblems(root)).toEqual([])
})

it.each([
  ['tickmesh: the value join is gone', 'tickmesh/join.ts', 'export function', 'function'],
  ['tickmesh: the type Code is gone', 'tickmesh/join.ts', 'export type', 'type'],
  ['tickmesh: the value Room is gone', 'tickmesh/index.ts', 'export {', 'export type {'],
  ['tickmesh: the type Room.send is gone', 'tickmesh/room.ts', 'send', 'private send'],
  [
    'tickmesh/server/cluster: the entry is gone',
    'tickmesh/package.json',
    ',"./server/cluster":{"source":"./cluster.ts"}',
    '',
  ],
  ['tickmesh/server/cluster: the type Voter is new, but', 'tickmesh/cluster.ts', '}', '}\nexport type Voter = 1'],
  ['tickmesh: the type Room.send is public, but no page', 'docs/guide/index.md', 'room.send()', 'room.sender'],
  ['imports.md lacks `leave`', 'tickmesh/join.ts', '{}', '{}\nexport function leave() {}'],
  ['imports.md lists `join`, which', 'tickmesh/join.ts', 'export', '/** @internal */\nexport'],
] as const)(
  'the check fails and the list stays as it is if it must say "%s"',
  { tags: ['long'] },
  (message, file, from, to) => {
    const list = read('public-names.txt')
    change(file, from, to)
    expect(addPublicNames(root)).toContainEqual(expect.stringContaining(message))
    expect(read('public-names.txt')).toBe(list)
    expect(publicNameProblems(root)).toContainEqual(expect.stringContaining(message))
  },
)

it.each([
  [
    'tickmesh: the value kick is new',
    'tickmesh/join.ts',
    '{}',
    '{}\n/** @internal */\nexport const kick = { all: true }',
  ],
  ['tickmesh/server/cluster: the type Shard.port is new', 'tickmesh/cluster.ts', '{', '{ port: number;'],
  ['@tickmesh/shared/maps: the entry is new', 'shared/package.json', './internal', './maps'],
] as const)('the check says "%s" until the list is updated', { tags: ['long'] }, (message, file, from, to) => {
  change(file, from, to)
  expect(publicNameProblems(root)).toEqual([expect.stringMatching(`${message}.*npm run names`)])
  expect(addPublicNames(root)).toEqual([])
  expect(publicNameProblems(root)).toEqual([])
})

it('a new member needs a mention or a mark, and neither `npm run names` nor a line in the list gets around that', {
  tags: ['long'],
}, () => {
  const refusal = [expect.stringMatching(/^tickmesh: the type Room.kick is public, but no page mentions it.*@internal/)]
  change('tickmesh/room.ts', 'send', 'kick() {};\n/** @internal */\nmute() {}; send')
  expect(addPublicNames(root)).toEqual(refusal)
  change('public-names.txt', 'send', 'kick, mute, send')
  expect(publicNameProblems(root)).toEqual(refusal)
})

it('a name that is older than that rule keeps its "?" until a page mentions it', { tags: ['long'] }, () => {
  change('tickmesh/room.ts', 'send', 'kick() {}; send')
  change('public-names.txt', 'send', 'kick?, send')
  expect(addPublicNames(root)).toEqual([])
  expect(read('public-names.txt')).toContain('type Room: kick?, send')
  change('docs/guide/index.md', 'kick', '`room.kick`')
  expect(addPublicNames(root)).toEqual([])
  expect(read('public-names.txt')).toContain('type Room: kick, send')
})

it("the package's types call marked names deprecated, and all names of the cluster's entry", () => {
  const deprecated = (path: string, text: string) =>
    [...withInnerNamesDeprecated(path, text).matchAll(/@deprecated [^/]*\/\s+(?:type )?(\w+)/g)].map(([, name]) => name)
  const members =
    '/** @internal Raw. */\nrawMin: 1\n/** Public. */\nnames: 1\n/**\n * Raw.\n * @internal\n */\nrawMax: 1'
  expect(deprecated('shared/dist/field.d.ts', members)).toEqual(['rawMin', 'rawMax'])
  const lists = "export { Swim, type Life, } from './a.ts';\nexport type { View } from './b.ts';"
  expect(deprecated('server/dist/cluster/index.d.ts', lists)).toEqual(['Swim', 'Life', 'View'])
  expect(deprecated('server/dist/authors.d.ts', lists)).toEqual([])
})
