import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { IS_WINDOWS, NO_FILE_MODES } from '../../../scripts/rigs/windows.ts'
import { checkFiles, checkFolder, inspectFolder } from '../../src/doctor/folders-and-secrets.ts'
import { examineSettings } from '../../src/settings/read-settings.ts'

const GB = 1024 ** 3
const folder = mkdtempSync(join(tmpdir(), 'tickmesh-doctor-'))
afterAll(() => rmSync(folder, { recursive: true }))

test('looks at the disk of a folder that the server would create', async () => {
  const seen = await inspectFolder('--data-dir', join(folder, 'not', 'there', 'yet'))
  expect(seen.fault).toBeUndefined()
  expect(seen.freeBytes).toBeGreaterThan(0)
})

test('says if a file has the name of the folder', async () => {
  writeFileSync(join(folder, 'file'), '')
  const finding = checkFolder(await inspectFolder('--journal-dir', join(folder, 'file')))
  expect(finding).toMatchObject({ level: 'problem', code: 'FOLDER' })
  expect(finding.message).toContain('is no folder')
})

test('says if the disk is nearly full, of bytes or of files', () => {
  const seen = { flag: '--data-dir', path: '/data', freeBytes: 20 * GB }
  expect(checkFolder(seen).level).toBe('ok')
  expect(checkFolder({ ...seen, freeBytes: GB / 2 })).toMatchObject({ level: 'warning', code: 'DISK_FULL' })
  expect(checkFolder({ ...seen, freeBytes: GB / 50 })).toMatchObject({ level: 'problem', code: 'DISK_FULL' })
  expect(checkFolder({ ...seen, freeFiles: 3 })).toMatchObject({ level: 'problem', code: 'DISK_FULL' })
})

test('says if others can read the key', async ({ skip }) => {
  skip(IS_WINDOWS, NO_FILE_MODES)
  const path = join(folder, 'cluster.key')
  writeFileSync(path, 'secret')
  chmodSync(path, 0o644)
  const secrets = examineSettings(['--cluster', 'a', '--key-file', path], {}, {}).secretFiles
  expect((await checkFiles({}, secrets).next()).value).toMatchObject({ level: 'warning', code: 'SECRET_READABLE' })
  chmodSync(path, 0o600)
  expect((await checkFiles({}, secrets).next()).value).toMatchObject({ level: 'ok', code: 'SECRET_FILE' })
})

test('finds secret files in flags and variables', () => {
  const [key, token] = [join(folder, 'key'), join(folder, 'token')]
  for (const path of [key, token]) writeFileSync(path, 'a-secret-that-is-long-enough')
  const variables = { TICKMESH_KEY_FILE: '/run/key', TICKMESH_METRICS_TOKEN_FILE: `"${token}"\r` }
  const args = [`--key-file=${key}`, '--cluster', 'a', '--bots', '3']
  expect(examineSettings(args, variables, {}, 'skip').secretFiles).toEqual([
    { flag: '--metrics-token-file', path: token },
    { flag: '--key-file', path: key },
  ])
})
