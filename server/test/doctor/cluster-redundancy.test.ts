import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { expect, test } from 'vitest'
import { checkClusterPlan } from '../../src/doctor/cluster-redundancy.ts'

function shards(...names: readonly string[]) {
  return names.map((name, n) => ({
    name,
    address: `10.0.0.${n + 1}:7946`,
    cluster: 'boats',
    protocol: PROTOCOL_VERSION,
    url: '',
  }))
}

function codes(found: 'alone' | 'join' | readonly string[], running: readonly string[], joins = true) {
  const findings = [...checkClusterPlan({ name: 'a', found, joins }, shards(...running))]
  return findings.map(({ level, code }) => `${level} ${code}`)
}

test('three shards that can found their cluster again are well', () => {
  expect(codes(['a', 'b', 'c'], ['b', 'c'])).toEqual(['ok SHARDS'])
  expect(codes(['a', 'b', 'c'], [])).toEqual(['ok SHARDS'])
})

test('warns of two shards, where three are needed', () => {
  expect(codes(['a', 'b'], [])).toEqual(['warning TWO_SHARDS'])
  expect(codes('join', ['b'])).toEqual(['warning TWO_SHARDS'])
})

test('a shard that is not among the founders waits for them', () => {
  expect(codes(['b', 'c', 'd'], [])).toContain('warning FOUND_WITHOUT_THIS')
  expect(codes(['b', 'c', 'd'], [], false)).toContain('problem FOUND_WITHOUT_THIS')
})

test('warns if the founders are no majority of the shards', () => {
  expect(codes(['a', 'b', 'c'], ['b', 'c', 'd', 'e', 'f'])).toContain('warning FOUND_NO_MAJORITY')
  expect(codes(['a', 'b', 'c'], ['b', 'c', 'd', 'e'])).not.toContain('warning FOUND_NO_MAJORITY')
})

test('notices a second shard of the same name', () => {
  expect(codes('join', ['a', 'b'])).toContain('problem NAME_TAKEN')
})

test('warns of a shard that may found a cluster alone beside others', () => {
  expect(codes('alone', ['b', 'c'])).toContain('warning FOUNDS_ALONE')
  expect(codes('alone', [], false)).toEqual([])
})

test('a cluster with an authority needs neither --found nor a third shard', () => {
  const plan = { name: 'a', found: ['b', 'c'], joins: false }
  const codesWith = (hasAuthority: boolean) =>
    [...checkClusterPlan({ ...plan, hasAuthority }, [])].map(({ code }) => code)
  expect(codesWith(false)).toEqual(['FOUND_WITHOUT_THIS', 'TWO_SHARDS'])
  expect(codesWith(true)).toEqual(['SHARDS'])
})
