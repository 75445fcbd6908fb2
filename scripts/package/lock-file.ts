/**
 * Checks and repairs package-lock.json, so that `npm ci` works for everybody. The file must match all package.json
 * files, contain no registry address, and have an entry for the native binary of every platform. If a registry mirror
 * lacks the binaries of some platforms, npm drops their entries; `npm run lock` writes them back.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

type Dependencies = Record<string, string>

interface LockEntry {
  readonly version?: string
  readonly dev?: boolean
  readonly link?: boolean
  readonly resolved?: string
  readonly dependencies?: Dependencies
  readonly devDependencies?: Dependencies
  readonly optionalDependencies?: Dependencies
}

interface LockFile {
  packages: Record<string, LockEntry>
}

interface MissingBinary {
  readonly key: string
  readonly version: string
  readonly dev: boolean
}

/** The names of native packages contain a word for the operating system. This table gives npm's own name for it. */
const systems = {
  android: 'android',
  darwin: 'darwin',
  freebsd: 'freebsd',
  linux: 'linux',
  openharmony: 'openharmony',
  win32: 'win32',
  windows: 'win32',
}
/** The names of native packages contain a word for the processor. This table gives npm's own name for it. */
const processors = {
  arm64: 'arm64',
  x64: 'x64',
  64: 'x64',
  ia32: 'ia32',
  arm: 'arm',
  ppc64: 'ppc64',
  riscv64: 'riscv64',
  s390x: 's390x',
}

function readLock(root: string): LockFile {
  return JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'))
}

/**
 * Returns the native packages that have no entry in the lock file. They are optional dependencies with an exact
 * version.
 */
function missingBinaries({ packages }: LockFile): MissingBinary[] {
  const missing: MissingBinary[] = []
  for (const [home, entry] of Object.entries(packages)) {
    for (const [name, version] of Object.entries(entry.optionalDependencies ?? {})) {
      const isThere = `node_modules/${name}` in packages || `${home}/node_modules/${name}` in packages
      if (!isThere && /^\d/.test(version))
        missing.push({ key: `node_modules/${name}`, version, dev: entry.dev === true })
    }
  }
  return missing
}

/**
 * Creates the entry for a binary that the registry lacks. The platform is read from the package's name. Returns
 * undefined if the name contains no platform.
 */
function entryFor({ key, version, dev }: MissingBinary): object | undefined {
  const words = key.slice(key.lastIndexOf('/') + 1).split('-')
  const find = (table: Record<string, string>) => words.map((word) => table[word]).find((value) => value !== undefined)
  const os = find(systems)
  const cpu = words.some((word) => /^(musl|gnu)?eabi(hf)?$|^(gnu|musl)eabihf$/.test(word)) ? 'arm' : find(processors)
  if (os === undefined || cpu === undefined) return undefined
  const libc = words.some((word) => word.startsWith('musl'))
    ? 'musl'
    : words.some((word) => word.startsWith('gnu'))
      ? 'glibc'
      : undefined
  return {
    version,
    cpu: [cpu],
    ...(dev ? { dev } : {}),
    ...(libc === undefined ? {} : { libc: [libc] }),
    optional: true,
    os: [os],
  }
}

/** Returns one line of text for each package.json file whose dependencies differ from those in the lock file. */
function drift(root: string, { packages }: LockFile): string[] {
  const homes = Object.keys(packages).filter((key) => !key.includes('node_modules'))
  return homes.flatMap((home) => {
    const manifest: LockEntry = JSON.parse(readFileSync(join(root, home, 'package.json'), 'utf8'))
    const named = (entry: LockEntry | undefined) =>
      [entry?.dependencies, entry?.devDependencies, entry?.optionalDependencies].map((group) =>
        Object.entries(group ?? {})
          .map(([name, range]) => `${name}@${range}`)
          .sort()
          .join(' '),
      )
    const isEqual = JSON.stringify(named(manifest)) === JSON.stringify(named(packages[home]))
    return isEqual ? [] : [`package-lock.json does not match ${join(home, 'package.json')}. Run npm run lock.`]
  })
}

/** Returns what is wrong with the lock file in the folder `root`. */
export function lockViolations(root: string): string[] {
  const lock = readLock(root)
  const addresses = Object.entries(lock.packages).filter(
    ([, { resolved, link }]) => resolved !== undefined && link !== true,
  )
  const missing = missingBinaries(lock).filter((binary) => entryFor(binary) !== undefined)
  return [
    ...drift(root, lock),
    ...addresses.map(
      ([key]) =>
        `package-lock.json contains a registry address for ${key}. Run npm run lock: with .npmrc, npm leaves such addresses out.`,
    ),
    ...missing.map(({ key }) => `package-lock.json lacks ${key}. Run npm run lock.`),
  ]
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const root = fileURLToPath(new URL('../..', import.meta.url))
  const lock = readLock(root)
  for (const binary of missingBinaries(lock)) {
    const entry = entryFor(binary)
    if (entry === undefined) console.log(`left out, because its name contains no platform: ${binary.key}`)
    else lock.packages[binary.key] = entry
  }
  lock.packages = Object.fromEntries(Object.entries(lock.packages).sort(([a], [b]) => (a < b ? -1 : 1)))
  writeFileSync(join(root, 'package-lock.json'), `${JSON.stringify(lock, null, 2)}\n`)
}
