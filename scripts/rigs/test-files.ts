/** Sorts the test files by what they say about themselves, for vitest.config.ts and `npm run prove`. */
import { readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

/** The text of each source file, by its path from the repository's root. */
export type Sources = ReadonlyMap<string, string>

const NO_SOURCES = /^(\..*|node_modules|test-output|dist)$/
const LONG_FILE = /(\/\/|\*) *@module-tag long\b/
const LONG_TEST = /\btags: \['long'\]/
const MOCKS_MODULES = /\bvi\.(mock|doMock|resetModules)\(/
/** New games get a copy of their starter's tests, so those files have no tag. These starters are slow. */
const SLOW_STARTERS = /^examples\/starters\/(crates|land|quest|racers|strike|werewolf)\//
/**
 * Long tests that mostly wait for leases, drains and restarts, so that one runs on each core. Of these, only `outlive`
 * starts clusters of processes. A second such file would fill the machine, and shards would lose their leases.
 */
const WAITING =
  `bad-rooms databases dev-crash dev-edits doctor drain draining-match env-and-files etcd lobby login-recipes
  one-address outdated-rooms outlive own-server page-files postgres postgres-store printed-saves prometheus proxies
  ranked-cluster shard-folders spectated-drain stops transports undo upgrade without-files`.split(/\s+/)
/** Long tests that mostly compute, install or build. They run beside those in virtual time. */
const COMPUTING =
  /\/((git-url|installers-.*|missing-rapier|node-versions|readme|runtimes|simulate|windows)\.sockets|(new-game(-party|-quest|-werewolf)?|same-bits-.d|toolchains|ways-to-build)\.browser)\./

export interface TestFile {
  readonly path: string
  /** `prove`: only `npm run prove` runs the file. `long`: all its tests are long. `mixed`: some are. */
  readonly tier: 'quick' | 'mixed' | 'long' | 'prove'
  readonly needs: 'nothing' | 'sockets' | 'browser'
  readonly mocksModules: boolean
}

export function readSources(root: string, folder = '', sources = new Map<string, string>()): Sources {
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    const path = posix.join(folder, entry.name)
    if (NO_SOURCES.test(entry.name) || path === 'lib') continue
    if (entry.isDirectory()) readSources(root, path, sources)
    else if (/\.(tsx?|mjs|js)$/.test(path)) sources.set(path, readFileSync(join(root, path), 'utf8'))
  }
  return sources
}

function tierOf(path: string, text: string): TestFile['tier'] {
  if (path.endsWith('.prove.test.ts')) return 'prove'
  if (LONG_FILE.test(text) || SLOW_STARTERS.test(path)) return 'long'
  return LONG_TEST.test(text) ? 'mixed' : 'quick'
}

export function testFilesIn(sources: Sources): TestFile[] {
  return [...sources]
    .filter(([path]) => /(^|\/)test\/.*\.test\.ts$/.test(path))
    .map(([path, text]) => ({
      path,
      tier: tierOf(path, text),
      needs: (['sockets', 'browser'] as const).find((word) => path.includes(`.${word}.`)) ?? 'nothing',
      mocksModules: MOCKS_MODULES.test(text),
    }))
}

/** The kind of project in vitest.config.ts that runs a file. */
export function projectOf({ path, tier, needs, mocksModules }: TestFile) {
  if (SLOW_STARTERS.test(path)) return 'starters'
  if (needs === 'nothing') return 'unit'
  if (COMPUTING.test(path)) return 'computing'
  if (needs === 'browser') return 'browser'
  if ((tier === 'quick' || tier === 'mixed') && !mocksModules) return 'sockets'
  return WAITING.some((name) => path.includes(`/${name}.sockets.`)) ? 'waiting' : 'long-sockets'
}
