/** Opens authorities by URL for the length of one test. */
import { expect, onTestFinished } from 'vitest'
import { openAuthority } from '../../server/src/cluster/net/tie-breakers/open-authority.ts'
import type { Authority } from '../../server/src/cluster/net/tie-breakers/store-api.ts'
import { patient } from '../../server/test/cluster/tie-breaker/conformance.ts'

/** It has characters that a URL must escape. */
export const PASSWORD = 's3cret/@:%ä'
export const IN_URL = encodeURIComponent(PASSWORD)

export async function open(url: string): Promise<Authority> {
  const authority = await openAuthority(url)
  onTestFinished(() => authority.close?.())
  return authority
}

/** Returns why a read and a write at `url` fail, and checks that this gives no password away. */
export async function refusalAt(url: string): Promise<string> {
  const authority = await open(url)
  const outcome = await authority
    .read(patient())
    .then((before) => authority.replace(before, 'text', patient()))
    .then(() => 'It was not refused.', String)
  expect(`${authority.name} ${outcome}`).not.toContain('s3cret')
  return outcome
}
