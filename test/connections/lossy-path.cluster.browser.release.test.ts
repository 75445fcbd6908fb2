/** `link: 'auto'` in Chromium, over the kernel's TCP and UDP. Browser and server each have a network namespace. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { RoomStats } from '@tickmesh/client'
import { type Browser, chromium } from 'playwright-core'
import { build, defaultClientConditions, type Rolldown } from 'vite'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Child } from '../../bench/src/child.ts'
import { headlessShellPath } from '../../scripts/install/chromium.mjs'
import { DISABLE_FEATURES } from '../../scripts/rigs/launch-chromium.ts'
import { ADDRESSES, canUseKernel, OWN_NAMESPACE, openKernelPath, setLoss } from './lossy-path/kernel-path.ts'
import type { LossyServer } from './lossy-path/server-process.ts'

type Report = RoomStats & { readonly sent: number; readonly said: number[] }

const RTT_MS = 60
const LOSS_PCT = 4
const PATIENCE = { timeout: 100_000, interval: 100 }
const TICK_RATE = 60

async function buildPage(): Promise<Record<string, string>> {
  const { output } = (await build({
    root: fileURLToPath(new URL('lossy-path/', import.meta.url)),
    configFile: false,
    logLevel: 'warn',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: { write: false, target: 'es2022' },
  })) as Rolldown.RolldownOutput
  return Object.fromEntries(output.map((file) => [`/${file.fileName}`, `${'code' in file ? file.code : file.source}`]))
}

/** Playwright talks to the browser through pipes, so it needs no route into the namespace. */
async function launchBeside(pid: number): Promise<Browser> {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-lossy-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const executablePath = join(folder, 'chromium')
  const script = `#!/bin/sh\nexec nsenter --target ${pid} --net "${headlessShellPath()}" "$@"\n`
  writeFileSync(executablePath, script, { mode: 0o755 })
  const args = ['--no-sandbox', '--disable-gpu', '--no-proxy-server', `${DISABLE_FEATURES},WebRtcHideLocalIpsWithMdns`]
  const browser = await chromium.launch({ executablePath, args })
  onTestFinished(() => browser.close())
  return browser
}

async function play() {
  const files = await buildPage()
  const script = new URL('lossy-path/server-process.ts', import.meta.url)
  const server = new Child<LossyServer>('server', script, {}, OWN_NAMESPACE)
  // This process never listens. It only holds the browser's namespace.
  const holder = new Child<LossyServer>('holder', script, {}, OWN_NAMESPACE)
  onTestFinished(async () => void (await Promise.all([server.stop(), holder.stop()])))
  await Promise.all([server.ask('ready'), holder.ask('ready')])
  const pids = { server: server.pid, players: holder.pid }
  const path = await openKernelPath(RTT_MS, pids)
  onTestFinished(() => path.stop())
  const url = await server.ask('listen', { host: ADDRESSES.server, files })
  const page = await (await launchBeside(holder.pid)).newPage()
  await page.goto(url)
  await page.waitForFunction(() => document.body.dataset.report !== undefined)
  const report = async () => JSON.parse((await page.evaluate(() => document.body.dataset.report)) ?? '') as Report
  return {
    pids,
    report,
    /** Plays for so many seconds, and returns the transports that were in use. */
    async linksDuring(seconds: number): Promise<string[]> {
      const untilTick = (await report()).serverTick + seconds * TICK_RATE
      const links = new Set<string>()
      const tick = () => report().then(({ link, serverTick }) => links.add(link) && serverTick)
      await expect.poll(tick, PATIENCE).toBeGreaterThan(untilTick)
      return [...links]
    },
    async expectNothingLost(): Promise<void> {
      await page.evaluate(() => void Object.assign(document.body.dataset, { stop: '' }))
      await this.linksDuring(2)
      const { sent, ...stats } = await report()
      const said = Array.from({ length: sent }, (_, n) => n)
      expect(stats).toMatchObject({ said, reconnects: 0, ownCorrections: 0, checkFailures: 0 })
      expect(await server.ask('shots')).toBe(sent - stats.refusedPresses)
      // On a WebSocket, repeated loss can delay a press beyond the rewind limit.
      expect(stats.refusedPresses).toBeLessThan(sent / 20)
    },
  }
}

describe.skipIf(headlessShellPath() === undefined || !canUseKernel())("link: 'auto' in Chromium", () => {
  it('switches to WebRTC when snapshots get lost, and back when that ends', { timeout: 240_000 }, async () => {
    const match = await play()
    expect(await match.linksDuring(5)).toEqual(['websocket'])
    setLoss(match.pids.players, LOSS_PCT)
    await expect.poll(match.report, PATIENCE).toMatchObject({ link: 'webrtc' })
    setLoss(match.pids.players, 0)
    await expect.poll(match.report, PATIENCE).toMatchObject({ link: 'websocket' })
    await match.expectNothingLost()
  })

  it('switches to WebRTC and stays there if only inputs get lost', { timeout: 240_000 }, async () => {
    const match = await play()
    setLoss(match.pids.server, LOSS_PCT)
    await expect.poll(match.report, PATIENCE).toMatchObject({ link: 'webrtc' })
    expect(await match.linksDuring(28)).toEqual(['webrtc'])
    expect(await match.report()).toMatchObject({ framesLost: 0 })
    await match.expectNothingLost()
  })
})
