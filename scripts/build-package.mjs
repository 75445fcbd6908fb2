#!/usr/bin/env node
/**
 * Builds the package `tickmesh` that users install: compiles all packages and copies the results into `lib/`, where they
 * import each other by relative paths. `npm pack` runs this as `prepack`, and an installation from a git URL as
 * `preprepare`. If the script were called `prepare`, npm would warn users that it did not run.
 */
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { declarationProblems } from './package/declaration-problems.mjs'
import { NO_INFER_FILES, portableDeclarations } from './package/portable-declarations.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const lib = join(root, 'lib')
const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))

/** The folder of each package, in the order in which they must be compiled. */
const packages = {
  '@tickmesh/shared': 'shared',
  '@tickmesh/client': 'client-sdk',
  '@tickmesh/server': 'server',
  tickmesh: 'tickmesh',
}

/**
 * `npm install` in a clone runs this, too, when nobody needs the package. When npm installs this repository as a
 * dependency, it runs `npm install` in a clone of its own, with this variable.
 */
function isPlainInstall() {
  const { npm_command: command, _PACOTE_NO_PREPARE_: asDependency } = process.env
  return asDependency === undefined && (command === 'install' || command === 'ci')
}

/**
 * `npm run check` has checked the types, which takes most of the compiler's time.
 * @param {string} folder
 */
function compile(folder) {
  const tsc = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin', 'tsc')
  rmSync(join(root, folder, 'dist'), { recursive: true, force: true })
  const { status } = spawnSync(process.execPath, [tsc, '-p', 'tsconfig.build.json', '--noCheck'], {
    cwd: join(root, folder),
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  if (status !== 0) throw new Error(`${folder} does not compile. Mend the errors above, then run the command again.`)
}

/**
 * The compiled file to which an import such as `@tickmesh/shared/internal` leads, from the repository's root.
 * @param {string} specifier
 */
function targetOf(specifier) {
  const [, name = '', path = ''] = /^(@tickmesh\/[^/]+)(?:\/(.*))?$/.exec(specifier) ?? []
  const folder = Object.entries(packages).find(([known]) => known === name)?.[1]
  if (folder === undefined) throw new Error(`no package of this repository is called "${specifier}".`)
  const { exports } = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'))
  const target = exports[path === '' ? '.' : `./${path}`]?.default
  if (target === undefined) throw new Error(`${folder}/package.json exports no "${specifier}".`)
  return join(folder, target)
}

/**
 * Copies the compiled files of one package. Imports of other packages become relative. Source maps stay behind, because
 * the sources do.
 * @param {string} folder
 */
function copyCompiled(folder) {
  const from = join(root, folder, 'dist')
  for (const name of readdirSync(from, { recursive: true, encoding: 'utf8' })) {
    if (!/\.(js|d\.ts)$/.test(name)) continue
    const path = join(folder, 'dist', name)
    const text = readFileSync(join(root, path), 'utf8')
      .replace(/\n\/\/# sourceMappingURL=.*\s*$/, '\n')
      .replace(/(['"])(@tickmesh\/[\w/-]+)\1/g, (_all, quote, specifier) => {
        const target = relative(dirname(path), targetOf(specifier)).split(sep).join('/')
        return `${quote}${target.startsWith('.') ? target : `./${target}`}${quote}`
      })
    mkdirSync(dirname(join(lib, path)), { recursive: true })
    const packed = name.endsWith('.d.ts')
      ? portableDeclarations(path.split(sep).join('/'), text, manifest.imports)
      : text
    writeFileSync(join(lib, path), packed)
  }
}

function writeNoInfer() {
  for (const [path, text] of Object.entries(NO_INFER_FILES)) {
    mkdirSync(dirname(join(lib, path)), { recursive: true })
    writeFileSync(join(lib, path), text)
  }
}

/** Our own type checks cannot find these problems, because they have Node's types and the newest TypeScript. */
function checkDeclarations() {
  const { exports } = JSON.parse(readFileSync(join(root, 'tickmesh', 'package.json'), 'utf8'))
  const problems = declarationProblems(exports, (path) => readFileSync(join(lib, path), 'utf8'))
  if (problems.length > 0)
    throw new Error(`The declarations would not compile in every project:\n${problems.join('\n')}`)
}

/** What the starters have only in this repository: traces of playing them here, and the files of their workspace. */
const leftBehind = /(^|[\\/])(node_modules|dist|\.vite)([\\/]|$)|^[^\\/]+[\\/]data$|^(package|tsconfig)\.json$/

function copyStarters() {
  const from = join(root, 'examples', 'starters')
  if (!existsSync(from)) return
  cpSync(from, join(lib, 'starters'), {
    recursive: true,
    filter: (path) => !leftBehind.test(relative(from, path)),
  })
}

/** The compiler leaves the style sheets of the bench's report behind. */
function copyReportStyles() {
  const page = join('commands', 'bench', 'report-page', 'page')
  cpSync(join(root, 'tickmesh', 'src', page), join(lib, 'tickmesh', 'dist', page), {
    recursive: true,
    filter: (path) => !path.endsWith('.ts'),
  })
}

async function build() {
  rmSync(lib, { recursive: true, force: true })
  for (const folder of Object.values(packages)) compile(folder)
  for (const folder of Object.values(packages)) copyCompiled(folder)
  writeNoInfer()
  checkDeclarations()
  cpSync(join(root, 'server', 'dashboard'), join(lib, 'server', 'dashboard'), { recursive: true })
  copyReportStyles()
  copyStarters()
  await (await import('./package/bundle-server.mjs')).bundleServer(root)
  await (await import('./package/bundle-browser.mjs')).bundleBrowser(root)
}

if (!isPlainInstall()) await build()
