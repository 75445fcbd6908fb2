/**
 * Runs a page in Firefox or WebKitGTK for a test. Playwright cannot drive Debian's builds of them, so the page posts its
 * result to a small server. When the test ends, so do the browser, its profile and the server.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { beforeEach, describe, onTestFinished } from 'vitest'
import { findBrowserProgram, whyMissing } from '../install/other-browsers.mjs'

type OtherBrowser = 'Firefox' | 'WebKit'

/** Without DNS and without a proxy, Firefox reaches none of its services. The other switches keep it from trying. */
const FIREFOX_PREFERENCES = {
  'network.dns.disabled': true,
  'network.trr.mode': 5,
  'network.proxy.type': 0,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'datareporting.healthreport.uploadEnabled': false,
  'toolkit.telemetry.enabled': false,
  'app.normandy.enabled': false,
  'extensions.update.enabled': false,
  'dom.push.connection.enabled': false,
  // By default, Firefox interrupts a script that computes for ten seconds.
  'dom.max_script_run_time': 0,
}
/** WebKit draws in software, and has no sandbox, because the sandbox does not work for root. */
const WEBKIT_VARIABLES = { WEBKIT_DISABLE_SANDBOX_THIS_IS_DANGEROUS: '1', WEBKIT_DISABLE_COMPOSITING_MODE: '1' }

/** Defines tests for each of the two browsers. If the machine lacks a browser, its tests are skipped. */
export function inOtherBrowsers(defineTests: (browser: OtherBrowser) => void): void {
  describe.each(['Firefox', 'WebKit'] as const)('in %s,', (browser) => {
    beforeEach(({ skip }) => {
      const reason = whyMissing(browser)
      skip(reason !== undefined, reason)
    })
    defineTests(browser)
  })
}

/** Loads a module in an empty page, and returns the value of `expression` there. The value must fit into JSON. */
export async function evaluateIn(browser: OtherBrowser, module: string, expression: string): Promise<unknown> {
  const inbox = await startInbox({
    '/': '<!doctype html><script type="module" src="/main.js"></script>',
    '/module.js': module,
    '/main.js': `import('/module.js')
      .then(() => ${expression})
      .then((value) => ({ value }), (error) => ({ error: error + '\\n' + error.stack }))
      .then((result) => fetch('/', { method: 'POST', body: JSON.stringify(result) }))`,
  })
  return Promise.race([inbox.value, runBrowser(browser, inbox.url)])
}

/**
 * Opens a page of another server, with the query `?inbox=URL`. The page must post `{ value }` or `{ error }` as JSON to
 * that URL. Returns the value.
 */
export async function resultOfPage(browser: OtherBrowser, url: string): Promise<unknown> {
  const inbox = await startInbox({})
  return Promise.race([inbox.value, runBrowser(browser, `${url}?inbox=${encodeURIComponent(inbox.url)}`)])
}

/** Serves `files` by path, and takes the first result that a page posts. */
async function startInbox(files: Readonly<Record<string, string>>) {
  const server = createServer((request, response) => {
    const { method, url = '' } = request
    if (method === 'POST') {
      text(request).then(
        (body) => server.emit('result', body, response.end()),
        () => response.destroy(),
      )
      return
    }
    const type = `text/${url.endsWith('.js') ? 'javascript' : 'html'}; charset=utf-8`
    response.writeHead(files[url] === undefined ? 404 : 200, { 'Content-Type': type }).end(files[url])
  })
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const value = once(server, 'result').then(([body]) => {
    const result: { value?: unknown; error?: string } = JSON.parse(body)
    if (result.error !== undefined) throw new Error(`The page failed: ${result.error}`)
    return result.value
  })
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, value }
}

/** Rejects when the browser ends. */
async function runBrowser(browser: OtherBrowser, url: string): Promise<never> {
  const home = mkdtempSync(join(tmpdir(), 'tickmesh-browser-'))
  // Vitest calls these functions in reverse order, so the programs have ended by then.
  onTestFinished(() => rmSync(home, { recursive: true, force: true }))
  // The browser gets nothing of the user's: no files, no proxy, no screen, no message bus.
  const { PATH, LD_LIBRARY_PATH } = process.env
  const env = { PATH, LD_LIBRARY_PATH, HOME: home, TMPDIR: home, DBUS_SESSION_BUS_ADDRESS: 'disabled:' }
  if (browser === 'Firefox') {
    const lines = Object.entries(FIREFOX_PREFERENCES).map(([name, value]) => `user_pref("${name}", ${value});\n`)
    writeFileSync(join(home, 'user.js'), lines.join(''))
    return start(browser, ['--headless', '--no-remote', '--profile', home, url], env).ended
  }
  // Xvfb chooses a free display, and prints its number when it is ready.
  const screen = start('Xvfb', ['-displayfd', '1', '-nolisten', 'tcp', '-screen', '0', '800x600x24'], env)
  const [display] = await Promise.race([once(screen.stdout, 'data'), screen.ended])
  return start(browser, [url], { ...env, ...WEBKIT_VARIABLES, DISPLAY: `:${Number.parseInt(display, 10)}` }).ended
}

function start(name: OtherBrowser | 'Xvfb', args: readonly string[], env: NodeJS.ProcessEnv) {
  const child = spawn(findBrowserProgram(name) ?? name, args, { env, stdio: ['ignore', 'pipe', 'pipe'] })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (part: string) => {
      output += part
    })
  }
  // The program's own child processes share its output, so `close` comes only when they have ended, too.
  const closed = once(child, 'close')
  onTestFinished(async () => {
    // Xvfb needs the time to remove its socket.
    child.kill(name === 'Xvfb' ? 'SIGTERM' : 'SIGKILL')
    await closed
  })
  const ended = closed.then(([code, signal]): never => {
    throw new Error(`${name} ended (${signal ?? code}) before the page posted a result. Its output:\n${output}`)
  })
  return { stdout: child.stdout, ended }
}
