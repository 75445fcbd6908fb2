/** `useConfirmLeave`: `confirmLeave` for React. */
import type { Room } from '@tickmesh/client'
import type { Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import { useEffect, useRef } from 'react'
import { addStake, type LeaveTexts, leaveAfterQuestion } from '../client-state/confirm-leave.ts'

/**
 * While `isCostly` is true, asks the player before the Back button or gesture, a link, or `hall.leave` leads out of the
 * room. A reload keeps the seat, and never asks.
 *
 * Returns a function for a Leave button on a page that keeps no room in its URL. That asks if needed, and leaves the room.
 *
 *     useConfirmLeave(room, phase !== 'waiting', { question: 'Leave? You lose your role.' })
 */
export function useConfirmLeave<S extends Shape>(
  room: Room<S> | undefined,
  isCostly: boolean,
  texts: LeaveTexts = {},
): () => void {
  checkOptions('useConfirmLeave', texts)
  const latest = useRef({ isCostly, texts })
  useEffect(() => {
    latest.current = { isCostly, texts }
  })
  useEffect(
    () => addStake({ room, isCostly: () => latest.current.isCostly, texts: () => latest.current.texts }),
    [room],
  )
  return () => leaveAfterQuestion(room)
}
