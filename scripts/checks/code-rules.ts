/**
 * Checks the code rules that no linter knows. `npm run check` runs it. Each rule returns one line of text for each
 * violation, which names the file. CONTRIBUTING.md gives the reasons.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { lockViolations } from '../package/lock-file.ts'
import { packageFieldProblems } from '../package/package-fields.ts'
import { outdatedWalks, unknownTypes } from './architecture-walks.ts'
import { switchedBehaviour } from './build-switches.ts'
import { overBudget } from './doc-budgets.ts'
import { brokenLinks } from './doc-links.ts'
import { optionProblems, TABLE } from './known-options.ts'
import { largeFiles, largeTypes } from './large-parts.ts'
import { importsAgainstTheOrder } from './layers.ts'
import { publicNameProblems } from './public-names.ts'
import type { SourceFile } from './source-file.ts'

interface Rule {
  readonly name: string
  readonly check: (files: readonly SourceFile[]) => readonly string[]
}

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Folders with pure code: clocks, timers, randomness and sockets are passed in. */
const pureFolders =
  /^(shared\/src(?!\/options\/check-options)|server\/src\/(tick|store|room|features|interest|cluster\/(core|tie-breaker|gossip|membership|consensus|ownership|lobby|clock-sync|matchmaking|node|standby|migration|hosting)))\//
const sources = /^(shared|server|client-sdk|tickmesh|bench|test\/simulation|examples\/[^/]+)\/(.+\/)?src\/.*\.tsx?$/
const forbiddenInPure =
  /\bDate\.now\b|\bnew Date\b|\bperformance\.now\b|\bMath\.random\b|\b(set(Timeout|Interval|Immediate)|queueMicrotask)\(|\bconsole\.\w/
const switchedOff = /@ts-(ignore|nocheck|expect-error)|biome-ignore|\bas any\b/
const machinePaths = /(?<![\w.])\/(work|root|home\/\w+)\/|(?<![\w.])\/tmp\/\w/
const registryHosts = /\bregistry\.[a-z0-9-]+\.[a-z]|\/\/[^/\s]*:4873\b/i
const namelessRooms = /(^|\/)(utils?|helpers?|common|misc)(\/|\.)/i

/** The packages that the sources of each package may import. */
const arrows: Record<string, readonly string[]> = {
  shared: [],
  server: ['shared'],
  'client-sdk': ['shared'],
}

function outputOf(program: string, args: readonly string[]): string {
  return spawnSync(program, args, { cwd: root, encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 }).stdout ?? ''
}

/** Reads all text files that git tracks, and new ones that it does not ignore. */
function readFiles(): SourceFile[] {
  const paths = outputOf('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard']).split('\0')
  const files: SourceFile[] = []
  for (const path of paths) {
    if (path === '' || !existsSync(join(root, path))) continue
    const text = readFileSync(join(root, path), 'utf8')
    if (!text.includes('\0')) files.push({ path, lines: text.split('\n') })
  }
  return files
}

/** Returns the lines with comments replaced by spaces, so that comments may mention what code must not use. */
function codeLines(file: SourceFile): string[] {
  const blank = (comment: string) => comment.replaceAll(/[^\n]/g, ' ')
  return file.lines
    .join('\n')
    .replaceAll(/\/\*[\s\S]*?\*\//g, blank)
    .replaceAll(/(?<![:'"`\\])\/\/.*/g, blank)
    .split('\n')
}

/** Returns `file:line text` for every line that matches the pattern. */
function matches(file: SourceFile, lines: readonly string[], pattern: RegExp): string[] {
  return lines.flatMap((line, index) => {
    const found = pattern.exec(line)
    return found === null ? [] : [`${file.path}:${index + 1} ${found[0].trim()}`]
  })
}

function wrongImports(file: SourceFile): string[] {
  const [home = ''] = file.path.split('/')
  const allowed = arrows[home]
  if (allowed === undefined || !file.path.startsWith(`${home}/src/`)) return []
  const packages = { shared: '@tickmesh/shared', server: '@tickmesh/server', 'client-sdk': '@tickmesh/client' }
  const forbidden = Object.entries(packages).filter(([folder]) => !allowed.includes(folder))
  return forbidden.flatMap(([folder, name]) =>
    matches(file, codeLines(file), new RegExp(`from '(${name}|(\\.\\./)+${folder}/)[^']*'`)),
  )
}

/** Finds pure code that imports something from Node: the compiler then also reads Node's types. */
function nodeTypesInPureCode(): string[] {
  return ['shared/tsconfig.json', 'server/tsconfig.pure.json'].flatMap((project) => {
    const listed = outputOf(process.execPath, ['node_modules/typescript/bin/tsc', '-p', project, '--listFilesOnly'])
    if (!listed.includes('/src/'))
      return [`${project} includes no source files. Check its "include". The compiler said: ${listed.trim()}`]
    const foreign = listed.split('\n').find((line) => line.includes('/@types/'))
    return foreign === undefined
      ? []
      : [`${project} includes ${foreign}, because a pure file imports an impure one. Pass in what it needs instead.`]
  })
}

const rules: readonly Rule[] = [
  {
    name: 'pure code reads no clock, timer, randomness or console',
    check: (files) =>
      files
        .filter(({ path }) => pureFolders.test(path))
        .flatMap((file) => matches(file, codeLines(file), forbiddenInPure)),
  },
  {
    name: 'pure code has no mutable state at module level',
    check: (files) =>
      files
        .filter(({ path }) => pureFolders.test(path))
        .flatMap((file) => matches(file, file.lines, /^(export )?(let|var) \w+/)),
  },
  { name: 'pure code compiles without the types of Node', check: nodeTypesInPureCode },
  {
    name: 'types and lint rules are never switched off in sources',
    check: (files) =>
      files.filter(({ path }) => sources.test(path)).flatMap((file) => matches(file, file.lines, switchedOff)),
  },
  {
    name: 'FULL_TEXTS and CHECKS_DEFINITIONS choose only texts and checks, as build-switches.ts defines them',
    check: (files) => files.filter(({ path }) => sources.test(path)).flatMap(switchedBehaviour),
  },
  {
    name: 'no file contains a path or registry of one machine',
    check: (files) =>
      files.flatMap((file) => [
        ...matches(file, file.lines, machinePaths),
        ...matches(file, file.lines, registryHosts),
      ]),
  },
  {
    name: 'no file or folder is called utils, helpers, common or misc',
    check: (files) => files.map(({ path }) => path).filter((path) => namelessRooms.test(path)),
  },
  {
    name: 'server and client-sdk import only from shared, which imports from neither',
    check: (files) => files.flatMap(wrongImports),
  },
  {
    name: 'a folder imports only from the folders before it in layers.ts',
    check: importsAgainstTheOrder,
  },
  {
    name: 'no class has more than 20 public members, but for those of authors',
    check: (files) => largeTypes(files.filter(({ path }) => sources.test(path))),
  },
  { name: 'the ways through the code in ARCHITECTURE.md name functions that exist', check: outdatedWalks },
  { name: 'ARCHITECTURE.md names types that exist', check: unknownTypes },
  { name: 'links in the docs lead somewhere', check: (files) => brokenLinks(root, files) },
  { name: 'the README has at most 100 lines', check: overBudget },
  {
    name: 'the root package has the entries and dependencies of the packages in it',
    check: () => packageFieldProblems(root),
  },
  {
    name: 'the package exports the names in public-names.txt, and each is in the docs',
    check: () => publicNameProblems(root),
  },
  {
    name: 'each public function checks the names of its options, and knows those of its types',
    check: (files) => {
      const code = files.filter(({ path }) => sources.test(path)).flatMap(codeLines)
      return optionProblems(root, readFileSync(join(root, TABLE), 'utf8'), code.join('\n'))
    },
  },
  { name: 'the lock file fits the packages, every platform and any registry', check: () => lockViolations(root) },
]

const files = readFiles()
if (files.length === 0) throw new Error('git lists no files. Run this in a clone of the repository.')
let violationCount = 0
for (const { name, check } of rules) {
  const violations = check(files)
  violationCount += violations.length
  console.log(`${violations.length === 0 ? '✓' : '✗'} ${name}`)
  for (const violation of violations) console.log(`    ${violation}`)
}
if (violationCount > 0) process.exitCode = 1

// `npm run check` shows lines that begin with ⚠ even if all its steps pass.
for (const warning of largeFiles(files.filter(({ path }) => sources.test(path)))) console.log(`⚠ ${warning}`)
