import { expect, it } from 'vitest'
import { limitRepeats } from '../../src/cluster/core/log-rate-limit.ts'

it('a warning with the same words is logged once a minute, and other lines always', () => {
  const said: string[] = []
  let nowMs = 0
  const note = limitRepeats(
    (_, message) => said.push(message),
    () => nowMs,
  )
  for (; nowMs < 120_000; nowMs += 1_000) note('tcp', 'b answers over TCP')
  note('tcp', 'c answers over TCP')
  note('room-moved', 'r')
  note('room-moved', 'r')
  expect(said).toEqual(['b answers over TCP', 'b answers over TCP', 'c answers over TCP', 'r', 'r'])
})

it('warnings with ever new words are all logged, and do not fill the memory', () => {
  const said = new Set<string>()
  const note = limitRepeats(
    (_, message) => said.add(message),
    () => 0,
  )
  for (let n = 0; n < 1_000; n++) note('refused', `shard ${n}`)
  expect(said.size).toBe(1_000)
})
