/** With `tickmesh/deterministic-math`, three.js, Phaser, gl-matrix and sat compute the same bits wherever a tick runs. */
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { launchChromium } from '../../../../scripts/rigs/launch-chromium.ts'
import { evaluateIn, inOtherBrowsers } from '../../../../scripts/rigs/launch-other-browser.ts'
import { OPAQUE_MATH } from '../../../src/vite/deterministic-math-hoister.ts'
import { expectAtLeast, expectSameBits, firstDifference } from './compare.ts'
import { libraryHashes, WITH_LIBRARIES } from './libraries.ts'
import { jsonOf, pageScript } from './page-script.ts'
import { playMatch } from './played-match.ts'
import { recompute } from './recompute.ts'

const TICKS = 900
const played = {}

beforeAll(async () => {
  const match = await playMatch(2, TICKS, 1, undefined, WITH_LIBRARIES)
  const values = { lift: new Set(), zone: new Set(), top: new Set() }
  const note = ({ byName }) => {
    for (const [name, seen] of Object.entries(values)) for (const { bits } of byName[name]) seen.add(bits)
  }
  const reference = recompute(2, match.tape, note, WITH_LIBRARIES)
  const call = `recomputeWithLibraries(${JSON.stringify(jsonOf(match.tape))})`
  Object.assign(played, { match, values, reference, call, script: await pageScript('libraries-page.ts', OPAQUE_MATH) })
})

function expectAsInNode({ libraries, whole, rolledBack }): void {
  expect(libraries).toEqual(libraryHashes())
  expect(firstDifference(whole, played.reference.whole)).toBeUndefined()
  expect(firstDifference(rolledBack, played.reference.stepped)).toBeUndefined()
}

it('libraries in a step, a motion and onContact give the same bits on shards, standbys and clients, and in replays', () => {
  const { counts } = expectSameBits(2, played.match)
  const half = TICKS / 2
  expectAtLeast(counts, { failovers: 1, moves: 1, standbyTicks: half, replayedTicks: half, clientTicks: half })
  for (const seen of Object.values(played.values)) expect(seen.size).toBeGreaterThan(30)
})

it('libraries give the same bits in Chromium as in Node', async () => {
  const browser = await launchChromium()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  await page.addScriptTag({ type: 'module', content: played.script })
  await page.waitForFunction('globalThis.recomputeWithLibraries !== undefined')
  expectAsInNode(await page.evaluate(played.call))
})

inOtherBrowsers((browser) => {
  it('libraries give the same bits as in Node', async () => {
    expectAsInNode(await evaluateIn(browser, played.script, played.call))
  })
})
