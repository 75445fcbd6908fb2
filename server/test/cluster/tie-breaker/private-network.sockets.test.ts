/** No password travels in plain text to a public address. The servers here are on loopback, which the tests call public. */
import { once } from 'node:events'
import { type AddressInfo, BlockList, createServer } from 'node:net'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { openAuthority } from '../../../src/cluster/net/tie-breakers/open-authority.ts'
import { isInPrivateNetwork } from '../../../src/store-client/private-network.ts'

const SSL_REQUEST_BYTES = 8
afterEach(() => void vi.restoreAllMocks())

/** Reads from a server that declines TLS as PostgreSQL does. Returns the error, and the bytes that each connection sent. */
async function readFrom(url: string): Promise<{ error: string; sent: number[] }> {
  const sent: number[] = []
  const closed: Promise<unknown>[] = []
  const server = createServer((socket) => {
    const at = sent.push(0) - 1
    closed.push(new Promise((resolve) => socket.on('close', resolve).on('error', () => {})))
    socket.once('data', ({ length }: Buffer) => {
      sent[at] = length
      socket.end(length === SSL_REQUEST_BYTES ? 'N' : '')
    })
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const connected = once(server, 'connection')
  const authority = await openAuthority(url.replace('HOST', `127.0.0.1:${(server.address() as AddressInfo).port}`))
  const error = await authority.read(AbortSignal.timeout(10_000)).then(() => '', String)
  await authority.close?.()
  await connected
  await Promise.all(closed)
  return { error, sent }
}

it('private networks are those that the internet does not route', () => {
  const has = (remoteAddress: string | undefined) => isInPrivateNetwork({ remoteAddress })
  const inside = '127.0.0.1 ::1 34.118.224.1 172.31.0.2 192.168.1.1 100.64.0.3 fdaa::3 fe80::1%eth0 ::ffff:10.0.0.1'
  const outside = '203.0.113.7 172.32.0.1 100.128.0.1 2001:db8::1 ::ffff:203.0.113.7 64:ff9b::a00:1 db.internal'
  expect(inside.split(' ').filter((address) => !has(address))).toEqual([])
  expect([...outside.split(' '), undefined].filter(has)).toEqual([])
})

it('PostgreSQL without TLS gets a login only in a private network', async () => {
  const url = 'postgres://game:s3cret@HOST/game'
  expect((await readFrom(url)).sent[1]).toBeGreaterThan(SSL_REQUEST_BYTES)
  const isPrivate = vi.spyOn(BlockList.prototype, 'check').mockReturnValue(false)
  for (const query of ['', '?sslmode=prefer', '?sslmode=require'])
    expect(await readFrom(url + query)).toEqual({
      error: expect.stringContaining('sslrootcert'),
      sent: [SSL_REQUEST_BYTES],
    })
  // The name leads to a private address first, and then to a public one.
  isPrivate.mockReturnValueOnce(true)
  const { error, sent } = await readFrom(url)
  expect([error, sent.filter(Boolean)]).toEqual([expect.stringContaining('Turn TLS on'), [SSL_REQUEST_BYTES]])
})

it.each(['etcd://game:s3cret@HOST/game', 'consul://:s3cret@HOST/game'])(
  '%s sends nothing to a public address, unless the URL allows plain text',
  async (url) => {
    expect((await readFrom(url)).sent[0]).toBeGreaterThan(0)
    vi.spyOn(BlockList.prototype, 'check').mockReturnValue(false)
    expect(await readFrom(url)).toEqual({ error: expect.stringContaining('?plaintext'), sent: [0] })
    expect((await readFrom(`${url}?plaintext`)).sent[0]).toBeGreaterThan(0)
    for (const query of ['plaintext=false', 'plaintext&tls'])
      await expect(openAuthority(`${url}?${query}`)).rejects.toThrow('Write only ?plaintext')
  },
)
