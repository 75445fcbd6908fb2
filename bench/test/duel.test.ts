import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { chooseNetworks, NETWORKS, readContenders } from '../src/latency/duel/duel-plan.ts'
import { type Hit, keysAfter, strafe } from '../src/latency/duel/duel-rules.ts'
import { HitLog } from '../src/latency/duel/hit-log.ts'

it('a player whose keys are released stands still, and shows no turn', () => {
  const player = { y: 0, turns: 0 }
  strafe(player, keysAfter(3), 1 / 60)
  for (const turns of [0, 4]) strafe(player, { direction: 0, turns }, 1 / 60)
  expect(player).toEqual({ y: -125, turns: 3 })
})

/** The victim runs 100 mm in each step of 10 ms, and turns at 1,000. The server first guesses that it runs on. */
function figuresOf(hit: Omit<Hit, 'victim'>) {
  const log = new HitLog(() => 250)
  const frames = Array.from({ length: 31 }, (_, step) => ({
    nowMs: 10 * step,
    y: 1000 - 100 * Math.abs(step - 10),
    turns: step > 10 ? 1 : 0,
  }))
  for (const step of frames.keys()) log.onStep(1, step, { y: 100 * step, turns: 0 })
  log.onShot({ victim: 1, ...hit })
  log.onShot(undefined)
  for (const [step, place] of frames.entries()) log.onStep(1, step, place)
  return log.figures(() => frames)
}

it.each([
  ['on the way out', { y: 520, turns: 0, step: 5.2 }, 200, 0, 0],
  ['at the same place on the way back', { y: 500, turns: 1, step: 15 }, 100, 0, 0],
  ['where a stall has left the victim standing', { y: 200, turns: 0, step: 9 }, 230, 100, 0],
  ['on a guess that was taken back', { y: 1500, turns: 0, step: 15 }, 150, 100, 100],
  ['on a guess that no step has replaced', { y: 500, turns: 1, step: 40 }, 100, 0, 0],
])('a hit %s is compared with the true path', (_, hit, hitAgeMs, misplacedHitsPct, phantomHitsPct) => {
  expect(figuresOf(hit)).toMatchObject({ hitAgeMs, misplacedHitsPct, phantomHitsPct })
})

it('--network replaces the five networks, and adds to those of --only', () => {
  expect(chooseNetworks([], undefined)).toEqual(NETWORKS)
  expect(chooseNetworks([], '5g, loss')).toEqual(['5g', 'loss'])
  expect(chooseNetworks(['lte'], '5g,lte')).toEqual(['lte', '5g'])
})

it('a file that is missing or no recording is refused by name', () => {
  expect(() => chooseNetworks([], 'lte,missing.txt')).toThrow('"missing.txt" is neither a profile nor a file')
  expect(() => chooseNetworks([], fileURLToPath(new URL('../tsconfig.json', import.meta.url)))).toThrow(
    'tsconfig.json, line 1',
  )
})

it('--contenders chooses rows by id', () => {
  expect(readContenders('Colyseus-50,Tickmesh', '--contenders')).toEqual(['Tickmesh', 'Colyseus, 50 ms'])
  expect(() => readContenders('nengi', '--contenders')).toThrow('one of: Tickmesh, Colyseus-100, Colyseus-50')
})
