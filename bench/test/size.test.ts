// @module-tag long
/** The size of the minimal page, and how the bench sorts its chunks. */
import { describe, expect, it } from 'vitest'
import { type Chunk, loadOrder } from '../src/size/load-order.ts'
import { weigh } from '../src/size/size.ts'

/** A little above today's sizes. Raise them only for something that every page needs. */
const MAX_GZIP_BYTES = 51_000
const MAX_USUAL_GZIP_BYTES = 60_000

describe('the minimal page', async () => {
  const { minimalClientGzipBytes, usualClientGzipBytes, modules } = await weigh()

  it('does not grow', () => {
    expect(minimalClientGzipBytes).toBeLessThan(MAX_GZIP_BYTES)
  })

  it('does not grow with the usual features either', () => {
    expect(usualClientGzipBytes).toBeLessThan(MAX_USUAL_GZIP_BYTES)
  })

  it('has no code that only servers, development or other games need', () => {
    const names = modules.map(({ module }) => module)
    expect(names).toContain('shared/src/wire/snapshots/snapshot-decoder.ts')
    const unused =
      /check-definition\.|hit-finder|dial-webrtc|lobby-messages|snapshot-(encoder|writer|trainer)|journal|known-events|message-codec|probe-motion/
    expect(names.filter((name) => unused.test(name))).toEqual([])
  })
})

describe('the order in which a page loads chunks', () => {
  const chunk = (name: string, imports: string[] = [], dynamicImports: string[] = []): Chunk => ({
    name,
    fileName: name,
    isEntry: name === 'page',
    imports,
    dynamicImports,
  })

  it('counts a dynamic import as awaited before the first frame, unless it is known not to be', () => {
    const chunks = [
      chunk('page', ['common'], ['unknown', 'soon', 'rare']),
      chunk('common'),
      chunk('unknown'),
      chunk('soon', ['common', 'both']),
      chunk('rare', ['both', 'rare-part']),
      chunk('both'),
      chunk('rare-part'),
    ]
    const { first, later, onUse } = loadOrder(chunks, { later: ['soon'], onUse: ['rare'] })
    expect([first, later, onUse].map((part) => part.map(({ name }) => name))).toEqual([
      ['page', 'common', 'unknown'],
      ['soon', 'both'],
      ['rare', 'rare-part'],
    ])
  })
})
