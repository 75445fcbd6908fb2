/** The recipes that use storage, forms or the clipboard, in a sandboxed iframe of another site, which may use none of them. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Browser, Frame } from 'playwright-core'
import type { Game, Rules, Shape } from 'tickmesh'
import { type ServeOptions, serve, servePage } from 'tickmesh/server'
import { build } from 'vite'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { launchChromium } from '../../scripts/rigs/launch-chromium.ts'
import { PORTAL_HOSTS, Portal } from '../../scripts/rigs/portal.ts'
import { projectsOf, writeProjects } from '../.vitepress/projects.ts'

const docs = fileURLToPath(new URL('..', import.meta.url))
const folder = join(docs, '.vitepress/cache/frames')

let browser: Browser
let portal: Portal

beforeAll(async () => {
  browser = await launchChromium(PORTAL_HOSTS)
  portal = await Portal.start()
})

afterAll(async () => {
  await browser?.close()
  portal?.close()
})

/** What a player does to get into a room. */
const RECIPES: Readonly<Record<string, (frame: Frame) => Promise<void>>> = {
  async names(frame) {
    await frame.getByPlaceholder('Your name').fill('Ann')
    await frame.getByPlaceholder('Your name').press('Enter')
    const line = frame.getByPlaceholder('Say something')
    await line.fill('Hello')
    await line.press('Enter')
    await expect.poll(() => line.inputValue()).toBe('')
  },
  saving: async () => {},
  async invitations(frame) {
    await frame.click('#start')
    await frame.getByText('1 of 4 are here.').waitFor()
    await frame.click('#invite')
    await frame.getByText('Copied.').waitFor()
  },
  async lobby(frame) {
    await frame.waitForFunction(() => document.getElementById('find')?.onclick)
    await frame.getByPlaceholder('Code of a friend').fill('NOSUCH')
    await frame.getByPlaceholder('Code of a friend').press('Enter')
    await expect.poll(() => frame.textContent('#state')).not.toBe('')
    await frame.click('#anybody')
  },
}

test.each(Object.entries(RECIPES))('the recipe %s plays in a sandboxed iframe', async (name, enter) => {
  const project = projectsOf(`${name}.md`, readFileSync(join(docs, `recipes/${name}.md`), 'utf8')).at(-1)
  if (project === undefined) throw new Error('the page has no project.')
  writeProjects(folder, [project])
  const root = join(folder, project.name)
  await build({
    configFile: false,
    logLevel: 'error',
    root,
    resolve: { conditions: ['source'] },
    build: { outDir: 'page' },
  })
  // The recipe `saving` writes into the current folder.
  const before = process.cwd()
  process.chdir(root)
  onTestFinished(() => process.chdir(before))
  const code = join(root, project.files.has('src/server.ts') ? 'src/server.ts' : 'src/game.ts')
  const { game, rules, options }: { game: Game<Shape>; rules: Rules<Shape>; options?: ServeOptions } = await import(
    code
  )
  const handleRequest = servePage(join(root, 'page'), { frameAncestors: [portal.origin] })
  const server = await serve(game, rules, { ...options, host: '127.0.0.1', origins: '*', handleRequest, log: () => {} })
  onTestFinished(() => server.close())
  const page = await browser.newPage()
  onTestFinished(() => page.close())
  const problems: string[] = []
  page.on('pageerror', (error) => problems.push(String(error)))
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()))
  await enter(await portal.show(page, `http://game.test:${server.port}/`, 'sandboxed'))
  await expect.poll(() => ({ players: server.stats.players, problems })).toEqual({ players: 1, problems: [] })
})
