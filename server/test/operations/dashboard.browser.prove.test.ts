/** Opens the dashboard in Chromium with made-up data for five shards. Saves a screenshot in test-output/. */
import { mkdirSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { ConsoleAuth } from '../../src/operations/dashboard/console-auth.ts'
import { dashboardRoute } from '../../src/operations/dashboard/dashboard-route.ts'
import { exampleState } from './dashboard-example.ts'

const output = new URL('../../../test-output/', import.meta.url)
const TOKEN = 'a-token-of-more-than-sixteen'

function listen(token: string | undefined): Promise<Server> {
  const route = dashboardRoute(
    new ConsoleAuth({ cluster: { dashboard: token === undefined || { token } } }, () => {}),
    {
      hasCluster: true,
      hasDatabase: false,
      state: exampleState,
      runner: () => Promise.reject(new Error('This test has no actions.')),
    },
  )
  const server = createServer((request, response) => {
    // As a proxy does that serves the shard under a path.
    const path = (request.url ?? '').replace(/^\/boats/, '').replace(/\?.*/, '')
    if (path === '/game') response.writeHead(200, { 'Content-Type': 'text/html' }).end('<p>A game</p>')
    else if (!route(request, response, path)) response.writeHead(404).end()
  })
  return new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(server)))
}

function addressOf(server: Server, path = ''): string {
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}/dashboard`
}

describe('the dashboard', () => {
  let browser: Browser
  let open: Server
  let closed: Server
  const problems: string[] = []

  async function pageAt(address: string): Promise<Page> {
    problems.length = 0
    const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
    page.on('pageerror', (error) => problems.push(error.message))
    page.on('console', (message) => {
      if (message.type() === 'error' && !/40[13]/.test(message.text())) problems.push(message.text())
    })
    await page.goto(address)
    return page
  }

  beforeAll(async () => {
    browser = await launchHeadlessShell()
    open = await listen(undefined)
    closed = await listen(TOKEN)
    mkdirSync(output, { recursive: true })
  })
  afterAll(async () => {
    await browser?.close()
    open?.close()
    closed?.close()
  })

  it('shows members, rooms, clocks and events, and shows markup in their texts as plain text', async () => {
    const page = await pageAt(addressOf(closed))
    await page.locator('#token').fill(TOKEN)
    await page.locator('#ask button').click()
    await page.locator('#members tr').nth(5).waitFor()
    await page.screenshot({ path: new URL('dashboard.png', output).pathname, fullPage: true })
    const members = await page.locator('#members').textContent()
    for (const name of [
      'shard-1 (this) ★',
      'shard-5 draining',
      'silent',
      'suspect',
      'serf-1',
      'v177e1b2c0',
      'v277e1b2c0',
    ])
      expect(members).toContain(name)
    expect(await page.locator('#badges .bad').allTextContents()).toContain(
      'tie-breaker etcd://store:2379/arena unreachable for 5 s: no answer',
    )
    expect(await page.locator('#versions tr').nth(2).textContent()).toBe('v15c4e3a00outdatedshard-5216')
    expect(await page.locator('#badges .warn').allTextContents()).toContain(
      '16 players left on the outdated version v1',
    )
    expect(await page.locator('#badges .warn').allTextContents()).toContain('losing zone a stops the cluster')
    expect(await page.locator('#rooms tr').count()).toBe(13)
    expect(await page.locator('#views').textContent()).toContain('+ shard-5')
    expect(await page.locator('#events').textContent()).toContain('<b>shard-4</b>')
    expect(await page.locator('#clock tr').count()).toBe(6)
    expect(await page.locator('#plots canvas').count()).toBe(7)
    expect(await inkOf(page)).toBeGreaterThan(1000)
    expect(problems).toEqual([])
    await page.close()
  })

  it('says what it hides if the shard has no token', async () => {
    const page = await pageAt(addressOf(open))
    await page.locator('#badges').getByText('need --dashboard-token').waitFor()
    expect(await page.locator('#rooms').textContent()).toMatch(/match-5.*hidden \w{8}.*match-7/)
    await page.screenshot({ path: new URL('dashboard-without-token.png', output).pathname, fullPage: true })
    await page.close()
  })

  it('works under the path of a proxy', async () => {
    const page = await pageAt(addressOf(open, '/boats'))
    await page.locator('#members tr').nth(5).waitFor()
    expect(problems).toEqual([])
    await page.close()
  })

  it('shows nothing through a proxy, and says which option opens it for others', async () => {
    const page = await browser.newPage({ extraHTTPHeaders: { 'X-Forwarded-For': '203.0.113.7' } })
    await page.goto(addressOf(open, '/boats'))
    await page.getByText('--console-change-tokens').waitFor()
    expect(await page.locator('#all').isVisible()).toBe(false)
    await page.screenshot({ path: new URL('dashboard-refused.png', output).pathname })
    await page.close()
  })

  it('leaves no token for another page of its origin, which also gets no handle on a console that it opens', async () => {
    const page = await pageAt(addressOf(closed))
    await page.locator('#token').fill(TOKEN)
    await page.locator('#ask button').click()
    await page.locator('#members tr').nth(5).waitFor()
    await page.goto(addressOf(closed).replace('dashboard', 'game'))
    expect(await page.evaluate('JSON.stringify([sessionStorage, localStorage, document.cookie, name])')).toBe(
      '[{},{},"",""]',
    )
    const [popup] = await Promise.all([
      page.waitForEvent('popup'),
      page.evaluate('void (window.opened = open("/dashboard"))'),
    ])
    await popup.locator('#ask').waitFor()
    await expect.poll(() => page.evaluate('opened.closed')).toBe(true)
    await page.close()
  })

  it('asks for the token, and says if it is wrong', async () => {
    const page = await pageAt(addressOf(closed))
    await page.locator('#ask').waitFor()
    await page.locator('#token').fill('not the right token')
    await page.locator('#ask button').click()
    await page.locator('#ask .bad').getByText('token is wrong.').waitFor()
    expect(await page.locator('#all').isVisible()).toBe(false)
    await page.locator('#token').fill(TOKEN)
    await page.locator('#ask button').click()
    await page.locator('#members tr').nth(5).waitFor()
    await page.close()
  })
})

/** Counts the painted pixels of the dashboard's ring, which is a canvas. */
function inkOf(page: Page): Promise<number> {
  return page.evaluate<number>(`(() => {
    const canvas = document.querySelector('#ring')
    const pixels = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data
    return pixels.filter((value, at) => at % 4 === 3 && value > 0).length
  })()`)
}
