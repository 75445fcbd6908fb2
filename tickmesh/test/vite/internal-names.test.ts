/** The list of properties that the build of a page renames. If a test fails, remove the name that it shows from the list. */
import { expect, it } from 'vitest'
import { INTERNAL_NAMES } from '../../src/vite/shrink/internal-names.ts'
import { outsideNames } from './outside-names.ts'

it.each(Object.entries(outsideNames))('no name is shortened if %s', (_reason, names) => {
  expect([...INTERNAL_NAMES].filter((name) => names.has(name))).toEqual([])
})

it('finds the names that are known outside', () => {
  expect([...(outsideNames['authors use it'] ?? [])]).toEqual(
    expect.arrayContaining(['waitedMs', 'eventsStale', 'seenBy']),
  )
  expect(outsideNames['it is sent or stored']).toContain('countsWarnings')
  expect(outsideNames['the browser defines it']).toContain('bufferedAmount')
  expect(outsideNames['entities have it beside their fields']).toContain('locked')
  expect(outsideNames['a file of the client exports it']).toContain('dialWebRtc')
})
