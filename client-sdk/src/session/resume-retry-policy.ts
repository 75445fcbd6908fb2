/** Says whether a client that lost its link should dial again with its resume token. `retryOf` is about joining anew. */
import { type NetErrorCode, type Retry, retryOf } from '@tickmesh/shared'

export function retryResumeOf(code: NetErrorCode): Retry {
  const isGone = code === 'RESUME_REFUSED' || code === 'ROOM_LOST' || code === 'TOO_FAST'
  return isGone ? 'never' : retryOf(code)
}
