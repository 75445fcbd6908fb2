import { expect, it } from 'vitest'
import { compareVersions } from '../../src/commands/check/compare-versions.ts'
import { defineGame, int } from '../../src/index.ts'
import type { GameModule } from '../../src/project/game-module.ts'

function version(build: string, rules: object, { most = 100, max = 8, tickRate = 60 } = {}) {
  const game = defineGame({
    id: 'g',
    build,
    tickRate,
    input: {},
    entities: { dot: { max, fields: { hp: int(0, most) } } },
  })
  return { game, rules } as unknown as GameModule
}

const OLD = version('a', { upgrade: true, timers: { round() {} } })
const KEEPS = { upgrade: true, timers: { round() {} } }

it.each([
  ['the same build', version('a', {}), 'go-on', []],
  ['another build with `upgrade: false`', version('b', { upgrade: false }), 'end', []],
  ['a wider field', version('b', KEEPS, { most: 200 }), 'move-on', []],
  ['a narrower field', version('b', KEEPS, { most: 5 }), 'some-move-on', ['entities.dot.hp']],
  [
    'a narrower field and its function',
    version('b', { ...KEEPS, upgrade: { entities: { dot() {} } } }, { most: 5 }),
    'move-on',
    [],
  ],
  ['fewer entities', version('b', KEEPS, { max: 4 }), 'some-move-on', ['entities.dot.max']],
  ['a timer less', version('b', { upgrade: true }), 'some-move-on', ['rules.timers.round']],
  ['another tick rate', version('b', KEEPS, { tickRate: 40 }), 'move-on', []],
])('says what happens to matches at a release with %s', (_, next, matches, places) => {
  const { release } = compareVersions(OLD, next)
  expect([release.matches, release.obstacles.map(({ place }) => place)]).toEqual([matches, places])
})

it('the rollback of a wider field lacks a function for the way back', () => {
  const { rollback } = compareVersions(OLD, version('b', KEEPS, { most: 200 }))
  expect(rollback).toMatchObject({ matches: 'some-move-on', missing: ['rules.upgrade.back.entities.dot'] })
})

it.each([
  ['no way back', undefined, ['entities.dot']],
  ['a way back to another build', { to: 'z', entities: { dot() {} } }, ['entities.dot']],
  ['a way back to the old build', { to: 'a', entities: { dot() {} } }, []],
])('says whether a rollback undoes a function, with %s', (_, back, expected) => {
  const next = version('b', { ...KEEPS, upgrade: { entities: { dot() {} }, back } }, { most: 5 })
  const { rollback, notUndone } = compareVersions(OLD, next)
  expect([rollback.matches, notUndone]).toEqual(['move-on', expected])
})

it('a function for the way back lets all matches move back into a narrower field', () => {
  const next = version('b', { ...KEEPS, upgrade: { back: { to: 'a', entities: { dot() {} } } } }, { most: 200 })
  expect(compareVersions(OLD, next).rollback.matches).toBe('move-on')
})
