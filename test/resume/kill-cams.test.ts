// @module-tag long
/** A watch goes on with its match, but the callbacks that would end it do not. */
import type { Player, Room } from 'tickmesh/server'
import { describe, expect, it } from 'vitest'
import { rotating } from '../../scripts/rigs/rounds.ts'
import { ResumeRig, WAYS, yardGame } from './resume-rig.ts'

const PEEK_MS = 3_000
const PEEK_TICKS = 60
const LONG_MS = 60_000

/** Its code does not show what it does. */
const stop = (player: Player) => player.watch(undefined)
const nothing = () => {}

interface Cast {
  readonly room: Room
  readonly ann: Player
  readonly bob: Player
}

/** Each function is one call of the rules. All run in one tick. */
type Calls = readonly ((cast: Cast) => unknown)[]

const PEEKS: Record<string, Calls> = {
  'a callback that follows the watch': [
    ({ room, ann, bob }) => [ann.watch(bob, { secrets: true }), room.after(PEEK_MS, () => stop(ann))],
  ],
  'a callback that precedes the watch': [
    ({ room, ann, bob }) => [room.after(PEEK_MS, () => stop(ann)), ann.watch(bob)],
  ],
  'a repeating callback': [({ room, ann, bob }) => [ann.watch(bob), room.every(PEEK_MS, () => stop(ann))]],
  'the first of two callbacks': [
    ({ room, ann, bob }) => [ann.watch(bob), room.after(LONG_MS, nothing), room.after(PEEK_MS, () => stop(ann))],
  ],
  'a chain of callbacks': [
    ({ room, ann, bob }) => [ann.watch(bob), room.after(50, () => room.after(PEEK_MS - 50, () => stop(ann)))],
  ],
  'a callback of a later call': [
    ({ ann, bob }) => ann.watch(bob),
    ({ room, ann }) => room.after(PEEK_MS, () => ann.watch(undefined)),
  ],
  'the callback of an earlier watch': [
    ({ room, ann, bob }) => [ann.watch(bob), room.after(PEEK_MS, () => stop(ann))],
    ({ ann, bob }) => ann.watch(bob, { secrets: true }),
  ],
}

const LASTING: Record<string, Calls> = {
  'callbacks of other calls': [
    ({ room }) => room.every(500, nothing),
    ({ ann, bob }) => ann.watch(bob),
    ({ room }) => room.after(PEEK_MS, nothing),
  ],
  "another player's peek": [
    ({ ann, bob }) => ann.watch(bob),
    ({ room, ann, bob }) => [bob.watch(ann), room.after(PEEK_MS, () => bob.watch(undefined))],
  ],
  'the callback of a watch that has ended': [
    ({ room, ann, bob }) => [ann.watch(bob), room.after(PEEK_MS, nothing)],
    ({ ann }) => stop(ann),
    ({ ann, bob }) => ann.watch(bob),
  ],
  'the callback of a kill cam': [
    ({ room, ann, bob }) => [ann.watch(bob, { forMs: 500 }), room.after(PEEK_MS, nothing)],
    ({ ann, bob }) => ann.watch(bob),
  ],
  'a callback that has run': [({ room, ann, bob }) => [ann.watch(bob), room.after(100, nothing)]],
  'a cancelled callback': [
    ({ room, ann, bob }) => {
      ann.watch(bob)
      const timer = room.after(PEEK_MS, () => stop(ann))
      room.after(100, () => timer.cancel())
    },
  ],
  'a callback, if it has its own end': [
    ({ room, ann, bob }) => [ann.watch(bob, { forMs: LONG_MS }), room.after(PEEK_MS, nothing)],
  ],
}

type Way = Exclude<keyof typeof WAYS, 'waking'>

/** Returns for how many ticks Ann has watched. Infinite if she still does long after a peek would have ended. */
async function watchedTicks(edition: 1 | 2 | 3 | 4, calls: Calls, ...ways: readonly Way[]): Promise<number> {
  let lastTick = -1
  const rules = {
    onTick(room: Room) {
      if (room.players.get(1)?.watching !== undefined) lastTick = room.tick
    },
  }
  const next = yardGame({ edition, build: ways[0] === 'upgrade' ? 'two' : 'one' })
  const resumeRig = new ResumeRig(next, rules, { game: yardGame({ edition }), rules })
  const { player: ann } = await resumeRig.join('ann')
  const { player: bob } = await resumeRig.join('bob')
  const { room } = resumeRig
  for (const call of calls) room.after(0, () => void call({ room, ann, bob }))
  const firstTick = room.tick + 1
  resumeRig.rig.run(300)
  for (const way of ways) await WAYS[way].go(resumeRig)
  expect(resumeRig.room).not.toBe(room)
  for (let n = 0; n < 200 && resumeRig.room.tick < firstTick + 2 * PEEK_TICKS; n++) resumeRig.rig.run(100)
  expect(resumeRig.room.tick).toBeGreaterThanOrEqual(firstTick + 2 * PEEK_TICKS)
  return resumeRig.room.players.get(ann.seat)?.watching === undefined ? lastTick - firstTick : Number.POSITIVE_INFINITY
}

const [PEEK = []] = Object.values(PEEKS)

it('in edition 3, a peek that room.after would end is over on time after two migrations', async () => {
  expect(await watchedTicks(3, PEEK, 'move', 'move')).toBe(PEEK_TICKS)
})

describe.each(['move', 'failover', 'upgrade', 'restart'] as const)('by %s, a watch', (way) => {
  // All ways read the same notes about a watch, so only one of them needs every kind of callback.
  const sampled = () => (way === 'failover' ? {} : { meta: rotating(7) })

  it('of edition 1 ends', async () => {
    expect(await watchedTicks(1, [({ ann, bob }) => ann.watch(bob)], way)).toBeLessThan(PEEK_TICKS)
  })

  it.each([2, 4] as const)(
    'of edition %d continues, whatever callbacks were lost',
    { meta: rotating(2) },
    async (edition) => {
      const calls = [...PEEK, ...(PEEKS['a callback of a later call'] ?? [])]
      expect(await watchedTicks(edition, calls, way)).toBe(Number.POSITIVE_INFINITY)
    },
  )

  it.each(Object.entries(PEEKS))('of edition 3 ends when %s was due', sampled(), async (_, calls) => {
    expect(await watchedTicks(3, calls, way)).toBe(PEEK_TICKS)
  })

  it.each(Object.entries(LASTING))('of edition 3 goes on despite %s', sampled(), async (_, calls) => {
    expect(await watchedTicks(3, calls, way)).toBe(Number.POSITIVE_INFINITY)
  })
})
