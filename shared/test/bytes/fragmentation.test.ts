import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { FragmentReassembler, FragmentSendWindow } from '../../src/bytes/fragmentation.ts'

it('pieces arrive whole although some are lost or repeated, and no more than the window is on its way', async () => {
  const fates = fc.array(fc.constantFrom(0, 1, 2), { maxLength: 40 })
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), fc.integer({ min: 1, max: 30 }), fates, (bytes, size, copies) => {
      const window = new FragmentSendWindow(size, 3 * size)
      const arriving = new FragmentReassembler()
      while (arriving.have < bytes.length) {
        window.sent = window.confirmed
        while (window.isOpen(bytes.length)) {
          const at = window.take(bytes.length)
          for (let n = copies.pop() ?? 1; n > 0; n--)
            if (at === arriving.have) arriving.add(bytes.subarray(at, window.sent))
        }
        expect(window.sent - window.confirmed).toBeLessThanOrEqual(3 * size)
        window.confirm(arriving.have)
      }
      expect(arriving.join()).toEqual(bytes)
    }),
  )
})
