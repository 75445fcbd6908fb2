import { symlinkSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { findTypeErrors } from '../../src/commands/check/type-errors.ts'
import { SampleProject } from '../cli/sample-project.ts'
import { shareUncheckedSources } from './unchecked-sources.ts'

const unchecked = shareUncheckedSources()

function projectWith(files: Readonly<Record<string, string>>, packages = ['typescript']): SampleProject {
  const project = new SampleProject(new URL('sharing-game', import.meta.url), packages)
  onTestFinished(() => project.remove())
  const link = join(project.folder, 'node_modules', 'tickmesh')
  unlinkSync(link)
  symlinkSync(unchecked('tickmesh'), link, 'junction')
  project.write({ 'src/game.ts': 'export {}', ...files })
  return project
}

async function problemsOf(files: Readonly<Record<string, string>>): Promise<string[]> {
  const problems = await findTypeErrors(projectWith(files).folder)
  return problems.map(({ level, place, message }) => `${level} ${place} ${message.split(':')[0]}`)
}

/** Without `skipLibCheck`, each run would check the declarations of the DOM. */
const OPTIONS = { strict: true, types: [], module: 'preserve', skipLibCheck: true }
const configOf = (config: object) => JSON.stringify({ compilerOptions: OPTIONS, ...config })
const WRONG = 'export const ship = { speed: 1 }\nship.sped = 2\nexport const twice = (n) => 2 * n'

it('what the tsconfig.json refuses is an error, and a missing annotation is a warning', async () => {
  const page = `${WRONG}\nexport { default } from './App.vue'`
  expect(await problemsOf({ 'tsconfig.json': configOf({}), 'src/page.ts': page })).toEqual([
    'error src/page.ts:2:6 TS2551',
    'warning src/page.ts:3:23 TS7006',
  ])
})

it('files that the tsconfig.json leaves out get only warnings of likely mistakes', async () => {
  const files = { 'tsconfig.json': configOf({ files: ['src/game.ts'] }), 'src/page.ts': WRONG }
  expect(await problemsOf(files)).toEqual(['warning src/page.ts:2:6 TS2551'])
})

it('JavaScript is checked against the types of Tickmesh, and needs no annotations', async () => {
  const page = `import { clamp, clmap } from 'tickmesh'
const keys = {}, list = []
addEventListener('keydown', (event) => { keys.last = event.target.value; list.push(Phaser, import.meta.env) })
document.getElementById('name').value = (n) => clamp(n, 0)
new Map([[1, 'Ann']])[1], keys[list[0]]
scrollTo('top')`
  expect(await problemsOf({ 'src/page.js': page })).toEqual([
    expect.stringMatching(/^warning src\/page.js:1:17 /),
    'warning src/page.js:4:48 TS2554',
    'warning src/page.js:5:1 TS7052',
    'warning src/page.js:6:10 TS2559',
  ])
})

it('a write to a read-only property is told where attributes and characters change', async () => {
  const { folder } = projectWith({ 'src/page.js': 'Object.freeze({ score: 0 }).score += 1' })
  expect(await findTypeErrors(folder)).toMatchObject([
    { remedy: expect.stringContaining('Change attributes in the rules') },
  ])
})

it('a missing TypeScript is a note, and one that cannot run is a warning', async () => {
  expect(await findTypeErrors(projectWith({}, []).folder)).toMatchObject([{ level: 'note', code: 'NO_TYPE_CHECK' }])
  const { folder } = projectWith({ 'node_modules/typescript/package.json': '{}' }, [])
  expect(await findTypeErrors(folder)).toMatchObject([{ level: 'warning', code: 'NO_TYPE_CHECK' }])
})

it('a TypeScript before 5.0 gets one message that names both versions', async () => {
  const { folder } = projectWith({ 'node_modules/typescript/package.json': '{ "version": "4.9.5" }' }, [])
  expect(await findTypeErrors(folder)).toMatchObject([
    { level: 'warning', code: 'NO_TYPE_CHECK', message: expect.stringMatching(/4\.9\.5, but Tickmesh needs 5\.0/) },
  ])
})

it('errors in installed packages are one warning with their number', async () => {
  const { folder } = projectWith({
    'tsconfig.json': JSON.stringify({ compilerOptions: { ...OPTIONS, skipLibCheck: false, lib: ['es5'] } }),
    'src/page.ts': "import 'odd'",
    'node_modules/odd/index.d.ts': 'export type A = Buffer | Socket',
  })
  expect(await findTypeErrors(folder)).toMatchObject([
    {
      level: 'warning',
      place: 'node_modules/odd/index.d.ts:1:17',
      message: expect.stringContaining('2 errors in all'),
    },
  ])
})

it('a JavaScript game gets the errors of its tsconfig.json as warnings, and a long list says how long it is', async () => {
  const { folder } = projectWith({
    'tsconfig.json': JSON.stringify({ compilerOptions: { ...OPTIONS, checkJs: true } }),
    'src/page.js': Array.from({ length: 22 }, (_, n) => `export const f${n} = (n) => n`).join('\n'),
  })
  unlinkSync(join(folder, 'src/game.ts'))
  expect(await findTypeErrors(folder)).toMatchObject([
    ...Array.from({ length: 20 }, () => ({ level: 'warning', message: expect.stringContaining('TS7006') })),
    { level: 'note', message: 'These are the first 20 of 22 type errors.' },
  ])
})

it('references are followed to files and folders, through comments and cycles, and each error is listed once', async () => {
  const files = {
    'tsconfig.json':
      '{ "files": [], "references": [/* { "path": "./old" }, */ { "path": "./app.json" }, { "path": "./more" },] }',
    'app.json': configOf({ include: ['src'] }),
    'more/tsconfig.json': configOf({ files: [], references: [{ path: './tools.json' }, { path: '..' }] }),
    'more/tools.json': configOf({ include: ['.', '../src'] }),
    'more/tool.ts': 'export const n: number = true',
    'src/page.ts': 'export const n: string = 1',
  }
  expect(await problemsOf(files)).toEqual(['error src/page.ts:1:14 TS2322', 'error more/tool.ts:1:14 TS2322'])
})

it.for<[string, Record<string, string>]>([
  ['a missing reference', { 'tsconfig.json': configOf({ files: [], references: [{ path: './gone' }] }) }],
  ['a missing base config', { 'tsconfig.json': configOf({ extends: './gone.json' }) }],
  [
    'a syntax error in a package',
    { 'src/page.ts': "import 'odd'", 'node_modules/odd/index.d.ts': 'export type A = ;' },
  ],
])('%s is reported, because it can stop the check', async ([, files]) => {
  expect((await findTypeErrors(projectWith(files).folder)).slice(0, 1)).toMatchObject([
    { level: 'warning', remedy: expect.stringContaining('keep TypeScript from checking') },
  ])
})

it('functions that are typed by their own game are told to use a wrapper, which keeps the types', async () => {
  const hooks = { stepHero: 'a, b, c', move: 'a', touch: 'a, b, c', stepWorld: 'a, b', predicts: 'a' }
  const filesOf = (direct: string) => {
    const [step, motion, onContact, stepWorld, predict] = Object.entries(hooks).map(([name, args]) =>
      name === direct
        ? `own.${name}`
        : `(${args}): ${name === 'predicts' ? 'boolean' : 'void'} => own.${name}(${args})`,
    )
    return {
      [`src/${direct}/own.ts`]: `import type { InputView, ShapeOf, StepContext, ViewOf, WorldView } from 'tickmesh'
import type { game } from './game'
type S = ShapeOf<typeof game>
type Hero = ViewOf<S, 'hero'>
export function stepHero(hero: Hero, input: InputView<S['inputs']>, ctx: StepContext<S>) { hero.x = input.run * ctx.dt }
export function move(hero: Pick<Hero, 'x'>) { hero.x++ }
export function touch(hero: Hero, _: unknown, ctx: StepContext<S>) { ctx.despawn(hero) }
export function stepWorld(world: WorldView<S>, ctx: StepContext<S>) { world.hero.at(0).y = ctx.dt }
export function predicts(hero: Pick<Hero, 'x'>) { return hero.x > 0 }`,
      [`src/${direct}/game.ts`]: `import { axis, defineGame, int } from 'tickmesh'
import * as own from './own'
export const game = defineGame({ id: 'a', input: { run: axis() }, step: ${stepWorld}, predict: ${predict},
  entities: { hero: { fields: { x: int(0, 9) }, step: ${step}, motion: ${motion}, onContact: ${onContact} } } })`,
    }
  }
  const files = { 'tsconfig.json': configOf({}), ...filesOf('none'), ...filesOf('stepHero') }
  const problems = await findTypeErrors(projectWith(files).folder)
  const problemsIn = (folder: string) => problems.filter(({ place }) => place?.startsWith(`src/${folder}/`))
  // The one planted mistake shows that the wrapped game is no `any`.
  expect(problemsIn('none')).toMatchObject([{ message: expect.stringContaining("Property 'y'") }])
  expect(problemsIn('stepHero')[0]?.remedy).toContain('wrap it')
})

it('with one file for each entity type, the cycle and its cure come first, and the cure works', async () => {
  const kinds = Array.from({ length: 25 }, (_, n) => `bat${n}`)
  const filesOf = (folder: string, exports: (step: string) => string, entity: (kind: string) => string) => ({
    ...Object.fromEntries(
      kinds.map((kind) => [
        `src/${folder}/${kind}.ts`,
        `import { int } from 'tickmesh'\nimport type { Entity } from './types'\n${exports(`step(bat: Entity<'${kind}'>) { bat.x++ }`)}`,
      ]),
    ),
    [`src/${folder}/types.ts`]: `import type { EntityName, ShapeOf, ViewOf } from 'tickmesh'
import type { zoo } from './game'
type S = ShapeOf<typeof zoo>
export type Entity<Name extends EntityName<S>> = ViewOf<S, Name>`,
    [`src/${folder}/game.ts`]: `export const zoo = defineGame({ id: 'a', input: {}, entities: { ${kinds.map((kind) => `${kind}: ${entity(kind)}`)} } })
import { defineGame } from 'tickmesh'
${kinds.map((kind) => `import * as ${kind} from './${kind}'`).join('\n')}`,
  })
  const { folder } = projectWith({
    'tsconfig.json': configOf({}),
    'src/a.ts': "import type { Entity } from './cured/types'\nexport type Y = Entity<'bat0'>['y']",
    ...filesOf(
      'cycle',
      (step) => `export const type = { fields: { x: int(0, 9) }, ${step} }`,
      (kind) => `${kind}.type`,
    ),
    ...filesOf(
      'cured',
      (step) => `export const fields = { x: int(0, 9) }\nexport function ${step}`,
      (kind) => `{ fields: ${kind}.fields, step: (bat): void => ${kind}.step(bat) }`,
    ),
  })
  expect(await findTypeErrors(folder)).toMatchObject([
    { level: 'error', place: 'src/cycle/game.ts:1:14', remedy: expect.stringContaining('apart from the fields') },
    { message: expect.stringContaining("Property 'y'") },
  ])
})
