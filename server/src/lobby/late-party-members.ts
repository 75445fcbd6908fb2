/**
 * Calls friends into a match that their party has begun a moment before they joined it. The shard whose client has found
 * the match does this, for all shards.
 */
import { type LobbyPlace, NetError, type NetErrorCode } from '@tickmesh/shared'
import { versionsCompatible } from '@tickmesh/shared/internal'
import type { LobbyBackend } from './lobby-service.ts'
import type { SeekingPlayer } from './matchmaking/criteria.ts'
import type { LobbyApi } from './state/lobby-api.ts'

export interface LatePartyMembersOptions {
  readonly backend: LobbyBackend
  /** Returns lobby clients of this shard, by id. */
  readonly seekers: (asked: readonly string[]) => ReadonlyMap<string, SeekingPlayer>
  /** Tells party members on all shards which room they join. */
  readonly call: (party: string, places: ReadonlyMap<string, LobbyPlace>) => void
  readonly onFailure: (error: unknown) => void
}

interface Match {
  readonly place: LobbyPlace
  readonly untilMs: number
  /** The members who have a seat, or are about to get one. */
  readonly called: Set<string>
  /** The seats that matchmaking gave to the members. */
  readonly places: ReadonlyMap<string, LobbyPlace>
  /** The version of the leader's client. */
  readonly version: string
  /** Until then, members who cannot follow may have missed their call. */
  readonly repeatUntilMs: number
  readonly cutOff: Set<string>
}

/** A friend who joins the party later than this after the match was found waits for its next match. */
const LATE_MS = 60_000
/** At most this many players are called to one match. Otherwise people who join and leave could reserve endless seats. */
const MAX_CALLED = 64
const REPEAT_MS = 5_000
const ENDED: ReadonlySet<NetErrorCode> = new Set(['ROOM_NOT_FOUND', 'ROOM_LOST'])

export class LatePartyMembers {
  private readonly options: LatePartyMembersOptions
  /** The newest match of each party. */
  private readonly matches = new Map<string, Match>()

  constructor(options: LatePartyMembersOptions) {
    this.options = options
  }

  /** How many matches can still be joined. */
  get size(): number {
    return this.matches.size
  }

  /** Call this when a party has found a match, in which its members have seats. */
  began(party: string, found: Pick<Match, 'place' | 'places' | 'version'>, nowMs: number): void {
    const times = { untilMs: nowMs + LATE_MS, repeatUntilMs: nowMs + REPEAT_MS }
    this.matches.set(party, { ...found, ...times, called: new Set(found.places.keys()), cutOff: new Set() })
  }

  look(lobby: LobbyApi, nowMs: number): void {
    for (const [id, match] of this.matches) {
      const party = lobby.parties.party(id)
      if (party === undefined || nowMs >= match.untilMs) this.matches.delete(id)
      else
        for (const member of party.members) {
          if (match.called.has(member) || match.called.size >= MAX_CALLED) continue
          match.called.add(member)
          this.bring(member, id, match, lobby).catch(this.options.onFailure)
        }
    }
  }

  /**
   * Calls members again who were between two shards when their match began, or had another version than their leader. A
   * client ignores a call whose ticket it has had already.
   */
  repeatCalls(lobby: Pick<LobbyApi, 'person'>, nowMs: number): void {
    for (const [party, { places, version, repeatUntilMs, cutOff }] of this.matches)
      for (const [member, place] of places) {
        if (place.ticket === undefined) continue
        const person = lobby.person(member)
        const canFollow = person !== undefined && versionsCompatible(person.version ?? '', version)
        if (!canFollow && nowMs < repeatUntilMs) cutOff.add(member)
        else if (canFollow && cutOff.delete(member)) this.options.call(party, new Map([[member, place]]))
      }
  }

  private async bring(member: string, party: string, match: Match, lobby: LobbyApi): Promise<void> {
    const { backend, seekers, call } = this.options
    const { room, url } = match.place
    try {
      let seeker = seekers([member]).get(member)
      if (seeker === undefined && !backend.isAlone)
        seeker = (await backend.seekersOf([member], lobby.shardsServing([member]))).get(member)
      // The member is just connecting to another shard. Look again.
      if (seeker === undefined) return void match.called.delete(member)
      const version = lobby.person(member)?.version
      const place = await backend.find(room, seeker, version)
      call(party, new Map([[member, place]]))
    } catch (error) {
      if (!(error instanceof NetError)) throw error
      if (ENDED.has(error.code)) this.matches.delete(party)
      // The client tries to join, and hears from the room why it cannot.
      else call(party, new Map([[member, { room, url }]]))
    }
  }
}
