/** Tests that an address which is refused for hours takes few lines of the log, and that these count every refusal. */
import { VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import type { RefusedRequest } from '../../src/connections/refusal-messages.ts'
import type { LogLine } from '../../src/log/log-line.ts'
import { RefusalLog } from '../../src/operations/refusal-log.ts'

const MINUTE_MS = 60_000

function rig() {
  const scheduler = new VirtualScheduler()
  const lines: LogLine[] = []
  const after = (ms: number, run: () => void) => scheduler.at(scheduler.now() + ms, run)
  const log = new RefusalLog((line) => lines.push(line), { after })
  const refuse = (address = '203.0.113.7', limit: RefusedRequest['limit'] = 'connectionsPerAddress') =>
    log.take(`refused ${address}: ${limit}.`, 'TOO_MANY_CONNECTIONS', { address, limit, isUntrustedProxy: false })
  const pass = (ms: number) => scheduler.runUntil(scheduler.now() + ms)
  return { lines, log, refuse, pass }
}

it('the first refusal of each address and limit is logged at once', () => {
  const { lines, refuse } = rig()
  for (let n = 0; n < 3; n++) {
    refuse()
    refuse('203.0.113.8')
    refuse('203.0.113.7', 'handshakesPerSecond')
  }
  expect(lines.map(({ message }) => message)).toEqual([
    'refused 203.0.113.7: connectionsPerAddress.',
    'refused 203.0.113.8: connectionsPerAddress.',
    'refused 203.0.113.7: handshakesPerSecond.',
  ])
})

it('five refusals a second for 14 minutes take 4 lines, and the end of the server reports the rest', () => {
  const { lines, log, refuse, pass } = rig()
  for (let n = 0; n < 14 * 60 * 5; n++) {
    refuse()
    pass(200)
  }
  expect(lines.map(({ heldBack = 1 }) => heldBack)).toEqual([1, 299, 600, 1_200])
  expect(lines[2]?.message).toBe(
    '600 more refusals like this came within 2 minutes. The newest: refused 203.0.113.7: connectionsPerAddress.',
  )
  log.flush()
  expect(lines.reduce((sum, { heldBack = 1 }) => sum + heldBack, 0)).toBe(14 * 60 * 5)
})

it('an address that stays away is forgotten, so that its next refusal is logged at once', () => {
  const { lines, refuse, pass } = rig()
  refuse()
  pass(MINUTE_MS)
  refuse()
  expect(lines.map(({ heldBack }) => heldBack)).toEqual([undefined, undefined])
})

it('a flood from many addresses is counted together', () => {
  const { lines, refuse, pass } = rig()
  for (let n = 0; n < 5_000; n++) refuse(`198.51.${n >> 8}.${n & 255}`)
  expect(lines.length).toBeLessThan(1_100)
  pass(MINUTE_MS)
  expect(lines.at(-1)?.heldBack).toBe(3_975)
})
