/** No release or rollback loses, changes or doubles what a player owns or a lasting world has, unless the author's code says so. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { rounds, searchRounds } from '../../scripts/rigs/rounds.ts'
import { CHANGES, play, step } from './releases/steps.ts'

const OF_PLAYERS = ['player: loaded', 'player: unfit', 'match: moved on', 'match: ended']
/** A search must meet each of these, so that it cannot pass by refusing everything. */
const OUTCOMES = ['release', 'rollback', 'world: whole', 'world: a part waits', ...OF_PLAYERS]
const ALL_OUTCOMES = [
  ...OUTCOMES,
  // Only a deep search meets this outcome. persistent-rooms.test.ts refuses worlds on purpose.
  ...(searchRounds(0, 0, 1) > 0 ? ['world: refused'] : []),
  ...CHANGES.map(({ change, kind }) => `${change} ${kind}`),
]
/** A short search would miss these. */
const RARE_EDITS = [
  { change: 'add', kind: 'grid', at: 0, isCareful: false },
  { change: 'add', kind: 'part', at: 0, isCareful: false },
  { change: 'remove', kind: 'type', at: 0, isCareful: false },
] as const

it.each([
  ['a migration of gold', { change: 'rescale', kind: 'purse' }, { change: 'rename', kind: 'type' }],
  ['a new item', { change: 'add', kind: 'item' }, { change: 'rename', kind: 'grid' }],
  ['a migration of fame', { change: 'rescale', kind: 'property' }, { change: 'rename', kind: 'grid' }],
] as const)('nothing is lost by %s, a rename in the world, and their rollback', async (_, ofPlayers, ofWorld) => {
  const does = [ofPlayers, ofWorld].map((change) => ({ ...change, at: 0, isCareful: false }))
  await play([{ does, travel: 'during the move', hasGifts: true }], () => {})
})

it('nothing is lost by any sequence of releases and rollbacks', async () => {
  const met: string[] = []
  await play([{ does: RARE_EDITS, travel: 'ahead', hasGifts: true }], (what) => met.push(what))
  const steps = fc.array(step, { minLength: 1, maxLength: 5 })
  await fc.assert(
    fc.property(steps, (drawn) => play(drawn, (what) => met.push(what))),
    { numRuns: searchRounds(4, 24, 200), plugins: [fc.unbiased()] },
  )
  const isRare = (what: string) => met.filter((one) => one.startsWith(what)).length < searchRounds(1, 1, 5)
  expect((rounds(0, 1) === 0 ? OUTCOMES : ALL_OUTCOMES).filter(isRare)).toEqual([])
})
