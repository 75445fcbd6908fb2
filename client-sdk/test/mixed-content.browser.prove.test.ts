/** An `https:` page with a `ws:` address, in Chromium. */
import { fileURLToPath } from 'node:url'
import { build, defaultClientConditions, type Rolldown } from 'vite'
import { expect, it, onTestFinished } from 'vitest'
import { launchChromium } from '../../scripts/rigs/launch-chromium.ts'

it('the error names mixed content and wss:, with each kind of link', async () => {
  const entry = fileURLToPath(new URL('../src/connection/dial.ts', import.meta.url))
  const built = await build({
    configFile: false,
    logLevel: 'error',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: { write: false, lib: { entry, name: 'client', formats: ['iife'] } },
  })
  const code = (built as Rolldown.RolldownOutput[])[0]?.output[0].code
  // No request leaves the browser.
  const browser = await launchChromium('--host-resolver-rules=MAP * ~NOTFOUND', '--no-proxy-server')
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  await page.route('https://game.test/', (route) =>
    route.fulfill({ contentType: 'text/html', body: `<script>${code}</script>` }),
  )
  await page.goto('https://game.test/')
  for (const link of ['websocket', 'webrtc', 'auto']) {
    const options = `{ link: '${link}', scheduler: { now: () => 0, at: () => () => {} } }`
    const error = await page.evaluate(`client.dial('ws://play.test/tickmesh', ${options}).catch(String)`)
    expect(error).toMatch(/mixed content.*wss:/)
  }
})
