/**
 * Sends each client the changes of its view of the private state. A message depends only on the values of two views of
 * that client, and there is none if they are equal. A client whose view fails is not connected.
 */
import { type CloseReason, NetError, type Viewer } from '@tickmesh/shared'
import {
  type AttributePatch,
  diffViews,
  type PlainObject,
  packViewPatch,
  packWholeView,
  type SharedDifferences,
} from '@tickmesh/shared/internal'
import { ignoreRejection } from '../../log/catch-game-errors.ts'
import type { PrivateState } from '../match/private-state.ts'
import { checkedView } from '../match/state-limits.ts'
import type { ServerPlayer } from './player.ts'

type View = Readonly<PlainObject>

/** What a client learns if its view fails. It tries to connect again, and ends with this reason if it gives up. */
export const VIEW_FAILED: CloseReason = {
  code: 'INTERNAL',
  message: 'The game has an error, so it cannot show you the match. Try again in a minute.',
}

/** The reason that `onDisconnect` gets. With `CONNECTION_LOST`, the player keeps its seat. */
const LOST_TO_VIEW: CloseReason = { code: 'CONNECTION_LOST', message: "The player's `view` has failed." }

/** `view` has thrown the `cause`, or has returned something that is refused. */
export class ViewFailure extends Error {}

interface Shown {
  /** The view that the client has. Undefined before its first, and for spectators after a failure. */
  sent?: View | undefined
  /** The newest call of `view`. */
  call?: { readonly state: object; readonly team: number | undefined; readonly result: View | ViewFailure }
}

export interface ViewChange {
  readonly bytes: Uint8Array
  readonly patch: AttributePatch
  /** True if the patch applies to an empty view. */
  readonly isWhole: boolean
}

/** From `failed` on, spectators have no view, until a whole one follows. */
export type SpectatorViewChange = ViewChange | 'failed'

/** Gets the error of a view function. `player` is undefined for the spectators' view. */
type ViewFailed = (error: unknown, player: ServerPlayer | undefined) => void

export class StateViews {
  /** Set in a room that allows spectators. */
  onSpectatorChange: ((change: SpectatorViewChange) => void) | undefined = undefined
  readonly #state: PrivateState
  readonly #players: readonly ServerPlayer[]
  readonly #onFailed: ViewFailed
  readonly #shown = new WeakMap<ServerPlayer, Shown>()
  readonly #ofSpectators: Shown = {}
  readonly #initial: View
  readonly #differences: SharedDifferences = new Map()
  #toldAll: object | undefined

  constructor(state: PrivateState, players: readonly ServerPlayer[], onFailed: ViewFailed) {
    this.#state = state
    this.#initial = state.now
    this.#players = players
    this.#onFailed = onFailed
  }

  /** Throws a `ViewFailure`. Call this before `onJoin` commits, so that the throw undoes the join. */
  checkNewcomer(player: ServerPlayer): void {
    const result = this.#resultFor(this.#shownTo(player), player, this.#state.current)
    if (result instanceof ViewFailure) throw result
  }

  /** Throws a NetError if a player who wants to return to its seat has no view. */
  refuseIfFailing(player: ServerPlayer): void {
    if (player.seated && this.#viewFor(this.#shownTo(player), player) === undefined)
      throw new NetError(VIEW_FAILED.code, VIEW_FAILED.message, '')
  }

  /** Returns the message that follows a player's welcome. If there is none, it has disconnected the player. */
  whole(player: ServerPlayer): Uint8Array | undefined {
    const shown = this.#shownTo(player)
    shown.sent = this.#viewFor(shown, player)
    return shown.sent === undefined ? void disconnect(player) : packWholeView(shown.sent)
  }

  /** The newest view that a player was sent. */
  sentTo(player: ServerPlayer): View | undefined {
    return this.#shown.get(player)?.sent
  }

  tell(player: ServerPlayer): void {
    const { seated, presence, connection } = player
    // The rules may have removed all that `view` needs for a player who leaves.
    if (!seated || presence.state !== 'here' || connection.isEnding || connection.welcome === 'missing') return
    const shown = this.#shownTo(player)
    const view = this.#viewFor(shown, player)
    if (view === undefined) return disconnect(player)
    const change = this.#changeTo(view, shown)
    if (change !== undefined) connection.send(change.bytes)
  }

  tellAll(): void {
    const hasStateChanged = this.#toldAll !== this.#state.now
    if (!hasStateChanged && !this.#isAnyOutdated()) return
    this.#toldAll = this.#state.now
    for (const player of this.#players) this.tell(player)
    if (hasStateChanged) this.tellSpectators()
    if (this.#differences.size > 0) this.#differences.clear()
  }

  #isAnyOutdated(): boolean {
    for (let i = 0; i < this.#players.length; i++) {
      const player = this.#players[i] as ServerPlayer
      const shown = this.#shown.get(player)
      if (shown?.call === undefined) continue
      // `refuseIfFailing` may have called `view` for the new team, and has sent nothing.
      const isUnsent = shown.call.result !== shown.sent && player.connection.isOpen
      if (isUnsent || !Object.is(shown.call.team, player.forRules.team)) return true
    }
    return false
  }

  tellSpectators(onChange = this.onSpectatorChange): void {
    if (onChange === undefined) return
    const shown = this.#ofSpectators
    const view = this.#viewFor(shown, undefined)
    if (view === undefined) shown.sent = undefined
    const change = view === undefined ? 'failed' : this.#changeTo(view, shown)
    if (change !== undefined) onChange(change)
  }

  /** The view of a spectator whose delay reaches back before the match's first tick. */
  beforeFirstTick(): View | 'failed' {
    return this.#viewFor({}, undefined, this.#initial) ?? 'failed'
  }

  #shownTo(player: ServerPlayer): Shown {
    const shown = this.#shown.get(player) ?? {}
    this.#shown.set(player, shown)
    return shown
  }

  #changeTo(view: View, shown: Shown): ViewChange | undefined {
    const before = shown.sent
    shown.sent = view
    if (before === undefined) return { bytes: packWholeView(view), patch: { set: view }, isWhole: true }
    const patch = view === before ? undefined : diffViews(before, view, this.#differences)
    return patch && { bytes: packViewPatch(before, view, patch), patch, isWhole: false }
  }

  /** Reports a failure, and then returns undefined. */
  #viewFor(shown: Shown, player: ServerPlayer | undefined, state: object = this.#state.now): View | undefined {
    const result = this.#resultFor(shown, player, state)
    return result instanceof ViewFailure ? void this.#onFailed(result.cause, player) : result
  }

  #resultFor(shown: Shown, player: ServerPlayer | undefined, state: object): View | ViewFailure {
    const team = player?.forRules.team
    if (shown.call?.state !== state || !Object.is(shown.call.team, team))
      shown.call = { state, team, result: this.#callView(state, player) }
    return shown.call.result
  }

  #callView(state: object, player: ServerPlayer | undefined): View | ViewFailure {
    try {
      return checkedView(ignoreRejection(this.#state.definition.view?.(state, player && viewerOf(player))))
    } catch (error) {
      return new ViewFailure('`view` has failed', { cause: explained(error, player === undefined) })
    }
  }
}

function disconnect({ connection }: ServerPlayer): void {
  connection.endReason ??= LOST_TO_VIEW
  connection.end(VIEW_FAILED)
}

function viewerOf({ forRules: { id, seat, identity, isBot, team } }: ServerPlayer): Viewer {
  return { id, seat, identity, isBot, team }
}

const WRITE_TO_FROZEN = /read.?only|not extensible|cannot delete|non-configurable|unable to delete/i

function explained(error: unknown, isForSpectators: boolean): unknown {
  if (!(error instanceof TypeError)) return error
  if (!WRITE_TO_FROZEN.test(error.message)) {
    if (!isForSpectators) return error
    const problem = `\`view\` has failed for spectators, whose viewer is undefined: ${error.message}.`
    return Object.assign(new NetError('BAD_ARGUMENT', problem, 'Write `viewer?.seat`.'), { cause: error })
  }
  const problem = `\`view\` has tried to change the state: ${error.message}.`
  const explanation = new NetError('READ_ONLY', problem, 'Change a copy, as with `toSorted` instead of `sort`.')
  return Object.assign(explanation, { cause: error })
}
