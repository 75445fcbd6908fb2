/** What browsers expect of static files, from a real server with each WebSocket library. */
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { brotliCompressSync } from 'node:zlib'
import { join as joinRoom } from 'tickmesh/client'
import { type PageOptions, serve, servePage } from 'tickmesh/server'
import { describe, expect, it, onTestFinished } from 'vitest'
import { digestOf } from '../../src/static-page/page-files.ts'
import { game, rules } from '../cli/sample-game/src/game.ts'

const LINK = { accept: 'text/html' }
const LARGE = 9_000_000

describe.each(['ws', 'uWebSockets.js'] as const)('over %s, the page server', (transport) => {
  async function served(files: Record<string, string | Buffer>, base?: string, page: PageOptions = { strict: false }) {
    const folder = mkdtempSync(join(tmpdir(), '.page-'))
    const write = (name: string, text: string | Buffer) => {
      mkdirSync(dirname(join(folder, name)), { recursive: true })
      writeFileSync(join(folder, name), text)
      utimesSync(join(folder, name), 1, 1)
    }
    for (const [name, text] of Object.entries({ 'index.html': 'game', ...files })) write(name, text)
    if (base !== undefined) write('.tickmesh.json', JSON.stringify({ base, hashed: ['assets/a-1.js'] }))
    const handleRequest = servePage(folder, page)
    const server = await serve(game, rules, { host: '127.0.0.1', transport, handleRequest, logLevel: 'silent' })
    onTestFinished(async () => {
      await server.close()
      rmSync(folder, { recursive: true })
    })
    const origin = `http://127.0.0.1:${server.port}`
    const get = async (path: string, headers: Record<string, string> = {}, method = 'GET') => {
      const answer = await fetch(origin + path, { headers, method, redirect: 'manual' })
      return {
        ...Object.fromEntries(answer.headers),
        etag: answer.headers.get('etag') ?? '',
        status: answer.status,
        text: await answer.text(),
      }
    }
    return { get, write, origin }
  }

  it("sends the build's Brotli copy to a browser that accepts it, unless the file was edited since", async () => {
    const copy = { [`.brotli/${digestOf(['built'])}`]: brotliCompressSync('built') }
    const { get, write } = await served({ 'a.wasm': 'built', 'a.txt': 'built', 'edited.js': 'edited', ...copy })
    const sent = async (path: string, accepted: string, more = {}) => {
      const answer = await get(path, { 'accept-encoding': accepted, ...more })
      return [Reflect.get(answer, 'content-encoding'), answer.text]
    }
    for (const accepted of ['gzip, deflate, br', 'BR', 'br;q=0.5'])
      expect(await sent('/a.wasm', accepted)).toEqual(['br', 'built'])
    for (const accepted of ['gzip', 'br ; q=0.0, gzip'])
      expect(await sent('/a.wasm', accepted)).toEqual(['gzip', 'built'])
    expect(await sent('/a.wasm', 'br', { range: 'bytes=0-1' })).toEqual([undefined, 'bu'])
    expect(await sent('/edited.js', 'br, gzip')).toEqual(['gzip', 'edited'])
    write('a.txt', 'replaced')
    expect(await sent('/a.txt', 'br')).toEqual([undefined, 'replaced'])
    const { etag, ...headers } = await get('/a.wasm', { 'accept-encoding': 'br' }, 'HEAD')
    expect(headers).toMatchObject({ 'content-type': 'application/wasm', vary: 'Accept-Encoding', text: '' })
    expect((await get('/a.wasm', { 'accept-encoding': 'gzip' })).etag).not.toBe(etag)
    expect((await get('/a.wasm', { 'accept-encoding': 'br', 'if-none-match': etag })).status).toBe(304)
  })

  it('sends the part that Range asks for, unless If-Range names another version', async () => {
    const { get } = await served({ 'a.mp4': '0123456789', 'a.txt': '0123456789' })
    for (const path of ['/a.mp4', '/a.txt']) {
      const part = await get(path, { range: 'bytes=0-1' })
      expect(part).toMatchObject({ status: 206, text: '01', 'content-range': 'bytes 0-1/10', 'accept-ranges': 'bytes' })
      expect(await get(path, { range: 'bytes=-3', 'if-range': part.etag })).toMatchObject({ status: 206, text: '789' })
      expect(await get(path, { range: 'bytes=7-', 'if-range': '"old"' })).toMatchObject({
        status: 200,
        text: '0123456789',
      })
      expect(await get(path, { range: 'bytes=10-' })).toMatchObject({ status: 416, 'content-range': 'bytes */10' })
      expect(await get(path, { range: 'bytes=2-' }, 'HEAD')).toMatchObject({
        status: 206,
        text: '',
        'content-length': '8',
      })
    }
  })

  it('names the types of media, models and manifests', async () => {
    const types = {
      wasm: 'application/wasm',
      mp4: 'video/mp4',
      webm: 'video/webm',
      ogg: 'audio/ogg',
      wav: 'audio/wav',
      glb: 'model/gltf-binary',
      JPEG: 'image/jpeg',
      mjs: 'text/javascript; charset=utf-8',
      webmanifest: 'application/manifest+json; charset=utf-8',
      level: 'application/octet-stream',
    }
    const { get } = await served(Object.fromEntries(Object.keys(types).map((extension) => [`a.${extension}`, 'x'])))
    for (const [extension, type] of Object.entries(types))
      expect(await get(`/a.${extension}`)).toMatchObject({ 'content-type': type })
  })

  it('lets browsers keep only the files that the build has hashed', async () => {
    const files = { 'assets/a-1.js': 'a', 'assets/hero-portrait.png': 'b' }
    const { get } = await served(files, './')
    expect(await get('/assets/a-1.js')).toMatchObject({ 'cache-control': 'public, max-age=31536000, immutable' })
    expect(await get('/assets/hero-portrait.png')).toMatchObject({ 'cache-control': 'no-cache' })
    const ofEarlierRelease = await served(files)
    expect(await ofEarlierRelease.get('/assets/a-1.js')).toMatchObject({ text: 'a', 'cache-control': 'no-cache' })
  })

  it('shows a picture that was replaced by one of equal size and date, but keeps the code of its version', async () => {
    const { get, write } = await served({ 'hero.png': 'old' })
    const known = { 'if-none-match': `"other", W/${(await get('/hero.png')).etag}` }
    expect(await (await served({ 'hero.png': 'old' })).get('/hero.png', known)).toMatchObject({ status: 304 })
    expect(await (await served({ 'hero.png': 'new' })).get('/hero.png', known)).toMatchObject({ text: 'new' })
    write('hero.png', 'new')
    write('index.html', 'next')
    expect(await get('/hero.png', known)).toMatchObject({ text: 'new' })
    expect(await get('/')).toMatchObject({ text: 'game' })
  })

  it('sends the page anew when its policy has changed', async () => {
    const { etag } = await (await served({}, './', { strict: true })).get('/')
    expect(await (await served({})).get('/', { 'if-none-match': etag })).toMatchObject({ status: 200 })
  })

  it('streams large files, whole, in parts or compressed', { tags: ['long'] }, async () => {
    const { get } = await served({ 'a.wasm': `${'a'.repeat(LARGE - 1)}z` })
    for (const accepted of ['gzip', 'gzip', 'gzip', 'gzip;q=0']) {
      const { text, ...headers } = await get('/a.wasm', { 'accept-encoding': accepted })
      expect([text.length, 'content-encoding' in headers]).toEqual([LARGE, accepted === 'gzip'])
    }
    expect(await get('/a.wasm', { range: 'bytes=-2' })).toMatchObject({ text: 'az' })
  })

  it('finds folders, further pages and unusual names, but no dot files', async () => {
    const names = ['a b.png', '100%.png', 'a%20b.png', 'a+b.png', 'a#b?.png', 'Zoë/木.png', '.well-known/security.txt']
    const hidden = ['.env', '.git/config', 'docs/.secret', '.well-known/.secret']
    const { get } = await served(
      Object.fromEntries([...names, ...hidden, 'docs/index.html', 'about.html'].map((name) => [name, name])),
      './',
    )
    for (const name of names) {
      const path = `/${name.split('/').map(encodeURIComponent).join('/')}`
      for (const headers of [{}, { range: 'bytes=0-' }]) expect(await get(path, headers)).toMatchObject({ text: name })
    }
    for (const name of [...hidden, '.tickmesh.json', '.well-known/none'])
      expect(await get(`/${name}`, LINK), name).toMatchObject({ status: 404 })
    expect(await get('/docs?a=1')).toMatchObject({ status: 302, location: './docs/?a=1' })
    expect(await get('/docs/')).toMatchObject({ text: 'docs/index.html' })
    expect(await get('/about')).toMatchObject({ text: 'about.html' })
  })

  it.each(['/boats/', 'https://cdn.example/boats/'])(
    'serves the base %s, whether a proxy cuts it off or not',
    async (base) => {
      const { get, origin } = await served({ 'assets/a-1.js': 'a' }, base)
      for (const prefix of ['', '/boats']) {
        expect(await get(`${prefix}/assets/a-1.js`)).toMatchObject({ text: 'a', 'access-control-allow-origin': '*' })
        expect(await get(`${prefix}/`)).toMatchObject({ text: 'game' })
        expect(await get(`${prefix}/room/final`, LINK)).toMatchObject({ text: 'game' })
        await (await joinRoom(game, `${origin}${prefix}/tickmesh`)).leave()
      }
      expect(await get('/boats')).toMatchObject({ location: './boats/' })
    },
  )

  it.each(['./', undefined])(
    'finds the files of a page behind a link with the base %s, but no missing ones',
    async (base) => {
      const { get } = await served({ 'assets/a-1.js': 'a', 'hero.png': 'hero', 'maps/1.json': '1' }, base)
      for (const link of ['/room/final', '/room/v1.2', '/maps/desert'])
        expect(await get(link, LINK)).toMatchObject({ text: 'game' })
      for (const path of ['/room/assets/a-1.js', '/a/b/assets/a-1.js', '/maps/assets/a-1.js'])
        expect(await get(path)).toMatchObject({ text: 'a' })
      expect(await get('/room/hero.png')).toMatchObject({ text: 'hero' })
      for (const path of ['/assets/x.js', '/room/assets/x.js', '/other.png', '/assets/hero.png'])
        expect(await get(path, LINK), path).toMatchObject({ status: 404 })
    },
  )
})
