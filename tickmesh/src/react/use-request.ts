/** A hook that sends a request (RPC) and tracks its state. */
import type { Room } from '@tickmesh/client'
import { type AnswerOf, NetError, type RequestOptions, type Shape } from '@tickmesh/shared'
import type { RequestName, SentValues } from '@tickmesh/shared/internal'
import { useCallback, useRef, useState } from 'react'
import { failedState, type RequestState, WAITING } from '../client-state/request-state.ts'

export interface UsedRequest<S extends Shape, Name extends RequestName<S>> extends RequestState<AnswerOf<S, Name>> {
  /** Sends the request. Resolves to the response, or to undefined if the request fails. Never rejects. */
  ask(
    values?: Partial<SentValues<S['toServer'][Name]>>,
    options?: RequestOptions,
  ): Promise<AnswerOf<S, Name> | undefined>
}

const NOT_ASKED: RequestState<never> = { isWaiting: false, answer: undefined, error: undefined }

/**
 * Sends the named request (an RPC), like `room.request`. `isWaiting`, `answer` and `error` describe the latest call to
 * `ask` in this room.
 *
 *     const buy = useRequest(room, 'buy')
 *     const label = buy.error ? playerText(buy.error) : 'Buy'
 *     return <button disabled={buy.isWaiting} onClick={() => buy.ask({ item: 7 })}>{label}</button>
 */
export function useRequest<S extends Shape, Name extends RequestName<S>>(
  room: Room<S> | undefined,
  name: Name,
): UsedRequest<S, Name> {
  type State = RequestState<AnswerOf<S, Name>>
  const [shown, setShown] = useState<{ room: unknown; name: Name; state: State }>()
  const calls = useRef(0)
  const ask = useCallback<UsedRequest<S, Name>['ask']>(
    async (values, options) => {
      const call = ++calls.current
      const show = (state: State) => call === calls.current && setShown({ room, name, state })
      show(WAITING)
      try {
        if (room === undefined)
          throw new NetError('BAD_STATE', 'The client is not in a room.', 'Wait until it has joined.')
        const answer = await room.request(name, values, options)
        show({ ...NOT_ASKED, answer })
        return answer
      } catch (error) {
        show(failedState(error))
        return undefined
      }
    },
    [room, name],
  )
  const isCurrent = shown !== undefined && shown.room === room && shown.name === name
  return { ...(isCurrent ? shown.state : NOT_ASKED), ask }
}
