/** Tests the features of the simulated game, and that the simulation finds bugs where two of them meet. */
import { describe, expect, it } from 'vitest'
import { expectFound } from './finding-bugs.ts'
import { FAULTS } from './src/fault-names.ts'
import { FEATURES, featuresOf } from './src/game/feature-names.ts'
import { makeGame } from './src/game/game.ts'
import { pairsOf, WAYS } from './src/pairwise-coverage.ts'
import { runSimulation } from './src/run.ts'
import { FEATURE_MISTAKES } from './src/seeded-feature-bugs.ts'
import { replayCommand, settingsOf } from './src/seeds.ts'

const anything = { shards: undefined, minutes: undefined, faults: FAULTS }
const LONG = { tags: ['long'] }

describe('the features of the simulated game', () => {
  it('come in every pair within a thousand seeds, also together with each that a way of going on needs', () => {
    const seeds = Array.from({ length: 1_000 }, (_, at) => featuresOf(1 + at, {}))
    for (const needed of ['versions', 'journals', 'saves'] as const) {
      const runs = seeds.filter((features) => features.includes(needed))
      const { played } = pairsOf(runs.map((features) => ({ features, faults: [], ways: [], rankedWays: [] })))
      expect(Math.min(...Object.values(played)), needed).toBeGreaterThan(10)
    }
  })

  it('are added to by --saves and --versions, and named in the command that repeats a seed', () => {
    const choice = { ...anything, features: ['teams'], hasSaves: true, hasVersions: true } as const
    expect(featuresOf(1, choice)).toEqual(['teams', 'saves', 'versions'])
    expect(replayCommand(settingsOf(1, choice))).toMatch(/--features teams --versions --saves$/)
  })

  it('are each forced in turn by --each-feature, once with `versions`', () => {
    const all = [...FEATURES, 'saved-seats']
    const runs = Array.from({ length: 2 * all.length }, (_, seed) =>
      settingsOf(seed, { ...anything, forcesEach: true }),
    )
    for (const [seed, { features }] of runs.entries()) {
      expect(features).toContain(all[seed % all.length])
      if (seed < all.length) expect(features).toContain('versions')
    }
  })

  it('are cut down by --bank to those that concern gold, and have the bank only with saves', () => {
    expect(featuresOf(1, { hasBank: true })).toEqual([
      'saves',
      'versions',
      'operator',
      'throws',
      'bank',
      'lost-welcomes',
      'deliveries',
    ])
    expect(featuresOf(1, { features: ['teams', 'bank'] })).toEqual(['teams'])
    expect(replayCommand(settingsOf(1, { ...anything, hasBank: true }))).toMatch(/--bank$/)
  })

  it('are reported with the faults and ways that a pair has never met', () => {
    const all = { features: ['teams', 'ranked', 'saves'], faults: FAULTS, ways: WAYS } as const
    const { played, neverMet } = pairsOf([{ ...all, rankedWays: ['move', 'failover', 'upgrade'] }])
    expect(played).toMatchObject({ 'teams+saves': 1, 'teams+lists': 0 })
    expect(neverMet['teams+saves']).toBeUndefined()
    expect(neverMet['teams+ranked']).toEqual(['way restart'])
    expect(neverMet['teams+lists']).toHaveLength(FAULTS.length + WAYS.length)
  })

  it('step a hero before `deaths` replaces it with a copy, and throw last', () => {
    const stepped: string[] = []
    const names = ['core', ...featuresOf(1, { features: ['deaths', 'fuses', 'shots'] })]
    const features = new Map(
      names.map((name) => [name, [{ steps: { hero: { step: () => void stepped.push(name) } } }]]),
    )
    const failures = { inStep: () => void stepped.push('bug') }
    const hero = makeGame(features, 10, undefined, failures).entities.find(({ name }) => name === 'hero')
    hero?.step?.(undefined as never, undefined as never, undefined as never)
    expect(stepped).toEqual(['core', 'fuses', 'shots', 'deaths', 'bug'])
  })

  // These seeds check the same invariants, with other features.
  it('keep all promises when one match has all of them, during faults', LONG, async () => {
    const result = await runSimulation(settingsOf(4, { ...anything, minutes: 0.65, features: FEATURES }))
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.twins).toBe(2)
    expect(result.ticksHeld).toBeGreaterThan(20)
  })

  it.each([1144, 240])(
    'do not reveal that a secret keeps a player awake whose input is late: seed %i',
    LONG,
    async (seed) => {
      const result = await runSimulation(settingsOf(seed, { ...anything, faults: [], minutes: 0.3 }))
      expect([result.violations, result.twins]).toEqual([[], 2])
    },
  )

  it('keep a load on its cart, and judge darts as drawn, through faults, upgrades and saves', LONG, async () => {
    const features = ['attachments', 'shots', 'interest', 'spectators', 'rest', 'saves', 'versions', 'watch'] as const
    const result = await runSimulation(settingsOf(4, { ...anything, features }))
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
  })

  it('keep boxes out of a changing grid, through faults, stalls and upgrades', LONG, async () => {
    const features = ['boxes', 'interest', 'spectators', 'versions', 'watch', 'stalls'] as const
    const result = await runSimulation(settingsOf(4, { ...anything, features }))
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.guessedTicks).toBeGreaterThan(20)
  })

  it('give each pellet to one hero, and hide it at once, through faults, stalls and throws', LONG, async () => {
    const features = ['pellets', 'interest', 'spectators', 'versions', 'stalls', 'culprits', 'deaths'] as const
    const result = await runSimulation(settingsOf(4, { ...anything, features }))
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.predictedBites).toBeGreaterThan(20)
  })

  it('give an event to exactly those who saw its emitter, through faults, stalls and upgrades', LONG, async () => {
    const features = ['interest', 'spectators', 'versions', 'watch', 'stalls', 'deaths', 'throws'] as const
    const result = await runSimulation(settingsOf(4, { ...anything, features }))
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.witnessedWails).toBeGreaterThan(20)
    expect(result.distantWails).toBeGreaterThan(5)
  })

  for (const mistake of FEATURE_MISTAKES)
    it(`reveal the seeded bug that ${mistake.name}`, { tags: ['long'] }, () => expectFound(mistake))
})
