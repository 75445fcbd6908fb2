/**
 * An edition is a set of defaults. A game keeps its edition through upgrades of Tickmesh, so a better default does not
 * change a tuned game. Other code reads a column, never the edition's number, and lets an explicit option win.
 *
 * A released row never changes. To change a default, add a column in which the released rows keep today's behaviour,
 * and describe it in tickmesh/src/commands/check/edition-changes.ts.
 */

/** A game's `defaults`. */
export interface EditionDefaults extends ServerDefaults {
  /** The option of `walk`, for entities. */
  readonly jumpsUphill: boolean
  /** Clients draw riders on their platform and keep joints closed, and lag compensation does the same. */
  readonly drawsCarried: boolean
  /** An interpolated entity is drawn and hit from the tick of its spawn to that of its despawn, and moves all that time. */
  readonly drawsLifetimes: boolean
  /** A ray starts at the fields that the shooter's hitbox names, even if the shooter also has `x` and `y`. */
  readonly raysStartAtHitbox: boolean
  /** A client interpolates a rival with hidden fields while its predictions of it keep failing, whatever `predict` says. */
  readonly interpolatesHiddenMoves: boolean
  /** A child of a turning parent does not drift. Players slide onto a parent, and their jumps are drawn and hit relative to it. */
  readonly steadyRiders: boolean
  /** Without a `platformRadius`, a jump that heads outwards counts as leaving its parent. */
  readonly guessesLandings: boolean
  /** Only a `groundedFlag` makes a type a character. The field name `grounded` decides neither that nor the revision of `walk`. */
  readonly declaresGrounded: boolean
  /** Only a type with a `platformRef` is drawn and hit on a mesh's platform. No rays look for the platforms of others. */
  readonly declaresRiders: boolean
  /** The option of `join`. */
  readonly link: 'websocket' | 'auto'
  /** `link: 'auto'` uses WebRTC only while packets are lost, unless `join` has `preferWebRtc`. */
  readonly webRtcNeedsLoss: boolean
  /** The option of `join`. */
  readonly resumeAfterReload: boolean
  /** Which numbers `ctx.random()` gives a player's steps in a tick that applies a press, perhaps late. */
  readonly pressRolls: 'currentTick' | 'pressTick' | 'pressTickOnceRead' | 'own'
  /** `ctx.seenBy` has predicted and released entities where the player drew them, and not at the view stamp. */
  readonly rewindsPredicted: boolean
  /** With `predict: 'near'`, a rollback of many bodies solves the distant ones only as far as they are drawn. */
  readonly coastsFarBodies: boolean
  /** An input of a field type, such as a weapon or an aim, keeps its value in a stall, unless it is an `effort`. */
  readonly fieldsAreSettings: boolean
  /** The server lists the events that a full snapshot skips, so a client withdraws those that never happened. */
  readonly listsMissedEvents: boolean
  /** An event records the entity that emitted it, and plays when a client draws that entity at the event's tick. */
  readonly recordsEmitters: boolean
  /** A late input runs in its own tick if the game allows that (late-inputs.ts). Buffers then cover jitter, not stalls. */
  readonly runsLateInputs: boolean
  /** New rooms of a game with bodies have revision 5 of the physics, in which a body that can touch nothing skips Rapier. */
  readonly skipsLoneBodies: boolean
  /**
   * A correction slides only positions and angles, of any number type. A hitbox or an index can name the position, and a
   * field `x` alone does not make a hidden type hittable.
   */
  readonly declaresPositions: boolean
}

/** The columns that only servers and development tools read. */
export interface ServerDefaults {
  /** A leaderboard entry stays if `boards` no longer returns its score. */
  readonly keepsOmittedScores: boolean
  /** The default budget of `interest` does not delay movement that clients cannot extrapolate. */
  readonly budgetSparesMovement: boolean
  /**
   * A match that cannot resume, or a captured `Math.sin`, is an error of `tickmesh check`. `checkGame` resumes a match, too,
   * and a client in development warns of frequent corrections. Tests of older games may expect no such findings.
   */
  readonly strictCheck: boolean
  /** The option `direct` of `defineBots`. */
  readonly directBots: boolean
  /** The option `strict` of `accounts.change`. */
  readonly strictEdits: boolean
  /** The option of `defineRules`. */
  readonly upgrade: boolean
  /** The option of `serve`, under `tickmesh start`. */
  readonly keepMatches: boolean
  /** With `keepMatches`, `standby.holders` is 0 for the `--shards` of one machine, which share their journals. */
  readonly failsOverByDisk: boolean
  /** In a game with `physics`, `standby.mode` is `states`, but for a sample of the rooms. */
  readonly replicatesPhysicsState: boolean
  /** A room batches its ticks with datagram players, even if that delays the game's messages. */
  readonly batchesDatagrams: boolean
  /** A busy process stops the extra snapshots of players who lose datagrams, so that their rooms batch again. */
  readonly shedsExtras: boolean
  /** A server that may sleep has a default for `parkAfterMs`. */
  readonly parksClients: boolean
  /** A `change` of one character keeps what a copy in a field has lost. */
  readonly restoresCutValues: boolean
  /** What a `player.watch` does when its match resumes from a copy, which lacks the callbacks of `room.after`. */
  readonly watchAfterMove: 'ends' | 'continues' | 'endsWithCallback'
  /**
   * `resume`: a room that throws resumes from its last good tick. `close`: it closes, or is held if it has just resumed.
   * `suspend`: the same, but no newcomer ends the hold.
   */
  readonly afterThrow: 'close' | 'suspend' | 'resume'
  /** If a journal cannot be written, output waits for it. Otherwise it is emptied, and the match continues without it. */
  readonly waitsForDisk: boolean
  /** Under `tickmesh dev`, matches continue through edits. */
  readonly editsKeepMatches: boolean
  /** Admission control counts the container's memory, and the CPU time of all threads. */
  readonly measuresContainer: boolean
}

const FIRST: EditionDefaults = {
  jumpsUphill: false,
  drawsCarried: false,
  drawsLifetimes: false,
  raysStartAtHitbox: false,
  interpolatesHiddenMoves: false,
  steadyRiders: false,
  guessesLandings: false,
  declaresGrounded: false,
  declaresRiders: false,
  link: 'websocket',
  webRtcNeedsLoss: false,
  resumeAfterReload: false,
  pressRolls: 'currentTick',
  rewindsPredicted: false,
  coastsFarBodies: false,
  fieldsAreSettings: false,
  listsMissedEvents: false,
  recordsEmitters: false,
  runsLateInputs: false,
  skipsLoneBodies: false,
  declaresPositions: false,
  keepsOmittedScores: false,
  budgetSparesMovement: false,
  strictCheck: false,
  directBots: false,
  strictEdits: false,
  upgrade: false,
  keepMatches: false,
  failsOverByDisk: false,
  replicatesPhysicsState: false,
  batchesDatagrams: false,
  shedsExtras: false,
  parksClients: false,
  restoresCutValues: true,
  watchAfterMove: 'ends',
  afterThrow: 'close',
  waitsForDisk: false,
  editsKeepMatches: false,
  measuresContainer: false,
}

const SECOND: EditionDefaults = {
  ...FIRST,
  jumpsUphill: true,
  drawsCarried: true,
  raysStartAtHitbox: true,
  pressRolls: 'pressTick',
  keepsOmittedScores: true,
  budgetSparesMovement: true,
  watchAfterMove: 'continues',
}

const THIRD: EditionDefaults = {
  ...SECOND,
  interpolatesHiddenMoves: true,
  steadyRiders: true,
  guessesLandings: true,
  link: 'auto',
  resumeAfterReload: true,
  pressRolls: 'pressTickOnceRead',
  directBots: true,
  strictEdits: true,
  upgrade: true,
  keepMatches: true,
  failsOverByDisk: true,
  replicatesPhysicsState: true,
  batchesDatagrams: true,
  watchAfterMove: 'endsWithCallback',
  afterThrow: 'suspend',
}

const FOURTH: EditionDefaults = {
  ...THIRD,
  drawsLifetimes: true,
  pressRolls: 'own',
  interpolatesHiddenMoves: false,
  guessesLandings: false,
  declaresGrounded: true,
  rewindsPredicted: true,
  coastsFarBodies: true,
  shedsExtras: true,
  parksClients: true,
  restoresCutValues: false,
  watchAfterMove: 'continues',
  strictCheck: true,
  afterThrow: 'resume',
  waitsForDisk: true,
  editsKeepMatches: true,
  measuresContainer: true,
}

const FIFTH: EditionDefaults = {
  ...FOURTH,
  fieldsAreSettings: true,
  listsMissedEvents: true,
  recordsEmitters: true,
  declaresRiders: true,
  runsLateInputs: true,
  skipsLoneBodies: true,
  declaresPositions: true,
  webRtcNeedsLoss: true,
}

/** Editions 1 to 5 have the defaults of the releases 0.4.0 to 0.8.0. */
export const EDITIONS: Readonly<Record<number, EditionDefaults>> = {
  1: FIRST,
  2: SECOND,
  3: THIRD,
  4: FOURTH,
  5: FIFTH,
}

/** @alias */
export const SERVER_EDITIONS: Readonly<Record<number, ServerDefaults>> = EDITIONS

/** The edition of a game that names none. */
export const IMPLIED_EDITION = 5

/** The server's columns since 0.7.0. They are not in `game.defaults`, so clients do not ship them. */
export interface ServerOnlyDefaults {
  /** What only looks like a copy of a character, by its name or value, can refuse a match or fail a `change`. */
  readonly refusesSuspectedCopies: boolean
  /** With `interest`, dry runs decide who receives an unowned entity without a position, even if `always` omits it. */
  readonly infersGlobalState: boolean
  /** The effects and the save of an `async` `onJoin` may wait for its end. An older game's hook may rely on either. */
  readonly defersJoinEffects: boolean
  /** An interrupted `async` `onJoin` that has changed its character gets `onLeave`. An older `onLeave` may need a whole `onJoin`. */
  readonly endsInterruptedJoins: boolean
  /** The retry of an interrupted `onJoin` that may have paid is refused. An older hook may be safe to run twice, so it only causes a warning. */
  readonly refusesStakedJoins: boolean
  /** A message handler or `onJoin` that throws loses its effects and character changes. An older one may queue an effect, and then refuse. */
  readonly undoesThrowingHooks: boolean
  /** `rules.answers` has the handlers of effects. Older rules may use the name otherwise. */
  readonly reservesAnswers: boolean
  /** After a start, effects with a key wait for the outbox's keys, however long the database is away. */
  readonly waitsForOutboxKeys: boolean
  /** Without `keepMatches`, a built game still has the watchdog, and shards hold rooms for a rollback. Blame travels between shards, and a failing release stops its rollout. `tickmesh start` keeps a cluster's matches on disk. */
  readonly alwaysRecovers: boolean
  /** In production, the retry after a throw leaves out the timer, press, step or `onTick` that was running. */
  readonly dropsCulprits: boolean
  /** A match or a saved world is converted to another tick rate. An older game counts ticks by hand, so it is refused. */
  readonly convertsTickRate: boolean
  /** A room that is listed as `closed` refuses newcomers. Otherwise only quick match avoids it. */
  readonly locksClosedRooms: boolean
  /** In production, a client that returns with an old level gets `SCHEMA_MISMATCH`, and keeps its seat. An older page may join anew after `RESUME_REFUSED`. */
  readonly refusesOldLevels: boolean
}

const UP_TO_FOURTH: ServerOnlyDefaults = {
  refusesSuspectedCopies: true,
  infersGlobalState: true,
  defersJoinEffects: false,
  endsInterruptedJoins: false,
  refusesStakedJoins: false,
  undoesThrowingHooks: false,
  reservesAnswers: false,
  waitsForOutboxKeys: false,
  alwaysRecovers: false,
  dropsCulprits: false,
  convertsTickRate: false,
  locksClosedRooms: false,
  refusesOldLevels: false,
}
const FROM_FIFTH: ServerOnlyDefaults = {
  refusesSuspectedCopies: false,
  infersGlobalState: false,
  defersJoinEffects: true,
  endsInterruptedJoins: true,
  refusesStakedJoins: true,
  undoesThrowingHooks: true,
  reservesAnswers: true,
  waitsForOutboxKeys: true,
  alwaysRecovers: true,
  dropsCulprits: true,
  convertsTickRate: true,
  locksClosedRooms: true,
  refusesOldLevels: true,
}

type ServerColumns = ServerDefaults & ServerOnlyDefaults

/** Filled on demand, so that bundlers leave the server's columns out of clients. */
const serverRows: ServerColumns[] = []

/** Only tests and the simulation give a game `serverDefaults` of its own, to mix editions. */
export function serverDefaults(game: {
  readonly edition: number
  readonly serverDefaults?: ServerColumns
}): ServerColumns {
  const { edition } = game
  serverRows[edition] ??= {
    ...(SERVER_EDITIONS[edition] as ServerDefaults),
    ...(edition < 5 ? UP_TO_FOURTH : FROM_FIFTH),
  }
  return game.serverDefaults ?? serverRows[edition]
}
