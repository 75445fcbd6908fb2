import { build, createLogger } from 'vite'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { tickmesh } from '../../src/vite/plugin.ts'
import { SampleProject } from '../cli/sample-project.ts'

const GAME = "import { game } from './game.ts'\nconsole.log(game)"
const SERVING = "import { serve } from 'tickmesh/server'\nconsole.log(serve)"

let project: SampleProject
beforeEach(() => {
  project = new SampleProject()
})
afterEach(() => project.remove())

/** Builds this page, and returns its code and the warnings. */
async function built(page: string, sourcemap = false, sourcemapExcludeSources = false) {
  project.write({ 'src/page.ts': page })
  const warnings: string[] = []
  const customLogger = { ...createLogger('silent'), warn: (text: string) => void warnings.push(text) }
  const options = { write: false, minify: false, sourcemap, rolldownOptions: { output: { sourcemapExcludeSources } } }
  const result = await build({
    root: project.folder,
    plugins: [tickmesh()],
    customLogger,
    logLevel: 'warn',
    build: options,
  })
  const files = [result].flat().flatMap((one) => ('output' in one ? one.output : []))
  const code = files.map((file) => (file.type === 'chunk' ? file.code : '')).join('')
  return { code, warnings: warnings.filter((text) => /^The (page|client)/.test(text)).join('\n') }
}

it('a page that imports the server fails to build, with the chain of imports', async () => {
  project.write({ 'src/net.ts': SERVING })
  await expect(built("import './net.ts'")).rejects.toThrow('index.html → src/page.ts → src/net.ts → tickmesh/server')
  const { warnings } = await built("if (typeof window === 'undefined') import('./net.ts')")
  expect(warnings).toContain('src/page.ts → src/net.ts → tickmesh/server')
})

it('one file may have the game and the code of the server, which stays out of the page', async () => {
  const rules = `import { serve } from 'tickmesh/server'
const more = () => ({ onLeave: () => console.log('a secret', serve) })
export const rules = defineRules(game, { ...more(), async onDisconnect() { await more() },`
  project.change('src/game.ts', 'export const rules = defineRules(game, {', rules)
  const { code, warnings } = await built(GAME)
  expect(warnings).toBe('')
  expect(code).not.toMatch(/a secret|room\.spawn\("dot"/)
})

it('rules with an await among their values cannot be dropped, so they fail the build', async () => {
  project.change('src/game.ts', 'defineRules(game, {', 'defineRules(game, { ...(await Promise.resolve({})),')
  await expect(built(GAME)).rejects.toThrow('The page contains the rules of src/game.ts')
})

it('a page that contains the rules fails to build', async () => {
  const page = "import * as all from './game.ts'\nconsole.log(all)"
  await expect(built(page)).rejects.toThrow('The page contains the rules of src/game.ts')
})

it('a page that contains a state fails to build, but not one with its type', async () => {
  const state =
    "import { defineState } from 'tickmesh'\nexport const table = defineState({ initial: () => ({ a: 'a secret' }) })"
  project.write({ 'src/state.ts': `${state}\nexport const ROLES = ['wolf']` })
  await expect(built("import { table } from './state.ts'\nconsole.log(table)")).rejects.toThrow(
    'The page contains the defineState of src/state.ts',
  )
  const page = "import { ROLES, type table } from './state.ts'\nconsole.log(ROLES)"
  expect((await built(page)).code).not.toContain('a secret')
  await expect(built(page, true)).rejects.toThrow('source maps contain the defineState of src/state.ts')
})

it("a page may have a defineState that is not Tickmesh's", async () => {
  const own = "function defineState(name) { console.log(name) }\nconst unused = defineState('a menu')"
  expect((await built(`${GAME}\n${own}`)).code).toContain('a menu')
})

it('an export named rules is public if the server has its own file', async () => {
  project.write({ 'src/server.ts': 'export {}', 'src/game.ts': "export const rules = 'Catch the stars.'" })
  expect((await built("import { rules } from './game.ts'\nconsole.log(rules)")).code).toContain('Catch the stars.')
})

it('source maps with the rules fail the build, but a page that runs them itself does not', async () => {
  await expect(built(GAME, true)).rejects.toThrow('source maps contain the rules of src/game.ts')
  expect((await built(GAME, true, true)).warnings).toBe('')
  const local =
    "import { playLocally } from 'tickmesh/local'\nimport { game, rules } from './game.ts'\nplayLocally(game, rules)"
  expect((await built(local)).warnings).toBe('')
})
