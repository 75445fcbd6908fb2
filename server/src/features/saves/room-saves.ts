/** Connects a room with its save session, its characters and its persistent world. Only rooms of a game that saves have this part. */

import { type CloseReason, NetError } from '@tickmesh/shared'
import { ACCOUNT_ERASED } from '@tickmesh/shared/internal'
import { withError } from '../../log/log-line.ts'
import type { RoomFeature, SavesService } from '../../room/extension/room-feature.ts'
import { hasEnded } from '../../room/lifecycle/closing-state.ts'
import type { RoomOptions } from '../../room/match/room-options.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { EffectAnswers } from '../../room/rules/effect-answers.ts'
import type { ResumeContext, StateNote, StateOwner } from '../../room/state/replicated-state-api.ts'
import { RUN, SAVED_ROWS, type SavedRow, type SavesHead } from '../../room/state/save-session-state.ts'
import { worldKey } from '../../store/row-key.ts'
import type { Store } from '../../store/store-api.ts'
import type { TickHandle } from '../../tick/tick-loop.ts'
import { ArrivingCharacters } from '../characters/arriving-characters.ts'
import { nameOf } from '../characters/character-data.ts'
import { RoomCharacters } from '../characters/room-characters.ts'
import { type SavedField, savedFieldsOf } from '../characters/saved-fields.ts'
import { CharacterAnswers } from '../deliveries/character-answers.ts'
import type { OwnedEffects } from '../deliveries/owned-effects.ts'
import { RoomDeliveries } from '../deliveries/room-deliveries.ts'
import type { SettledDeliveries } from '../deliveries/settled-deliveries.ts'
import type { TriedDeliveries } from '../deliveries/tried-deliveries.ts'
import { PersistentWorld, type WorldParts } from '../worlds/persistent-world.ts'
import { WorldClaim } from '../worlds/world-claim.ts'
import { type LoadingRoom, WorldLoader } from '../worlds/world-loader.ts'
import type { WorldTakeoverRequests } from '../worlds/world-takeover-requests.ts'
import { FallbackSave, type PreparedSave } from './fallback-save.ts'
import type { LastSave } from './last-save.ts'
import { type RecordedRoom, saveOfLastRecord } from './save-of-last-record.ts'
import type { SaveRowLoader } from './save-row-loader.ts'
import type { SaveSession } from './save-session.ts'
import { NO_ROOM } from './save-session-api.ts'

export interface SavesParts extends WorldParts, LoadingRoom {
  readonly handle: TickHandle
  readonly backup: RecordedRoom['backup']
  readonly time: { readonly hasThrown: boolean }
  readonly answers?: EffectAnswers | undefined
  readonly players: readonly ServerPlayer[]
  readonly triedDeliveries: TriedDeliveries
  dismiss(player: ServerPlayer, reason: CloseReason): void
}

interface SessionParts {
  readonly run: SaveSession
  readonly loads: SaveRowLoader
  readonly owned: OwnedEffects
  readonly settled: SettledDeliveries
  /** The saved fields of all games of the server that share the room's character. */
  allFields(): readonly SavedField[]
  /** Whether any game of the server handles deliveries of this name. */
  isHandledOnServer(handler: string): boolean
  readonly database: Store
  /** The same, for a request whose failure is no outage. */
  readonly quietDatabase: Store
}

const LOST: CloseReason = {
  code: 'ROOM_LOST',
  message: 'The room can no longer save, so all its players go back to its last save. Join again.',
}

/** Clients join again after this code. */
const EDITED: CloseReason = { code: 'ROOM_LOST', message: 'An operator restores your character. Join again.' }

const GONE: CloseReason = {
  code: 'ROOM_LOST',
  message: 'Your character was used elsewhere while this server was away. Join again.',
}

const ERASED: CloseReason = { code: 'REPLACED', message: ACCOUNT_ERASED }

const PASSED_ON: CloseReason = { code: 'SERVER_STOPPING', message: 'This world moves to the next server. Join again.' }

export class RoomSaves implements RoomFeature, StateOwner, SavesService {
  readonly state = RUN
  readonly run: SaveSession
  readonly characters: RoomCharacters | undefined
  keepsOpen = false
  lastSave: LastSave | undefined
  /** Called when a row is wanted before the resumed room has saved. A room that does not tick cannot free it. */
  onRowWanted: (() => void) | undefined
  readonly #fallback: FallbackSave
  readonly #loads: SaveRowLoader
  readonly #owned: OwnedEffects
  readonly #parts: SavesParts
  readonly #region: string | undefined
  readonly #home: string | undefined
  #world: PersistentWorld | undefined
  #worldLoader: WorldLoader | undefined
  /** Set while a match that has just become persistent waits for its row. It has no `#world` until then. */
  #claim: WorldClaim | undefined
  /** Spectators of the shard before come only after their delay. Until this tick, the world stays awake for them. */
  #awaitedTick = 0

  /** Only a persistent room gets `claims`. `home` is the region that the rules name for it. */
  constructor(session: SessionParts, parts: SavesParts, claims: WorldTakeoverRequests | undefined, home?: string) {
    const { run, loads, owned, database } = session
    const { match, rules, handle, options, dismiss } = parts
    this.run = run
    this.#fallback = parts.states.add(new FallbackSave(run.ticks))
    this.#loads = loads
    this.#owned = owned
    this.#parts = parts
    this.#region = claims?.region
    this.#home = home
    const log: RoomOptions['log'] = (line) => options.log(withError({ ...line, room: options.id }, line.error))
    const fields = savedFieldsOf({ game: match.game, rules })
    this.characters =
      rules.character &&
      new RoomCharacters(rules.character.definition, {
        room: options.id,
        development: options.development,
        match,
        fields,
        run,
        loads,
        owned,
        log,
        dismiss,
        onJoinFailed: options.onJoinFailed,
      })
    const [{ answers }, { characters }] = [parts, this]
    const deliveries = parts.features.add(characters && new RoomDeliveries({ ...parts, ...session, characters, log }))
    if (answers !== undefined && characters !== undefined)
      answers.owned = new CharacterAnswers({ ...parts, answers, characters, owned, run, database })
    run.room = {
      savedFields: rules.savedFields,
      deliveries: deliveries?.reader,
      beforeSave: () => this.characters?.fieldSync?.refreshAll(),
      effects: () => parts.effects.handoverTo('outbox'),
      onWanted: (key, isEdit, isErased) => {
        if (key === this.#world?.key && claims?.yields === true) {
          log({
            level: 'info',
            event: 'world-passed-on',
            message: 'the room saves and closes, because the next server asks for its world.',
          })
          return options.onEnd(PASSED_ON)
        }
        if (isErased) return void this.characters?.replace(key, ERASED)
        // A player who leaves a ranked match may lose it, so the operator must wait.
        if (!isEdit || match.listing?.ranked === undefined) this.characters?.replace(key, isEdit ? EDITED : undefined)
      },
      onWantedEarly: () => this.onRowWanted?.(),
      onGone: (key) => void this.characters?.replace(key, GONE),
      onErased(id) {
        const player = parts.players.find((one) => one.id === id)
        if (player !== undefined) dismiss(player, ERASED)
      },
      onNews() {
        handle.wake()
        loads.goOn()
      },
    }
    if (claims === undefined) return
    this.#world = new PersistentWorld(worldKey(match.game.id, options.id), parts, fields)
    const loading = { ...session, world: this.#world, seatCharacters: characters?.ofSavedSeats }
    this.#worldLoader = new WorldLoader(loading, { region: claims.region, home })
    run.world = this.#world
  }

  get isWaking(): boolean {
    return this.#worldLoader !== undefined
  }

  wake(): boolean {
    if (this.#worldLoader?.look(this.#parts) === false) return false
    this.#worldLoader = undefined
    this.#world?.markSaved()
    return true
  }

  get dueTick(): number | undefined {
    return this.#world?.dueTick
  }

  get head(): SavesHead {
    const definition = this.characters?.definition
    return {
      ...(definition && { character: { name: nameOf(definition), version: definition.migrations?.length ?? 0 } }),
      // A copy that gets the world's row must know what it is, so the head names the world before the row is here.
      ...((this.#world || this.#claim) && { world: this.#parts.options.id }),
    }
  }

  get busyBecause(): string | undefined {
    return this.run.isUnsaved || this.run.state === 'lost' || this.#loads.size > 0 ? 'a save is not done' : undefined
  }

  committed(tick: number): void {
    this.run.committed(tick)
  }

  published(): void {
    this.#world?.published()
  }

  get mayRevert(): boolean {
    return this.#world?.mayRevert === true
  }

  /** Whether a save has a part of the world, where code that throws may leave half a change. */
  get savesFromWorld(): boolean {
    return this.#world !== undefined || this.characters?.fieldSync !== undefined
  }

  stored(tick: number): void {
    const { run } = this
    const { features, options, backup, effects } = this.#parts
    const world = this.#world
    // The release before may have answered unsaved ticks, and after a rollback it could not save this release's.
    if (world?.needsWayBack === true && backup.adopted !== undefined) this.#keepFallback(this.#prepareFallback())
    if (world?.endTick(tick) === true) run.write(world.key, world.row, 0)
    if (effects.size > 0) {
      // A room that has loaded no row yet has no save session.
      this.#loads.open()
      run.saveUpTo(effects.newestTick)
    }
    run.endTick(tick)
    // An ended room keeps its standbys only for a minute, and an outage may last longer.
    const isWatched =
      world !== undefined && ((features.services.spectators?.count ?? 0) > 0 || tick < this.#awaitedTick)
    this.keepsOpen = run.isUnsaved || this.#claim !== undefined || isWatched
    if (options.standby === undefined) run.note(undefined, 'changes')
  }

  closeIfRefused(): boolean {
    if (this.run.state !== 'lost') return false
    const { options } = this.#parts
    const message =
      'the database refuses the saves of this room, so it closes, and drops the effects of its unsaved ticks and last hooks. This server was cut off for 15 s, or the room or the database was restored from an older copy.'
    options.log({ level: 'error', event: 'run-lost', message, room: options.id })
    options.onEnd(LOST)
    return true
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.run.note(notes, which)
  }

  /** Throws if this server cannot read a character of the copy. */
  adopt({ stateTables, match, conversion }: ResumeContext): void {
    const { game } = this.#parts.match
    const { characters } = new ArrivingCharacters({ game, rules: this.#parts.rules }, { match, stateTables })
    const awaitedMs = this.#parts.feed?.awaitedMs ?? 0
    this.#awaitedTick = match.tick + (awaitedMs * this.#parts.handle.rate) / 1000
    const rows = stateTables.of(SAVED_ROWS)
    const unsaved = match.tick > 0 ? this.#inheritWorld(rows, conversion) : undefined
    const contentOf = (key: string) => {
      if (key === this.#world?.key) return this.#world.row
      const character = characters.get(key)
      if (character !== undefined) return character.content
      throw new NetError(
        'SCHEMA_MISMATCH',
        `the room holds "${key}", but these rules do not save that.`,
        'Let the match end.',
      )
    }
    this.run.inherit(stateTables, contentOf, match.tick)
    this.characters?.restore(this.#parts.players, rows, characters)
    // The world may have woken before its server had a region, and may never sleep again.
    if (match.tick > 0 && this.#world !== undefined && this.#region !== undefined)
      this.#loads.settle(this.#world.key, this.#region)
    if (unsaved !== undefined && !hasEnded(stateTables)) this.#claimRow(unsaved)
  }

  /** Returns the world if the match began before its rules had `lasting`, and so has no row for it. */
  #inheritWorld(
    rows: ReadonlyMap<unknown, SavedRow>,
    conversion: ResumeContext['conversion'],
  ): PersistentWorld | undefined {
    const world = this.#world
    this.#worldLoader = undefined
    if (world === undefined) return undefined
    const row = rows.get(world.key)
    if (row === undefined) {
      this.#world = undefined
      this.run.world = undefined
      return world
    }
    world.row = { version: row.version, data: row.data }
    if (conversion !== undefined) world.converted(conversion)
    return undefined
  }

  #claimRow(world: PersistentWorld): void {
    const { log, id } = this.#parts.options
    const request = { key: world.key, region: this.#region, home: this.#home }
    this.#claim = new WorldClaim(request, this.run, this.#loads, {
      granted: () => {
        this.#claim = undefined
        this.#world = world
        this.run.world = world
        this.run.write(world.key, world.row, 0)
      },
      failed: (cause) => {
        this.#claim = undefined
        const message = `this match began before its rules had \`lasting\`, and is not saved, because ${cause}`
        log({ level: 'error', event: 'world-not-lasting', message, room: id })
      },
    })
    this.#claim.start()
  }

  /** The save session may outlive the room, but must not keep it in memory. */
  ended(how: 'closed' | 'abandoned'): void {
    this.run.room = NO_ROOM
    this.#owned.listeners.clear()
    this.#worldLoader?.cancel()
    this.#claim?.cancel(how)
    if (how === 'abandoned') {
      this.#world?.cancelPacking()
      return void this.run.finish('elsewhere')
    }
    const isFrozen = this.#freeze()
    const fallback = isFrozen ? undefined : this.#prepareFallback()
    this.lastSave = this.run.finish(isFrozen ? 'saving' : 'dropping', true, fallback)
    this.#keepFallback(fallback)
  }

  /** Returns a save of the last record, unless the database has that tick. */
  #prepareFallback(): PreparedSave | undefined {
    const save = saveOfLastRecord(this.#parts, this.head)
    return save !== undefined && save.tick > this.run.ticks.confirmed ? save : undefined
  }

  #keepFallback(save: PreparedSave | undefined): void {
    if (save === undefined) return
    const last = this.lastSave
    // A world's last save may repeat a save that is newer than this one, and must not be followed by it.
    const isSent = last?.isDropping === true && (!last.isOfWorld || this.run.ticks.reverted === save.tick)
    this.#fallback.keep(save, isSent ? last.save.id : undefined)
  }

  /** Keeps the room as it is for its last save. Returns false if it must go back to an earlier one. */
  #freeze(): boolean {
    const { closePolicy, match, time } = this.#parts
    if (closePolicy.stage === 'reverted') return false
    if (time.hasThrown && this.savesFromWorld) return false
    // Before the first tick, `onCreate` may not be done.
    return this.#world === undefined || (match.tick > 0 && this.#world.freeze())
  }
}
