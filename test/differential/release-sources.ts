/** Takes the sources of the last release from git. */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** The commit of 0.9.0. */
export const LAST_RELEASE = '6beae0bc0c5f87f6ca2af17ae11bc780338ec3d8'

const ROOT = join(import.meta.dirname, '../..')
const PACKAGES = { shared: 'shared', server: 'server', client: 'client-sdk' }

/** False in a shallow clone. */
export const hasLastRelease = spawnSync('git', ['cat-file', '-e', LAST_RELEASE], { cwd: ROOT }).status === 0

/** Returns a new folder with these paths of a commit. They import today's packages. The caller deletes its parent folder. */
export function extract(commit: string, paths: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-release-'))
  const [release, archive] = [join(folder, 'release'), join(folder, 'release.tar')]
  mkdirSync(release)
  execFileSync('git', ['archive', '--output', archive, commit, ...paths, 'scripts', 'tsconfig.base.json'], {
    cwd: ROOT,
  })
  execFileSync('tar', ['-xf', archive, '-C', release])
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  return release
}

/**
 * Like `extract`, but with the release's own packages, which then import each other. They use today's libraries, so
 * test/package.json keeps `mutative` for them.
 */
export function unpackRelease(commit: string, ...otherPaths: string[]): string {
  const release = extract(commit, [...Object.values(PACKAGES), 'tickmesh', 'package-lock.json', ...otherPaths])
  mkdirSync(join(release, 'node_modules/@tickmesh'), { recursive: true })
  for (const [name, path] of Object.entries(PACKAGES))
    symlinkSync(join(release, path), join(release, 'node_modules/@tickmesh', name))
  symlinkSync(join(release, 'tickmesh'), join(release, 'node_modules/tickmesh'))
  return release
}
