/** A room's ranked match: lets in only its roster, begins when all are there, and has at most one result. */

import { type CloseReason, NetError } from '@tickmesh/shared'
import { packedBytes } from '../../room/api/check-timer-and-effect-data.ts'
import { RATE_EFFECT } from '../../room/api/ranked-reserved-names.ts'
import { rankedListing } from '../../room/api/room-listing.ts'
import type { Ranked } from '../../room/api/rules-api.ts'
import { RECONNECTABLE_CODES } from '../../room/connection/player-connection.ts'
import type { SideEffectQueue } from '../../room/effects/side-effect-queue.ts'
import type { RoomFeature } from '../../room/extension/room-feature.ts'
import type { Commit } from '../../room/match/commit.ts'
import type { Match } from '../../room/match/match.ts'
import { relist } from '../../room/match/relist.ts'
import type { RoomOptions } from '../../room/match/room-options.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { HookRunner } from '../../room/rules/hook-runner.ts'
import type { TickTimers } from '../../room/rules/tick-timers.ts'
import { accountOf } from '../../store/account.ts'
import { ForfeitTracker } from './forfeit-tracker.ts'
import { ARRIVAL_MS, type Member, type Roster } from './roster.ts'

export interface RankedParts {
  readonly match: Match
  readonly players: readonly ServerPlayer[]
  readonly hooks: HookRunner
  readonly timers: TickTimers
  readonly effects: SideEffectQueue
  readonly commit: Pick<Commit, 'afterLogged'>
  readonly closePolicy: { reason: CloseReason | undefined }
  readonly options: Pick<RoomOptions, 'clock' | 'wallMs'>
}

/** The data of the effect that writes a result. */
export interface Outcome {
  readonly id: string
  readonly queue: string
  readonly places: readonly number[]
  /** When the match began, in ms since 1970. Results of releases up to 0.9.0 lack it. */
  readonly beganMs?: number
  /** `team` is an index of `places`. */
  readonly players: readonly Readonly<{ account: string; name: string; team: number; hasLeft: boolean }>[]
}

const CALLED_OFF: CloseReason = {
  code: 'ROOM_CLOSED',
  message: 'The ranked match is called off, because a player did not come. No rating has changed.',
}

export class RankedMatch implements RoomFeature {
  readonly forRules: Ranked
  readonly #roster: Roster
  readonly #parts: RankedParts
  /** The players of the roster, with the teams that the queue has made, from 1 on. */
  readonly #members: readonly (Member & { readonly team: number })[]
  /** True while `onRankedStart` runs. */
  #isStarting = false
  /** The last tick in which players were removed. -1 before the first tick on this shard. */
  #leftTick = -1
  /** Set while only one team is left. */
  #forfeit: ForfeitTracker | undefined

  /** With an empty roster, the match is over. `calledOff` gets the players who have come in vain. */
  constructor(roster: Roster, parts: RankedParts, calledOff: (present: readonly Member[]) => void) {
    const { queue, teams } = roster
    const { match, timers } = parts
    this.#roster = roster
    this.#parts = parts
    this.#members = teams.flatMap((team, at) => team.map((member) => ({ ...member, team: at + 1 })))
    this.forRules = {
      queue,
      teams: teams.length,
      size: teams[0]?.length ?? 0,
      get state() {
        return match.listing?.ranked ?? 'over'
      },
    }
    match.listing = { ...match.listing, seats: this.#members.length }
    this.#enter(teams.length === 0 ? 'over' : 'waiting')
    // This counts from tick 0, so it is also right in a room that another shard has begun.
    timers.setAlarm(0, ARRIVAL_MS, () => {
      if (this.forRules.state !== 'waiting') return
      this.#enter('over')
      parts.closePolicy.reason ??= CALLED_OFF
      const present = this.#accountsOf(parts.players.filter(isPlaying))
      const stoodUp = this.#members.filter(({ account }) => present.includes(account))
      parts.commit.afterLogged((isLogged) => isLogged && calledOff(stoodUp))
    })
  }

  get keepsOpen(): boolean {
    return this.forRules.state === 'waiting'
  }

  /** Returns 0 for a stranger. */
  teamOf(identity: unknown): number {
    return this.#teamOf(accountOf(identity))
  }

  #teamOf(account: string | undefined): number {
    return this.#teams[this.#members.findIndex((member) => member.account === account)] ?? 0
  }

  /** The team with which each of `#members` is rated. */
  get #teams(): readonly number[] {
    return this.#parts.match.listing?.dealt ?? this.#members.map(({ team }) => team)
  }

  /**
   * Call this when the rules set `player.team`. Rules that deal out teams count their points by these teams. So the roster
   * follows them until the match has begun, and then stays. Returns undefined if the roster is not concerned.
   */
  changeTeam(identity: unknown, team: number): 'dealt' | 'refused' | undefined {
    const { match } = this.#parts
    const { state, teams } = this.forRules
    const isRated = Number.isInteger(team) && team >= 1 && team <= teams
    if (!isRated || state === 'over' || team === this.teamOf(identity)) return undefined
    if (state === 'playing' && !this.#isStarting) return 'refused'
    const at = this.#members.findIndex(({ account }) => account === accountOf(identity))
    relist(match, { ...match.listing, dealt: this.#teams.with(at, team) })
    return 'dealt'
  }

  refuseStranger(identity: unknown): void {
    if (this.forRules.state === 'over') throw new NetError('JOIN_REFUSED', 'this ranked match is over.', 'Queue again.')
    if (this.teamOf(identity) === 0)
      throw new NetError('JOIN_REFUSED', 'this is a ranked match of other players.', 'Queue for a match of your own.')
  }

  joined(): void {
    this.#countTeams()
  }

  #start(): void {
    const { match, hooks } = this.#parts
    this.#enter('playing')
    this.#isStarting = true
    hooks.call('onRankedStart', undefined, (rules, room) => rules.onRankedStart?.(room))
    this.#isStarting = false
    // A team without players cannot be rated, so such rules mean something else by `player.team`.
    if (new Set(this.#teams).size < this.forRules.teams)
      match.listing = { ...match.listing, dealt: this.#members.map(({ team }) => team) }
  }

  /** All who leave together are known at the first, before the rules react to any. */
  beforeLeave(why: CloseReason): void {
    if (this.#leftTick === this.#parts.match.tick) return
    this.#leftTick = this.#parts.match.tick
    this.#countTeams(why)
  }

  /** Only here, after the rules have reacted to who has left, does the server start a match or award a victory. */
  afterRules(): void {
    const { match, players } = this.#parts
    const isFull = players.length === this.#members.length
    if (this.forRules.state === 'waiting' && isFull && players.every(isPlaying)) this.#start()
    if (this.#leftTick < 0) {
      // Another shard may have been waiting for a forfeit.
      this.#leftTick = 0
      this.#countTeams()
    }
    const winner = this.#forfeit?.isWon(match.tick) === true ? this.#forfeit.team : 0
    if (winner !== 0) this.#award(winner)
  }

  // A function of its own: with its closures, `afterRules` would allocate memory in every tick.
  #award(winner: number): void {
    this.#finish(this.#roster.teams.map((_team, at) => (at + 1 === winner ? 1 : 2)))
    this.#parts.hooks.call('onForfeit', undefined, (rules, room) => rules.onForfeit?.(room, winner))
  }

  #countTeams(why?: CloseReason): void {
    if (this.forRules.state !== 'playing') return
    const staying = this.#parts.players.filter(isStaying)
    const [last, rival] = new Set(this.#accountsOf(staying).map((account) => this.#teamOf(account)))
    if (last === undefined) this.#enter('over')
    else this.#forfeit = rival === undefined ? new ForfeitTracker(last, staying, why, this.#parts) : undefined
  }

  rate(places: readonly number[]): boolean {
    const { length } = this.#roster.teams
    if (this.forRules.state !== 'playing' || this.#parts.match.isOver) return false
    const isPlace = (place: number) => Number.isSafeInteger(place) && place >= 1
    if (!Array.isArray(places) || places.length !== length || ![...places].every(isPlace)) {
      const remedy = `Give a place from 1 on for each of the ${length} teams. [2, 1] means that team 2 has won.`
      throw new NetError('BAD_ARGUMENT', `room.rate was called with ${JSON.stringify(places)}.`, remedy)
    }
    // Rules that rate in `onDisconnect` or `onLeave` would let the order decide when one outage has cut all off.
    const { players } = this.#parts
    const isLosingOne = players.some(({ away, awayTicks, leaveReason }) => away && (awayTicks === 0 || leaveReason))
    if (isLosingOne && players.every(({ away }) => away)) return false
    this.#finish(places)
    return true
  }

  #accountsOf(players: readonly ServerPlayer[]): string[] {
    return players.map(accountIn)
  }

  #finish(places: readonly number[]): void {
    const { id, queue } = this.#roster
    const { effects, match } = this.#parts
    const present = this.#accountsOf(this.#parts.players.filter(({ leaveReason }) => leaveReason === undefined))
    const players = this.#members.map(({ account, name }) => ({
      account,
      name,
      team: this.#teamOf(account) - 1,
      hasLeft: !present.includes(account),
    }))
    const { wallMs, clock } = this.#parts.options
    const beganMs = Math.floor((wallMs?.() ?? clock.nowMs()) - (match.tick * 1000) / match.game.tickRate)
    const data = { id, queue, places: [...places], beganMs, players } satisfies Outcome
    match.transaction.onCommit(() => effects.add(match.openTick, RATE_EFFECT, { data, bytes: packedBytes(data) }))
    this.#enter('over')
  }

  /** Standbys get the state with the listing. */
  #enter(ranked: Ranked['state']): void {
    const { match } = this.#parts
    match.transaction.onCommit(() => {
      this.#forfeit = undefined
    })
    relist(match, rankedListing(match.listing, ranked))
  }
}

/** False for a player who has left or was removed, even if it still has its seat. */
function isStaying({ leaveReason, connection: { endReason } }: ServerPlayer): boolean {
  return leaveReason === undefined && (endReason === undefined || RECONNECTABLE_CODES.has(endReason.code))
}

function isPlaying({ seated, connection }: ServerPlayer): boolean {
  return seated && !connection.isEnding
}

function accountIn({ who }: ServerPlayer): string {
  return accountOf(who.identity) ?? ''
}
