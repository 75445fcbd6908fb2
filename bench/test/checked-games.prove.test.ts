/** `tickmesh check` must not warn of anything in games that are good. */
import { existsSync, readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { checkGame, testMatch } from 'tickmesh/testing'
import { randomPlayer } from 'tickmesh/testing/advanced'
import { expect, it, onTestFinished, vi } from 'vitest'
import { gameNames, loadGame } from '../src/synctest/games.ts'

const STARTERS = fileURLToPath(new URL('../../examples/starters', import.meta.url))

const starters = readdirSync(STARTERS).flatMap((name) => {
  const files = ['server.ts', 'game.ts'].map((file) => `${STARTERS}/${name}/src/${file}`)
  return files.find((file) => existsSync(file)) ?? []
})

// The tests of the packed package run `tickmesh check` in each starter.
it.each(gameNames)('finds no problem in %s', async (name) => {
  const played = await loadGame(name)
  if (played === undefined) throw new Error(`there is no game ${name}.`)
  expect(await checkGame(played)).toEqual([])
})

it.each([...gameNames, ...starters])('reports no prediction of %s on a bad network', async (name) => {
  const played = await loadGame(name)
  if (played === undefined) throw new Error(`there is no game ${name}.`)
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const network = { rttMs: 200, jitterMs: 80, loss: 0.1, link: 'webrtc' } as const
  const match = testMatch(played.game, played.rules, { network })
  for (const seed of [1, 2]) {
    await match.join({ options: { name: 'Player' }, sample: randomPlayer(played.game, seed) as never })
    await match.run(6_000)
  }
  expect(warn.mock.calls.flat().filter((text) => String(text).includes('stays wrong'))).toEqual([])
})
