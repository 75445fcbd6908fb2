import { expect, it } from 'vitest'
import { type Moment, teleportsIn } from './teleports.ts'

const at = (x: number) => ({ id: 7, x, y: 1180 })
/** The last frame before a slow page is back from a failover. Its tick stands still. */
const WAITING: Moment = {
  nowMs: 15_304,
  tick: 416.4,
  own: at(1883),
  onServer: at(1937),
  serverTick: 354,
  corrections: 27,
  lastCorrection: 19,
}
const CORRECTED = { serverTick: 363, onServer: at(1899), corrections: 28, lastCorrection: 96 }

const after = (ms: number, changes: Partial<Moment>) =>
  teleportsIn([WAITING, { ...WAITING, nowMs: WAITING.nowMs + ms, ...changes }]).join()

it('most of a slide in one slow frame is no teleport', () => {
  expect(after(126, { ...CORRECTED, own: at(1960) })).toBe('')
})

it('a correction that is drawn without a slide is a teleport', () => {
  expect(after(16, { ...CORRECTED, own: at(1979) })).toContain('on the screen')
})

it('a jump without a correction is a teleport, however slow the frame is', () => {
  expect(after(126, { own: at(1903) })).toContain('on the screen')
})

it('a jump on the server is a teleport, although the screen shows a slide', () => {
  const moved = { ...CORRECTED, onServer: at(1637), lastCorrection: 300, own: at(1830) }
  expect(after(16, moved)).toMatch(/^300 > \d+ on the server[^>]*$/)
})
