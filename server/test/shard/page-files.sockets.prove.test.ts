/** Tests shards with different builds of the game's page, as while a cluster gets a new version. */
import { afterEach, expect, it } from 'vitest'
import { endingsInBackground } from '../../../scripts/rigs/in-background.ts'
import { type ServeOptions, type Server, serve } from '../../src/index.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

const shards: Server<Walkers>[] = []
const inBackground = endingsInBackground()

afterEach(() => {
  inBackground(Promise.all(shards.splice(0).map((shard) => shard.close())))
})

async function start(name: string, handleRequest: ServeOptions['handleRequest']): Promise<string> {
  const others = shards.flatMap(({ cluster }) => cluster?.address ?? [])
  const shard = await serve(walkers, walkerRules, {
    host: '127.0.0.1',
    log: () => {},
    ...(handleRequest === undefined ? {} : { handleRequest }),
    cluster: {
      ...{ cluster: 'pages', name, port: 0, keys: [Buffer.alloc(32, 7).toString('base64')] },
      ...(others.length === 0 ? { found: 'alone' } : { join: others }),
    },
  })
  shards.push(shard)
  return shard.url.replace('ws:', 'http:').replace('/tickmesh', '')
}

async function settled(): Promise<void> {
  const counts = () => shards.map(({ cluster }) => cluster?.status()?.views.view?.members.length)
  await expect.poll(counts, { timeout: 20_000 }).toEqual(shards.map(() => shards.length))
}

/** A page with one script, which is named after the build. */
function pageOf(build: string, asked: string[] = []): NonNullable<ServeOptions['handleRequest']> {
  return ({ url = '', headers }, response, next) => {
    asked.push(url)
    if (url === `/assets/${build}.js`) {
      response.setHeader('Cache-Control', 'public, immutable').setHeader('Content-Type', 'text/javascript')
      response.setHeader('ETag', `"${headers['accept-encoding']}"`)
      response.end(`build ${build}`)
    } else if (next === undefined) response.writeHead(404).end()
    else next()
  }
}

it('a shard sends a script that only another shard has, and keeps it', async () => {
  const asked: string[] = []
  const first = await start('a', pageOf('old', asked))
  const second = await start('b', pageOf('new'))
  await settled()
  const scripts = await Promise.all(Array.from({ length: 20 }, () => fetch(`${second}/assets/old.js`)))
  expect(await Promise.all(scripts.map((script) => script.text()))).toEqual(scripts.map(() => 'build old'))
  expect(scripts[0]?.headers.get('content-type')).toBe('text/javascript')
  expect(asked).toEqual(['/assets/old.js'])
  const script = await fetch(`${first}/assets/new.js`)
  expect([script.status, await script.text()]).toEqual([200, 'build new'])
  // The other shard chooses the encoding, and each choice is kept apart.
  for (const [accepted, offered] of Object.entries({
    'gzip, br, zstd': 'br, gzip',
    'br;q=0, gzip': 'gzip',
    zstd: 'identity',
  })) {
    const { headers } = await fetch(`${first}/assets/new.js`, { headers: { 'accept-encoding': accepted } })
    expect(headers.get('etag')).toBe(`"${offered}"`)
  }
})

it('a file that no shard has gets 404, and a failure of the page gets 500', async () => {
  const first = await start('a', pageOf('old'))
  const second = await start('b', (_request, _response, next) => next?.(new Error('a defect of the page')))
  await settled()
  expect((await fetch(`${first}/assets/none.js`)).status).toBe(404)
  expect((await fetch(`${first}/assets/old.js`, { method: 'POST' })).status).toBe(200)
  expect((await fetch(`${first}/assets/none.js`, { method: 'POST' })).status).toBe(404)
  expect((await fetch(second)).status).toBe(500)
})
