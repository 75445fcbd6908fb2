import { checkOptions, listenToAdvice } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { checkBindings } from '../src/controls/check-bindings.ts'

function warningsOf(options: object): string[] {
  const warnings: string[] = []
  const stop = listenToAdvice(({ problem, remedy }) => warnings.push(`${problem} ${remedy}`))
  try {
    checkOptions('controls', options)
    checkBindings(options)
  } finally {
    stop()
  }
  return warnings
}

const button = (jump: unknown) => ({ buttons: { jump } })

it.for([
  ['e', 'KeyE'],
  ['keye', 'KeyE'],
  ['1', 'Digit1'],
  ['Key1', 'Digit1'],
  ['UP', 'ArrowUp'],
  ['arrow-left', 'ArrowLeft'],
  [' ', 'Space'],
  ['SPACE', 'Space'],
  ['Spcae', 'Space'],
  ['Shift', 'ShiftLeft'],
  ['Ctrl', 'ControlLeft'],
  ['Esc', 'Escape'],
  ['f2', 'F2'],
  ['num5', 'Numpad5'],
  ['.', 'Period'],
])('the key "%s" of a button or a direction gets the advice %s', ([key, code]) => {
  for (const options of [button({ keys: [key] }), { keys: { up: [key] } }])
    expect(warningsOf(options)).toEqual([expect.stringContaining(`Write "${code}".`)])
})

it.for<[string, object]>([
  ['a code such as', button({ keys: [32] })],
  ['a code such as', button({ keys: ['constructor'] })],
  ['Write a list', button({ keys: 'Space' })],
  ['Did you mean keys?', button({ key: ['Space'] })],
  ['{ keys: ["Space"] }', button('Space')],
  ['"left", "right"', button({ mouse: 0 })],
  ['"left", "right"', button({ mouse: 'middle' })],
  ['"tap"', button({ touch: true })],
  ['number: 7 for RT.', button({ gamepad: 'rt' })],
  ['0 for A, 1 for B', button({ gamepad: 'cross' })],
  ['{ up: ["KeyI"]', { keys: 'wasd' }],
  ['"both"', { stick: 'right' }],
])('another binding that cannot work gets the advice %s', ([text, options]) => {
  expect(warningsOf(options)).toEqual([expect.stringContaining(text)])
})

it('bindings that work get no warning, also rare keys', () => {
  const keys = 'KeyZ Digit0 Numpad0 NumpadEqual F12 Space AltRight IntlBackslash MediaPlayPause Lang1'.split(' ')
  const buttons = { jump: { keys, mouse: 'right', touch: 'none', gamepad: 0, label: 'Up' }, duck: {} }
  expect(warningsOf({ buttons, keys: { up: keys, down: [] }, stick: false })).toEqual([])
})

it('a gamepadIndex that no gamepad can have gets a warning', () => {
  const warnings = [0, 3, false, -1, 0.5, '1', true].map((gamepadIndex) => warningsOf({ gamepadIndex }).length)
  expect(warnings).toEqual([0, 0, 0, 1, 1, 1, 1])
})
