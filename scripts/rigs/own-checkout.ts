/** For tests whose commands write into the checkout. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll } from 'vitest'
import { copyCheckout } from './checkout.ts'

/** Returns the folder of a copy of this checkout, which exists while the tests of the file run. */
export function ownCheckout(): string {
  const copy = mkdtempSync(join(tmpdir(), 'tickmesh-checkout-'))
  beforeAll(() => copyCheckout(fileURLToPath(new URL('../..', import.meta.url)), copy))
  afterAll(() => rmSync(copy, { recursive: true, force: true }))
  return copy
}
