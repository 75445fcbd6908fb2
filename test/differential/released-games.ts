/** Takes a release's starters, and the games in its docs, from git. */
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { extract } from './release-sources.ts'

const UPGRADE_STEPS = join(import.meta.dirname, '../upgrade-from-0.9.patch')
/** The patch may also change the games' tests. */
const PLAYED_FILES = ['--include', '*/src/*']
const RAW_IMPORT = /^import (\w+) from '(.+)\?raw'/gm

/** Returns a folder whose imports resolve to today's packages, and the names of the games in its `examples`. */
export async function unpackGames(commit: string): Promise<{ folder: string; games: string[] }> {
  const folder = extract(commit, ['docs', 'examples/starters'])
  const examples = join(folder, 'examples')
  const url = pathToFileURL(join(folder, 'docs/.vitepress/projects.ts')).href
  const { allProjects, writeProjects }: typeof import('../../docs/.vitepress/projects.ts') = await import(url)
  const projects = allProjects()
  writeProjects(join(examples, 'docs'), projects)
  // Only Vite knows `?raw`.
  editSources(examples, (code, file) =>
    code.replaceAll(
      RAW_IMPORT,
      (_, name, path) => `const ${name} = ${JSON.stringify(readFileSync(join(file, '..', path), 'utf8'))}`,
    ),
  )
  const starters = readdirSync(join(examples, 'starters')).map((name) => `starters/${name}`)
  const names = [...starters, ...projects.map(({ name }) => `docs/${name}`)]
  return { folder, games: names.filter((name) => existsSync(join(examples, name, 'src/game.ts'))) }
}

/** Returns a new copy of the games within `target`. There they import that folder's packages. */
export function copyGames(folder: string, target: string): string {
  const copy = mkdtempSync(join(target, 'games-'))
  cpSync(join(folder, 'examples'), copy, { recursive: true })
  return copy
}

/** Applies the changelog's upgrade steps to a copy of the games, as their authors must. */
export function upgradeGames(copy: string): string {
  if (existsSync(UPGRADE_STEPS)) execFileSync('git', ['apply', ...PLAYED_FILES, UPGRADE_STEPS], { cwd: copy })
  return copy
}

function editSources(folder: string, edit: (code: string, file: string) => string): void {
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const file = join(folder, name)
    if (name.endsWith('.ts')) writeFileSync(file, edit(readFileSync(file, 'utf8'), file))
  }
}
