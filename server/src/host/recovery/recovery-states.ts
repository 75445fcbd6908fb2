/** The states and events of recovery-machine.ts. */

/** How long a deploy counts as new, and how long a room is suspended. Its clients give up soon after. */
export const ROLLBACK_MS = 180_000
/** How long a room and its clients wait for the edit that fixes an error. */
export const EDIT_MS = 86_400_000

export type RecoveryState =
  /** A copy that has not resumed yet. */
  | { readonly name: 'stored' }
  | { readonly name: 'running' }
  /** It has thrown, and runs again from its last good tick. `failures` counts the throws in a row. */
  | { readonly name: 'retrying'; readonly failures: number; readonly failedTick: number }
  /**
   * It is suspended: it waits at its last good tick for a rollback, and runs no code of the game. Its clients keep
   * reconnecting. The console, logs and metrics call this state `held`. If it `mayResume`, its
   * throws were undone in place, so it plays on if no rollback comes.
   */
  | { readonly name: 'held'; readonly untilMs: number; readonly mayRestore: boolean; readonly mayResume?: true }
  /** It ends from its last good tick, with its saves and payouts. If it `mayRestore`, `onRestore` runs first. */
  | { readonly name: 'ending'; readonly mayRestore: boolean }
  | { readonly name: 'over' }

/** What the last process has noted: it crashed in this match's code, did so again, or keeps crashing elsewhere. */
export interface Crash {
  readonly kind: 'blamed' | 'blamed-again' | 'loop'
  /** How many crashes count against the match. */
  readonly strikes: number
  /** Completes "because …". */
  readonly why: string
}

export type RecoveryEvent =
  | { readonly name: 'arrived'; readonly crash: Crash['kind'] | undefined }
  /**
   * An error that the room cannot undo in place. A room has no last good tick before it has completed one, or if nothing
   * records its ticks.
   */
  | { readonly name: 'threw'; readonly hasLastGood: boolean }
  /** The room undoes its throws in place, but they point to the release. */
  | { readonly name: 'suspected' }
  /** A new player needs this very room. */
  | { readonly name: 'newcomer' }
  /** Another room, or an operator, needs a character that this room has locked. */
  | { readonly name: 'row-wanted' }
  /** An operator has closed the room. */
  | { readonly name: 'closed' }
  | { readonly name: 'time' }

/**
 * - `new`: this code was deployed within `ROLLBACK_MS`.
 * - `maybe-new`: the game is not built, so its code is unknown, but the process has started within that time.
 * - `old`: nothing points to such a deploy.
 * - `edited`: the author works on it under `tickmesh dev`, so the next save may fix it.
 */
export type Release = 'new' | 'maybe-new' | 'old' | 'edited'

export interface Facts {
  readonly nowMs: number
  readonly tick: number
  readonly tickRate: number
  readonly release: Release
  /** Whether the match is still on, and has people whose clients wait for the next server. */
  readonly maySuspend: boolean
}

export interface Decision {
  readonly state: RecoveryState
  /**
   * - `enter`: the room takes the new state as it is.
   * - `rewind`: a new room takes it, from the last good tick.
   * - `close`: the room closes as the throw has left it. If it `savesFromWorld`, it goes back to its last save.
   */
  readonly action: 'none' | 'enter' | 'rewind' | 'close'
}

export const OVER: RecoveryState = { name: 'over' }

export function suspended({ nowMs, release }: Facts, mayRestore: boolean): Extract<RecoveryState, { name: 'held' }> {
  return { name: 'held', untilMs: nowMs + (release === 'edited' ? EDIT_MS : ROLLBACK_MS), mayRestore }
}

export function ending(mayRestore: boolean): RecoveryState {
  return { name: 'ending', mayRestore }
}
