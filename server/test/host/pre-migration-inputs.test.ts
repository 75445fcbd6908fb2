import { expect, it } from 'vitest'
import { PreMigrationInputs } from '../../src/host/pre-migration-inputs.ts'

it('the inputs of a client that connected early are kept for 10 s, up to 64 messages or 64 KiB', () => {
  const early = new PreMigrationInputs(() => {}, 1_000)
  for (let n = 0; n < 100; n++) early.keep(new Uint8Array([n]))
  expect(early.messages.map(([n]) => n)).toEqual(Array.from({ length: 64 }, (_, n) => n + 36))
  for (let n = 0; n < 10; n++) early.keep(new Uint8Array(16_384).fill(n))
  expect(early.messages.map(([n]) => n)).toEqual([6, 7, 8, 9])
  expect([early.isOver(11_000), early.isOver(11_001)]).toEqual([false, true])
})
