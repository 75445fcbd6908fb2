/** The findings of `tickmesh check`, beside the error codes. `npm run reference` lists these comments. */
export type FindingCode =
  /** A syntax error, or a missing import or export. */
  | 'CANNOT_LOAD'
  /** Your code threw a JavaScript error, such as a `TypeError`. */
  | 'ERROR'
  /**
   * A type error in the project of `tsconfig.json` or its `references`. In a JavaScript file or another package, it is
   * only a warning. Errors in `node_modules` are listed as one.
   */
  | 'TYPE_ERROR'
  /** TypeScript is not installed (a note), is older than 5.0, or failed to run, so the check is incomplete. */
  | 'NO_TYPE_CHECK'
  /** A function that must finish within its tick, such as a step, is `async`. */
  | 'ASYNC'
  /** The client often mispredicts the player's own entities, even on a good network. */
  | 'MISPREDICTED'
  /** A lone player keeps being corrected. See [corrections](docs/manual/bad-networks.md#corrections). */
  | 'OFTEN_CORRECTED'
  /** A note with the most corrected fields. See [corrections](docs/manual/bad-networks.md#corrections). */
  | 'CORRECTIONS'
  /**
   * Two entities, or an entity and its list of points, move together on the server, but a client renders them apart.
   */
  | 'DRAWN_APART'
  /** An entity moves smoothly on the server, but freezes and jumps on a client. */
  | 'STUTTERS'
  /** An entity jumps on a client, but not on the server. */
  | 'JUMPS_ON_SCREEN'
  /**
   * A type seems to move in other fields than `x`, `y` and `z`. Or a step reads a type from `ctx.seenBy` whose hidden
   * entities are missing there.
   */
  | 'POSITION_NOT_DECLARED'
  /** The code assigns a tick number to a saved `int` field, such as `ctx.tick + 200`. It is wrong in the next room. */
  | 'SAVED_TICK'
  /** An entity jumps on the server, but slides there on a client. */
  | 'SLIDES_ACROSS_JUMP'
  /** Presses with values arrive faster than ticks consume them. */
  | 'PRESSES_DROPPED'
  /**
   * A client mispredicts a field for 1.5 s, with no other player involved. See
   * [the common causes](docs/guide/troubleshooting.md#a-prediction-that-stays-wrong).
   */
  | 'STAYS_MISPREDICTED'
  /**
   * A player did not get an event that affects them, because its emitter is hidden, or because it has only a position
   * in a game with `visible`. See [who gets an event](docs/manual/secrets.md#events).
   */
  | 'HIDDEN_EVENT'
  /**
   * Clients predict another player's step without a field or team that it needs, or a motion without its input. See
   * [secrets of other players](docs/guide/prediction.md#secrets-of-other-players).
   */
  | 'HIDDEN_GUESS'
  /**
   * A predicted step needs an entity, cell or private field that its client does not receive. See
   * [what a step can read](docs/manual/interest.md#what-a-step-can-read).
   */
  | 'HIDDEN_READ'
  /** A step or motion reads a module variable that the rules change. */
  | 'MODULE_STATE'
  /** A step keeps state in `ctx.opaque`, a closure or a `WeakMap`. */
  | 'UNSENT_STATE'
  /** A match changes a module variable, which all rooms share. */
  | 'ROOMS_SHARE_STATE'
  /** After a restart, your code throws, often because a module's `Map` is empty. */
  | 'THROWS_AFTER_RESUME'
  /** After a restart, a field or attribute stops changing. */
  | 'STOPS_AFTER_RESUME'
  /** Your code uses more than half of the tick budget. */
  | 'SLOW_TICKS'
  /** No entity belongs to a player. */
  | 'NO_OWNER'
  /**
   * No entity responds to inputs. A `motion` never runs, or returns its result instead of writing it. Or the field is
   * too coarse or narrow, or the rules keep resetting it.
   */
  | 'INPUT_WITHOUT_EFFECT'
  /** Quantization rounds a small change away. */
  | 'ROUNDED_AWAY'
  /** A `motion` tests whether a field has left its range, but every write is clamped. */
  | 'BOUND_NEVER_PASSED'
  /**
   * A file may not give what you meant: [tiles without shapes](docs/manual/tiled.md#options-for-walls),
   * [an unknown name in a Tiled map](docs/manual/tiled.md#reading-a-map),
   * [a level from `gltfpack`](docs/manual/meshes.md#levels-from-blender), or
   * [a trace with a column of times](docs/manual/bad-networks.md#trace-files).
   */
  | 'AMBIGUOUS_FILE'
  /**
   * An entity uses `walk`, but its step does not set the [`tick`](docs/manual/meshes.md#platforms) field that locates
   * moving platforms.
   */
  | 'PLATFORMS_DIFFER'
  /** The entities of a type only become more, so `spawn` will throw at its `max`. */
  | 'TOO_MANY_ENTITIES'
  /**
   * An option or hook is misspelt, or is [a Colyseus name](docs/guide/from-colyseus.md). A server refuses to
   * start with such a name in its options, its rules, `defineGame` or a field. Other names only get a warning.
   */
  | 'UNKNOWN_OPTION'
  /** A hook, step or motion calls `setInterval` or `setTimeout`. */
  | 'GLOBAL_TIMER'
  /** A bot's `play` returns an undeclared input, or a value of the wrong type. */
  | 'WRONG_SAMPLE'
  /**
   * `spawn` gets a value for a player's saved field. Or `player.team` is set, but the game has no `teamOnly` field.
   */
  | 'IGNORED_VALUE'
  /** Attributes are close to their size limit. */
  | 'LIMIT_REACHED'
  /** The rules wrote an old copy of a character over an operator's edit. Use [saved fields](docs/manual/characters.md#saved-fields). */
  | 'EDIT_OVERWRITTEN'
  /** A note: nothing reads or changes the declared character. */
  | 'UNUSED_CHARACTER'
  /** `DATABASE_URL` or a similar variable offers PostgreSQL, so a server that gets it refuses to start. */
  | 'DATABASE_NOT_NAMED'
  /** Your `tickRate` gives a default `snapshotRate` below 10 or above 30. */
  | 'SNAPSHOT_RATE'
  /** A field `grounded` is a plain `bool`, which moving platforms ignore. */
  | 'GROUNDED_NOT_DECLARED'
  /** A type has the fields to ride [a mesh's platform](docs/manual/meshes.md#platforms), but no `platformRef`. */
  | 'PLATFORM_NOT_DECLARED'
  /** An angle is stored in a `fixed` field, so clients interpolate it the long way round when it wraps. */
  | 'ANGLE_AS_NUMBER'
  /** A message has no handler. */
  | 'UNHANDLED_MESSAGE'
  /** No step or motion has read an input. */
  | 'UNUSED_INPUT'
  /** Nothing spawns an entity type. */
  | 'NEVER_SPAWNED'
  /** `onJoin` rejected the simulated player, so only the definition was checked. */
  | 'CANNOT_JOIN'
  /**
   * A note: a room keeps ticking while its player does nothing. See
   * [idle rooms](docs/manual/resting.md#what-keeps-a-room-awake).
   */
  | 'STAYS_AWAKE'
  /** A note: the simulated players never triggered some part of the game, such as a command or event. */
  | 'NOT_REACHED'
