/** A request as plain values, for code that cannot `await`: bots and React components. */
import { NetError } from '@tickmesh/shared'
import { messageOf } from '@tickmesh/shared/internal'

/** A request's state. Once it is no longer waiting, it has an `answer` or an `error`. */
export interface RequestState<Answer> {
  readonly isWaiting: boolean
  readonly answer: Answer | undefined
  /** Why the request has failed. If the game's rules have refused it, `error.text` is their text. */
  readonly error: NetError | undefined
}

export const WAITING: RequestState<never> = { isWaiting: true, answer: undefined, error: undefined }

export function failedState(cause: unknown): RequestState<never> {
  const error = cause instanceof NetError ? cause : new NetError('BAD_ARGUMENT', messageOf(cause))
  return { isWaiting: false, answer: undefined, error }
}
