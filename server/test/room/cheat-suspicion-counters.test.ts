/** Tests how each kind of cheating shows in the calls of `onSuspicion` and in the statistics. */
import { describe, expect, it } from 'vitest'
import type { PlayerStats, Suspicion } from '../../src/index.ts'
import { SUSPICION_KINDS } from '../../src/room/api/cheat-suspicion-kinds.ts'
import {
  CheatSuspicionCounters,
  MIN_WEIGHED,
  PRESS_TOO_FAST,
  SHARE_SECONDS,
} from '../../src/room/inputs/cheat-suspicion-counters.ts'
import { type RawClient, TestServer } from '../raw-client.ts'
import { makeWalkers, type Walkers, walkerRules } from '../test-game.ts'

const TICK_MS = 1000 / 60
const RIGHT = [127] as const

/** Lets a player send honest inputs for 90 ticks. After that, `cheat` sends the input of each tick. */
function play(ticks: number, cheat: (client: RawClient, tick: number, n: number) => void) {
  const heard: Suspicion[] = []
  const rules = { ...walkerRules, onSuspicion: (_r: unknown, _p: unknown, what: Suspicion) => void heard.push(what) }
  const server = new TestServer<Walkers>(makeWalkers({ presses: [], throwAt: -1 }), rules)
  const client = server.join()
  server.play([client], 90)
  expect(heard).toEqual([])
  for (let n = 0; n < ticks; n++) {
    const next = server.nextTick(client)
    cheat(client, next, n)
    server.run(TICK_MS)
  }
  const stats = [...(server.host.rooms.get('main')?.players.values() ?? [])][0]?.stats as PlayerStats
  const of = (kind: Suspicion['kind']) => heard.filter((what) => what.kind === kind)
  return { heard, stats, of, last: heard.at(-1), client }
}

function stampAt({ heads }: RawClient, view: number): [number, number, number] {
  const ticks = heads.map(({ tick }) => tick)
  const older = ticks.findLast((tick) => tick <= view) ?? 0
  const newer = ticks.find((tick) => tick > view) ?? older
  return [older, newer, newer === older ? 0 : Math.round(((view - older) * 256) / (newer - older))]
}

describe('a client that', () => {
  it('always claims a view that is too old is reported with a share of all its stamps', () => {
    const { last, stats, client } = play(400, (cheat, tick) => {
      const seen = cheat.newest - 12
      cheat.input(tick, RIGHT, [], [seen - 3, seen, 0])
    })
    expect(client.closed).toBeUndefined()
    expect(last).toMatchObject({ kind: 'stamp-clamped', share: expect.closeTo(1, 1) })
    expect(last?.amount).toBeGreaterThan(50)
    expect(last?.count).toBe(stats.clampedStamps)
  })

  it('claims an old view only when it shoots is reported with a share of its shots', () => {
    const { last, stats } = play(600, (cheat, tick, n) => {
      const shoots = n % 20 === 0
      cheat.interpolationDelayMs = 100
      // The client does not cheat in the first 60 ticks, so that the server learns its usual delay.
      cheat.input(tick, RIGHT, [shoots ? 1 : 0], stampAt(cheat, tick - 7 - (shoots && n > 60 ? 12 : 0)))
    })
    expect(last?.share).toBeGreaterThan(0.9)
    expect(stats.clampedStamps).toBeLessThan(50)
  })

  it('presses in every tick is reported, and one that presses as fast as a human is not', { tags: ['long'] }, () => {
    const hand = play(600, (client, tick, n) => client.input(tick, RIGHT, [n % 4 === 0 ? 1 : 0]))
    expect(hand.of('press-too-fast')).toEqual([])
    const script = play(600, (client, tick) => client.input(tick, RIGHT, [1]))
    expect(script.last).toMatchObject({ kind: 'press-too-fast', count: script.stats.fastPresses })
    expect(script.last?.share).toBeGreaterThan(0.5)
  })

  it('acknowledges snapshots that were never sent is reported each time', () => {
    const { of, stats } = play(30, (client, tick, n) => {
      const { newest } = client
      if (n >= 20) client.newest = newest + 500
      client.input(tick, RIGHT)
      client.newest = newest
    })
    expect(stats.inventedAcks).toBe(10)
    expect(of('ack-impossible')).toHaveLength(10)
    expect(of('ack-impossible').at(-1)?.amount).toBeGreaterThan(490)
  })

  it('repeats an input is not reported, and one that sends a different input for the same tick is', () => {
    const again = play(60, (client, tick) => {
      client.input(tick, RIGHT)
      client.input(tick, RIGHT)
    })
    expect(again.heard).toEqual([])
    const changed = play(60, (client, tick) => {
      client.input(tick, RIGHT)
      client.input(tick, [-127])
    })
    expect(changed.stats.contradictedInputs).toBe(60)
    expect(changed.last).toMatchObject({ kind: 'input-contradicts', share: expect.closeTo(0.5, 0) })
  })

  it('sends inputs for ticks far ahead is reported once per tick', () => {
    const { of, stats } = play(10, (client, tick) => {
      for (let n = 0; n < 5; n++) client.input(tick + 5_000 + n, RIGHT)
    })
    expect(stats.ignoredInputs).toBe(50)
    expect(of('input-ignored')).toHaveLength(10)
    expect(of('input-ignored').at(-1)).toMatchObject({ count: 50 })
    expect(of('input-ignored').at(-1)?.amount).toBeGreaterThan(4_900)
  })

  it('claims to draw others a second late over a fast connection is reported', () => {
    const { last, stats } = play(300, (client, tick) => {
      client.interpolationDelayMs = 1_000
      client.input(tick, RIGHT)
    })
    expect(last).toMatchObject({ kind: 'delay-too-long', share: expect.closeTo(1, 0) })
    expect(last?.amount).toBeGreaterThan(500)
    expect(stats.excessDelays).toBe(300)
  })
})

describe('a share', () => {
  it('covers the last seconds, and is computed from at least ten events', () => {
    const suspicionCounters = new CheatSuspicionCounters(60, 1)
    const second = (from: number, presses: number) => {
      for (let tick = from; tick < from + 60; tick++) {
        suspicionCounters.startTick(tick)
        if (tick === from && presses > 0) suspicionCounters.pressed(0, presses, tick)
      }
    }
    second(60, 21)
    expect(suspicionCounters.totals[PRESS_TOO_FAST]).toBe(1)
    expect(suspicionCounters.shareOf(PRESS_TOO_FAST)).toBeCloseTo(1 / 21)
    for (let n = 2; n < 2 + SHARE_SECONDS; n++) second(n * 60, 0)
    expect(suspicionCounters.shareOf(PRESS_TOO_FAST)).toBe(0)
    suspicionCounters.note(PRESS_TOO_FAST, 1, 1)
    expect(suspicionCounters.shareOf(PRESS_TOO_FAST)).toBe(1 / MIN_WEIGHED)
    expect(suspicionCounters.totals[PRESS_TOO_FAST]).toBe(2)
    expect(SUSPICION_KINDS[PRESS_TOO_FAST]).toBe('press-too-fast')
  })
})
