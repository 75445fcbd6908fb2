/** Generates games and matches for spy-match.ts. */
import * as fc from 'fast-check'
import type { Design } from './spy-game.ts'
import { type Move, OPEN, type Plan, SECRET } from './spy-match.ts'

const mostly = fc.constantFrom(false, true, true)

const designs: fc.Arbitrary<Design> = fc.record(
  {
    predict: fc.constantFrom('own', 'all', 'heroes'),
    snapshotRate: fc.constantFrom(20, 60, 10),
    hasGrid: mostly,
    hasVisible: mostly,
    hasHears: fc.boolean(),
    budgetBytesPerSecond: fc.constantFrom(undefined, 300, 800, 800),
  },
  { noNullPrototype: true },
)

const NAMES = [...Object.keys(OPEN), ...Object.keys(SECRET)] as Move['name'][]

const movesOf = (names: readonly Move['name'][]): fc.Arbitrary<Move> =>
  fc.record(
    {
      name: fc.constantFrom(...names),
      values: fc.tuple(fc.constantFrom(0, 0, 2, 51), fc.constantFrom(7, 8, 60)),
      // A room without interest management goes idle within the longest wait.
      thenMs: fc.constantFrom(0, 0, 0, 0, 10, 10, 20, 20, 35, 35, 50, 100, 100, 300, 300, 2_500),
    },
    { noNullPrototype: true },
  )

const anyMoves = (names: readonly Move['name'][]) => fc.array(movesOf(names), { maxLength: 5, size: 'max' })

/** Many secrets need a hidden spy, and most faults are at the edges of its absence. */
const stories = fc.tuple(
  anyMoves(NAMES),
  movesOf(['vent', 'cloak', 'die', 'spectate', 'join']),
  movesOf(['vent', 'cloak', 'die']),
  anyMoves([...NAMES, ...(Object.keys(SECRET) as Move['name'][])]),
  movesOf(['appear', 'uncloak']),
)

export const plans: fc.Arbitrary<Plan> = fc.record(
  {
    design: designs,
    moves: fc.array(stories, { maxLength: 4, size: 'max' }).map((all) => all.flat(2)),
    network: fc.constantFrom(
      {},
      { rttMs: 150, jitterMs: 40, loss: 0.05 },
      { rttMs: 80, jitterMs: 30, loss: 0.15, link: 'webrtc' as const },
      { profile: 'lte' },
    ),
    crowd: fc.constantFrom(0, 20),
    development: fc.boolean(),
    groupsTicks: fc.boolean(),
    seed: fc.integer({ min: 1, max: 1_000 }),
  },
  { noNullPrototype: true },
)
