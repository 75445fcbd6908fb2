/** Checks whether the store of `--authority` answers. It only reads, so a running cluster is not disturbed. */
import { AUTHORITY_TIMEOUT_MS } from '../cluster/membership/tie-breaker-api.ts'
import { openAuthority } from '../cluster/net/tie-breakers/open-authority.ts'
import type { Authority } from '../cluster/net/tie-breakers/store-api.ts'
import { type Finding, ok, problemOf } from './finding.ts'

const NO_VOTE = 'Without the store, a new cluster does not form, and two shards do not survive the loss of one.'

export async function checkTieBreaker(given: string | Authority): Promise<Finding> {
  let authority: Authority | undefined
  try {
    authority = typeof given === 'string' ? await openAuthority(given) : given
    await readInTime(authority)
    return ok('AUTHORITY', `The authority ${authority.name} can be read.`)
  } catch (error) {
    return problemOf('AUTHORITY', error, authority === undefined ? 'The shard does not start.' : NO_VOTE)
  } finally {
    if (typeof given === 'string') await authority?.close?.()
  }
}

/** The timer of `AbortSignal.timeout` would not keep the doctor's process alive while it waits. */
async function readInTime(authority: Authority): Promise<void> {
  const patience = new AbortController()
  const late = new DOMException('The authority did not answer in time.', 'TimeoutError')
  const timer = setTimeout(() => patience.abort(late), AUTHORITY_TIMEOUT_MS)
  await authority.read(patience.signal).finally(() => clearTimeout(timer))
}
