import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { fairMatches } from '../../server/src/lobby/matchmaking/team-balancing.ts'

const matchesOf = (...given: Parameters<typeof fairMatches>) => [...fairMatches(...given)]
const DUEL = { teams: 2, size: 1 }
const playersOf = (skills: number[], sinceMs = 0) => skills.map((skill) => ({ skill, sinceMs }))
const skillsOf = (matches: { skill: number }[][][]) => matches.map((teams) => teams.flat().map(({ skill }) => skill))

it('near skills play at once, and far ones after a while', () => {
  const players = playersOf([10, 25, 40, 26])
  expect(skillsOf(matchesOf(players, DUEL, 0))).toEqual([[26, 25]])
  expect(matchesOf(playersOf([10, 40]), DUEL, 53_000)).toEqual([])
  expect(skillsOf(matchesOf(playersOf([10, 40]), DUEL, 54_000))).toEqual([[40, 10]])
})

it('a player who has waited long comes before two newcomers who fit better', () => {
  const players = [...playersOf([25, 26], 60_000), ...playersOf([45])]
  expect(skillsOf(matchesOf(players, DUEL, 60_000))).toEqual([[45, 26]])
})

it('teams get equal sums of skills', () => {
  const [teams = []] = matchesOf(playersOf([40, 30, 29, 21, 20, 20]), { teams: 2, size: 3 }, 60_000)
  expect(teams.map((team) => team.reduce((sum, { skill }) => sum + skill, 0))).toEqual([80, 80])
})

it('all matches are full, and no player is in two', async () => {
  const players = fc.array(fc.record({ skill: fc.nat(50), sinceMs: fc.nat(60_000) }), { maxLength: 40, size: 'max' })
  const shapes = fc.record({ teams: fc.integer({ min: 2, max: 4 }), size: fc.integer({ min: 1, max: 4 }) })
  await fc.assert(
    fc.property(players, shapes, (waiting, shape) => {
      const matches = matchesOf(waiting, shape, 200_000)
      const count = shape.teams * shape.size
      expect(matches.length > 0).toBe(waiting.length >= count)
      expect(new Set(matches.flat(2)).size).toBe(matches.length * count)
      for (const team of matches.flat()) expect(team).toHaveLength(shape.size)
    }),
  )
})
