/** The bench fails by itself unless both servers show every player the same after each move. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { ownCheckout } from '../../scripts/rigs/own-checkout.ts'

const BENCH = '--conditions=source bench/src/main.ts'
// The bench installs and builds its peers.
const root = ownCheckout()

it('Werewolf plays the same on Tickmesh and on Colyseus, and its rules fit into 150 lines', {
  timeout: 600_000,
}, async () => {
  const command = `${BENCH} cards --games 2 --rooms 5 --warm-up 0 --seconds 1 --json`
  const { stdout } = await promisify(execFile)(process.execPath, command.split(' '), { cwd: root })
  const { lines, moves, waiting } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '{}')
  expect(lines.rules.tickmesh).toBeLessThanOrEqual(150)
  expect(lines.rules.tickmesh).toBeLessThan(lines.rules.colyseus)
  expect(moves.at(-1).down.tickmesh).toBeLessThan(moves.at(-1).down.colyseus)
  expect(waiting.rounds[0].colyseus.cpuMs).toBeGreaterThan(0)
})
