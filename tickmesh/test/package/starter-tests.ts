import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect } from 'vitest'
import { run } from './commands.ts'
import type { PackedGame } from './packed-game.ts'

/** Runs the compiler and `tickmesh check`. */
export async function expectNoProblems(game: PackedGame): Promise<void> {
  await game.exec('node_modules/.bin/tsc', '--noEmit', '-p', '.')
  const { problems } = JSON.parse(await game.exec('tickmesh', 'check', '--json'))
  expect(problems.filter(({ level }: { level: string }) => level !== 'note')).toEqual([])
}

/**
 * Shows that a new game's tests work as installed: loads each test file, and runs its first test. A starter's whole
 * suite runs once, in examples/starters.
 */
export async function runStarterTests(game: string, command: readonly string[]): Promise<void> {
  const files = (await readdir(join(game, 'test'))).filter((name) => name.endsWith('.test.ts'))
  const firstTests = files.map(async (name) => {
    const lines = (await readFile(join(game, 'test', name), 'utf8')).split('\n')
    return `test/${name}:${lines.findIndex((line) => line.startsWith("test('")) + 1}`
  })
  const printed = await run(game, [...command, ...(await Promise.all(firstTests))], { NO_COLOR: '1' })
  expect(printed).toMatch(new RegExp(`Tests +${files.length} passed`))
}
