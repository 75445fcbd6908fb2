import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readSettings } from '../../src/settings/read-settings.ts'

const unit = readFileSync(new URL('../../../deploy/tickmesh-shard@.service', import.meta.url), 'utf8').replaceAll(
  '\\\n',
  '',
)

it('the systemd unit starts a shard with the settings that its comments show', () => {
  const folder = mkdtempSync(join(tmpdir(), 'unit-'))
  try {
    writeFileSync(join(folder, 'cluster.key'), Buffer.alloc(32, 1).toString('base64'))
    const variables = Object.fromEntries(
      [...unit.matchAll(/\b(TICKMESH_\w+)=(\S+)/g)].map(([, name, value]) => [name, value]),
    )
    const [, command = ''] = /^ExecStart=(.*)/m.exec(unit) ?? []
    const flags = command.replaceAll(/\$\{\w+\}/g, folder).split(/\s+/)
    const start = flags.indexOf('start')
    expect(flags[start - 1]).toBe('node_modules/.bin/tickmesh')
    const options = readSettings(flags.slice(start + 1), variables)
    expect(options).toMatchObject({ host: '0.0.0.0', port: 8081, trustedProxies: ['loopback'] })
    expect(options.cluster).toMatchObject({
      cluster: 'my-game',
      name: 'game-1-1',
      zone: '%H',
      port: 7946,
      advertise: '10.0.0.4',
      join: ['10.0.0.4:7946', '10.0.0.5:7946'],
      found: ['game-1-1', 'game-2-1', 'game-3-1'],
      url: 'wss://game-1.example',
      keys: [Buffer.alloc(32, 1).toString('base64')],
      dataDir: folder,
    })
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
})
