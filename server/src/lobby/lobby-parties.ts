/**
 * The parties of this shard's lobby clients. A party stays together when a member loses the connection for a moment,
 * and everyone who has joined it gets a seat in its match, also if this shard has not heard of all members yet.
 */
import { type LobbyParty, type LobbyPlace, NetError } from '@tickmesh/shared'
import { codeWithoutRegion, codeWithRegion, PARTY_CODE_LENGTH, pastedCode } from '@tickmesh/shared/internal'
import type { TickTimer } from '../tick/tick-timer.ts'
import { GameVersionCache } from './game-version-cache.ts'
import { LatePartyMembers } from './late-party-members.ts'
import type { LobbyClient, LobbyClientInfo } from './lobby-client.ts'
import type { LobbyBackend } from './lobby-service.ts'
import type { SeekingPlayer } from './matchmaking/criteria.ts'
import { isHere, partyVersion, versionsOf } from './party-game-version.ts'
import type { LobbyApi, Party, Presence } from './state/lobby-api.ts'
import { AWAY } from './state/presence-table.ts'

export interface LobbyPartiesOptions {
  readonly backend: LobbyBackend
  readonly timer: TickTimer
  readonly clients: ReadonlyMap<string, LobbyClient>
  readonly onFailure: (error: unknown) => void
  /** Begins the codes that players see. The ids of parties lack it, so that shards without a region know them. */
  readonly region?: string | undefined
}

/** A party member who has lost the connection to this shard, and may come back. */
interface AwayMember extends Pick<LobbyClientInfo, 'name' | 'identity' | 'credentials' | 'version'> {
  /** The seat of this member in a match that has begun in the meantime, or just before the connection broke. */
  place: LobbyPlace | undefined
}

/** A party as its members see it, and what that was computed from. */
interface PartyView {
  readonly party: Party
  readonly people: readonly (Presence | undefined)[]
  readonly shown: LobbyParty
  /** The versions of the members who are connected, that of the leader first. */
  readonly versions: readonly string[]
}

export interface Seekers {
  readonly players: readonly SeekingPlayer[]
  readonly version: string
}

/** Above that, a member who loses the connection leaves the party at once. */
const MAX_AWAY = 5_000
/** How long members keep their place in the party without a connection, also if their shard has died. */
const LOST_AFTER_MS = 30_000
/** How long a party may be unknown here after another shard has created it. */
const HEARD_WITHIN_MS = 2_000
/** How long a match waits for members who are just now connecting to another shard, because theirs has died. */
const WAIT_FOR_MEMBERS_MS = 3_000
/** How long a match waits for members whose clients reload, because they had another version. */
const WAIT_FOR_RELOADS_MS = 4_000
const POLL_AGAIN_MS = 100
/** When this shard has joined the cluster, it takes a moment until it knows the parties. */
const HEARD_ALL_MS = 2_000

export class LobbyParties {
  private readonly options: LobbyPartiesOptions
  private readonly away = new Map<string, AwayMember>()
  /** Since when members have had no connection to any shard, by id. */
  private missing = new Map<string, number>()
  private readonly late: LatePartyMembers
  /** The parties that had a member here at the last update, by id. They keep the names of members whose shard has died. */
  private readonly views = new Map<string, PartyView>()
  /** Until then, a party that is unknown here may exist. */
  private unsureUntilMs = 0
  /** The versions of the shards at the last update. */
  private versionsBefore = new GameVersionCache()
  private versionsKey = ''

  constructor(options: LobbyPartiesOptions) {
    this.options = options
    const { backend, onFailure } = options
    this.late = new LatePartyMembers({
      backend,
      seekers: (asked) => this.seekers(asked),
      call: (party, places) => this.callAll(party, places),
      onFailure,
    })
  }

  /** Whether members may still come back, or friends may still be called. */
  get isWaiting(): boolean {
    return this.away.size + this.late.size > 0
  }

  create(lobby: LobbyApi, client: LobbyClient): LobbyParty {
    const party = lobby.parties.create(client.about.id)
    client.about.codes?.found(guessOf(party.id))
    return this.viewOf(party, lobby).shown
  }

  async join(lobby: LobbyApi, client: LobbyClient, code: string): Promise<LobbyParty> {
    const { backend, timer, clients } = this.options
    const { parties } = lobby
    const { id: player } = client.about
    const id = codeWithoutRegion(this.options.region, code, PARTY_CODE_LENGTH) ?? pastedCode(code)
    client.about.codes?.ask(guessOf(id))
    const untilMs = timer.nowMs() + (backend.isAlone ? 0 : HEARD_WITHIN_MS)
    while (parties.party(id) === undefined && timer.nowMs() < untilMs) await this.wait()
    if (clients.get(player) !== client)
      throw new NetError('CONNECTION_LOST', 'the connection ended before you joined the party.', 'Join it again.')
    const party = parties.party(id)
    if (party === undefined)
      throw new NetError('JOIN_REFUSED', `there is no party "${code}".`, 'Ask a member for the code again.')
    client.about.codes?.found(guessOf(id))
    const present = versionsOf(party.members.map((member) => lobby.person(member)))
    if (present.some((other) => backend.versions.areOtherGames(other, client.about.version)))
      throw new NetError('JOIN_REFUSED', `the party "${code}" plays another game.`, 'Open the lobby of that game.')
    const { maxPlayers } = backend
    const isFull = party.members.length >= maxPlayers && !party.members.includes(player)
    if (isFull || !parties.join(id, player))
      throw new NetError(
        'JOIN_REFUSED',
        `the party "${code}" is full: it has ${party.members.length} members, and a room has ${maxPlayers} seats.`,
        'Create another one, or wait until someone leaves.',
      )
    return this.viewOf(parties.party(id) ?? party, lobby).shown
  }

  leave(lobby: LobbyApi, client: LobbyClient): void {
    const { id } = client.about
    const party = lobby.parties.of(id)
    if (party !== undefined) lobby.parties.leave(party.id, id)
    client.sendParty(undefined)
  }

  /** Call this when a client's connection has ended. `isOver`: the client will not come back. */
  disconnected(lobby: LobbyApi, client: LobbyClient, isOver: boolean): void {
    const { id, name, identity, credentials, version } = client.about
    const party = lobby.parties.of(id)
    if (party !== undefined && !isOver && this.away.size < MAX_AWAY) {
      this.away.set(id, { name, identity, credentials, version, place: client.unheardCall })
      lobby.setPresent({ id, name, where: AWAY, version })
      return
    }
    lobby.removePresent(id)
    if (party !== undefined) lobby.parties.leave(party.id, id)
  }

  /** Sends a client that has come back the party that it is in. Tells each client whether it should reload. */
  show(lobby: LobbyApi, client: LobbyClient): void {
    const party = lobby.parties.of(client.about.id)
    const view = party && this.viewOf(party, lobby)
    if (view !== undefined) client.sendParty(view.shown)
    client.sendOutdated(this.options.backend.versions.isBehind(client.about.version, view?.versions ?? []))
  }

  /**
   * Call this when a client has connected. Tells a member who was away which room the party has joined meanwhile.
   * `before` is the client's earlier connection, if this shard has not noticed its end yet.
   */
  connected(client: LobbyClient, before: LobbyClient | undefined): void {
    const { id } = client.about
    const place = this.away.get(id)?.place ?? before?.unheardCall
    this.away.delete(id)
    if (place !== undefined) this.callIfFits(client, place)
  }

  /** Call this when this shard has joined the cluster, and has a new lobby. Publishes again which members are away. */
  introduce(lobby: LobbyApi): void {
    const { backend, timer } = this.options
    this.unsureUntilMs = backend.isAlone ? 0 : timer.nowMs() + HEARD_ALL_MS
    for (const [id, { name, version }] of this.away) lobby.setPresent({ id, name, where: AWAY, version })
  }

  /** Sends clients what has changed in their parties, and removes members who did not come back. */
  update(lobby: LobbyApi): void {
    const { clients, timer } = this.options
    const { versions } = this.options.backend
    const isSure = timer.nowMs() >= this.unsureUntilMs
    const parties = new Set<Party>()
    const key = this.views.size === 0 ? '' : versions.key
    for (const client of clients.values()) {
      const party = lobby.parties.of(client.about.id)
      const known = party && this.views.get(party.id)
      const isCurrent =
        party !== undefined && (parties.has(party) || (key === this.versionsKey && isViewOf(known, party, lobby)))
      const view = isCurrent ? known : party && this.viewOf(party, lobby, versions)
      if (party !== undefined) parties.add(party)
      if (party !== undefined || isSure) client.sendParty(view?.shown)
      const { version } = client.about
      // Tell party members one update later that they are outdated. Their leader may have just found a match, and they
      // must get that call before they reload.
      const waits = party !== undefined && versions.isOutdated(version) && !this.versionsBefore.isOutdated(version)
      if (!waits) client.sendOutdated(versions.isBehind(version, view?.versions ?? []))
    }
    this.versionsBefore = versions
    this.versionsKey = key
    for (const [id, { place }] of this.away) {
      const party = lobby.parties.of(id)
      const isBack = isHere(lobby.person(id))
      if (party !== undefined && !isBack) parties.add(party)
      else if (isBack || isSure) {
        this.away.delete(id)
        lobby.removePresent(id)
        // The member has come back to another shard, which does not know of the match.
        if (party !== undefined && place !== undefined) this.options.backend.summon(party.id, new Map([[id, place]]))
      }
    }
    this.removeLost(lobby, parties)
    this.late.look(lobby, timer.nowMs())
    if (parties.size + this.away.size > 0) this.late.repeatCalls(lobby, timer.nowMs())
    const ids = new Set([...parties].map(({ id }) => id))
    for (const id of this.views.keys()) if (!ids.has(id)) this.views.delete(id)
  }

  private removeLost(lobby: LobbyApi, parties: ReadonlySet<Party>): void {
    const nowMs = this.options.timer.nowMs()
    const missing = new Map<string, number>()
    for (const { id, members } of parties)
      for (const member of members) {
        if (isHere(lobby.person(member))) continue
        const sinceMs = this.missing.get(member) ?? nowMs
        if (nowMs - sinceMs > LOST_AFTER_MS) lobby.parties.leave(id, member)
        else missing.set(member, sinceMs)
      }
    this.missing = missing
  }

  /** Returns this shard's clients. `asked` has their ids, and ids of parties, which stand for all members. */
  seekers(asked: readonly string[]): ReadonlyMap<string, SeekingPlayer> {
    const { backend, clients } = this.options
    const known = new Map<string, SeekingPlayer>()
    const add = (id: string): void => {
      const person = clients.get(id)?.about ?? this.away.get(id)
      if (person === undefined) return
      const { identity, credentials } = person
      known.set(id, { id, identity, ...(credentials && { credentials }) })
    }
    for (const one of asked) {
      add(one)
      for (const member of backend.lobby?.parties.party(one)?.members ?? []) add(member)
    }
    return known
  }

  /**
   * Returns the members who need a seat, and the version on which all of them can play. Waits a moment for members who were
   * asked to reload. Rejects if they do not, or if the leader has to reload.
   */
  async gather(lobby: LobbyApi, party: Party, leader: LobbyClient): Promise<Seekers> {
    const { backend, timer } = this.options
    const startMs = timer.nowMs()
    for (;;) {
      const players = await this.seatsOf(lobby, party, startMs + WAIT_FOR_MEMBERS_MS)
      const members = players.map(({ id }) => lobby.person(id))
      const isLate = timer.nowMs() >= startMs + WAIT_FOR_RELOADS_MS
      const version = partyVersion(leader.about.version, members, backend.versions, isLate)
      if (version !== undefined) return { players, version }
      await this.wait()
    }
  }

  /**
   * Returns all members who need a seat: also those who joined through another shard a moment ago. A sampling cluster asks
   * only the shards of the known members, and `LatePartyMembers` calls the others.
   */
  private async seatsOf(lobby: LobbyApi, { id, members: first }: Party, untilMs: number): Promise<SeekingPlayer[]> {
    const { backend, timer } = this.options
    for (;;) {
      const members = lobby.parties.party(id)?.members ?? first
      const known = new Map(this.seekers([...members, id]))
      const shards = lobby.shardsServing(members)
      const others = backend.isAlone ? [] : await backend.seekersOf([...members, id], shards)
      for (const [member, seeker] of others) if (!known.has(member)) known.set(member, seeker)
      // No shard knows a member whose shard has died, until the member has connected to another shard.
      if (members.every((member) => known.has(member)) || timer.nowMs() >= untilMs) return [...known.values()]
      await this.wait()
    }
  }

  /** Call this when the party's leader has found a match. `places` has the leader's place, too. */
  found(party: string, leader: LobbyClient, place: LobbyPlace, places: ReadonlyMap<string, LobbyPlace>): void {
    this.late.began(party, { place, places, version: leader.about.version }, this.options.timer.nowMs())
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
   * Tells members which room their party joins. Members on other shards are ignored, and so are those who have left the
   * party in the meantime.
   */
  call(party: string, places: ReadonlyMap<string, LobbyPlace>): void {
    const { backend, clients } = this.options
    for (const [id, place] of places) {
      if (backend.lobby?.parties.of(id)?.id !== party) continue
      const member = this.away.get(id)
      const client = clients.get(id)
      if (member !== undefined) member.place = place
      else if (client !== undefined) this.callIfFits(client, place)
    }
  }

  /** A new client cannot follow its party into an old room. An outdated client is called, and follows after its reload. */
  private callIfFits(client: LobbyClient, place: LobbyPlace): void {
    const { lobby, versions } = this.options.backend
    const { version } = client.about
    const owner = lobby?.room(place.room)?.owner
    if (owner === undefined || versions.runs(owner, version) || versions.isOutdated(version)) client.call(place)
  }

  private viewOf(party: Party, lobby: LobbyApi, versions = this.options.backend.versions): PartyView {
    const before = this.views.get(party.id)?.shown.members
    const people = party.members.map((member) => lobby.person(member))
    const present = versionsOf(people)
    const members = party.members.map((id, at) => {
      const person = people[at]
      const name = person?.name ?? before?.find((member) => member.id === id)?.name ?? ''
      if (!isHere(person)) return { id, name, away: true }
      return versions.isBehind(person.version, present) ? { id, name, outdated: true } : { id, name }
    })
    const code = codeWithRegion(this.options.region, party.id)
    const view = { party, people, shown: { code, leader: party.leader, members }, versions: present }
    this.views.set(party.id, view)
    return view
  }

  private wait(): Promise<void> {
    const { timer } = this.options
    return new Promise((resolve) => void timer.wakeAt(timer.nowMs() + POLL_AGAIN_MS, resolve))
  }
}

/** No room's id has a space, so a room cannot make a party's code free. */
function guessOf(party: string): string {
  return `party ${party}`
}

function isViewOf(view: PartyView | undefined, party: Party, lobby: LobbyApi): boolean {
  return view?.party === party && party.members.every((member, at) => lobby.person(member) === view.people[at])
}
