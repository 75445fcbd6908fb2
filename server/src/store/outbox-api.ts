/**
 * The outbox: effects that wait in the database until a server has delivered them. A `Save` adds and removes rows in its own
 * transaction. Like all operations, these may get lost, arrive late, or arrive twice.
 */

/** An effect is parked when this many processes in a row have died during its call. */
export const MAX_CRASHES = 3
/** An operator may retry a parked effect at any time, so it counts as due after this time. */
export const PARKED_LOOK_MS = 5_000
/** For this many days, the outbox remembers the id of a finished effect with a key, and of a dropped one. */
export const FINISHED_DAYS = 30

/** Why an effect is parked before its call, and the `error` that says so. */
export const PARK_REASONS = {
  crash: 'it has crashed the server',
  /** The database lacks its tick, so it could pay twice. */
  unsaved: 'its match cannot be saved',
  /** It could overwrite a newer write. */
  stale: 'another shard may continue its match',
  unknown: 'this version lacks its function',
} as const
export type ParkReason = keyof typeof PARK_REASONS

export interface OutboxEffect {
  readonly id: string
  readonly game: string
  readonly room: string
  readonly name: string
  /** JSON. */
  readonly data: string
  /** Effects with the same name and key are delivered one at a time, the oldest first. */
  readonly key?: string | undefined
  /** Only with a key: when it was queued, in microseconds of the database's clock. Default: when it is added. */
  readonly version?: number | undefined
  /**
   * Names the server that has queued an effect with a key. A newer effect replaces only the waiting ones of its own
   * origin, because another shard may add its newer write earlier.
   */
  readonly origin?: string | undefined
  /**
   * The key of the character's row that awaits the answer. While a living save session holds that row, its room runs the
   * effect, and no server claims it. Nothing replaces such an effect.
   */
  readonly owner?: string | undefined
  /** The account of the owner, or of the player whose `onLeave` has queued the effect. */
  readonly account?: string | undefined
  /** Only for adding: the row is parked. `addEffects` also applies this to a row that waits, or is parked for a crash. */
  readonly parkedBecause?: ParkReason | undefined
  /**
   * Only for adding, with a key: the outbox forgets the id once the effect is done or replaced. A running room may write a
   * key in every tick, and the fence keeps its old copies from adding those writes again.
   */
  readonly isTransient?: boolean | undefined
  /** Only for adding: the row begins as claimed, so that its first call needs no other request. */
  readonly claim?: Pick<Claim, 'claimer' | 'leaseMs'> | undefined
}

/** `answer` is set if a server has delivered the effect while no room had its owner. */
export interface OwnedEffect extends OutboxEffect {
  readonly answer?: string | undefined
  /** Set if the effect is parked, so that no room calls it or its handler either. */
  readonly parked?: 1 | undefined
}

export interface OwnedChanges {
  readonly added: readonly OutboxEffect[]
  readonly removed: readonly string[]
  /** Answers to park, until an operator retries or drops them. */
  readonly failed?: readonly FailedAnswer[] | undefined
}

interface FailedAnswer {
  readonly id: string
  readonly answer: string
  readonly error: string
}

export interface ClaimedEffect extends OutboxEffect {
  /** How often it was claimed, including this time. */
  readonly attempts: number
  /** How many processes in a row have died during its call. Above 0, the effect is a *suspect*. */
  readonly crashes: number
}

export interface OutboxEntry extends Omit<ClaimedEffect, 'parkedBecause'> {
  /** An `answered` effect is delivered, and waits only for its owner to join a room. */
  readonly state: 'waiting' | 'running' | 'parked' | 'answered'
  /** Only if it is parked. `answer`: its handler has thrown. */
  readonly parkedBecause?: ParkReason | 'answer' | undefined
  readonly ageMs: number
  /** Why the last attempt has failed. */
  readonly error?: string | undefined
  /** Only if the effect is parked because its handler has thrown. */
  readonly answer?: string | undefined
}

export interface Claim {
  /** Keys order the effects of all these games together, as they do in the rooms of one server. */
  readonly games: readonly string[]
  /** Stands for one process. */
  readonly claimer: string
  /** By the database's clock. If another process finds the lease expired, that counts as a crash. */
  readonly leaseMs: number
  readonly limit: number
  /** If a suspect is due, the claim gets only that one. Without this flag, it gets none. */
  readonly takesSuspect: boolean
  /** If set, the claim gets only effects with these ids. */
  readonly only?: readonly string[] | undefined
}

export interface Claimed {
  /** Those that have been due for the longest time. */
  readonly effects: readonly ClaimedEffect[]
  /** The effects that this claim has parked. */
  readonly parked: readonly Pick<OutboxEffect, 'id' | 'room' | 'name'>[]
  /** When the next effect of these games is due, or its lease expires. 0 if one is overdue; null if none is pending. */
  readonly nextInMs: number | null
  /** The database's clock. */
  readonly nowMs: number
}

export interface Settlement extends Pick<Claim, 'claimer' | 'leaseMs'> {
  /** Counts for any claimer. The `answer` stays in the row of an effect with an owner. */
  readonly done: readonly { readonly id: string; readonly answer?: string | undefined }[]
  /** Counts only while the claim is still this claimer's. An effect that `parks` is parked for a crash. */
  readonly failed: readonly {
    readonly id: string
    readonly retryInMs: number
    readonly error: string
    readonly parks?: boolean | undefined
  }[]
  /** The calls that still run. Their leases begin anew. */
  readonly running: readonly string[]
}

export interface OutboxCount {
  readonly game: string
  /** All effects that are not delivered yet, including the parked ones. */
  readonly pending: number
  readonly parked: number
  readonly oldestAgeMs: number
}

export type KeyedEffect = Pick<OutboxEffect, 'id' | 'name' | 'version'> & { readonly key: string }

export interface OutboxOperations {
  /**
   * For a room without a save session. Later effects in the list are newer. An id counts once while its row exists. A
   * finished effect with a key comes back only with other data, so a repeated request cannot overwrite a newer write.
   */
  addEffects(given: { readonly effects: readonly OutboxEffect[] }): null
  /** Records an attempt for each effect that it returns. */
  claimEffects(given: Claim): Claimed
  settleEffects(given: Settlement): null
  /** The pending effects of this origin that have a key. */
  keyedEffects(given: {
    readonly games: readonly string[]
    readonly origin: string
    readonly limit: number
  }): readonly KeyedEffect[]
  /** Finishes these effects, because a room has newer ones. Returns the ids of those that still run, and so stay. */
  replaceEffects(given: { readonly ids: readonly string[] }): readonly string[]
  /** Makes the waiting effects with one of these ids or keys due. Returns those, and those that run. */
  hurryEffects(given: {
    readonly games: readonly string[]
    readonly ids: readonly string[]
    readonly keys: readonly string[]
    /** Also makes all other waiting effects of the games due. */
    readonly isAll?: boolean
  }): readonly Pick<OutboxEffect, 'id' | 'key'>[]
  /** The oldest first, after the first `skip`. Each filter that is given must match. */
  listEffects(given: {
    readonly id?: string | undefined
    readonly game?: string | undefined
    readonly account?: string | undefined
    readonly skip: number
    readonly limit: number
  }): readonly OutboxEntry[]
  /** Has an entry for each game with pending effects, by name. */
  countEffects(given: null): readonly OutboxCount[]
  /**
   * Makes waiting and parked effects due, and forgets their crashes. A parked answer goes to its owner's next room. Without
   * `ids`, it takes those that wait or are parked for a crash. Returns their ids.
   */
  retryEffects(given: { readonly ids?: readonly string[] | undefined }): readonly string[]
  /** Gives pending effects up, and returns their ids. Those with an owner and no answer yet get the `answer`. */
  dropEffects(given: { readonly ids: readonly string[]; readonly answer?: string | undefined }): readonly string[]
}
