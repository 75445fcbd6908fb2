/** Tests the list of public names with the real compiler, on a tiny package. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { addPublicNames, publicNameProblems } from '../checks/public-names.ts'

const manifest = (name: string, sources: Record<string, string>) =>
  JSON.stringify({
    name,
    exports: Object.fromEntries(Object.entries(sources).map(([path, source]) => [path, { source }])),
  })

const FILES = {
  'scripts/checks/public-names.txt': '',
  'docs/guide/index.md':
    'Prose does not count: kick. `room.send()`, `Room.open`, `leave`\n```\nCode: full, no room\n```',
  'docs/recipes/index.md': '',
  'docs/reference/index.md': '',
  'docs/operations/index.md': '`Shard`, `name`, `port`',
  'docs/manual/imports.md': '## tickmesh\n`join`, `Room`',
  'tickmesh/tsconfig.json': '{ "compilerOptions": { "lib": ["ES5"], "types": [], "target": "ES2023" } }',
  'tickmesh/package.json': manifest('tickmesh', {
    '.': './index.ts',
    './server': './server.ts',
    './testing/advanced': './lab.ts',
  }),
  'tickmesh/index.ts': "export * from './join'\nexport { Room } from './room'",
  'tickmesh/join.ts': "export function join() {}\nexport type Code = 'full' | 'no room'",
  'tickmesh/room.ts': 'export class Room extends Error { static open() {}; send() {}; private seat = 0; #tick = 0 }',
  'tickmesh/server.ts': 'export interface Shard { name: string }',
  'tickmesh/lab.ts': 'export interface Shard { name: string }',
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
  expect(read('scripts/checks/public-names.txt').trim().split('\n').slice(4)).toEqual([
    '[tickmesh]',
    'type Code: full, no room',
    'type Room: send',
    'value Room: open',
    'value join',
    '',
    '[tickmesh/server]',
    'type Shard: name',
  ])
  expect(publicNameProblems(root)).toEqual([])
})

it.each([
  ['tickmesh: the value join is gone', 'tickmesh/join.ts', 'export function', 'function'],
  ['tickmesh: the type Code is gone', 'tickmesh/join.ts', 'export type', 'type'],
  ['tickmesh: the value Room is gone', 'tickmesh/index.ts', 'export {', 'export type {'],
  ['tickmesh: the type Room.send is gone', 'tickmesh/room.ts', 'send', 'private send'],
  ['tickmesh/server: the entry is gone', 'tickmesh/package.json', ',"./server":{"source":"./server.ts"}', ''],
  ['tickmesh: the type Room.send is public, but no page', 'docs/guide/index.md', 'room.send()', 'room.sender'],
  ['imports.md lacks `leave`', 'tickmesh/join.ts', '{}', '{}\nexport function leave() {}'],
  ['imports.md lists `join`, which', 'tickmesh/join.ts', 'export', '/** @internal */\nexport'],
] as const)(
  'the check fails and the list stays as it is if it must say "%s"',
  { tags: ['long'] },
  (message, file, from, to) => {
    const list = read('scripts/checks/public-names.txt')
    change(file, from, to)
    expect(addPublicNames(root)).toContainEqual(expect.stringContaining(message))
    expect(read('scripts/checks/public-names.txt')).toBe(list)
    expect(publicNameProblems(root)).toContainEqual(expect.stringContaining(message))
  },
)

it.each([
  ['tickmesh/server: the type Shard.port is new', 'tickmesh/server.ts', '{', '{ port: number;'],
  ['tickmesh/maps: the entry is new', 'tickmesh/package.json', './testing/advanced', './maps'],
] as const)('the check says "%s" until the list is updated', { tags: ['long'] }, (message, file, from, to) => {
  change(file, from, to)
  expect(publicNameProblems(root)).toEqual([expect.stringMatching(`${message}.*npm run names`)])
  expect(addPublicNames(root)).toEqual([])
  expect(publicNameProblems(root)).toEqual([])
})

it('a name that is marked @internal needs no mention, and is not listed', { tags: ['long'] }, () => {
  change('tickmesh/join.ts', '{}', '{}\n/** @internal */\nexport const kick = { all: true }')
  expect(publicNameProblems(root)).toEqual([])
})

it('a new member needs a mention or a mark, and neither `npm run names` nor a line in the list gets around that', {
  tags: ['long'],
}, () => {
  const refusal = [expect.stringMatching(/^tickmesh: the type Room.kick is public, but no page mentions it.*@internal/)]
  change('tickmesh/room.ts', 'send', 'kick() {};\n/** @internal */\nmute() {}; send')
  expect(addPublicNames(root)).toEqual(refusal)
  change('scripts/checks/public-names.txt', 'send', 'kick, send')
  expect(publicNameProblems(root)).toEqual(refusal)
})

it('a name that is older than that rule keeps its "?" until a page mentions it', { tags: ['long'] }, () => {
  change('tickmesh/room.ts', 'send', 'kick() {}; send')
  change('scripts/checks/public-names.txt', 'send', 'kick?, send')
  expect(addPublicNames(root)).toEqual([])
  expect(read('scripts/checks/public-names.txt')).toContain('type Room: kick?, send')
  change('docs/guide/index.md', 'kick', '`room.kick`')
  expect(addPublicNames(root)).toEqual([])
  expect(read('scripts/checks/public-names.txt')).toContain('type Room: kick, send')
})
