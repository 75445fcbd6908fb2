import { expect, it } from 'vitest'
import { declarationProblems } from '../package/declaration-problems.mjs'
import { portableDeclarations } from '../package/portable-declarations.mjs'

function problemsOf(entry: string, code: string): string[] {
  const files: Record<string, string> = {
    'tickmesh/dist/entry.d.ts': "export * from './part.ts';",
    'tickmesh/dist/part.d.ts': code,
    'server/dist/rules.d.ts': 'export {};',
    'server/dist/serve.d.ts': "import 'node:http';",
  }
  return declarationProblems({ [entry]: { types: './dist/entry.d.ts' } }, (path) => files[path] ?? '')
}

it.for([
  ["export * from '../../server/dist/serve.js';", 'server/dist/serve.d.ts'],
  ['export type A = import("pino").Logger;', 'pino'],
  ["import 'node:net';", 'node:net'],
  ['/// <reference types="node" />', 'node'],
])("a server's declarations may have %s, but a client's may not", ([code = '', target]) => {
  expect(problemsOf('./client', code)).toEqual([expect.stringContaining(`part.d.ts imports ${target},`)])
  expect(problemsOf('./server', code)).toEqual([])
})

it("a client's declarations may reach the types of the rules, and comments do not count", () => {
  expect(problemsOf('.', "/** A WeakRef from 'ws'. */ export * from '../../server/dist/rules.js';")).toEqual([])
})

it.for(['MapIterator<number>', 'WeakRef<object>', 'DataView<ArrayBuffer>'])('%s is too new for any entry', (type) => {
  expect(problemsOf('./server', `export type A = ${type};`)).toEqual([expect.stringContaining('older projects lack')])
})

it.for([
  ['type A = Uint8Array<ArrayBufferLike>', 'type A = Uint8Array'],
  ['type A = Float64Array<ArrayBuffer>[]', "type A = ReturnType<Float64Array['slice']>[]"],
  ['type A = Promise<ArrayBuffer>', 'type A = Promise<ArrayBuffer>'],
  ['type A = NoInfer<B>', "type A = import('../../no-infer/index.cjs').NoInfer<B>"],
  ["export * from '#texts'", "export * from './texts.js'"],
])('the package has %s as %s', ([text = '', wanted]) => {
  const imports = { '#texts': { default: './lib/shared/dist/texts.js' } }
  expect(portableDeclarations('shared/dist/index.d.ts', text, imports)).toBe(wanted)
})
