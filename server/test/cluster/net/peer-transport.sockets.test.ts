import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test, vi } from 'vitest'
import { SOURCE_FLAGS } from '../../../../scripts/rigs/source-flags.ts'
import { IS_WINDOWS, NO_SIGNALS } from '../../../../scripts/rigs/windows.ts'
import { MAX_QUEUE_BYTES } from '../../../src/cluster/net/peer-stream.ts'
import { closing, envelope, KEY, OTHER_KEY, openPeer, stranger, until } from './port-rig.ts'

test('messages arrive by datagram and by stream; streams keep the order, and large datagrams go by stream', async () => {
  const [a, b] = [await openPeer(), await openPeer()]
  a.transport.send(b.address, envelope({ small: 1 }), 'datagram')
  await until(() => b.received.length === 1)
  expect(b.received).toEqual([envelope({ small: 1 })])
  for (let i = 0; i < 500; i++) a.transport.send(b.address, envelope(i), 'stream')
  await until(() => b.received.length === 501)
  expect(b.received.slice(1).map(({ body }) => body)).toEqual(Array.from({ length: 500 }, (_, i) => i))
  a.transport.send(b.address, envelope('x'.repeat(2_000_000)), 'datagram')
  await until(() => b.received.length === 502)
  expect(a.transport.counts).toMatchObject({ sent: 502, dropped: 0, connections: 1 })
  expect(b.transport.counts).toMatchObject({ received: 502, malformed: 0, connections: 1, handshakes: 0 })
})

test('a port on all IPv6 and IPv4 addresses exchanges messages with an IPv4 port', async () => {
  const [a, b] = [await openPeer({ host: '::' }), await openPeer()]
  for (const lane of ['datagram', 'stream'] as const) {
    a.transport.send(b.address, envelope(lane), lane)
    b.transport.send(a.address, envelope(lane), lane)
  }
  await until(() => a.received.length === 2 && b.received.length === 2)
})

test('without a key, shards of one cluster exchange messages, and another cluster refuses them', async () => {
  const [a, b, other] = [
    await openPeer({ keys: [] }),
    await openPeer({ keys: [] }),
    await openPeer({ keys: [], cluster: 'other' }),
  ]
  for (const lane of ['datagram', 'stream'] as const) {
    a.transport.send(b.address, envelope(lane), lane)
    a.transport.send(other.address, envelope(lane), lane)
  }
  await until(() => b.received.length === 2)
  await until(() => other.transport.counts.undecryptable >= 2)
  expect(other.received).toEqual([])
})

test('keys can be changed while streams are open, and new connections need the new key', async () => {
  const [a, b] = [await openPeer(), await openPeer()]
  const both = async (body: string) => {
    const before = b.received.length
    a.transport.send(b.address, envelope(body), 'stream')
    a.transport.send(b.address, envelope(body), 'datagram')
    await until(() => b.received.length === before + 2)
  }
  await both('old key')
  for (const { keyring } of [a, b]) keyring.add(OTHER_KEY)
  a.keyring.use(OTHER_KEY)
  await both('either key')
  b.keyring.use(OTHER_KEY)
  for (const { keyring } of [a, b]) keyring.remove(KEY)
  await both('new key')
  const [late, old] = [await openPeer({ keys: [OTHER_KEY] }), await openPeer()]
  const before = b.received.length
  for (const peer of [late, old]) peer.transport.send(b.address, envelope(1), 'stream')
  await until(() => b.received.length === before + 1 && b.transport.counts.undecryptable > 0)
})

test('a new member is dialled at once, although its address has refused connections before', async () => {
  const [a, b] = [await openPeer(), await openPeer()]
  await b.close()
  // The wait before the next attempt then never ends.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  a.transport.send(b.address, envelope(1), 'stream')
  while (a.refused.length === 0) await new Promise(setImmediate)
  vi.useRealTimers()
  a.transport.keepOpen([b.address])
  await expect.poll(() => a.refused.length, { timeout: 4_000 }).toBeGreaterThan(1)
})

test('a refused connection is reported at once, and again with each new attempt', async () => {
  const [a, b] = [await openPeer(), await openPeer()]
  await b.close()
  a.transport.keepOpen([b.address])
  await until(() => a.refused.length >= 2)
  expect(a.refused[0]).toBe(b.address)
  a.transport.keepOpen([])
  await until(() => a.transport.counts.connections === 0)
})

async function startPeerProcess() {
  const script = fileURLToPath(new URL('peer-process.ts', import.meta.url))
  const child = spawn(process.execPath, [...SOURCE_FLAGS, script], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  closing({ close: () => child.kill('SIGKILL') })
  const [said] = await once(child.stdout, 'data')
  const address = `${said}`.trim()
  return { child, address }
}

test('the end of a killed process is reported at once, but a stalled process is not reported', {
  tags: ['long'],
}, async ({ skip }) => {
  skip(IS_WINDOWS, NO_SIGNALS)
  const a = await openPeer()
  const { child, address } = await startPeerProcess()
  a.transport.keepOpen([address])
  await until(() => a.transport.counts.connections === 1)
  child.kill('SIGSTOP')
  await new Promise((resolve) => setTimeout(resolve, 300))
  expect(a.refused).toEqual([])
  const killedMs = performance.now()
  child.kill('SIGKILL')
  await until(() => a.refused.length > 0)
  expect(a.refused).toContain(address)
  expect(performance.now() - killedMs).toBeLessThan(1_000)
})

test('counts what is lost if a connected shard takes no more data, and sends to it again later', {
  tags: ['long'],
}, async () => {
  const a = await openPeer()
  const { child, address } = await startPeerProcess()
  a.transport.keepOpen([address])
  await until(() => a.transport.counts.connections === 1)
  child.kill('SIGSTOP')
  const body = 'x'.repeat(1_000_000)
  const max = Math.ceil(MAX_QUEUE_BYTES / body.length)
  for (let i = 0; i < 3 * max; i++) a.transport.send(address, envelope(body), 'stream')
  expect(a.transport.counts.dropped).toBeGreaterThanOrEqual(2 * max - 4)
  child.kill('SIGCONT')
  await until(() => a.transport.counts.connections === 1)
})

test('connects again to a shard that comes back', async () => {
  const [a, b] = [await openPeer(), await openPeer()]
  a.transport.keepOpen([b.address])
  await until(() => a.transport.counts.connections === 1)
  await b.close()
  await until(() => a.refused.length > 0)
  const again = await openPeer({ port: b.port.port })
  await until(() => a.transport.counts.connections === 1)
  a.transport.send(again.address, envelope('hello'), 'stream')
  await until(() => again.received.length === 1)
})

test('limits the data that waits for an unreachable shard', async () => {
  const [a, b] = [await openPeer(), await openPeer()]
  await b.close()
  const body = 'x'.repeat(1_000_000)
  for (let i = 0; i < 20; i++) a.transport.send(b.address, envelope(body), 'stream')
  const max = Math.floor(MAX_QUEUE_BYTES / body.length)
  expect(a.transport.counts.dropped).toBeGreaterThanOrEqual(20 - max - 1 - max)
  expect(a.transport.counts.dropped).toBeGreaterThan(0)
})

test('invalid TLS data and foreign datagrams do not disturb other connections', { tags: ['long'] }, async () => {
  const [a, b] = [await openPeer(), await openPeer()]
  const noise = [Buffer.from([0x16, 3, 1, 0, 5, 1, 2, 3, 4, 5]), Buffer.from([0x16]), Buffer.alloc(3000, 0x16)]
  const strangers = noise.map((bytes) => stranger(b, bytes))
  await until(() => strangers.every(({ ended }) => ended))
  for (let size = 0; size < 60; size++) a.port.sendDatagram(b.address, Buffer.alloc(size, 0x54))
  a.transport.send(b.address, envelope(1), 'stream')
  a.transport.send(b.address, envelope(2), 'datagram')
  await until(() => b.received.length === 2)
})
