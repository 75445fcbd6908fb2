/** The option `lobby` of `serve`, if it is more than `true`. */

export interface LobbyOptions {
  /** Ranked queues by name, for `hall.queue(name)`. Each keeps its ratings in the leaderboard of the same name. */
  readonly queues?: Readonly<Record<string, QueueOptions>>
}

export interface QueueOptions {
  /** The name of the game, if the server has several. By default it is the first one. */
  readonly game?: string
  /** How many teams play a match, at least 2. */
  readonly teams: number
  /** How many players each team has. */
  readonly size: number
}
