/** `useStatusLine`: shows the connection status in a line over the game. */
import { type Room, type StatusLine, type StatusLineOptions, statusLine } from '@tickmesh/client'
import type { Shape } from '@tickmesh/shared'
import { useEffect, useRef, useState } from 'react'
import type { JoinedRoom } from './use-room.ts'

/**
 * Shows the connection status of `useRoom`: joining, reconnecting, or waiting for a free seat or a restarting server.
 * Shows a button when the player is disconnected, and reloads the page for a new version. `options` takes translated
 * strings, and `reloadWhen`, which chooses the moment of that reload. A `reloadWhen` function sees the component's
 * latest props and state.
 *
 *     const joined = useRoom(game, '/tickmesh')
 *     useStatusLine(joined, { reloadWhen: (room) => room.attributes.phase === 'over' })
 */
export function useStatusLine<S extends Shape>(joined: JoinedRoom<S>, options: StatusLineOptions<Room<S>> = {}): void {
  const latest = useRef(options)
  useEffect(() => {
    latest.current = options
  })
  const { reloadWhen, ...texts } = options
  const key = JSON.stringify([typeof reloadWhen === 'function' ? 'function' : reloadWhen, texts])
  const [shown, setShown] = useState<{ readonly key: string; readonly line: StatusLine<Room<S>> }>()
  // One line serves all rooms, because a reload may be due when a room has just ended.
  useEffect(() => {
    const isGood = (room: Room<S>) => typeof latest.current.reloadWhen === 'function' && latest.current.reloadWhen(room)
    const first = latest.current
    const line = statusLine(typeof first.reloadWhen === 'function' ? { ...first, reloadWhen: isGood } : first)
    setShown({ key, line })
    return () => line.remove()
  }, [key])
  const line = shown?.line
  const { state, room, error, isRetrying, joinAgain } = joined
  useEffect(() => {
    if (line === undefined) return
    if (state === 'open') return line.follow(room)
    // The line still follows the room, and says that it is parked.
    if (room?.connection.parked) return
    // The line has no text for some errors. It then keeps saying that the client is joining.
    if (error !== undefined && isRetrying) return line.waiting(error.code, error.text)
    line.hide()
    if (state === 'joining') line.joining()
    else if (state === 'reconnecting') line.reconnecting()
    else if (error !== undefined) line.ended(error.reason, joinAgain)
  }, [line, state, room, error, isRetrying, joinAgain])
}
