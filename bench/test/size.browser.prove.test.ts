/** Runs the page that the size bench weighs in Chromium, to check that the bench counts the right files. */
import { serve } from '@tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'
import { launchHeadlessShell } from '../../scripts/rigs/launch-headless-shell.ts'
import { game } from '../src/size/minimal/src/game.ts'
import { buildPage } from '../src/size/size.ts'

function hasDrawn(): boolean {
  const pixels = document.querySelector('canvas')?.getContext('2d')?.getImageData(0, 0, 8, 8).data
  return pixels?.some((value) => value > 0) ?? false
}

it('the minimal page draws with the files that count before the first frame, and asks for no uncounted file', async () => {
  const { first, later } = await buildPage('minimal')
  const server = await serve(
    game,
    { onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat }) },
    { port: 0, host: '127.0.0.1', logLevel: 'silent' },
  )
  onTestFinished(() => server.close())
  const browser = await launchHeadlessShell()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  const asked: string[] = []
  await page.route('**/assets/*', (route) => {
    const name = new URL(route.request().url()).pathname.slice(1)
    asked.push(name)
    const body = first.find(({ fileName }) => fileName === name)?.code
    return body === undefined ? route.abort() : route.fulfill({ contentType: 'text/javascript', body })
  })
  // Any answer of the server will do as an empty page with its origin.
  await page.goto(`http://127.0.0.1:${server.port}/healthz`)
  await page.addScriptTag({ type: 'module', url: `/${first.find(({ isEntry }) => isEntry)?.fileName}` })
  await expect.poll(() => page.evaluate(hasDrawn), { timeout: 30_000 }).toBe(true)
  expect(asked.sort()).toEqual([...first, ...later].map(({ fileName }) => fileName).sort())
})
