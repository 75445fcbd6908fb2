import { execFile } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, describe, expect, it } from 'vitest'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { PRIVATE_MODE } from '../../scripts/rigs/windows.ts'
import { restore } from '../../server/src/database/restore.ts'
import { copyFile } from '../../server/src/database/sqlite-backup-file.ts'
import { folder, newPath, restoreSuite, SQLITE, using } from './restore-suite.ts'
import { savingServer } from './saving-server.ts'

afterAll(() => rmSync(folder, { recursive: true, force: true }))

async function fileWith(data: string): Promise<string> {
  const file = newPath()
  await using(SQLITE, file, ({ play }) => play('ann', data))
  return file
}

const annIn = (file: string) => using(SQLITE, file, ({ saved }) => saved('ann'))

it('a restore keeps the saves that a crash has left in the log, and leaves no byte of an erased player', async () => {
  const [where, crashed] = [await fileWith('Annabel'), newPath()]
  const backup = newPath()
  await copyFile(where, backup)
  await using(SQLITE, where, async ({ ask, play }) => {
    await ask('deleteAccount', { account: 'ann' })
    await play('ann', 'anew')
    await copyFile(where, crashed)
  })
  expect(existsSync(`${crashed}-wal`)).toBe(true)
  const { before } = await restore(backup, crashed, 'own')
  expect([readFileSync(crashed).includes('Annabel'), statSync(crashed).mode & 0o777]).toEqual([false, PRIVATE_MODE])
  expect(readdirSync(dirname(crashed))).toHaveLength(2)
  expect([await annIn(crashed), await annIn(before?.kept ?? '')]).toEqual([undefined, 'anew'])
})

describe('a restore to SQLite', { tags: ['long'], timeout: 120_000 }, () => {
  restoreSuite(SQLITE)

  it('replaces a file that cannot be read only if asked to, and keeps its bytes', async () => {
    const [where, backup] = [newPath(), await fileWith('saved')]
    writeFileSync(where, 'rubbish'.repeat(999))
    await expect(restore(backup, where, 'own')).rejects.toThrow(/cannot be read.*--replace/)
    const { before } = await restore(backup, where, 'anything')
    expect([await annIn(where), readFileSync(before?.kept ?? '', 'utf8')]).toEqual(['saved', 'rubbish'.repeat(999)])
  })

  it('the command refuses files that a server uses, and works when it has stopped', async () => {
    const [where, backup] = [newPath(), newPath()]
    const program = [...SOURCE_FLAGS, join(import.meta.dirname, '../../tickmesh/src/cli/main.ts')]
    const { server, visit } = await savingServer(where)
    await visit('ann')
    await expect(restore(await fileWith('other'), where, 'anything')).rejects.toThrow('Stop it first')
    await expect(restore(where, backup, 'own')).rejects.toThrow('A server uses')
    await expect(restore(where, where, 'own')).rejects.toThrow('the database itself')
    await server.close()
    const { stdout, stderr } = await promisify(execFile)(process.execPath, [
      ...program,
      'restore',
      where,
      '--database',
      backup,
    ])
    expect([stdout, stderr]).toEqual([expect.stringContaining('characters 1'), expect.stringContaining('was empty')])
  })
})
