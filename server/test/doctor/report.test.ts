import { readFileSync } from 'node:fs'
import { stripVTControlCharacters } from 'node:util'
import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { expect, test } from 'vitest'
import { reportOf } from '../../src/doctor/finding.ts'
import { checkFolder } from '../../src/doctor/folders-and-secrets.ts'
import { checkProxyTrust } from '../../src/doctor/proxies.ts'
import { checkSeed } from '../../src/doctor/seed-nodes.ts'

test('writes the report that the docs show', () => {
  const visit = { peer: '10.0.0.9', forwardedFor: '203.0.113.7', isTrusted: false, countedAs: '10.0.0.9' }
  const shards = [{ name: 'b', address: '10.0.0.5:7946', cluster: 'boats', protocol: PROTOCOL_VERSION, url: '' }]
  const report = reportOf([
    checkProxyTrust(visit, true),
    checkSeed({ address: '10.0.0.5:7946', tcp: { kind: 'shards', shards }, udp: false }, 'boats'),
    checkFolder({ flag: '--data-dir', path: '/var/lib/boats', freeBytes: 400 * 1024 ** 2 }),
    checkSeed({ address: '10.0.0.6:7946', tcp: { kind: 'shards', shards }, udp: true }, 'boats'),
  ])
  const page = readFileSync(new URL('../../../docs/operations/doctor.md', import.meta.url), 'utf8')
  expect(page).toContain(stripVTControlCharacters(report))
})
