/** Takes the sources of a release from git. */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'

const RELEASE_0_4 = '22f92827a4a6b2ec9401b455c015e8f630fd9b3a'
const RELEASE_0_5 = 'be14f7d30274598b3f38e19d747232a168438e34'
export const RELEASE_0_6 = 'aa38c00e6987fa1b4f6b84d500fc91bedb4aea61'
export const RELEASE_0_7 = '5d2c130fd0f8bd9564b258613756f1249a908d6c'
const RELEASE_0_8 = '91ca59f0c2133081f2d0c1b653438960c7a23aed'
/** The releases whose stored data tests produce and open, the oldest first. Add each new one. */
export const RELEASES = [RELEASE_0_4, RELEASE_0_5, RELEASE_0_6, RELEASE_0_7, RELEASE_0_8]
/** The only release whose pages, shards and supervisors work beside today's. */
export const LAST_RELEASE = RELEASES.at(-1) ?? ''

const root = fileURLToPath(new URL('../../..', import.meta.url))
const PACKAGES = { shared: 'shared', server: 'server', client: 'client-sdk' }
/** Today's tests and benches load these files from a release too: today's path, and the path in older releases. */
const MOVED_FILES = {
  'scripts/rigs/equal-bytes.ts': 'scripts/equal-bytes.ts',
  'scripts/rigs/fixed-seed.ts': 'scripts/fixed-seed.ts',
  'server/src/cluster/consensus/protocol.ts': 'server/src/cluster/membership/protocol.ts',
  'tickmesh/src/bots/bot-backfill.ts': 'tickmesh/src/bots/keep-bots.ts',
  'tickmesh/src/testing/random-messages.ts': 'tickmesh/src/check/random-messages.ts',
  'tickmesh/src/testing/statistics.ts': 'tickmesh/src/bench/statistics.ts',
}

/** False in a clone that lacks the history of these releases. */
export const hasLastRelease = spawnSync('git', ['cat-file', '-e', RELEASE_0_4], { cwd: root }).status === 0

/** Returns a new folder with these paths of a commit. The caller deletes its parent folder. */
export function extract(commit: string, paths: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-release-'))
  const [release, archive] = [join(folder, 'release'), join(folder, 'release.tar')]
  mkdirSync(release)
  execFileSync('git', ['archive', '--output', archive, commit, ...paths, 'scripts', 'tsconfig.base.json'], {
    cwd: root,
  })
  execFileSync('tar', ['-xf', archive, '-C', release])
  for (const [today, old] of Object.entries(MOVED_FILES)) {
    if (!existsSync(join(release, old))) continue
    mkdirSync(join(release, dirname(today)), { recursive: true })
    writeFileSync(join(release, today), `export * from './${posix.relative(dirname(today), old)}'`)
  }
  return release
}

/** Like `extract`, for the packages, which then import each other. */
export function unpackRelease(commit: string, ...otherPaths: string[]): string {
  const release = extract(commit, [...Object.values(PACKAGES), 'tickmesh', 'package-lock.json', ...otherPaths])
  mkdirSync(join(release, 'node_modules/@tickmesh'), { recursive: true })
  symlinkSync(join(root, 'node_modules'), join(release, '../node_modules'))
  for (const [name, path] of Object.entries(PACKAGES))
    symlinkSync(join(release, path), join(release, 'node_modules/@tickmesh', name))
  symlinkSync(join(release, 'tickmesh'), join(release, 'node_modules/tickmesh'))
  return release
}
