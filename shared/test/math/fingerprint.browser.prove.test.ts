/** Checks that the deterministic math functions give the same bits in Chromium as in Node. */
import { expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { mathFingerprint } from './fingerprint.ts'
import { fingerprintScript } from './fingerprint-script.ts'
import { GOLDEN_MATH_FINGERPRINT, GOLDEN_MESH_FINGERPRINT } from './golden.ts'

it('the math functions give the same bits in Chromium as in Node', async () => {
  const browser = await launchHeadlessShell()
  try {
    const page = await browser.newPage()
    await page.addScriptTag({ content: await fingerprintScript() })
    const inChromium: unknown = await page.evaluate('probe.mathFingerprint()')
    expect(inChromium).toBe(GOLDEN_MATH_FINGERPRINT)
    expect(await page.evaluate('probe.meshFingerprint()')).toBe(GOLDEN_MESH_FINGERPRINT)
    expect(mathFingerprint()).toBe(GOLDEN_MATH_FINGERPRINT)
  } finally {
    await browser.close()
  }
})
