/** `useRoomAddress`: `roomAddress` for React. */
import { checkOptions } from '@tickmesh/shared/internal'
import { useMemo, useSyncExternalStore } from 'react'
import { type RoomAddressOptions, roomAddress, type RoomAddress as WholeAddress } from '../client-state/room-in-url.ts'

export type { RoomAddressOptions }

/** The result of `useRoomAddress`. Pass `place` to `useRoom`. */
export type RoomAddress = Omit<WholeAddress, 'follow'>

/**
 * Keeps the room id in the URL. Players who open the same URL join the same room, so `location.href` is an invite link.
 * `<a href="#kitten">` enters a room just as `enter('kitten')` does.
 *
 *     function Page() {
 *       const { place, enter } = useRoomAddress()
 *       return place ? <Match key={place.room} place={place} /> : <Hall onPlace={enter} />
 *     }
 *
 * `Match` then calls `useRoom(game, place)`, and `RegionLobbyClient` calls, for example, `onPlace(await lobby.quickMatch())`.
 */
export function useRoomAddress(options: RoomAddressOptions = {}): RoomAddress {
  checkOptions('useRoomAddress', options)
  const { parameter } = options
  // A list of regions may be a new object in each render.
  const url = JSON.stringify(options.url)
  const address = useMemo(
    () =>
      roomAddress({
        ...(url === undefined ? {} : { url: JSON.parse(url) }),
        ...(parameter === undefined ? {} : { parameter }),
      }),
    [url, parameter],
  )
  const place = useSyncExternalStore(
    address.follow,
    () => address.place,
    () => undefined,
  )
  return useMemo(() => ({ place, enter: address.enter, leave: address.leave }), [place, address])
}
