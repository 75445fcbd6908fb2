import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { AllowedOrigins } from '../../../src/cluster/net/allowed-origins.ts'

const [A, B] = ['wss://a.example/play', 'ws://b.example:8080']
const HOUR_MS = 3_600_000
const folder = mkdtempSync(join(tmpdir(), 'tickmesh-pages-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

test('pages of a former member may connect for two days', () => {
  const hosts = new AllowedOrigins(undefined, 'boats', 0)
  hosts.membersChanged([A, B], 0)
  hosts.membersChanged([B], HOUR_MS)
  const hear = (atMs: number) => ['a.example', 'b.example:8080', 'b.example'].map((host) => hosts.has(host, atMs))
  expect(hear(48 * HOUR_MS)).toEqual([true, true, false])
  expect(hear(49 * HOUR_MS)).toEqual([false, true, false])
})

test('a shard that has not joined its cluster yet cannot say which pages are foreign', () => {
  const hosts = new AllowedOrigins(undefined, 'boats', 0)
  expect(hosts.has('a.example', 0)).toBeUndefined()
  hosts.membersChanged([B], 0)
  expect(hosts.has('a.example', 0)).toBe(false)
})

test('a shard with a data folder remembers members and former members over a restart', () => {
  const before = new AllowedOrigins(folder, 'boats', 0)
  before.membersChanged([A, B], 0)
  before.membersChanged([B], HOUR_MS)
  const after = new AllowedOrigins(folder, 'boats', 9)
  expect(['a.example', 'b.example:8080'].map((host) => after.has(host, 48 * HOUR_MS))).toEqual([true, true])
  expect(after.has('a.example', 49 * HOUR_MS)).toBeUndefined()
})

test('of many former members, the first ones are forgotten', () => {
  const hosts = new AllowedOrigins(undefined, 'boats', 0)
  for (let n = 0; n <= 300; n++) hosts.membersChanged([`ws://10.0.0.1:${n + 1}`], n)
  const known = [1, 44, 45, 300].map((port) => hosts.has(`10.0.0.1:${port}`, 301))
  expect(known).toEqual([false, false, true, true])
})

test.each(['', '{', '{}', '[["a", "b"], 3]', '[[1, 2]]'])('a damaged file is ignored: %s', (text) => {
  writeFileSync(join(folder, 'damaged.pages.json'), text)
  const hosts = new AllowedOrigins(folder, 'damaged', 0)
  expect(hosts.has('a', 0)).toBeUndefined()
})
