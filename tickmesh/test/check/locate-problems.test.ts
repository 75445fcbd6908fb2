import { expect, it } from 'vitest'
import { locateProblems } from '../../src/commands/check/locate-problems.ts'
import type { PlacedProblem } from '../../src/testing/check/problem.ts'

const text = `defineGame({
  tickRate: 0,
  events: { boom: {} },
  entities: {
    hero: { step() {} },
    rock: { step() {} },
  },
})`

it.each([
  [{ where: 'events.boom' }, 3],
  [{ where: 'cave: entities.rock.step' }, 6],
  [{ where: 'entities.hero.motion' }, 5],
  [{ where: 'game', code: 'BAD_DEFINITION', message: 'cave.tickRate is 0', place: 'a.ts:1:1' }, 2],
  [{ where: 'entities.rock.step', place: 'a.ts:9:1' }, 9],
  [{ where: 'step' }, undefined],
])('the problem %o is in line %s', (given, line) => {
  const problem = { level: 'error' as const, code: 'ERROR', message: '', remedy: '', ...given }
  const [located] = locateProblems<PlacedProblem>([problem], [{ name: 'a.ts', text }])
  expect(located?.place?.split(':')[1]).toBe(line?.toString())
})
