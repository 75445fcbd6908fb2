/** Lets the pure code of a cluster node use an `Authority`, whose functions are asynchronous and may throw. */
import { messageOf } from '@tickmesh/shared/internal'
import {
  AUTHORITY_TIMEOUT_MS,
  type AuthorityAnswer,
  type AuthorityLink,
  type AuthorityRequest,
} from '../membership/tie-breaker-api.ts'
import type { Authority } from './tie-breakers/store-api.ts'

/** `call` runs a task in the node that has asked, if that still runs. */
export function linkTo(authority: Authority, call: (task: (nowMs: number) => void) => void): AuthorityLink {
  return {
    name: authority.name,
    isLossless: authority.isLossless === true,
    ask(request, done) {
      void answerOf(authority, request).then((answer) => call((nowMs) => done(answer, nowMs)))
    },
  }
}

async function answerOf(authority: Authority, request: AuthorityRequest): Promise<AuthorityAnswer> {
  const signal = AbortSignal.timeout(AUTHORITY_TIMEOUT_MS)
  try {
    if (request.kind === 'replace')
      return {
        kind: (await authority.replace(request.before, request.value, signal)) === true ? 'replaced' : 'conflict',
      }
    const { value, revision } = await authority.read(signal)
    return { kind: 'stored', stored: { value, revision } }
  } catch (error) {
    return { kind: 'failed', problem: messageOf(error) }
  }
}
