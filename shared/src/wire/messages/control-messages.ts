/** The control messages between client and server: everything except inputs and snapshots. */

import type { NetErrorCode } from '../../errors/error.ts'
import type { AttributePatch } from './attribute-patch.ts'
import type { PlainObject } from './plain-data.ts'
import type { EpochTriple } from './room-epoch.ts'

export interface HelloMessage {
  readonly t: 'hello'
  readonly protocol: number
  /** The game's id. `schema` is the hash of its definition. The server compares both with its own. */
  readonly game: string
  readonly schema: number
  /** The room to join; `main` if left out. */
  readonly room?: string
  /**
   * If false, the player joins only if the room exists already. If true or left out, the server creates a missing room,
   * but not for spectators and returning players.
   */
  readonly create?: boolean
  /** The last resume token that the client got in a welcome. With it, the client returns to its seat. */
  readonly resume?: string
  /** A new player's own random secret. A retry of the join sends it again, and so finds the seat of an earlier hello. */
  readonly joinSecret?: string
  /** The last resume token of a client that joins again by itself. Such a join takes no seat from another client. */
  readonly previous?: string
  /** How many earlier hellos had this `joinSecret`, and were not refused. */
  readonly repeats?: number
  /** A signed ticket, which lets the player join. */
  readonly ticket?: string
  /** A credential for the game's `authenticate`, for example from an identity provider. */
  readonly auth?: string
  /** The client's guest secret, or an empty text if it has none yet. Such a client understands `guest` messages. */
  readonly guest?: string
  readonly options?: PlainObject
  /** Watch instead of playing, this many milliseconds behind the match. */
  readonly spectate?: number
  /** A spectator who comes back: `watched` of its last welcome, and then the tick of its newest snapshot. It also sends `heard`. */
  readonly watched?: readonly [seed: number, firstTick: number, offset: number, tick: number]
  /**
   * The highest epoch of this room that the client knows (see room-epoch.ts). A server with a lower one no longer runs
   * the room.
   */
  readonly epoch?: EpochTriple
  /**
   * With `resume`: how many of the game's messages this player has received so far. The server sends the later ones
   * again, if it still has them.
   */
  readonly heard?: number
  /**
   * With `resume`: the room is about to move to this server, and the client connects early. The server answers `ready`
   * at once, and sends the welcome when the room has arrived.
   */
  readonly prepare?: boolean
  /** With `resume`: the client's connection is silent, but open. The server may tell it to stay on that connection. */
  readonly keepsOld?: boolean
  /** With `keepsOld`: the silence is still short. The server refuses if it hears the client on the old connection. */
  readonly probes?: boolean
  /** The client tries another room after ROOM_FULL, so it need not end the suspension of this one. */
  readonly overflow?: boolean
  /** With `resume`: the client's connection works, and this one replaces it. Inputs follow before the welcome. */
  readonly switches?: boolean
  /**
   * The name of the client's script, such as `index-4f2a.js`. Bundlers put a hash of the code into it, so it identifies
   * clients of an earlier version.
   */
  readonly script?: string
  /** True if the client was bundled with its development checks. A dev server warns of a page without them. */
  readonly development?: boolean
  /** The build name of the client's game. A client without a build name may play on every build of its schema. */
  readonly build?: string
  /** The `created` of an earlier welcome. Used only if the server has to create the room. */
  readonly created?: PlainObject
  /** True if the client's game is `watchable`, which the schema hash does not cover. */
  readonly takesWatch?: boolean
  /** Only from a bot in the server's own process: it reads the world from the room, and needs no snapshots. */
  readonly direct?: boolean
  /** Asks for a quiet connection. Only a game without entities and inputs gets one. */
  readonly takesQuiet?: boolean
  /** Which level the client has from an earlier connection to this room, and how many of its bytes. */
  readonly level?: readonly [hash: number, have: number]
}

/** Confirms a piece of a snapshot that has asked for it. */
export interface FragmentAckMessage {
  readonly t: 'took'
}

/** Says how many bytes of the room's level have arrived. */
export interface LevelMessage {
  readonly t: 'level'
  readonly have: number
}

/** Asks for inputs of other players that snapshots lack. `inputs` has one bit for each held input of the game. */
export interface RemoteInputsRequest {
  readonly t: 'held'
  readonly inputs: number
}

export interface LeaveMessage {
  readonly t: 'leave'
}

/** Asks for a full snapshot, because the client cannot decode anything else. */
export interface FullSnapshotRequest {
  readonly t: 'full'
}

/** The answer to a notice with `confirm`: the client has sent its last input. */
export interface StoppedMessage {
  readonly t: 'stopped'
}

/** Asks for the server's time. The client sends several after the welcome to set its clock, and later single ones. */
export interface PingMessage {
  readonly t: 'ping'
  readonly id: number
  /** The newest snapshot that the client has, while it makes no inputs that could acknowledge it. */
  readonly ack?: number
  /** How much faster the server's clock runs than the client's, in whole percent. Left out while they agree. */
  readonly drift?: number
  /** Asks for `losesInputs` in the pong. */
  readonly asksLoss?: boolean
}

export interface PongMessage {
  readonly t: 'pong'
  readonly id: number
  /** The server's time in milliseconds when it answered. */
  readonly serverMs: number
  /** True if some of the player's recent input datagrams were lost, which the client cannot measure itself. */
  readonly losesInputs?: boolean
}

/**
 * A message of a type that the game declared. Client and server can send it. `i` is the index of the type, and `v` has
 * the values of its fields (see message-codec.ts).
 */
export interface TypedMessage {
  readonly t: 'msg'
  readonly i: number
  readonly v: readonly unknown[]
}

export interface WelcomeMessage {
  readonly t: 'welcome'
  /** The player's seat, or 0 for a spectator. */
  readonly seat: number
  readonly roomId: string
  readonly tickRate: number
  /**
   * The time on the server's clock at which tick 0 was due, in milliseconds. `serverNowMs` is the time on that clock
   * when the server sent this message.
   */
  readonly epochMs: number
  readonly serverNowMs: number
  /** The newest tick that the server has computed. */
  readonly tick: number
  readonly seed: number
  /** Identifies the player. All clients may know it. */
  readonly playerId: string
  /**
   * The secret with which this player can return to its seat. Empty if the player cannot return, or if its previous
   * secret remains valid (then `resumed` and `graceMs` are set).
   */
  readonly resume: string
  /** True if the player has returned to its earlier seat. */
  readonly resumed?: boolean
  /** How long the seat is kept after the connection was lost. 0 if left out. */
  readonly graceMs?: number
  /** The guest secret for future hellos, unless the message `guest` has told it. */
  readonly guest?: string
  /** Set if the match survives a restart of the server. The client then tries to reconnect for this much longer. */
  readonly restartMs?: number
  readonly attributes: PlainObject
  /**
   * Seat and attributes of the players, including the receiver. If there are many, the rest follow in `attr` messages.
   */
  readonly players: readonly (readonly [seat: number, attributes: PlainObject])[]
  /** The ids of these players. */
  readonly ids?: readonly (readonly [seat: number, id: string])[]
  /** False for players whose connection is lost, and whose seat is kept. True if left out. */
  readonly connected?: readonly (readonly [seat: number, isConnected: boolean])[]
  readonly maxPlayers: number
  /** The longest time by which the server rewinds to judge a shot, in milliseconds; 500 if left out. */
  readonly maxRewindMs?: number
  /** For how many milliseconds the server waits for a late input, to run it in its own tick. Left out if it does not. */
  readonly maxInputWaitMs?: number
  /**
   * Each server that takes over the room gets a higher epoch (see room-epoch.ts). Left out if the server is not part of
   * a cluster.
   */
  readonly epoch?: EpochTriple
  /**
   * How many messages of this player have arrived at the server; 0 if left out. The client must send all later ones
   * again.
   */
  readonly heard?: number
  /**
   * With `resumed`, and to spectators. The server sends its latest game messages again, and this is how many it had sent before the
   * first of them. So the client can skip those that it already has.
   */
  readonly said?: number
  /** Only to spectators. They repeat it when they come back, so that they miss no message. */
  readonly watched?: readonly number[]
  /** Addresses of the servers that can continue the room if this one dies, best first. */
  readonly standby?: readonly string[]
  /** How many game messages the client may send before the server confirms them. Left out for spectators. */
  readonly ahead?: number
  /** The attributes with which the lobby made the room. Left out if there are none, and for spectators. */
  readonly created?: PlainObject
  /** True if the client's inputs may hold on this link, so that it can leave out unchanged ones. */
  readonly holdsInputs?: boolean
  /** True if interest management withholds inputs that this client's steps may read. */
  readonly hidesInputs?: boolean
  /** True in development: the ids of what steps spawn are mixed (spawn-key.ts). */
  readonly mixesKeys?: boolean
  /** Set in a room with interest management: encrypts the ids of what this seat's steps spawn (opaque-id.ts). */
  readonly idSecret?: readonly number[]
  /** A VIEW message with the client's whole view follows. */
  readonly sendsView?: boolean
  /** The connection is quiet: it has short forms, and without standbys only one heartbeat in this many ms. */
  readonly beatMs?: number
  /** @internal The server has WebRTC turned off, so the client need not try it. */
  readonly lacksWebRtc?: boolean
}

/** Tells the client that its first `heard` messages were applied for good, so it never has to send them again. */
export interface AckMessage {
  readonly t: 'got'
  readonly heard: number
  /** Earlier shards have applied this many of them. Requests among these that have no answer by now never get one. */
  readonly inherited?: number
}

/**
 * A new list of addresses of the servers that can continue the room if this one dies, best first. It replaces the
 * earlier list.
 */
export interface StandbyMessage {
  readonly t: 'standby'
  readonly urls: readonly string[]
  /** Replaces the `graceMs` of the welcome. */
  readonly graceMs?: number
}

/**
 * The room is about to move to the server at `url`. The client should connect there in advance, with `prepare` in its
 * hello. If `url` is empty, the room does not move after all.
 */
export interface MigratingMessage {
  readonly t: 'moving'
  readonly url: string
}

/** The answer to a hello with `prepare`, which a client sends to the server that a room will move to. */
export interface ReadyMessage {
  readonly t: 'ready'
}

/**
 * Another server of the cluster runs this room, at `url`. The server that sends this message then closes the
 * connection.
 */
export interface MovedMessage {
  readonly t: 'moved'
  readonly url: string
  readonly room: string
  readonly epoch?: EpochTriple
  /** True if the client may have a seat already, although it has got no welcome. */
  readonly mayBeSeated?: boolean
}

/** A prior that the server has learned (see learned-prior.ts). The head of a snapshot says when it starts to use it. */
export interface PriorMessage {
  readonly t: 'prior'
  readonly entries: Uint8Array
}

/**
 * The room runs this many ticks at once, when a tick that is a multiple of `ticks` is due. So the client may keep its
 * inputs until it has made the one for such a tick. With 1, and on each new connection, it sends them at once.
 */
export interface TickBatchMessage {
  readonly t: 'group'
  /** The client loses datagrams. It should send each batch twice, and this many ms earlier. */
  readonly reserveMs?: number
  readonly ticks: number
}

/** Where the rules have sent a player. It comes with the code KICKED, for which parsers return TRAVEL. */
export interface Travel {
  readonly game: string
  readonly room: string
  /** The client lays these over the `options` of its hello. */
  readonly options?: PlainObject
  /** Only for a player who came by ticket: one ticket for the destination, and one for the way back. */
  readonly ticket?: string
  readonly back?: string
}

/** The hello was refused. The server then closes the connection. */
export interface RefusedMessage {
  readonly t: 'refused'
  /** As in `bye`. */
  readonly mayReturn?: boolean
  /** From a server that is too busy: the client should wait this many ms before it tries again. */
  readonly retryAfterMs?: number
  /** The room is persistent, and runs in this other region. */
  readonly region?: string
  readonly to?: Travel
  readonly code: NetErrorCode
  readonly message: string
}

/**
 * Attributes that changed in `tick`. In `players`, a seat that the client does not know yet is a new player, and null
 * means that the player has left.
 */
export interface AttributesMessage {
  readonly t: 'attr'
  readonly tick: number
  readonly room?: AttributePatch
  readonly players?: readonly (readonly [seat: number, patch: AttributePatch | null])[]
  /** The ids of new players. */
  readonly ids?: readonly (readonly [seat: number, id: string])[]
  /** Players who have lost their connection, or are back. New players are connected if they are not listed here. */
  readonly connected?: readonly (readonly [seat: number, isConnected: boolean])[]
}

/** The reason why the server closes the connection after this message. */
export interface ByeMessage {
  readonly t: 'bye'
  /** The client should reconnect at the player's next input, whatever `code` says. */
  readonly parked?: boolean
  /** With KICKED: the player may join this room again. */
  readonly mayReturn?: boolean
  readonly to?: Travel
  /** Where the match goes on in another version of the game. */
  readonly url?: string
  readonly code: NetErrorCode
  readonly message: string
}

export type NoticeKind = 'paused' | 'resumed' | 'stopping' | 'warning' | 'timeline'

/** Information about the room that players may want to see. */
export interface NoticeMessage {
  readonly t: 'notice'
  readonly kind: NoticeKind
  readonly message?: string
  /**
   * With `stopping`: the server stops within this many ms. With `warning`: the operators' notice holds this long. With
   * `timeline`: the server has stalled for at most this long while the player was idle.
   */
  readonly ms?: number
  /** Only for the kind `stopping`: other servers run a new version of the game, which the client gets by a reload. */
  readonly newVersion?: boolean
  /** Only for the kind `paused`: the client answers with `stopped`. */
  readonly confirm?: boolean
  /**
   * Replaces the `epochMs` of the welcome message, because ticks are now due at other times. Only for the kinds
   * `timeline` and `resumed`.
   */
  readonly epochMs?: number
  /** True for a warning that counts as one of the game's messages. */
  readonly counted?: boolean
}

/** The server sends no snapshot after that of `tick`, until the world changes or the client sends `wake`. */
export interface IdleMessage {
  readonly t: 'rest'
  readonly tick: number
}

/** Comes before the full snapshot of `tick`, and lists events up to it that the client has not acknowledged. */
export interface MissedEventsMessage {
  readonly t: 'missed'
  readonly tick: number
  /** For each event, oldest first: its tick, its index, its key, and the raw values of its fields. */
  readonly events: readonly (readonly number[])[]
  /** If the list lacks an event of this player that was predicted for an earlier tick, the event has not happened. */
  readonly ownEnd: number
  /** The same for all other events. */
  readonly othersEnd: number
}

export interface WakeMessage {
  readonly t: 'wake'
}

/** Comes before the welcome of a server with accounts. The client keeps the secret for its next hellos. */
export interface GuestMessage {
  readonly t: 'guest'
  readonly secret: string
}

export type ClientMessage =
  | WakeMessage
  | HelloMessage
  | LeaveMessage
  | TypedMessage
  | FullSnapshotRequest
  | StoppedMessage
  | PingMessage
  | LevelMessage
  | RemoteInputsRequest
  | FragmentAckMessage
export type ServerMessage =
  | WelcomeMessage
  | GuestMessage
  | MovedMessage
  | RefusedMessage
  | AttributesMessage
  | TypedMessage
  | ByeMessage
  | NoticeMessage
  | PongMessage
  | AckMessage
  | StandbyMessage
  | MigratingMessage
  | ReadyMessage
  | PriorMessage
  | IdleMessage
  | MissedEventsMessage
  | TickBatchMessage
