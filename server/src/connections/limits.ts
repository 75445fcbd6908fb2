/**
 * Limits for clients, as in `serve({ limits })`. The defaults suit public servers of games with up to 240 ticks per
 * second. A client that exceeds a limit is dropped or refused with the error TOO_FAST, unless the limit names another.
 */

export interface Limits {
  /**
   * Time from connecting until the client's first message (the hello) is accepted, in ms; 5,000 by default. Error:
   * HANDSHAKE_TIMEOUT.
   */
  readonly handshakeMs: number
  /**
   * How long a client may be silent, in ms; 15,000 by default. The SDK normally sends at least once per second in a room.
   * In the lobby, browsers answer pings. Error: TIMED_OUT.
   */
  readonly idleMs: number
  /** How long a player's connection may acknowledge nothing, in ms; 10,000 by default. Error: TOO_SLOW. */
  readonly stuckMs: number
  /**
   * Messages per second that one client may send on average; 400 by default. The game's own messages are counted
   * separately, and above this rate they wait (`maxWaitingMessages`).
   */
  readonly messagesPerSecond: number
  /** Messages that one client may send in one burst, such as after a network stall; 800 by default. */
  readonly messageBurst: number
  /**
   * Bytes per second that one client may send on average; 65,536 by default. The game's own messages are counted
   * separately, and above this rate they wait (`maxWaitingBytes`).
   */
  readonly bytesPerSecond: number
  /** Bytes that one client may send in one burst; 131,072 by default. */
  readonly byteBurst: number
  /**
   * How many of the game's messages of one player may wait to be applied; 8,192 by default. Messages wait if many come
   * at once, if they come faster than `messagesPerSecond` and `bytesPerSecond`, or while the room is paused.
   */
  readonly maxWaitingMessages: number
  /** How many bytes of the game's messages of one player may wait to be applied; 1,048,576 by default. */
  readonly maxWaitingBytes: number
  /** The largest message that a client may send, in bytes; 16,384 by default, 65,536 at most. Error: TOO_LARGE. */
  readonly maxMessageBytes: number
  /** How many unsent bytes may wait for a client that reads too slowly; 1,048,576 by default. Error: TOO_SLOW. */
  readonly maxBufferedBytes: number
  /**
   * Connections from one address at a time; 128 by default. Raise this limit for load tests, and behind a proxy that
   * hides the clients' addresses. Error: TOO_MANY_CONNECTIONS.
   */
  readonly connectionsPerAddress: number
  /**
   * New connections per second from one address, on average; 10 by default. In one burst, an address may open
   * `connectionsPerAddress` connections, or 16 if that is more.
   */
  readonly handshakesPerSecond: number
  /**
   * How many connections of one address may wait for their first message (the hello) to be accepted, as a share of
   * `connectionsPerAddress`; 0.5 by default. Error: TOO_MANY_CONNECTIONS.
   */
  readonly pendingShare: number
  /**
   * How much all connections of one address together may send: the limits of one client, times `connectionsPerAddress`,
   * times this share; 0.5 by default. That is 64 times as much as one client.
   */
  readonly addressShare: number
  /**
   * HTTP requests per second from one address, on average; 250 by default. Because a page loads many files, an address
   * may send more requests in one burst: 4 times this number, or 3 times `connectionsPerAddress` if that is more.
   */
  readonly httpRequestsPerSecond: number
  /**
   * Rooms that clients of one address may create per minute, on average; 30 by default. The limit for one burst is a
   * quarter of `connectionsPerAddress`. Without it, clients could easily use up the server's memory and CPU time.
   */
  readonly roomsPerMinute: number
  /**
   * How many rooms and parties that do not exist one address may ask for per minute, on average; 30 by default. This
   * keeps strangers from guessing private codes. The shards of a cluster share this rate. The limit for one burst is
   * `connectionsPerAddress`, or 16 if that is more.
   */
  readonly wrongCodesPerMinute: number
  /** Connections from all addresses together; 20,000 by default. Error: TOO_MANY_CONNECTIONS. */
  readonly maxConnections: number
  /**
   * How many connections from all addresses together may wait for their first message (the hello) to be accepted; 4,000
   * by default. Error: TOO_MANY_CONNECTIONS.
   */
  readonly maxPending: number
  /**
   * How many client addresses the server tracks at a time; 65,536 by default. When none of them is inactive, clients from
   * new addresses are refused. Error: TOO_MANY_CONNECTIONS.
   */
  readonly maxAddresses: number
  /**
   * How many checks of new players may run at a time; 256 by default. A check verifies a ticket or credential, or finds
   * the player's room in a cluster. Error: TOO_MANY_CONNECTIONS.
   */
  readonly pendingAuthentications: number
  /**
   * The threshold for admission control, as the share of time in which the process is busy; 0.8 by default. Above it,
   * the server rejects new players to protect running matches. 1 disables admission control. Error:
   * TOO_MANY_CONNECTIONS.
   */
  readonly maxBusyShare: number
  /** Full snapshots that one client may request per second; 4 by default. Above that, requests wait. */
  readonly fullFramesPerSecond: number
}

/** How many connections of one address may wait for their hello to be accepted. */
export function pendingPerAddress({ connectionsPerAddress, pendingShare }: Limits): number {
  return Math.max(1, Math.ceil(connectionsPerAddress * pendingShare))
}

const ADDRESS_LIMITS = [
  'connectionsPerAddress',
  'handshakesPerSecond',
  'pendingShare',
  'addressShare',
  'httpRequestsPerSecond',
  'roomsPerMinute',
  'wrongCodesPerMinute',
] as const satisfies readonly (keyof Limits)[]

/**
 * Returns whether an option sets a limit for one address. Then these limits also hold for programs on the server's own
 * machine, which otherwise have none.
 */
export function limitsAddresses(limits: Partial<Limits> = {}): boolean {
  return ADDRESS_LIMITS.some((name) => limits[name] !== undefined)
}

/** @internal */
export const DEFAULT_LIMITS: Limits = {
  handshakeMs: 5_000,
  idleMs: 15_000,
  stuckMs: 10_000,
  messagesPerSecond: 400,
  messageBurst: 800,
  bytesPerSecond: 65_536,
  byteBurst: 131_072,
  maxWaitingMessages: 8_192,
  maxWaitingBytes: 1_048_576,
  maxMessageBytes: 16_384,
  maxBufferedBytes: 1_048_576,
  connectionsPerAddress: 128,
  handshakesPerSecond: 10,
  pendingShare: 0.5,
  addressShare: 0.5,
  httpRequestsPerSecond: 250,
  roomsPerMinute: 30,
  wrongCodesPerMinute: 30,
  maxConnections: 20_000,
  maxPending: 4_000,
  maxAddresses: 65_536,
  pendingAuthentications: 256,
  maxBusyShare: 0.8,
  fullFramesPerSecond: 4,
}
