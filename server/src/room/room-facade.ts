/** The `room` object that the game's server code gets. */

import { type Board, NetError } from '@tickmesh/shared'
import {
  advise,
  checkOptions,
  encodeMessage,
  FULL_TEXTS,
  nameHabits,
  type PlainObject,
  type Table,
  type View,
} from '@tickmesh/shared/internal'
import { type EntityViewers, SPECTATORS } from '../interest/entity-viewers.ts'
import { ignoreRejection, isThenable } from '../log/catch-game-errors.ts'
import { accountOf } from '../store/account.ts'
import type { LeaderboardCache } from '../store/leaderboard-cache.ts'
import { noLeaderboards } from '../store/leaderboards-unavailable.ts'
import type { TickHandle } from '../tick/tick-loop.ts'
import { handlesAnswer } from './api/check-rules.ts'
import { checkedData, checkedKey } from './api/check-timer-and-effect-data.ts'
import { optionsForRules } from './api/creation-options.ts'
import { checkedGrace, type Grace } from './api/grace.ts'
import { checkedListing, isLocked, type RoomListing, withSeats } from './api/room-listing.ts'
import type { Destination, Kick, Player, Ranked, RoomStats, Timer } from './api/rules-api.ts'
import { packToClient } from './connection/player-connection.ts'
import type { EffectsOptions, SideEffectQueue } from './effects/side-effect-queue.ts'
import type { FeatureRegistry } from './extension/feature-registry.ts'
import type { RoomClosePolicy } from './lifecycle/room-close-policy.ts'
import type { Match } from './match/match.ts'
import type { PrivateState } from './match/private-state.ts'
import { relist } from './match/relist.ts'
import { levelOf, setLevel } from './match/room-level.ts'
import type { RoomOptions } from './match/room-options.ts'
import type { RoomTickClock } from './match/room-tick-clock.ts'
import type { RoomOutput } from './output/room-output.ts'
import type { AttributeBroadcast } from './players/attribute-broadcast.ts'
import { dismissAtCommit } from './players/dismiss-at-commit.ts'
import type { ServerPlayer } from './players/player.ts'
import { PlayerFacade } from './players/player-facade.ts'
import { mustNotWaitError, roomIsGoneError } from './rules/call-errors.ts'
import { checkOwnEntity, typeOfLive } from './rules/check-entity-argument.ts'
import type { CommandDispatcher } from './rules/command-dispatcher.ts'
import type { EffectAnswers } from './rules/effect-answers.ts'
import { HeldEffects } from './rules/held-effects.ts'
import type { HookRunner } from './rules/hook-runner.ts'
import { pick, randomInt, shuffle } from './rules/random-choices.ts'
import type { TickTimers } from './rules/tick-timers.ts'
import { changeGrace, type GraceParts } from './seats/change-grace.ts'
import { checkedKickId, type Kicks } from './seats/kicks.ts'
import type { OutgoingPlayerTransfers } from './seats/outgoing-player-transfers.ts'
import { playerNameOf } from './seats/player-name.ts'
import { refuseToll } from './seats/refuse-toll.ts'
import type { Seats } from './seats/seats.ts'

type Values = Readonly<Record<string, unknown>>

const noHandler = (name: string) =>
  ({
    code: 'UNKNOWN_OPTION',
    where: 'room.effect.player',
    problem: `the effect "${name}" got a player, but it does not answer.`,
    remedy: `Add the function rules.answers.${name}, or leave out \`player\`.`,
  }) as const

function refuseNewState(): never {
  const remedy = 'Change its properties, as with `Object.assign(room.state, { … })`.'
  throw new NetError('READ_ONLY', 'room.state cannot be replaced.', remedy)
}

function synchronous<Result>(result: Result): Result {
  if (!isThenable(result)) return result
  ignoreRejection(result)
  throw mustNotWaitError('the function of room.call', 'Wait first, and then call room.call.')
}

export interface RulesParts {
  readonly match: Match
  readonly hooks: HookRunner
  readonly seats: Seats
  readonly kicks: Kicks
  readonly grace: GraceParts
  readonly transfers: OutgoingPlayerTransfers
  readonly events: CommandDispatcher
  readonly timers: TickTimers
  readonly effects: SideEffectQueue
  readonly answers?: EffectAnswers | undefined
  readonly boards?: LeaderboardCache | undefined
  readonly output: RoomOutput
  readonly changes: AttributeBroadcast
  readonly privateState?: PrivateState | undefined
  readonly features: FeatureRegistry
  readonly closePolicy: RoomClosePolicy
  readonly handle: TickHandle
  readonly time: Pick<RoomTickClock, 'state'>
  /** Undefined without interest management. */
  readonly onlookers?: EntityViewers | undefined
  stats(): RoomStats
}

export class RoomFacade {
  readonly id: string
  readonly world: object
  readonly players: ReadonlyMap<number, Player>
  readonly options: Values
  readonly #parts: RulesParts
  readonly #heldEffects: HeldEffects
  readonly #options: RoomOptions & EffectsOptions

  constructor(parts: RulesParts, options: RoomOptions & EffectsOptions) {
    this.#parts = parts
    this.#heldEffects = new HeldEffects(parts.match.transaction)
    this.#options = options
    this.id = options.id
    this.options = optionsForRules(options.created)
    this.world = parts.match.sim.world.byName
    this.players = parts.seats.seated
    parts.match.attributes.beforeWrite = () => parts.handle.wake()
    const { privateState: state } = parts
    if (state === undefined) return
    state.beforeWrite = parts.match.attributes.beforeWrite
    // In a game without a state, the prototype has a hint under this name.
    Object.defineProperty(this, 'state', { get: () => state.draft, set: refuseNewState })
  }

  get joining(): readonly Player[] {
    const { players } = this.#parts.seats.pendingJoins
    return players.flatMap(({ presence, forRules }) => (presence.state === 'here' ? [forRules] : []))
  }

  /** The parts, for a write. The room may be idle, as in `onDrain`. */
  get #awake(): RulesParts {
    this.#parts.handle.wake()
    this.#parts.match.transaction.beforeWrite()
    return this.#parts
  }

  get tick(): number {
    const { match, handle } = this.#parts
    return Math.max(match.tick, handle.lastIdleTick)
  }

  get attributes(): PlainObject {
    return this.#parts.match.attributes.draft
  }

  get stats(): RoomStats {
    return this.#parts.stats()
  }

  get level(): unknown {
    return levelOf(this.#parts.match)
  }

  call<Result>(run: () => Result): Result {
    const { match, hooks, handle, time } = this.#parts
    if (match.transaction.depth > 0) return synchronous(run())
    if (match.isOver || time.state === 'stopped') throw roomIsGoneError(match.isOver)
    handle.wake()
    const result = hooks.transact(undefined, () => synchronous(run()))
    hooks.calls.hasUnloggedCall ||= !match.inTick
    return result as Result
  }

  setLevel(data: unknown): void {
    setLevel(this.#awake.match, data)
  }

  setAttributes(patch: Values): void {
    this.#parts.match.attributes.merge(patch)
  }

  list(listing: RoomListing): void {
    if (this.#options.development) checkOptions('room.list', listing)
    const { match, seats } = this.#awake
    const wasLocked = isLocked(match)
    relist(match, checkedListing(match.listing, listing))
    if (isLocked(match) !== wasLocked)
      match.transaction.onCommit(() => seats.free.followLock(seats.pendingJoins.players))
  }

  get seats(): number {
    return this.#parts.match.seats
  }

  setSeats(count: number): void {
    const { match, seats } = this.#awake
    relist(match, withSeats(match.listing, count, match.game.maxPlayers))
    // These seats were reserved while a slow `onCreate` ran. The room has never had them.
    if (match.tick === 0) match.transaction.onCommit(() => seats.free.releaseAbove(count))
  }

  spawn(type: string, fields: Values = {}): View {
    const { match, hooks } = this.#awake
    const { world } = match.sim
    if (!this.canSpawn(type)) match.writes.refuseOverflow('spawn', type)
    const owner = (fields.owner ?? 0) as number
    hooks.checkSeat(owner, 'room.spawn')
    const { index } = this.#tableOf(type).type
    return world.initialize(world.spawnByRules(index, world.takeId(index, owner), owner), fields)
  }

  canSpawn(type: string, count = 1): boolean {
    const table = this.#tableOf(type)
    let free = table.type.max - table.count
    // The rules can reuse the rows of entities that were despawned in this tick.
    for (let row = table.count - 1; row >= 0 && free < count; row--) if (!table.livesAt(row)) free++
    return free >= count
  }

  #tableOf(type: string): Table {
    const { byName } = this.#parts.match.sim.world
    const table = byName[type]
    if (table?.type !== undefined) return table
    throw new NetError(
      'BAD_ARGUMENT',
      `there is no entity type "${type}".`,
      `Use a type that the game declares: ${Object.keys(byName).join(', ')}.`,
    )
  }

  despawn(entity: View): void {
    const { world } = this.#awake.match.sim
    checkOwnEntity(world, entity, 'room.despawn')
    world.despawn(entity)
  }

  find(id: number): View | undefined {
    return this.#parts.match.sim.world.find(id)
  }

  emit(event: string, fields?: Values): void {
    this.#awake.events.emit(event, fields)
  }

  send(player: Player, message: string, values?: Values): void {
    if (typeof player === 'string')
      throw new NetError(
        'BAD_ARGUMENT',
        'room.send got no player.',
        'Use room.send(player, name, values), or room.broadcast.',
      )
    const bytes = this.#pack(message, values)
    this.#tell(player, 'room.send', ({ connection, seat }) => {
      connection.sendMessage(bytes)
      this.#parts.hooks.tap?.('to', seat, message, values)
    })
  }

  broadcast(
    message: string,
    values?: Values,
    options?: { readonly except?: Player | readonly Player[] | undefined },
  ): void {
    if (this.#options.development) checkOptions('room.broadcast', options)
    const skipped = [options?.except ?? []].flat()
    if (skipped.some((one) => !(one instanceof PlayerFacade)))
      throw new NetError(
        'BAD_ARGUMENT',
        '`except` of room.broadcast is no player.',
        'Pass a player, or an array of players.',
      )
    const bytes = this.#pack(message, values)
    const seated = this.#awake.seats.players.filter((player) => player.seated && !skipped.includes(player.forRules))
    const to = skipped.length === 0 ? 'all' : `all but seat ${skipped.map(({ seat }) => seat).join(', ')}`
    this.#sendToAll(seated, bytes, () => this.#parts.hooks.tap?.('to', to, message, values))
  }

  sendToViewers(entity: View, message: string, values?: Values): void {
    const bytes = this.#pack(message, values)
    const { match, seats, hooks, onlookers } = this.#awake
    typeOfLive(match.sim.world, entity, 'room.sendToViewers')
    const seated = seats.players.filter((player) => player.seated)
    const tap = () => hooks.tap?.('to', `viewers of entity ${entity.id}`, message, values)
    if (onlookers === undefined) return this.#sendToAll(seated, bytes, tap)
    const seeing = onlookers.among(onlookers.hasSpectators ? [...seated, SPECTATORS] : seated, entity)
    const viewers = seated.filter((player) => seeing.includes(player))
    if (seeing.includes(SPECTATORS)) return this.#sendToAll(viewers, bytes, tap)
    match.transaction.holdMessage(() => {
      for (const player of viewers) {
        this.#parts.changes.tell(player)
        player.connection.sendMessage(bytes)
      }
      tap()
    })
  }

  /** Spectators get the message, too. */
  #sendToAll(players: readonly ServerPlayer[], bytes: Uint8Array, tap: () => void): void {
    const { match, changes, features } = this.#parts
    match.transaction.holdMessage(() => {
      changes.tellAll()
      for (const { connection } of players) connection.sendMessage(bytes)
      features.emit('broadcast', bytes)
      tap()
    })
  }

  schedule(name: string, ms: number, data?: unknown): Timer {
    return this.#schedule(name, ms, data, false)
  }

  scheduleEvery(name: string, ms: number, data?: unknown): Timer {
    return this.#schedule(name, ms, data, true)
  }

  unschedule(name: string, data?: unknown): boolean {
    const { timers, hooks } = this.#awake
    checkedData('timers', hooks.rules.timers, name, data)
    return timers.unschedule(name, data)
  }

  effect(
    name: string,
    data?: unknown,
    options: { readonly key?: string | undefined; readonly player?: unknown } = {},
  ): void {
    if (this.#options.development) checkOptions('room.effect', options)
    const { hooks, effects, answers, match } = this.#awake
    const { occasion } = hooks
    const held = this.#heldEffects
    const checked = checkedData('effects', hooks.rules.effects, name, data)
    const key = options.key === undefined ? undefined : checkedKey(options.key)
    const answering = handlesAnswer(hooks.rules, name) ? answers?.prepare(name, checked, options, held.all) : undefined
    if (answering === undefined && options.player !== undefined && this.#options.development) advise(noHandler(name))
    effects.limits.refuseIfFull({ tick: match.openTick, name, key }, checked, held)
    const queue = answering?.queue ?? (() => effects.add(match.openTick, name, checked, key, occasion))
    held.hold(checked, answering?.asker, queue)
    match.transaction.madeDurableChange()
  }

  effectsDone(key: string): Promise<void> {
    const [{ effectKeys, timer }, checked] = [this.#options, checkedKey(key)]
    if (effectKeys === undefined || timer === undefined) return Promise.resolve()
    return this.#afterCommit(() => effectKeys.done(checked, timer))
  }

  save(): Promise<void> {
    const { saves } = this.#parts.features.services
    if (saves === undefined)
      throw new NetError(
        'BAD_STATE',
        'this room has nothing to save.',
        'Give the rules a `character`, or make it `lasting`.',
      )
    const { match, hooks } = this.#parts
    const { callOptions } = hooks
    const saved = this.#afterCommit(() => saves.run.whenSaved())
    match.transaction.onCommit(() => callOptions?.onSave?.(saved))
    return saved
  }

  /** The wait begins when the call commits, so that it covers all changes of the call. */
  #afterCommit(begin: () => Promise<void>): Promise<void> {
    const { transaction } = this.#parts.match
    const wait = new Promise<void>((resolve, reject) => {
      transaction.onCommit(() => resolve(begin()))
      transaction.onUndo(() => reject(new NetError('BAD_STATE', 'the call that waited for this is undone.', '')))
    })
    // Rules may call this without waiting. A failure must not end the process then.
    wait.catch(() => {})
    return wait
  }

  async board(name: string, options: { readonly limit?: number; readonly player?: Player } = {}): Promise<Board> {
    if (this.#options.development) checkOptions('room.board', options)
    const { limit, player } = options
    const { boards } = this.#parts
    if (boards === undefined) throw noLeaderboards()
    return boards.read(name, player?.identity, limit)
  }

  get ranked(): Ranked | undefined {
    return this.#parts.features.services.ranked?.forRules
  }

  rate(places: readonly number[]): boolean {
    const isRated = this.#awake.features.services.ranked?.rate(places) ?? false
    return isRated
  }

  // Random numbers are not rolled back or stored, so an `async` rule may draw them, and an idle room stays idle.
  random(): number {
    return this.#parts.match.random.next()
  }

  randomInt(min: number, max: number): number {
    return randomInt(this.#parts.match.random, min, max)
  }

  pick<Item>(items: readonly Item[], count?: unknown): Item {
    return pick(this.#parts.match.random, items, count)
  }

  shuffle<Item>(items: Item[]): Item[] {
    return shuffle(this.#parts.match.random, items)
  }

  warn(player: Player, message: string): void {
    // If the warning is lost with its connection, it is sent again, like the game's messages.
    const bytes = packToClient({ t: 'notice', kind: 'warning', message, counted: true })
    this.#tell(player, 'room.warn', ({ connection }) => connection.sendMessage(bytes))
  }

  kick(player: Player, message = '', options: { readonly mayReturn?: boolean } = {}): void {
    if (this.#options.development) checkOptions('room.kick', options)
    if (typeof message !== 'string')
      throw new NetError(
        'BAD_ARGUMENT',
        'the message of room.kick is no string.',
        'Use room.kick(player, message, options).',
      )
    const kicked = this.#tell(player, 'room.kick', (leaving) => this.#ignoreMessages(leaving))
    if (kicked === undefined) return
    const { match, output, kicks, features } = this.#parts
    const reason = { code: 'KICKED', message, ...(options.mayReturn === true && { mayReturn: true }) } as const
    kicks.add(kicked, reason, playerNameOf(features.services, kicked))
    dismissAtCommit(match.transaction, kicked, reason, () => output.dismissOnceLogged(kicked, reason))
  }

  get kicks(): readonly Kick[] {
    return this.#parts.kicks.list()
  }

  liftKick(id: string): boolean {
    return this.#awake.kicks.lift(checkedKickId(id)).length > 0
  }

  allowReturn(...who: [identity?: unknown]): void {
    const account = accountOf(who[0])
    // An identity that is undefined by mistake must not let everyone back in.
    if (who.length > 0 && account === undefined)
      throw new NetError(
        'BAD_ARGUMENT',
        'room.allowReturn got no account.',
        'Pass a `player.identity` or its `id`. To let all kicked players return, pass nothing.',
      )
    const { kicks } = this.#awake
    if (account === undefined) kicks.lift()
    else kicks.allowReturn(account)
  }

  setGrace(grace: Grace | undefined): void {
    const ms = checkedGrace('room.setGrace', grace)
    const parts = this.#awake
    parts.match.transaction.onCommit(() => changeGrace(parts.grace, undefined, ms))
  }

  travel(player: Player, destination: Destination): boolean {
    if (typeof destination !== 'object' || destination === null)
      throw new NetError('BAD_ARGUMENT', 'room.travel needs an object.', "Write room.travel(player, { room: 'cave' }).")
    if (this.#options.development) checkOptions('room.travel', destination)
    const leaving = this.#tell(player, 'room.travel')
    const { match, transfers } = this.#parts
    if (leaving === undefined || match.isOver) return false
    const character = this.#parts.features.services.saves?.characters?.slotOf(leaving.forRules)
    // A travel that returns false would lose its toll, too.
    if (character !== undefined && destination.noRefund !== true) refuseToll(match.transaction, character)
    if (!transfers.begin(leaving, destination, match.transaction)) return false
    match.transaction.onCommit(() => this.#ignoreMessages(leaving))
    return true
  }

  #ignoreMessages({ messages }: ServerPlayer): void {
    const { match, handle } = this.#parts
    // Between two ticks, what the player has sent arrived before it had to leave, so it still counts.
    if (match.inTick) messages.areIgnored = true
    handle.markActive()
  }

  close(message = 'The game closed the room.'): void {
    const { closePolicy, match, handle, features } = this.#awake
    match.transaction.onCommit(() => {
      features.services.savedSeats?.endMatch()
      closePolicy.reason = { code: 'ROOM_CLOSED', message }
      handle.markActive()
    })
  }

  #schedule(name: string, ms: number, data: unknown, again: boolean): Timer {
    const { timers, hooks } = this.#awake
    const { data: plain } = checkedData('timers', hooks.rules.timers, name, data)
    return timers.schedule(this.tick, ms, again, name, plain)
  }

  /** Finds a player. When the call commits, it gets the attributes that have changed, and then `send` runs. */
  #tell(player: Player, call: string, send?: (to: ServerPlayer) => void): ServerPlayer | undefined {
    PlayerFacade.checkPresence(player, call)
    const { seats, changes, match } = this.#awake
    const found = seats.players.find(({ forRules }) => forRules === player)
    if (found === undefined) return undefined
    match.transaction.holdMessage(() => {
      changes.tell(found)
      send?.(found)
    })
    return found
  }

  #pack(message: string, values?: Values): Uint8Array {
    const { toClient } = this.#parts.match.game
    const declared = toClient.find(({ name }) => name === message)
    if (declared === undefined) {
      const names = toClient.map(({ name }) => name).join(', ')
      throw new NetError(
        'BAD_ARGUMENT',
        `there is no message "${message}" to clients.`,
        `Use a message that the game declares under \`toClient\`: ${names}.`,
      )
    }
    return packToClient({ t: 'msg', i: declared.index, v: encodeMessage(declared, values) })
  }
}

if (FULL_TEXTS) nameHabits(RoomFacade.prototype, 'the rules', 'room')
