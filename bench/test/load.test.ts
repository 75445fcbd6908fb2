import { describe, expect, it } from 'vitest'
import { maxHeld, nextRooms, rampEnd, refusal } from '../../tickmesh/src/commands/bench/load-ramp.ts'
import { roundTripMsOf } from '../../tickmesh/src/commands/bench/round-trips.ts'
import { FrameScanner } from '../src/harness/frame-scanner.ts'
import type { ServerFigures } from '../src/harness/measured-process.ts'
import { turnOrder } from '../src/harness/rounds.ts'
import { RoomPhase, TickMeter } from '../src/harness/tick-meter.ts'
import { MAX_WARM_UP_SECONDS, settle, warmSeveral, warmUp, warmUpText } from '../src/harness/warm-up.ts'
import { type Step, stepOf, validPairs } from '../src/load/step.ts'
import { DelayedAcks } from '../src/players/delayed-acks.ts'

const HZ = 20

function step(rooms: number, changes: Partial<Step> = {}): Step {
  return {
    rooms,
    players: rooms * 16,
    cpuShare: rooms / 100,
    microsPerClientTick: 20,
    tickLatenessP99Ms: 1,
    ticksShare: 1,
    statesShare: 1,
    inputsShare: 1,
    loadCpuShare: 0.4,
    clientsBusyShare: 0.4,
    bytesPerClientPerSecond: 600,
    ...changes,
  }
}

describe('the warm-up', () => {
  /** `codeAt` gives the bytes of machine code after so many seconds. */
  function warmed(codeAt: (seconds: number) => number, fixedSeconds?: number) {
    let nowMs = 0
    const pause = async (ms: number) => {
      nowMs += ms
    }
    return warmUp(async () => codeAt(nowMs / 1000), fixedSeconds, pause)
  }

  it('ends once the compiler has rested for a while, and not in a short pause', async () => {
    const bursts = (seconds: number) => 1e6 * [1, 6, 12].filter((at) => seconds >= at).length
    expect(await warmed(bursts)).toEqual({ seconds: 22, end: 'rested' })
  })

  it('names a server whose compiler never rests, even if collections keep its code small', async () => {
    const restless = await warmed((seconds) => 1e6 * (seconds % 2))
    expect(restless).toEqual({ seconds: MAX_WARM_UP_SECONDS, end: 'limit' })
    const calm = { title: 'calm', warmUp: await warmed(() => 1) }
    expect(warmUpText([calm, { title: 'restless', warmUp: restless }])).toMatch(/10 to 90 s.*working for: restless\.$/)
  })

  it('lasts as long as --warm-up says', async () => {
    expect(await warmed(() => 1, 60)).toEqual({ seconds: 60, end: 'fixed' })
  })

  it('goes on after new players have joined, while they keep the compiler busy', async () => {
    async function settledMs(busySeconds: number) {
      let nowMs = 0
      const pause = async (ms: number) => {
        nowMs += ms
      }
      await settle(async () => 100 * Math.min(nowMs, 1000 * busySeconds), 3000, pause)
      return nowMs
    }
    expect(await Promise.all([0, 4, 99].map(settledMs))).toEqual([3000, 6000, 11_000])
  })

  it('reaches each server once', async () => {
    const seen: number[] = []
    await warmSeveral([1, 2, 3, 4, 5], async (server) => void seen.push(server))
    expect(seen).toEqual([1, 2, 3, 4, 5])
  })
})

it('every second round runs backwards', () => {
  expect([0, 1, 2].map((round) => turnOrder(['a', 'b', 'c'], round).join(''))).toEqual(['abc', 'cba', 'abc'])
})

it('a pair in which either server was overloaded enters no figure', () => {
  const costing = (microsPerClientTick: number, ticksShare = 1) => step(10, { microsPerClientTick, ticksShare })
  const ours = [costing(30), costing(1, 0.5), costing(99), costing(20)]
  const theirs = [costing(20), costing(99), costing(1, 0.5), costing(20)]
  expect(validPairs({ ours, theirs }, HZ)).toMatchObject({
    refusals: ['ticks missing', 'ticks missing'],
    micros: { min: 20, max: 30 },
    ratio: { value: 1.25, min: 1, max: 1.5 },
  })
})

describe('the ramp of rooms', () => {
  it('calls a server overloaded when ticks are late, the core is full, or ticks, states or inputs are missing', () => {
    expect(refusal(step(10), HZ)).toBeUndefined()
    expect(refusal(step(10, { tickLatenessP99Ms: 25.1 }), HZ)).toBe('ticks late')
    expect(refusal(step(10, { cpuShare: 0.98 }), HZ)).toBe('core full')
    expect(refusal(step(10, { ticksShare: 0.9 }), HZ)).toBe('ticks missing')
    expect(refusal(step(10, { statesShare: 0.5 }), HZ)).toBe('states missing')
    expect(refusal(step(10, { inputsShare: 0.8 }), HZ)).toBe('load process full')
  })

  it('blames saturated clients before the server', () => {
    expect(refusal(step(10, { clientsBusyShare: 0.96, tickLatenessP99Ms: 99 }), HZ)).toBe('load process full')
  })

  it("finds a server's limit from below and from above, in a few steps", () => {
    for (const limit of [3, 17, 90, 240]) {
      const steps: Step[] = []
      let rooms = nextRooms(steps, HZ, 20)
      while (rooms !== undefined && steps.length < 20) {
        const cpuShare = (rooms / limit) * 0.9
        steps.push(step(rooms, { cpuShare, tickLatenessP99Ms: rooms > limit ? 100 : 1 }))
        rooms = nextRooms(steps, HZ, 20)
      }
      const max = maxHeld(steps, HZ)?.rooms ?? 0
      expect(max).toBeLessThanOrEqual(limit)
      expect(max).toBeGreaterThanOrEqual(Math.floor(limit * 0.9))
      expect(steps.length).toBeLessThan(12)
    }
  })

  it('names the smallest refused step above the largest held one as the reason for its end', () => {
    const steps = [step(20), step(50, { cpuShare: 1 }), step(35, { statesShare: 0.5 }), step(27)]
    expect(rampEnd(steps, HZ)).toBe('states missing at 560 players')
    expect(rampEnd([step(20), step(93)], HZ)).toBe('no step was refused, and the last one used 93 % of the core')
  })

  it('gives up when the server cannot run even one room', () => {
    expect(nextRooms([step(1, { tickLatenessP99Ms: 100 })], HZ, 20)).toBeUndefined()
  })

  it('computes the cost per player and tick, and the shares of ticks, states and inputs that there were', () => {
    const figures: ServerFigures = {
      cpuMicros: 1_000_000,
      wallMs: 2000,
      roomTicks: 400,
      clientTicks: 6400,
      tickLatenessP99Ms: 2,
      rssMb: 100,
      rooms: 10,
      players: 160,
    }
    const result = stepOf(HZ, figures, {
      players: 160,
      states: 3200,
      bytesIn: 320_000,
      clientsBusyShare: 0.4,
      inputs: 6400,
      cpuMicros: 500_000,
      wallMs: 2000,
    })
    expect(result).toMatchObject({
      cpuShare: 0.5,
      microsPerClientTick: 156.25,
      ticksShare: 1,
      statesShare: 0.5,
      inputsShare: 1,
      loadCpuShare: 0.25,
    })
    expect(result.bytesPerClientPerSecond).toBe(1000)
  })
})

describe('the round trips of simulated players', () => {
  it('make three neighbours acknowledge three different snapshots', () => {
    const acked = [3, 4, 5].map((index) => {
      const acks = new DelayedAcks(roundTripMsOf(index))
      for (let tick = 0; tick <= 300; tick += 3) acks.add(tick, tick + 1, (tick * 50) / 3)
      acks.advance(5_030)
      return [acks.tick, acks.confirmedTick, acks.arrivedAtMs]
    })
    expect(acked).toEqual([
      [300, 301, 5_020],
      [297, 298, 5_020],
      [294, 295, 5_020],
    ])
  })

  it('acknowledge nothing before the first snapshot has arrived', () => {
    const acks = new DelayedAcks(70)
    acks.add(9, -1, 0)
    acks.advance(69)
    expect(acks.tick).toBe(-1)
  })
})

describe('the tick meter', () => {
  it("measures lateness from a room's earliest phase, and forgets everything at a new start", () => {
    const meter = new TickMeter(50)
    const room = new RoomPhase()
    for (let tick = 1; tick <= 100; tick++) meter.tick(room, tick, 16, 1000 + tick * 50 + (tick > 90 ? 12 : 0))
    expect(meter.roomTicks).toBe(100)
    expect(meter.clientTicks).toBe(1600)
    expect(meter.lateness(0.5)).toBeCloseTo(0)
    expect(meter.lateness(0.99)).toBeCloseTo(12)
    meter.start()
    meter.tick(room, 101, 16, 1000 + 101 * 50 + 12)
    expect(meter.roomTicks).toBe(1)
    expect(meter.lateness(1)).toBe(0)
  })
})

describe('the frame scanner', () => {
  const frame = (payload: readonly number[]) =>
    payload.length < 126
      ? [0x82, payload.length, ...payload]
      : [0x82, 126, payload.length >> 8, payload.length & 255, ...payload]

  it('finds the same messages wherever the stream is split', () => {
    const payloads = [[1, 2, 3], Array.from({ length: 300 }, (_, index) => index & 255), [], [9]]
    const stream = Uint8Array.from(payloads.flatMap(frame))
    for (let size = 1; size < 40; size++) {
      const seen: number[][] = []
      const scanner = new FrameScanner({
        onMessage: (bytes, from, to) => seen.push([...bytes.slice(from, to)]),
        onEnd: (why) => {
          throw new Error(why)
        },
      })
      for (let at = 0; at < stream.length; at += size) scanner.read(stream.slice(at, at + size))
      expect(seen).toEqual(payloads)
    }
  })

  it('reports a close with its reason', () => {
    const ends: string[] = []
    const scanner = new FrameScanner({ onMessage: () => {}, onEnd: (why) => ends.push(why) })
    scanner.read(Uint8Array.of(0x88, 4, 0x03, 0xe8, 0x68, 0x69))
    expect(ends).toEqual(['closed: hi'])
  })
})
