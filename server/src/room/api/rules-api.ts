/**
 * Types for the part of a game that runs only on the server (its rules): rooms, players and hooks. Rules run inside a
 * room's tick. They never run on a client, and no browser downloads them.
 */
import type {
  Board,
  CloseReason,
  EntityBase,
  EntityId,
  EntityName,
  RecordOf,
  Seat,
  Shape,
  StateDefinition,
  Viewer,
  ViewOf,
  WorldView,
} from '@tickmesh/shared'
import type {
  AnyView,
  HandlerResult,
  InitOf,
  ReceivedValues,
  SentValues,
  UpgradeFunctions,
} from '@tickmesh/shared/internal'
import type { InterestOf } from '../../interest/interest-api.ts'
import type { CharacterEdit } from './character-edit-api.ts'
import type { SuspicionKind } from './cheat-suspicion-kinds.ts'
import type { AnswerRules } from './effect-answer-api.ts'
import type { Grace } from './grace.ts'
import type { RoomListing } from './room-listing.ts'
import type { EffectRules } from './side-effect-api.ts'
import type { WaitingRoomRules } from './waiting-room-api.ts'

/** A kick that keeps a person out of a room. One that Tickmesh 0.9.0 has stored has only `id` and `message`. */
export interface Kick {
  /** For `liftKick`. It is the `id` that the player had, so clients may see it. */
  readonly id: string
  readonly message: string
  /** In ms since 1970. */
  readonly atMs?: number | undefined
  /** Undefined if the player's identity has no account. */
  readonly account?: string | undefined
  /** The name of the player's character, or else the `name` in its attributes, its identity or its join options. */
  readonly name?: string | undefined
  /** True if the name is from the join options, which the client chooses. */
  readonly isNameUnverified?: boolean | undefined
  /** True if the account was erased. The kick still holds, but has lost its account, name and message. */
  readonly isErased?: boolean | undefined
}

/** A timer that the game's server code has started. */
export interface Timer {
  /**
   * Stops the timer. This is harmless if it has already run. A timer may migrate to another process, which lacks
   * this object. Use `room.unschedule` to stop it there too.
   */
  cancel(): void
}

/** Attributes to change. */
type AttributeChange<A> = { readonly [Name in keyof A]?: A[Name] | undefined }

/**
 * What a patch `P` of attributes `A` must fit, too. `undefined` removes an attribute, so this refuses it for attributes
 * that a game always has.
 */
type KeepsRequired<A, P> = {
  readonly [Name in keyof P]: Name extends keyof A
    ? Record<never, never> extends Pick<P, Name>
      ? P[Name]
      : A[Name]
    : string extends Name
      ? P[Name]
      : never
}

/** Statistics of a room. Each read gives a new copy. */
export interface RoomStats {
  readonly tick: number
  /** True while the room is idle: it has stopped ticking, because nothing would change. */
  readonly isResting?: boolean
  /** Players with a seat, including those whose connection is lost. */
  readonly players: number
  /** Disconnected players whose seat is still reserved. */
  readonly away: number
  /** Connected spectators. `players` does not include them. */
  readonly spectators: number
  /** Game messages that spectators sent. The server ignores them. */
  readonly spectatorMessagesIgnored: number
  readonly entities: number
  /**
   * How overloaded the room is. 0: not at all. 1: players get every second snapshot. 2: every fourth. 3: every fourth,
   * and the room is still overloaded.
   */
  readonly overload: number
  /** How late the newest tick started, in ms. */
  readonly tickLatenessMs: number
  /** 99 % of this room's ticks started at most this many ms after they were due. */
  readonly tickLatenessP99Ms: number
  readonly tickDurationMeanMs: number
  /** By how many ticks the room has fallen behind its original schedule, because the process could not keep up. */
  readonly skippedTicks: number
  readonly framesSent: number
  readonly framesSkipped: number
  readonly bytesSent: number
  /**
   * How often a snapshot was encoded. One encoding can serve several players, so this can be less than `framesSent`.
   */
  readonly bodiesEncoded: number
  /** How often an event has thrown, because its tick was full. */
  readonly droppedEvents: number
  /** The same for commands. */
  readonly droppedCommands: number
  /** How often a spawn has thrown, because its type already had as many as its `max` allows. */
  readonly overflows: number
}

export interface PlayerStats {
  readonly rttMs: number
  readonly jitterMs: number
  /**
   * How early this player's inputs usually arrive, in ms before the server needs them. Negative: they come too late.
   */
  readonly marginMs: number
  readonly lateInputs: number
  /** Input messages that were ignored, because their ticks were too far ahead or too long past. */
  readonly ignoredInputs: number
  /** Input messages that changed an input which the player had already sent. */
  readonly contradictedInputs: number
  /**
   * How often the server clamped a view stamp that was impossible or too old. Each input carries a view stamp: the
   * moment that the client rendered, which lag compensation rewinds to.
   *
   * A few after joining are normal, and many from one player may be a cheat. Many from all distant players mean that
   * lead and interpolation delay together exceed `maxRewindMs` less 35 ms. With the default, that happens at a round
   * trip of 300 ms and 5 % loss.
   */
  readonly clampedStamps: number
  /** Presses that were refused, because they came too late, or too many came at once. */
  readonly refusedPresses: number
  /** Presses that came faster than a human can press. They still count. */
  readonly fastPresses: number
  /** Input messages in which the client claimed an impossibly long interpolation delay. */
  readonly excessDelays: number
  /** Acknowledgements of snapshots that were never sent to this player. */
  readonly inventedAcks: number
  /** Messages to this player that were dropped, because too many were waiting while its connection was lost. */
  readonly lostMessages: number
  /** Bytes sent to this player, averaged over its time in the room. */
  readonly bytesPerSecond: number
  readonly framesSkipped: number
}

/**
 * Something that honest clients seldom send. The server has already corrected or refused whatever was impossible. A bad
 * network can cause some of these, too, so judge by `share`: docs/manual/cheating.md lists which values honest players reach.
 * The server reports each kind at most once per player and tick.
 */
export interface Suspicion {
  /**
   * What the player's client has done:
   * - stamp-clamped: the client claimed that its screen showed a moment of the match that it cannot have shown.
   * - press-refused: a press came too late, or too many came at once.
   * - input-ignored: an input was for a tick too far ahead or too long past.
   * - press-too-fast: a button was pressed more than 20 times a second. A human cannot do that, but a mouse wheel can.
   * - delay-too-long: the client says that it draws other players with a longer delay than its connection needs.
   * - ack-impossible: the client acknowledged a snapshot that was never sent to it.
   * - input-contradicts: the client sent an input again with different content.
   * - input-withheld: the client's inputs stalled for long so often that the server has stopped waiting for them.
   */
  readonly kind: SuspicionKind
  readonly tick: number
  /** How often this player has done this in total. */
  readonly count: number
  /**
   * The suspicious fraction of what the player sent in the last 5 seconds, from 0 to 1. If the player sent fewer than
   * ten inputs or presses, the share is computed as if there were ten. What a bad network can explain, such as late
   * presses, is not counted.
   *
   * For stamp-clamped, the share among shots alone counts if it is larger.
   */
  readonly share: number
  /**
   * How bad the worst violation in this tick was. The unit depends on `kind`: milliseconds (stamp-clamped,
   * delay-too-long, input-withheld), presses (press-refused, press-too-fast), or ticks (input-ignored, ack-impossible). For
   * input-contradicts it is always 1. It is 0 if a bad network can explain what happened.
   */
  readonly amount: number
  /**
   * Set while the client says that the server's clock runs this many percent faster than its own. That makes honest
   * players look suspicious. A cheat can say so too, so believe it only if the log has `server-clock-drift`.
   */
  readonly claimedClockDriftPct?: number
}

/** Options of `player.watch`. */
export interface WatchOptions {
  /** Begins this far in the past, and stays that far behind. 0 by default, and at most the game's `maxMsAgo`. */
  readonly msAgo?: number
  /** The duration. By default `msAgo`, so that nothing after the call is shown; a live watch has no end by default. */
  readonly forMs?: number
  /** If true, the watcher also gets the `ownerOnly` and `teamOnly` fields that the other player gets. */
  readonly secrets?: boolean
}

export interface Player<S extends Shape = Shape> extends Viewer {
  readonly seat: Seat
  /** Unique for as long as the server runs. */
  readonly id: string
  /** Change them in place, like `room.attributes`: `player.attributes.ready = true`. */
  readonly attributes: S['playerAttributes']
  /** Replaces attributes of the player, as `room.setAttributes` does for the room. */
  setAttributes<P extends AttributeChange<S['playerAttributes']>>(
    patch: P & KeepsRequired<S['playerAttributes'], P>,
  ): void
  /**
   * The player's team: a whole number from 1 on, or 0 for none, which a new player has. Teammates get each other's
   * `teamOnly` fields, from the next snapshot on. The game must have such a field. Players learn only of their own team.
   * No player gets the `teamOnly` fields of an unowned entity, so let a member own the team's base.
   *
   * When a player changes team, its client and its former teammates' clients read the initial values again. A modified
   * client may remember the old ones. A player keeps its team through disconnects, failovers, live migrations and
   * upgrades.
   */
  team: number
  /**
   * Shows this player the view of `other`, as in a kill cam: the entities that `other` receives, where its client
   * rendered them, and its events. `undefined` ends the watch. The game must declare `watch: watchable()`.
   *
   *     victim.watch(killer, { msAgo: 2_500, forMs: 3_000 })
   *
   * - A watch ends where the watched player has left. `player.watching` is then `undefined`. With `interest`, the
   *   picture freezes while the watched player has no connection.
   * - A watch continues after a live migration, a failover or an upgrade. The replay buffer starts empty there, so a
   *   delayed watch pauses for `msAgo`. If less than `msAgo` is left to show, as in a kill cam, it ends.
   * - A watch sends a snapshot per tick, at most 128 KiB a second. Delivery is reliable, so a lost packet briefly
   *   freezes the picture.
   * - Remote entities that the watched client predicted appear with the view lag, if the game has `interest` or
   *   `predict: 'near'`.
   */
  watch(other: Player<S> | undefined, options?: WatchOptions): void
  /** The seat whose screen this player watches, or undefined. */
  readonly watching: Seat | undefined
  /** Plain data that the client passed to `join`. The server has not checked it, so validate it before you use it. */
  readonly options: unknown
  /**
   * Who the player is, in all rooms and visits: its guest or login (an `Identity`), what `authenticate` returned, or what
   * its ticket says. Undefined only for a bot.
   */
  readonly identity: unknown
  /**
   * True for a server-controlled bot (`defineBots`). If the room migrates to another shard, new bots replace its bots.
   */
  readonly isBot: boolean
  /**
   * True once the player has left permanently, from `onLeave` on. Check it in timers and after waiting: calls for
   * this player then have no effect, and `player.seat` may belong to another player.
   */
  readonly hasLeft: boolean
  /**
   * False after the player has left, and while its connection is lost and its seat is kept. During this time its efforts,
   * such as buttons, are neutral, and the server keeps the newest 4,096 messages to it, up to 512 kB.
   */
  readonly connected: boolean
  /**
   * How long the player has been disconnected while its seat is kept, in ms. It is 0 while the player is connected,
   * also in `onReconnect`. It starts at 0 in `onDisconnect`, has its last value in `onLeave`, and is 0 after that.
   *
   * It counts ticks, so it stops while the room is paused or waits for a failover. It resumes on the room's next shard.
   *
   * This marks players whom the game should steer, because they have been away for five seconds:
   *
   *     onTick(room) {
   *       for (const player of room.players.values()) {
   *         const autopilot = player.awayMs >= 5_000
   *         if (autopilot !== player.attributes.autopilot) player.setAttributes({ autopilot })
   *       }
   *     }
   */
  readonly awayMs: number
  /**
   * How long the player has been inactive (AFK), in ms: no held input has changed, and nothing was pressed. Messages do
   * not count, nor does the time while the room is paused. It is 0 in the tick in which the player does something.
   * `onTick` sees that one tick later, because it runs before the inputs are used. If another shard takes the room
   * over, it may start again at 0.
   *
   * This removes players who have done nothing for a minute:
   *
   *     onTick(room) {
   *       for (const player of room.players.values())
   *         if (player.idleMs >= 60_000) room.kick(player, 'You did nothing for a minute.', { mayReturn: true })
   *     }
   */
  readonly idleMs: number
  readonly stats: PlayerStats
  /** Like `room.setGrace`, for this player only. `undefined` restores the room's grace period. */
  setGrace(grace: Grace | undefined): void
}

/** A match that a ranked queue has made. */
export interface Ranked {
  readonly queue: string
  readonly teams: number
  /** How many players each team has. */
  readonly size: number
  /** `waiting` until all players have joined, and `over` once the match is rated or cancelled. */
  readonly state: 'waiting' | 'playing' | 'over'
}

export interface Room<S extends Shape = Shape> {
  readonly id: string
  /** The tick that runs now, or the newest one that ran. */
  readonly tick: number
  readonly world: WorldView<S>
  /** All players and bots by seat, also those whose connection is lost. During `onLeave`, the player is still in this map. */
  readonly players: ReadonlyMap<Seat, Player<S>>
  /** Players whose `async` `onJoin` still runs. They are not in `players` yet. */
  readonly joining: readonly Player<S>[]
  /**
   * Plain data that all clients get. Change it in place, and only the change is sent: to players with the next message to
   * them or at the end of the tick, and to spectators after their delay.
   *
   *     room.attributes.top[3].score++
   *     room.attributes.chat.push(line)
   *
   * A call that leaves the attributes too large, or with a value that is not plain data, fails with `BAD_ARGUMENT`.
   *
   * You may keep an object that you have read here for a later call. Once it has been removed or replaced, a write to
   * it throws `BAD_STATE`. Reading through these proxies is slow, so read an attribute before a hot loop.
   */
  readonly attributes: S['roomAttributes']
  /**
   * The room's private state, as `defineState` describes it. Change it in place. Each client gets only its own view.
   *
   *     room.state.votes[player.id] = target
   */
  readonly state: S['state']
  /**
   * Replaces the attributes in `patch` with copies of its values. The others stay as they are. It checks the limits at once.
   *
   * `undefined` removes an attribute that the game declares as optional, such as `winner: undefined as string |
   * undefined`.
   */
  setAttributes<P extends AttributeChange<S['roomAttributes']>>(patch: P & KeepsRequired<S['roomAttributes'], P>): void
  /**
   * Plain data from the client that created this room in the lobby. The server has not checked it, so validate it
   * before you use it. Empty if the room was created by a join.
   */
  readonly options: Readonly<Record<string, unknown>>
  /** The room's level, as `setLevel` has set it. It is frozen. Undefined if the game declares no `level`. */
  readonly level: S['level']
  /**
   * Sets the room's level. If the game declares a level, call this once in `onCreate`, which may be `async`. Every
   * client gets the level before its first snapshot. `data` is frozen by this call. A large level delays the first
   * tick, but only of the first room to which you give the same object. Throws BAD_ARGUMENT for anything but plain
   * data, and TOO_LARGE above 32 MiB of JSON.
   *
   * Compressed, the level may have 16 MiB. Properties that are `undefined` are left out, and −0 becomes 0. Rooms with
   * equal levels share one copy, and a reconnecting client downloads only what it lacks.
   */
  setLevel(data: S['level']): void
  /**
   * Changes how the cluster's lobby shows this room. What `listing` leaves out stays as it was. By default a room is
   * shown as open, or as full when no seat is free. Other shards get changes a few times a second.
   *
   *     room.list({ state: 'closed' }) // locks the room, with or without a lobby
   */
  list(listing: RoomListing): void
  /** How many players this room takes: the game's `maxPlayers`, unless you have called `setSeats`. */
  readonly seats: number
  /**
   * Sets how many players this room takes, 1 to the game's `maxPlayers`. The lobby, quick match, bots and ROOM_FULL
   * follow it. If you lower it, occupied and reserved seats are kept.
   *
   *     onCreate: (room) => room.setSeats(room.options.mode === 'duel' ? 2 : 8)
   *
   * The number survives failovers, live migrations, restarts and upgrades. If a new version has a lower `maxPlayers`,
   * that is the limit. The lobby waits for an `async` `onCreate` for 3 s. Then it assumes
   * `maxPlayers`, and players beyond `count` get `ROOM_FULL` when they join.
   */
  setSeats(count: number): void
  /**
   * Creates an entity. It takes part in all steps that run after this call. Throws TOO_LARGE if there are already as
   * many entities of this type as its `max` allows: ask `canSpawn`.
   * You may keep the object: it always refers to this entity, and `alive` is false once it is despawned.
   */
  spawn<Name extends EntityName<S>>(
    type: Name,
    fields?: InitOf<S['entities'][Name]> & { readonly owner?: Seat },
  ): ViewOf<S, Name>
  /** True if `count` more entities of this type fit below its `max`; 1 by default. */
  canSpawn(type: EntityName<S>, count?: number): boolean
  /** Removes an entity. `spawn` can reuse its slot immediately. From now on, a write to the entity throws READ_ONLY. */
  despawn(entity: EntityBase): void
  find(id: EntityId): AnyView<S> | undefined
  /**
   * Sends an event to the players. With `rules.interest`, a player gets only events that concern what it sees. A player
   * who is just joining does not get the event. Throws for a value that does not fit, and beyond 1,024 events in a tick.
   */
  emit<Name extends keyof S['events'] & string>(event: Name, fields?: InitOf<S['events'][Name]>): void
  /**
   * Sends a reliable message to one player. When the client handles it, its `room.attributes` and `room.players` match
   * the server's at the time of this call. A new entity is not visible yet, because clients render the world with a
   * delay. To announce a new entity, use `emit`.
   */
  send<Name extends keyof S['toClient'] & string>(
    player: Player<S>,
    message: Name,
    values: SentValues<S['toClient'][Name]>,
  ): void
  /**
   * Like `send`, but to all players. Spectators get it after their delay. In `onLeave`, the player who leaves is still
   * in `room.players`, on both the server and the clients. The players in `except` do not get it.
   */
  broadcast<Name extends keyof S['toClient'] & string>(
    message: Name,
    values: SentValues<S['toClient'][Name]>,
    options?: { readonly except?: Player<S> | readonly Player<S>[] | undefined },
  ): void
  /**
   * Like `broadcast`, but only to the players who see this entity, such as a line of local chat. `rules.interest` decides,
   * by where everything is at the moment of the call. Without `interest`, all players get the message. Spectators get
   * it after their delay, if they see the entity now. The entity may have been spawned or despawned just before.
   *
   * A disconnected player gets the message after reconnecting.
   */
  sendToViewers<Name extends keyof S['toClient'] & string>(
    entity: EntityBase,
    message: Name,
    values: SentValues<S['toClient'][Name]>,
  ): void
  /**
   * Runs a synchronous function as a call of the rules, at once, and returns its result. Code that is no rule, such as a
   * route, a callback or a test, can change the room only in this way. If the function throws, it has changed nothing.
   *
   *     room.call(() => room.spawn('crate', { x: 10 }))
   *     await room.save() // if you must know that it is saved
   *
   * Inside a call of this room, it is a part of that call. Throws NOT_READY while the room migrates, and BAD_STATE once it has ended or moved.
   */
  call<Result>(run: () => Result): Result
  /** @internal The compiler's error for a call shows what to write instead. */
  readonly after?: { readonly 'Use room.schedule(name, ms, data), with a function in rules.timers': never }
  /** @internal */
  readonly every?: { readonly 'Use room.scheduleEvery(name, ms, data), with a function in rules.timers': never }
  /**
   * Runs `rules.timers[name]` with `data` once, `ms` from now, rounded to whole ticks and at least one tick later. The
   * timer survives a crash, a deploy and a throw of its function. `data` is plain data of at most 1 kB, packed.
   *
   * The timer of an `async` function lives until the function that it returns has run. If you stop the timer meanwhile,
   * that function does not run.
   */
  schedule(name: string, ms: number, data?: unknown): Timer
  /** Like `schedule`, but runs the function every `ms`. After a throw, it makes up for no missed run. */
  scheduleEvery(name: string, ms: number, data?: unknown): Timer
  /**
   * Stops the timers of this name, or only those with equal `data`: `room.unschedule('explode', bomb.id)`. Returns
   * whether there was such a timer. It also finds timers that were started before the room migrated or slept.
   */
  unschedule(name: string, data?: unknown): boolean
  /**
   * Queues a side effect outside the match, such as saving a score. Runs `rules.effects[name]` with `data` as soon as
   * this tick is final, so that no failover can undo it. The function runs at least once, even if another shard takes
   * the room over. `data` is plain data of at most 64 kB, packed. Throws BAD_STATE while 4,000 effects of this room are
   * unfinished.
   *
   * Pass a `key` to save a whole value, such as all that a player owns:
   *
   *     room.effect('save', { user, coins }, { key: user })
   *
   * On one server, effects with the same name and key run one after the other. A newer effect replaces the queued ones,
   * so the newest value is the last one saved. Across shards, let your backend compare the `version` that the function gets.
   *
   * If `rules.answers[name]` exists, it gets the function's result, and the `player` that you pass. Such an effect
   * cannot have a key:
   *
   *     room.effect('charge', { price: 8 }, { player })
   */
  effect(
    name: string,
    data?: unknown,
    options?: { readonly key?: string | undefined; readonly player?: Player<S> | undefined },
  ): void
  /**
   * Resolves when no effect with this key is unfinished on this server, also in other rooms and in those that have ended.
   * Wait for it in `onJoin` before you load what an effect saves. Rejects after 8 s: `onJoin` then refuses the player, who
   * can try again, and nothing is lost.
   */
  effectsDone(key: string): Promise<void>
  /**
   * Saves now. If a request's handler calls this, its response waits until the database has the call's changes.
   *
   * The promise resolves when the database has all changes so far, for code that is no rule. Rooms also save
   * automatically, so use this only to confirm something such as a payment. It rejects if the room migrates or is lost first.
   *
   * The code is NOT_READY if the room migrates, and ROOM_LOST if the database refuses the room. While the database is
   * unreachable, the promise stays pending.
   *
   * A persistent room (`lasting`) waits between saves: 1 ms for each kB of its world, up to 1 s.
   */
  save(): Promise<void>
  /**
   * Reads the top entries of a leaderboard, and the entry of `player`. `limit` is 1 to 100, and 10 by default. Rejects
   * with NOT_READY while the database is unreachable.
   */
  board(name: string, options?: { readonly limit?: number; readonly player?: Player<S> }): Promise<Board>
  /**
   * Undefined unless a ranked queue has made this room. `player.team` is then set before `onJoin`.
   *
   * A ranked room keeps the seats of its players and stays unlisted, whatever `setSeats` and `list` say. Up to
   * `onRankedStart`, the rules may set `player.team` to another of the match's teams, unless a team ends up empty.
   * Later, the player is rated with the team that it had. The log warns in both cases.
   */
  readonly ranked: Ranked | undefined
  /**
   * Reports a ranked match's result, as each team's finishing position. `[2, 1]` means that team 2 has won, and
   * `[1, 1]` is a draw. Players who have left lose. Does nothing and returns false unless a ranked match is in
   * progress.
   */
  rate(places: readonly number[]): boolean
  /** Returns a random number, at least 0 and below 1, that no client can predict. A throw does not undo a draw. */
  random(): number
  /** Returns a whole number from `min` to `max`, both included and each equally likely. `randomInt(1, 6)` rolls a die. */
  randomInt(min: number, max: number): number
  /** Returns a random item of an array, and leaves it there. Throws if the array is empty. */
  pick<Item>(items: readonly Item[]): Item
  /**
   * Shuffles an array in place, and returns it. Each order is equally likely. Write `room.shuffle(room.state.deck)`, or
   * `room.shuffle([...CARDS])` for a constant that all rooms share.
   */
  shuffle<Item>(items: Item[]): Item[]
  /** Sends a warning to a player. The client receives it in `room.onNotice`, and should display it. */
  warn(player: Player<S>, message: string): void
  /**
   * Removes a player from the room at the end of this tick, or of the next one if you call it between ticks. The client
   * still receives everything up to that tick, and the message. `onLeave` runs one tick later; until then, the player
   * is still in `players`.
   *
   * The room refuses this person from then on, also as a spectator, unless you pass `{ mayReturn: true }`.
   */
  kick(player: Player<S>, message?: string, options?: { readonly mayReturn?: boolean }): void
  /** The kicks that keep people out of this room, the oldest first. Each read makes a new list. */
  readonly kicks: readonly Kick[]
  /** Lets the person of one of `kicks` join again. Returns false if no kick has this `id`. */
  liftKick(id: string): boolean
  /** Lets a kicked player join this room again. Pass its `identity`, or its account id. Without one, all may return. */
  allowReturn(identity?: unknown): void
  /**
   * Sets how long a disconnected player keeps its seat: in ms since the disconnect, or until the `'match'` ends. It also
   * applies to players who are away now. `undefined` restores the server's default.
   * A shorter time can remove them at once. A persistent room saves such seats, and wakes for their ends and its timers. A
   * player whose time is over leaves when the room next wakes.
   *
   *     room.setGrace('match') // when the cards are dealt
   */
  setGrace(grace: Grace | undefined): void
  /**
   * Sends a player to another room, which is created if needed. The player leaves as after `kick`, with the code
   * TRAVEL, and its client joins that room. If the room has a free seat, it is reserved for the player. Returns false,
   * and does nothing, while the database is unreachable, for a bot, and for a player who is leaving already.
   *
   *     if (!room.travel(player, { game: 'cave', room: 'cave-7' })) room.warn(player, 'The gate is stuck.')
   *
   * A call that also changes the player's character or saved fields throws, unless it passes `noRefund`. Charge a toll in
   * the destination's `onJoin`.
   *
   * With `keepPlaying` or React's hooks, the player also arrives:
   *
   * - after a lost connection, if the client reconnects within the grace period;
   * - if this shard dies, and a standby has the tick in which the player left. Otherwise the player has not left;
   * - after a reload, if the destination runs a newer version.
   *
   * If the destination closes or kicks the player, the client rejoins its first room. A client built with a Tickmesh
   * version that lacks travel gets KICKED, with a message that names the room.
   */
  travel(player: Player<S>, destination: Destination): boolean
  /**
   * Ends the room at the end of this tick, or of the next one if you call it between ticks. The clients get the message.
   * `onLeave` runs for each player, then `onDispose`.
   *
   * Clients still play back everything that happened up to the end of this tick, such as the last goal. `onClose` comes
   * after that.
   */
  close(message?: string): void
  readonly stats: RoomStats
}

/** Interest management: which part of the world each player receives, and the bandwidth budget for it. */
export type Interest<S extends Shape = Shape> = InterestOf<S, Room<S>, Player<S>>

/**
 * Functions that handle the commands of the game's steps, by name. Steps also run on clients, so they issue a command
 * for what only the server may decide. These functions run after all steps of a tick, in the order of the commands.
 */
type CommandRules<S extends Shape> = {
  readonly [Name in keyof S['commands']]: (room: Room<S>, values: RecordOf<S['commands'][Name]>) => unknown
}

/**
 * Your game's server logic (`rules`).
 *
 * Only synchronous code changes a room. An `async` rule reads and waits, and then returns the function that writes.
 * That function runs in the next tick, as a call of its own, unless the room has ended or moved:
 *
 *     async onJoin(room, player) {
 *       const profile = await load(player.identity.id)
 *       return () => room.spawn('ship', { owner: player.seat, skin: profile.skin })
 *     }
 *
 * Players wait for `onCreate`, `onRestore` and `onJoin`, up to 10 s. `interest`, `answers` and `onCharacterEdit` cannot be `async`.
 *
 * A call that throws has changed nothing. The log has the error, and the match continues:
 * - `onJoin`: the player is refused. `messages`: a request fails, and the sender stays.
 * - `onTick`, `timers`, `answers`, `effects`: the function runs again later.
 * - `commands`: the tick runs again without the step that has sent the command.
 * - `onCreate`: the room closes. `onRestore`: the room resumes again, and ends if it keeps failing.
 */
export type Rules<S extends Shape = Shape, Effects = EffectRules> = {
  onCreate?(room: Room<S>): unknown
  /**
   * Runs before the player's first tick. Create its entities here. To refuse the player, throw `new
   * NetError('JOIN_REFUSED', why, remedy)`. If it is `async`, the player is in the room when it is done. Take an
   * entry fee here: however often a client retries one `join`, only one run changes saved data or queues effects.
   */
  onJoin?(room: Room<S>, player: Player<S>): unknown
  /**
   * The player has left permanently. After this function, the server removes the player's entities (unless
   * `keepEntities` is set) and frees its seat. So `room.players` and `room.world` still have them here.
   */
  onLeave?(room: Room<S>, player: Player<S>, reason: CloseReason): unknown
  /**
   * The player's connection was lost. Its seat and entities are kept for the grace period. If it does not return in that time,
   * `onLeave` follows. If a player connects again while its old connection is still open, this runs with the code
   * `REPLACED`, right before `onReconnect`.
   */
  onDisconnect?(room: Room<S>, player: Player<S>, reason: CloseReason): unknown
  /**
   * The player has reconnected, perhaps after a reload. The server automatically sends it the world and all attributes.
   */
  onReconnect?(room: Room<S>, player: Player<S>): unknown
  /**
   * The room has ended. `onLeave` has run for every player, so `room.players` is empty. `room.world` and
   * `room.attributes` are as they were in the last tick, and `room.effect` still works. To save who took part, note the
   * players in an attribute, or use `onLeave`.
   */
  onDispose?(room: Room<S>): unknown
  /**
   * This process is done with this `room` object. Free here what `onCreate` or `onRestore` has set up outside the room,
   * such as an interval or a subscription. It follows each of their calls once: right after `onDispose`, or when the match goes on in a new
   * `room`, after a failure, a stop, a migration or an edit. So pay nothing here, and change nothing in the room.
   *
   * ```ts
   * onUnload: (room) => clearInterval(intervals.get(room.id))
   * ```
   */
  onUnload?(room: Room<S>): unknown
  /**
   * Runs instead of `onCreate`, before the first tick, when a persistent room (`lasting`) wakes or a room resumes from
   * another shard. The world, players, attributes, named timers and `random` continue unchanged. Variables of your
   * rules are lost, so set them up again here.
   */
  onRestore?(room: Room<S>): unknown
  /**
   * The server is draining before it stops. Its bots have left, no new players can join, and all rooms end after `ms`.
   * Clients are notified through `room.onNotice`. You can finish the match earlier and call `room.close()`.
   *
   * If `why.newVersion` is true, this is the last shard of its version, and other shards run a new version. Clients on
   * this version can then still join. Close the room between two rounds, and its players get the new version.
   */
  onDrain?(room: Room<S>, ms: number, why: { readonly newVersion: boolean }): unknown
  /** All players of a ranked match have joined. From now on, a player who leaves loses. */
  onRankedStart?(room: Room<S>): unknown
  /** All other teams have left a ranked match, so the server has rated it as a win of the team `winner`. */
  onForfeit?(room: Room<S>, winner: number): unknown
  /** Runs in each tick, before the steps. It prevents the room from going idle, unless `rests` is true. */
  onTick?(room: Room<S>): unknown
  /**
   * A room goes idle and stops ticking while its ticks would change nothing. `true` allows this even with `onTick`,
   * which is then not called until a player, a timer or your code wakes the room. With `false`, neither the room nor
   * its players go idle.
   *
   * An idle player's held inputs stay held. Its client still calls `onFrame` and `sample`, and detects a dead
   * connection just as quickly.
   */
  readonly rests?: boolean
  /**
   * Functions that handle messages from players, by name. They run at the beginning of the next tick, in the order in
   * which the messages arrived.
   *
   * Each `request()` needs a function, which returns the answer and may be `async`. To refuse, throw
   * `new NetError('REQUEST_REFUSED', 'You need 5 more coins.')`: the client receives this string. After any other
   * error, the client learns only that the request failed, and the player stays in the room.
   */
  readonly messages?: {
    readonly [Name in keyof S['toServer']]?: (
      room: Room<S>,
      player: Player<S>,
      values: ReceivedValues<S['toServer'][Name]>,
    ) => HandlerResult<S['toServer'][Name]>
  }
  /** What `room.schedule` and `scheduleEvery` run, by name. They are methods, so `data` may have a type, unchecked. */
  readonly timers?: Readonly<Record<string, { run(room: Room<S>, data: unknown): unknown }['run']>>
  /**
   * Functions that `room.effect` runs, by name, outside of ticks. Each runs at least once, so a database or service
   * that gets the result must ignore an `id` that it has already seen. If a function throws or rejects, it runs again
   * after 1 s, 2 s, 4 s and so on, with at most 30 s in between.
   *
   * If the error has a `retryAfterMs`, such as from a `Retry-After` header, the effect waits that long instead. A call
   * that hangs counts as failed after 60 s if it has a key, and otherwise only 10 minutes after its match.
   */
  readonly effects?: Effects
  /**
   * Functions that get the answers of the effects with the same names: what the effect's function has returned, or the
   * `new NetError('REQUEST_REFUSED', why)` that it has thrown. Each runs exactly once for an effect, in a tick, and must
   * not be `async`. Write them below `effects`, from which `defineRules` infers their types.
   *
   *     effects: { charge: ({ id }) => bank.charge(id) },
   *     answers: {
   *       charge(room, { player, refusal }) {
   *         if (player && !refusal) hero.change(player, (data) => { data.swords += 1 })
   *       },
   *     },
   *
   * The answer for a player with a character is saved with that character. If the player has left, the function runs in
   * the next room of this game that the player joins.
   * If an operator drops such an effect, the function gets a refusal. Editing the character leaves its answers alone.
   *
   * A function without an effect gets what `server.accounts.deliver` sends under its name: see `Delivery`.
   */
  readonly answers?: AnswerRules<Room<S>, Player<S>, NoInfer<Effects>>
  /**
   * Runs when `server.accounts.change` has edited the character of a player in this room, as a part of the same call. Use
   * it to update what shows the character, such as an attribute. If it throws, the edit is undone, too, and runs again
   * later. It must not be `async`. An edit of an offline player runs no hook: `onJoin` finds the changed character.
   *
   *     onCharacterEdit(room, player) {
   *       player.attributes.title = hero.of(player).title
   *     },
   */
  onCharacterEdit?(room: Room<S>, player: Player<S>, edit: CharacterEdit): unknown
  /** Runs when a player's client has sent something that honest clients seldom send. */
  onSuspicion?(room: Room<S>, player: Player<S>, what: Suspicion): unknown
  /**
   * If true, the entities of players who leave stay in the world, without an owner, such as what they built. Remove the
   * others in `onLeave` by `room.despawn`. By default all are removed.
   */
  readonly keepEntities?: boolean
  /** Each player's persistent data, such as an inventory, from `defineCharacter`. It is loaded before `onJoin`. */
  readonly character?: { readonly definition: object }
  /**
   * The fields of a player's entity that are part of its `character`: `{ hero: ['gold', 'bag'] }`. They get the saved values
   * when the entity is spawned, and what rules, steps and commands do to them is saved. Each must be in `initial`, too.
   *
   * Loot an entity before you despawn it or change its owner: a later write to a saved field throws. Do not copy a
   * character into other fields by hand, because no migration or edit reaches such a copy.
   *
   * Every field type except `entityRef` and `parentRef` can be saved. The values belong to the player, so an entity that
   * `keepEntities` keeps loses them, and `onDispose` sees the initial values. Clients do not predict that an entity gets
   * or loses them. A saved `timer` that is longer than its field now allows is shortened.
   */
  readonly savedFields?: { readonly [Name in EntityName<S>]?: readonly (keyof S['entities'][Name] & string)[] }
  /**
   * Makes rooms persistent. A persistent room sleeps in the database when it ends, and wakes with its world, level,
   * attributes, named timers and effects. `onRestore` then runs instead of `onCreate`. Clients choose room ids, so name
   * the rooms to persist: `(id) => id === 'town'`. With persistent rooms, `upgrade` is `true` by default.
   *
   * A join, `server.reserve` and the lobby's `create` wake the room, or create it. Spectators, joins with `create:
   * false` and the lobby's `find` only wake a world that exists. Spectators keep it awake. The lobby does not list
   * sleeping rooms, so quick match wakes none.
   *
   * While another server still holds the world, players get `NOT_READY`. A running room never has to give its world up.
   *
   * After 2,145,386,496 ticks, which are 414 waking days at 60 Hz, any room closes with ROOM_CLOSED. A persistent room
   * logs `world-near-limit` after half of that time. After it has closed, it wakes at tick 1 with its whole world, and
   * its timers keep their remaining time. If you have stored tick numbers, correct them in `onRestore`.
   *
   * The function must always give the same result for an id. If it stops naming a room, the world stays in the database.
   * A running match that becomes persistent never replaces a saved world: that world wakes after the match.
   *
   * A draining server waits for the room's players. To stop at once, add `onDrain: (room) => room.close()`. After a crash
   * without a journal or standby, the effects in the last save run when the room next wakes, perhaps for a second time.
   */
  readonly lasting?: boolean | ((room: string) => boolean)
  /**
   * The region in which a persistent room runs, such as `(id) => (id === 'harbour' ? 'us' : 'eu')`. Servers of other
   * regions redirect the room's players there. By default, or if this returns `undefined`, the room's home is the first
   * region that loads it. A server without `region` ignores this.
   * After a change, a running room stays in its old region until it sleeps, and the new one answers `NOT_READY`.
   */
  readonly homeRegion?: string | ((room: string) => string | undefined)
  /**
   * To save CPU time, a busy room batches the ticks between two snapshots. What the rules send, and their answers to
   * requests, then leave up to 35 ms later. By default a room does so while its players change their inputs all the
   * time and send few messages, but not in `testMatch` and `playLocally`. `true`: also there, and with many messages.
   * `false`: each tick runs when it is due.
   *
   * Heavy message traffic stops batching only in a game without hidden fields, private inputs or `interest`. Clients
   * can detect batching, so they learn that the room is busy. A player whom `interest` hides can cause that with inputs
   * that are not private. Set false to hide it. A room does not batch while a lossy player gets extra snapshots, or
   * if its ticks take more than about 4 ms.
   */
  readonly groupsTicks?: boolean
  /**
   * Interest management (area of interest): which part of the world each player receives. Without it, players receive
   * everything, which is cheapest in small worlds.
   *
   * With it:
   *
   * - Snapshots are staggered: each client gets them at the snapshot rate, but not all in the same tick.
   * - Recordings (`record`) contain the result of each tick, because a replay does not know what each client was sent.
   *   So they are larger, and a replay cannot check that the game is deterministic.
   * - If a snapshot skips an entity, the client extrapolates it by its `motion`. It costs nothing until its real state
   *   differs, so give types a `motion`.
   */
  readonly interest?: Interest<S>
  /**
   * Upgrades running matches from another version of the game to this one during a rolling update. Players reload and
   * keep their seats. With `false`, a match ends on the version that it began on. Default: `true`.
   *
   * With `true`, fields, entity types, inputs and attributes are matched by name: added ones get their initial value,
   * and removed ones are dropped, though a persistent room sets them aside. A new name needs `renamedFrom`, and a value
   * that its new field cannot hold needs a function. `onRestore` runs afterwards. `back` has the functions that undo
   * these in a rollback.
   *
   *     upgrade: {
   *       entities: {
   *         player(old, player) {
   *           if (typeof old.armed === 'boolean') player.weapon = old.armed ? 'sword' : 'none'
   *         },
   *       },
   *     },
   *
   * Messages that have not reached a player yet are sent again if `toClient` is unchanged, or only has new messages at
   * its end. Otherwise they are dropped.
   */
  readonly upgrade?: boolean | UpgradeFunctions<S>
  /** @internal `withWaitingRoom` sets this. */
  readonly waitingRoom?: WaitingRoomRules<Room<S>, Player<S>>
} & (keyof S['commands'] extends never
  ? { readonly commands?: CommandRules<S> }
  : { readonly commands: CommandRules<S> }) &
  (unknown extends S['state']
    ? { readonly state?: StateDefinition }
    : {
        /** The definition of the private state that the game declares with `stateOf`. */
        readonly state: StateDefinition<S['state'], S['view']>
      })

/** Where `room.travel` sends a player. */
export interface Destination {
  /** The id of a game of this server; by default that of this room. */
  readonly game?: string
  readonly room: string
  /**
   * Plain data of up to 1 kB, merged over `player.options` in the new room. It passes through the client, which can
   * tamper with it.
   */
  readonly options?: Readonly<Record<string, unknown>>
  /**
   * Lets this call change the player's character or saved fields, as with a penalty for a death. The change stays even if
   * the player never arrives. Without this, such a call throws, and is undone.
   */
  readonly noRefund?: boolean
}
