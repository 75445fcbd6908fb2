/**
 * The package `tickmesh` that users install is the root package. Its entries, conditional imports and dependencies
 * follow from those of the workspaces whose compiled code it contains. `npm run lock` writes them into package.json, and
 * `npm run check` compares them. Its version goes the other way: into the workspaces, and into the server's code.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

type Target = string | { readonly [condition: string]: Target }
type Versions = Readonly<Record<string, string>>

interface Manifest {
  readonly exports?: Readonly<Record<string, Target>>
  readonly types?: string
  readonly typesVersions?: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>
  readonly imports?: Readonly<Record<string, Target>>
  readonly dependencies?: Versions
  readonly peerDependencies?: Versions
  readonly peerDependenciesMeta?: Readonly<Record<string, object>>
}

const PACKED = ['shared', 'client-sdk', 'server', 'tickmesh']
/** The entry of the workspace `tickmesh` that only a checkout has, for our tests and benchmarks. */
export const UNPUBLISHED_ENTRY = './testing/advanced'
const VERSION_FILE = 'server/src/platform/version.ts'
/** Workspaces outside the package have the version 0.0.0. */
const VERSION_COPY = /(?<=VERSION = '|"(?:version|tickmesh|@tickmesh\/\w+)": ")(?!0\.0\.0)\d[^'"]*/g

function manifestOf(root: string, folder: string): Manifest {
  return JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'))
}

/** Moves a target into `lib/`, without the condition `source`, since the package has no sources. */
function packed(folder: string, target: Target): Target {
  if (typeof target === 'string') return `./lib/${folder}/${target.slice(2)}`
  const kept = Object.entries(target).filter(([condition]) => condition !== 'source')
  return Object.fromEntries(kept.map(([condition, to]) => [condition, packed(folder, to)]))
}

function allPacked(folder: string, targets: Readonly<Record<string, Target>> = {}): Record<string, Target> {
  return Object.fromEntries(Object.entries(targets).map(([name, target]) => [name, packed(folder, target)]))
}

/** With `moduleResolution: node`, TypeScript ignores `exports`, and reads these two fields instead. */
function typesWithoutExports(
  exports: Readonly<Record<string, Target>>,
): Required<Pick<Manifest, 'types' | 'typesVersions'>> {
  const typesOf = (entry: string) => (exports[entry] as { readonly types: string }).types
  const subpaths = Object.keys(exports).filter((entry) => entry !== '.')
  return {
    types: typesOf('.'),
    typesVersions: { '*': Object.fromEntries(subpaths.map((entry) => [entry.slice(2), [typesOf(entry)]])) },
  }
}

function sorted<Value>(entries: Readonly<Record<string, Value>>): Record<string, Value> {
  return Object.fromEntries(Object.entries(entries).sort(([a], [b]) => (a < b ? -1 : 1)))
}

function packageFields(root: string): Required<Manifest> {
  const manifests = PACKED.map((folder) => [folder, manifestOf(root, folder)] as const)
  const all = <Key extends keyof Manifest>(key: Key) => Object.assign({}, ...manifests.map(([, it]) => it[key] ?? {}))
  const dependencies = Object.entries(all('dependencies') as Versions).filter(
    ([name]) => !name.startsWith('@tickmesh/'),
  )
  const { [UNPUBLISHED_ENTRY]: _, ...exports } = allPacked('tickmesh', manifestOf(root, 'tickmesh').exports)
  return {
    exports,
    ...typesWithoutExports(exports),
    imports: Object.assign({}, ...manifests.map(([folder, { imports }]) => allPacked(folder, imports))),
    dependencies: sorted(Object.fromEntries(dependencies)),
    peerDependencies: sorted(all('peerDependencies')),
    peerDependenciesMeta: sorted(all('peerDependenciesMeta')),
  }
}

/** Returns the new text of each file whose copy of the version is outdated. */
function outdatedVersions(root: string): (readonly [file: string, text: string])[] {
  const read = (file: string) => readFileSync(join(root, file), 'utf8')
  const { version } = JSON.parse(read('package.json'))
  const workspaces = Object.keys(JSON.parse(read('package-lock.json')).packages)
    .filter((folder) => folder !== '' && !folder.includes('node_modules'))
    .map((folder) => `${folder}/package.json`)
  return [...workspaces.filter((file) => existsSync(join(root, file))), VERSION_FILE]
    .map((file) => [file, read(file).replaceAll(VERSION_COPY, version)] as const)
    .filter(([file, text]) => text !== read(file))
}

/** Returns one line for each outdated version, and for each field of the root's package.json that does not follow from the workspaces. */
export function packageFieldProblems(root: string): string[] {
  const manifest = manifestOf(root, '.')
  return Object.entries(packageFields(root))
    .filter(([name, wanted]) => JSON.stringify(manifest[name as keyof Manifest]) !== JSON.stringify(wanted))
    .map(([name]) => `package.json: "${name}" does not match the workspaces. Run \`npm run lock\`.`)
    .concat(outdatedVersions(root).map(([file]) => `${file} lacks the version of package.json. Run \`npm run lock\`.`))
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const root = fileURLToPath(new URL('../..', import.meta.url))
  for (const [file, text] of outdatedVersions(root)) writeFileSync(join(root, file), text)
  const manifest = { ...manifestOf(root, '.'), ...packageFields(root) }
  writeFileSync(join(root, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
}
