/** Tests the simulation itself: it must find the bugs that are put in on purpose. */
import { expect } from 'vitest'
import type { SeededBug } from './src/seeded-bug.ts'
import { findMistake, violationsWithout } from './src/seeded-bugs.ts'

/** Some seed must reveal the bug, and the same seed must pass without it. */
export async function expectFound(bug: SeededBug): Promise<void> {
  const found = await findMistake(bug)
  expect(found, `not found in ${bug.withinSeeds} seeds`).toBeDefined()
  if (found !== undefined) expect(await violationsWithout(bug, found.seed)).toEqual([])
}
