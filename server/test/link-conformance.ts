/**
 * Tests that every kind of link must pass. Each kind of link has its own test file, which calls `linkConformance` with
 * functions that open such links. One case is not tested here: a peer that stays connected but sends nothing. The
 * server disconnects such a peer itself, with TIMED_OUT.
 */
import assert from 'node:assert/strict'
import { type CloseReason, NetError } from '@tickmesh/shared'
import { type Lane, type Link, POISON } from '@tickmesh/shared/internal'
import { afterEach, describe, expect, it } from 'vitest'
import { rounds } from '../../scripts/rigs/rounds.ts'

export interface LinkRig {
  /** The largest message that both sides accept on the reliable lane, from `a` to `b`. */
  readonly maxMessageBytes: number
  /** The largest datagram that both sides accept, from `a` to `b`. Default: `maxMessageBytes`. */
  readonly maxDatagramBytes?: number
  /**
   * If true (the default), every message arrives exactly once, and in the order in which all messages were sent. If
   * false, datagrams may be lost, reordered or repeated.
   */
  readonly ordered?: boolean
  /**
   * How many bytes a link buffers for a peer that does not read. The link may exceed this limit by one message.
   * Default: 1 MiB.
   */
  readonly maxBufferedBytes?: number
  /**
   * A link cuts the text of a close reason to this many bytes of UTF-8. If this is undefined, the tests expect no exact
   * limit.
   */
  readonly maxCloseMessageBytes?: number
  /** Opens a new connection, and returns both ends. The limits above are those of end `b`. */
  connect(): Promise<{ readonly a: Link; readonly b: Link }>
  /** Returns a link whose peer reads nothing, or hardly anything. */
  connectToStuckPeer(): Promise<Link>
  /**
   * Returns a link, and a function that ends its peer without a close message, as if the peer's process had been
   * killed. Leave this out for kinds of links that cannot end in this way.
   */
  readonly connectToMortalPeer?: () => Promise<{ readonly link: Link; die(): void }>
  until(condition: () => boolean): Promise<void>
  /** Waits until everything that was sent has arrived. */
  settle(): Promise<void>
  dispose(): Promise<void>
}

/** Attaches to a link, and records each message that arrives and each call of `onClose`. */
export class Recorder {
  readonly messages: Uint8Array[] = []
  readonly borrowed: Uint8Array[] = []
  readonly lanes: Lane[] = []
  readonly closes: CloseReason[] = []
  pongs = 0
  onEach: (bytes: Uint8Array) => void = () => {}

  constructor(link: Link) {
    link.attach({
      onMessage: (lane, bytes) => {
        assert.equal(this.closes.length, 0, 'a message arrived after onClose')
        this.lanes.push(lane)
        this.messages.push(bytes.slice())
        this.borrowed.push(bytes)
        this.onEach(bytes)
      },
      onClose: (reason) => this.closes.push(reason),
      onPong: () => {
        this.pongs++
      },
    })
  }
}

/**
 * Makes a message of at least 12 bytes that shows where it comes from. It contains the id of its connection (`owner`),
 * its own sequence number and its length. All other bytes repeat the connection's id, so the tests notice a byte from
 * another connection.
 */
export function canary(owner: number, sequence: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length).fill(owner & 0xff)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, owner)
  view.setUint32(4, sequence)
  view.setUint32(8, length)
  return bytes
}

export function expectCanary(bytes: Uint8Array, owner: number, sequence: number): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  assert.deepEqual([view.getUint32(0), view.getUint32(4), view.getUint32(8)], [owner, sequence, bytes.length])
  assert.ok(Buffer.alloc(bytes.length - 12, owner & 0xff).equals(bytes.subarray(12)), 'a byte of the message is wrong')
}

/** Returns the size of message `n`. Some sizes are just at a limit of the frame format. */
function sizeOf(n: number, max: number): number {
  const special = [12, 125, 126, 127, 128, 1_150, 15_999, 16_000, 16_001, 65_535, 65_536]
  const size = special[n % 17] ?? 12 + ((n * 7_919) % 3_000)
  return Math.min(size, max)
}

/** `isSwapped`: the rig only swaps the ends of another rig, so the tests that send both ways are left out. */
export function linkConformance(name: string, makeRig: () => Promise<LinkRig>, { isSwapped = false } = {}): void {
  describe(name, () => {
    let rig: LinkRig
    const start = async (): Promise<LinkRig> => {
      rig = await makeRig()
      return rig
    }
    afterEach(() => rig.dispose())

    if (!isSwapped) describeMessages(start)
    describeEnds(start)
  })
}

/** Sends message `n` of a connection: as a reliable message if `n` is even, as a datagram if it is odd. */
function sendNth(rig: LinkRig, link: Link, owner: number, n: number, size = n): void {
  const { maxMessageBytes, maxDatagramBytes = maxMessageBytes } = rig
  if (n % 2 === 0) link.send('reliable', canary(owner, n, sizeOf(size, maxMessageBytes)))
  else link.send('datagram', canary(owner, n, sizeOf(size, maxDatagramBytes)))
}

function expectArrived(rig: LinkRig, at: Recorder, owner: number, count: number): void {
  if (rig.ordered !== false) {
    expect(at.messages.length).toBe(count)
    for (let n = 0; n < count; n++) expectCanary(at.messages[n] ?? new Uint8Array(12), owner, n)
    return
  }
  const reliable = laneOf(at, 'reliable')
  expect(reliable.length).toBe(Math.ceil(count / 2))
  for (const [n, bytes] of reliable.entries()) expectCanary(bytes, owner, 2 * n)
  for (const bytes of laneOf(at, 'datagram')) {
    const n = new DataView(bytes.buffer).getUint32(4)
    expectCanary(bytes, owner, n)
    expect(n % 2 === 1 && n < count).toBe(true)
  }
}

function laneOf(at: Recorder, lane: Lane): Uint8Array[] {
  return at.messages.filter((_, n) => at.lanes[n] === lane)
}

/** Returns whether all messages have arrived, except datagrams that may be lost. */
function hasArrived(rig: LinkRig, at: Recorder, count: number): boolean {
  if (rig.ordered !== false) return at.messages.length >= count
  return laneOf(at, 'reliable').length >= Math.ceil(count / 2)
}

function describeMessages(start: () => Promise<LinkRig>): void {
  it('hears from a peer that it pings, although the code on the other side does nothing, if it can ping at all', async () => {
    const { connect, until } = await start()
    const { a, b } = await connect()
    const ends = [a, b].map((link) => ({ link, at: new Recorder(link) }))
    for (const { link } of ends) link.ping?.()
    await until(() => ends.every(({ link, at }) => link.ping === undefined || at.pongs === 1))
    expect(ends.map(({ at }) => at.messages.length)).toEqual([0, 0])
  })

  it('delivers messages of all sizes, both ways and on both lanes', async () => {
    const rig = await start()
    const { a, b } = await rig.connect()
    const atA = new Recorder(a)
    const atB = new Recorder(b)
    const count = 200
    for (let n = 0; n < count; n++) {
      sendNth(rig, a, 1, n)
      sendNth(rig, b, 2, n, n + 5)
      if (n % 20 === 0) await rig.settle()
    }
    await rig.until(() => hasArrived(rig, atA, count) && hasArrived(rig, atB, count))
    await rig.settle()
    expectArrived(rig, atB, 1, count)
    expectArrived(rig, atA, 2, count)
    expect([a.ordered, b.ordered]).toEqual([rig.ordered !== false, rig.ordered !== false])
    if (a.ordered) expect(new Set([...atA.lanes, ...atB.lanes])).toEqual(new Set(['reliable']))
    else expect(laneOf(atA, 'datagram').length * laneOf(atB, 'datagram').length).toBeGreaterThan(0)
  })

  it('copies what is sent before send() returns', async () => {
    const rig = await start()
    const { a, b } = await rig.connect()
    const atA = new Recorder(a)
    const atB = new Recorder(b)
    const buffer = new Uint8Array(40_000)
    for (let n = 0; n < 50; n++) {
      const message = canary(3, n, sizeOf(n, 40_000))
      buffer.set(message)
      a.send('reliable', buffer.subarray(0, message.length))
      b.send('reliable', buffer.subarray(0, message.length))
      buffer.fill(0xee)
    }
    await rig.until(() => atA.messages.length === 50 && atB.messages.length === 50)
    for (let n = 0; n < 50; n++) {
      expectCanary(atB.messages[n] ?? new Uint8Array(12), 3, n)
      expectCanary(atA.messages[n] ?? new Uint8Array(12), 3, n)
    }
  })

  it('overwrites received bytes after onMessage, so that nobody can keep using them', async () => {
    const rig = await start()
    const { a, b } = await rig.connect()
    const atA = new Recorder(a)
    const atB = new Recorder(b)
    for (const length of [20, 200, 20_000]) {
      a.send('reliable', canary(4, 0, length))
      b.send('reliable', canary(4, 0, length))
    }
    await rig.until(() => atA.messages.length === 3 && atB.messages.length === 3)
    await rig.settle()
    for (const bytes of [...atA.borrowed, ...atB.borrowed]) expect(isGone(bytes)).toBe(true)
  })

  it('never delivers bytes of one connection to another, while connections open and close', async () => {
    const rig = await start()
    const pairs: { a: Link; b: Link; atA: Recorder; atB: Recorder; owner: number }[] = []
    const open = async (): Promise<void> => {
      const { a, b } = await rig.connect()
      pairs.push({ a, b, atA: new Recorder(a), atB: new Recorder(b), owner: pairs.length + 1 })
    }
    const lasting = 6
    for (let n = 0; n < lasting; n++) await open()
    const count = 40
    const ended = new Set<number>()
    for (let round = 0; round < count; round++) {
      for (const { a, b, owner } of pairs) {
        if (owner > lasting) continue
        sendNth(rig, a, 1_000 + owner, round, round * 31 + owner)
        sendNth(rig, b, 2_000 + owner, round, round * 19 + owner)
      }
      if (round % 8 !== 0) continue
      await rig.settle()
      // The memory of a closed connection may be used again, but its bytes must not appear on another connection.
      await open()
      const short = pairs.at(-1)
      if (short === undefined) continue
      sendNth(rig, short.a, 1_000 + short.owner, 0, 15_999)
      short.b.send('reliable', canary(2_000 + short.owner, 0, 12))
      short.a.close({ code: 'LEFT', message: '' })
      ended.add(short.owner)
    }
    const long = pairs.filter(({ owner }) => !ended.has(owner))
    await rig.until(() => long.every((p) => hasArrived(rig, p.atA, count) && hasArrived(rig, p.atB, count)))
    await rig.until(() => pairs.every((p) => !ended.has(p.owner) || p.atB.closes.length === 1))
    for (const { atA, atB, owner } of long) {
      expectArrived(rig, atB, 1_000 + owner, count)
      expectArrived(rig, atA, 2_000 + owner, count)
    }
    for (const { atA, atB, owner } of pairs.filter((pair) => ended.has(pair.owner))) {
      for (const bytes of atB.messages) expectCanary(bytes, 1_000 + owner, 0)
      for (const bytes of atA.messages) expectCanary(bytes, 2_000 + owner, 0)
    }
  })
}

/** Whether the bytes were overwritten, or their buffer was detached. */
function isGone(bytes: Uint8Array): boolean {
  return bytes.length === 0 || bytes.every((byte) => byte === POISON)
}

function describeEnds(start: () => Promise<LinkRig>): void {
  const reason: CloseReason = { code: 'KICKED', message: 'Für heute ist es genug.' }

  it.each(['a', 'b'] as const)('tells both sides once why %s closed, and not from inside close()', async (closer) => {
    const rig = await start()
    const links = await rig.connect()
    const atA = new Recorder(links.a)
    const atB = new Recorder(links.b)
    links[closer].close(reason)
    expect((closer === 'a' ? atA : atB).closes).toEqual([])
    links[closer].close({ code: 'INTERNAL', message: 'a second call says nothing new' })
    await rig.until(() => atA.closes.length > 0 && atB.closes.length > 0)
    await rig.settle()
    expect(atA.closes).toEqual([reason])
    expect(atB.closes).toEqual([reason])
  })

  it('ends once on each side if both close at the same time', async () => {
    const rig = await start()
    const { a, b } = await rig.connect()
    const atA = new Recorder(a)
    const atB = new Recorder(b)
    a.close({ code: 'LEFT', message: 'a' })
    b.close({ code: 'ROOM_CLOSED', message: 'b' })
    await rig.until(() => atA.closes.length > 0 && atB.closes.length > 0)
    await rig.settle()
    expect(atA.closes).toEqual([{ code: 'LEFT', message: 'a' }])
    expect(atB.closes).toEqual([{ code: 'ROOM_CLOSED', message: 'b' }])
  })

  it('cuts a long close message at a whole character, and keeps the code', async () => {
    const rig = await start()
    const { a, b } = await rig.connect()
    const atA = new Recorder(a)
    const atB = new Recorder(b)
    const message = 'Tür €🙂 '.repeat(100)
    a.close({ code: 'SCHEMA_MISMATCH', message })
    await rig.until(() => atA.closes.length > 0 && atB.closes.length > 0)
    expect(atB.closes[0]?.code).toBe('SCHEMA_MISMATCH')
    expect(message.startsWith(atB.closes[0]?.message ?? 'none')).toBe(true)
    expect(atB.closes[0]?.message.length).toBeGreaterThan(40)
    if (rig.maxCloseMessageBytes !== undefined) {
      const bytes = new TextEncoder().encode(atB.closes[0]?.message)
      expect(bytes.length).toBeLessThanOrEqual(rig.maxCloseMessageBytes)
    }
  })

  it('delivers what was sent before the close, and nothing after it', async () => {
    const rig = await start()
    const { a, b } = await rig.connect()
    const atA = new Recorder(a)
    const atB = new Recorder(b)
    a.send('reliable', canary(5, 0, 100))
    a.close(reason)
    a.send('reliable', canary(5, 1, 100))
    await rig.until(() => atB.closes.length > 0)
    b.send('reliable', canary(5, 2, 100))
    b.close({ code: 'LEFT', message: '' })
    await rig.settle()
    expect(atB.messages.length).toBe(1)
    expect(atA.messages.length).toBe(0)
    expect(atB.closes.length).toBe(1)
  })

  it('delivers nothing after its receiver has called close() from onMessage', async () => {
    const rig = await start()
    const { a, b } = await rig.connect()
    new Recorder(a)
    const atB = new Recorder(b)
    atB.onEach = () => b.close(reason)
    for (let n = 0; n < 10; n++) a.send('reliable', canary(6, n, 50))
    await rig.until(() => atB.closes.length > 0)
    await rig.settle()
    expect(atB.messages.length).toBe(1)
    expect(atB.closes).toEqual([reason])
  })

  it('delivers an empty message', async () => {
    const rig = await start()
    const { a, b } = await rig.connect()
    new Recorder(a)
    const atB = new Recorder(b)
    a.send('reliable', new Uint8Array(0))
    await rig.until(() => atB.messages.length === 1)
    expect(atB.messages[0]?.length).toBe(0)
  })

  it('closes with TOO_LARGE for a message above the limit, and accepts one at the limit', async () => {
    const rig = await start()
    const { a, b } = await rig.connect()
    const atA = new Recorder(a)
    const atB = new Recorder(b)
    a.send('reliable', canary(7, 0, rig.maxMessageBytes))
    // A link that closes itself drops the messages that it has not delivered yet.
    await rig.until(() => atB.messages.length > 0)
    a.send('reliable', canary(7, 1, rig.maxMessageBytes + 1))
    await rig.until(() => atA.closes.length > 0 && atB.closes.length > 0)
    expect(atB.messages.length).toBe(1)
    expect(atA.closes.map((close) => close.code)).toEqual(['TOO_LARGE'])
    expect(atB.closes.map((close) => close.code)).toEqual(['TOO_LARGE'])
  })

  it('reports CONNECTION_LOST once if the peer ends without a close', async () => {
    const rig = await start()
    const mortal = await rig.connectToMortalPeer?.()
    // An in-memory link has no process that could be killed, so this test does not apply to it.
    if (mortal === undefined) return
    const at = new Recorder(mortal.link)
    mortal.link.send('reliable', canary(8, 0, 100))
    await rig.settle()
    expect(at.closes).toEqual([])
    mortal.die()
    await rig.until(() => at.closes.length > 0)
    mortal.link.send('reliable', canary(8, 1, 100))
    mortal.link.close({ code: 'LEFT', message: '' })
    await rig.settle()
    expect(at.closes.map((close) => close.code)).toEqual(['CONNECTION_LOST'])
    expect(mortal.link.bufferedBytes).toBeGreaterThanOrEqual(0)
  })

  it('counts what waits for a peer that does not read, and ends with TOO_SLOW above the limit', async () => {
    const rig = await start()
    const link = await rig.connectToStuckPeer()
    const at = new Recorder(link)
    // Wait until the handshake is sent, because `bufferedBytes` counts it, too.
    await rig.until(() => link.bufferedBytes === 0)
    const { maxBuffered, message } = await flood(rig, link, at, 'reliable')
    await rig.until(() => at.closes.length > 0)
    expect(maxBuffered).toBeGreaterThan(message.length)
    expect(at.closes.map((close) => close.code)).toEqual(['TOO_SLOW'])
  })

  it('buffers no more than its limit of datagrams for a peer that does not read', async () => {
    const rig = await start()
    const { maxBufferedBytes = 1_048_576 } = rig
    const link = await rig.connectToStuckPeer()
    const at = new Recorder(link)
    const { maxBuffered, message } = await flood(rig, link, at, 'datagram')
    // The 64 bytes allow for headers of the transport.
    expect(maxBuffered).toBeLessThanOrEqual(maxBufferedBytes + message.length + 64)
    if (rig.ordered !== false) await rig.until(() => at.closes.length > 0)
    for (const { code } of at.closes) expect(code).toBe('TOO_SLOW')
  })
}

/** Sends far more than any limit allows, and checks that `send` itself never calls onClose. */
async function flood(
  rig: LinkRig,
  link: Link,
  at: Recorder,
  lane: Lane,
): Promise<{ maxBuffered: number; message: Uint8Array }> {
  const { maxMessageBytes, maxDatagramBytes = maxMessageBytes } = rig
  const message = canary(8, 0, Math.min(60_000, lane === 'reliable' ? maxMessageBytes : maxDatagramBytes))
  // A link that drops datagrams never closes, so it gets all these bytes.
  const bytes = rig.ordered === false && lane === 'datagram' ? rounds(12_000_000, 120_000_000) : 120_000_000
  const count = Math.min(20_000, Math.ceil(bytes / message.length))
  let maxBuffered = 0
  for (let n = 0; n < count && at.closes.length === 0; n++) {
    link.send(lane, message)
    assert.equal(at.closes.length, 0, 'send() called onClose')
    maxBuffered = Math.max(maxBuffered, link.bufferedBytes)
    if (n % 8 === 0) await rig.settle()
  }
  return { maxBuffered, message }
}

/** Calls `step` until the condition holds, but at most `steps` times. */
export async function stepUntil(
  condition: () => boolean,
  steps: number,
  step: () => Promise<void> | void,
): Promise<void> {
  for (let n = 0; n < steps; n++) {
    if (condition()) return
    await step()
  }
  if (!condition()) throw new NetError('TIMED_OUT', 'the condition did not become true.', '')
}
