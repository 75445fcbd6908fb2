/** Tests the HTTP requests of proxies, load balancers and health checks, in the forms that these programs send. */
import { connect } from 'node:net'
import { afterEach, describe, expect, it } from 'vitest'
import { MAX_BODY_BYTES } from '../../src/transport/listener.ts'
import { listenForTest, type TestFront } from './listener-rig.ts'

const fronts: TestFront[] = []
afterEach(async () => {
  await Promise.all(fronts.splice(0).map((front) => front.stop()))
})

/** Starts a server that answers with the method, the URL, and the lengths of cookie and body. */
async function start(name: 'ws' | 'uWebSockets.js'): Promise<TestFront> {
  const front = await listenForTest(name, (request, response) => {
    let byteLength = 0
    request.on('data', (part: Buffer) => {
      byteLength += part.length
    })
    request.on('end', () => {
      const { method, url, headers } = request
      response.end(`${method} ${url} ${headers.cookie?.length ?? 0} ${byteLength}`)
    })
  })
  fronts.push(front)
  return front
}

/** Sends text on a raw socket. Returns everything that arrives until the server ends the connection. */
function answerTo(front: TestFront, ...parts: readonly string[]): Promise<string> {
  const socket = connect(front.front.port, '127.0.0.1')
  for (const part of parts) socket.write(part)
  let text = ''
  return new Promise((resolve) => {
    socket.on('data', (part) => {
      text += part.toString()
    })
    socket.on('error', () => {})
    socket.on('close', () => resolve(text))
  })
}

describe('by default', () => {
  it.each([
    ['without a host', 'GET /readyz HTTP/1.0\r\n\r\n', 'GET /readyz 0 0'],
    ['with a host', 'GET /readyz HTTP/1.0\r\nHost: game.example\r\n\r\n', 'GET /readyz 0 0'],
    ['as HAProxy sends it', 'OPTIONS / HTTP/1.0\r\n\r\n', 'OPTIONS / 0 0'],
  ])('a request by HTTP/1.0 %s is answered, and the connection ends', async (_how, asked, answer) => {
    const front = await start('ws')
    const text = await answerTo(front, asked)
    expect(text).toMatch(/^HTTP\/1\.1 200 OK\r\n/)
    expect(text).toContain('Connection: close\r\n')
    expect(text.endsWith(`\r\n\r\n${answer}`)).toBe(true)
  })

  it.each([
    ['http://game.example/readyz?x=http://y/', '/readyz?x=http://y/'],
    ['HTTPS://game.example', '/'],
    ['http://game.example?x', '/?x'],
    ['/http://x/', '/http://x/'],
    ['*', '*'],
  ])('a request for %s gets what belongs to %s', async (target, path) => {
    const front = await start('ws')
    const text = await answerTo(front, `OPTIONS ${target} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`)
    expect(text.split('\r\n\r\n')[1]).toBe(`OPTIONS ${path} 0 0`)
  })

  it('a client that asks before it sends its body is told to continue', async () => {
    const front = await start('ws')
    const head = 'POST / HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 3\r\nExpect: 100-continue\r\n\r\n'
    const text = await answerTo(front, head, 'abc')
    expect(text).toMatch(/^HTTP\/1\.1 100 Continue\r\n\r\nHTTP\/1\.1 200 OK/)
    expect(text.endsWith('POST / 0 3')).toBe(true)
  })

  it('an idle connection stays open longer than load balancers use it', async () => {
    const front = await start('ws')
    const answer = await fetch(front.httpUrl)
    expect(await answer.text()).toBe('GET / 0 0')
    const [, seconds] = /^timeout=(\d+)$/.exec(answer.headers.get('keep-alive') ?? '') ?? []
    // Cloudflare uses connections again for up to 15 minutes.
    expect(Number(seconds)).toBeGreaterThan(900)
  })
})

describe.each(['ws', 'uWebSockets.js'] as const)('with %s', (name) => {
  it('a request may have cookies of 8 and of 60 kB, but not of 200 kB', async () => {
    const front = await start(name)
    for (const length of [8_000, 60_000]) {
      const answer = await fetch(front.httpUrl, { headers: { cookie: 'c'.repeat(length) } })
      expect(await answer.text()).toBe(`GET / ${length} 0`)
    }
    const long = `GET / HTTP/1.1\r\nHost: x\r\nCookie: ${'c'.repeat(200_000)}\r\n\r\n`
    // This version of uWebSockets.js only closes the connection.
    expect(await answerTo(front, long)).toMatch(name === 'ws' ? /^HTTP\/1\.1 431 / : /^$/)
  })

  it('a player with cookies of 60 kB gets in', async () => {
    const front = await start(name)
    const accepted = front.accepted()
    await front.raw({ Cookie: 'c'.repeat(60_000) })
    await accepted
    expect(front.inside()).toBe(1)
  })

  it('a body may come in chunks, up to the length that is allowed for others', async () => {
    const front = await start(name)
    const chunk = 'x'.repeat(65_536)
    const body = (chunks: number) => `10000\r\n${chunk}\r\n`.repeat(chunks)
    const head = 'POST / HTTP/1.1\r\nHost: x\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n'
    const answer = await answerTo(front, head, body(16), '0\r\n\r\n')
    expect(answer.endsWith(`POST / 0 ${MAX_BODY_BYTES}`), answer).toBe(true)
    expect(await answerTo(front, head, body(17))).toMatch(/^HTTP\/1\.1 413 /)
  })

  it('a handler that reads a body in chunks hears that it became too long', async () => {
    let isBroken = false
    const front = await listenForTest(name, (request) => {
      request.resume().on('close', () => {
        isBroken = !request.complete
      })
    })
    fronts.push(front)
    const head = 'POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n'
    await answerTo(front, head, `10000\r\n${'x'.repeat(65_536)}\r\n`.repeat(17))
    await expect.poll(() => isBroken).toBe(true)
  })
})
