/** Plays in Chromium through a real nginx that serves games under a path, as docs/operations/proxies.md says. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type ServeOptions, serve } from '@tickmesh/server'
import type { Browser, Page } from 'playwright-core'
import { servePage } from 'tickmesh/server'
import { build, defaultClientConditions } from 'vite'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { Example } from '../../examples/arena/test/browser.ts'
import * as dots from '../../examples/starters/dots/src/game.ts'
import * as football from '../../examples/starters/football/src/server.ts'
import { findServer } from '../../scripts/install/servers.mjs'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { launchChromium } from '../../scripts/rigs/launch-chromium.ts'
import { skipWebGl } from '../../scripts/rigs/skip-webgl.ts'
import { crowd, crowdRules } from './crowd.ts'
import { blockOf, Certificate, RealProxy } from './real-proxy.ts'

const PATIENCE = { timeout: 60_000 }

/** Builds a page with its own `vite.config.ts`, if it has one. `folder` is relative to this file. */
async function builtPage(folder: string): Promise<NonNullable<ServeOptions['handleRequest']>> {
  const outDir = mkdtempSync(join(tmpdir(), 'tickmesh-page-'))
  await build({
    root: fileURLToPath(new URL(folder, import.meta.url)),
    logLevel: 'warn',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: { outDir, emptyOutDir: true, target: 'es2022' },
  })
  const handleRequest = servePage(outDir)
  rmSync(outDir, { recursive: true })
  return handleRequest
}

const options = { host: '127.0.0.1', log: () => {}, trustedProxies: ['loopback'] } as const

describe.skipIf(findServer('nginx') === undefined)('under the path of a proxy', () => {
  const certificate = new Certificate()
  let browser: Browser
  const ends: (() => Promise<unknown>)[] = []

  beforeAll(async () => {
    browser = skipWebGl(await launchChromium())
  })
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close()
    for (const end of ends.splice(0)) await end()
  })
  afterAll(async () => {
    await browser?.close()
    certificate.remove()
  })

  /** Starts nginx before a server, and returns the address of its page. */
  async function addressOf(server: number): Promise<string> {
    const port = await freePort()
    const proxy = new RealProxy('nginx', certificate.dir, port, [server, server, server], blockOf('nginx'))
    ends.push(() => proxy.stop())
    return `https://localhost:${port}/boats/`
  }

  async function open(address: string, problems: string[] = []): Promise<Page> {
    const context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 800, height: 600 } })
    const page = await context.newPage()
    page.on('response', (answer) => answer.status() >= 400 && problems.push(`${answer.status()} ${answer.url()}`))
    await page.goto(address)
    return page
  }

  it('two browsers load a page, and play together', async () => {
    const server = await serve(crowd, crowdRules, { ...options, handleRequest: await builtPage('proxied-page/') })
    ends.push(() => server.close())
    const address = await addressOf(server.port)
    const pages = [await open(address), await open(address)]
    const seen = () => Promise.all(pages.map((page) => page.evaluate(() => document.body.dataset.players)))
    await expect.poll(seen, PATIENCE).toEqual(['2', '2'])
  })

  it('the starters play', async () => {
    const servers = [
      await serve(dots.game, dots.rules, {
        ...options,
        handleRequest: await builtPage('../../examples/starters/dots/'),
      }),
      await serve(football.game, football.rules, {
        ...options,
        handleRequest: await builtPage('../../examples/starters/football/'),
      }),
    ]
    for (const server of servers) {
      ends.push(() => server.close())
      const page = await open(await addressOf(server.port))
      await expect.poll(() => server.stats.players, PATIENCE).toBe(1)
      await page.close()
    }
  })

  it('the arena plays, and its replay page lists the recordings', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'tickmesh-recordings-'))
    const arena = await Example.start('arena/src/main.ts', ['--port', '0', '--bots', '0', '--record', dir])
    ends.push(() => arena.stop().then(() => rmSync(dir, { recursive: true })))
    const address = await addressOf(Number(new URL(arena.url).port))
    const problems: string[] = []
    const page = await open(`${address}?name=Ada&auto=1&quality=low`, problems)
    await page.locator('body.playing').waitFor({ ...PATIENCE, state: 'attached' })
    await page.close()
    const replay = await open(`${address}replay.html?quality=low`, problems)
    await replay.locator('.recordings li').first().waitFor(PATIENCE)
    expect(problems).toEqual([])
  })
})
