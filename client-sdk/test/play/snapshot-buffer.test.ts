import { SeededRandom } from '@tickmesh/shared'
import {
  ByteWriter,
  createFrameHead,
  EventLog,
  encodeFrameHead,
  SNAPSHOT,
  SnapshotEncoder,
  SnapshotRing,
  World,
} from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { SnapshotBuffer } from '../../src/play/snapshot-buffer.ts'
import { pond } from '../pond-game.ts'

const SEAT = 1

/** Snapshots of a boat that is at `x` = tick, and the messages that bring them. */
class Sent {
  readonly ring = new SnapshotRing(128, pond.worldInts)
  private readonly encoder = new SnapshotEncoder(pond)
  private readonly events = new EventLog(pond, 128)

  constructor(ticks: readonly number[]) {
    for (const tick of ticks) {
      const world = new World(pond)
      world.assign(world.spawn(0, 1, SEAT), { x: tick })
      world.settle()
      this.ring.put(tick, world.ints)
    }
  }

  message(tick: number, baselineTick = -1, prior?: Uint8Array, announced = 0): Uint8Array {
    const { ring, encoder, events } = this
    const baseline = ring.find(baselineTick)
    const current = ring.find(tick) ?? new Int32Array(0)
    const plainTypes = new Uint8Array(pond.entities.length)
    const heldAt = (at: number) => ring.find(at)
    const from = baseline === undefined ? tick : baselineTick
    const input = { baseline, baselineTick: from, current, tick, heldAt, events, plainTypes }
    const scratch = new Uint8Array(1024)
    const body = scratch.subarray(0, encoder.writeBody(input, scratch, 0, prior))
    const tail = encoder.encodeTail(SEAT, baseline, current)
    const head = Object.assign(createFrameHead(), { tick, baselineTick, usedCount: 3, prior: announced })
    head.bodyBytes = tail.length > 0 ? body.length : -1
    const bytes = new Uint8Array(64 + body.length + tail.length)
    const writer = new ByteWriter().start(bytes)
    writer.u8(SNAPSHOT)
    encodeFrameHead(writer, head, pond.ticksPerSnapshot)
    writer.raw(body)
    writer.raw(tail)
    return bytes.subarray(0, writer.position)
  }
}

function receive(received: SnapshotBuffer, bytes: Uint8Array): string {
  return received.readHead(bytes) ? received.decode(bytes) : 'malformed head'
}

describe('the received snapshots', () => {
  it('are decoded as differences from earlier ones', () => {
    const sent = new Sent([30, 33])
    const received = new SnapshotBuffer(pond, SEAT)
    expect(receive(received, sent.message(30))).toBe('ok')
    expect(receive(received, sent.message(33, 30))).toBe('ok')
    expect(received.newestTick).toBe(33)
    expect(received.find(33)).toEqual(sent.ring.find(33))
    expect(receive(received, sent.message(30))).toBe('old')
  })

  it('lack a baseline that was lost, or that another server has replaced', () => {
    const sent = new Sent([30, 33, 36])
    const received = new SnapshotBuffer(pond, SEAT)
    expect(receive(received, sent.message(30))).toBe('ok')
    expect(receive(received, sent.message(36, 33))).toBe('no-baseline')
    expect(receive(received, sent.message(33, 30))).toBe('ok')
    received.clear(30)
    expect(receive(received, sent.message(36, 33))).toBe('no-baseline')
  })

  it('have a wrong checksum if their baseline differs from that of the server', () => {
    const sent = new Sent([30, 33])
    const received = new SnapshotBuffer(pond, SEAT)
    receive(received, sent.message(30))
    const at = pond.entities[0]?.fields[0]?.offset ?? 0
    received.find(30)?.fill(77, at, at + 1)
    expect(receive(received, sent.message(33, 30))).toBe('wrong-body')
    expect(received.newestTick).toBe(30)
  })

  it('note the head of a repeated message once, until another server continues the room', () => {
    const received = new SnapshotBuffer(pond, SEAT)
    received.readHead(new Sent([30]).message(30))
    expect([received.markSeen(), received.markSeen()]).toEqual([true, false])
    received.clear(29)
    expect(received.markSeen()).toBe(true)
  })

  it('use a learned prior that was announced by a snapshot which an earlier link had brought', () => {
    const sent = new Sent([30, 33])
    const prior = Uint8Array.from({ length: 3_000 }, (_, at) => (at % 3 === 1 ? 0x30 : 0))
    const received = new SnapshotBuffer(pond, SEAT)
    receive(received, sent.message(30))
    received.addPrior(prior)
    expect(receive(received, sent.message(30, -1, prior, 1))).toBe('old')
    expect(receive(received, sent.message(33, -1, prior))).toBe('ok')
  })

  it('never keep a snapshot from random bytes', () => {
    const random = new SeededRandom(5)
    const received = new SnapshotBuffer(pond, SEAT)
    for (let n = 0; n < 2_000; n++) {
      const bytes = Uint8Array.from({ length: 40 }, () => Math.floor(random.next() * 256))
      expect(receive(received, bytes)).not.toBe('ok')
    }
  })
})
