/** The code blocks of the docs and of the README are projects: their types are checked, their own tests run, and each of them plays. */
import { execFileSync } from 'node:child_process'
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Shape } from 'tickmesh'
import type { CheckedGame } from 'tickmesh/testing'
import { describe, expect, test } from 'vitest'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { checkWithCopies } from '../../tickmesh/src/testing/check/check-game.ts'
import { withUnknownOptions } from '../../tickmesh/src/testing/check/unknown-options.ts'
import { withStandInEffects } from '../../tickmesh/src/testing/stand-in-effects.ts'
import { shareUncheckedSources } from '../../tickmesh/test/check/unchecked-sources.ts'
import { allProjects, type Project, projectsOf, writeProjects } from '../.vitepress/projects.ts'
import { commentExamples } from './comment-examples.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const folder = join(root, 'test-output/docs-projects')
const shown = [...projectsOf('readme.md', readFileSync(join(root, 'README.md'), 'utf8')), ...allProjects()]
/** `recipes/NAME.txt` is a test that the recipe NAME does not show. It compiles only within the recipe's project. */
const projects = readdirSync(new URL('recipes', import.meta.url)).reduce(withTest, shown)
writeProjects(folder, [...projects, commentExamples(root)])
// Without this, `tickmesh` would be the packed root package, and not the workspace.
writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
const unchecked = shareUncheckedSources()

test('the types of all code blocks, and of the examples in doc comments, are right', () => {
  const starter = JSON.parse(readFileSync(join(root, 'examples/starters/dots/tsconfig.json'), 'utf8'))
  const compilerOptions = { ...starter.compilerOptions, jsx: 'react-jsx', customConditions: ['source'] }
  const include = ['**/*.ts', '**/*.tsx', '../../../docs/test/provider-sdks.d.ts']
  // `npm run check` checks Tickmesh's own sources. In this folder, TypeScript only reads their types.
  const copy = unchecked('docs-projects')
  cpSync(folder, copy, { recursive: true })
  writeFileSync(join(copy, 'tsconfig.json'), JSON.stringify({ compilerOptions, include }))
  expect(problemsOf(join(copy, 'tsconfig.json'))).toBe('')
})

/** Some pages have only files of settings, such as a `compose.yaml`. */
const games = projects.filter(({ files }) => files.has('src/server.ts') || files.has('src/game.ts'))

describe.each(games)('$name', ({ name, files }) => {
  const code = join(folder, name, files.has('src/server.ts') ? 'src/server.ts' : 'src/game.ts')

  test('plays, and tickmesh check finds no problem', async () => {
    const written = (await import(code)) as CheckedGame<Shape>
    // As in `tickmesh check`. A real effect answers in real time, so two runs of a match would differ.
    const checked = { ...written, rules: withStandInEffects(written.rules) }
    const copies = { forServer: async () => checked, forPage: async () => checked.game }
    // Unlike `checkGame`, this also looks at the screens.
    const check = () => checkWithCopies(checked, copies, { seconds: rounds(2, 15) })
    expect((await withUnknownOptions('warning', check)).filter(({ level }) => level !== 'note')).toEqual([])
  })
})

for (const { name, files } of projects) {
  for (const file of files.keys()) if (file.endsWith('.test.ts')) await import(join(folder, name, file))
}

function withTest(all: Project[], file: string): Project[] {
  const name = `recipes/${file.replace('.txt', '')}/1`
  if (!all.some((project) => project.name === name)) throw new Error(`${file} is the test of no recipe.`)
  const code = readFileSync(new URL(`recipes/${file}`, import.meta.url), 'utf8')
  return all.map((project) =>
    project.name === name ? { ...project, files: new Map(project.files).set('test/recipe.test.ts', code) } : project,
  )
}

function problemsOf(config: string): string {
  // Each further checker would work out the same types again.
  const args = [join(root, 'node_modules/typescript/bin/tsc'), '-p', config, '--checkers', '1']
  try {
    execFileSync(process.execPath, args, { encoding: 'utf8' })
    return ''
  } catch (error) {
    return error instanceof Error && 'stdout' in error ? String(error.stdout) : String(error)
  }
}
