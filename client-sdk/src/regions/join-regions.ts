/** `join` and `spectate` with a list of regions. Only pages that pass such a list load this file. */
import type { Game, LobbyPlace, Shape } from '@tickmesh/shared'
import type { Regions } from '../api/regions-api.ts'
import type { Room } from '../api/room.ts'
import type { HandshakeOptions } from '../room/join-handshake.ts'
import type { ClientDependencies } from './injected-client-functions.ts'
import { type RegionEnvironment, realEnvironment } from './region-environment.ts'
import { spreadUrls } from './region-list.ts'
import { RegionPicker, type Target } from './region-picker.ts'

/** Joins at one server or cluster. */
type JoinAt<S extends Shape> = (
  game: Game<S>,
  where: string | LobbyPlace,
  options: HandshakeOptions<S>,
) => Promise<Room<S>>

/** The `url` of `place` is empty if it comes from an invite link, and not from a lobby. */
export async function joinInRegions<S extends Shape>(
  game: Game<S>,
  regions: Regions,
  place: LobbyPlace | undefined,
  given: HandshakeOptions<S>,
  joinAt: JoinAt<S>,
  parts: ClientDependencies,
  world: RegionEnvironment = realEnvironment(parts),
): Promise<Room<S>> {
  const { NetError, VISITORS, keeperOf, isSeatKept } = parts
  const picker = new RegionPicker(regions, world)
  const { list } = picker
  const { host } = world
  const visitor = place && VISITORS.get(place)
  const options: HandshakeOptions<S> = {
    keeper: keeperOf(host, list.urls, given),
    ...visitor,
    ...given,
    ...(place && { room: place.room, overflow: false }),
    orAtHome,
  }
  const { room, signal } = options
  // After a travel, a reloaded page asks for the region of its place.
  const asked = options.region ?? place?.region
  async function enter({ region, url }: Target, played = game, how = options): Promise<Room<S>> {
    const { name, urls } = region
    // A reloaded page finds its seat by the first URL, whichever shard it dials.
    const shards = urls.length > 1 && { urls: spreadUrls(region, () => host.random(), url) }
    const joined = await joinAt(played, urls[0], { ...how, ...shards, inRegion: name })
    picker.keepForReload('room', asked, region)
    return joined
  }
  let isAtHome = false
  /** A persistent room runs only in its home region, which the other regions name. */
  function orAtHome(joining: Promise<Room<S>>, played = game, how = options): Promise<Room<S>> {
    return joining.catch((error: unknown) => {
      const home = error instanceof NetError ? list.find(error.region) : undefined
      if (home === undefined) throw error
      isAtHome = true
      // These belong to the region that refused.
      const { ticket: _ticket, urls: _urls, saved: _saved, ...rest } = how
      return enter({ region: home }, played, rest)
    })
  }

  // A kept seat is stored under the URL that the lobby gave, but a reloaded page has only the link.
  const seatKey = `tickmesh seat ${game.id}`
  if (place?.url) {
    host.page?.write(seatKey, `${place.region} ${room} ${parts.serverUrl(place.url)}`)
    return orAtHome(joinAt(game, place, { ...options, inRegion: place.region }))
  }
  const ofCode = list.ofRoom(room)
  // All who open a link must meet, also if the link is older than the regions.
  const ofLink = place && (list.find(place.region) ?? list.all[0])
  const last = picker.beforeReload('room', asked)
  const hasSeat = (url: string) => host.page !== undefined && isSeatKept(host.page, url, game.id, room ?? 'main', given)
  // A travel may have led the player out of the region that the page names.
  const ofSeat = last && hasSeat(last.urls[0]) ? last : undefined
  const fixed = ofCode ?? ofLink ?? ofSeat ?? list.chosen(asked)
  if (fixed !== undefined) {
    const [seatRegion, seatRoom, url = ''] = host.page?.read(seatKey)?.split(' ') ?? []
    if (seatRegion !== fixed.name || seatRoom !== room || !hasSeat(url)) return orAtHome(enter({ region: fixed }))
    return orAtHome(joinAt(game, url, { ...options, urls: [url, ...fixed.urls], inRegion: fixed.name }))
  }
  // Another region's room of the same name has other players, so only a player who asks for no certain room moves on.
  const takesAnyRoom = room === undefined || options.overflow === true
  return picker.search({
    signal,
    first: last,
    attempt: (target) => orAtHome(enter(target)),
    movesOn: (error) =>
      !isAtHome && picker.isUnavailable(error, 'ROOM_NOT_FOUND', ...(takesAnyRoom ? ['ROOM_FULL' as const] : [])),
  })
}

/** The region for a new invite link: that of a code, or else the nearest one that answers. */
export async function regionOfNewLink(regions: Regions, room: string, parts: ClientDependencies): Promise<string> {
  const picker = new RegionPicker(regions, realEnvironment(parts))
  const ofCode = picker.list.ofRoom(room)
  if (ofCode !== undefined) return ofCode.name
  return picker.search({ attempt: async ({ region }) => region.name, movesOn: () => false })
}
