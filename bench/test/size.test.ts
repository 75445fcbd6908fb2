/** The size of the minimal client and of a starter, and how the bench sorts their chunks. */
import { describe, expect, it } from 'vitest'
import { type Chunk, loadOrder } from '../src/size/load-order.ts'
import { buildPage, gzipInAll, WARN_MINIMAL_GZIP_BYTES } from '../src/size/size.ts'

const FAIL_MINIMAL_GZIP_BYTES = 77_920
/** A little above the measured size, so that an accidental import fails. Raise it for code that every game needs. */
const MAX_DOTS_GZIP_BYTES = 89_440
const HINT = '`npm run bench -- size --all` lists the modules'

it('the minimal client stays within its size budget', { tags: ['long'] }, async () => {
  const bytes = gzipInAll(await buildPage('minimal'))
  if (bytes > WARN_MINIMAL_GZIP_BYTES)
    console.warn(
      `Warning: the minimal client has ${bytes} bytes gzipped, over its goal of ${WARN_MINIMAL_GZIP_BYTES}. ` +
        `This test fails above ${FAIL_MINIMAL_GZIP_BYTES}. ${HINT}.`,
    )
  expect(bytes, HINT).toBeLessThanOrEqual(FAIL_MINIMAL_GZIP_BYTES)
})

it('the starter dots stays within its size budget', { tags: ['long'] }, async () => {
  expect(gzipInAll(await buildPage('dots')), HINT).toBeLessThan(MAX_DOTS_GZIP_BYTES)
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
