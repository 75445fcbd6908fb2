import { expect, it } from 'vitest'
import { measureScript } from './measure-script.ts'

const SCRIPT = new URL('./room-arrays-process.ts', import.meta.url)

it('allowing spectators adds at most 2 MiB to a room of strike', () => {
  const [plain = 0, spectated = 0] = measureScript<number[]>(SCRIPT, ['strike', 'spectated'])
  expect(spectated - plain).toBeGreaterThan(0.5)
  expect(spectated - plain).toBeLessThan(2)
})

it('a room shrinks again after a burst of entities', () => {
  const [plain = 0, afterBurst] = measureScript<number[]>(SCRIPT, ['herd', 'burst'])
  expect(afterBurst).toBeLessThan(1.5 * plain)
})
