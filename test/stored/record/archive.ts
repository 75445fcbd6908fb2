/** Each program in this folder runs in a checkout of a release. Its argument is the folder to write, such as `releases/0.6.0`. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'

export const target = resolve(process.argv[2] ?? '')

const scratch = mkdtempSync(join(tmpdir(), 'tickmesh-record-'))
process.once('exit', () => rmSync(scratch, { recursive: true, force: true }))

export const scratchFolder = () => mkdtempSync(join(scratch, 'folder-'))

export function archive(folder: string, name: string): void {
  const flags = ['--owner=0', '--group=0', '--numeric-owner', '--exclude=dist']
  execFileSync('tar', ['-czf', join(target, `${name}.tar.gz`), ...flags, '-C', folder, '.'])
}
