/**
 * Keeps one join of a client from paying twice. A *stake* is what an unfinished `async` `onJoin` has committed, and a second
 * run may repeat: a change of a character that is no blind write, or an effect that cannot keep its id. If such a join does
 * not get its welcome, the room refuses the client's automatic retry.
 *
 * A hello does not say whether it is a retry. So the next join of the same client counts as one, and only that join.
 */
import { type CloseReason, NetError, type NetErrorCode, retryOf } from '@tickmesh/shared'
import type { Stay } from '../api/departed-player-guard.ts'
import { joinerOf, RETRY_MS } from '../players/joiner.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Newcomer } from '../players/resume-token.ts'
import { JOIN_STAKES } from '../state/join-stakes-state.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable } from '../state/replicated-table.ts'

interface Join {
  readonly player: ServerPlayer
  /** True once the hook has returned a promise. */
  isPending: boolean
  hasStake: boolean
}

export class JoinStakes implements StateOwner {
  readonly state = JOIN_STAKES
  readonly #table = new ReplicatedTable(JOIN_STAKES)
  readonly #joins = new Map<Stay, Join>()
  readonly #nowMs: () => number

  /** `nowMs` returns the cluster time. */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  get revision(): number {
    return this.#table.revision
  }

  /** Call this before `onJoin`, and `end` when the join is over. */
  begin(player: ServerPlayer): void {
    if (player.who.isBot === true) return
    this.#joins.set(player.stay, { player, isPending: false, hasStake: false })
  }

  /** Call this if `onJoin` has returned a promise. */
  keepOpen(stay: Stay): void {
    const join = this.#joins.get(stay)
    if (join === undefined) return
    join.isPending = true
    this.#record(join)
  }

  /** Does nothing unless that player is joining. */
  add(stay: Stay | undefined): void {
    const join = stay && this.#joins.get(stay)
    if (join === undefined || join.hasStake) return
    join.hasStake = true
    this.#record(join)
  }

  #record({ player: { id, who }, isPending, hasStake }: Join): void {
    const joiner = joinerOf(who)
    if (!isPending || !hasStake || joiner === undefined) return
    for (const oldest of this.#table.values()) {
      if (oldest.untilMs > this.#nowMs() && this.#table.size < JOIN_STAKES.max) break
      this.#table.delete(oldest.id)
    }
    this.#table.set({ id, joiner, untilMs: this.#nowMs() + RETRY_MS })
  }

  /** Ends a join whose hook has failed. Returns the reason that its client gets. */
  fail(player: ServerPlayer, reason: CloseReason): CloseReason {
    const join = this.#joins.get(player.stay)
    const wouldPayAgain = join?.isPending === true && join.hasStake && retryOf(reason.code) !== 'never'
    const told = wouldPayAgain ? notRepeated().reason : reason
    this.end(player, told.code)
    return told
  }

  /** `code` says why the player did not get in. The stake is remembered only if clients retry after that code. */
  end({ id, stay }: ServerPlayer, code?: NetErrorCode): void {
    if (!this.#joins.delete(stay)) return
    // The client's retry replaces a connection whose loss the server has not noticed.
    if (code === 'REPLACED') return
    if (code === undefined || retryOf(code) === 'never') this.#table.delete(id)
  }

  /** Returns true if this join must be refused, and forgets the stake. */
  refuses(who: Newcomer): boolean {
    if (this.#table.size === 0 || who.isBot === true) return false
    const joiner = joinerOf(who)
    // A join that still runs may yet succeed.
    const running = new Set([...this.#joins.values()].map(({ player }) => player.id))
    const own = [...this.#table.values()].filter((stake) => stake.joiner === joiner && !running.has(stake.id))
    const stake = own.find(({ untilMs }) => untilMs > this.#nowMs())
    return stake !== undefined && this.#table.delete(stake.id)
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.#table.note(notes, which)
  }

  adopt({ stateTables }: ResumeContext): void {
    const nowMs = this.#nowMs()
    // The clock of a server that keeps no matches starts again with its process.
    for (const stake of stateTables.rowsOf(JOIN_STAKES))
      if (stake.untilMs > nowMs) this.#table.set({ ...stake, untilMs: Math.min(stake.untilMs, nowMs + RETRY_MS) })
  }
}

/** Clients stop retrying at this code. */
export function notRepeated(): NetError {
  const problem = 'your join did not finish, and part of it has already counted, so it is not repeated automatically.'
  return new NetError('JOIN_REFUSED', problem, 'Join again.')
}
