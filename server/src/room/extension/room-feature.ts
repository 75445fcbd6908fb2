/** How an optional feature, such as saves or spectators, plugs into a room. This interface is internal. Types only. */

import type { CloseReason } from '@tickmesh/shared'
import type { EpochTriple } from '@tickmesh/shared/internal'
import type { Content } from '../../store/store-api.ts'
import type { Ranked } from '../api/rules-api.ts'
import type { HeldEffect } from '../effects/answering-calls.ts'
import type { CarriedEffects } from '../effects/effect-outbox.ts'
import type { PendingEffect } from '../effects/replicated-side-effects.ts'
import type { CommitSaves } from '../match/commit.ts'
import type { BroadcastChange } from '../players/attribute-changes.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { PlayerWatches } from '../players/player-facade.ts'
import type { RatedTeams } from '../players/player-team.ts'
import type { Newcomer } from '../players/resume-token.ts'
import type { SavesHead } from '../state/save-session-state.ts'

/** The phases of a tick, in their order. Their handlers must not allocate. */
interface TickEvents {
  /** Messages, joins, leaves, timers and `onTick` have run. */
  afterRules(): void
  beforeSteps(): void
  afterSteps(): void
  /** The last chance to change the world of this tick. */
  beforeStore(): void
  /** The snapshot is stored. A state that changes now still reaches the standbys with this tick. */
  stored(tick: number): void
  /** The standbys were sent the tick. A later broadcast belongs to the next one. */
  sealed(tick: number): void
  /** Players were sent their snapshots, if any were due. `everyTicks` is 1 unless the room is overloaded. */
  sent(tick: number, everyTicks: number): void
  /** Clients may learn of all ticks up to `tick`: the standbys have them, and this shard has its lease. May repeat. */
  published(tick: number): void
  /** The standbys have all ticks up to `tick`, so no failover undoes them. May repeat. */
  committed(tick: number): void
}

interface PlayerEvents {
  /** A newcomer has a seat. Its `onJoin` runs in a later tick. */
  admitted(player: ServerPlayer): void
  beforeJoin(player: ServerPlayer): void
  /** `onJoin` has accepted the player. */
  joined(player: ServerPlayer): void
  beforeLeave(reason: CloseReason, player: ServerPlayer): void
  /** The player's seat is free. Also for a newcomer who never got in, and when the room ends or migrates. */
  left(player: ServerPlayer): void
}

interface MatchEvents {
  /** All players were sent this, as a part of the match. `isMessage` is false if the game does not define it. */
  broadcast(bytes: Uint8Array, change?: BroadcastChange, isMessage?: boolean): void
  /** All players were sent a notice about the server. `tickZeroMs` is set if the tick schedule has changed. */
  notified(notice: object, tickZeroMs?: number): void
}

interface LifecycleEvents {
  /** The room has taken over a copy of a match, which goes on after `tick`. */
  continued(tick: number): void
  /** A persistent room has loaded its world, or has learnt that it is new. */
  woke(): void
  /** The room is idle, and has left the tick loop. */
  idled(): void
  /** An idle room ticks again. The ticks after `from` up to `to` count as run. The match is still at `from`. */
  skipped(from: number, to: number): void
  /** The room has stopped for a live migration. Either `stayed` or `ended` follows. */
  stopped(): void
  /** The migration has failed, and the room goes on here under a new epoch. */
  stayed(epoch: EpochTriple, reason: CloseReason): void
  /** The room is about to close. Repeats if the server closes a room that has ended. */
  closing(reason: CloseReason): void
  /** `closed`: `onDispose` has run. `abandoned`: another shard runs the match, or it is lost. */
  ended(how: 'closed' | 'abandoned', reason: CloseReason): void
}

export interface RoomEvents extends TickEvents, PlayerEvents, MatchEvents, LifecycleEvents {}

/** A feature implements only what it needs. A state that must survive a migration is a `StateOwner`. */
export interface RoomFeature extends Partial<RoomEvents> {
  /** Why the room must not go idle now. */
  readonly busyBecause?: string | undefined
  /** True while the room must not close for being empty. */
  readonly keepsOpen?: boolean
  /** True while this newcomer's `onJoin` has to wait. */
  delaysJoin?(player: ServerPlayer): boolean
}

/** What the core asks of one particular feature, mostly on behalf of the rules. Undefined if the room lacks it. */
export interface Services {
  readonly saves?: SavesService | undefined
  readonly ranked?: (RatedTeams & { readonly forRules: Ranked; rate(places: readonly number[]): boolean }) | undefined
  readonly savedSeats?: SavedSeatsService | undefined
  readonly watches?: PlayerWatches | undefined
  readonly spectators?: { readonly count: number; readonly ignoredMessages: number } | undefined
}

/** Calls `onLeave` for a player who has no seat in the room. */
export type Evict = (seat: number, who: Newcomer, reason: CloseReason, prepare: (player: ServerPlayer) => void) => void

/** The seats that a persistent room saves with its world. */
interface SavedSeatsService {
  isDraining: boolean
  readonly size: number
  /** Whether the player keeps its seat if the room goes to sleep now. */
  keeps(player: ServerPlayer): boolean
  keepsAll(players: readonly ServerPlayer[]): boolean
  /** Whether a timer is due so soon that a sleep would not pay. */
  readonly isTimerNear: boolean
  /** Whether the rules wait for an effect or an `async` function. */
  readonly isWaiting: boolean
  /** In the first tick after a sleep, runs the overdue timers before anything that has happened later. */
  catchUp(): void
  /** Removes the saved seats that this version lacks. */
  evict(evict: Evict): void
  endMatch(): void
  sleep(): void
}

/** A room's save session, which outlives the room. */
export interface SaveStatus {
  /** `lost`: the database refuses the room. */
  readonly state: 'open' | 'inherited' | 'doubted' | 'ending' | 'lost' | 'over'
  readonly isUnsaved: boolean
  readonly ticks: {
    /** Set once the changes of the ticks after this one are given up, the last hooks' too. Their effects must not run. */
    readonly reverted: number | undefined
    /** The tick of the last confirmed save. The effects of later ticks wait. It is infinite after the last save. */
    readonly saved: number
  }
  stop(state: 'over'): void
}

export interface LastSaveControl {
  /** True if the save only frees the rows, so that the room goes back to an earlier one. */
  readonly isDropping: boolean
  /** True once the database has this save. */
  readonly isConfirmed: boolean
  /** Call this when the end is committed. */
  start(): void
  /** Call this when the room's copies are deleted, or kept for another process. */
  copiesLeft(how: 'deleted' | 'kept'): void
  /** Lets the save put the room's effects into the outbox. Call this before `start`. */
  carry(effects: CarriedEffects): void
}

/** The effects that answer to players with a character. They are saved with that character. */
export interface OwnedAnswers extends RoomFeature {
  /** Undefined if the player has no saved character. Throws if the character cannot take another effect. */
  of(player: object, name: string, held: readonly HeldEffect[]): { add(effect: PendingEffect): void } | undefined
  /** Runs the handlers that are due. */
  run(): void
}

export interface SavesService extends CommitSaves {
  readonly head: SavesHead
  readonly run: SaveStatus & { whenSaved(): Promise<void> }
  /** Set when the room has closed, if it has a save to make. */
  readonly lastSave: LastSaveControl | undefined
  /** Closes the room if the database refuses it, and returns whether it does. */
  closeIfRefused(): boolean
  /** True until a persistent room has its world. */
  readonly isWaking: boolean
  /** Runs instead of a tick while `isWaking`. Returns true when the room can run. */
  wake(): boolean
  readonly characters: CharactersService | undefined
}

interface CharactersService {
  slotOf(player: object): CharacterSlot | undefined
  /** Set if the match began before its game had characters. No rule may run until they are loaded. */
  readonly first: { whenLoaded(then: () => void): void } | undefined
}

interface CharacterSlot {
  /** Set if the character is saved. */
  readonly key: string | undefined
  /** Whether the running call has changed the character or its saved fields. */
  readonly isChangedInCall: boolean
  readonly data: { readonly content: Pick<Content, 'boards'> }
}
