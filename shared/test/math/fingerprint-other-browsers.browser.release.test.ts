/** Checks that the deterministic math functions give the same bits in Firefox and WebKit as in Node. */
import { expect, it } from 'vitest'
import { evaluateIn, inOtherBrowsers } from '../../../scripts/rigs/launch-other-browser.ts'
import { fingerprintScript } from './fingerprint-script.ts'
import { GOLDEN_MATH_FINGERPRINT, GOLDEN_MESH_FINGERPRINT } from './golden.ts'

inOtherBrowsers((browser) => {
  it('the math functions give the same bits as in Node', async () => {
    const both = '[probe.mathFingerprint(), probe.meshFingerprint()]'
    const fingerprints = await evaluateIn(browser, await fingerprintScript(), both)
    expect(fingerprints).toEqual([GOLDEN_MATH_FINGERPRINT, GOLDEN_MESH_FINGERPRINT])
  })
})
