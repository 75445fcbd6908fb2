/** The bench fails by itself unless both servers show every player the same after each move. */
import { expect, it } from 'vitest'
import { runBench } from '../src/published/run-bench.ts'

it('Werewolf plays the same on Tickmesh and on Colyseus, and its rules fit into 150 lines', {
  timeout: 600_000,
}, async () => {
  const command = 'cards --games 2 --rooms 5 --warm-up 0 --seconds 1'
  const { lines, moves, waiting } = Object(await runBench(command, { path: process.execPath, env: process.env }))
  expect(lines.rules.tickmesh).toBeLessThanOrEqual(150)
  expect(lines.rules.tickmesh).toBeLessThan(lines.rules.colyseus)
  expect(moves.at(-1).down.tickmesh).toBeLessThan(moves.at(-1).down.colyseus)
  expect(waiting.rounds[0].colyseus.cpuMs).toBeGreaterThan(0)
})
