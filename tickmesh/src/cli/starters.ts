/** The starter games, and how one becomes a new project. */

import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { builtinModules } from 'node:module'
import { basename, dirname, join, sep } from 'node:path'
import { provideTickmesh, startersFolder } from '../project/installed-package.ts'
import { PRIVATE_FOR_GIT } from '../project/private-files.ts'

export interface Starter {
  readonly name: string
  readonly description: string
  readonly folder: string
}

interface PackageFile {
  readonly name: string
  readonly description?: string
  readonly dependencies?: Readonly<Record<string, string>>
}

/** The first starter, which is the smallest. */
const FIRST = 'dots'
/** What a starter's folder has after somebody played it in the repository. */
const LEFT_BEHIND = new Set(['node_modules', 'dist', '.vite'])
const LONGEST_NAME = 214
/** What all games get. With pnpm's file in a starter, Vite would take that folder for the root of this repository. */
const TOOL_FILES = {
  '.gitignore': ['node_modules', '.yarn/install-state.gz', 'dist', '*.view.json', ...PRIVATE_FOR_GIT, ''].join('\n'),
  'pnpm-workspace.yaml': `# Only for pnpm, which fails unless it is told whether a package may run its install script.
packages: []
allowBuilds:
  msgpackr-extract: false
`,
  '.yarnrc.yml': `# Only for Yarn. Vite, TypeScript and Tickmesh need node_modules, not Plug'n'Play.
nodeLinker: node-modules
`,
}

/** The starters that this package has, the simplest first. */
export function starters(folder = startersFolder()): readonly Starter[] {
  const names = existsSync(folder)
    ? readdirSync(folder).filter((name) => existsSync(join(folder, name, 'package.json')))
    : []
  return names
    .sort((a, b) => Number(b === FIRST) - Number(a === FIRST) || (a < b ? -1 : 1))
    .map((name) => {
      const { description = '' } = readPackage(join(folder, name))
      return { name, description, folder: join(folder, name) }
    })
}

function readPackage(folder: string): PackageFile {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
}

/** Says why npm would refuse a package of this name; undefined if it would not. */
export function nameProblem(name: string): string | undefined {
  const isUsable = /^[a-z0-9][a-z0-9._-]*$/.test(name) && name.length <= LONGEST_NAME
  if (!isUsable) return `"${name}" cannot be a game's name. Use a to z, 0 to 9, "-", "." and "_", as in "my-game".`
  const isTaken =
    name === 'node_modules' || name === 'favicon.ico' || name === 'tickmesh' || builtinModules.includes(name)
  return isTaken
    ? `"${name}" already means something else to Node. Choose another name, such as "my-${name}".`
    : undefined
}

/** Copies a starter into `target`, and names the new project after that folder. */
export function copyStarter(starter: Starter, target: string): void {
  for (const name of readdirSync(starter.folder, { recursive: true, encoding: 'utf8' })) {
    const parts = name.split(sep)
    const from = join(starter.folder, name)
    if (parts.some((part) => LEFT_BEHIND.has(part)) || statSync(from).isDirectory()) continue
    mkdirSync(dirname(join(target, name)), { recursive: true })
    copyFileSync(from, join(target, name))
  }
  for (const [name, text] of Object.entries(TOOL_FILES)) writeFileSync(join(target, name), text)
  const notes = join(dirname(starter.folder), 'AGENTS.md')
  if (existsSync(notes)) copyFileSync(notes, join(target, 'AGENTS.md'))
  const { description: _description, ...content } = readPackage(target)
  const dependencies = { ...content.dependencies, tickmesh: provideTickmesh(target) }
  writeFileSync(
    join(target, 'package.json'),
    `${JSON.stringify({ ...content, name: basename(target), dependencies }, undefined, 2)}\n`,
  )
}
