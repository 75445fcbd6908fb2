import { expect, it } from 'vitest'
import type { JournalStore } from '../../../src/journal/journal-store.ts'
import { RoomStandbyStream } from '../../../src/journal/standby-stream.ts'

it.each([
  ['an idle room', 1],
  ['a waking persistent room', 0],
])('the ticks that %s has skipped are not committed before the journal has them', (_room, writtenTick) => {
  let written: Promise<void> | undefined
  const store: Partial<JournalStore> = { began() {}, sync: () => written, syncsAll: true }
  const stream = new RoomStandbyStream(() => {})
  const append = (tick: number) => stream.append({ tick, journal: new Uint8Array(), session: new Uint8Array() })
  stream.writeTo(store as JournalStore, 'den', { generation: 1, view: 1, k: 1 })
  stream.heldTo(Number.POSITIVE_INFINITY)
  if (writtenTick > 0) append(writtenTick)
  written = new Promise(() => {})
  append(20)
  expect(stream.heldTick).toBe(writtenTick)
})
