import {
  ByteReader,
  type CompiledGame,
  createInputHead,
  InputCodec,
  InputRing,
  type Link,
} from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { createCounters } from '../../src/connection/netcode-counters.ts'
import { InputSender } from '../../src/input/input-sender.ts'
import { LateInputTracker } from '../../src/input/late-input-tracker.ts'
import { pond } from '../pond-game.ts'

const TICK_MS = 1000 / 60

class Bench {
  readonly inputs: InputRing
  firstInputTick = 0
  readonly counts = createCounters()
  readonly sender: InputSender
  readonly messages: { newestTick: number; count: number; ackTick: number; ackHoldMs: number; needsFull: boolean }[] =
    []
  readonly wide: boolean[] = []
  private readonly codec: InputCodec
  private readonly taken: InputRing

  constructor({ ordered = false, seat = 1, game = pond as CompiledGame } = {}) {
    this.inputs = new InputRing(game)
    this.taken = new InputRing(game)
    this.codec = new InputCodec(game)
    const link = { ordered, bufferedBytes: 0, send: (_lane: string, bytes: Uint8Array) => this.read(game, bytes) }
    const sources = {
      prediction: this,
      snapshots: { find: () => undefined, newestTick: -1 },
      playback: { delayMs: 100 },
    }
    this.sender = new InputSender(game, link as unknown as Link, seat, sources, this.counts, new LateInputTracker(game))
  }

  /** Creates the input of a tick, and sends it. */
  tick(tick: number, nowMs = tick * TICK_MS): void {
    this.inputs.slotFor(tick)
    this.sender.sendTick(tick, nowMs, 40)
  }

  private read(game: CompiledGame, bytes: Uint8Array): void {
    const head = createInputHead(game)
    const result = this.codec.decode(new ByteReader().start(bytes, 1), head, this.taken, this.inputs.newestTick)
    if (result !== 'ok') throw new Error(`the sender sent a message that is ${result}`)
    const { newestTick, count, ackTick, ackHoldMs, needsFull } = head
    this.messages.push({ newestTick, count, ackTick, ackHoldMs, needsFull })
    this.wide.push(head.wideCounters)
  }
}

describe('the input sender', () => {
  it('sends each input once over an ordered link', () => {
    const bench = new Bench({ ordered: true })
    for (let tick = 10; tick < 30; tick++) bench.tick(tick)
    expect(bench.messages.map(({ newestTick }) => newestTick)).toEqual(Array.from({ length: 20 }, (_, n) => 10 + n))
    expect(bench.messages.every(({ count }) => count === 1)).toBe(true)
    expect(bench.counts.bytesOut).toBeGreaterThan(60)
  })

  it('throttles datagrams if their queue grows, but not for single late packets', () => {
    const messagesWith = (waitedMs: (tick: number) => number) => {
      const bench = new Bench()
      for (let tick = 0; tick < 120; tick++) {
        bench.sender.received(tick, tick * TICK_MS)
        bench.sender.onInputAck(tick - 1)
        bench.sender.onQueue(waitedMs(tick))
        bench.tick(tick)
      }
      return bench.messages.length
    }
    expect(messagesWith((tick) => 10 * tick)).toBeLessThan(60)
    expect(messagesWith((tick) => (tick % 10 === 0 ? 150 : 10))).toBe(120)
    // A queue that has grown only once also needs time to drain.
    expect(messagesWith(() => 200)).toBeLessThan(45)
  })

  it.each([6, 250, 70_000])('sends fewer datagrams while none reaches the server, from tick %i on', (start) => {
    const gapsWith = (heard: (tick: number) => [acked: number, echoed?: number], ordered = false) => {
      const bench = new Bench({ ordered })
      for (let tick = 0; tick < 60; tick++) {
        const [acked, echoed] = heard(tick)
        bench.sender.onInputAck(start + acked, echoed === undefined ? -1 : (start + echoed) & 255)
        bench.sender.received(start + tick - 2, tick * TICK_MS)
        bench.tick(start + tick)
      }
      const ticks = bench.messages.map(({ newestTick }) => newestTick)
      return ticks.slice(1).map((tick, n) => tick - (ticks[n] ?? 0))
    }
    const stall = (tick: number): [number] => [tick > 10 && tick < 45 ? 8 : tick - 2]
    expect(gapsWith(stall).join('')).toMatch(/^1+3+6+1+$/)
    expect(gapsWith(stall, true).join('')).toMatch(/^1+$/)
    // Later datagrams arrive, so the missing inputs were lost, and wait in no queue.
    expect(gapsWith((tick) => [Math.min(8, tick - 2), tick - 2]).join('')).toMatch(/^1+$/)
  })

  it('sends all inputs over datagrams that the server does not have, at most 12, and none from before a gap', () => {
    const bench = new Bench()
    bench.firstInputTick = 10
    for (let tick = 10; tick < 30; tick++) bench.tick(tick)
    expect(bench.messages.map(({ count }) => count).slice(0, 14)).toEqual([
      1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 12, 12,
    ])
    bench.sender.onInputAck(28)
    bench.sender.onInputAck(20)
    bench.tick(30)
    expect(bench.messages.at(-1)?.count).toBe(2)
    bench.firstInputTick = 50
    bench.tick(50)
    expect(bench.messages.at(-1)?.count).toBe(1)
  })

  it('sends full press counters over a new link until the server has an input from it, because it may know only old ones', () => {
    for (const ordered of [true, false]) {
      const bench = new Bench({ ordered })
      for (let tick = 10; tick < 30; tick++) bench.tick(tick)
      bench.sender.onInputAck(29)
      bench.wide.length = 0
      bench.sender.linkReplaced(30 * TICK_MS, 0, 20)
      bench.tick(30)
      bench.sender.onInputAck(28)
      bench.tick(31)
      expect(bench.wide).toEqual([true, true, true])
      bench.sender.onInputAck(30)
      bench.tick(32)
      expect(bench.wide.at(-1)).toBe(false)
    }
  })

  it('acknowledges the newest snapshot and its age, and asks for a full frame until one arrives', () => {
    const bench = new Bench()
    bench.sender.received(6, 100)
    bench.sender.needsFull = true
    bench.tick(10, 130)
    expect(bench.messages[0]).toMatchObject({ ackTick: 6, ackHoldMs: 30, needsFull: true })
    bench.sender.gotFull()
    bench.tick(11, 147)
    expect(bench.messages[1]).toMatchObject({ ackTick: 6, needsFull: false })
  })

  it('repeats a message once, half a tick later, if packets are being lost', () => {
    const bench = new Bench()
    bench.tick(10)
    expect(bench.sender.repeatMs).toBe(Number.POSITIVE_INFINITY)
    bench.counts.lostShare = 0.02
    bench.tick(11)
    expect(bench.sender.repeatMs).toBeCloseTo(11.5 * TICK_MS)
    bench.sender.repeatIfDue(11.4 * TICK_MS)
    expect(bench.messages).toHaveLength(2)
    bench.sender.repeatIfDue(11.6 * TICK_MS)
    bench.sender.repeatIfDue(11.7 * TICK_MS)
    expect(bench.messages.map(({ newestTick }) => newestTick)).toEqual([10, 11, 11])
  })

  it('acknowledges a snapshot with its newest input, if there is one and no other message has done so', () => {
    const bench = new Bench()
    bench.sender.received(3, 90)
    bench.sender.acknowledge(100)
    expect(bench.messages).toEqual([])
    bench.tick(10, 110)
    bench.sender.acknowledge(111)
    expect(bench.messages).toHaveLength(1)
    bench.sender.received(6, 120)
    bench.sender.acknowledge(122)
    bench.sender.acknowledge(123)
    expect(bench.messages).toHaveLength(2)
    expect(bench.messages[1]).toMatchObject({ newestTick: 10, ackTick: 6, ackHoldMs: 2 })
  })

  it("stays below the server's limit on messages, even at the highest tick rate", () => {
    const game = { ...(pond as CompiledGame), tickRate: 240 } as CompiledGame
    const bench = new Bench({ game })
    bench.counts.lostShare = 0.1
    for (let tick = 0; tick < 240; tick++) {
      bench.tick(tick, (tick * 1000) / 240)
      bench.sender.repeatIfDue(((tick + 0.9) * 1000) / 240)
    }
    // By default the server accepts 400 messages a second.
    expect(bench.messages.length).toBeLessThan(400)
  })

  it('sends only acknowledgements for a spectator, one for each snapshot', () => {
    const bench = new Bench({ seat: 0 })
    bench.sender.received(3, 50)
    for (let tick = 4; tick < 8; tick++) bench.tick(tick)
    bench.sender.received(6, 140)
    bench.tick(8)
    expect(bench.messages.map(({ ackTick }) => ackTick)).toEqual([3, 6])
  })
})
