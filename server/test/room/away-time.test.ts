import { describe, expect, it } from 'vitest'
import type { Player, Rules } from '../../src/index.ts'
import { packNotes, unpackNotes } from '../../src/room/backup/state-change-codec.ts'
import { SESSIONS } from '../../src/room/players/session-state.ts'
import { line, play, SECOND, twoShards } from '../host/two-shards.ts'
import type { Walkers } from '../test-game.ts'

const TICK_MS = 1000 / 60
const LOST = { code: 'CONNECTION_LOST', message: 'gone' } as const

/** Two players have played. Then the first has lost its connection, and has been away for a second. */
function setUp(rules: Partial<Rules<Walkers>> = {}) {
  const lease = { held: true }
  const shards = twoShards(rules, { mayAct: () => lease.held })
  const { first, second, replica } = shards
  const [lost, other] = [first.join(), first.join()]
  shards.run(0)
  play(shards, [lost, other], 10)
  lost.link.close(LOST)
  play(shards, [other], 61)
  const awayMs = (server = first, seat = 1) => shards.room(server).players.get(seat)?.awayMs ?? Number.NaN
  /** Pass `late` for a planned move. */
  const continueOnSecond = (afterMs: number, late?: Uint8Array) => {
    first.host.runner.dropRoom('main', LOST)
    shards.run(afterMs)
    second.host.runner.restoreRoom('main', { epoch: SECOND, created: {}, standby: line() }, replica, late)
  }
  return { ...shards, lease, lost, other, awayMs, continueOnSecond }
}

describe('player.awayMs', () => {
  it('starts at 0 in onDisconnect, grows with each tick, and stays 0 for connected players', () => {
    const seen: { tick: number; awayMs: number }[] = []
    const { first, room, awayMs } = setUp({ onDisconnect: ({ tick }, { awayMs }) => seen.push({ tick, awayMs }) })
    expect(seen).toMatchObject([{ awayMs: 0 }])
    expect(awayMs()).toBeGreaterThan(900)
    expect(awayMs()).toBeCloseTo((room(first).tick - (seen[0]?.tick ?? 0)) * TICK_MS)
    expect(awayMs(first, 2)).toBe(0)
  })

  it('is 0 when the player is back, and starts again with the next absence', () => {
    const seen: number[] = []
    const { first, lost, run, awayMs } = setUp({ onReconnect: (_room, player) => seen.push(player.awayMs) })
    const again = first.connect()
    again.hello({ room: 'main', resume: lost.welcome?.resume ?? '', epoch: lost.welcome?.epoch })
    run(100)
    expect([seen, awayMs()]).toEqual([[0], 0])
    again.link.close(LOST)
    run(200)
    expect(awayMs()).toBeGreaterThan(100)
    expect(awayMs()).toBeLessThan(250)
  })

  it('has its last value in onLeave, and is 0 after that', () => {
    const left: [Player<Walkers>, number][] = []
    const { run } = setUp({ onLeave: (_room, player) => left.push([player, player.awayMs]) })
    run(4_500)
    expect(left.map(([player, inOnLeave]) => [inOnLeave, player.awayMs])).toEqual([[expect.closeTo(5_000, -2), 0]])
  })

  it('stands still while the room is paused', () => {
    const { lease, run, first, awayMs } = setUp()
    const before = awayMs()
    lease.held = false
    run(3_000)
    expect(awayMs()).toBe(before)
    lease.held = true
    first.host.runner.lease.thaw()
    run(200)
    expect(awayMs() - before).toBeGreaterThan(100)
    expect(awayMs() - before).toBeLessThan(250)
  })

  it.each(['takeover', 'move'])('continues where it was after a %s', (kind) => {
    const inOnRestore: unknown[] = []
    const { core, first, second, room, run, awayMs, continueOnSecond } = setUp({
      onRestore: ({ players }) => inOnRestore.push(players.get(1)?.awayMs),
    })
    const [before, { tick }] = [awayMs(), room(first)]
    if (kind === 'move') continueOnSecond(20, core.lifecycle.stop().late)
    else continueOnSecond(2_000)
    run(800)
    expect(inOnRestore).toEqual([before])
    expect(awayMs(second)).toBeCloseTo(before + (room(second).tick - tick) * TICK_MS)
  })

  it('leaves out the outage for a player who does not follow the room to its next shard', () => {
    const { second, run, awayMs, continueOnSecond } = setUp()
    continueOnSecond(2_000)
    run(250)
    expect(awayMs(second, 2)).toBe(0)
    run(550)
    expect(awayMs(second, 2)).toBeCloseTo(500, -2)
  })

  it('starts at 0 in a stored match whose note lacks the tick', () => {
    const { second, replica, run, awayMs, continueOnSecond } = setUp()
    const { untilMs = 0 } = replica.stateTables.of(SESSIONS).get(1)?.away ?? {}
    replica.stateTables.apply([['away', 1, { ...LOST, untilMs }]])
    continueOnSecond(400)
    expect(awayMs(second)).toBe(0)
    run(800)
    expect(awayMs(second)).toBeCloseTo(500, -2)
  })

  it.each([-1, 1.5])('is not taken from a note whose tick is %s', (sinceTick) => {
    expect(unpackNotes(packNotes([['away', 1, { ...LOST, untilMs: 1, sinceTick }]]))).toBeUndefined()
  })
})
