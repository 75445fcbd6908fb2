/** The page of the guide's recipe for invitation links, in Chromium. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Game, Rules, Shape } from 'tickmesh'
import { serve, servePage } from 'tickmesh/server'
import { build } from 'vite'
import { expect, test } from 'vitest'
import { launchChromium } from '../../scripts/rigs/launch-chromium.ts'
import { projectsOf, writeProjects } from '../.vitepress/projects.ts'

const docs = fileURLToPath(new URL('..', import.meta.url))
const folder = join(docs, '.vitepress/cache/invitations')

test('a link leads friends into the room, Back leaves it, and Forward and a reload lead there again', async () => {
  const [project] = projectsOf('game.md', readFileSync(join(docs, 'recipes/invitations.md'), 'utf8'))
  if (project === undefined) throw new Error('the page has no project.')
  writeProjects(folder, [project])
  const root = join(folder, project.name)
  const resolve = { conditions: ['source'] }
  await build({ configFile: false, logLevel: 'error', root, resolve, build: { outDir: 'page', target: 'esnext' } })
  const { game, rules }: { game: Game<Shape>; rules: Rules<Shape> } = await import(join(root, 'src/game.ts'))
  const handleRequest = servePage(join(root, 'page'))
  const server = await serve(game, rules, { host: '127.0.0.1', handleRequest, log: () => {} })
  const browser = await launchChromium()
  try {
    const open = async (address: string) => {
      const page = await (await browser.newContext()).newPage()
      await page.goto(address)
      return {
        page,
        says: (text: string) => expect.poll(() => page.locator('#state').textContent(), { timeout: 20_000 }).toBe(text),
      }
    }
    const ann = await open(`http://127.0.0.1:${server.port}/`)
    await ann.page.click('#start')
    await ann.says('1 of 4 are here.')
    const ben = await open(ann.page.url())
    await ben.says('2 of 4 are here.')
    await ann.page.goBack()
    await ann.says('')
    await ben.says('1 of 4 are here.')
    await ann.page.goForward()
    await ann.says('2 of 4 are here.')
    await ann.page.reload()
    await ann.says('2 of 4 are here.')
    await ben.says('2 of 4 are here.')
    expect(server.rooms.size).toBe(1)
  } finally {
    await browser.close()
    await server.close()
  }
})
