/**
 * Four minutes of play on a cluster in virtual time, with two moves and two killed shards. The hash of each tick is
 * compared between the owners, the standbys, the clients, the replays, three browsers, and a run without any interruption.
 */
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { launchChromium } from '../../../../scripts/rigs/launch-chromium.ts'
import { evaluateIn, inOtherBrowsers } from '../../../../scripts/rigs/launch-other-browser.ts'
import { expectAtLeast, expectSameBits, firstDifference } from './compare.ts'
import { jsonOf, pageScript } from './page-script.ts'
import { playMatch } from './played-match.ts'
import { recompute } from './recompute.ts'

const TICKS = 14_400
const ROUNDS = 2
/** In the second round. A leak of 16 bytes in each of Rapier's steps would be more than this. */
const MAX_GROWTH_BYTES = 128 * 1024

/** Rapier does not export its memory, so the test notes it while Rapier loads. */
const memories = vi.hoisted(() => {
  const found = []
  const { instantiate } = WebAssembly
  WebAssembly.instantiate = async (...given) => {
    const made = await instantiate(...given)
    const { exports } = made.instance ?? made
    if (Object.keys(exports).some((name) => name.startsWith('rawrigidbodyset'))) found.push(exports.memory)
    return made
  }
  return found
})

/** To play a match takes minutes, so all browsers get the recording of the first test that has played it. */
const recordings = {}

async function record(dimensions: 2 | 3) {
  const { tape } = await playMatch(dimensions, TICKS, ROUNDS)
  return { json: jsonOf(tape), reference: recompute(dimensions, tape) }
}

async function openPage() {
  const browser = await launchChromium()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  await page.addScriptTag({ type: 'module', content: await pageScript() })
  await page.waitForFunction('globalThis.recomputeTape !== undefined')
  return page
}

describe.each([2, 3] as const)('physics', (dimensions) => {
  it(`in ${dimensions}D, each tick of four minutes has the same bits on shards, on clients, in replays and in Chromium`, async () => {
    const sizes = []
    const noteSize = () => sizes.push(memories.reduce((sum, { buffer }) => sum + buffer.byteLength, 0))
    const match = await playMatch(dimensions, TICKS, ROUNDS, noteSize)
    expect(memories).toHaveLength(2)
    expect(sizes.at(-1) - sizes[0]).toBeLessThanOrEqual(MAX_GROWTH_BYTES)

    const json = jsonOf(match.tape)
    const page = await openPage()
    // Chromium computes on a timer, so that it works while Node does.
    await page.evaluate(
      ([count, tape]) => {
        globalThis.hashes = new Promise((resolve) => setTimeout(resolve)).then(() =>
          globalThis.recomputeTape(count, tape),
        )
      },
      [dimensions, json],
    )
    const { reference, counts } = expectSameBits(dimensions, match)
    recordings[dimensions] = { json, reference }
    const inChromium = JSON.parse(await page.evaluate('globalThis.hashes'))
    expect(firstDifference(inChromium.whole, reference.whole)).toBeUndefined()
    expect(firstDifference(inChromium.rolledBack, reference.stepped)).toBeUndefined()

    expect(counts).toMatchObject({ failovers: ROUNDS, moves: ROUNDS, message: 2 * ROUNDS })
    const nearlyAll = 0.95 * TICKS
    expectAtLeast(counts, {
      ownerTicks: TICKS,
      standbyTicks: nearlyAll,
      replayedTicks: nearlyAll,
      clientTicks: 0.8 * TICKS,
    })
    expectAtLeast(counts, { movingTicks: TICKS / 2, rollbacks: TICKS / 50, stepsInRollbacks: TICKS / 10 })
    expectAtLeast(counts, {
      pileWakes: TICKS / 6_000,
      weightWakes: TICKS / 1_000,
      timer: TICKS / 500,
      onTick: TICKS / 4_000,
    })
    expectAtLeast(counts, { chips: TICKS / 600, hits: TICKS / 9_000, jumps: TICKS / 1_000, sensorTouches: TICKS / 50 })
  })

  inOtherBrowsers((browser) => {
    it(`each tick of four minutes in ${dimensions}D has the same bits as in Node, also after a rollback`, async () => {
      recordings[dimensions] ??= await record(dimensions)
      const { json, reference } = recordings[dimensions]
      const call = `recomputeTape(${dimensions}, ${JSON.stringify(json)})`
      const inBrowser = JSON.parse(await evaluateIn(browser, await pageScript(), call))
      expect(inBrowser.whole.length).toBeGreaterThanOrEqual(TICKS)
      expect(firstDifference(inBrowser.whole, reference.whole)).toBeUndefined()
      expect(firstDifference(inBrowser.rolledBack, reference.stepped)).toBeUndefined()
    })
  })
})
