import type { ErrorPayload, ViteDevServer } from 'vite'
import { expect, it } from 'vitest'
import { BrowserLogBridge } from '../../src/vite/browser-log-bridge.ts'
import type { ExplainedError } from '../../src/vite/explain-error.ts'

/** The console of a dev server with one open page. */
function devServer(failure?: ExplainedError) {
  const printed: string[] = []
  const print = (text: string) => void printed.push(text)
  const logger = { warn: print, error: print }
  let onOpened = async (_data: unknown, _page: object) => {}
  const on = (_event: string, listener: typeof onOpened) => {
    onOpened = listener
  }
  const overlays: string[] = []
  const send = ({ err }: ErrorPayload) => err && overlays.push(err.message)
  const vite = { config: { root: '/game', logger }, ws: { on, send, clients: new Set(['a page']) } }
  const pages = new BrowserLogBridge(vite as unknown as ViteDevServer, async () => failure)
  /** Opens a page, and returns what its overlay shows. */
  const open = async () => {
    const shown: string[] = []
    await onOpened(undefined, { send: ({ err }: ErrorPayload) => shown.push(err.message) })
    return shown
  }
  return { pages, logger, printed, open, overlays }
}

it('a page that opens later shows why the server does not start', async () => {
  expect(await devServer({ message: 'no rules', stack: '' }).open()).toEqual(['no rules'])
})

it('a page that opens later shows the first error of the rules, until the code changes', async () => {
  const { pages, open } = devServer()
  for (const message of ['no ball', 'no goal']) pages.log({ level: 'error', event: 'failed', message, stack: '' })
  expect(await open()).toEqual(['no ball'])
  pages.forget()
  expect(await open()).toEqual([])
})

it('an error of the old code opens no overlay once the new code runs', async () => {
  const { pages, overlays } = devServer()
  pages.log({ level: 'error', event: 'failed', message: 'mended', stack: '' })
  pages.serverReplaced()
  pages.log({ level: 'error', event: 'failed', message: 'new', stack: '' })
  // A file has changed, but this server still runs.
  pages.forget()
  await expect.poll(() => overlays).toEqual(['new'])
})

it("the terminal shows a page's error once, and again after a reload", async () => {
  const { logger, printed, open } = devServer()
  for (const text of ['[Unhandled error] no canvas', '[Unhandled error] no canvas', 'of Vite']) logger.error(text)
  expect(printed).toEqual(['In the page: [Unhandled error] no canvas', 'of Vite'])
  await open()
  logger.error('[Unhandled error] no canvas')
  expect(printed).toHaveLength(3)
})
