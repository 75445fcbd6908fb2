/** Runs `tickmesh diff` in a project, as authors do. */
import { execFileSync } from 'node:child_process'
import { cpSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest'
import { openStore } from '../../../server/src/database/open-store.ts'
import { askerOf } from '../../../test/stores/store-suite.ts'
import { testMatch } from '../../src/testing/index.ts'
import { game, rules } from './sample-game/src/game.ts'
import { SampleProject } from './sample-project.ts'

let project: SampleProject
/** The unchanged game, with its `dist` folder. */
let built: SampleProject

beforeAll(async () => {
  built = new SampleProject()
  expect(await built.run('build').exited).toBe(0)
})
afterAll(() => built.remove())
beforeEach(() => {
  project = new SampleProject()
})
afterEach(() => project.remove())

const copyBuild = () => cpSync(join(built.folder, 'dist'), join(project.folder, 'dist'), { recursive: true })

async function diff(...args: string[]) {
  const running = project.run('diff', ...args)
  return { code: await running.exited, text: running.text() }
}

it('compares with a git revision, names the missing function, and leaves nothing behind', async () => {
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@b.example', ...args], {
      cwd: project.folder,
    }).toString()
  git('init', '--quiet')
  // Git does not get this file, but the old version's name needs its value.
  writeFileSync(join(project.folder, '.env'), 'VITE_PACE=1\n')
  project.change('src/game.ts', 'export const game', 'export const pace = import.meta.env.VITE_PACE\nexport const game')
  git('add', 'src', 'index.html')
  git('commit', '--quiet', '--no-gpg-sign', '--message', 'First')
  expect((await diff('HEAD')).text).toContain('players notice nothing')
  project.change('src/game.ts', 'fixed(0, 100, 1 / 256)', 'fixed(0, 50, 1 / 256), y: fixed(0, 1, 1)')
  const before = [git('status', '--short'), readdirSync(project.folder)]
  const { code, text } = await diff('HEAD')
  expect(text).toContain('added   entities.dot.y')
  expect(text).toContain(
    'entities.dot.x cannot hold all values of the other version, and rules.upgrade.entities.dot is missing',
  )
  expect([code, git('status', '--short'), readdirSync(project.folder)]).toEqual([1, ...before])
})

it('compares with a dist folder, and tries recordings', async () => {
  copyBuild()
  const match = testMatch(game, rules, { record: true })
  await match.join()
  await match.run(1_000)
  writeFileSync(join(project.folder, 'one.tickmesh'), match.recording())
  project.change('src/game.ts', 'export const game', '// Another build.\nexport const game')
  const { code, text } = await diff('dist', '--json', '--recordings', '.')
  expect([code, JSON.parse(text)]).toMatchObject([
    0,
    {
      ok: true,
      changes: [],
      release: { matches: 'move-on' },
      rollback: { matches: 'move-on' },
      recordings: { tried: 10 },
    },
  ])
})

it('finds no change in the same code, and says that `upgrade: false` ends matches', async () => {
  copyBuild()
  expect(await diff('dist')).toEqual({ code: 0, text: expect.stringContaining('players notice nothing') })
  project.change('src/game.ts', '  onJoin', '  upgrade: false,\n  onJoin')
  expect((await diff('dist')).text).toMatch(/Release: running matches end.*\n.*remove `upgrade: false`/)
})

it('says what the old version may be if it finds none', async () => {
  expect(await diff('nowhere')).toEqual({
    code: 1,
    text: expect.stringContaining('neither a folder nor a git revision'),
  })
})

it('tries a migration on the database that a server has open, and stops a release that would refuse a player', async () => {
  const character = (more: string) => `character: defineCharacter({ initial: { gold: 0 }${more} }),`
  project.write({ '.env': 'TICKMESH_DATABASE=saves/game.db\n' })
  project.change('src/game.ts', 'defineGame,', 'defineCharacter, defineGame,')
  project.change('src/game.ts', '  onJoin', `  ${character('')}\n  onJoin`)
  expect(await project.run('build').exited).toBe(0)
  const store = await openStore(join(project.folder, 'saves/game.db'), { endsRuns: true })
  onTestFinished(() => store.close())
  const { hold, save } = await askerOf(() => store).room()
  await save('a', [''], { ...(await hold('ann')), content: { version: 0, data: '{"gold":1000}' } })
  project.change('src/game.ts', character(''), character(', migrations: [(old) => ({ gold: old.gold / 10 })]'))
  const { code, text } = await diff('dist', '--saves')
  expect([code, text]).toEqual([
    0,
    expect.stringMatching(/player:main:ann, 1000 → 100\n.*\nSaves in a rollback: not safe/),
  ])
  project.change('src/game.ts', 'old.gold / 10', 'old.bag.length')
  const failed = await diff('dist', '--json', '--database', 'saves/game.db')
  expect([failed.code, JSON.parse(failed.text)]).toMatchObject([
    1,
    { ok: false, isRollbackSafe: false, database: { release: { characters: { counts: { refused: 1 } } } } },
  ])
})
