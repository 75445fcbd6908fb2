/**
 * The rows that a room holds in the database, and its saves. A save has all rows as they were at the end of one tick. It
 * is sent when the standbys have that tick, and repeated until the database answers. Only one save is under way at a time.
 * docs/decisions/036-a-room-saves-as-a-whole.md gives the reasons.
 *
 * The protocol, in which no failure doubles anything:
 *
 * 1. The database opens a save session, and draws its id. So a repeated request cannot revive a deleted run.
 * 2. A join takes the character's row at once. If another save session holds it, the row is marked as wanted, and the join asks
 *    again for 4 s.
 * 3. Each time a free row is taken, its *hold*, a number, grows. Saves name the hold. So an old copy of a character
 *    never overwrites a newer copy, not even in the same run.
 * 4. At the end of a tick, the room draws the id of a save, and tells its standbys. When they have that tick, it sends
 *    the save, and repeats it until the database answers.
 * 5. The fence: a save counts only if the room knows the save session's last save, and the save session still holds the rows. Otherwise
 *    the room closes with `ROOM_LOST`.
 * 6. A leaver's character stays frozen until a save has freed it. A player who returns loads it anew.
 * 7. A new owner first saves everything. It takes no row before that, because a save of the old owner may still free
 *    it.
 * 8. Each second, a server renews its save sessions, and removes the players whose rows are wanted. If it holds and wants no
 *    row, it sends nothing. A save session lasts as long as its room, so the fence also checks a copy of an empty room.
 * 9. A server evicts a save session that has been silent for 15 s, if it wants one of its rows. That frees all the save session's rows
 *    together. It does not while an absent shard may have the match's journal: see store/shard-record.ts.
 * 10. The silence may come from an outage, so that server must have reached the database for 5 s of it: a living save session
 *     needs at most 4 s to be renewed. If the server has seen an outage itself, it waits until that is 15 s ago.
 * 11. An evicted run reclaims its rows with its next save. If others have taken some, their players leave first. Each
 *     must leave with the character that the save session's last save had, or a trade could be split. Otherwise the room closes.
 * 12. An effect waits for the save of its tick, and makes that save due at once. The save puts it into the outbox.
 * 13. If a save is refused or dropped, so are the effects of the ticks after the last one: `ticks.reverted` is the only
 *     place that says so.
 * 14. An effect that answers to a character is saved as a part of its content: see owned-effects.ts.
 * 15. So is a settled delivery: see settled-deliveries.ts. The room keeps its id until that save is confirmed, and so never
 *     reads it twice.
 *
 * A persistent room opens like any other, and stays at tick 0 until its row is here. So ownership, seats and tickets need
 * no state for a room that wakes. The room then draws new seeds, because ticks repeat after a crash, and the ids of
 * their effects must not.
 */

import { NetError } from '@tickmesh/shared'
import type { CarriedEffects } from '../../room/effects/effect-outbox.ts'
import type { SaveStatus } from '../../room/extension/room-feature.ts'
import { hasEnded } from '../../room/lifecycle/closing-state.ts'
import type { Rows, StateNote } from '../../room/state/replicated-state-api.ts'
import { knownSavesOf, RUN, SAVED_ROWS } from '../../room/state/save-session-state.ts'
import type { Content, Eviction, Hold, RowChange, Save, Wanted } from '../../store/store-api.ts'
import { OwnedEffects } from '../deliveries/owned-effects.ts'
import { SettledDeliveries } from '../deliveries/settled-deliveries.ts'
import type { PreparedSave } from './fallback-save.ts'
import { LastSave } from './last-save.ts'
import { SaveSender } from './save-sender.ts'
import { NO_ROOM, type SaveSessionHost, type SaveSessionWorld, WORLD_ROW } from './save-session-api.ts'
import { ALL_TICKS, SessionTicks, savedTickOf } from './session-ticks.ts'

interface Row extends Hold {
  /** Undefined for a row that is only freed. */
  content: Content | undefined
  /** The number of the first save that has this content's data; 0 if it is as it was loaded. */
  firstSave: number
  isChanged: boolean
  /** The room is done with the row, so the next save frees it. */
  isLeft: boolean
  mayBeFree: boolean
}

interface Waiter {
  resolve(): void
  reject(error: NetError): void
}

interface Pending {
  save: Save
  readonly tick: number
  readonly waiters: readonly Waiter[]
  readonly effects: CarriedEffects | undefined
  /** The save is sent when both are true. */
  isPacked: boolean
  isCommitted: boolean
}

const SAVE_AFTER_MS = 2_000
export const WORLD_SAVE_AFTER_MS = 10_000
const RETRY_MS = 500
const NEVER = Number.POSITIVE_INFINITY

export class SaveSession implements SaveStatus {
  /** Undefined until the database has opened the save session. */
  id: string | undefined
  /**
   * - `inherited`: another shard had the save session, and one of its saves may still arrive. So no row is taken yet.
   * - `doubted`: the save session may have been evicted. No row is taken until a save has settled that.
   * - `ending`: the room has ended, and its last save is under way.
   * - `lost`: the database refuses this room's saves.
   * - `over`: the save session has ended, or another shard continues it.
   */
  state: SaveStatus['state'] = 'open'
  room = NO_ROOM
  world: SaveSessionWorld | undefined
  readonly ticks: SessionTicks
  /** The save that was under way when the room ended. It may arrive or not, so even a dropped last save repeats it. */
  #replaced: Pending | undefined
  /** The contents of the earlier tick to which an ended room reverts, if that is newer than its last save. */
  #reverted: ReadonlyMap<string, Content | undefined> | undefined
  /** The last save, once the room has ended. */
  #last: LastSave | undefined
  readonly #host: SaveSessionHost
  readonly #sender: SaveSender
  readonly #owned: OwnedEffects
  readonly #deliveries: SettledDeliveries
  readonly #rows = new Map<string, Row>()
  /** Keys of rows whose newest state the standbys lack. */
  readonly #unnoted = new Set<string>()
  /** The notes of save session and rows after the newest tick. A keyframe has the world of that moment, so it must lack later changes. */
  readonly #noted = new Map<string, StateNote>()
  #isRunNoted = false
  #known: readonly string[] = ['']
  /** The number of the last save in `#known`. */
  #saves = 0
  #pending: Pending | undefined
  #waiters: Waiter[] = []
  #dueMs = NEVER
  /** The rows that others have taken, and the number of the save whose data they got. Set until their players have left. */
  #gone: { readonly keys: readonly string[]; readonly lastSave: number } | undefined

  /** Shortens the wait for the first save, so that rooms which begin together do not save together. */
  #waitShare: number

  constructor(
    host: SaveSessionHost,
    firstWaitShare: number,
    owned = new OwnedEffects(),
    deliveries = new SettledDeliveries(),
    ticks = new SessionTicks(),
    sender = new SaveSender(host),
  ) {
    this.#sender = sender
    this.ticks = ticks
    this.#owned = owned
    this.#deliveries = deliveries
    this.#waitShare = firstWaitShare
    this.#host = host
  }

  /** Whether the database lacks something. */
  get isUnsaved(): boolean {
    return this.#dueMs !== NEVER || this.#pending !== undefined
  }

  /** The rows that this session has locked, by key. A released row is listed until the database confirms the save that unlocks it. */
  get rows(): ReadonlyMap<string, Hold> {
    return this.#rows
  }

  /** Call this when the database does not find the save session. */
  doubt(): void {
    if (this.state !== 'open') return
    this.state = 'doubted'
    this.#saveWithin(0)
  }

  /** Makes a save due at once, unless one has begun that has this tick. */
  saveUpTo(tick: number): void {
    if (tick <= (this.#pending?.tick ?? this.ticks.saved)) return
    if (this.state !== 'lost' && this.state !== 'over') this.#saveWithin(0)
  }

  /** Adds a row that the database has given to this save session. Without content, it is freed again. */
  add({ key, hold }: Hold, content?: Content): void {
    this.#rows.set(key, {
      key,
      hold,
      content,
      firstSave: 0,
      isChanged: false,
      isLeft: false,
      mayBeFree: content === undefined,
    })
    if (content === undefined) this.release(key)
    else this.#unnoted.add(key)
  }

  /** Without `content`, this only makes a save due. */
  write(key: string, content?: Content, withinMs = this.#usualWaitMs): void {
    const row = this.#rows.get(key)
    if (row === undefined) return
    if (content === undefined && this.#dueMs !== NEVER) return
    // Ties in a leaderboard go by the order of a save's rows, so a new score moves its row to the end.
    if (content !== undefined && scoresOf(content) !== scoresOf(row.content) && this.#rows.delete(key))
      this.#rows.set(key, row)
    const firstSave = content === row.content ? row.firstSave : this.#saves + 1
    this.#change(key, content === undefined ? {} : { content, firstSave, isChanged: true }, withinMs * this.#waitShare)
    this.#waitShare = 1
  }

  get #usualWaitMs(): number {
    return this.world ? WORLD_SAVE_AFTER_MS : SAVE_AFTER_MS
  }

  release(key: string): void {
    this.#change(key, { isLeft: true }, 0)
  }

  #change(key: string, change: Partial<Row>, withinMs: number): void {
    const row = this.#rows.get(key)
    if (row === undefined || row.isLeft) return
    Object.assign(row, change)
    this.#unnoted.add(key)
    this.#saveWithin(withinMs)
  }

  #saveWithin(ms: number): void {
    this.#dueMs = Math.min(this.#dueMs, this.#host.nowMs() + ms)
    this.room.onNews()
  }

  /** The save session may hold a row without knowing it, because an answer got lost, or a shard died during a join. */
  wanted(hold: Omit<Wanted, 'run'>): void {
    const row = this.#rows.get(hold.key)
    if (row === undefined) this.add(hold)
    else if (row.hold === hold.hold && !row.isLeft)
      this.room.onWanted(hold.key, hold.isEdit === true, hold.isErased === true)
  }

  /** Resolves when the database has all that was written so far. */
  whenSaved(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.state === 'lost' || this.state === 'over') return reject(unconfirmed(this.state))
      if (this.#last?.isDropping === true) return reject(unconfirmed('over'))
      this.room.beforeSave()
      // Only the end of a tick shows whether a world has changed.
      if (!this.isUnsaved && this.world === undefined) return resolve()
      this.#waiters.push({ resolve, reject })
      this.#saveWithin(0)
    })
  }

  /** Begins a save if a save is due. Call this before the tick goes to the standbys. */
  endTick(tick: number): void {
    if (this.#pending !== undefined || this.#dueMs === NEVER || this.id === undefined) return
    const nowMs = this.#host.nowMs()
    if (nowMs < this.#dueMs || (this.world !== undefined && nowMs < this.world.notBeforeMs)) return
    this.#begin(tick)
  }

  /** Call this with the newest tick that all standbys have. */
  committed(tick: number): void {
    const pending = this.#pending
    if (pending === undefined || pending.isCommitted || tick < pending.tick) return
    pending.isCommitted = true
    if (pending.isPacked) this.#sendInTurn(pending)
  }

  #begin(tick: number): void {
    if (!this.#dropGoneRows()) return
    this.room.beforeSave()
    // Other rows may name the world's tick, so they are never saved without it.
    const hasChanges = this.world?.dueTick !== undefined || [...this.#rows.values()].some(({ isChanged }) => isChanged)
    const world = hasChanges ? this.world : undefined
    const repeated = this.#last?.isDropping === true ? this.#replaced?.save.rows : undefined
    const rows: RowChange[] = []
    for (const row of this.#rows.values()) {
      const { key, hold, isChanged, isLeft, mayBeFree } = row
      const changed = isChanged
        ? this.#deliveries.addTo(key, this.#owned.addTo(key, row.content))
        : (this.#reverted?.get(key) ?? repeated?.find((one) => one.key === key)?.content)
      const content = key === world?.key ? WORLD_ROW : changed
      // A restored database may be older than the join of a player who has left since.
      const heldAfter = mayBeFree && content !== undefined ? this.#known[0] : undefined
      if (content !== undefined || isLeft) rows.push({ key, hold, content, frees: isLeft, mayBeFree, heldAfter })
      row.isChanged = false
      row.mayBeFree ||= isLeft
    }
    const handover = this.#last?.effects ?? this.room.effects?.()
    // An abandoned room has no effects any more, but its last save repeats the rows of the replaced one.
    const effects = handover?.forSave() ?? this.#replaced?.save.effects ?? []
    const save = {
      ...(this.#last?.save ?? this.#draw()),
      rows,
      ...(effects.length > 0 && { effects }),
    }
    const waiters = this.#waiters.splice(0)
    const pending = { save, tick, waiters, effects: handover, isPacked: world === undefined, isCommitted: false }
    this.#pending = pending
    this.#dueMs = NEVER
    const leftOut = this.#last === undefined ? effects.map(({ id }) => id) : 'all'
    world?.pack((content) => this.#packed(pending, world.key, content), leftOut)
  }

  /** The copies must know a save's id before the database does. */
  #draw(): LastSave['save'] {
    const drawn = { run: this.id ?? '', id: this.#host.drawId(), known: this.#known }
    this.#known = [...this.#known, drawn.id]
    this.#saves++
    this.#isRunNoted = false
    return drawn
  }

  #packed(pending: Pending, key: string, content: Content | 'unfit'): void {
    if (this.#pending !== pending) return
    // The room closes then. Its standbys must still get the rows of its last tick, so the save session ends only with the room.
    if (content === 'unfit') return this.#last && this.#end(this.#last, 'dropping').start()
    const rows = pending.save.rows.map((row) => (row.key === key ? { ...row, content } : row))
    pending.save = { ...pending.save, rows }
    pending.isPacked = true
    if (pending.isCommitted) this.#sendInTurn(pending)
  }

  #sendInTurn(pending: Pending): void {
    if (pending.effects === undefined) return this.#send(pending)
    pending.effects.awaitTurn((replaced) => {
      const effects = pending.save.effects?.filter(({ id }) => !replaced.has(id)) ?? []
      if (replaced.size > 0) pending.save = { ...pending.save, effects }
      this.#send(pending)
    })
  }

  #send(pending: Pending): void {
    const host = this.#host
    const again = () => host.after(RETRY_MS, () => this.#send(pending))
    if (this.#pending !== pending) return
    if (!host.mayAct()) return again()
    this.#sender.send(pending.save, this.state === 'ending', (outcome) => {
      if (this.#pending !== pending) return
      if (outcome === undefined) again()
      else if (outcome === 'saved') this.#confirmed(pending)
      else if (outcome !== 'lost') this.#evicted(pending, outcome)
      else if (pending.save.reclaims === undefined) this.#reclaim(pending)
      else this.stop('lost')
    })
  }

  /** Repeats a refused save with a list of all rows, which is too long to send with every save. */
  #reclaim(pending: Pending): void {
    const reclaims = [...this.#rows.values()].flatMap(({ key, hold, content }) => (content ? { key, hold } : []))
    pending.save = { ...pending.save, reclaims }
    if (this.state === 'open') this.state = 'doubted'
    this.#send(pending)
  }

  #evicted({ waiters }: Pending, { lastSave, gone }: Eviction): void {
    if (this.#replaced?.save.id === lastSave) {
      this.#savedUpTo(this.#replaced.tick)
      this.#replaced = undefined
    }
    if (this.state === 'ending' || gone.includes(this.world?.key ?? '')) return this.stop('lost')
    this.#gone = { keys: gone, lastSave: this.#saves - this.#known.toReversed().indexOf(lastSave) }
    this.#dropPending()
    this.#waiters.unshift(...waiters)
    for (const row of this.#rows.values()) row.isChanged = true
    this.#saveWithin(0)
    for (const key of gone) if (this.#rows.get(key)?.isLeft === false) this.room.onGone(key)
  }

  #savedUpTo(tick: number): void {
    this.ticks.saved = tick
    this.ticks.isAssumed = false
    this.#isRunNoted = false
  }

  #dropPending(): void {
    this.#sender.cancel()
    this.#pending?.effects?.cancel()
    this.#pending = undefined
  }

  /** Returns whether a save may begin. It waits for `onLeave`, which may still move items. */
  #dropGoneRows(): boolean {
    if (this.#gone === undefined) return true
    const { keys, lastSave } = this.#gone
    for (const key of keys) {
      const row = this.#rows.get(key)
      if (row !== undefined && row.firstSave > lastSave) this.stop('lost')
      // A handler may have changed only other rows, and the character's next room runs it again.
      if (this.#owned.isUnsaved(key) || this.#deliveries.of(key).length > 0) this.stop('lost')
      if (this.state === 'lost' || row?.isLeft === false) return false
    }
    for (const key of keys) if (this.#rows.delete(key)) this.#unnoted.add(key)
    for (const key of keys) this.#owned.forget(key)
    this.#gone = undefined
    return true
  }

  #confirmed({ save, tick, waiters, effects }: Pending): void {
    this.#savedUpTo(this.state === 'ending' ? ALL_TICKS : tick)
    this.#pending = undefined
    this.#replaced = undefined
    this.#known = [save.id]
    for (const { key, frees } of save.rows) if (frees && this.#rows.delete(key)) this.#unnoted.add(key)
    this.#owned.confirmed(save.rows)
    this.#deliveries.confirmed(save.rows)
    for (const { resolve } of waiters) resolve()
    if (this.state === 'ending') {
      for (const { resolve } of this.#waiters.splice(0)) resolve()
      this.#dueMs = NEVER
      return this.#last?.confirmed()
    }
    this.state = 'open'
    effects?.saved()
    this.room.onNews()
  }

  /**
   * Frees all rows, because the room has ended. With `dropping`, they stay as an earlier save has written them, or
   * become as in `fallback`, if that is newer. If the save `waitsForCommit`, the caller starts the result.
   */
  finish(
    how: 'saving' | 'dropping' | 'elsewhere' = 'saving',
    waitsForCommit = false,
    fallback?: PreparedSave,
  ): LastSave | undefined {
    if (how === 'elsewhere') return void this.#handOver()
    if (this.state === 'ending' || this.state === 'lost' || this.state === 'over') return undefined
    if (this.id === undefined) {
      // The room has never loaded a row, so no save can undo its ticks.
      this.#savedUpTo(ALL_TICKS)
      return void this.stop('over')
    }
    const earlier = fallback !== undefined && fallback.tick > this.#sentTick ? fallback : undefined
    const parts = { session: this, host: this.#host, send: () => this.#sendLast() }
    const [run] = earlier?.stateTables.rowsOf(RUN) ?? []
    const drawn = { ...this.#draw(), ...(run && { known: knownSavesOf(run) }) }
    const last = this.#end(new LastSave(drawn, parts, waitsForCommit), how)
    if (earlier !== undefined) this.#revertTo(earlier)
    return waitsForCommit ? last : void last.start()
  }

  /** The tick of the newest save that may reach the database. */
  get #sentTick(): number {
    return this.#pending?.isPacked === true ? this.#pending.tick : this.ticks.confirmed
  }

  #revertTo({ tick, stateTables, contents }: PreparedSave): void {
    const [owned, deliveries] = [new OwnedEffects(), new SettledDeliveries()]
    for (const rows of [owned, deliveries]) rows.inherit(stateTables, () => true)
    // A character that has left and returned since has another hold, and may have changed elsewhere.
    const held = stateTables.rowsOf(SAVED_ROWS).filter(({ key, hold }) => this.#rows.get(key)?.hold === hold)
    this.#reverted = new Map(held.map(({ key }) => [key, deliveries.addTo(key, owned.addTo(key, contents.get(key)))]))
    this.ticks.reverted = tick
  }

  #end(last: LastSave, how: 'saving' | 'dropping'): LastSave {
    const pending = this.#pending
    this.#last = last
    this.state = 'ending'
    if (pending?.isPacked === true) this.#replaced = pending
    // This save replaces the one that is under way, which may never arrive.
    this.#waiters.unshift(...(pending?.waiters ?? []))
    this.#dropPending()
    this.#dueMs = this.#host.nowMs()
    last.isDropping = how === 'dropping'
    if (last.isDropping) {
      this.ticks.reverted = this.#replaced?.tick ?? this.ticks.saved
      this.world = undefined
      for (const { reject } of this.#waiters.splice(0)) reject(unconfirmed('over'))
    }
    for (const row of this.#rows.values()) Object.assign(row, { isLeft: true, isChanged: how === 'saving' })
    for (const key of this.#rows.keys()) this.#unnoted.add(key)
    return last
  }

  #sendLast(): void {
    this.#begin(0)
    this.world = undefined
    this.committed(0)
  }

  /** Another shard continues the room. If no copy knows this save session, that shard would wait 15 s for its rows. */
  #handOver(): void {
    if (this.state === 'open' && this.#noted.size === 0) this.finish('dropping')
    else this.stop('over')
  }

  /** Writes nothing more. */
  stop(state: 'lost' | 'over'): void {
    if (this.state === 'lost' || this.state === 'over') return
    if (state === 'lost') this.ticks.reverted = this.ticks.saved
    this.state = state
    for (const { reject } of [...(this.#pending?.waiters ?? []), ...this.#waiters.splice(0)]) reject(unconfirmed(state))
    this.#dropPending()
    this.#dueMs = NEVER
    this.#rows.clear()
    this.world = undefined
    this.#unnoted.clear()
    this.room.onNews()
  }

  /** Continues the save session of another shard, with a save that writes everything. `contentOf` may throw. A room passes its `tick`. */
  inherit(stateTables: Rows, contentOf: (key: string) => Content, tick?: number): void {
    const [run] = stateTables.rowsOf(RUN)
    if (run === undefined) return
    this.#saves = run.saves ?? knownSavesOf(run).length
    for (const { key, hold, isLeft, ...noted } of stateTables.rowsOf(SAVED_ROWS)) {
      const content = contentOf(key)
      // Saved fields may be newer than the row.
      const firstSave = (content.data === noted.data ? noted.firstSave : undefined) ?? this.#saves + 1
      this.#rows.set(key, { key, hold, content, firstSave, isChanged: true, isLeft, mayBeFree: isLeft })
      this.#unnoted.add(key)
    }
    for (const rows of [this.#owned, this.#deliveries]) rows.inherit(stateTables, (key) => this.#rows.has(key))
    this.id = run.id
    this.#known = knownSavesOf(run)
    this.ticks.isAssumed = tick !== undefined && run.savedTick === undefined && !hasEnded(stateTables)
    this.ticks.saved = (this.ticks.isAssumed ? (run.acceptedTick ?? tick) : savedTickOf(stateTables)) ?? 0
    this.state = 'inherited'
    this.#dueMs = Number.NEGATIVE_INFINITY
  }

  /** Adds notes for the standbys: about all, or about what has changed. Without `notes`, only forgets the changes. */
  note(notes: StateNote[] | undefined, which: 'all' | 'changes'): void {
    this.#owned.note(notes, which)
    this.#deliveries.note(notes, which)
    if (which === 'all') for (const note of this.#noted.values()) notes?.push(note)
    if (which === 'all' || this.id === undefined || (this.#isRunNoted && this.#unnoted.size === 0)) return
    if (notes !== undefined) this.#noteChanges(notes)
    this.#isRunNoted = true
    this.#unnoted.clear()
  }

  #runNote(): StateNote {
    const { id = '', room, ticks } = this
    const savedTick = ticks.saved === ALL_TICKS ? undefined : ticks.saved
    return RUN.noteOf({
      id,
      known: this.#known,
      savedFields: room.savedFields,
      saves: this.#saves,
      acceptedTick: savedTick,
      savedTick: ticks.isAssumed ? undefined : savedTick,
    })
  }

  #noteChanges(notes: StateNote[]): void {
    const add = (key: string, note: StateNote): void => {
      notes.push(note)
      this.#noted.set(key, note)
    }
    add('', this.#runNote())
    for (const key of this.#unnoted) {
      const row = this.#rows.get(key)
      if (row?.content !== undefined) add(key, SAVED_ROWS.noteOf({ ...row, ...row.content }))
      else {
        notes.push(SAVED_ROWS.offNoteOf(key))
        this.#noted.delete(key)
      }
    }
  }
}

function scoresOf(content: Content | undefined): string {
  return JSON.stringify(content?.boards?.scores ?? {})
}

function unconfirmed(state: 'lost' | 'over'): NetError {
  const remedy = 'The change was saved whole or not at all. Look at the character when its player acts again.'
  return state === 'lost'
    ? new NetError('ROOM_LOST', "the database refuses this room's saves.", remedy)
    : new NetError('NOT_READY', 'the room does not run here any more, so the save cannot be confirmed.', remedy)
}
