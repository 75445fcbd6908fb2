import { DeterminismGuard } from '@tickmesh/shared/internal'
import { expect, it, onTestFinished } from 'vitest'
import { CapturedFunctionDetector } from '../../src/commands/check/captured-function-detector.ts'

/** Runs a module that defines `f`. */
async function load(code: string) {
  const detector = new CapturedFunctionDetector()
  const f: (x: number) => number = await detector.whileLoading(async () => new Function(`${code}; return f`)())
  return { f, named: () => detector.take().map(({ message }) => message.split(' ')[0]) }
}

it.each([
  ['const { cos } = Math, f = (x) => cos(x)', ['Math.cos']],
  ['const { tan: f } = Math', ['Math.tan']],
  ['const M = Math, f = M.exp', ['Math.exp']],
  ['const { Math: { log: f } } = globalThis', ['Math.log']],
  ['const f = globalThis["Math"]["at" + "an"]', ['Math.atan']],
  ['const f = Math.pow.bind(null, 3)', ['Math.pow']],
  ['const all = [Math.sin, Math.random], f = (x) => all.map((one) => one(x))', ['Math.sin', 'Math.random']],
  ['const f = Date.now', ['Date.now']],
  ['const f = performance.now.bind(performance)', ['performance.now']],
  ['const { sqrt: f, sin } = Math', []],
])('`%s` is reported only for a call in a step', async (code, names) => {
  const { f, named } = await load(code)
  f(1)
  expect(named()).toEqual([])
  new DeterminismGuard().run(() => f(1))
  expect(named()).toEqual(names)
})

it('results and globals stay as they were, except for what the game has replaced', async () => {
  const { sin, cos } = Math
  onTestFinished(() => void Object.assign(Math, { cos }))
  const { f } = await load('const f = Math.sin; Math.cos = () => 7')
  expect([f(1), Math.sin, Math.cos(1)]).toEqual([sin(1), sin, 7])
})
