import { expect, it } from 'vitest'
import { firstLimitText } from '../../src/commands/bench/load/first-limit.ts'

const step = (players: number, serverMemoryMb: number | null, problem: string | null = null) => ({
  players,
  serverMemoryMb,
  problem,
})
const textOf = (...steps: ReturnType<typeof step>[]) => firstLimitText({ playersPerCore: 500, steps }).join(' ')

it('names memory as the first limit, and a machine on which it is not', () => {
  expect(textOf(step(10, 130), step(110, 430))).toMatch(/memory runs out first, at about 118 players. With 2 GB/)
})

it('names CPU time, and ignores the memory that a failed step has left', () => {
  const text = textOf(step(10, 105), step(110, 155), step(800, 900, 'overloaded'), step(200, 900))
  expect(text).toMatch(/CPU time runs out before memory.* 400 players/)
})

it('says nothing without two measured steps', () => {
  expect([textOf(), textOf(step(10, 130)), textOf(step(10, null), step(20, null))]).toEqual(['', '', ''])
})
