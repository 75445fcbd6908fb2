/**
 * Quick match: fills open rooms first, and creates new ones when needed. Only one shard of the cluster makes the
 * matches: the one that has been a member for the longest time. If several did, two groups could each get a new room,
 * although one room would do. The shard that runs a room gives out the seats, and may refuse.
 *
 * Many rooms may be opening at once. Each has a line of the searches that will fit into it, so a crowd opens only as
 * many rooms as it fills.
 */

import { isCount } from '@tickmesh/shared/internal'
import { setBounded } from '../../core/bounded-map.ts'
import { schemaOf, type VersionOf } from '../../core/game-versions.ts'
import type { CreateRequest, LocateAnswer } from '../../core/room-location.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { ListedRoom } from '../state/lobby-api.ts'
import { type MatchCriteria, parseMatchCriteria } from './criteria.ts'
import { OpenRooms, type RoomList } from './open-rooms.ts'
import type { Answer, PeerRpc } from './peer-rpc.ts'
import { overloaded, QuickMatchFlowControl } from './quick-match-flow-control.ts'
import { RoomIndex } from './room-index.ts'

export interface MatchHost {
  readonly shardId: ShardId
  readonly maxPlayers: number
  readonly calls: PeerRpc
  readonly lobby: RoomList
  /** Whether this shard makes the matches for the whole cluster, and has a valid lease. */
  isSingleton(nowMs: number): boolean
  /** The shard that makes the matches. Undefined if unknown. */
  singleton(): ShardId | undefined
  /** How many shards the cluster has. */
  shardCount(): number
  create(request: CreateRequest, nowMs: number, done: (answer: LocateAnswer) => void): void
  urlOf(shardId: ShardId): string | undefined
  readonly versionOf: VersionOf
}

const MATCH = 'match'
/**
 * The name of the request in which the matchmaker asks a room's shard for seats. The request has `{room, players: [{id,
 * identity, credentials}]}`. The reply has `{tickets, seats}`: a ticket for each player, and how many players the room takes. Rooms
 * whose rules may still set `seats` leave it out.
 */
export const SEATS = 'seats'

const MATCH_MS = 8_000
/** A search is dropped this long before its caller gives up, because a seat that comes too late stays blocked. */
const LAST_MS = 500
const MAX_TRIES = 6
const MAX_KINDS = 1_000
/** The most searches that wait for opening rooms. Further ones that need a new room are refused. */
const MAX_WAITING = 5_000
/** What is known of a room that is not in the room list yet. The epoch is never compared. */
const UNLISTED = { owner: '', url: '', epoch: { generation: 0, view: 0, k: 0 }, state: 'open', players: 0 } as const
const MALFORMED = 'the match request is malformed. Check its players, attributes, skill and skillRange.'
const TOO_MANY = 'no room fits, and your address creates too many. Try again in a minute.'
const UNAVAILABLE = notReady('quick match is not available at the moment.')
const TOO_LATE = notReady('quick match found no seat in time.')

/** A group of players that wants seats in a room, and where to send the answer. */
interface Search {
  readonly seeker: MatchCriteria
  readonly answer: (answer: Answer) => void
  readonly isAwaited: (atMs: number) => boolean
  /** The rooms that have refused these players. */
  readonly refusals: string[]
}

export class Matchmaker {
  readonly #host: MatchHost
  readonly #window: QuickMatchFlowControl
  readonly #open: OpenRooms
  /** The rooms that are being created, under provisional ids. Their `players` are those who wait for them. */
  readonly #opening: RoomIndex
  /** For each opening room, the searches that wait for it, besides the one that it is created for. */
  readonly #lines = new Map<string, Search[]>()
  /**
   * How many seats the last room had that was found for these attributes. The next new room probably has as many. Without
   * this guess, a crowd would wait for each new room's `onCreate`, only to learn that the room is too small.
   */
  readonly #usualSeats = new Map<string, number>()
  #waiting = 0
  #openings = 0

  constructor(host: MatchHost) {
    this.#host = host
    this.#window = new QuickMatchFlowControl(host)
    this.#open = new OpenRooms(host.lobby, host.versionOf)
    this.#opening = new RoomIndex(() => undefined)
    host.calls.handle(MATCH, (body, _from, nowMs, answer, isAwaited) => {
      const seeker = parseMatchCriteria(body)
      const count = seeker?.players.length ?? 0
      if (seeker === undefined) answer({ ok: false, code: 'BAD_ARGUMENT', message: MALFORMED })
      else if (count > host.maxPlayers) {
        const message = `${count} players want to stay together, but a room has ${host.maxPlayers} seats. Split the group.`
        answer({ ok: false, code: 'BAD_ARGUMENT', message })
      } else if (!host.isSingleton(nowMs)) answer(UNAVAILABLE)
      else this.#find({ seeker, answer, isAwaited, refusals: [] }, nowMs)
    })
  }

  /**
   * Sends the request to the shard that makes the matches. `done` gets `{room, url, tickets}` with one ticket for each
   * player, in the same order, or an error. `isNew` is true if the room was created for these players. A search
   * may have to wait for its turn, and is dropped if `isWanted` is false by then.
   */
  seek(seeker: MatchCriteria, nowMs: number, done: (answer: Answer) => void, isWanted = () => true): void {
    const send = (atMs: number, answer: (answer: Answer) => void): void => {
      const to = this.#host.singleton()
      if (!isWanted()) answer({ ok: false, code: 'LEFT', message: 'the player has left the lobby.' })
      else if (to === undefined) answer(UNAVAILABLE)
      else this.#host.calls.ask(to, MATCH, seeker, atMs, answer, MATCH_MS)
    }
    this.#window.add(send, nowMs, done)
  }

  /** Call this a few times a second. */
  tick(nowMs: number): void {
    this.#window.advance(nowMs)
    // In small steps, so that no search has a long backlog of changes to read.
    if (this.#host.isSingleton(nowMs)) this.#open.update(nowMs)
  }

  #find(search: Search, nowMs: number): void {
    const { seeker, answer, refusals } = search
    if (!search.isAwaited(nowMs + LAST_MS)) return answer(TOO_LATE)
    this.#open.update(nowMs)
    // The room list can be out of date, so a room may refuse. After several refusals, only a new room will do.
    const room = refusals.length < MAX_TRIES ? this.#open.best(seeker, refusals) : undefined
    if (room === undefined) return this.#awaitNewRoom(search, nowMs)
    this.#takeSeats(room, seeker, nowMs, (taken) => {
      if (taken.ok || taken.code === 'BAD_ARGUMENT') return answer(taken)
      // The room is full or gone by now, or refuses a player, or its shard did not answer. Try the next best room.
      refusals.push(room.id)
      this.#find(search, this.#host.calls.nowMs)
    })
  }

  #awaitNewRoom(search: Search, nowMs: number): void {
    const { seeker, answer, refusals } = search
    const room = this.#opening.best(seeker, [])
    if (room === undefined && seeker.mayCreate === false)
      return answer({ ok: false, code: 'TOO_FAST', message: TOO_MANY })
    if (this.#waiting >= MAX_WAITING) return answer(overloaded(0))
    this.#waiting++
    if (room === undefined) return this.#create(search, nowMs)
    // The search gets one more try, for the new room.
    if (refusals.length >= MAX_TRIES) refusals.shift()
    this.#lines.get(room.id)?.push(search)
    this.#opening.put({ ...room, players: room.players + seeker.players.length })
  }

  #create(search: Search, nowMs: number): void {
    const { seeker } = search
    const { skill, version, players } = seeker
    const attributes = skill === undefined ? seeker.attributes : { ...seeker.attributes, skill }
    const id = `opening-${++this.#openings}`
    const maxPlayers = this.#usualSeats.get(kindOf(seeker)) ?? this.#host.maxPlayers
    const line: Search[] = []
    this.#lines.set(id, line)
    this.#opening.put({ ...UNLISTED, id, players: players.length, maxPlayers, attributes, schema: version })
    this.#host.create({ attributes, version }, nowMs, (created) => {
      this.#opening.remove(id)
      this.#lines.delete(id)
      this.#waiting -= 1 + line.length
      this.#created(created, attributes, search)
      for (const waiting of line) this.#find(waiting, this.#host.calls.nowMs)
    })
  }

  #created(created: LocateAnswer, attributes: ListedRoom['attributes'], search: Search): void {
    const { seeker, answer, isAwaited } = search
    const { shardId, maxPlayers, calls } = this.#host
    if (created.kind === 'unknown' && created.code !== undefined)
      return answer({ ok: false, code: created.code, message: `${created.why}. Reload the page.` })
    if (created.kind !== 'here' && created.kind !== 'there') return answer(notReady('no shard could create a room.'))
    const { id, owner } = created.kind === 'there' ? created.place : { id: created.id, owner: shardId }
    const room = { ...UNLISTED, id, owner, maxPlayers, attributes, schema: seeker.version && schemaOf(seeker.version) }
    this.#open.created(room, this.#usualSeats.get(kindOf(seeker)), calls.nowMs)
    // The room list may have shown the room before this answer came, so other searches may have its seats.
    const isShared = this.#open.takenIn(id) > 0
    const done = (taken: Answer): void => {
      if (taken.ok) return answer(taken)
      // If there is no seat, the room stays open for a while, and the next search finds it.
      if (taken.code !== 'ROOM_FULL' || !isShared) return answer({ ...taken, hasMadeRoom: true })
      search.refusals.push(id)
      this.#find(search, calls.nowMs)
    }
    if (isAwaited(calls.nowMs + LAST_MS)) this.#takeSeats(room, seeker, calls.nowMs, done, true)
    else done(TOO_LATE)
  }

  /** Asks the room's shard for seats. Until it answers, and for a while after that, they count as taken. */
  #takeSeats(
    { id: room, owner }: ListedRoom,
    seeker: MatchCriteria,
    nowMs: number,
    done: (answer: Answer) => void,
    isNew = false,
  ): void {
    const { players } = seeker
    const url = this.#host.urlOf(owner)
    if (url === undefined) return done(UNAVAILABLE)
    const needed = this.#open.take(room, players.length, nowMs)
    const fail = (answer: Answer) => {
      const code = answer.ok ? undefined : answer.code
      this.#open.giveBack(room, players.length, code === 'ROOM_FULL' && players.length === 1)
      done(answer)
    }
    this.#host.calls.ask(owner, SEATS, { room, players }, nowMs, (answer) => {
      if (!answer.ok) return fail(answer)
      const { tickets, seats } = (answer.body ?? {}) as { readonly tickets?: unknown; readonly seats?: unknown }
      if (!Array.isArray(tickets) || tickets.length !== players.length) return fail(UNAVAILABLE)
      if (isCount(seats) && seats > 0) {
        this.#open.setCapacity(room, seats)
        setBounded(this.#usualSeats, kindOf(seeker), seats, MAX_KINDS)
        // A cluster without keys reserves nothing, so the room's shard has not counted.
        if (tickets[0] === '' && needed > seats) return fail(tooFew(room, seats))
      }
      done({ ok: true, body: { room, url, tickets: tickets.map(String), ...(isNew && { isNew }) } })
    })
  }
}

function kindOf({ version, attributes }: MatchCriteria): string {
  return JSON.stringify([version, attributes])
}

function tooFew(room: string, seats: number): Answer {
  const message = `the room "${room}" has only ${seats} seats. Split the group, or choose a larger room.`
  return { ok: false, code: 'ROOM_FULL', message }
}

function notReady(problem: string): Answer {
  return { ok: false, code: 'NOT_READY', message: `${problem} Try again in a few seconds.` }
}
