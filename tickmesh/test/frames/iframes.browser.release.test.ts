/** Touch, invitations and the page's address in an iframe of another site, which has no permissions and no storage. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { build, defaultClientConditions } from 'vite'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { type FrameKind, PORTAL_HOSTS, Portal } from '../../../scripts/rigs/portal.ts'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { type Server, serve } from '../../src/server.ts'
import { game, rules } from './horn-game.ts'

let outDir: string
let portal: Portal
let server: Pick<Server, 'port' | 'close'>
let browser: Browser

beforeAll(async () => {
  outDir = await mkdtemp(join(tmpdir(), 'frames-'))
  const resolve = { conditions: ['source', ...defaultClientConditions] }
  await build({
    configFile: false,
    logLevel: 'error',
    root: import.meta.dirname,
    base: './',
    resolve,
    build: { outDir },
  })
  portal = await Portal.start()
  server = await serve(game, rules, { host: '127.0.0.1', origins: '*', log: () => {} })
  browser = await launchChromium(PORTAL_HOSTS)
})

afterEach(async () => {
  for (const context of browser.contexts()) await context.close()
})

afterAll(async () => {
  await browser?.close()
  await server?.close()
  portal?.close()
  await rm(outDir, { recursive: true, force: true })
})

async function open(kind: FrameKind, query: string) {
  const page = await (await browser.newContext({ hasTouch: true, isMobile: true })).newPage()
  const problems: string[] = []
  page.on('pageerror', (error) => problems.push(String(error)))
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()))
  const frame = await portal.show(page, `${portal.upload(outDir)}?server=ws://game.test:${server.port}&${query}`, kind)
  // Playwright lets each frame believe that it has the focus.
  for (const target of [page, frame]) {
    const session = await page.context().newCDPSession(target)
    await session.send('Emulation.setFocusEmulationEnabled', { enabled: false })
  }
  const shows = (id: string, text: string) => expect.poll(() => frame.textContent(`#${id}`)).toBe(text)
  await shows('honks', '0')
  return { page, frame, problems, shows }
}

const KINDS = ['blocked', 'sandboxed'] as const

describe.each(KINDS.slice(0, rounds(1, 2)))('in a %s iframe', (kind) => {
  it.each([
    ['a button of the controls', 'touch', ''],
    ["the game's own button", 'touch', 'own'],
    ["the game's own button", 'click', 'own'],
    ['a button of a game without a server', 'touch', 'own&alone'],
  ] as const)('%s works at the first %s', async (_name, action, query) => {
    const { page, frame, problems, shows } = await open(kind, query)
    await page.getByLabel('Comment').focus()
    await expect.poll(() => frame.evaluate(() => document.hasFocus())).toBe(false)
    const box = await frame.getByRole('button', { name: 'Honk' }).boundingBox()
    const [x, y] = box === null ? [0, 0] : [box.x + box.width / 2, box.y + box.height / 2]
    if (action === 'touch') {
      const session = await page.context().newCDPSession(page)
      await session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y }] })
    } else {
      await page.mouse.move(x, y)
      await page.mouse.down()
    }
    await shows('honks', '1')
    expect(problems).toEqual([])
  })

  it('the address names the room, and the invitation is copied', async () => {
    const { page, frame, problems, shows } = await open(kind, '')
    await frame.click('#invite')
    await shows('place', 'kitten')
    await shows('invite', 'copied')
    await page.getByLabel('Comment').click()
    await page.keyboard.press('ControlOrMeta+V')
    await expect.poll(() => page.getByLabel('Comment').inputValue()).toMatch(/index\.html\?.*room=kitten$/)
    expect(problems).toEqual([])
  })
})
