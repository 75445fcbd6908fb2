/** Firefox and WebKit compute a recorded match of ten minutes again, and must get Node's hash for each tick. */
import { expect, it } from 'vitest'
import { evaluateIn, inOtherBrowsers } from '../../../../scripts/launch-other-browser.ts'
import { firstDifference } from './compare.ts'
import { jsonOf, pageScript } from './page-script.ts'
import { playMatch } from './played-match.ts'
import { recompute } from './recompute.ts'

/** This is the match of the test in Chromium, which also checks that enough happens in it. */
const TICKS = 36_000
const ROUNDS = 5
const TIMEOUT_MS = 900_000

async function record(dimensions: 2 | 3) {
  const { tape } = await playMatch(dimensions, TICKS, ROUNDS)
  return { json: jsonOf(tape), reference: recompute(dimensions, tape) }
}

/** Both browsers get the same recording. */
const recordings: Partial<Record<2 | 3, ReturnType<typeof record>>> = {}

inOtherBrowsers((browser) => {
  it.each([2, 3] as const)(
    'each tick of ten minutes in %iD has the same bits as in Node, also after a rollback',
    async (dimensions) => {
      recordings[dimensions] ??= record(dimensions)
      const { json, reference } = await recordings[dimensions]
      const call = `recomputeTape(${dimensions}, ${JSON.stringify(json)})`
      const inBrowser = JSON.parse(await evaluateIn(browser, await pageScript(), call))
      expect(inBrowser.whole.length).toBeGreaterThanOrEqual(TICKS)
      expect(firstDifference(inBrowser.whole, reference.whole)).toBeUndefined()
      expect(firstDifference(inBrowser.rolledBack, reference.stepped)).toBeUndefined()
    },
    TIMEOUT_MS,
  )
})
