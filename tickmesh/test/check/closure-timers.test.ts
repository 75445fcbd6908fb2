import { listenToAdvice } from '@tickmesh/shared/internal'
import { defineGame } from 'tickmesh'
import { expect, it, onTestFinished } from 'vitest'
import { adviseOnClosureTimers } from '../../src/testing/check/lint-closure-timers.ts'
import { Lab } from '../../src/testing/lab.ts'

function listen(): string[] {
  const found: string[] = []
  onTestFinished(listenToAdvice(({ where, remedy }) => found.push(`${where} ${/room\.schedule\w*/.exec(remedy)}`)))
  return found
}

it.each([
  ['room.after((a + b) * 1000, () => {})', ['room.after room.schedule']],
  ['this.room.every(PULSE_MS, pulse)', ['room.every room.scheduleEvery']],
  ['room.every((tile) => tile.isFree) && room.every(isFree) // room.after(1)', []],
])('the check reads the source for room.after and room.every: %s', (source, expected) => {
  const found = listen()
  adviseOnClosureTimers({}, source)
  expect(found).toEqual(expected)
})

it('without the source, it reads the functions of the rules', () => {
  const found = listen()
  adviseOnClosureTimers({ messages: { die: new Function('room', 'room.after(1, () => {})') } } as never, undefined)
  expect(found).toEqual(['room.after room.schedule'])
})

it('a running room has neither, and says what to write instead', () => {
  const lab = new Lab({ seed: 1, game: defineGame({ id: 'bare', input: {}, entities: {} }), rules: {} })
  const room = lab.host.runner.openRoom('main').forRules
  const found = listen()
  expect([room.after, room.every]).toEqual([undefined, undefined])
  expect(found).toEqual(['room.after room.schedule', 'room.every room.scheduleEvery'])
})
