/**
 * Sends each client the changes of its view of the private state. A message depends only on the values of two views of
 * that client, and there is none if they are equal.
 */
import { NetError, type Viewer } from '@tickmesh/shared'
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

/** The view that a client has, and the state and team for which `view` was called last. */
interface Shown {
  view: View
  state: object | undefined
  team?: number | undefined
}

export interface ViewChange {
  readonly bytes: Uint8Array
  readonly patch: AttributePatch
  /** True if the patch applies to an empty view. */
  readonly isWhole: boolean
}

/** Gets the error of a view function. `player` is undefined for the spectators' view. */
type ViewFailed = (error: unknown, player: ServerPlayer | undefined) => void

export class StateViews {
  /** Set in a room that allows spectators. */
  onSpectatorChange: ((change: ViewChange) => void) | undefined = undefined
  readonly #state: PrivateState
  readonly #players: readonly ServerPlayer[]
  readonly #onFailed: ViewFailed
  readonly #shown = new WeakMap<ServerPlayer, Shown>()
  readonly #ofSpectators: Shown = { view: {}, state: undefined }
  readonly #initial: View
  readonly #differences: SharedDifferences = new Map()
  #toldAll: object | undefined

  constructor(state: PrivateState, players: readonly ServerPlayer[], onFailed: ViewFailed) {
    this.#state = state
    this.#initial = state.now
    this.#players = players
    this.#onFailed = onFailed
  }

  /** Returns the message that follows a player's welcome. */
  whole(player: ServerPlayer): Uint8Array {
    const shown = this.#shown.get(player) ?? { view: {}, state: undefined }
    this.#shown.set(player, shown)
    this.#update(shown, player)
    return packWholeView(shown.view)
  }

  /** The newest view that a player was sent. */
  sentTo(player: ServerPlayer): View | undefined {
    return this.#shown.get(player)?.view
  }

  tell(player: ServerPlayer): void {
    const { seated, presence, connection } = player
    // The rules may have removed all that `view` needs for a player who leaves.
    if (!seated || presence.state !== 'here' || connection.isEnding || connection.welcome === 'missing') return
    const shown = this.#shown.get(player)
    const change = shown && this.#change(shown, player)
    if (change !== undefined) connection.send(change.bytes)
  }

  tellAll(): void {
    if (this.#toldAll === this.#state.now && !this.#hasTeamChanged()) return
    this.#toldAll = this.#state.now
    for (const player of this.#players) this.tell(player)
    this.#tellSpectators()
    if (this.#differences.size > 0) this.#differences.clear()
  }

  #hasTeamChanged(): boolean {
    for (let i = 0; i < this.#players.length; i++) {
      const player = this.#players[i] as ServerPlayer
      const shown = this.#shown.get(player)
      if (shown !== undefined && !Object.is(shown.team, player.forRules.team)) return true
    }
    return false
  }

  #tellSpectators(): void {
    if (this.onSpectatorChange === undefined) return
    const shown = this.#ofSpectators
    const change = shown.state === undefined ? this.wholeForSpectators() : this.#change(shown, undefined)
    if (change !== undefined) this.onSpectatorChange(change)
  }

  /** Later changes for spectators build on this one. */
  wholeForSpectators(): ViewChange {
    this.#update(this.#ofSpectators, undefined)
    const { view } = this.#ofSpectators
    return { bytes: packWholeView(view), patch: { set: view }, isWhole: true }
  }

  /** The view of a spectator whose delay reaches back before the match's first tick. */
  beforeFirstTick(): View {
    const shown = { view: {}, state: undefined }
    this.#update(shown, undefined, this.#initial)
    return shown.view
  }

  #change(shown: Shown, player: ServerPlayer | undefined): ViewChange | undefined {
    const before = shown.view
    this.#update(shown, player)
    const patch = shown.view === before ? undefined : diffViews(before, shown.view, this.#differences)
    return patch && { bytes: packViewPatch(before, shown.view, patch), patch, isWhole: false }
  }

  /** If `view` fails, the client keeps the view that it has. */
  #update(shown: Shown, player: ServerPlayer | undefined, now = this.#state.now): void {
    const { definition } = this.#state
    const team = player?.forRules.team
    if (shown.state === now && Object.is(shown.team, team)) return
    shown.state = now
    shown.team = team
    try {
      shown.view = checkedView(ignoreRejection(definition.view?.(now, player && viewerOf(player))))
    } catch (error) {
      this.#onFailed(explained(error, player === undefined), player)
    }
  }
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
