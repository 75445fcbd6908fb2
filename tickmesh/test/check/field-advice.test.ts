import { type CompiledGame, checkNamesOf, Simulation } from '@tickmesh/shared/internal'
import { defineGame, fixed, int, keepOut, linear } from 'tickmesh'
import { expect, it } from 'vitest'
import { adviseOnBounds } from '../../src/testing/check/lint-field-ranges.ts'
import { adviseOnRounding } from '../../src/testing/check/lint-quantization-loss.ts'
import { ProblemCollector } from '../../src/testing/check/problem.ts'
import { WorldCheckpoint } from '../../src/testing/check/world-checkpoint.ts'

type Ship = { x: number; y: number; vx: number; n: number; teleported(): void }
type Change = (ship: Ship, dt: number) => unknown

const place = fixed(0, 100, 1 / 256)
const fields = { x: place, y: place, vx: fixed(-60, 60, 1 / 256), n: int(0, 9) }
const gameOf = (parts: object) =>
  defineGame({ id: 'ships', input: {}, entities: { ship: { fields, ...parts } } } as never) as unknown as CompiledGame

function foundIn(parts: object): string[] {
  const [game, problems] = [gameOf(parts), new ProblemCollector()]
  const sim = new Simulation(game, { side: 'server', development: false, snapshots: { find: () => undefined } })
  sim.context.spawn('ship', { x: 50, y: 50, vx: 0.125, n: 5 })
  adviseOnRounding(game, [new WorldCheckpoint(sim)], problems)
  adviseOnBounds(game, undefined, problems)
  return problems.list.map(({ code, where }) => `${code} ${where.split('.').at(-1)}`)
}

/** The check reads the text of the motion, so the text of `after` becomes a part of it. */
function moveAnd(after: Change) {
  const motion = (ship: Ship, _held: object, dt: number) => {
    ship.x += ship.vx * dt
    after(ship, dt)
  }
  return { motion: Object.assign(motion, { toString: () => String(after) }) }
}

it.for<[string, Change, string]>([
  ['wraps at the lower end', (ship) => ship.x < 0 && Object.assign(ship, { x: ship.x + 100 }), 'x'],
  ['wraps beyond the upper end', (ship) => ship.x >= 105 && Object.assign(ship, { x: ship.x - 110 }), 'x'],
  ['wraps by a remainder', (ship) => (ship.x = (ship.x + 100) % 100), 'x'],
  ['bounces', (ship) => ship.x > 100 && Object.assign(ship, { vx: -ship.vx }), 'x'],
  ['counts round', (ship) => Object.assign(ship, { n: ship.n + 1 }).n > 9 && Object.assign(ship, { n: 0 }), 'n'],
])('a motion that %s after a clamped write is named', ([, after, name]) => {
  expect(foundIn(moveAnd(after))).toEqual([`BOUND_NEVER_PASSED ${name}`])
})

it.for<[string, Change]>([
  ['clamps once more', (ship) => ship.x < 0 && Object.assign(ship, { x: 0 })],
  ['bounces at the bound', (ship) => (ship.x <= 0 || ship.x === 100) && Object.assign(ship, { vx: -ship.vx })],
  ['bounces within the range', (ship) => ship.x < 5 && Object.assign(ship, { vx: 9 })],
  ['wraps in one write', (ship, dt) => (ship.y = (ship.y + ship.vx * dt + 100) % 100)],
  ['meets a wall at the edge', (ship) => keepOut(ship, 2, { x: 0, y: 50, width: 10, height: 100 })],
  ['reads a tile', (ship) => (ship.n = [1, 2][Math.floor(ship.x / 60)] ?? 9)],
  ['damps a tiny speed', (ship) => (ship.vx *= 0.99)],
  ['writes a constant between two steps', (ship) => (ship.n = 5.3)],
  ['eases towards a value between two steps', (ship) => (ship.n += (5.3 - ship.n) / 50)],
])('a motion that %s is accepted', ([, after]) => {
  expect(foundIn(moveAnd(after))).toEqual([])
})

it.for<[string, object]>([
  ['motion', moveAnd((ship, dt) => (ship.n += 4 * dt))],
  ['step', { step: (ship: Ship) => (ship.n -= 0.01) }],
  ['linear motion', { motion: linear(['n', 'vx']) }],
])('a change that is rounded away in a %s is named without any input', ([, parts]) => {
  expect(foundIn(parts)).toEqual(['ROUNDED_AWAY n'])
})

it.for(['step', 'motion'])('a server in development names a timer in a %s', (part) => {
  const game = gameOf({ [part]: (ship: Ship) => ship.n > 9 && setTimeout(() => {}, 9) })
  const found: string[] = []
  checkNamesOf({ game, rules: {} }, true, ({ problem, remedy }) => found.push(`${problem} ${remedy}`))
  expect(found).toEqual([expect.stringMatching(`^entities.ship.${part} calls setTimeout.*Count ticks in a field`)])
})

it('a motion that calls teleported is told to call it in the step', () => {
  expect(() => gameOf(moveAnd((ship) => ship.teleported()))).toThrow('Call it in the step')
})
