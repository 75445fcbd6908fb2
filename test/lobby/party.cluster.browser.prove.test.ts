/** Friends in two pages of Chromium form a party on a cluster of real shards. One page sleeps, is reloaded, and loses its shard. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { fileURLToPath } from 'node:url'
import { type Server, serve } from '@tickmesh/server'
import type { Browser, Page } from 'playwright-core'
import { build, defaultClientConditions, type Rolldown } from 'vite'
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest'
import { type Duel, duel, duelRules } from '../../bench/src/lab/duel.ts'
import { launchHeadlessShell } from '../../scripts/rigs/launch-headless-shell.ts'
import type { PartyPage } from './party-page/main.ts'

const PATIENCE = { timeout: 20_000 }
const IDLE_MS = 2_000
const files = new Map<string, string | Uint8Array>()
const shards: Server<Duel>[] = []
let browser: Browser

beforeAll(async () => {
  const built = (await build({
    root: fileURLToPath(new URL('party-page/', import.meta.url)),
    configFile: false,
    logLevel: 'warn',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: { write: false, target: 'es2022' },
  })) as Rolldown.RolldownOutput
  for (const file of built.output) files.set(`/${file.fileName}`, file.type === 'chunk' ? file.code : file.source)
})

beforeEach(async () => {
  browser = await launchHeadlessShell()
  for (const name of ['a', 'b', 'c']) {
    const seed = shards[0]?.cluster?.address
    const bootstrap = seed === undefined ? { found: 'alone' as const } : { join: [seed] }
    const keys = [Buffer.alloc(32, 7).toString('base64')]
    const cluster = { cluster: 'party', name, port: 0, keys, ...bootstrap }
    const options = { host: '127.0.0.1', log: () => {}, limits: { idleMs: IDLE_MS }, handleRequest, cluster }
    shards.push(await serve(duel, duelRules, options))
  }
})

afterEach(async () => {
  await browser?.close()
  await Promise.all(shards.splice(0).map((shard) => shard.close()))
})

function handleRequest(request: IncomingMessage, response: ServerResponse): void {
  const [path = ''] = (request.url ?? '').split('?')
  const file = files.get(path === '/' ? '/index.html' : path)
  const type = path.endsWith('.js') ? 'text/javascript' : 'text/html'
  response.writeHead(file === undefined ? 404 : 200, { 'Content-Type': type }).end(file)
}

/** Opens a page of the first shard, whose lobby connects to the shards with these indexes. */
async function open(name: string, order: readonly number[]): Promise<Page> {
  const page = await (await browser.newContext()).newPage()
  const urls = order.map((index) => `url=${encodeURIComponent(shards[index]?.url ?? '')}`)
  await page.goto(`http://127.0.0.1:${shards[0]?.port}/?name=${name}&${urls.join('&')}`)
  await page.waitForFunction(() => 'shown' in window, undefined, PATIENCE)
  return page
}

function ask<Result>(page: Page, question: (shown: PartyPage) => Result): Promise<Awaited<Result>> {
  return page.evaluate(`(${question})(shown)`) as Promise<Awaited<Result>>
}

it('a party stays together while a page sleeps, is reloaded, or loses its shard, and plays in one room', async () => {
  const sizes = () => shards.map(({ cluster }) => cluster?.status()?.views.view?.members.length)
  await expect.poll(sizes, PATIENCE).toEqual([3, 3, 3])
  const [ada, bo] = [await open('Ada', [0]), await open('Bo', [1, 2])]
  const code = await ask(ada, async ({ hall }) => (await hall.createParty()).code)
  await bo.evaluate(`shown.hall.joinParty('${code}')`)
  const members = () =>
    ask(ada, ({ hall }) =>
      (hall.party?.members ?? []).map(({ name, away }) => `${name}${away === true ? ' away' : ''}`),
    )
  await expect.poll(members, PATIENCE).toEqual(['Ada', 'Bo'])
  const you = await ask(bo, ({ hall }) => hall.you)

  const devtools = await bo.context().newCDPSession(bo)
  const beats = await ask(bo, (shown) => shown.beats)
  // No code of the page runs from now on, as in a hidden page that the browser has frozen.
  await devtools.send('Debugger.enable')
  await devtools.send('Debugger.pause')
  const sleptFromMs = Date.now()
  const seen = new Set<string>()
  while (Date.now() - sleptFromMs < 3 * IDLE_MS) seen.add((await members()).join())
  await devtools.send('Debugger.resume')
  expect([...seen]).toEqual(['Ada,Bo'])
  expect((await ask(bo, (shown) => shown.beats)) - beats).toBeLessThan(20)

  await bo.reload()
  await bo.waitForFunction(() => 'shown' in window, undefined, PATIENCE)
  expect(await ask(bo, ({ hall }) => [hall.you, hall.party?.members.length])).toEqual([you, 2])

  await shards[1]?.close()
  await expect.poll(() => ask(bo, ({ hall }) => [hall.connected, hall.you]), PATIENCE).toEqual([true, you])
  expect(await members()).toEqual(['Ada', 'Bo'])

  const { room } = await ask(ada, ({ hall }) => hall.quickMatch())
  await expect.poll(() => ask(bo, (shown) => shown.room), PATIENCE).toBe(room)
})
