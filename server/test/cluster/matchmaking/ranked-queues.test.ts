import { expect, it } from 'vitest'
import type { Search } from '../../../src/lobby/matchmaking/queue-messages.ts'
import { RankedQueues } from '../../../src/lobby/matchmaking/ranked-queues.ts'

function start(count: number, size = 1) {
  const pool = { queue: 'ranked', version: 'one', teams: 2, size }
  const searches: Search[] = Array.from({ length: count }, (_, n) => {
    return { id: `search-${n}`, account: `account-${n}`, name: '', skill: 25, pool, waitedMs: 0, isCancelled: false }
  })
  const opening: ((isOpen: boolean) => void)[] = []
  const accounts: string[] = []
  const counts = { rooms: 0, reads: 0 }
  const queues = new RankedQueues({
    lobby: { room: () => void counts.reads++ },
    drawId: () => `room-${counts.rooms++}`,
    open: ({ teams }, _pool, done) => {
      accounts.push(...teams.flat().map(({ account }) => account))
      opening.push(done)
    },
  })
  /** Opens all rooms. Returns how many round trips that took. */
  const openAll = (): number => {
    let trips = 0
    for (; opening.length > 0; trips++) for (const done of opening.splice(0)) done(true)
    return trips
  }
  return { queues, searches, accounts, counts, openAll }
}

it('the 1,000 matches of one round open in 16 round trips, without waiting for the next round', () => {
  const { queues, searches, openAll } = start(2_000)
  queues.report(searches, 0)
  expect(openAll()).toBe(16)
  expect(new Set(queues.report(searches, 100).map(({ room }) => room)).size).toBe(1_000)
})

it('a player who cancels while the match waits for its turn gets no room, and the opponent plays another', () => {
  const { queues, searches, accounts, openAll } = start(200)
  queues.report(searches, 0)
  const cancelled = searches.filter((_, n) => n === 197 || n === 199).map((one) => ({ ...one, isCancelled: true }))
  queues.report(cancelled, 100)
  openAll()
  expect(accounts).toHaveLength(196)
  queues.report([], 500)
  expect(accounts.slice(196)).toEqual(['account-196', 'account-198'])
})

it('a round that begins while matches wait for their turn calls no player twice', () => {
  const { queues, searches, accounts, openAll } = start(400)
  queues.report(searches, 0)
  queues.report(searches, 500)
  openAll()
  expect([accounts.length, new Set(accounts).size]).toEqual([400, 400])
})

it('a round reads the room of a called match once, and not once for each player', () => {
  const { queues, searches, counts, openAll } = start(1_000, 5)
  queues.report(searches, 0)
  openAll()
  queues.report([], 500)
  expect(counts.reads).toBe(100)
})
