/** The columns of the table in editions.ts that only servers and development tools read. The same rules apply to them. */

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
  /** A `change` of one character keeps what a copy in a field has lost, except for a clamped number. */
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

const FIRST: ServerDefaults = {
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

const SECOND: ServerDefaults = {
  ...FIRST,
  keepsOmittedScores: true,
  budgetSparesMovement: true,
  watchAfterMove: 'continues',
}

const THIRD: ServerDefaults = {
  ...SECOND,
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

const FOURTH: ServerDefaults = {
  ...THIRD,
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

export const SERVER_EDITIONS: Readonly<Record<number, ServerDefaults>> = { 1: FIRST, 2: SECOND, 3: THIRD, 4: FOURTH }

/** Only the simulation gives a game `serverDefaults` of its own, to mix editions. */
export function serverDefaults(game: {
  readonly edition: number
  readonly serverDefaults?: ServerDefaults
}): ServerDefaults {
  return game.serverDefaults ?? (SERVER_EDITIONS[game.edition] as ServerDefaults)
}
