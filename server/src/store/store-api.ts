/**
 * What a server can ask its database. Each operation is one transaction, and all that goes in and out is JSON, so it can
 * cross threads and processes. A request may get lost, arrive late, or arrive twice.
 *
 * A *save session* (`run`) is the life of a room, across all shards that own it. A save session *holds* rows, and only it may write them.
 */
import { NetError } from '@tickmesh/shared'
import type { OperatorOperations } from './admin-api.ts'
import type { DeliveryOperations, SettledDelivery, WaitingDeliveries } from './delivery-api.ts'
import type { GuestOperations } from './guest-api.ts'
import type { OutboxEffect, OutboxOperations, OwnedChanges, OwnedEffect } from './outbox-api.ts'
import type { WakeOperations, WorldWake } from './wake-api.ts'

/** See row-blame.ts. `text` has the entries, the newest first. Each is `<ms> <hold> <code> <weight>;`, by the database's clock. */
export interface RowBlame {
  readonly text: string
  readonly nowMs: number
}

/** One time that a save session has held a row. `hold` grows whenever a free row is taken, so it never repeats for a key. */
export interface Hold {
  readonly key: string
  readonly hold: number
}

interface BoardChanges {
  readonly name: string
  readonly scores: Readonly<Record<string, number>>
  /** The leaderboards whose entries are deleted. Without this list, `scores` replaces all entries, as an undo needs. */
  readonly deleted?: readonly string[]
}

export interface Content {
  readonly version: number
  readonly data: string
  /** Only for a character. Undefined leaves its name and scores as they are. */
  readonly boards?: BoardChanges | undefined
  /**
   * The name of a conversion that has led to this content. The save then keeps what the row had before, unless the newest
   * kept state has this name and this hold. A character with a new version needs none: its name is like `main@2`.
   */
  readonly conversion?: string | undefined
  /** The id of an operator's request that has led to this content. The save keeps it with what the row had before. */
  readonly edit?: string | undefined
  /**
   * Only for a character: changes to the effects in the outbox that it owns. Nothing is added if the row has been taken
   * again, because its next room may have handled and removed the effect.
   */
  readonly outbox?: OwnedChanges | undefined
  /** Only for a character: the deliveries that end with this save. */
  readonly settled?: readonly SettledDelivery[] | undefined
  /** Only for a character: an id that gets a receipt, as if it were a delivery. */
  readonly receipt?: string | undefined
  /** Only for a world. Null if it has no seats, so that its time stops. Undefined leaves its wake time as it is. */
  readonly wake?: WorldWake | null | undefined
}

export interface Score {
  readonly board: string
  readonly name: string
  readonly score: number
}

/** With `data: null`, a save empties the row, so that its player starts from scratch. */
export type Written = Omit<Content, 'data'> & { readonly data: string | null }

export interface RowChange extends Hold {
  readonly content?: Written | undefined
  readonly frees: boolean
  /** True if an earlier save may have freed the row. If the save session does not have this hold, the change is skipped. */
  readonly mayBeFree: boolean
  /** A save that has not freed the row. If that is the save session's last one, the save session must have the hold despite `mayBeFree`. */
  readonly heldAfter?: string | undefined
}

export interface Save {
  readonly run: string
  readonly id: string
  /** The save session's last confirmed save, and all later ones before this. A new save session's last save is ''. */
  readonly known: readonly string[]
  /** Of rows that reach the same score in this save, the earlier one is first in the leaderboard. */
  readonly rows: readonly RowChange[]
  /** All rows that the room uses. If the save session was evicted, and all are untouched since, it gets them back, and saves. */
  readonly reclaims?: readonly Hold[] | undefined
  /** Added to the outbox, as by `addEffects`. */
  readonly effects?: readonly OutboxEffect[] | undefined
  /** The accounts that have a seat or a kick in the world, each with the `atMs` of its erasure, if the room knows of one. */
  readonly seated?: readonly { readonly account: string; readonly erasedMs?: number | undefined }[] | undefined
}

/** The last erasure of an account, by the database's clock. */
export interface Erasure {
  readonly account: string
  readonly atMs: number
  readonly agoMs: number
}

/** Why an evicted run cannot save: others have taken or deleted the rows `gone`, as `lastSave` had left them. */
export interface Eviction {
  readonly lastSave: string
  readonly gone: readonly string[]
}

/** When a save session counts as dead. It is then *evicted*: deleted, which frees all its rows, but with a note of its last save. */
export interface Silence {
  /** The save session was not renewed for this long. Without it, no run is evicted. */
  readonly silentMs?: number | undefined
  /** The time that the caller expects on the database's clock. The silence must be long enough by this time, too. */
  readonly clockMs?: number | undefined
}

export interface Take extends Silence {
  readonly run: string
  readonly key: string
  /** The account to which the row belongs. A world has none. */
  readonly account?: string | undefined
  /** For operators: the player's name, if its character has none, and the id of the save session's room. */
  readonly name?: string | undefined
  readonly room?: string | undefined
  /** An operator asks. If the row is busy, joins do not get it for `EDIT_WAIT_MS`, or its player would be back first. */
  readonly isEdit?: boolean | undefined
  /** A busy row is not marked as wanted, so its player stays. */
  readonly isQuiet?: boolean | undefined
  /** Only for a world: the asking server's region. It becomes the world's home if the save session gets the row. */
  readonly region?: string | undefined
  /** The save session gets the row even if the world has had another home. */
  readonly movesHome?: boolean | undefined
  /** The store may answer with the first `PIECE_LETTERS` of a longer text. `readPieces` gets the rest. */
  readonly mayCut?: boolean | undefined
}

export type Taken =
  /** `data` is null if nothing was saved yet. `scores` are a character's entries in leaderboards, if it has any. */
  | {
      readonly kind: 'taken'
      readonly hold: number
      readonly version: number
      readonly data: string | null
      readonly isCut?: true
      /** Only with `mayCut`, for a world with a wake time: how long ago its saved tick has run. */
      readonly sleptMs?: number
      readonly scores?: readonly Score[]
      /** The effects in the outbox whose owner this row is, oldest first, if there are any. */
      readonly effects?: readonly OwnedEffect[]
      readonly hasDeliveries?: true
      /** Only if `blameRow` has named this row lately. */
      readonly blame?: RowBlame
    }
  /** Another run holds the row, which is now marked as wanted. */
  | { readonly kind: 'busy' }
  /** The world's home is another region. */
  | { readonly kind: 'elsewhere'; readonly region: string }
  /** The asking run does not exist. */
  | { readonly kind: 'lost' }

export const EDIT_WAIT_MS = 2_000
/** A save session that was not renewed for this long loses its rows, if another room wants one of them. */
export const SILENT_MS = 15_000

/** `isEdit`: only an operator wants the row. `isErased`: its account is being erased. */
export type Wanted = Hold & { readonly run: string; readonly isEdit?: boolean; readonly isErased?: boolean }

export interface Renewed {
  readonly missing: readonly string[]
  readonly wanted: readonly Wanted[]
  /** Only if the request names no run: whether any run holds a row. A store that no crashed run outlives leaves it out. */
  readonly othersHold?: boolean
  /** Only with `listsRows`: all rows that the save sessions hold. */
  readonly rows?: readonly Wanted[]
  /** Only if there are any. */
  readonly deliveries?: readonly WaitingDeliveries[]
  /** The database's clock. */
  readonly clockMs: number
}

export interface SaveSessionOperations {
  /** Returns the id of a new save session. The store draws it, so a repeated request never revives a deleted run. */
  openRun(given: null): string
  /** Renews the save session, and creates the row if needed. A row that the save session holds already keeps its hold. Taking clears the mark `wanted`. */
  take(given: Take): Taken
  /**
   * The fence. If `id` is the save session's last save, this changes nothing, and returns `saved`. It returns `lost`, and changes
   * nothing, if the save session's last save is not `known`, or if the save session lacks a hold that must not be free. Only a save with
   * `reclaims` can get an `Eviction`, which changes nothing either.
   *
   * A save is `incomplete`, and writes nothing, if its world names pieces that the store lacks. One that writes a world
   * deletes the chains that the world and its earlier states do not name.
   *
   * A save writes nothing either if it does not know the last erasure of a `seated` account. It gets these erasures.
   */
  save(given: Save): 'saved' | 'lost' | 'incomplete' | Eviction | { readonly erasures: readonly Erasure[] }
  /** Adds an entry to the blame of a row that exists. An operator's `take`, and `deleteWorld`, add one that lifts it. */
  blameRow(given: { readonly key: string; readonly entry: string }): null
  /** Deletes the save session, and frees all its rows, if `save` is its last one. */
  endRun(given: { readonly run: string; readonly save: string }): null
  /** Notes by the database's clock that these runs are alive. An evicted run is `missing`, although it may still save. */
  renew(given: { readonly runs: readonly string[]; readonly listsRows?: boolean }): Renewed
}

/** The row of a world if `serial` is 0, and otherwise one of its earlier states. */
export interface WorldState {
  readonly key: string
  readonly serial: number
  readonly version: number
  readonly data: string
}

export const WORLDS_PER_READ = 8

export interface WorldOperations {
  /**
   * All states of the first `WORLDS_PER_READ` saved worlds after this key, by key. The read of the first worlds waits for
   * the saves that the database has begun.
   */
  worldStates(given: { readonly after: string }): readonly WorldState[]
  /** Reads a piece without holding its world. */
  worldPiece(given: { readonly key: string; readonly chain: string; readonly at: number }): string | null
  /**
   * Compare and swap, which keeps no earlier state. It deletes the state's chain, unless another state names it. Returns false
   * if the state has other data by now. It also replaces a row that a save session holds.
   */
  replaceWorld(given: WorldState & { readonly content: Content }): boolean
  /** Whether a world was saved in this row. */
  hasWorld(given: { readonly key: string }): boolean
  /** Empties the row, and deletes its pieces, its earlier states, its home and its wake time, unless a living save session holds it. */
  deleteWorld(given: { readonly key: string } & Silence): 'deleted' | 'busy'
  /** Does nothing if the chain has this piece, or lacks the one before it, or if others have taken or deleted the row. */
  addPiece(given: Hold & { readonly chain: string; readonly at: number; readonly text: string }): null
  /**
   * Up to `count` pieces from the number `from` on, as many as have `PIECE_LETTERS` together. Without a `chain`, the row's
   * own text counts as pieces of that length. Null if the row is no longer held, or no longer begins with `head`.
   */
  readPieces(
    given: Hold & {
      readonly chain?: string | undefined
      readonly head?: string
      readonly from: number
      readonly count: number
    },
  ): readonly string[] | null
}

/** A small record that says which server runs a deployment's rooms, and the packed rooms on their way to the next one. */
export interface HandoverOperations {
  /** Returns the record, or a part of the rooms. What is missing is empty. */
  readHandover(given: { readonly name: string; readonly part?: string }): string
  /** A part never changes. */
  writeHandover(given: { readonly name: string; readonly part: string; readonly text: string }): null
  /** Compare and swap. Returns the record as it is now. With `dropsParts`, a swap also deletes all parts. */
  swapHandover(given: {
    readonly name: string
    readonly before: string
    readonly record: string
    readonly dropsParts: boolean
  }): string
}

export interface ShardRecordAnswer {
  readonly record: string
  /** The database's clock, or the newest renewal of a save session with rows, if the clock has stepped back since. */
  readonly newestMs: number
  /** The oldest such renewal. */
  readonly oldestMs: number | null
}

/** See shard-record.ts. */
export interface ShardRecordOperations {
  /**
   * Compare and swap, or only a read if `before` is null. After a swap, no save session is evicted that was last renewed
   * up to `untilMs`, except with a `silentMs` of 0. An `untilMs` of 0 protects none.
   */
  swapShards(given: {
    readonly before: string | null
    readonly record: string
    readonly untilMs: number
  }): ShardRecordAnswer
}

/** A row keeps its states before this many conversions and edits. A database on disk deletes states after this many days. */
export const EARLIER_STATES = 5
export const EARLIER_EDITS = 20
export const EARLIER_DAYS = 90
/** An ordinary save keeps a character's state, too, if the newest one is this old. */
export const KEEP_EVERY_MS = 300_000
/** Of those states, the first one of each period stays, for the `count` newest periods that have any. */
export const KEPT_SAVES = [
  { ms: KEEP_EVERY_MS, count: 12 },
  { ms: 3_600_000, count: 24 },
  { ms: 86_400_000, count: 14 },
] as const

export const isConversion = ({ cause }: { readonly cause: string }): boolean => cause !== 'save' && cause !== 'edit'

/** What a row had until `atMs`. `cause` is the name of a conversion, or else `edit` or `save`. */
export interface EarlierState {
  readonly key: string
  /** Grows with each state of a row. */
  readonly serial: number
  readonly cause: string
  readonly atMs: number
  readonly version: number
}

export type EarlierData = Omit<EarlierState, 'serial'> & { readonly data: string }

export interface History {
  /** Its `data` is null until the first save. */
  readonly now: Written
  /** Whether a save session holds the row, whose room may have newer data. */
  readonly isHeld: boolean
  /** The oldest comes first. `edit` is that of the content which has replaced the state. */
  readonly states: readonly (Omit<EarlierState, 'key'> & Content & { readonly edit: string })[]
}

export interface HistoryOperations {
  /** A row with all its states. Null if it is free, and nothing was saved in it. */
  history(given: { readonly key: string }): History | null
  /** The states before conversions, of the first `limit` rows that have some, from the key `from` on, by key and serial. */
  earlierStates(given: { readonly from: string; readonly limit: number }): readonly EarlierState[]
  earlierContent(given: {
    readonly key: string
    readonly serial: number
  }): { readonly version: number; readonly data: string; readonly scores: readonly Score[] } | null
}

export interface Ban {
  /** An account or an address. */
  readonly subject: string
  /** How long the ban still lasts, by the database's clock; null: for ever. */
  readonly ms: number | null
  readonly reason: string
}

export interface AccountData {
  readonly characters: readonly { readonly key: string; readonly version: number; readonly data: string }[]
  readonly scores: readonly (Partial<Rating> & Score & { readonly isRemoved?: true })[]
  readonly logins: readonly { readonly issuer: string; readonly subject: string }[]
  readonly ban: Ban | null
  /** When a guest was last seen, in ms since 1970, if that is recorded. */
  readonly lastSeenMs?: number
  /** The names of its characters, and the rooms that have them now, if there are any. */
  readonly names?: readonly string[]
  readonly rooms?: readonly string[]
  /** The characters as they were before, if any such state is kept. */
  readonly earlier?: readonly EarlierData[]
}

/** The note of an anonymous user is a row among the logins, with this before its issuer and its account. */
export const NOTED = 'anonymous '

export interface AccountOperations {
  /**
   * Returns the account of a login. At its first use, the login adopts the account `guest`, unless another login has done
   * so. Otherwise it gets the account `fresh`.
   *
   * An anonymous user adopts nothing, and has a login only if an earlier release has made one. Otherwise the store notes its
   * first `guest`, and returns that, or `fresh` without a noted guest. The user's first login prefers the noted guest,
   * on any device.
   */
  logIn(given: {
    readonly issuer: string
    readonly subject: string
    readonly guest: string | null
    readonly fresh: string
    readonly isAnonymous?: boolean
  }): string
  /** The issuers that have logins. */
  issuers(given: null): readonly string[]
  isAdopted(given: { readonly account: string }): boolean
  /** With `isBrief`, the store may leave out the earlier states, which can have megabytes. */
  exportAccount(given: { readonly account: string; readonly isBrief?: boolean }): AccountData
  /**
   * Deletes all but the ban and the pending effects, which lose their owner, and blanks its entries in the record. If a save
   * session holds a character, it acts as `take` does, and deletes nothing.
   */
  deleteAccount(given: { readonly account: string } & Silence): 'deleted' | 'busy'
  /** The last erasure of each of these accounts that has had one. */
  erasures(given: { readonly accounts: readonly string[] }): readonly Erasure[]
  /** Replaces the subject's ban. With 0 ms, it lifts it. */
  ban(given: Ban): null
  /** `bans` has all that have not expired, unless there was no change and no erasure since `revision`. Begin with ''. */
  bans(given: { readonly revision: string }): {
    readonly nowMs: number
    readonly revision: string
    readonly bans?: readonly Ban[]
  }
}

export interface Rating {
  readonly mu: number
  readonly sigma: number
}

export interface BoardEntry {
  readonly account: string
  readonly name: string
  readonly score: number
}

export interface MatchResult {
  readonly match: string
  readonly board: string
  readonly places: readonly number[]
  /** The rating of an account that has none yet. */
  readonly initial: Rating
  /** These differences are added, so results that overlap both count. `sigma` stays above 0.1; the score is `mu - 3 * sigma`. */
  readonly changes: readonly (Rating & { readonly account: string; readonly name: string })[]
}

export interface BoardOperations {
  /**
   * The highest scores, equal scores in the order in which they were reached, and the entry of `account`. Banned
   * accounts and removed entries are left out.
   */
  board(given: { readonly board: string; readonly limit: number; readonly account: string | null }): {
    readonly top: readonly BoardEntry[]
    readonly own: BoardEntry | null
  }
  ratings(given: { readonly board: string; readonly accounts: readonly string[] }): readonly (Rating | null)[]
  /** Returns false, and changes nothing, if the match was counted already. */
  rate(given: MatchResult): boolean
}

export type Operations = SaveSessionOperations &
  WorldOperations &
  WakeOperations &
  HandoverOperations &
  ShardRecordOperations &
  AccountOperations &
  BoardOperations &
  HistoryOperations &
  GuestOperations &
  OutboxOperations &
  DeliveryOperations &
  OperatorOperations
export type Operation = keyof Operations
export type Given<Name extends Operation> = Parameters<Operations[Name]>[0]
export type Result<Name extends Operation> = ReturnType<Operations[Name]>

/** After a problem, the operation may have happened or not. The problem's text is for the log, and has no password. */
export type Answer<Name extends Operation> =
  { readonly ok: true; readonly result: Result<Name> } | { readonly ok: false; readonly problem: string }

export interface Store {
  /** Never throws. It calls `done` at most once, perhaps before it returns. */
  ask<Name extends Operation>(name: Name, given: Given<Name>, done: (answer: Answer<Name>) => void): void
}

export function databaseUnavailable(): NetError {
  return new NetError('NOT_READY', "the game's database does not answer.", 'Try again in a moment.')
}
