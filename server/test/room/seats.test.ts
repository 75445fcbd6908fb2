import { describe, expect, it } from 'vitest'
import { KeptLink, partsOf } from './parts-rig.ts'

const LOST = { code: 'CONNECTION_LOST', message: 'gone' } as const

/** A room in which one player sits. `calls` are those of the rules. */
function seated(rules = {}) {
  const calls: string[] = []
  const note = (name: string) => () => void calls.push(name)
  const noted = { onJoin: note('join'), onLeave: note('leave'), onDisconnect: note('lost'), onReconnect: note('back') }
  const parts = partsOf({ ...noted, ...rules })
  const { seats, match, scheduler } = parts
  const run = (tick: number): void => {
    scheduler.runUntil((tick * 1000) / 60)
    match.begin(tick)
    seats.reportConnections()
    seats.enterAndLeave()
    match.inTick = false
  }
  const link = new KeptLink()
  const player = seats.admit(link, { id: 'ann' })
  if (player === undefined) throw new Error('there was no free seat')
  run(1)
  return { ...parts, calls, player, link, run }
}

describe('the seats of a room', () => {
  it('are kept for a player who has lost its connection, until the grace time is over', () => {
    const { seats, player, run, calls } = seated()
    player.input.hasPlayed = true
    seats.leave(player, LOST)
    run(2)
    expect([player.away, seats.players.length, calls]).toEqual([true, 1, ['join', 'lost']])
    run(600)
    expect(seats.players.length).toBe(1)
    run(603)
    expect([seats.players.length, calls]).toEqual([0, ['join', 'lost', 'leave']])
  })

  it('are given back over a new connection', () => {
    const { seats, player, run, calls } = seated()
    seats.leave(player, LOST)
    run(2)
    const link = new KeptLink()
    seats.resume(player, link, 0)
    run(3)
    expect([player.away, player.connection.isOpen, link.sent.length]).toEqual([false, true, 1])
    expect(calls).toEqual(['join', 'lost', 'back'])
  })

  it('are kept for a player whose messages were dropped just before it lost its connection', () => {
    const { seats, inbox, player, run } = seated()
    player.input.hasPlayed = true
    const noMemory = { maxMessages: 9, maxBytes: 9, keep: () => false, release: () => {}, apply: () => true }
    inbox.receive(player, 0, {}, 1, noMemory)
    seats.leave(player, LOST)
    for (const tick of [2, 3]) {
      run(tick)
      inbox.run()
    }
    run(4)
    expect([player.away, seats.players.length]).toEqual([true, 1])
  })

  it('are kept for one second only if the player never sent an input', () => {
    const { seats, player, run } = seated()
    seats.leave(player, LOST)
    run(60)
    expect(seats.players.length).toBe(1)
    run(63)
    expect(seats.players.length).toBe(0)
  })

  it('stay free if the rules refuse a player', () => {
    const refuse = () => {
      throw new Error('no')
    }
    const { seats, link } = seated({ onJoin: refuse })
    expect([seats.seated.size, link.closed]).toEqual([0, true])
  })
})
