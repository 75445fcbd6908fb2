/** Tests `npm run synctest` with the games of the benches. */
import { spawn } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { syncTest } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { loadGame } from '../src/synctest/games.ts'

const MAIN = fileURLToPath(new URL('../src/synctest/main.ts', import.meta.url))
const PLANTED = fileURLToPath(new URL('../../tickmesh/test/testing/planted-game.ts', import.meta.url))

function command(...args: string[]): Promise<{ code: number | null; output: string }> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [...SOURCE_FLAGS, MAIN, ...args])
    let output = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += String(text)))
    child.on('close', (code) => resolve({ code, output }))
  })
}

describe('the sync test', () => {
  it('passes a deterministic game whose clients rolled back', async () => {
    const duel = await loadGame('duel')
    expect(duel).toBeDefined()
    if (duel === undefined) return
    const result = await syncTest(duel.game, duel.rules, { seconds: 8, seed: 3 })
    expect(result.difference).toBeUndefined()
    expect(result.rollbacks).toBeGreaterThan(3)
    expect(result.serverTicks).toBeGreaterThan(480)
    expect(result.repeatedTicks).toBeGreaterThan(8 * 480)
  })

  it('exits with code 1 and a clear message if something differs, else with 0', async () => {
    const bad = await command('--game', PLANTED, '--seconds', '3')
    expect(bad.code).toBe(1)
    expect(bad.output).toContain('not deterministic: ')
    expect(bad.output).toContain('cart.y of entity')
    const good = await command('--game', 'duel', '--seconds', '2', '--json')
    expect(good.code).toBe(0)
    expect(JSON.parse(good.output.trim().split('\n').at(-1) ?? '')).toMatchObject({ game: 'duel', ok: true })
    expect((await command('--game', 'chess')).code).toBe(1)
  })
})
