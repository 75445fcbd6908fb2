/** The client's lobby API. */
import type {
  Board,
  CloseReason,
  LobbyAttributes,
  LobbyFilter,
  LobbyLine,
  LobbyParty,
  LobbyPerson,
  LobbyPlace,
  LobbyRoom,
  NetError,
  QueueProgress,
} from '@tickmesh/shared'
import type { Unsubscribe } from '../api/room.ts'

export interface LobbyOptions {
  /** Your name, as others see it; at most 32 characters. */
  readonly name?: string
  /** A token for the server's `logins` or `authenticate`. A function is called again for each connection. */
  readonly auth?: string | (() => string | Promise<string>)
  /** The secret of a guest, as for `join`. */
  readonly guest?: string
  /**
   * The region whose lobby to connect to, if you pass a list of regions. The client does not fall back to another
   * region if this one is down or full. By default, it picks the nearest region that is not full.
   */
  readonly region?: string | undefined
  /** Which rooms to show at first; any by default. Change it with `setFilter`. */
  readonly filter?: LobbyFilter
  /**
   * The lists to subscribe to; all by default. Name only those that you show, because each list costs bandwidth. Other
   * lists stay empty. `rooms` includes `counts`. For matchmaking, parties and chat, `[]` is enough.
   */
  readonly lists?: readonly ('rooms' | 'counts' | 'present')[]
  /** Cancels the first connection. */
  readonly signal?: AbortSignal
  /**
   * Time limit for the first connection, in ms; 15,000 by default. Until then, `lobby` keeps trying while servers
   * answer that they are stopping or full. If none can be reached, it rejects with CONNECT_FAILED at once.
   */
  readonly timeoutMs?: number
  /** Called when the first connection has failed and another attempt follows. Show the player `playerText(error)`. */
  readonly onRetry?: (error: NetError) => void
}

export interface CreateOptions {
  /** Id of the new room: 1 to 64 letters, digits, "_" and "-". Random by default. */
  readonly room?: string
  /**
   * At most 16 strings, numbers or booleans, such as mode and map. The game's `onCreate` gets them; filters and
   * quick matches search by them.
   */
  readonly attributes?: LobbyAttributes
  /**
   * Gives the room a short id that players can read out to friends. The room is private then: no list shows it, and
   * quick matches never lead to it.
   */
  readonly code?: boolean
  /**
   * Plain data of up to 8 kB for `room.options`, such as a list of words. Only the game's rules get it: no list shows it,
   * and no player is sent it.
   *
   * It may have 2,000 values, 63 levels deep.
   */
  readonly options?: Readonly<Record<string, unknown>>
}

export interface MatchOptions {
  /** Attributes that the room must have, such as mode and map. If a new room is made, it gets them. */
  readonly attributes?: LobbyAttributes
  /**
   * Prefers rooms whose attribute `skill` is near this number. Rooms further away than `skillRange` (300 by default)
   * are excluded. The server trusts this number. For ratings that players cannot choose, use `queue`.
   */
  readonly skill?: number
  readonly skillRange?: number
}

export interface QueueOptions {
  /** Leaves the queue. `queue` then rejects with LEFT. */
  readonly signal?: AbortSignal
  /** Called about once a second. */
  readonly onProgress?: (progress: QueueProgress) => void
}

/**
 * The lobby of a server, or of a whole cluster over one connection to any of its shards. If the connection breaks, the
 * lobby connects again, and tries its URLs in turn. Meanwhile `rooms` keeps its last state.
 */
export interface Lobby {
  /** Your id in the list `present`. It stays the same when the lobby reconnects, and when the page is reloaded. */
  readonly you: string
  /**
   * The region whose rooms, players and chat you see, if you passed a list of regions. It changes when you call
   * `joinParty` with a code from another region. The listeners then get that region's lists, and `you` has a new id.
   */
  readonly region?: string | undefined
  /** False while the lobby reconnects. */
  readonly connected: boolean
  /**
   * True if the client should load a new version of the game: see `autoReload`. Until it does, it can still join the
   * rooms of its own version.
   */
  readonly outdated: boolean
  /**
   * Rooms of this client's version that match the filter, in the order of its `sort`: those with the most players first
   * by default. At most 100, unless the filter has another `limit`. A new array after each change.
   *
   * With 1,000 rooms or more, changes can arrive up to 10 s late. A smaller `limit` shortens that.
   */
  readonly rooms: readonly LobbyRoom[]
  /** Totals of the whole cluster, whatever the filter. */
  readonly counts: { readonly rooms: number; readonly players: number }
  /**
   * The players who are connected to the lobby. Most clients close that connection when they join a room.
   *
   * At most 200, updated once a second. To show who plays where, let the rules list their players: `room.list({ attributes: { people } })`.
   */
  readonly present: readonly LobbyPerson[]
  /**
   * Your party. You stay in it while the lobby reconnects, and when the page is reloaded. Members who lose the connection
   * are marked as `away`, and leave the party if they do not come back within 30 s.
   *
   * If two players join at the same moment on different shards, a party may have one member too many.
   */
  readonly party: LobbyParty | undefined
  setFilter(filter: LobbyFilter): void
  /**
   * Creates a room and reserves a seat in it. Rejects with a NetError, such as NOT_READY while the cluster cannot place
   * rooms. `join(game, place)` takes the seat, which is kept for 30 s. After that, `join` enters the same room only if
   * a seat is free.
   *
   * A private room waits five minutes for players who have lost the connection. When a server runs `maxRooms` rooms,
   * each new room replaces the oldest room that is only waiting for players.
   */
  create(options?: CreateOptions): Promise<LobbyPlace>
  /**
   * Reserves a seat in the room with this id or code. Pass what the player has typed or pasted: a code in any letter case,
   * a link, or a sentence with one of them. Rejects with ROOM_NOT_FOUND, ROOM_FULL, ROOM_LOST and others.
   */
  find(room: string): Promise<LobbyPlace>
  /** @internal Only learns the room's exact id and its region, and reserves no seat. */
  lookUp(room: string): Promise<LobbyPlace>
  /**
   * Reserves a seat in a room that matches the options, or in a new one if there is none. In a party only its leader
   * may call this; the members get their seats by `onCalled`. After a reload, the first call with the same `attributes`
   * returns the room in which `resumeAfterReload` has kept the player's seat.
   *
   * A room fits if it has all the attributes that you ask for. The lobby chooses the fullest room that fits. If you give
   * a `skill`, a similar skill matters more than fullness, and rooms that differ by more than `skillRange` (300) are left
   * out. A new room gets the seeker's attributes and skill. Two players who search at the same moment end up in one
   * room, also in a cluster.
   *
   * It passes over rooms for which `authenticate` refuses a player. On an overloaded server, it retries for 15 s, and
   * then rejects with NOT_READY. A shard is overloaded if 10,000 searches wait, or a new one would wait over 5 s. In a
   * whole cluster, 5,000 can wait for new rooms.
   *
   * A party gets seats for all or for none. If even a new room is too small for it, this rejects with ROOM_FULL.
   */
  quickMatch(options?: MatchOptions): Promise<LobbyPlace>
  /**
   * Waits for a ranked match in one of the server's `lobby.queues`, without a time limit, and also while the lobby
   * reconnects. Pass the reservation to `join` immediately. Rejects with REPLACED if the same account enters a queue
   * again.
   *
   * It also rejects with:
   *
   * - UNAUTHENTICATED if the player has no account.
   * - SCHEMA_MISMATCH if no shard creates rooms for this client's version any more.
   * - NOT_READY if the database is unreachable, or 3,000 players are already queued on this shard.
   * - TOO_FAST if the client asks too often, or its address makes too many rooms.
   * - BAD_ARGUMENT or BAD_STATE if the server has no such queue for this game, or no queue at all.
   *
   * A new player has the skill 25. At first, the skills in a match may be 3 apart. Each second that one of them has
   * waited adds 0.5. An account has one entry across all queues. If it queues again while its match still waits for
   * players, it gets that match again. If the oldest shard dies while it sends a match's players to their room, that
   * match can end as if some did not come. Kept waiting times are lost with that shard.
   */
  queue(name: string, options?: QueueOptions): Promise<LobbyPlace>
  /** Reads the best entries of a leaderboard, and your own. `limit` is 1 to 100, and 10 by default. */
  board(name: string, options?: { readonly limit?: number }): Promise<Board>
  createParty(): Promise<LobbyParty>
  joinParty(code: string): Promise<LobbyParty>
  leaveParty(): void
  /**
   * Sends a chat line of at most 300 characters. It is queued until the lobby has confirmed it, also through a
   * reconnect, and shown once. Throws TOO_FAST if 100 are queued.
   */
  say(channel: string, text: string): void
  /**
   * The newest 200 lines of a channel. The first call subscribes to the channel, so it returns an empty list; `onChat`
   * tells when lines arrive. At most 16 channels.
   *
   * Lines are in causal order, so a reply never appears before the line that it answers.
   */
  lines(channel: string): readonly LobbyLine[]
  onRooms(listener: (rooms: readonly LobbyRoom[]) => void): Unsubscribe
  onChat(listener: (channel: string, lines: readonly LobbyLine[]) => void): Unsubscribe
  /** The server's chat hook has refused a line that you sent. No other client has seen it. */
  onChatRefused(listener: (channel: string, text: string) => void): Unsubscribe
  onPresent(listener: (present: readonly LobbyPerson[]) => void): Unsubscribe
  onParty(listener: (party: LobbyParty | undefined) => void): Unsubscribe
  /**
   * The leader of your party found a match. `place` is your own seat: pass it to `join`. If that happens before you add a
   * listener, or while the lobby reconnects, the listener is called as soon as possible.
   *
   * A disconnected member (`away`) also gets a seat, and its listener runs when it reconnects. The listener also runs
   * for a member who is already playing. For a member who joins the party after the match has filled, it runs too, but
   * `join` rejects with ROOM_FULL.
   */
  onCalled(listener: (place: LobbyPlace) => void): Unsubscribe
  onConnection(listener: (connected: boolean) => void): Unsubscribe
  onOutdated(listener: (outdated: boolean) => void): Unsubscribe
  /** Called once when the lobby ends: after `close`, or when the server rejects this client permanently. */
  onClose(listener: (reason: CloseReason) => void): Unsubscribe
  close(): void
}
