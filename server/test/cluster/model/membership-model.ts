/**
 * A model of one room's owner while memberships and leases change, for the model checker `explore`. It uses the
 * server's own rules. A test can replace a rule, or make shards do something wrong, and check that the model checker
 * finds it.
 *
 * The checker tries every order of these events:
 * - lease requests and grants, which can be lost, late or reordered
 * - votes for any removal that the test scenario proposes, even if the removed shard is alive
 * - changes of the voters, also of a voter that stays a member
 * - installations of memberships, and reports to the coordinator
 * - messages from a coordinator to a new owner
 * - deaths, stalls, moves of the room, and slow clocks
 *
 * Simplifications:
 * - The shards always agree on one next membership.
 * - Only the shard that runs the room asks for leases. In the last membership of a scenario it always has a lease.
 * - Only the clocks that the scenario names can be slow.
 * - Losing a message is the same as not sending it, and no answer arrives twice.
 * - Any member may become the next owner, as if all had a copy of the room.
 */

import type { LeaseTimes, MembershipRules } from '../../../src/cluster/membership/lease-rules.ts'
import { majorityOf } from '../../../src/core/membership.ts'
import type { MembershipId } from '../../../src/core/membership-id.ts'
import type { Model } from './explore.ts'
import { epochOf, type Layout, type LeaseMessage, layoutOf, packMessage, unpackMessage, WORDS } from './layout.ts'

/** Bugs that a test can put into the simulated shards on purpose, to see that the model checker finds them. */
export type Mistake =
  | 'self-grants-after-vote'
  | 'acts-after-stall-without-looking'
  | 'names-before-all-claims'
  | 'joiner-takes-over-at-once'
  | 'word-of-an-older-view'
  | 'removed-life-returns'
  | 'former-voter-grants'
  | 'former-voter-votes'

export interface ViewCase {
  readonly lives: number
  /**
   * For each membership: the lists of members that are possible. The voters choose one of them. Shard 0 runs the room
   * at first.
   */
  readonly views: readonly (readonly (readonly number[])[])[]
  /** For each membership: its voters. By default all members are voters. */
  readonly voters?: readonly (readonly number[])[]
  /**
   * For each membership, the shard that coordinates the room. If this shard is not a member, the first member does it.
   */
  readonly homes: readonly number[]
  readonly rules: MembershipRules
  readonly times: LeaseTimes
  /** At most this many lease messages can be on the way at the same time. */
  readonly messages: number
  readonly deaths?: number
  /** How often an owner may release the room. The coordinator then chooses another owner. */
  readonly handOvers?: number
  readonly stalls?: number
  /** Shards with slow clocks, which may skip one tick in three. */
  readonly slow?: readonly number[]
  /** Shards that ignore new memberships, but still answer lease requests. */
  readonly behind?: readonly number[]
  readonly mistake?: Mistake
}

type State = number[]
type Emit = (next: State, step: string) => void

export class ViewModel implements Model<State> {
  readonly initial: readonly State[]
  readonly #case: ViewCase
  readonly #at: Layout
  readonly #ids: readonly MembershipId[]
  /** A lease ends after at most this many ticks, even on a slow clock. */
  readonly #old: number
  readonly #last: number
  /** `[membership][shard]`: whether a later membership may remove the shard. */
  readonly #removable: readonly (readonly boolean[])[]
  /** `[membership][shard]`: whether the shard coordinates the room in this membership or in a later one. */
  readonly #homely: readonly (readonly boolean[])[]

  constructor(viewCase: ViewCase) {
    this.#case = viewCase
    this.#at = layoutOf(viewCase.lives, viewCase.views.length, viewCase.messages)
    this.#ids = [0, ...viewCase.views.keys()].map((_, number) => ({ generation: 1, number }))
    this.#old = Math.max(3, Math.ceil(viewCase.times.leaseMs * viewCase.times.clockBound))
    this.#last = viewCase.views.length
    const table = (of: (shardId: number, view: number) => boolean): boolean[][] =>
      this.#ids.map((_, view) => Array.from({ length: viewCase.lives }, (_shardId, shardId) => of(shardId, view)))
    this.#removable = table((shardId, view) => this.#mayBeRemoved(shardId, view))
    this.#homely = table((shardId, view) => this.#mayBeHome(shardId, view))
    this.initial = [this.#first()]
  }

  key(state: State): string {
    return String.fromCharCode(...state)
  }

  violation(state: State): string | undefined {
    const at = this.#at
    let acting = -1
    for (let shardId = 0; shardId < at.lives; shardId++) {
      if (!this.#acts(state, shardId)) continue
      if (acting >= 0) return `shards ${acting} and ${shardId} act at once`
      acting = shardId
      const view = get(state, at.view + shardId)
      for (let number = 2; number < view; number++) {
        const before = this.#members(state, number - 1).includes(shardId)
        if (before && !this.#members(state, number).includes(shardId))
          return `shard ${shardId} was removed by view ${number}, and acts in view ${view}`
      }
      if (get(state, at.runs + shardId) < get(state, at.newest)) return `shard ${shardId} acts in an epoch that is over`
    }
    return undefined
  }

  successors(state: State, emit: Emit): void {
    if (this.#isSettled(state)) return
    const out: Emit = (next, step) => {
      this.#settle(next)
      emit(next, step)
    }
    this.#time(state, out)
    this.#inFlight(state, out)
    for (let shardId = 0; shardId < this.#at.lives; shardId++) {
      if (get(state, this.#at.over + shardId) !== 0) continue
      this.#faults(state, shardId, out)
      if (isStalled(get(state, this.#at.stall + shardId))) continue
      this.#ask(state, shardId, out)
      if (this.#case.behind?.includes(shardId)) continue
      this.#vote(state, shardId, out)
      this.#install(state, shardId, out)
      this.#home(state, shardId, out)
      this.#words(state, shardId, out)
    }
  }

  /** Returns whether the room has an owner that can no longer change. */
  #isSettled(state: State): boolean {
    const at = this.#at
    if (get(state, at.handOvers) > 0 || get(state, at.words) !== 0) return false
    let running = 0
    for (let shardId = 0; shardId < at.lives; shardId++) {
      if (get(state, at.over + shardId) !== 0) continue
      const view = get(state, at.view + shardId)
      const runs = get(state, at.runs + shardId) !== 0
      if (view === this.#last) running += runs ? 1 : 0
      else if (runs || this.#case.behind?.includes(shardId) !== true || this.#homeOf(state, view) === shardId)
        return false
    }
    return running > 0
  }

  #first(): State {
    const at = this.#at
    const state: State = new Array(at.size).fill(0)
    for (let shardId = 0; shardId < at.lives; shardId++) {
      if (this.#case.slow?.includes(shardId)) state[at.paced + shardId] = this.#case.times.leaseMs
      const isMember = this.#case.views[0]?.[0]?.includes(shardId) ?? false
      state[at.view + shardId] = isMember ? 1 : 0
      for (let voter = 0; voter < at.lives; voter++) state[at.granted + voter * at.lives + shardId] = this.#old
      if (isMember) state[at.claims + 1] = get(state, at.claims + 1) | ((shardId === 0 ? 2 : 1) << (2 * shardId))
    }
    state[at.chosen + 1] = 1
    state[at.decided + 1] = 1
    state[at.owner + 1] = 1
    state[at.named + 1] = 1
    state[at.runs] = epochOf(1, 1)
    state[at.deaths] = this.#case.deaths ?? 0
    state[at.handOvers] = this.#case.handOvers ?? 0
    state[at.stalls] = this.#case.stalls ?? 0
    return state
  }

  /** Makes equivalent states equal: sorts the messages, and clears data that will not be read again. */
  #settle(state: State): void {
    const at = this.#at
    sortSlots(state, at.messages, this.#case.messages)
    this.#forgetBooks(state)
    for (let shardId = 0; shardId < at.lives; shardId++) this.#forget(state, shardId)
    this.#dropUseless(state)
    sortSlots(state, at.messages, this.#case.messages)
    sortSlots(state, at.words, WORDS)
    for (let shardId = 0; shardId < at.lives; shardId++) {
      const epoch = get(state, at.runs + shardId)
      if (epoch > get(state, at.newest) && this.#acts(state, shardId)) state[at.newest] = epoch
    }
  }

  #forgetBooks(state: State): void {
    const at = this.#at
    for (let view = 1; view <= this.#last; view++) {
      if (get(state, at.decided + view) === 0) break
      const coordinator = this.#homeOf(state, view)
      if (get(state, at.over + coordinator) === 0 && get(state, at.view + coordinator) <= view) continue
      for (const book of [at.claims, at.owner, at.named]) state[book + view] = 0
    }
  }

  /** Clears those values of a shard that the shard will never read again. */
  #forget(state: State, shardId: number): void {
    const at = this.#at
    const view = get(state, at.view + shardId)
    const votes = Math.max(view, get(state, at.voted + shardId))
    const uses = get(state, at.runs + shardId) !== 0
    for (let other = 0; other < at.lives; other++) {
      if (view === this.#last || !uses) state[at.grants + shardId * at.lives + other] = 0
      if (!this.#removable[votes]?.[other]) state[at.granted + shardId * at.lives + other] = this.#old
    }
    if (!this.#homely[view]?.[shardId]) state[at.wait + shardId] = 0
  }

  /** Removes messages that would change nothing. */
  #dropUseless(state: State): void {
    const at = this.#at
    for (let slot = at.messages; slot < at.messages + this.#case.messages; slot++) {
      const packed = get(state, slot)
      if (packed === 0) return // The messages are sorted, so all messages after an empty one are empty.
      const { kind, holder, voter, view, elapsed } = unpackMessage(packed)
      const left = this.#case.rules.grantEndMs(-elapsed, 0, this.#case.times)
      const has = get(state, at.grants + holder * at.lives + voter)
      const isRefused = kind === 'ask' && get(state, at.view + voter) >= view && !this.#mayGrant(state, voter, view)
      const isLast = get(state, at.view + holder) === this.#last
      if (isRefused || isLast || (has >> 3 === view && left <= (has & 7))) state[slot] = 0
    }
  }

  /** Whether a membership after `number` may remove the shard. */
  #mayBeRemoved(shardId: number, number: number): boolean {
    const { views } = this.#case
    for (let later = Math.max(1, number); later < views.length; later++) {
      const stays = views[later]?.every((members) => members.includes(shardId)) ?? true
      if (!stays) return true
    }
    return false
  }

  #mayBeHome(shardId: number, from: number): boolean {
    for (let view = Math.max(1, from); view <= this.#last; view++) {
      const alternatives = this.#case.views[view - 1] ?? []
      if (alternatives.some((members) => this.#homeAmong(members, view) === shardId)) return true
    }
    return false
  }

  #members(state: State, view: number): readonly number[] {
    return this.#case.views[view - 1]?.[get(state, this.#at.chosen + view) - 1] ?? []
  }

  #voters(state: State, view: number): readonly number[] {
    return this.#case.voters?.[view - 1] ?? this.#members(state, view)
  }

  /** The shards that act as voters. With the given mistake, the voters of the membership before still do. */
  #actingVoters(state: State, view: number, mistake: Mistake): readonly number[] {
    const voters = this.#voters(state, view)
    return this.#case.mistake === mistake ? [...new Set([...voters, ...this.#voters(state, view - 1)])] : voters
  }

  #id(view: number): MembershipId {
    return this.#ids[view] ?? { generation: 0, number: 0 }
  }

  #acts(state: State, shardId: number): boolean {
    const at = this.#at
    const stall = get(state, at.stall + shardId)
    const view = get(state, at.view + shardId)
    if (get(state, at.runs + shardId) === 0 || view === 0 || isStalled(stall)) return false
    if (stall === 3 || view === this.#last) return true
    const ends: number[] = []
    for (let voter = 0; voter < at.lives; voter++) {
      const grant = get(state, at.grants + shardId * at.lives + voter)
      if (grant !== 0 && this.#case.rules.grantCounts(this.#id(view), this.#id(grant >> 3))) ends.push(grant & 7)
    }
    const end = this.#case.rules.leaseEndMs(ends, this.#voters(state, view).length)
    return this.#case.rules.mayAct(0, end)
  }

  #time(state: State, emit: Emit): void {
    const at = this.#at
    const slow = (this.#case.slow ?? []).filter((shardId) => get(state, at.over + shardId) === 0)
    for (let mask = 0; mask < 1 << slow.length; mask++) {
      const skipping = slow.filter((_, index) => mask & (1 << index))
      if (skipping.some((shardId) => get(state, at.paced + shardId) < this.#case.times.leaseMs)) continue
      const next = state.slice()
      for (let shardId = 0; shardId < at.lives; shardId++) {
        if (get(state, at.over + shardId) !== 0) continue
        if (skipping.includes(shardId)) next[at.paced + shardId] = 0
        else this.#advance(next, shardId, slow.includes(shardId))
      }
      emit(next, skipping.length > 0 ? `a tick passes, but not for ${skipping.join(' and ')}` : 'a tick passes')
    }
  }

  #advance(state: State, shardId: number, isSlow: boolean): void {
    const at = this.#at
    if (isSlow) state[at.paced + shardId] = Math.min(this.#case.times.leaseMs, get(state, at.paced + shardId) + 1)
    state[at.wait + shardId] = Math.max(0, get(state, at.wait + shardId) - 1)
    if (get(state, at.stall + shardId) === 3) state[at.stall + shardId] = 0
    for (let other = 0; other < at.lives; other++) {
      const grant = at.grants + shardId * at.lives + other
      if (get(state, grant) !== 0) state[grant] = (get(state, grant) & 7) > 1 ? get(state, grant) - 1 : 0
      const granted = at.granted + shardId * at.lives + other
      state[granted] = Math.min(this.#old, get(state, granted) + 1)
    }
    for (let slot = at.messages; slot < at.messages + this.#case.messages; slot++) {
      const packed = get(state, slot)
      if (packed === 0) continue
      const message = unpackMessage(packed)
      if (message.holder !== shardId) continue
      const elapsed = Math.min(this.#old, message.elapsed + 1)
      // A lease can end before the message that grants it arrives.
      const isUseless = this.#case.rules.grantEndMs(-elapsed, 0, this.#case.times) <= 0
      state[slot] = isUseless ? 0 : packMessage({ ...message, elapsed })
    }
  }

  /** Delivers lease requests and answers. */
  #inFlight(state: State, emit: Emit): void {
    const at = this.#at
    for (let slot = at.messages; slot < at.messages + this.#case.messages; slot++) {
      const packed = get(state, slot)
      if (packed === 0 || packed === get(state, slot - 1)) continue
      const message = unpackMessage(packed)
      const to = message.kind === 'ask' ? message.voter : message.holder
      if (get(state, at.over + to) !== 0 || isStalled(get(state, at.stall + to))) continue
      if (message.kind === 'ask') this.#asked(state, slot, message, emit)
      else this.#answered(state, slot, message, emit)
    }
  }

  #asked(state: State, slot: number, message: LeaseMessage, emit: Emit): void {
    const at = this.#at
    const { holder, voter } = message
    if (!this.#mayGrant(state, voter, message.view)) return
    const next = state.slice()
    next[at.granted + voter * at.lives + holder] = 0
    next[slot] = packMessage({ ...message, kind: 'answer', view: get(state, at.view + voter) })
    emit(next, `${voter} grants to ${holder} in view ${get(state, at.view + voter)}`)
  }

  #mayGrant(state: State, voter: number, asked: number): boolean {
    const voted = get(state, this.#at.voted + voter)
    const installed = get(state, this.#at.view + voter)
    if (installed === 0) return false
    return this.#case.rules.mayGrant(this.#id(installed), voted === 0 ? undefined : this.#id(voted), this.#id(asked))
  }

  #answered(state: State, slot: number, { holder, voter, view, elapsed }: LeaseMessage, emit: Emit): void {
    const at = this.#at
    const next = state.slice()
    next[slot] = 0
    const left = this.#case.rules.grantEndMs(-elapsed, 0, this.#case.times)
    const counts = this.#case.rules.grantCounts(this.#id(get(state, at.view + holder)), this.#id(view))
    const grant = at.grants + holder * at.lives + voter
    if (counts && left > (get(state, grant) & 7)) next[grant] = view * 8 + left
    emit(next, `${holder} gets the grant of ${voter}`)
  }

  #faults(state: State, shardId: number, emit: Emit): void {
    const at = this.#at
    const name = `shard ${shardId}`
    if (get(state, at.deaths) > 0 && get(state, at.view + shardId) > 0) {
      const next = state.slice()
      next[at.deaths] = get(state, at.deaths) - 1
      this.#end(next, shardId, 1)
      emit(next, `${name} dies`)
    }
    const stall = get(state, at.stall + shardId)
    if (isStalled(stall)) {
      const next = state.slice()
      next[at.stall + shardId] = stall === 2 ? 3 : 0
      emit(next, `${name} wakes`)
    } else if (get(state, at.stalls) > 0 && get(state, at.runs + shardId) !== 0) {
      const next = state.slice()
      next[at.stalls] = get(state, at.stalls) - 1
      const forgets = this.#case.mistake === 'acts-after-stall-without-looking'
      next[at.stall + shardId] = forgets && this.#acts(state, shardId) ? 2 : 1
      emit(next, `${name} stalls`)
    }
  }

  #end(state: State, shardId: number, ended: 1 | 2): void {
    const at = this.#at
    for (const field of [at.view, at.voted, at.wait, at.runs, at.stall, at.paced]) state[field + shardId] = 0
    for (let other = 0; other < at.lives; other++) {
      state[at.grants + shardId * at.lives + other] = 0
      state[at.granted + shardId * at.lives + other] = this.#old
    }
    state[at.over + shardId] = ended
    for (let slot = at.messages; slot < at.messages + this.#case.messages; slot++) {
      const packed = get(state, slot)
      if (packed === 0) continue
      const { kind, holder, voter } = unpackMessage(packed)
      if (holder === shardId || (kind === 'ask' && voter === shardId)) state[slot] = 0
    }
    for (let slot = at.words; slot < at.words + WORDS; slot++) {
      if (((get(state, slot) - 1) & 3) === shardId) state[slot] = 0
    }
  }

  #ask(state: State, holder: number, emit: Emit): void {
    const at = this.#at
    const view = get(state, at.view + holder)
    if (view === 0 || view === this.#last || get(state, at.runs + holder) === 0) return
    for (const voter of this.#actingVoters(state, view, 'former-voter-grants')) {
      const next = state.slice()
      if (voter === holder) {
        const exempt = this.#case.mistake === 'self-grants-after-vote'
        if (!exempt && !this.#mayGrant(state, holder, view)) continue
        next[at.grants + holder * at.lives + holder] = view * 8 + this.#case.rules.grantEndMs(0, 0, this.#case.times)
        next[at.granted + holder * at.lives + holder] = 0
        emit(next, `${holder} grants to itself in view ${view}`)
        continue
      }
      const free = next.indexOf(0, at.messages)
      if (free < 0 || free >= at.messages + this.#case.messages) return
      next[free] = packMessage({ kind: 'ask', holder, voter, view, elapsed: 0 })
      emit(next, `${holder} asks ${voter} in view ${view}`)
    }
  }

  /** Lets a shard vote for the next membership. A majority decides. */
  #vote(state: State, voter: number, emit: Emit): void {
    const at = this.#at
    const view = get(state, at.view + voter)
    const number = view + 1
    if (view === 0 || number > this.#last || get(state, at.voted + voter) >= number) return
    if (get(state, at.decided + number) !== 0) return
    if (!this.#actingVoters(state, view, 'former-voter-votes').includes(voter)) return
    const chosen = get(state, at.chosen + number)
    for (const index of this.#case.views[view]?.keys() ?? []) {
      if (chosen !== 0 && chosen !== index + 1) continue
      const next = state.slice()
      next[at.chosen + number] = index + 1
      next[at.voted + voter] = number
      const removed = this.#removed(next, number)
      let age = this.#old
      for (const shardId of removed) age = Math.min(age, get(state, at.granted + voter * at.lives + shardId))
      next[at.votes + voter] = 1 + age
      const step = `${voter} votes for view ${number} of ${this.#members(next, number).join(', ')}`
      this.#decide(next, number, removed, step, emit)
    }
  }

  #removed(state: State, number: number): readonly number[] {
    const stays = this.#members(state, number)
    return this.#members(state, number - 1).filter((shardId) => !stays.includes(shardId))
  }

  #decide(state: State, number: number, removed: readonly number[], step: string, emit: Emit): void {
    const at = this.#at
    const ages: number[] = []
    for (let shardId = 0; shardId < at.lives; shardId++) {
      const vote = get(state, at.votes + shardId)
      if (vote !== 0) ages.push(vote - 1 >= this.#old ? Number.POSITIVE_INFINITY : vote - 1)
    }
    if (ages.length < majorityOf(this.#voters(state, number - 1).length)) {
      emit(state, step)
      return
    }
    const { rules, times } = this.#case
    const wait = (proof: boolean): number =>
      removed.length === 0 ? 0 : Math.ceil(rules.takeoverWaitMs(ages, { proof, refused: true }, times))
    for (let shardId = 0; shardId < at.lives; shardId++) state[at.votes + shardId] = 0
    state[at.decided + number] = 1 + wait(false)
    emit(state, `${step}: decided`)
    if (removed.length === 0 || removed.some((shardId) => get(state, at.over + shardId) !== 1)) return
    const proven = state.slice()
    proven[at.decided + number] = 1 + wait(true)
    emit(proven, `${step}: decided, with proof of death`)
  }

  #install(state: State, shardId: number, emit: Emit): void {
    const at = this.#at
    const view = get(state, at.view + shardId)
    let number = view + 1
    if (view === 0 || this.#case.mistake === 'removed-life-returns') {
      // Skip memberships that do not contain this shard.
      while (get(state, at.decided + number) !== 0 && !this.#members(state, number).includes(shardId)) number++
    }
    if (number > this.#last || get(state, at.decided + number) === 0) return
    const next = state.slice()
    if (!this.#members(state, number).includes(shardId)) {
      this.#end(next, shardId, 2)
      emit(next, `shard ${shardId} hears that view ${number} removed it`)
      return
    }
    next[at.view + shardId] = number
    if (get(state, at.voted + shardId) <= number) next[at.voted + shardId] = 0
    const joins = view === 0 && this.#case.mistake !== 'joiner-takes-over-at-once'
    const wait = joins ? this.#old : get(state, at.decided + number) - 1
    next[at.wait + shardId] = Math.max(get(state, at.wait + shardId), wait)
    const claim = get(state, at.runs + shardId) !== 0 ? 2 : 1
    next[at.claims + number] = get(state, at.claims + number) | (claim << (2 * shardId))
    // A shard that is no voter in a membership forgets its grants.
    const remembers = this.#voters(state, view).includes(shardId)
    for (let other = 0; other < at.lives; other++) {
      const granted = at.granted + shardId * at.lives + other
      const lastGrant = !remembers || get(state, granted) >= this.#old ? Number.NEGATIVE_INFINITY : -get(state, granted)
      next[granted] = Math.min(this.#old, -this.#case.rules.newestGrantMs(lastGrant, 0))
      const grant = at.grants + shardId * at.lives + other
      if (!this.#case.rules.grantCounts(this.#id(number), this.#id(get(state, grant) >> 3))) next[grant] = 0
    }
    emit(next, `shard ${shardId} installs view ${number}, ${claim === 2 ? 'and claims the room' : 'without the room'}`)
  }

  #home(state: State, coordinator: number, emit: Emit): void {
    const at = this.#at
    const view = get(state, at.view + coordinator)
    if (view === 0 || coordinator !== this.#homeOf(state, view)) return
    const owner = get(state, at.owner + view) - 1
    const members = this.#members(state, view)
    const claims = get(state, at.claims + view)
    if (owner < 0) {
      const claimed = members.map((shardId) => (claims >> (2 * shardId)) & 3)
      const early = this.#case.mistake === 'names-before-all-claims'
      if (get(state, at.wait + coordinator) > 0 || claimed.includes(2) || (!early && claimed.includes(0))) return
      for (const successor of members) this.#name(state, view, successor, emit)
    }
  }

  #homeOf(state: State, view: number): number {
    return this.#homeAmong(this.#members(state, view), view)
  }

  #homeAmong(members: readonly number[], view: number): number {
    const coordinator = this.#case.homes[view - 1] ?? -1
    return members.includes(coordinator) ? coordinator : (members[0] ?? -1)
  }

  #name(state: State, view: number, successor: number, emit: Emit): void {
    const at = this.#at
    const next = state.slice()
    const free = next.indexOf(0, at.words)
    if (free < 0 || free >= at.words + WORDS)
      throw new Error(`more than ${WORDS} messages to new owners are on the way. Raise this limit in the layout.`)
    const k = get(state, at.named + view) + 1
    next[at.named + view] = k
    next[at.owner + view] = 1 + successor
    if (get(state, at.over + successor) === 0) next[free] = 1 + successor + 4 * epochOf(view, k)
    emit(next, `the home of view ${view} names ${successor}`)
  }

  #words(state: State, shardId: number, emit: Emit): void {
    const at = this.#at
    const view = get(state, at.view + shardId)
    for (let slot = at.words; slot < at.words + WORDS; slot++) {
      const word = get(state, slot) - 1
      if (word < 0 || (word & 3) !== shardId) continue
      const epoch = word >> 2
      const next = state.slice()
      if (epoch >> 3 === view || (epoch >> 3 < view && this.#case.mistake === 'word-of-an-older-view')) {
        next[slot] = 0
        next[at.runs + shardId] = epoch
        emit(next, `shard ${shardId} opens the room, as view ${epoch >> 3} says`)
      } else if (epoch >> 3 < view) {
        next[slot] = 0
        emit(next, `shard ${shardId} voids the word of view ${epoch >> 3}`)
      }
    }
    if (get(state, at.handOvers) === 0 || get(state, at.runs + shardId) === 0) return
    const next = state.slice()
    next[at.handOvers] = get(state, at.handOvers) - 1
    next[at.runs + shardId] = 0
    next[at.owner + view] = 0
    next[at.claims + view] = (get(state, at.claims + view) & ~(3 << (2 * shardId))) | (1 << (2 * shardId))
    emit(next, `shard ${shardId} releases the room in view ${view}`)
  }
}

function get(state: State, index: number): number {
  return state[index] ?? 0
}

function isStalled(stall: number): boolean {
  return stall === 1 || stall === 2
}

/** Sorts messages, because their order in the array has no meaning. */
function sortSlots(state: State, from: number, count: number): void {
  for (let i = from + 1; i < from + count; i++) {
    for (let j = i; j > from && get(state, j - 1) < get(state, j); j--) {
      const before = get(state, j - 1)
      state[j - 1] = get(state, j)
      state[j] = before
    }
  }
}
