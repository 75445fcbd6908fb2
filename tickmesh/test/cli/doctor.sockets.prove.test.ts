import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { SampleProject } from './sample-project.ts'

const project = SampleProject.light()
// Stands for what `tickmesh build` writes, which takes long.
const dist = join(project.folder, 'dist')
mkdirSync(join(dist, 'server'), { recursive: true })
mkdirSync(join(dist, 'page'))
writeFileSync(join(dist, 'server', 'game.mjs'), "export * from '../../src/game.ts'")
writeFileSync(join(dist, 'page', 'index.html'), '')
afterAll(() => project.remove())

describe('tickmesh doctor', () => {
  it('examines the built game with the flags of start', async () => {
    // The server is on a port that the system chooses, and has no public URL, so nobody else gets a request.
    const doctor = project.run(
      'doctor',
      '--json',
      '--port',
      '0',
      '--host',
      '127.0.0.1',
      '--trusted-proxies',
      '0.0.0.0/0',
    )
    expect(await doctor.exited).toBe(0)
    const { ok, findings } = JSON.parse(/^\{.*\}$/m.exec(doctor.text())?.[0] ?? '{}')
    expect(ok).toBe(true)
    expect(findings).toContainEqual(expect.objectContaining({ level: 'warning', code: 'TRUSTS_EVERYBODY' }))
    expect(findings).toContainEqual(expect.objectContaining({ level: 'ok', code: 'PORT' }))
    expect(findings).toContainEqual(expect.objectContaining({ level: 'ok', code: 'PRODUCTION' }))
  })

  it('examines the shards of one machine as one server', async () => {
    const flags = ['--shards', '2', '--standby', '1', '--port', '0', '--host', '127.0.0.1']
    const doctor = project.run('doctor', ...flags, '--database', 'game.db')
    expect(await doctor.exited, doctor.text()).toBe(0)
    expect(doctor.text()).toContain('game.db does not exist yet, and can be created')
    const joining = project.run('doctor', ...flags, '--found', 'alone')
    expect(await joining.exited).toBe(1)
    expect(joining.text()).toContain('--found does not work with --shards')
    const among = project.run('doctor', ...flags, '--join', '127.0.0.1:1', '--database', 'game.db')
    expect(await among.exited).toBe(1)
    expect(among.text()).toContain('must share one database')
  })

  it('says why a server would not start, and exits with 1', async () => {
    const doctor = project.run('doctor', '--port', 'eighty')
    expect(await doctor.exited).toBe(1)
    expect(doctor.text()).toMatch(/problem CANNOT_START\n\s+--port is "eighty", but it must be a whole number/)
  })
})
