/** A room's ranked match: lets in only its roster, begins when all are there, and has at most one result. */
import { type CloseReason, NetError } from '@tickmesh/shared'
import { accountOf } from '../../store/account.ts'
import type { Effects } from '../effects/effects.ts'
import type { Match } from '../match.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Hooks } from '../rules/hooks.ts'
import { packedBytes } from '../rules/named-data.ts'
import type { Ranked } from '../rules/rules-api.ts'
import type { TickTimers } from '../rules/tick-timers.ts'
import { ARRIVAL_MS, RATE_EFFECT, type Roster } from './roster.ts'

export interface RankedParts {
  readonly match: Match
  readonly players: readonly ServerPlayer[]
  readonly hooks: Hooks
  readonly timers: TickTimers
  readonly effects: Effects
  readonly end: { reason: CloseReason | undefined }
  dismiss(player: ServerPlayer, reason: CloseReason): void
}

/** The data of the effect that writes a result. */
export interface Outcome {
  readonly id: string
  readonly queue: string
  readonly places: readonly number[]
  /** `team` is an index of `places`. */
  readonly players: readonly Readonly<{ account: string; name: string; team: number; hasLeft: boolean }>[]
}

/** For this long, a player who changes to another tab does not count as a leaver. */
const CHANGE_TAB_MS = 10_000
const REPLACED: CloseReason = { code: 'REPLACED', message: 'You play this match in another tab now. Continue there.' }
const CALLED_OFF: CloseReason = {
  code: 'ROOM_CLOSED',
  message: 'The ranked match is called off, because a player did not come. No rating has changed.',
}

export class RankedMatch {
  readonly forRules: Ranked
  readonly #roster: Roster
  readonly #parts: RankedParts
  /** The team of each account, from 1 on. */
  readonly #teams: ReadonlyMap<string, number>
  readonly #changingTab = new Map<string, { cancel(): void }>()

  /** With an empty roster, the match is over. */
  constructor(roster: Roster, parts: RankedParts) {
    const { queue, teams } = roster
    const { match, timers } = parts
    this.#roster = roster
    this.#parts = parts
    this.#teams = new Map(teams.flatMap((team, at) => team.map(({ account }) => [account, at + 1] as const)))
    this.forRules = {
      queue,
      teams: teams.length,
      size: teams[0]?.length ?? 0,
      get state() {
        return match.listing?.ranked ?? 'over'
      },
    }
    match.listing = { ...match.listing, state: 'closed', seats: this.#teams.size }
    this.#enter(teams.length === 0 ? 'over' : 'waiting')
    // This counts from tick 0, so it is also right in a room that another shard has begun.
    timers.after(0, ARRIVAL_MS, () => {
      if (this.forRules.state !== 'waiting') return this.#judgeForfeit()
      this.#enter('over')
      parts.end.reason ??= CALLED_OFF
    })
  }

  /** Returns 0 for a stranger. */
  teamOf(identity: unknown): number {
    return this.#teams.get(accountOf(identity) ?? '') ?? 0
  }

  refuseStranger(identity: unknown): void {
    if (this.forRules.state === 'over') throw new NetError('JOIN_REFUSED', 'this ranked match is over.', 'Queue again.')
    if (this.teamOf(identity) === 0)
      throw new NetError('JOIN_REFUSED', 'this is a ranked match of other players.', 'Queue for a match of your own.')
  }

  /** Call this before a newcomer gets a seat. Throws JOIN_REFUSED, or NOT_READY while its other tab leaves. */
  admit(identity: unknown): void {
    this.refuseStranger(identity)
    const { match, players, timers, dismiss } = this.#parts
    const account = accountOf(identity) ?? ''
    const earlier = players.find((player) => accountIn(player) === account)
    if (earlier === undefined) return
    dismiss(earlier, REPLACED)
    const giveUp = (): void => {
      this.#changingTab.delete(account)
      this.#judgeForfeit()
    }
    if (!this.#changingTab.has(account)) this.#changingTab.set(account, timers.after(match.tick, CHANGE_TAB_MS, giveUp))
    throw new NetError('NOT_READY', 'your other tab still has the seat, and leaves it now.', 'Try again in a second.')
  }

  /** Call this after `onJoin`. */
  joined(player: ServerPlayer): void {
    const { players, hooks } = this.#parts
    this.#changingTab.get(accountIn(player))?.cancel()
    this.#changingTab.delete(accountIn(player))
    const here = players.filter(({ seated, leaveReason }) => seated && leaveReason === undefined)
    if (this.forRules.state !== 'waiting' || here.length < this.#teams.size) return
    this.#enter('playing')
    hooks.call('onRankedStart', undefined, (rules, room) => rules.onRankedStart?.(room))
  }

  /** Call this when a player is no longer in the list of players. */
  left(): void {
    this.#judgeForfeit()
  }

  rate(places: readonly number[]): boolean {
    const { length } = this.#roster.teams
    if (this.forRules.state !== 'playing' || this.#parts.match.isOver) return false
    const isPlace = (place: number) => Number.isSafeInteger(place) && place >= 1
    if (!Array.isArray(places) || places.length !== length || ![...places].every(isPlace)) {
      const remedy = `Give a place from 1 on for each of the ${length} teams. [2, 1] means that team 2 has won.`
      throw new NetError('BAD_ARGUMENT', `room.rate was called with ${JSON.stringify(places)}.`, remedy)
    }
    this.#finish(places, this.#accountsOf(this.#parts.players.filter(({ leaveReason }) => leaveReason === undefined)))
    return true
  }

  /** Without this, a loser could escape by leaving, because the winner would then leave, too. */
  #judgeForfeit(): void {
    if (this.forRules.state !== 'playing') return
    const present = this.#accountsOf(this.#parts.players)
    const [winner, rival] = new Set(present.map((account) => this.teamOf(account)))
    if (rival !== undefined || winner === undefined) return
    const places = this.#roster.teams.map((_team, at) => (at + 1 === winner ? 1 : 2))
    this.#finish(places, present)
    this.#parts.hooks.call('onForfeit', undefined, (rules, room) => rules.onForfeit?.(room, winner))
  }

  #accountsOf(players: readonly ServerPlayer[]): string[] {
    return [...players.map(accountIn), ...this.#changingTab.keys()]
  }

  #finish(places: readonly number[], present: readonly string[]): void {
    const { id, queue, teams } = this.#roster
    const { effects, match } = this.#parts
    const players = teams.flatMap((members, team) =>
      members.map(({ account, name }) => ({ account, name, team, hasLeft: !present.includes(account) })),
    )
    const data = { id, queue, places: [...places], players } satisfies Outcome
    effects.add(match.openTick, RATE_EFFECT, { data, bytes: packedBytes(data) })
    this.#enter('over')
  }

  /** Standbys get the state with the listing. The queue reads the attribute. */
  #enter(ranked: Ranked['state']): void {
    const { match } = this.#parts
    match.listing = { ...match.listing, ranked, attributes: { ...match.listing?.attributes, private: true, ranked } }
  }
}

function accountIn({ who }: ServerPlayer): string {
  return accountOf(who.identity) ?? ''
}
