import { ByteWriter, createInputHead, INPUT, InputEncoder, InputRing } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { pond } from '../../../client-sdk/test/pond-game.ts'
import { InputTrace } from '../../src/commands/bench/input-trace.ts'

it.each([
  [true, 15],
  [false, 1],
])('an input counts for later ticks only while it holds (holds: %s, ticks: %i)', (holds, ticks) => {
  const trace = new InputTrace(pond)
  const ring = new InputRing(pond)
  for (const newestTick of [100, 140]) {
    ring.slotFor(newestTick)
    const bytes = new Uint8Array(64)
    const writer = new ByteWriter()
    writer.start(bytes)
    writer.u8(INPUT)
    new InputEncoder(pond).encode(writer, ring, { ...createInputHead(pond), newestTick, count: 1, holds })
    trace.onArrive(bytes.subarray(0, writer.position), newestTick, newestTick)
  }
  expect(Object.values(trace.arrivedMs)).toEqual([...Array(ticks).fill(100), 140])
})
