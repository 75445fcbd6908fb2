/** Runs the game's own TypeScript. It runs as a program, because version 7 has no API. */
import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join, relative, resolve } from 'node:path'
import { addCommand } from '@tickmesh/server/internal'
import { RUNS_FROM_SOURCES } from '../../project/runs-from-sources.ts'
import { isTileset, sourceFiles } from '../../project/source-files.ts'
import { errorsFirst, type PlacedProblem } from '../../testing/check/problem.ts'
import { CYCLE, CYCLE_CURE, withCycleFirst } from './type-cycle.ts'

const MAX = 20
/** Older versions cannot parse the `const` type parameters of Tickmesh's declarations. */
const OLDEST_MAJOR = 5
const LIMITS = { timeout: 120_000, maxBuffer: 2 ** 26 }
const DIAGNOSTIC = /^(?:(.+)\((\d+),(\d+)\): )?error TS(\d+): (.*(?:\r?\n .*)*)/gm
/** For files that no tsconfig.json checks. Tickmesh's types need `strictNullChecks`, and `map[key]` needs `noImplicitAny`. */
const LENIENT = {
  ...{ allowJs: true, checkJs: true, strict: true, skipLibCheck: true, types: [] },
  ...{ target: 'ESNext', module: 'ESNext', moduleResolution: 'bundler', jsx: 'preserve' },
}
/** Syntax, unknown names, wrong calls and values, and writes to constants. Other errors mostly ask for an annotation. */
const MISTAKES = /^(1[01]\d\d|2(305|339|345|349|353|367|448|540|55[12459]|561|588|724|820))$/
const SYNTAX = /^1[01]\d\d$/
const NO_INPUTS = /^TS1800[23]:/
/** Other modules may be aliases, which only the bundler knows. */
const MISSING_ENTRY = /^Cannot find module 'tickmesh\//
const INDEXED_MAP = /because type '(Readonly)?Map<.*Did you mean to call/
/** Without annotations, the checker cannot know the kind of an element, what an object or a list will get, or which text a variable has. */
const UNTYPED = [
  /type '(\w*(Element|Event|EventTarget|Node)|Window.*|ImportMeta|object|string|.* \| null)'/i,
  /not exist on type '\{(?! readonly|.*Did you mean)/,
  /(\b(never|unknown|any|undefined)>*|\[\])'/,
]
/** Only the checkers of these frameworks can read their files. */
const OF_A_FRAMEWORK = /^Cannot find module '.*\.(vue|svelte|astro)'/

const USUAL_REMEDY = 'Correct this line. If it is right, correct the type that it uses.'
const FIX_FIRST = 'Fix this first: it can keep TypeScript from checking your code.'
const PACKAGE_REMEDY =
  'Install the types that the package needs, such as @types/node, or update TypeScript. `"skipLibCheck": true` in tsconfig.json skips all declaration files.'
const REMEDIES = [
  [CYCLE, `If the cycle goes through \`typeof game\`: ${CYCLE_CURE} Otherwise, write out one type of the cycle.`],
  [
    /because it is a read-only property/,
    'Change attributes in the rules, and a character with its `change`. Otherwise, change a copy.',
  ],
  [
    /type 'unknown'/,
    "Give the value a type. For a timer's data, write it at the parameter: respawn(room, { id }: { id: number }).",
  ],
] as const

/** What the author's tsconfig.json refuses is an error. In other files, such as JavaScript, likely mistakes are warnings. */
export async function findTypeErrors(root: string): Promise<PlacedProblem[]> {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-types-'))
  try {
    const manifest = createRequire(join(root, 'src')).resolve('typescript/package.json')
    const { version = '' }: { version?: string } = JSON.parse(readFileSync(manifest, 'utf8'))
    if (Number.parseInt(version, 10) < OLDEST_MAJOR) return [tooOld(version)]
    const tsc = join(dirname(manifest), 'bin', 'tsc')
    const all = sourceFiles(root)
    const isJavaScript = (file: string) => /\.m?jsx?$/.test(file)
    const output = existsSync(join(root, 'tsconfig.json')) ? await checkProjects(tsc, root) : ''
    const listed = new Set(output.split(/\r?\n/).map((line) => resolve(line)))
    const files = all.filter((file) => isJavaScript(file) || !listed.has(realpathSync(file)))
    const config = join(folder, 'tsconfig.json')
    writeFileSync(config, JSON.stringify({ compilerOptions: LENIENT, files }))
    const lenient = files.length === 0 ? [] : problemsIn(await runTsc(tsc, root, config), root, false)
    const strict = withCycleFirst(strictProblems(output, root, all.every(isJavaScript)), root)
    // The two checks may word the same mistake differently.
    const places = new Set(strict.map(({ place }) => place))
    const found = distinct([...strict, ...lenient.filter(({ place }) => !places.has(place))].sort(errorsFirst))
    return withinLimit(withPackagesJoined(found))
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND'
    const message = `Types were not checked, so a misspelt name may go unnoticed: ${isMissing ? 'TypeScript is not installed.' : error}`
    const remedy = `Run "${addCommand('-D typescript')}". It checks JavaScript, too.`
    return [{ level: isMissing ? 'note' : 'warning', code: 'NO_TYPE_CHECK', where: 'types', message, remedy }]
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function tooOld(version: string): PlacedProblem {
  const message = `Types were not checked: this project has TypeScript ${version}, but Tickmesh needs ${OLDEST_MAJOR}.0 or newer.`
  const remedy = `Run "${addCommand(`-D typescript@${OLDEST_MAJOR}`)}".`
  return { level: 'warning', code: 'NO_TYPE_CHECK', where: 'types', message, remedy }
}

/** A game in plain JavaScript gets only warnings, even if it has a tsconfig.json. */
function strictProblems(output: string, root: string, isJavaScriptGame: boolean): PlacedProblem[] {
  const problems = problemsIn(output, root, true)
  if (!isJavaScriptGame) return problems
  // Without `allowJs`, such a tsconfig.json has no files to check. It may be there only for the editor.
  return problems.filter(({ message }) => !NO_INPUTS.test(message)).map((one) => ({ ...one, level: 'warning' }))
}

/** Projects that share a file each report its errors. */
function distinct(problems: readonly PlacedProblem[]): PlacedProblem[] {
  return [...new Map(problems.map((one) => [`${one.place} ${one.message}`, one])).values()]
}

/** One missing set of types causes dozens of errors in installed packages. The first stands for all, after the author's own. */
function withPackagesJoined(problems: readonly PlacedProblem[]): readonly PlacedProblem[] {
  const [first, ...more] = problems.filter(({ remedy }) => remedy === PACKAGE_REMEDY)
  if (first === undefined) return problems
  const count = more.length === 0 ? '' : `\n  Installed packages have ${more.length + 1} errors in all.`
  return [...problems.filter(({ remedy }) => remedy !== PACKAGE_REMEDY), { ...first, message: first.message + count }]
}

function withinLimit(problems: readonly PlacedProblem[]): PlacedProblem[] {
  if (problems.length <= MAX) return [...problems]
  const message = `These are the first ${MAX} of ${problems.length} type errors.`
  const remedy = 'Fix them, and run the check again.'
  return [...problems.slice(0, MAX), { level: 'note', code: 'TYPE_ERROR', where: 'types', message, remedy }]
}

/** Checks tsconfig.json and all that it references. `tsc --build` would do that, too, but may write files. */
async function checkProjects(tsc: string, root: string): Promise<string> {
  const configs = new Set([join(root, 'tsconfig.json')])
  let output = ''
  for (const config of configs) {
    output += await runTsc(tsc, root, config)
    if (!existsSync(config) || !readFileSync(config, 'utf8').includes('"references"')) continue
    const shown = await runTsc(tsc, root, config, '--showConfig')
    // Otherwise the config has an error, which is already in the output.
    const { references = [] }: { references?: { path: string }[] } = shown.startsWith('{') ? JSON.parse(shown) : {}
    for (const { path } of references)
      configs.add(resolve(dirname(config), path, path.endsWith('.json') ? '' : 'tsconfig.json'))
  }
  return output
}

function runTsc(tsc: string, cwd: string, config: string, task = '--listFiles'): Promise<string> {
  const flags = ['--noEmit', task, '--pretty', 'false', ...(RUNS_FROM_SOURCES ? ['--customConditions', 'source'] : [])]
  return new Promise((succeed, fail) => {
    execFile(process.execPath, [tsc, '-p', config, ...flags], { cwd, ...LIMITS }, (error, output) =>
      error === null || (!error.killed && output.includes('error TS')) ? succeed(output) : fail(error),
    )
  })
}

function problemsIn(output: string, root: string, isStrict: boolean): PlacedProblem[] {
  return [...output.matchAll(DIAGNOSTIC)].flatMap(
    ([, file = 'tsconfig.json', line = 1, column = 1, code = '', text = '']) => {
      const path = relative(root, resolve(root, file)).replaceAll('\\', '/')
      if (isTileset(resolve(root, file))) return tilesetProblem(path)
      const isForeign = /^\.\.\/|node_modules\//.test(path)
      const stopsCheck = path.endsWith('.json') || (isForeign && SYNTAX.test(code))
      if ((isForeign && !stopsCheck && !isStrict) || OF_A_FRAMEWORK.test(text)) return []
      const isLikely =
        INDEXED_MAP.test(text) ||
        MISSING_ENTRY.test(text) ||
        (MISTAKES.test(code) && !UNTYPED.some((noise) => noise.test(text)))
      if (!isStrict && !isLikely && !stopsCheck) return []
      // A game runs in spite of errors in its tsconfig.json or in other packages, of unused names (6…), and of missing
      // annotations (7…).
      const level = isStrict && !stopsCheck && !isForeign && !/^[67]\d{3}$/.test(code) ? 'error' : 'warning'
      const remedy = stopsCheck ? FIX_FIRST : remedyFor(path, text)
      return {
        level,
        code: 'TYPE_ERROR',
        where: 'types',
        place: `${path}:${line}:${column}`,
        message: `TS${code}: ${text}`,
        remedy,
      }
    },
  )
}

function tilesetProblem(path: string): PlacedProblem {
  const message = 'TypeScript takes this Tiled tileset for code, and then reports no type errors.'
  const remedy = `Add "${path}" to "exclude" in tsconfig.json, or move your maps to a folder that it does not include.`
  return { level: 'warning', code: 'TYPE_ERROR', where: 'types', place: `${path}:1:1`, message, remedy }
}

function remedyFor(path: string, text: string): string {
  if (path.includes('node_modules/')) return PACKAGE_REMEDY
  return REMEDIES.find(([pattern]) => pattern.test(text))?.[1] ?? USUAL_REMEDY
}
