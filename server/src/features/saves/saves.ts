/**
 * The save sessions of all rooms of one server. Once a second it tells the database that they are alive, and learns which of their
 * rows other rooms want. While no room holds or wants a row, it sends nothing, so that a serverless database can sleep.
 * Only servers whose games save load this folder.
 */

import { NetError } from '@tickmesh/shared'
import type { Log } from '../../log/log-line.ts'
import { deliveryNamesOf, isPersistent } from '../../room/api/check-rules.ts'
import type { EffectDispatcher } from '../../room/effects/effect-dispatcher.ts'
import type { Rows } from '../../room/state/replicated-state-api.ts'
import { knownSavesOf, RUN } from '../../room/state/save-session-state.ts'
import { AccountResolver, type IdentityParts } from '../../store/account-resolver.ts'
import { Database } from '../../store/database.ts'
import { LeaderboardCache } from '../../store/leaderboard-cache.ts'
import type { Renewed, Silence, Store } from '../../store/store-api.ts'
import { StoredBans } from '../../store/stored-bans.ts'
import type { TickTimer } from '../../tick/tick-timer.ts'
import { ArrivingCharacters } from '../characters/arriving-characters.ts'
import { checkDefinition, type Definition, nameOf } from '../characters/character-data.ts'
import { type SavingGame, savedFieldsOf } from '../characters/saved-fields.ts'
import { OwnedEffects } from '../deliveries/owned-effects.ts'
import { SettledDeliveries } from '../deliveries/settled-deliveries.ts'
import { Outbox } from '../outbox/outbox.ts'
import { outboxServerOf } from '../outbox/outbox-server.ts'
import type { Ranking } from '../ranked/ranking.ts'
import { namedHome } from '../worlds/home-region.ts'
import { SeatErasures } from '../worlds/seat-erasures.ts'
import { WorldTakeoverRequests } from '../worlds/world-takeover-requests.ts'
import { type WakingRooms, WorldWaker } from '../worlds/world-waker.ts'
import { AbsentShards } from './absent-shards.ts'
import { BlamedRows } from './blamed-rows.ts'
import { PrewarmedSaveSession } from './prewarmed-save-session.ts'
import { RoomSaves, type SavesParts } from './room-saves.ts'
import { lastSaveOfCopy, type MatchCopy } from './rows-of-copy.ts'
import { DatabaseClock, RENEW_MS, SaveLockTimeout, SILENT_MS } from './save-lock-timeout.ts'
import { type LoadHost, SaveRowLoader } from './save-row-loader.ts'
import { SaveSender } from './save-sender.ts'
import { SaveSession } from './save-session.ts'
import { WORLD_ROW } from './save-session-api.ts'
import { SessionTicks } from './session-ticks.ts'
import { verifyCopy } from './verify-copy.ts'

export interface SavesOptions {
  readonly store: Store
  readonly timer: TickTimer
  readonly log: Log
  /** Returns 32 random bits, which differ between shards. */
  readonly entropy: () => number
  /** On a shard: whether it has a lease. */
  readonly mayAct?: (() => boolean) | undefined
  /** @internal True on a single server whose matches end with it. */
  readonly passesWorlds?: boolean
  /** @internal */
  readonly region?: string | undefined
  /** @internal */
  readonly onVisit?: IdentityParts['onVisit']
  /** @internal Names this server in the outbox, also after its restarts. */
  readonly origin?: string | undefined
  /** @internal True if the store ends with this process, but journals may not. */
  readonly isVolatile?: boolean
}

/** What a server does with persistent worlds outside of their rooms. */
interface ServerWorlds {
  /** For requests about sleeping worlds, whose failure is no outage. */
  readonly database: Database
  /** From now on, a single server gives up a world that the next one asks for. */
  drain(): void
  /** Begins to wake the worlds of the games that `check` has got. Undefined if none has `lasting`. */
  wakeForTimers(rooms: WakingRooms): WorldWaker | undefined
}

/** The fractions of its multiples are spread evenly, however many there are. */
const GOLDEN_RATIO = 1.618034
const POLL_MS = 20

export class Saves {
  readonly database: Database
  readonly boards: LeaderboardCache
  /** @internal */
  readonly worlds: ServerWorlds
  /** @internal */
  readonly outbox: Outbox
  /** @internal */
  readonly blamed: BlamedRows
  /** @internal */
  readonly absentShards: AbsentShards
  /** The host gets this from here, so that servers without a database do not load its code. */
  readonly ArrivingCharacters = ArrivingCharacters
  /** All games of the server. */
  readonly games: SavingGame[] = []
  /** Set on a server with ranked queues. */
  ranking: Ranking | undefined
  readonly #options: SavesOptions
  readonly #host: LoadHost
  readonly #takeovers: WorldTakeoverRequests
  readonly #runs = new Map<SaveSession, SaveRowLoader>()
  readonly #definitions = new Map<string, Definition>()
  /** The timers that have not run yet. Undefined once the server has stopped. */
  #timers: Set<() => void> | undefined = new Set()
  /** Only a server with a region has one, because its database may be far away. */
  #spare: PrewarmedSaveSession | undefined
  readonly #saveLockTimeout = new SaveLockTimeout()
  readonly #clock = new DatabaseClock()
  /** Until then, renewals go on without rows. Undefined before the first answer. */
  #watchUntilMs: number | undefined

  constructor(options: SavesOptions) {
    const { store, timer, log, entropy, mayAct = () => true } = options
    this.#options = options
    this.database = new Database(store, timer, log)
    this.boards = new LeaderboardCache(this.database, timer)
    this.#takeovers = new WorldTakeoverRequests(options.passesWorlds === true, options.region)
    if (options.region !== undefined) this.#spare = new PrewarmedSaveSession(this.database)
    const drawId = () => `${entropy().toString(36)}-${entropy().toString(36)}`
    // A shard without a name is like no other.
    const { origin = options.mayAct === undefined ? '' : undefined, isVolatile } = options
    this.outbox = new Outbox({
      store,
      database: this.database,
      timer,
      log,
      origin,
      isDurable: isVolatile !== true,
      drawId,
    })
    this.blamed = new BlamedRows(store, log)
    const quietDatabase = new Database(store, timer, () => {})
    this.worlds = {
      database: quietDatabase,
      drain: () => this.#takeovers.drain(),
      wakeForTimers: (rooms) => this.#wakerOf(rooms),
    }
    const runs = () => [...this.#runs.keys()].flatMap(({ id }) => id ?? [])
    this.absentShards = new AbsentShards({ database: quietDatabase, log, mayAct, runs, nowMs: () => timer.nowMs() })
    this.#host = {
      blamed: this.blamed,
      database: this.database,
      quietDatabase,
      region: options.region,
      mayAct,
      nowMs: () => timer.nowMs(),
      after: (ms, run) => this.#after(ms, run),
      drawId,
      silence: () => this.silence,
      spareRun: () => this.#spare?.take(),
      wants: (key) => this.notify(key, 'busy'),
    }
    this.#after(0, () => this.#keepRenewing())
  }

  /** @internal For `take`. */
  get silence(): Silence {
    const nowMs = this.#host.nowMs()
    const silentMs = this.absentShards.isRecorded ? this.#saveLockTimeout.silentMs(nowMs) : undefined
    return { silentMs, clockMs: this.#clock.expectedMs(nowMs) }
  }

  /**
   * Call this when a row is `busy`, or has got a `delivery`. A room of this server that has it learns so before the next
   * renewal. A busy row's save session may have crashed, so this server stays in contact until it can tell.
   */
  notify(key: string, news: 'busy' | 'delivery'): void {
    const holders = [...this.#runs.keys()].filter((run) => run.rows.has(key))
    if (news === 'delivery') return void holders.map((run) => run.room.deliveries?.look(key))
    this.#watchUntilMs = this.#host.nowMs() + SILENT_MS
    this.absentShards.wanted()
    if (holders.length > 0) this.#renew(holders)
  }

  /** How many rooms have changes that the database lacks. */
  get unsavedRooms(): number {
    return [...this.#runs.keys()].filter(({ isUnsaved, state }) => isUnsaved && state !== 'over').length
  }

  /** The host gets this and the bans from here, so that servers without a database do not load their code. */
  identities(parts: IdentityParts): AccountResolver {
    return new AccountResolver(this.database, { ...parts, onVisit: this.#options.onVisit })
  }

  readBans(): StoredBans {
    return new StoredBans(this.database, this.#options.timer, this.boards)
  }

  /** Call this for each game of the server. Throws BAD_ARGUMENT. */
  check(saving: SavingGame): void {
    const fields = savedFieldsOf(saving)
    const { character } = saving.rules
    this.games.push(saving)
    if (character === undefined) return
    const { definition } = character
    checkDefinition(definition, fields)
    const name = nameOf(definition)
    if ((this.#definitions.get(name) ?? definition) !== definition)
      throw new NetError(
        'BAD_ARGUMENT',
        `two characters have the name "${name}".`,
        'Give both games the same character, or give each its own `name`.',
      )
    this.#definitions.set(name, definition)
  }

  /** @internal Begins to deliver the effects of the games that `check` has got. */
  openOutbox(dispatcher: EffectDispatcher): void {
    dispatcher.outbox = this.outbox
    this.outbox.start(outboxServerOf(this, dispatcher))
  }

  #wakerOf(rooms: WakingRooms): WorldWaker | undefined {
    const { store, timer, log } = this.#options
    const games = this.games.filter(({ rules }) => rules.lasting)
    const database = new Database(store, timer, () => {})
    const parts = { ...this.#host, database, counts: this.database.counts, log }
    return games.length === 0 ? undefined : new WorldWaker(parts, games, rooms)
  }

  /** Returns undefined if the room's game saves nothing. */
  forRoom(parts: SavesParts): RoomSaves | undefined {
    let lasts: boolean
    let home: string | undefined
    try {
      lasts = isPersistent(parts.rules, parts.options.id)
      if (lasts) home = namedHome(parts.rules, parts.options.id)
    } catch (error) {
      // The room is only half built, so it must never tick.
      parts.handle.remove()
      throw error
    }
    if (parts.rules.character === undefined && !lasts) return undefined
    const [owned, settled] = [new OwnedEffects(), new SettledDeliveries()]
    const ticks = parts.features.add(new SessionTicks())
    const erasures = new SeatErasures((id) => run.room.onErased?.(id))
    const sender = new SaveSender(this.#host, parts.options.slicedJobs, erasures)
    const run: SaveSession = new SaveSession(
      this.#host,
      1 - ((this.#runs.size * GOLDEN_RATIO) % 1),
      owned,
      settled,
      ticks,
      sender,
    )
    const loads = new SaveRowLoader(run, this.#host)
    this.#runs.set(run, loads)
    const { database } = this
    const definition = parts.rules.character?.definition
    const allFields = () =>
      this.games.filter(({ rules }) => rules.character?.definition === definition).flatMap(savedFieldsOf)
    const isHandledOnServer = (name: string) => this.games.some(({ rules }) => deliveryNamesOf(rules).includes(name))
    const { quietDatabase = database } = this.#host
    return new RoomSaves(
      { run, loads, owned, settled, allFields, isHandledOnServer, database, quietDatabase },
      parts,
      lasts ? this.#takeovers : undefined,
      home,
    )
  }

  /** @internal Prepares a match's last save from its copy. With a `problem`, it reverts. Leaderboards stay as they are. */
  finishCopy(copy: MatchCopy) {
    const run = new SaveSession(this.#host, 1)
    const { contents, problem, stateTables } = lastSaveOfCopy(copy)
    this.#runs.set(run, new SaveRowLoader(run, this.#host))
    run.inherit(stateTables, (key) => contents?.get(key) ?? WORLD_ROW)
    const lastSave = run.finish(contents === undefined ? 'dropping' : 'saving', true)
    return { save: run, lastSave, problem, stateTables }
  }

  /** @internal Stops the save session of a stored copy if the database refuses that, before the room has run any hook. */
  verify(run: SaveSession, copy: Rows, done: () => void): void {
    const [noted] = copy.rowsOf(RUN)
    if (noted === undefined) return done()
    verifyCopy(this.database, noted.id, knownSavesOf(noted), (isRefused) => {
      if (isRefused && run.state === 'inherited') run.stop('lost')
      done()
    })
  }

  /**
   * Call this when all rooms have ended. Waits for their last saves and effects, but at most `maxMs`. `roomsDone` resolves
   * when no room adds effects any more.
   */
  async close(maxMs: number, roomsDone?: Promise<void>): Promise<void> {
    const untilMs = this.#host.nowMs() + maxMs
    this.outbox.beginStop()
    const spare = this.#spare
    this.#spare = undefined
    spare?.end()
    const isEnding = () =>
      spare?.isBusy === true ||
      this.absentShards.isBusy ||
      [...this.#runs.keys()].some(({ state }) => state === 'ending')
    while (isEnding() && this.#host.nowMs() < untilMs)
      await new Promise<void>((resolve) => this.#options.timer.wakeAt(this.#host.nowMs() + POLL_MS, resolve))
    if (this.unsavedRooms > 0) {
      const message = `the server stops, but ${this.unsavedRooms} rooms could not save. Their players go back to the last save.`
      this.#options.log({ level: 'error', event: 'saves-unfinished', message })
    }
    for (const run of this.#runs.keys()) run.stop('over')
    for (const cancel of this.#timers ?? []) cancel()
    this.#timers = undefined
    if (roomsDone !== undefined) await roomsDone
    await this.outbox.close(untilMs)
  }

  #after(ms: number, run: () => void): void {
    const { timer } = this.#options
    const timers = this.#timers
    if (timers === undefined) return
    const due = (): void => {
      timers.delete(cancel)
      run()
    }
    const cancel = timer.wakeAt(timer.nowMs() + ms, due, false, true)
    timers.add(cancel)
  }

  #keepRenewing(): void {
    this.#after(RENEW_MS, () => this.#keepRenewing())
    for (const run of this.#runs.keys()) if (run.state === 'over' || run.state === 'lost') this.#runs.delete(run)
    const [nowMs, mayAct, isAway] = [this.#host.nowMs(), this.#host.mayAct(), this.database.problem !== undefined]
    if (isAway || !mayAct) this.#saveLockTimeout.cutOff(nowMs)
    const isIdle = [...this.#runs].every(([run, loads]) => run.rows.size === 0 && !run.isUnsaved && loads.isIdle)
    if (isIdle || isAway || !mayAct) this.#spare?.end()
    else this.#spare?.keep()
    if (!isAway) this.blamed.report()
    if (!mayAct) return
    // Before it falls silent, the server frees the rows that its save sessions hold unawares.
    const unchecked = isIdle ? [...this.#runs].filter(([run, loads]) => run.id !== undefined && !loads.isChecked) : []
    for (const [, loads] of unchecked) loads.isChecked = true
    // Without requests, the server would not notice that the database is back.
    if (!isIdle || isAway || unchecked.length > 0 || nowMs <= (this.#watchUntilMs ?? nowMs))
      this.#renew([...this.#runs.keys()], isIdle)
  }

  #renew(runs: readonly SaveSession[], listsRows = false): void {
    const byId = new Map(runs.flatMap((run) => (run.id === undefined ? [] : [[run.id, run]])))
    const spare = this.#spare?.id
    const ids = [...byId.keys(), ...(spare === undefined ? [] : [spare])]
    this.database.ask('renew', { runs: ids, listsRows }, (answer) => {
      if (!answer.ok) return
      if (answer.result.missing.includes(this.#spare?.id ?? '')) this.#spare?.end()
      this.#renewed(byId, answer.result)
    })
  }

  #renewed(byId: ReadonlyMap<string, SaveSession>, renewed: Renewed): void {
    const { missing, wanted, othersHold, rows = [], deliveries = [], clockMs } = renewed
    const nowMs = this.#host.nowMs()
    this.#saveLockTimeout.renewed(nowMs)
    this.#clock.read(nowMs, clockMs)
    // The previous server may have crashed. So this server checks the silence of its save sessions now, and not at the first join.
    this.#watchUntilMs ??= nowMs + (othersHold === true ? SILENT_MS : 0)
    for (const id of missing) byId.get(id)?.doubt()
    const strays = rows.filter(({ run, key }) => byId.get(run)?.rows.has(key) === false)
    for (const row of [...wanted, ...strays]) {
      const run = byId.get(row.run)
      if (run !== undefined) this.#runs.get(run)?.wanted(row)
    }
    for (const id of new Set(deliveries.map(({ run }) => run)))
      byId.get(id)?.room.deliveries?.syncWith(deliveries.filter(({ run }) => run === id))
  }
}
