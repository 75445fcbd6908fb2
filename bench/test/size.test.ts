/** The size of the minimal client and of a starter, and how the bench sorts their chunks. */
import { describe, expect, it } from 'vitest'
import { type Chunk, loadOrder } from '../src/size/load-order.ts'
import { buildPage, gzipInAll } from '../src/size/size.ts'

/** Gzipped bytes, as last measured. An accidental import adds more than 5 %. Record a rise that every game needs here. */
const RECORDED_BYTES = { minimal: 97_539, dots: 109_389 }
const HINT = '`npm run bench -- size --all` lists the modules'

it.each(['minimal', 'dots'] as const)('the page %s has not grown by 5 percent', { tags: ['long'] }, async (page) => {
  expect(gzipInAll(await buildPage(page)), HINT).toBeLessThan(1.05 * RECORDED_BYTES[page])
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
