/** No release or rollback loses, changes or doubles what a player owns or a lasting world has, unless the author's code says so. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { rounds, searchRounds } from '../../scripts/rigs/rounds.ts'
import { CHANGES, play, step } from './releases/steps.ts'
import { STYLES } from './releases/version.ts'

const OF_PLAYERS = ['player: loaded', 'player: unfit', 'match: moved on', 'match: ended']
/** A search must meet each of these, so that it cannot pass by refusing everything. */
const OUTCOMES = ['release', 'rollback', 'world: whole', 'world: a part waits', ...OF_PLAYERS]
const ALL_OUTCOMES = [
  ...OUTCOMES,
  // Only a deep search meets this outcome. persistent-rooms.test.ts refuses worlds on purpose.
  ...(searchRounds(0, 0, 1) > 0 ? ['world: refused'] : []),
  ...STYLES.flatMap((style) => OF_PLAYERS.map((what) => `${what}, ${style}`)),
  ...CHANGES.map(({ change, kind }) => `${change} ${kind}`),
]
/** A short search would miss these. */
const RARE_EDITS = [
  { change: 'add', kind: 'grid', at: 0, isCareful: false },
  { change: 'add', kind: 'part', at: 0, isCareful: false },
  { change: 'remove', kind: 'type', at: 0, isCareful: false },
] as const

it.each([
  ['a migration of gold', 'declared', { change: 'rescale', kind: 'purse' }, { change: 'rename', kind: 'type' }],
  ['a new item', 'copied in each tick', { change: 'add', kind: 'item' }, { change: 'rename', kind: 'grid' }],
  ['a new item', 'declared', { change: 'add', kind: 'item' }, { change: 'rename', kind: 'grid' }],
  [
    'a migration of fame',
    'copied in each tick',
    { change: 'rescale', kind: 'property' },
    { change: 'rename', kind: 'grid' },
  ],
] as const)(
  'nothing is lost by %s, a rename in the world, and their rollback, with belongings that are %s',
  async (_, style, ofPlayers, ofWorld) => {
    const does = [ofPlayers, ofWorld].map((change) => ({ ...change, at: 0, isCareful: false }))
    await play(style, [{ does, travel: 'during the move', hasGifts: true }], () => {})
  },
)

it('a match stays if its new type of hero cannot hold what the rules copy by hand', async () => {
  const does = (['hero', 'item'] as const).map((kind) => ({ change: 'rename', kind, at: 0, isCareful: false }) as const)
  await play('copied in each tick', [{ does, travel: 'ahead', hasGifts: false }], () => {})
})

it('nothing is lost by any sequence of releases and rollbacks', async () => {
  const met: string[] = []
  await play('declared', [{ does: RARE_EDITS, travel: 'ahead', hasGifts: true }], (what) => met.push(what))
  const steps = fc.array(step, { minLength: 1, maxLength: 5 })
  for (const style of STYLES) {
    const numRuns = style === 'declared' ? searchRounds(4, 24, 200) : searchRounds(2, 10, 100)
    await fc.assert(
      fc.property(steps, (drawn) => play(style, drawn, (what) => met.push(what))),
      { numRuns, plugins: [fc.unbiased()] },
    )
  }
  const isRare = (what: string) => met.filter((one) => one.startsWith(what)).length < searchRounds(1, 1, 5)
  expect((rounds(0, 1) === 0 ? OUTCOMES : ALL_OUTCOMES).filter(isRare)).toEqual([])
})
