/** The option `lobby` of `serve`, if it is more than `true`. */

/** A line that a client wants to say. */
export interface ChatRequest {
  readonly text: string
  readonly channel: string
  /** The name that the client has chosen. */
  readonly name: string
  /** The same as `player.identity`. */
  readonly identity: unknown
  readonly address: string
}

export interface LobbyOptions {
  /**
   * Checks each chat line. Return the text to show, or false to refuse the line. An error refuses it, too, and so does
   * an answer that takes longer than 3 s.
   */
  readonly chat?: (line: ChatRequest) => string | false | Promise<string | false>
  /**
   * Ranked queues by name, for `hall.queue(name)`. Each keeps its ratings in the leaderboard of the same name.
   *
   * Give every shard this option: if the oldest lacks it, the queues make no matches. Up to 3,000 players can wait on
   * each shard. A cluster considers 10,000 at a time, and the others as those are matched.
   */
  readonly queues?: Readonly<Record<string, QueueOptions>>
}

interface QueueOptions {
  /** The `id` of the game, if the server has several. By default it is the first one. */
  readonly game?: string
  /** How many teams play a match, at least 2. */
  readonly teams: number
  /** How many players each team has. */
  readonly size: number
}

/** Returns undefined if there is no queue. */
export function queuesOf(lobby: boolean | LobbyOptions | undefined): LobbyOptions['queues'] {
  const queues = typeof lobby === 'object' ? lobby?.queues : undefined
  return Object.keys(queues ?? {}).length > 0 ? queues : undefined
}

export function chatOf(lobby: boolean | LobbyOptions | undefined): LobbyOptions['chat'] {
  return typeof lobby === 'object' ? lobby?.chat : undefined
}
