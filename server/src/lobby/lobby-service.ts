/**
 * Connects the lobby of this shard to the cluster. It creates and finds rooms on any shard, reserves seats at the
 * shards that run them, and starts matchmaking.
 */
import { type LobbyPlace, NetError, type NetErrorCode } from '@tickmesh/shared'
import {
  codeWithoutRegion,
  codeWithRegion,
  is,
  isRoomId,
  listOf,
  pastedCode,
  ROOM_CODE_LENGTH,
  readerOf,
  record,
} from '@tickmesh/shared/internal'
import { isRoomOf, type VersionOf, versionIn } from '../core/game-versions.ts'
import { isRoomCode } from '../core/invite-code.ts'
import type { Membership } from '../core/membership.ts'
import { ROOM_ID, text, UNCHECKED } from '../core/message-field-validators.ts'
import { type CreateRequest, type LocateAnswer, NOT_IN } from '../core/room-location.ts'
import type { ShardId } from '../core/shard-id.ts'
import type { ReservedSeats } from '../host/seat-reservations.ts'
import { GameVersionCache } from './game-version-cache.ts'
import { CREDENTIALS, isCredentials, type MatchCriteria, type SeekingPlayer } from './matchmaking/criteria.ts'
import { SEATS } from './matchmaking/matchmaker.ts'
import type { MatchmakingService } from './matchmaking/matchmaking-service.ts'
import type { Answer } from './matchmaking/peer-rpc.ts'
import type { LobbyApi } from './state/lobby-api.ts'

/** The parts of a shard's cluster node that the lobby uses. */
interface LobbyNode {
  readonly life: ShardId
  readonly lobby: LobbyApi
  readonly services: MatchmakingService
  readonly view: Membership | undefined
  readonly versions?: { readonly of: VersionOf }
}

export interface LobbyRuntime {
  readonly node: LobbyNode | undefined
  nowMs(): number
  /** Call this after you have called a method of `node`. It sends the messages that the call has produced. */
  wake(): void
  locate(id: string): Promise<LocateAnswer>
  create(request: CreateRequest): Promise<LocateAnswer>
  /** Whether a persistent room with this id has a saved world. */
  sleeps?(id: string, version: string | undefined): Promise<boolean> | undefined
}

/** The members of parties that other shards ask for. */
export interface LobbyMembers {
  /** `asked` has ids of clients, and ids of parties, which stand for all members. */
  seekers(asked: readonly string[]): ReadonlyMap<string, SeekingPlayer>
  /** Tells members which room their party joins. */
  call(party: string, places: ReadonlyMap<string, LobbyPlace>): void
}

/** The parts of the cluster that the lobby server uses. */
export type LobbyBackend = Omit<LobbyService, 'attach' | 'holdSeats'>

/** Reserves a seat for each identity in a room that runs here, or rejects with a NetError. `askers` get none. */
export type ReserveSeats = (
  room: string,
  identities: readonly unknown[],
  askers?: readonly unknown[],
  credentials?: readonly SeekingPlayer['credentials'][],
) => Promise<ReservedSeats>

/** Reserves seats for travellers in a room that runs here, or throws a NetError. */
export type HoldSeats = (room: string, version: string, travelIds: readonly string[]) => void

/** Name of the request for the seats of travellers. */
const HOLD = 'hold'
/** Name of the request for the identities of lobby clients on another shard. */
const WHO = 'who'
/** Name of the request that tells lobby clients on another shard which room to join. */
const SUMMON = 'summon'
const WHO_MS = 1_500
/**
 * While the cluster changes its membership, it may answer no requests for some seconds. So a request is repeated for
 * this long, in ms. Clients wait longer than that for their answer.
 */
const PATIENCE_MS = 9_000
/** The same for a client that has other regions to ask. A short hitch must not send a player to another continent. */
const HURRIED_MS = 1_000
const ASK_AGAIN_MS = 250
const MAX_IDS = 64
const OTHER_URLS = 2
/** As many as a room can have players. */
const MAX_TRAVELLERS = 1_000

const ANY_TEXT = is((value): value is string => typeof value === 'string')
const readIds = readerOf(listOf(ANY_TEXT, MAX_IDS))
const readSummons = readerOf(listOf(listOf(ANY_TEXT, 8), MAX_IDS))
const readSeatRequest = readerOf(
  record<{ readonly room: string; readonly players: readonly Omit<SeekingPlayer, 'id'>[] }>({
    room: ROOM_ID,
    players: listOf(record<Omit<SeekingPlayer, 'id'>>({ identity: UNCHECKED, credentials: CREDENTIALS }), MAX_IDS),
  }),
)

const readHold = readerOf(
  record<{ readonly room: string; readonly version: string; readonly ids: readonly string[] }>({
    room: ROOM_ID,
    version: text(200),
    ids: listOf(text(64), MAX_TRAVELLERS),
  }),
)

export class LobbyService {
  /** Adds the handlers of further requests. */
  onAttach: ((node: LobbyNode) => void) | undefined
  readonly #runtime: () => LobbyRuntime | undefined
  readonly #reserve: ReserveSeats
  readonly #encrypts: boolean
  /** The services for which `attach` has already registered the request handlers. */
  #attached: MatchmakingService | undefined

  /** `tickets` is false if the cluster has no keys. Then no seats can be reserved. */
  constructor(runtime: () => LobbyRuntime | undefined, reserve: ReserveSeats, tickets: boolean) {
    this.#runtime = runtime
    this.#reserve = reserve
    this.#encrypts = tickets
  }

  /** Answers requests from other shards. Call this each time the shard has joined the cluster. */
  attach(members: LobbyMembers, hold?: HoldSeats): void {
    const node = this.#runtime()?.node
    if (node === undefined || node.services === this.#attached) return
    const { services } = node
    this.onAttach?.(node)
    this.#attached = services
    services.calls.handle(SEATS, (body, _from, _nowMs, answer) => void this.#keepSeats(body).then(answer))
    services.calls.handle(HOLD, (body, _from, _nowMs, answer) => {
      const asked = readHold(body)
      if (asked === undefined) return answer(MALFORMED)
      void answerOf(() => hold?.(asked.room, asked.version, asked.ids) ?? null).then(answer)
    })
    services.calls.handle(WHO, (body, _from, _nowMs, answer) => {
      const known = [...members.seekers(readIds(body) ?? []).values()]
      answer({
        ok: true,
        body: known.map(({ id, identity, credentials }) => [id, identity ?? null, credentials ?? null]),
      })
    })
    services.calls.handle(SUMMON, (body, _from, _nowMs, answer) => {
      members.call(...summonsOf(body))
      answer({ ok: true, body: null })
    })
  }

  get runtime(): LobbyRuntime | undefined {
    return this.#runtime()
  }

  /** Undefined while this shard is not in the cluster. */
  get lobby(): LobbyApi | undefined {
    return this.#runtime()?.node?.lobby
  }

  /** True if there are no other shards, which could know more than this shard. */
  get isAlone(): boolean {
    return (this.#runtime()?.node?.services.others().length ?? 0) === 0
  }

  /** The newest members come first, because a rolling update replaces them last. */
  urlsBeside(url: string): readonly string[] {
    const members = this.#runtime()?.node?.view?.members ?? []
    const staying = members.filter((member) => !member.draining && member.url !== url && member.url !== '')
    staying.sort((a, b) => b.since - a.since)
    return staying.slice(0, OTHER_URLS).map((member) => member.url)
  }

  /** The versions of the game that the shards run now. */
  get versions(): GameVersionCache {
    const node = this.#runtime()?.node
    return new GameVersionCache(node?.view?.members, node?.versions?.of)
  }

  /** How many seats a room has at most. */
  get maxPlayers(): number {
    return this.#runtime()?.node?.services.maxPlayers ?? 0
  }

  /**
   * Creates a room and reserves a seat in it. `create`, `find` and `match` reject with a NetError, which is sent to the
   * client. `onMade` is called when a room was created, also if no seat in it can be reserved then.
   */
  create(room: CreateRequest, seat: SeekingPlayer, onMade: () => void, hurries = false): Promise<LobbyPlace> {
    let request = room
    return this.#patiently(async () => {
      const answer = (await this.#runtime()?.create(request)) ?? NOT_IN
      if (answer.kind === 'here' || answer.kind === 'there') {
        onMade()
        // If no seat can be reserved yet, the next attempt is for the same room.
        request = { ...room, id: answer.kind === 'here' ? answer.id : answer.place.id }
      }
      return this.#seatAt(answer, seat, room.id, versionIn(room))
    }, hurries)
  }

  /** `version` is that of the player's client, if it is known. `region` is that of this server. */
  find(room: string, seat: SeekingPlayer, version?: string, region?: string): Promise<LobbyPlace> {
    return this.#patiently(async () => {
      const { id, found, sleeps } = await this.#locate(room, version, region)
      const awake = sleeps ? await this.#runtime()?.create({ id, version }) : found
      return this.#seatAt(awake ?? NOT_IN, seat, room, version)
    })
  }

  /** The id of the room that `find` would lead to. It reserves no seat, and lets a persistent room sleep. */
  idOf(room: string, version?: string, region?: string): Promise<string> {
    return this.#patiently(async () => {
      const { id, found, sleeps } = await this.#locate(room, version, region)
      return sleeps ? id : this.#whereIs(found, this.#needRuntime().node, `the room "${room}"`).room
    })
  }

  /** Tries each id that the player may mean. */
  async #locate(typed: string, version: string | undefined, region: string | undefined) {
    for (const id of idsMeantBy(typed, region)) {
      const found = (await this.#runtime()?.locate(id)) ?? NOT_IN
      const isGone = found.kind === 'none' || found.kind === 'lost'
      const sleeps = isGone && (await this.#runtime()?.sleeps?.(id, version)) === true
      if (sleeps || found.kind !== 'none') return { id, found, sleeps }
    }
    return { id: typed, found: { kind: 'none' } as const, sleeps: false }
  }

  /** Finds or creates a room, and lets its shard reserve seats for travellers. Rejects with a NetError. */
  holdSeats(id: string, version: string, ids: readonly string[]): Promise<void> {
    return this.#patiently(async () => {
      const found = (await this.#runtime()?.create({ id, version })) ?? NOT_IN
      const { node, nowMs } = this.#needRuntime()
      const { room, owner } = this.#whereIs(found, node, `the room "${id}"`)
      await this.#asked((done) => node.services.calls.ask(owner, HOLD, { room, version, ids }, nowMs, done))
    })
  }

  /** Finds or creates a room for several players. Returns a place for each, in the same order. */
  match(
    seeker: MatchCriteria,
    onMade: () => void,
    isWanted?: () => boolean,
    hurries = false,
  ): Promise<readonly LobbyPlace[]> {
    return this.#patiently(async () => {
      const { node, nowMs } = this.#needRuntime()
      const found = await this.#asked((done) => {
        const answered = (answer: Answer): void => {
          if (!answer.ok && answer.hasMadeRoom === true) onMade()
          done(answer)
        }
        node.services.matchmaker.seek(seeker, nowMs, answered, isWanted)
      })
      const { room, url, tickets, isNew } = found as {
        readonly room: string
        readonly url: string
        readonly tickets: string[]
        readonly isNew?: boolean
      }
      if (isNew === true) onMade()
      return tickets.map((ticket) => placeOf(room, url, ticket))
    }, hurries)
  }

  /**
   * Returns the lobby clients that other shards serve. `asked` has their ids, and ids of parties, which
   * stand for all members. Ids that no shard knows are left out. It asks only `shards`, if they are given.
   */
  async seekersOf(
    asked: readonly string[],
    shards?: ReadonlySet<ShardId>,
  ): Promise<ReadonlyMap<string, SeekingPlayer>> {
    const { node, nowMs } = this.#needRuntime()
    const { services } = node
    const known = new Map<string, SeekingPlayer>()
    const answers = othersAmong(node, shards).map(async (shardId) => {
      // A shard that does not answer counts as knowing none of the clients.
      const answer = await this.#asked((done) => services.calls.ask(shardId, WHO, asked, nowMs, done, WHO_MS)).catch(
        () => [],
      )
      for (const entry of Array.isArray(answer) ? answer : []) {
        const [id, identity, credentials]: unknown[] = Array.isArray(entry) ? entry : []
        if (typeof id === 'string' && known.size < MAX_IDS)
          known.set(id, { id, identity: identity ?? undefined, ...(isCredentials(credentials) && { credentials }) })
      }
    })
    await Promise.all(answers)
    return known
  }

  /** Tells lobby clients on the other shards which room their party joins. */
  summon(party: string, places: ReadonlyMap<string, LobbyPlace>): void {
    const { node, nowMs } = this.#needRuntime()
    const { services } = node
    const body = [...places].map(([id, { room, url, ticket }]) => [id, room, url, ticket ?? '', party])
    const shards = node.lobby.shardsServing([...places.keys()])
    for (const shardId of othersAmong(node, shards)) services.calls.ask(shardId, SUMMON, body, nowMs, () => {})
    this.#runtime()?.wake()
  }

  async #seatAt(
    answer: LocateAnswer,
    seat: SeekingPlayer,
    asked: string | undefined,
    version: string | undefined,
  ): Promise<LobbyPlace> {
    const { node, nowMs } = this.#needRuntime()
    const what = asked === undefined ? 'the new room' : `the room "${asked}"`
    const { room, owner, url } = this.#whereIs(answer, node, what)
    this.versions.refuseOther(room, owner, version)
    if (!isRoomOf(node.lobby.room(room) ?? {}, version))
      throw new NetError('GAME_MISMATCH', `${what} belongs to another game.`, 'Choose another room.')
    const body = { room, players: [seat] }
    const kept = await this.#asked((done) => node.services.calls.ask(owner, SEATS, body, nowMs, done))
    const { tickets } = (kept ?? {}) as { readonly tickets?: unknown }
    return placeOf(room, url, Array.isArray(tickets) ? String(tickets[0] ?? '') : '')
  }

  async #patiently<Found>(ask: () => Promise<Found>, hurries = false): Promise<Found> {
    const untilMs = performance.now() + (hurries ? HURRIED_MS : PATIENCE_MS)
    for (;;) {
      try {
        return await ask()
      } catch (error) {
        if (!(error instanceof NetError) || error.code !== 'NOT_READY' || performance.now() > untilMs) throw error
        // Under overload, the client does the waiting.
        if ((error.retryAfterMs ?? 0) > ASK_AGAIN_MS) throw error
      }
      await new Promise((resolve) => setTimeout(resolve, ASK_AGAIN_MS).unref())
    }
  }

  #whereIs(answer: LocateAnswer, node: LobbyNode, what: string) {
    switch (answer.kind) {
      case 'there':
        return { room: answer.place.id, owner: answer.place.owner, url: answer.place.url }
      case 'here': {
        const url = node.view?.members.find((member) => member.life === node.life)?.url ?? ''
        return { room: answer.id, owner: node.life, url }
      }
      case 'none':
        throw new NetError('ROOM_NOT_FOUND', `${what} does not exist.`, 'Check its id or code, or create a room.')
      case 'lost':
        throw new NetError('ROOM_LOST', `${what} was lost when the shard that ran it died.`, 'Join another room.')
      case 'unknown':
        if (answer.code !== undefined)
          throw new NetError(answer.code, `cannot create ${what}: ${answer.why}.`, 'Reload the page.')
        throw new NetError(
          'NOT_READY',
          `the cluster cannot find ${what} at the moment: ${answer.why}.`,
          'Try again in a few seconds.',
        )
    }
  }

  #asked(ask: (done: (answer: Answer) => void) => void): Promise<unknown> {
    return new Promise((resolve, reject) => {
      ask((answer) => {
        if (answer.ok) return resolve(answer.body)
        const { code, message, retryAfterMs } = answer
        reject(Object.assign(new NetError(code, message, ''), retryAfterMs && { retryAfterMs }))
      })
      this.#runtime()?.wake()
    })
  }

  #needRuntime(): { readonly node: LobbyNode; readonly nowMs: number } {
    const runtime = this.#runtime()
    const node = runtime?.node
    if (runtime === undefined || node === undefined) throw notInCluster()
    return { node, nowMs: runtime.nowMs() }
  }

  /**
   * Reserves a seat for each player, or for none. In a cluster without keys, it reserves nothing
   * and returns empty tickets.
   */
  async #keepSeats(body: unknown): Promise<Answer> {
    const { room, players = [] } = readSeatRequest(body) ?? {}
    if (room === undefined || players.length === 0) return MALFORMED
    return answerOf(async () => {
      const identities = players.map(({ identity }) => identity ?? undefined)
      const credentials = players.map((player) => player.credentials)
      if (this.#encrypts) return this.#reserve(room, identities, identities, credentials)
      return { ...(await this.#reserve(room, [], identities, credentials)), tickets: players.map(() => '') }
    })
  }
}

function othersAmong({ services }: LobbyNode, shards: ReadonlySet<ShardId> | undefined): ShardId[] {
  return services.others().filter((shardId) => shards?.has(shardId) ?? true)
}

/** Players may type a room's code in lower case, with hyphens, or without its region. A code from before the server had a region has none. */
function idsMeantBy(typed: string, region: string | undefined): Set<string> {
  const whole = pastedCode(typed)
  const code = isRoomCode(whole) ? whole : codeWithoutRegion(region, typed, ROOM_CODE_LENGTH)
  const ids = new Set([typed, typed.toUpperCase()])
  if (code === whole) ids.add(code)
  return code === undefined ? ids : ids.add(codeWithRegion(region, code))
}

const MALFORMED = refusal('BAD_ARGUMENT', 'the request for seats is malformed. Run the same version on all shards.')

async function answerOf(reserve: () => unknown): Promise<Answer> {
  try {
    return { ok: true, body: await reserve() }
  } catch (error) {
    if (error instanceof NetError) return refusal(error.code, error.text, error.retryAfterMs)
    return refusal('INTERNAL', 'an internal error prevented the shard from reserving a seat. Try again.')
  }
}

/** Throws NOT_READY while this shard is not in the cluster. */
export function lobbyOf({ lobby }: Pick<LobbyBackend, 'lobby'>): LobbyApi {
  if (lobby === undefined) throw notInCluster()
  return lobby
}

function notInCluster(): NetError {
  const problem = 'this shard is not in the cluster at the moment.'
  return new NetError('NOT_READY', problem, 'Try again, or connect to another shard.')
}

function refusal(code: NetErrorCode, message: string, retryAfterMs?: number): Answer {
  return { ok: false, code, message, ...(retryAfterMs && { retryAfterMs }) }
}

function placeOf(room: string, url: string, ticket: string): LobbyPlace {
  return ticket === '' ? { room, url } : { room, url, ticket }
}

/**
 * Reads which members of a party join which room, as `summon` sends it. All places of one message belong to the same
 * party.
 */
function summonsOf(body: unknown): readonly [party: string, places: ReadonlyMap<string, LobbyPlace>] {
  const entries = (readSummons(body) ?? []).filter(([, room]) => isRoomId(room))
  const places = entries.map(([id = '', room = '', url = '', ticket = '']) => [id, placeOf(room, url, ticket)] as const)
  return [entries[0]?.[4] ?? '', new Map(places)]
}
