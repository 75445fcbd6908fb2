/**
 * The parties of this shard's lobby clients. A party stays together when a member loses the connection for a moment,
 * and everyone who has joined it gets a seat in its match, also if this shard has not heard of all members yet.
 */
import { type LobbyParty, type LobbyPlace, NetError } from '@tickmesh/shared'
import { AWAY } from '../cluster/lobby/listing.ts'
import type { LobbyApi, Party, Presence } from '../cluster/lobby/lobby-api.ts'
import type { SeekingPlayer } from '../cluster/matchmaking/criteria.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { LateFriends } from './late-friends.ts'
import type { LobbyClient, LobbyClientInfo } from './lobby-client.ts'
import type { LobbyBackend } from './lobby-service.ts'

export interface LobbyPartiesOptions {
  readonly backend: LobbyBackend
  readonly timer: TickTimer
  readonly clients: ReadonlyMap<string, LobbyClient>
  readonly onFailure: (error: unknown) => void
}

/** A party member who has lost the connection to this shard, and may come back. */
interface AwayMember extends Pick<LobbyClientInfo, 'name' | 'identity'> {
  /** The seat of this member in a match that has begun in the meantime, or just before the connection broke. */
  place: LobbyPlace | undefined
}

/** Above that, a member who loses the connection leaves the party at once. */
const MAX_AWAY = 5_000
/** How long members keep their place in the party without a connection, also if their shard has died. */
const LOST_AFTER_MS = 30_000
/** How long a party may be unknown here after another shard has created it. */
const HEARD_WITHIN_MS = 2_000
/** How long a match waits for members who are just now connecting to another shard, because theirs has died. */
const WAIT_FOR_MEMBERS_MS = 3_000
const NOBODY: ReadonlyMap<string, Presence> = new Map()
const LOOK_AGAIN_MS = 200
/** When this shard has joined the cluster, it takes a moment until it knows the parties. */
const HEARD_ALL_MS = 2_000

export class LobbyParties {
  private readonly options: LobbyPartiesOptions
  private readonly away = new Map<string, AwayMember>()
  /** Since when members have had no connection to any shard, by id. */
  private missing = new Map<string, number>()
  private readonly late: LateFriends
  /** Names of members, also of those whose shard has died. */
  private readonly names = new Map<string, string>()
  /** Until then, a party that is unknown here may exist. */
  private unsureUntilMs = 0

  constructor(options: LobbyPartiesOptions) {
    this.options = options
    const { backend, onFailure } = options
    this.late = new LateFriends({
      backend,
      identities: (asked) => this.identities(asked),
      call: (party, places) => this.callAll(party, places),
      onFailure,
    })
  }

  /** Whether members may still come back, or friends may still be called. */
  get isWaiting(): boolean {
    return this.away.size + this.late.size > 0
  }

  create(lobby: LobbyApi, client: LobbyClient): LobbyParty {
    return this.shown(lobby.parties.create(client.about.id), peopleOf(lobby))
  }

  async join(lobby: LobbyApi, client: LobbyClient, code: string): Promise<LobbyParty> {
    const { backend, timer, clients } = this.options
    const { parties } = lobby
    const { id: player } = client.about
    const id = code.toUpperCase()
    const untilMs = timer.nowMs() + (backend.isAlone ? 0 : HEARD_WITHIN_MS)
    while (parties.party(id) === undefined && timer.nowMs() < untilMs) await this.wait()
    if (clients.get(player) !== client)
      throw new NetError('CONNECTION_LOST', 'the connection ended before you joined the party.', 'Join it again.')
    const party = parties.party(id)
    if (party === undefined)
      throw new NetError('JOIN_REFUSED', `there is no party "${code}".`, 'Ask a member for the code again.')
    const { maxPlayers } = backend
    const isFull = party.members.length >= maxPlayers && !party.members.includes(player)
    if (isFull || !parties.join(id, player))
      throw new NetError(
        'JOIN_REFUSED',
        `the party "${code}" is full: it has ${party.members.length} members, and a room has ${maxPlayers} seats.`,
        'Create another one, or wait until someone leaves.',
      )
    return this.shown(parties.party(id) ?? party, peopleOf(lobby))
  }

  leave(lobby: LobbyApi, client: LobbyClient): void {
    const { id } = client.about
    const party = lobby.parties.of(id)
    if (party !== undefined) lobby.parties.leave(party.id, id)
    client.sendParty(undefined)
  }

  /** Call this when a client's connection has ended. `isOver`: the client will not come back. */
  disconnected(lobby: LobbyApi, client: LobbyClient, isOver: boolean): void {
    const { id, name, identity, returns } = client.about
    const party = lobby.parties.of(id)
    if (party !== undefined && returns && !isOver && this.away.size < MAX_AWAY) {
      this.away.set(id, { name, identity, place: client.unheardCall })
      lobby.setPresent({ id, name, where: AWAY })
      return
    }
    lobby.removePresent(id)
    if (party !== undefined) lobby.parties.leave(party.id, id)
  }

  /** Sends a client that has come back the party that it is in. */
  show(lobby: LobbyApi, client: LobbyClient): void {
    const party = lobby.parties.of(client.about.id)
    if (party !== undefined) client.sendParty(this.shown(party, peopleOf(lobby)))
  }

  /**
   * Call this when a client has connected. Tells a member who was away which room the party has joined meanwhile.
   * `before` is the client's earlier connection, if this shard has not noticed its end yet.
   */
  connected(client: LobbyClient, before: LobbyClient | undefined): void {
    const { id } = client.about
    const place = this.away.get(id)?.place ?? before?.unheardCall
    this.away.delete(id)
    if (place !== undefined) client.call(place)
  }

  /** Call this when this shard has joined the cluster, and has a new lobby. Publishes again which members are away. */
  introduce(lobby: LobbyApi): void {
    const { backend, timer } = this.options
    this.unsureUntilMs = backend.isAlone ? 0 : timer.nowMs() + HEARD_ALL_MS
    for (const [id, { name }] of this.away) lobby.setPresent({ id, name, where: AWAY })
  }

  /** Sends clients what has changed in their parties, and removes members who did not come back. */
  update(lobby: LobbyApi): void {
    const { clients, timer } = this.options
    const isSure = timer.nowMs() >= this.unsureUntilMs
    const parties = new Set<Party>()
    for (const { about } of clients.values()) {
      const party = lobby.parties.of(about.id)
      if (party !== undefined) parties.add(party)
    }
    const people = parties.size + this.away.size === 0 ? NOBODY : peopleOf(lobby)
    for (const client of clients.values()) {
      const party = lobby.parties.of(client.about.id)
      if (party !== undefined || isSure) client.sendParty(party && this.shown(party, people))
    }
    for (const [id, { place }] of this.away) {
      const party = lobby.parties.of(id)
      const isBack = isHere(people.get(id))
      if (party !== undefined && !isBack) parties.add(party)
      else if (isBack || isSure) {
        this.away.delete(id)
        lobby.removePresent(id)
        // The member has come back to another shard, which does not know of the match.
        if (party !== undefined && place !== undefined) this.options.backend.summon(party.id, new Map([[id, place]]))
      }
    }
    this.removeLost(lobby, parties, people)
    this.late.look(lobby, timer.nowMs())
    this.forgetNames(parties)
  }

  private removeLost(lobby: LobbyApi, parties: ReadonlySet<Party>, people: ReadonlyMap<string, Presence>): void {
    const nowMs = this.options.timer.nowMs()
    const missing = new Map<string, number>()
    for (const { id, members } of parties)
      for (const member of members) {
        if (isHere(people.get(member))) continue
        const sinceMs = this.missing.get(member) ?? nowMs
        if (nowMs - sinceMs > LOST_AFTER_MS) lobby.parties.leave(id, member)
        else missing.set(member, sinceMs)
      }
    this.missing = missing
  }

  /**
   * Returns the identities of this shard's clients. `asked` has their ids, and ids of parties, which stand for all
   * members.
   */
  identities(asked: readonly string[]): ReadonlyMap<string, unknown> {
    const { backend, clients } = this.options
    const known = new Map<string, unknown>()
    const add = (id: string): void => {
      const person = clients.get(id)?.about ?? this.away.get(id)
      if (person !== undefined) known.set(id, person.identity)
    }
    for (const one of asked) {
      add(one)
      for (const member of backend.lobby?.parties.party(one)?.members ?? []) add(member)
    }
    return known
  }

  /** Returns all members who need a seat: also those who joined through another shard a moment ago. */
  async seatsOf(lobby: LobbyApi, { id, members: first }: Party): Promise<readonly SeekingPlayer[]> {
    const { backend, timer } = this.options
    const untilMs = timer.nowMs() + WAIT_FOR_MEMBERS_MS
    for (;;) {
      const members = lobby.parties.party(id)?.members ?? first
      const known = new Map(this.identities([...members, id]))
      const others = backend.isAlone ? [] : await backend.identitiesOf([...members, id])
      for (const [member, identity] of others) if (!known.has(member)) known.set(member, identity)
      // No shard knows a member whose shard has died, until the member has connected to another one.
      if (members.every((member) => known.has(member)) || timer.nowMs() >= untilMs)
        return [...known].map(([member, identity]) => ({ id: member, identity }))
      await this.wait()
    }
  }

  /** Call this when the party's leader has found a match. `places` has the leader's place, too. */
  found(party: string, leader: LobbyClient, place: LobbyPlace, places: ReadonlyMap<string, LobbyPlace>): void {
    this.late.began(party, place, places.keys(), this.options.timer.nowMs())
    const others = new Map(places)
    // A leader whose connection was lost in the meantime gets no answer, so it is called like the others.
    if (this.options.clients.get(leader.about.id) === leader) {
      others.delete(leader.about.id)
      leader.hears(place)
    }
    if (others.size > 0) this.callAll(party, others)
  }

  private callAll(party: string, places: ReadonlyMap<string, LobbyPlace>): void {
    this.call(party, places)
    this.options.backend.summon(party, places)
  }

  /**
   * Tells members which room their party joins. Those on other shards are ignored, and so are those who have left the
   * party in the meantime.
   */
  call(party: string | undefined, places: ReadonlyMap<string, LobbyPlace>): void {
    const { backend, clients } = this.options
    for (const [id, place] of places) {
      if (party !== undefined && backend.lobby?.parties.of(id)?.id !== party) continue
      const member = this.away.get(id)
      if (member !== undefined) member.place = place
      else clients.get(id)?.call(place)
    }
  }

  private shown({ id, leader, members }: Party, people: ReadonlyMap<string, Presence>): LobbyParty {
    return {
      code: id,
      leader,
      members: members.map((member) => {
        const person = people.get(member)
        if (person !== undefined) this.names.set(member, person.name)
        const name = this.names.get(member) ?? ''
        return isHere(person) ? { id: member, name } : { id: member, name, away: true }
      }),
    }
  }

  private forgetNames(parties: ReadonlySet<Party>): void {
    const members = new Set([...parties].flatMap((party) => party.members))
    for (const id of this.names.keys()) if (!members.has(id)) this.names.delete(id)
  }

  private wait(): Promise<void> {
    const { timer } = this.options
    return new Promise((resolve) => void timer.wakeAt(timer.nowMs() + LOOK_AGAIN_MS, resolve))
  }
}

function isHere(person: Presence | undefined): boolean {
  return person !== undefined && person.where !== AWAY
}

function peopleOf(lobby: LobbyApi): ReadonlyMap<string, Presence> {
  return new Map([...lobby.present()].map((person) => [person.id, person]))
}
