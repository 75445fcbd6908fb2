/** The types of a room's private state: its definition on the server, and its declaration in the game. */
import type { Seat } from './inferred-types.ts'

/**
 * The player whom `view`, `interest.visible`, `interest.hears` and `interest.center` answer for. For spectators, they get
 * `undefined` instead. Each `Player` is a `Viewer`.
 */
export interface Viewer {
  readonly id: string
  readonly seat: Seat
  readonly identity: unknown
  readonly isBot: boolean
  /** As `player.team`. `view` runs again when it changes. */
  readonly team: number
}

/** What `defineState` takes and returns. */
export interface StateDefinition<State = unknown, View = unknown> {
  /** Returns the state of a new room: an object of plain data. */
  initial(): State
  /**
   * Returns what a player sees: an object of plain data. `viewer` is undefined for a spectator. The result must depend
   * only on the arguments. Without this function, clients get nothing.
   *
   * It sees only the results of calls. If it throws, that client is disconnected until its view works again. A client
   * has a change before the response to its request. Spectators get their view after their delay.
   */
  view?(state: Readonly<State>, viewer: Viewer | undefined): View
  /**
   * Convert the state of an earlier version, oldest first. Each gets a copy, and returns the next version. Add functions
   * only at the end: a room remembers how many it has passed.
   *
   * The server compares only the top-level properties with `initial`, so it does not notice a deeper change that lacks a
   * migration. To remove the state from a game, add `'state'` to `upgrade.dropped`.
   */
  readonly migrations?: readonly ((old: never) => object)[]
}

/** What `stateOf` returns. */
export interface StateDeclaration<State = unknown, View = unknown> {
  /** @internal Never set at run time. TypeScript reads the types from it. */
  readonly types?: { readonly state: State; readonly view: View }
  /** @internal Reads a message with a change of the view `before`. Undefined if it is malformed. */
  unpack(before: object, bytes: Uint8Array): { readonly patch: object; readonly isWhole: boolean } | undefined
}
