/** `useRoomState`: reads this client's view of the room's private state. */
import type { Room } from '@tickmesh/client'
import type { Shape } from '@tickmesh/shared'
import { useRef } from 'react'
import { reuseEqualParts } from '../client-state/reuse-equal-parts.ts'
import { useExternalValue } from './use-external-value.ts'

type Select<S extends Shape, Value> = (state: Room<S>['state']) => Value

/**
 * Returns `room.state`, or what `select` makes of it. `select` may build objects and arrays: the component re-renders
 * only when their contents change, and unchanged parts keep their identity. Undefined until the room is joined.
 *
 *     const { hand, isMyTurn } = useRoomState(room, (state) => ({ hand: state.hand, isMyTurn: state.turn === room.seat }))
 */
export function useRoomState<S extends Shape, Value = Room<S>['state']>(room: Room<S>, select?: Select<S, Value>): Value
export function useRoomState<S extends Shape, Value = Room<S>['state']>(
  room: Room<S> | undefined,
  select?: Select<S, Value>,
): Value | undefined
export function useRoomState<S extends Shape>(room: Room<S> | undefined, select?: Select<S, unknown>): unknown {
  const last = useRef<{ readonly state: unknown; readonly select: unknown; readonly value: unknown }>(undefined)
  return useExternalValue(room, followState, (from) => {
    if (from === undefined || select === undefined) return from?.state
    const { state } = from
    // React reads several times in a render, and renders forever unless it gets the same object.
    if (last.current?.state !== state || last.current.select !== select)
      last.current = { state, select, value: reuseEqualParts(last.current?.value, select(state)) }
    return last.current.value
  })
}

const followState = (room: Pick<Room<Shape>, 'onState'>, changed: () => void) => room.onState(changed)
