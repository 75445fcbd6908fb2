/** Opens a starter's page in Chromium. */
import type { Browser, Frame, Page } from 'playwright-core'
import { expect, onTestFinished } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { PORTAL_HOSTS, type Portal } from '../../../scripts/rigs/portal.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'

export const PATIENT = { timeout: 120_000, interval: 250 }

/** Loopback loses no packets. The options of the starter's `join` inherit this one, so its code stays as shipped. */
const PREFER_WEBRTC = `Object.defineProperty(Object.prototype, 'preferWebRtc', { value: true, writable: true })
globalThis.RTCPeerConnection = class extends RTCPeerConnection {
  createDataChannel(label, options) {
    const channel = super.createDataChannel(label, options)
    channel.addEventListener('message', () => (document.body.dataset.hasWebRtc = ''))
    return channel
  }
}`

export interface StarterPage {
  readonly page: Page
  /** The frame that has the game. */
  readonly frame: Frame
  /** The addresses to which the page has connected. */
  readonly sockets: readonly string[]
  /** What the page has reported as an error. */
  readonly problems: readonly string[]
}

interface Options {
  /** The first screen asks for a name. The player then creates a room, unless the URL names one. */
  readonly hasHall?: boolean
  /** Shows the page in a sandboxed iframe of this portal. */
  readonly portal?: Portal
  /** Makes the client switch to WebRTC, and waits for that. */
  readonly usesWebRtc?: boolean
}

export async function launchForStarters(): Promise<Browser> {
  return skipWebGl(await launchChromium(PORTAL_HOSTS, '--enable-unsafe-swiftshader', '--use-angle=swiftshader'))
}

/** The page closes with the test. */
export async function openStarter(browser: Browser, url: string, options: Options = {}): Promise<StarterPage> {
  const page = await browser.newPage({ viewport: { width: 640, height: 360 } })
  onTestFinished(() => page.close())
  page.setDefaultTimeout(PATIENT.timeout)
  if (options.usesWebRtc) await page.addInitScript(PREFER_WEBRTC)
  const sockets: string[] = []
  const problems: string[] = []
  page.on('websocket', (socket) => sockets.push(socket.url()))
  page.on('pageerror', (error) => problems.push(String(error)))
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()))
  if (options.portal === undefined) await page.goto(url)
  const frame = (await options.portal?.show(page, url, 'sandboxed')) ?? page.mainFrame()
  if (options.hasHall) {
    await frame.getByPlaceholder('Your name').fill('Ann')
    await frame.getByPlaceholder('Your name').press('Enter')
    if (!url.includes('#')) await frame.getByRole('button', { name: 'New room' }).click()
    await frame.getByLabel('Chat').waitFor()
  }
  if (options.usesWebRtc) await page.locator('body[data-has-web-rtc]').waitFor({ state: 'attached' })
  return { page, frame, sockets, problems }
}

/** `open` leads a new page to a game, from which it must get snapshots. */
export async function expectToPlay(browser: Browser, open: (page: Page) => Promise<unknown>): Promise<void> {
  const page = await browser.newPage({ ignoreHTTPSErrors: true })
  let messages = 0
  page.on('websocket', (socket) => socket.on('framereceived', () => messages++))
  await open(page)
  await expect.poll(() => messages, PATIENT).toBeGreaterThan(20)
  await page.close()
}

/** Adds up the rows of the metric `tickmesh_NAME`. */
export async function metric(url: string, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text()
  const rows = text.matchAll(new RegExp(`^tickmesh_${name}(?:\\{.*\\})? (\\d+)`, 'gm'))
  return [...rows].reduce((sum, [, value]) => sum + Number(value), 0)
}
