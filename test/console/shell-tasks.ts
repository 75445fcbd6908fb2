/** Signing in, the first page, the list of rooms, and what the shell does for all tabs. */
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { type ConsoleRig, TOKENS } from './rig.ts'

/** Waits until the page has got this many more answers of an action. */
async function polls(page: Page, action: string, times: number): Promise<void> {
  for (let at = 0; at < times; at++) await page.waitForResponse(`**/api/${action}`)
}

export function shellTasks(rig: ConsoleRig): void {
  it('the first page counts the players of all shards, and the list leads to their rooms', async () => {
    for (const room of ['first-a', 'first-a', 'first-b', 'first-c']) await rig.join(room)
    const page = await rig.open()
    await expect.poll(() => page.locator('#figures .players b').textContent()).toBe('4')
    expect(await page.locator('#figures .database b').textContent()).toBe('connected')
    await rig.shoot(page, 'overview')
    await page.locator('nav').getByText('Rooms').click()
    const row = page.locator('#room-list tr', { hasText: 'first-a' })
    await expect.poll(() => row.locator('td').nth(1).textContent()).toBe('2')
    await rig.shoot(page, 'rooms')
    await row.getByRole('link').press('Enter')
    await page.locator('h1', { hasText: 'first-a' }).waitFor()
    expect(await page.evaluate(() => document.activeElement?.tagName)).toBe('MAIN')

    const cluster = page.locator('nav').getByText('Cluster')
    expect(await cluster.count()).toBe(rig.way.startsWith('two shards') ? 1 : 0)
    if (!rig.way.startsWith('two shards')) return
    await cluster.click()
    await page.locator('#members tr').nth(2).waitFor()
    await rig.shoot(page, 'cluster')
  })

  it('polling leaves the focus and typed text alone, stops in a hidden tab, and shows a lost server', async () => {
    await rig.join('polled-a')
    await rig.join('polled-b')
    const page = await rig.open('rooms')
    await page.getByLabel('Find a room').pressSequentially('polled')
    await polls(page, 'rooms', 2)
    await page.keyboard.type('-b')
    await expect.poll(() => page.locator('#room-list a').allTextContents()).toEqual(['polled-b'])

    await page.route('**/api/*', (route) => route.abort())
    await page.getByRole('alert').getByText('The server does not answer.').waitFor()
    await rig.shoot(page, 'lost')
    await page.unroute('**/api/*')
    await page.getByText('The server does not answer.').waitFor({ state: 'hidden' })

    // Playwright cannot hide a page. Its clock lets a minute pass at once.
    await page.clock.install()
    await polls(page, 'rooms', 2)
    await page.evaluate(`{
      Object.defineProperty(document, 'hidden', { value: true, configurable: true })
      const real = fetch
      window.requests = 0
      window.fetch = (...all) => (requests++, real(...all))
    }`)
    await page.clock.runFor(60_000)
    expect(await page.evaluate('requests')).toBe(0)
    await page.evaluate(`delete document.hidden; document.dispatchEvent(new Event('visibilitychange'))`)
    expect(await page.evaluate('requests')).toBeGreaterThan(0)
  })

  if (rig.way === 'dev') return

  it('a wrong token is refused, a right one is never stored, and signing out forgets it', async () => {
    const page = await rig.open('rooms', '')
    const signIn = page.getByRole('button', { name: 'Sign in' })
    if (rig.way.startsWith('two shards')) await signIn.click()
    expect(await page.locator('#ask').textContent()).not.toContain('wrong')
    await page.getByLabel('Token').fill('not-a-token-of-this-server')
    await page.keyboard.press('Enter')
    await page.locator('#ask .bad').waitFor()
    await rig.shoot(page, 'sign-in')
    await page.getByLabel('Token').fill(TOKENS.read)
    await page.keyboard.press('Enter')
    await page.locator('header').getByText('bob, read-only').waitFor()
    await page.locator('h1', { hasText: 'Rooms' }).waitFor()
    expect(page.url() + rig.log()).not.toContain(TOKENS.read)
    expect(await page.evaluate(() => JSON.stringify([sessionStorage, localStorage]))).not.toContain(TOKENS.read)
    await page.getByRole('button', { name: 'Sign out' }).click()
    await signIn.waitFor()
  })
}
