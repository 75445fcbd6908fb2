/**
 * Tests the dashboard of a real shard, while other shards are killed, come back and stall. Saves screenshots in
 * test-output/.
 */
import { mkdirSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { launchChromium } from '../../scripts/rigs/launch-chromium.ts'
import { RelayShards } from './outlive/relay-shards.ts'
import { roomOn } from './outlive/room-on.ts'
import { isPlaying } from './outlive/shots.ts'

const output = new URL('../../test-output/', import.meta.url)
const PATIENCE = { timeout: 20_000 }

function rows(page: Page, table: string): Promise<string[]> {
  return page.locator(`#${table} tr`).allTextContents()
}

function keep(page: Page, name: string): Promise<unknown> {
  return page.screenshot({ path: new URL(`dashboard-live-${name}.png`, output).pathname, fullPage: true })
}

it('shows live that a shard is killed, that its room continues elsewhere, that it comes back, and that there is no lease without a majority', async () => {
  mkdirSync(output, { recursive: true })
  const browser = await launchChromium()
  onTestFinished(() => browser.close())
  const shards = await RelayShards.start({ cluster: { dashboard: true }, ops: { trustLoopback: true } })
  const [a, b, c] = [shards.named('a'), shards.named('b'), shards.named('c')]
  const room = await roomOn(shards, c)
  // Rooms in which nobody has played end soon, so this one needs a player.
  const player = await shards.join(room, a.status.url)
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
  const problems: string[] = []
  page.on('pageerror', (error) => problems.push(error.message))
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()))
  await page.goto(`${a.status.url.replace(/^ws/, 'http').replace('/tickmesh', '')}/dashboard#/cluster`)
  const members = async (): Promise<string> =>
    (await rows(page, 'members'))
      .filter((row) => row.includes('alive') && !row.includes('not a member'))
      .map((row) => row[0])
      .sort()
      .join()
  await expect.poll(members, PATIENCE).toBe('a,b,c')
  await expect
    .poll(() => rows(page, 'rooms'), PATIENCE)
    .toContainEqual(expect.stringMatching(`^${room}c[ab]open1 / 4$`))
  await keep(page, 'three')

  await c.kill()
  await expect.poll(members, PATIENCE).toBe('a,b')
  await expect.poll(async () => (await rows(page, 'views'))[1] ?? '', PATIENCE).toContain('- c (')
  await expect.poll(() => rows(page, 'rooms'), PATIENCE).toHaveLength(2)
  await expect
    .poll(() => rows(page, 'rooms'), PATIENCE)
    .toContainEqual(expect.stringMatching(`^${room}(ab|ba)open1 / 4$`))
  await expect
    .poll(() => rows(page, 'journeys'), PATIENCE)
    .toContainEqual(expect.stringMatching(`failover${room}c[ab]$`))
  await keep(page, 'killed')

  await shards.add('c')
  await expect.poll(members, PATIENCE).toBe('a,b,c')
  await expect.poll(async () => (await rows(page, 'views'))[1] ?? '', PATIENCE).toContain('+ c (')

  const badges = page.locator('#badges')
  for (const shard of [b, shards.named('c')]) shard.freeze()
  await expect.poll(() => badges.textContent(), PATIENCE).toContain('no lease')
  await keep(page, 'frozen')
  for (const shard of [b, shards.named('c')]) shard.wake()
  await expect.poll(() => badges.textContent(), PATIENCE).not.toContain('no lease')
  await expect.poll(() => isPlaying(player), PATIENCE).toBe(true)
  expect(problems).toEqual([])
})
