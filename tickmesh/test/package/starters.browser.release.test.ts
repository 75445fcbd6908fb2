/** Creates each starter from the packed package, and plays it. The new game's test has the steps that are the same for all. */
import { join } from 'node:path'
import type { Browser, Frame, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { keepScreenshot } from '../../../examples/arena/test/browser.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { Portal } from '../../../scripts/rigs/portal.ts'
import { ownAddresses } from '../../../server/src/transport/rtc-reachability.ts'
import { starters } from '../../src/cli/starters.ts'
import { expectOnlyServerPackages, prune, START_PRUNED } from './images.ts'
import { PackedGame } from './packed-game.ts'
import { launchForStarters, metric, openStarter, PATIENT } from './starter-page.ts'
import { expectNoProblems } from './starter-tests.ts'

const WITH_WEBRTC = ['crates', 'football', 'land', 'racers', 'strike']
/** These starters have many rooms. A player creates one, and invites others by its link. */
const WITH_HALL = ['party', 'werewolf']

let browser: Browser
let portal: Portal

beforeAll(async () => {
  portal = await Portal.start()
  browser = await launchForStarters()
})
afterAll(async () => {
  await browser?.close()
  portal?.close()
})

async function steer(page: Page): Promise<void> {
  const serverTick = () => page.evaluate<number>('globalThis.tickmesh?.rooms.at(-1)?.stats.serverTick ?? 0')
  await expect.poll(serverTick, PATIENT).toBeGreaterThan(0)
  await page.keyboard.down('ArrowRight')
  const pressedAt = await serverTick()
  await expect.poll(serverTick, PATIENT).toBeGreaterThan(pressedAt + 120)
}

async function voteInWerewolf(pages: readonly Page[]): Promise<void> {
  for (const page of pages) await page.getByRole('button', { name: 'I am ready' }).click()
  for (const page of pages) {
    await page.locator('.card:enabled').first().click()
    await page.locator('.action button').click()
  }
  for (const page of pages) await page.getByText('The wolves took').waitFor()
  expect(new Set(await Promise.all(pages.map((page) => page.locator('.sky p').innerText()))).size).toBe(1)
}

async function chatAndInvite(frame: Frame): Promise<void> {
  await frame.getByLabel('Chat').fill('Hello')
  await frame.getByLabel('Chat').press('Enter')
  await frame.getByText('Hello').waitFor()
  // In a short window, a starter may hide its buttons while the player types.
  await frame.getByLabel('Chat').blur()
  await frame.getByRole('button', { name: 'Invite' }).click()
  await frame.getByText('Link copied').waitFor()
}

describe.each(starters().map(({ name }) => name))('the starter %s', (starter) => {
  const hasHall = WITH_HALL.includes(starter)
  // Without a network interface, neither side has an address to offer.
  const usesWebRtc = WITH_WEBRTC.includes(starter) && ownAddresses(false).length > 0
  let game: PackedGame

  beforeAll(async () => {
    game = new PackedGame()
    await game.create(starter)
    await game.install()
  })
  afterEach(() => game.stop())
  afterAll(() => game.remove())

  // The new game's test does both with dots.
  if (starter !== 'dots') {
    it('passes its checks', () => expectNoProblems(game))

    it('plays under dev', async () => {
      const url = `${await game.listen(['tickmesh', 'dev'])}/`
      const { page, problems } = await openStarter(browser, url, { usesWebRtc, hasHall })
      const other = starter === 'werewolf' ? await openStarter(browser, page.url(), { hasHall }) : undefined
      await (other === undefined ? steer(page) : voteInWerewolf([page, other.page]))
      expect([...problems, ...(other?.problems ?? [])]).toEqual([])
    })
  }

  it('plays from its pruned server: on a portal, in an iframe without storage, and at its own address', async () => {
    const port = await freePort()
    const socket = `ws://localhost:${port}/tickmesh`
    await game.exec(`VITE_SERVER_URL=${socket}`, 'npm', 'run', 'build')
    const image = await prune(game)
    await expectOnlyServerPackages(image)
    const url = await game.serve(image, port, [...START_PRUNED, `--port=${port}`, '--origins', '*'])

    expect(await metric(url, 'players')).toBe(0)
    const onPortal = await openStarter(browser, portal.upload(join(image, 'dist/page')), { portal, hasHall })
    await expect.poll(() => metric(url, 'players'), PATIENT).toBeGreaterThan(0)
    if (hasHall) await chatAndInvite(onPortal.frame)
    expect(onPortal.problems).toEqual([])
    await onPortal.page.close()

    const { page, sockets, problems } = await openStarter(browser, `${url}/`, { usesWebRtc, hasHall })
    await expect.poll(() => sockets, PATIENT).toContain(socket)
    await keepScreenshot(page, `starter-${starter}`)
    expect(problems).toEqual([])
  })
})
