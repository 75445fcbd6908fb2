/** The codes that a program may compare with. A code never changes its meaning. `npm run reference` lists these comments. */
export type NetErrorCode =
  /** `defineGame`, a field or a hitbox got an invalid argument. */
  | 'BAD_DEFINITION'
  /**
   * A function or option got an invalid value, or data above [a limit](docs/manual/limits.md#rules). Or
   * [the strict Content Security Policy](docs/manual/page.md#the-strict-policy) blocks the server's address.
   */
  | 'BAD_ARGUMENT'
  /**
   * The call is not possible now: for example, code changes a room after an `await`, a spectator calls `room.press`,
   * the server has no lobby, or a room has too many timers.
   */
  | 'BAD_STATE'
  /**
   * A value does not fit its field, a list is full, a cell is outside its grid, or a string is too long for its
   * message. Check or `clamp` the value, widen the field, or
   * [let it saturate](docs/manual/definition.md#values-that-do-not-fit). For `NaN`, look for a misspelt property.
   */
  | 'OUT_OF_RANGE'
  /**
   * A step uses `Math.random`, `Math.sin` or the clock, or gave two results for the same tick.
   * [Use the deterministic alternatives](docs/manual/determinism.md), and keep all state in fields. For a library,
   * [make `Math` deterministic](docs/manual/determinism.md#maths-libraries-in-a-step).
   */
  | 'NON_DETERMINISTIC'
  /**
   * A step changed an entity that it [may not write](docs/manual/steps.md#what-a-step-may-write), client code wrote to
   * `view`, or the entity is despawned. Use `ctx.command`,
   * [predict that entity](docs/manual/steps.md#what-a-step-may-write), or write before the despawn.
   */
  | 'READ_ONLY'
  /**
   * A predicted step read a `serverOnly` field, or called `ctx.secretRandom()`. Move that code to a command handler,
   * or run it only if `ctx.predicting` is false.
   */
  | 'SERVER_ONLY'
  /**
   * A room closed because its lists, strings and grids, with their past versions, exceeded 256 MiB. Only in the server
   * log. Change fewer of them per tick. Or keep fewer past ticks: lower `interest.maxStalenessMs`, or `maxRewindMs` if
   * it spans more than 64 ticks.
   */
  | 'WORLD_FULL'
  /** The server cannot listen on its port. Stop the program that uses it, or choose another `--port`. */
  | 'PORT_IN_USE'
  /**
   * No server answered at this URL. Check that the server runs, [the URL](docs/manual/joining.md#the-servers-address)
   * is right, and [your proxy](docs/operations/proxies.md) forwards WebSockets.
   */
  | 'CONNECT_FAILED'
  /**
   * The handshake, or your `authenticate`, took more than 5 s. Make `authenticate` faster, or raise
   * `limits.handshakeMs`.
   */
  | 'HANDSHAKE_TIMEOUT'
  /** The server does not accept the page's origin. Add it to [`origins`](docs/manual/joining.md#origins). */
  | 'ORIGIN_REFUSED'
  /**
   * The IP address or the server has reached [its connection limit](docs/manual/limits.md#per-ip-address), or the
   * server is [too busy](docs/operations/sizing.md#admission-control).
   * [Configure your trusted proxy](docs/operations/proxies.md#server-settings), if you have one. Otherwise raise the
   * limit, or add shards.
   */
  | 'TOO_MANY_CONNECTIONS'
  /** The server is stopping or restarting. Try again, as `join` does with [`retryMs`](docs/manual/joining.md). */
  | 'SERVER_STOPPING'
  /**
   * The room has no free seat, is [locked](docs/manual/rules.md#locking-a-room), or runs another version of the game.
   * Join another room, as `overflow: true` does. Or raise `maxPlayers` or
   * [the room's capacity](docs/manual/rules.md#seats).
   */
  | 'ROOM_FULL'
  /**
   * `spectate`, the lobby's `find`, or `join` with `create: false` asked for a room that does not exist. Check the room id or join code, or create
   * the room.
   */
  | 'ROOM_NOT_FOUND'
  /**
   * `onJoin` rejected the player or
   * [was interrupted and may have taken its fee](docs/manual/joining.md#a-join-counts-once), the player is banned, the
   * party is full or does not exist, or the server does not allow spectators or the requested delay: see its option
   * `spectators`. Show the message, which gives the reason.
   */
  | 'JOIN_REFUSED'
  /**
   * `authenticate` rejected the player, the [login](docs/manual/accounts.md#logins) is invalid, or a required ticket
   * or login is missing. Join with a new `auth` token or ticket. Characters and ranked matches also need an account:
   * the identity, or its `id`, must be a number, or a string of 1 to 200 characters.
   */
  | 'UNAUTHENTICATED'
  /**
   * The ticket has the wrong key, audience or room, or the server accepts no tickets. Give the issuer and the game
   * server the same [`tickets`](docs/manual/joining.md#reserved-seats) settings.
   */
  | 'TICKET_INVALID'
  /** The ticket has expired. Get a new ticket, and join at once. */
  | 'TICKET_EXPIRED'
  /** A player has already joined with this ticket. Get a new one: each is valid for one join. */
  | 'TICKET_USED'
  /**
   * Client and server have different [versions of your game](docs/operations/releases.md#what-a-version-is). Reload
   * the page, as `keepPlaying` does according to `reloadWhen`. Build client and server together.
   */
  | 'SCHEMA_MISMATCH'
  /**
   * Client and server speak different protocol versions. Reload the page. Build client and server with the
   * same Tickmesh version.
   */
  | 'PROTOCOL_MISMATCH'
  /**
   * The server's game has another `id`, or the room belongs to
   * [another game on that server](docs/manual/travel.md#names-of-rooms). Check the URL and the room.
   */
  | 'GAME_MISMATCH'
  /**
   * The received bytes are not a valid Tickmesh message. Check the URL and the proxy. A custom client must follow
   * [the protocol](PROTOCOL.md).
   */
  | 'MALFORMED'
  /**
   * The network failed, or the player navigated away. If it happens at regular intervals, check your proxy's timeouts.
   */
  | 'CONNECTION_LOST'
  /**
   * One side heard nothing from the other for too long, or a call such as `join` or `effectsDone` got no answer in
   * time. Check the network, and whether a long task blocks either side.
   */
  | 'TIMED_OUT'
  /**
   * One side does not read or acknowledge data as fast as the other sends it.
   * [Send fewer bytes](docs/manual/bad-networks.md).
   */
  | 'TOO_SLOW'
  /**
   * Rate limit: a client sent too many messages, or its IP address created too many connections or rooms. Send less,
   * or raise [the limit](docs/manual/limits.md#per-connection).
   */
  | 'TOO_FAST'
  /**
   * A message exceeds [the size limit](docs/manual/limits.md#game-messages), a type is at its `max`, or a tick has
   * [too many events or commands](docs/manual/limits.md#rules). Send it in parts, or ask `canSpawn` first.
   */
  | 'TOO_LARGE'
  /**
   * The seat is gone: the player was disconnected for too long, or the server restarted.
   * [Join as a new player](docs/manual/reconnecting.md#when-the-seat-is-gone).
   */
  | 'RESUME_REFUSED'
  /** The same player connected again, for example from another tab. The player continues on the new connection. */
  | 'REPLACED'
  /** The client called `room.leave()` or was closed, or a `signal` cancelled `join`. */
  | 'LEFT'
  /**
   * The rules have [kicked](docs/manual/moderation.md#kicks) the player from this room, now or earlier, or it was
   * [banned](docs/manual/moderation.md#bans). Show the message. Offer to join again only if the reason has
   * `mayReturn`.
   */
  | 'KICKED'
  /**
   * The rules called `room.travel`. [Join the destination](docs/manual/travel.md#the-client), as `keepPlaying` does.
   */
  | 'TRAVEL'
  /** The rules called `room.close`, or the room was empty. Ask whether the player wants another match. */
  | 'ROOM_CLOSED'
  /**
   * [Your rules](docs/manual/hook-timing.md#when-a-call-throws) or a step threw an error, or Tickmesh has a bug. Read
   * the server's log. If it says "broken invariant", the bug is in Tickmesh: please report it.
   */
  | 'INTERNAL'
  /** Your rules have refused the request on purpose. Show the message, which gives the reason. */
  | 'REQUEST_REFUSED'
  /**
   * The room runs on another shard. The client connects there. The handler of a
   * [request](docs/manual/messages.md#when-a-request-fails) that fails this way, also after a restart, may have done
   * part of its work.
   */
  | 'MOVED'
  /** This shard no longer runs the room. The client finds the new shard. */
  | 'STALE_EPOCH'
  /**
   * The server cannot do this right now: the cluster is still looking for the room, the database is unreachable,
   * another room locks the saved data, a party member must reload, or matchmaking is overloaded. Try again in a
   * second.
   */
  | 'NOT_READY'
  /**
   * The room's shard died, and no [standby](docs/manual/glossary.md#cluster) had a replica. Or an operator is
   * [editing the player's character](docs/operations/database.md#changing-a-character). Join as a new player. See
   * [what failover promises](docs/operations/failover.md).
   */
  | 'ROOM_LOST'
