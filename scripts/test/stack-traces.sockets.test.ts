/** Tests with sockets get the packages from the bundled build, and Vitest formats their stack traces. */
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { defineGame } from '../../shared/src/definition/define-game.ts'

it('the stack trace of an error in a test names the line of the source', () => {
  let stack = ''
  try {
    defineGame({ id: 'Not allowed', input: {}, entities: {} })
  } catch (error) {
    stack = (error as Error).stack ?? ''
  }
  const line = Number(/definition[\\/]define-game\.ts:(\d+)/.exec(stack)?.[1])
  const source = readFileSync(new URL('../../shared/src/definition/define-game.ts', import.meta.url), 'utf8')
  expect(source.split('\n')[line - 1], stack).toContain('return compileGame(')
})
