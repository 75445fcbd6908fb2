/** Carries out what lobby clients ask for: new rooms, seats, matches, and changes of their party. */
import { type LobbyAttributes, type LobbyPlace, NetError } from '@tickmesh/shared'
import { codeWithRegion, withoutInvisible } from '@tickmesh/shared/internal'
import { drawRoomCode } from '../core/invite-code.ts'
import { UNLISTED } from '../room/api/creation-options.ts'
import type { LobbyAnswer, LobbyClient, LobbyRequest } from './lobby-client.ts'
import type { LobbyParties } from './lobby-parties.ts'
import { type LobbyBackend, lobbyOf } from './lobby-service.ts'
import type { SeekingPlayer } from './matchmaking/criteria.ts'
import { refuseOutdatedParty } from './party-game-version.ts'
import { isPrivate } from './state/room-filters.ts'

type Asked<Type extends LobbyRequest['t']> = Extract<LobbyRequest, { readonly t: Type }>

const DEFAULT_SKILL_RANGE = 300

export class LobbyRequests {
  private readonly backend: LobbyBackend
  private readonly parties: LobbyParties
  private readonly entropy: () => number
  private readonly region: string | undefined

  /** `entropy` returns 32 unpredictable random bits. */
  constructor(backend: LobbyBackend, parties: LobbyParties, entropy: () => number, region?: string) {
    this.backend = backend
    this.parties = parties
    this.entropy = entropy
    this.region = region
  }

  /** Rejects with a NetError, which is sent to the client. */
  async carryOut(client: LobbyClient, request: Asked<'create' | 'find' | 'match' | 'party'>): Promise<LobbyAnswer> {
    if (request.t === 'party') return { party: await this.changeParty(client, request) }
    if (request.t === 'find' && request.looks === true) {
      const look = async () => ({
        room: await this.backend.idOf(request.room, client.about.version, this.region),
        url: '',
      })
      return { place: await this.guessed(client, request.room, look) }
    }
    client.takeSeat()
    if (request.t === 'find') {
      const { room } = request
      const find = () => this.backend.find(room, seatOf(client), client.about.version, this.region)
      return { place: await this.guessed(client, room, find) }
    }
    const asked = { ...request, attributes: safeAttributes(request.attributes ?? {}) }
    if (asked.t === 'match') return { place: await this.match(client, asked) }
    return { place: await this.guessed(client, asked.room, () => this.create(client, asked)) }
  }

  /** Counts a request for a named room as a guess, unless the room turns out to exist, or the list shows it anyway. */
  private async guessed(
    { about: { codes } }: LobbyClient,
    room: string | undefined,
    reserve: () => Promise<LobbyPlace>,
  ): Promise<LobbyPlace> {
    const listed = room === undefined ? undefined : this.backend.lobby?.room(room)
    if (room !== undefined && (listed === undefined || isPrivate(listed))) codes?.ask(room)
    try {
      const place = await reserve()
      // The client may have typed the code in another form. Its friends at the same address will use this one.
      for (const code of [room ?? place.room, place.room]) codes?.found(code)
      return place
    } catch (error) {
      if (room !== undefined && error instanceof NetError && error.code === 'ROOM_FULL') codes?.found(room)
      throw error
    }
  }

  /** A code that is in use would lead its new owner into a stranger's private room. */
  private unusedCode(): string {
    for (;;) {
      const code = codeWithRegion(this.region, drawRoomCode(this.entropy))
      if (this.backend.lobby?.room(code) === undefined) return code
    }
  }

  private async changeParty(client: LobbyClient, { act, code = '' }: Asked<'party'>): Promise<LobbyAnswer['party']> {
    const lobby = lobbyOf(this.backend)
    if (act === 'create') return this.parties.create(lobby, client)
    if (act === 'join') return this.parties.join(lobby, client, code)
    this.parties.leave(lobby, client)
    return undefined
  }

  private create(
    client: LobbyClient,
    { room, attributes = {}, code, options, hurries }: Asked<'create'>,
  ): Promise<LobbyPlace> {
    const { version } = client.about
    const hasCode = code === true
    const id = room ?? (hasCode ? this.unusedCode() : undefined)
    const created = { ...attributes, ...(hasCode && { private: true }), ...(options && { [UNLISTED]: options }) }
    const asked = { attributes: created, version }
    client.about.opens()
    return counted(client, (onMade) =>
      this.backend.create(id === undefined ? asked : { id, ...asked }, seatOf(client), onMade, hurries),
    )
  }

  /** If the client's address has created too many rooms, or no room fits, the search leads only to rooms that exist. */
  private async match(client: LobbyClient, request: Asked<'match'>): Promise<LobbyPlace> {
    try {
      client.about.opens()
    } catch (refusal) {
      if (!(refusal instanceof NetError)) throw refusal
      return this.seek(client, request, false, () => {}).catch((error: unknown) => {
        // This shard knows the limit. The shard that makes the matches does not.
        throw error instanceof NetError && error.code === 'TOO_FAST' ? refusal : error
      })
    }
    return counted(client, (onMade) => this.seek(client, request, true, onMade))
  }

  /** Finds a room for the client. If the client leads a party, the whole party gets seats in that room. */
  private async seek(
    client: LobbyClient,
    { attributes = {}, skill, range: skillRange = DEFAULT_SKILL_RANGE, hurries }: Asked<'match'>,
    mayCreate: boolean,
    onMade: () => void,
  ): Promise<LobbyPlace> {
    const lobby = lobbyOf(this.backend)
    const { id } = client.about
    const party = lobby.parties.of(id)
    if (party !== undefined && party.leader !== id)
      throw new NetError(
        'BAD_STATE',
        'only the leader of your party can start matchmaking.',
        'Wait for the leader, or leave the party.',
      )
    const { credentials } = client.about
    const alone = {
      players: [{ ...seatOf(client), ...(credentials && { credentials }) }],
      version: client.about.version,
    }
    const { players, version } = party === undefined ? alone : await this.parties.gather(lobby, party, client)
    const seeker = { players, attributes, skill, skillRange, version, ...(mayCreate ? {} : { mayCreate }) }
    // A party gets its match even if the leader has lost the connection.
    const places = await this.backend.match(seeker, onMade, () => party !== undefined || !client.isGone, hurries)
    refuseOutdatedParty(version, players.length, this.backend.versions)
    const found = new Map(places.map((place, at) => [players[at]?.id ?? '', place]))
    const place = found.get(id)
    if (place === undefined)
      throw new NetError('NOT_READY', 'matchmaking found no seat for you.', 'Start matchmaking again in a few seconds.')
    if (party !== undefined) this.parties.found(party.id, client, place, found)
    return place
  }
}

/** Other players see these in the list of rooms. Spaces stay, because filters and searches compare the exact text. */
function safeAttributes(attributes: LobbyAttributes): LobbyAttributes {
  const entries = Object.entries(attributes).filter(([name]) => name === withoutInvisible(name))
  return Object.fromEntries(
    entries.map(([name, value]) => [name, typeof value === 'string' ? withoutInvisible(value) : value]),
  )
}

function seatOf({ about: { id, identity } }: LobbyClient): SeekingPlayer {
  return { id, identity }
}

/** Call this after `opens`. It takes back what that has counted, unless `find` creates a room. */
async function counted({ about }: LobbyClient, find: (onMade: () => void) => Promise<LobbyPlace>): Promise<LobbyPlace> {
  let isMade = false
  try {
    return await find(() => {
      isMade = true
    })
  } finally {
    if (!isMade) about.opensNone()
  }
}
