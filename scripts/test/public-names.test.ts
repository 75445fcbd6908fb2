/** Tests the list of public names with the real compiler, on four tiny packages. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { addPublicNames, publicNameProblems } from '../public-names.ts'

const manifest = (name: string, sources: Record<string, string>) =>
  JSON.stringify({
    name,
    exports: Object.fromEntries(Object.entries(sources).map(([path, source]) => [path, { source }])),
  })

const FILES = {
  'public-names.txt': '',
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

it('the list has the values, types and public members of each public entry', () => {
  expect(read('public-names.txt').trim().split('\n').slice(3)).toEqual([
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
] as const)(
  'the check fails and the list stays as it is if it must say "%s"',
  { tags: ['long'] },
  (message, file, from, to) => {
    const list = read('public-names.txt')
    change(file, from, to)
    expect(addPublicNames(root)).toEqual([expect.stringContaining(message)])
    expect(read('public-names.txt')).toBe(list)
    expect(publicNameProblems(root)).toEqual([expect.stringContaining(message)])
  },
)

it.each([
  ['tickmesh: the value leave is new', 'tickmesh/join.ts', '{}', '{}\nexport function leave() {}'],
  ['tickmesh/server/cluster: the type Shard.port is new', 'tickmesh/cluster.ts', '{', '{ port: number;'],
  ['@tickmesh/shared/maps: the entry is new', 'shared/package.json', './internal', './maps'],
] as const)('the check says "%s" until the list is updated', (message, file, from, to) => {
  change(file, from, to)
  expect(publicNameProblems(root)).toEqual([expect.stringMatching(`${message}.*npm run names`)])
  expect(addPublicNames(root)).toEqual([])
  expect(publicNameProblems(root)).toEqual([])
})
