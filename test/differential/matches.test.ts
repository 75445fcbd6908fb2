import { expect, it } from 'vitest'
import { generatedMatch, SEEDS } from './matches.ts'

function featuresOf(seeds: readonly number[]): string[] {
  const features = seeds
    .map(generatedMatch)
    .flatMap(({ traits, network, resumes }) => [...traits, network, ...resumes.map(({ how }) => how)])
  return [...new Set(features)].sort()
}

it('the chosen seeds have every trait, network and kind of resume', () => {
  expect(featuresOf(SEEDS)).toEqual(featuresOf(Array.from({ length: 500 }, (_, seed) => seed)))
})
