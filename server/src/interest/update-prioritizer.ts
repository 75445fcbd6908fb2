/**
 * Decides which entities one client's snapshot message updates.
 *
 * Some are always updated, such as the client's own entities, those whose owner or flags have changed, those that
 * would freeze under the default budget, and those whose state would become too old. An entity that is exactly as the
 * client expects takes no space. The others follow in order of importance, until the client's byte budget is used up.
 */
import { bytesBetween, type CollectionBlockStore, SEAT_PRESENT, type SnapshotSource } from '@tickmesh/shared/internal'
import { addBit, hasBit } from './bit-set.ts'
import type { ClientInterest } from './client-interest.ts'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'
import { CLEAN, type DeadReckoningCache, DIFFERS, MOVED, stateFor } from './dead-reckoning-cache.ts'
import { EntityPriorityQueue } from './entity-priority-queue.ts'
import { shiftedFlags } from './teleport-recount.ts'
import type { VisibleSetFinder } from './visible-set-finder.ts'
import { WAITING } from './visible-set-history.ts'

/** Sending an entity to a client for the first time is this many times as important as an update. */
const ENTER_WEIGHT = 4
/** Estimated bits for a new entity's id, owner and flags, and for each of its fields without the bits of its value. */
const FRESH_ROW_BITS = 12
const FRESH_FIELD_BITS = 2
/** Entities that have `MOVED` are a horde if they take more than this share of the budget. */
const HORDE_SHARE = 1 / 2

export class UpdatePrioritizer {
  /**
   * How many entities the client had in its baseline. The baseline is an earlier snapshot, and this message contains
   * only the differences from it.
   */
  baseCount = 0
  /** For each entity in the baseline: its index in the server's snapshot at the baseline's tick. */
  readonly basePlace: Int32Array
  /** For each entity in the baseline: how many ticks before the baseline it was last updated. */
  readonly baseLag: Int32Array
  /** For each entity in the baseline: the index that it had in the server's snapshot when it was last updated. */
  readonly baseOrigin: Int32Array
  /** For each entity in the baseline: its index in the server's current snapshot. -1: it no longer exists. */
  readonly baseNow: Int32Array
  /** For each entity in the baseline: the shift of its teleport count. */
  readonly baseShift: Uint8Array
  /** The same for each visible entity, now. */
  readonly shifts: Uint8Array
  /** How many entities the client may see now. */
  count = 0
  /** For each visible entity: its index in the server's current snapshot. */
  readonly place: Int32Array
  /** For each visible entity: its index in the `base...` arrays above. -1: it is not in the baseline. */
  readonly base: Int32Array
  /** For each visible entity: 1 if this message updates it. */
  readonly told: Uint8Array
  /** True if this message does not update all visible entities. */
  isPartial = false
  /** For each visible entity: 1 if it is in the baseline, and all its fields are as the client expects. */
  readonly clean: Uint8Array
  /** For each entity that is left out: how many ticks ago it was last updated, or how long it has waited to be sent. */
  readonly ages: Uint16Array
  /**
   * True if this client may have moved some entities differently than other clients, or if the codec follows
   * trends. The message is then computed from exactly what this client shows.
   */
  exact = false
  /** Estimated size of all updates in this message, in bits. */
  rowBits = 0
  /** Estimated size of the updates of entities that have `MOVED`, in eighths of a bit. */
  private movedEighths = 0
  private readonly setup: CompiledInterest
  private readonly finder: VisibleSetFinder
  private readonly deadReckoningCache: DeadReckoningCache
  private readonly history: SnapshotSource
  /** For each visible entity: how important it is to update it, and the estimated size of the update in bits. */
  private readonly scores: Float64Array
  private readonly costs: Float64Array
  private readonly queue: EntityPriorityQueue
  /** For each entity of the current snapshot that was never sent to this client: how many ticks it has waited. */
  private readonly waited: Uint16Array
  private isAnyWaiting = false
  /** The set of entities that the client's newest message had, if that is not its baseline. */
  private readonly underWay: Int32Array
  /** The visible entities that may be left out, and the estimated size of all their updates in bits. */
  private readonly optional: Int32Array
  private optionalCount = 0
  private optionalBits = 0
  // The arguments of `fill`.
  private baselineTick = -1
  private now = -1
  private current: Int32Array = new Int32Array(0)

  constructor(
    setup: CompiledInterest,
    finder: VisibleSetFinder,
    deadReckoningCache: DeadReckoningCache,
    history: SnapshotSource,
  ) {
    const { total } = setup
    this.setup = setup
    this.finder = finder
    this.deadReckoningCache = deadReckoningCache
    this.history = history
    this.scores = new Float64Array(total)
    this.costs = new Float64Array(total)
    this.queue = new EntityPriorityQueue(this.scores)
    this.basePlace = new Int32Array(total)
    this.baseLag = new Int32Array(total)
    this.baseOrigin = new Int32Array(total)
    this.baseNow = new Int32Array(total)
    this.baseShift = new Uint8Array(total)
    this.shifts = new Uint8Array(total)
    this.place = finder.place
    this.base = new Int32Array(total)
    this.told = new Uint8Array(total)
    this.clean = new Uint8Array(total)
    this.ages = new Uint16Array(total)
    this.underWay = new Int32Array((total + 31) >> 5)
    this.waited = new Uint16Array(total)
    this.optional = new Int32Array(total)
  }

  /**
   * Decides which of the entities that the finder has found are updated. `baselineTick` is below 0 for a full snapshot.
   * If `exact` is true, all are.
   */
  fill(viewer: ClientInterest, baselineTick: number, now: number, current: Int32Array, exact: boolean): void {
    const { sent } = viewer
    const newest = sent.newest < 0 ? undefined : this.deadReckoningCache.mapFrom(sent.newest)
    this.takeBaseline(viewer, baselineTick)
    this.merge()
    this.recountTeleports(viewer, current)
    this.noteWaiting(viewer, newest, now)
    const memory = baselineTick < 0 ? undefined : this.history.find(baselineTick)
    const all = memory === undefined || exact || this.deadReckoningCache.turnedPlainAfter(baselineTick)
    this.exact = exact || (all && memory !== undefined)
    this.baselineTick = baselineTick
    this.now = now
    this.current = current
    this.rowBits = 0
    this.movedEighths = 0
    this.optionalCount = 0
    this.optionalBits = 0
    const { tables } = this.setup
    for (let index = 0, i = 0; index < tables.length; index++) {
      const table = tables[index]
      if (table !== undefined) i = this.judge(viewer, table, i, memory ?? current)
    }
    this.told.fill(1, 0, this.count)
    this.isPartial = false
    // Usually the budget is enough for all entities, so their order does not matter.
    if (all || this.rowBits + this.optionalBits < viewer.allowedBits) this.rowBits += this.optionalBits
    else this.chooseOptional(viewer)
  }

  /** True if this message has so much movement that it is worth the time to predict it from an earlier snapshot. */
  get hasHorde(): boolean {
    const { budgetBitsPerMs, game } = this.setup
    return this.movedEighths / 8 > (HORDE_SHARE * budgetBitsPerMs * 1000) / game.snapshotRate
  }

  private takeBaseline({ sent }: ClientInterest, baselineTick: number): void {
    this.baseCount = 0
    const record = baselineTick < 0 ? -1 : sent.find(baselineTick)
    const map = record < 0 ? undefined : this.deadReckoningCache.mapFrom(baselineTick)
    if (map === undefined) return
    const { basePlace, baseLag, baseOrigin, baseNow, baseShift } = this
    const { rows, lags, origins, shifts } = sent
    const isPartial = sent.isPartial(record)
    const end = sent.end(record)
    let kept = 0
    for (let n = sent.start(record); n < end; n++) {
      const place = rows[n] ?? 0
      const lag = isPartial ? (lags[n] ?? 0) : 0
      basePlace[kept] = place
      baseLag[kept] = lag
      baseOrigin[kept] = lag === 0 ? place : (origins[n] ?? 0)
      baseNow[kept] = map[place] ?? -1
      baseShift[kept] = shifts?.[n] ?? 0
      if (lag !== WAITING) kept++
    }
    this.baseCount = kept
  }

  /** Looks up each visible entity in the client's baseline. */
  private merge(): void {
    const { place, base, baseNow, baseCount } = this
    const { count } = this.finder
    let k = 0
    for (let i = 0; i < count; i++) {
      const at = place[i] ?? 0
      while (k < baseCount && (baseNow[k] ?? 0) < at) k++
      base[i] = k < baseCount && baseNow[k] === at ? k++ : -1
    }
    this.count = count
  }

  private recountTeleports({ seat, teleports }: ClientInterest, current: Int32Array): void {
    const { place, count, shifts } = this
    const { tables } = this.setup
    for (let index = 0, i = 0; index < tables.length; index++) {
      const { first, max, plan, always } = tables[index] as InterestTable
      for (; i < count && (place[i] as number) < first + max; i++) {
        const row = (place[i] as number) - first
        // A client names its own entities by their true count, in the origins of its shots.
        const keepsTrueCount = always || current[plan.owners + row] === seat
        const id = current[plan.ids + row] as number
        shifts[i] = teleports.add(index, id, current[plan.flags + row] as number, keepsTrueCount)
      }
    }
    teleports.endSnapshot()
  }

  private noteWaiting({ sent }: ClientInterest, map: Int32Array | undefined, now: number): void {
    if (this.isAnyWaiting) this.waited.fill(0)
    this.isAnyWaiting = false
    const record = sent.find(sent.newest)
    if (map === undefined || !sent.isPartial(record)) return
    const end = sent.end(record)
    for (let n = sent.start(record); n < end; n++) {
      const at = sent.isThere(n) ? -1 : (map[sent.rows[n] ?? 0] ?? -1)
      if (at < 0) continue
      this.waited[at] = Math.min(WAITING, (sent.origins[n] ?? 0) + now - sent.newest)
      this.isAnyWaiting = true
    }
  }

  /**
   * Finds out which visible entities of one type must be updated, and which may be left out. They begin at index
   * `start`. Returns the index after them. `memory` is the server's snapshot at the baseline's tick.
   */
  private judge(viewer: ClientInterest, table: InterestTable, start: number, memory: Int32Array): number {
    const { count, place, base, baseLag, baseOrigin, basePlace, clean, current, baselineTick } = this
    const end = table.first + table.max
    const owners = table.plan.owners - table.first
    // A new chunk never waits, because the client's steps read its cells. Nor does the state of the room, such as a phase.
    const isGrid = table.plan.type.grid !== undefined
    let expectedLag = -1
    let expected: ReturnType<DeadReckoningCache['from']>
    let i = start
    for (; i < count; i++) {
      const at = place[i] ?? 0
      if (at >= end) break
      const k = base[i] ?? -1
      const owner = current[owners + at] ?? 0
      const isUrgent = owner === viewer.seat || table.isRoomState
      clean[i] = 0
      if (k < 0) {
        this.add(
          i,
          freshEighths(table, at - table.first, current, this.setup.store),
          this.waited[at] ?? 0,
          isUrgent || isGrid,
        )
        continue
      }
      const lag = baseLag[k] ?? 0
      if (lag !== expectedLag) expected = this.deadReckoningCache.from(baselineTick - lag)
      expectedLag = lag
      const origin = baseOrigin[k] ?? 0
      let state = expected?.state[origin] ?? DIFFERS
      // A hidden teleport since the entity's last update must not decide whether it may wait.
      if (this.baseShift[k] !== this.shifts[i] || lag > 0)
        state = stateFor(state, expected?.bits[origin] ?? 0, this.looksChanged(table, i, k, memory))
      const isUneven = memory[owners + (basePlace[k] ?? 0)] !== owner || (owner !== 0 && !this.knows(viewer, owner))
      if (isUneven) this.exact = true
      if (state === MOVED) this.movedEighths += expected?.bits[origin] ?? 0
      if (state === CLEAN) clean[i] = 1
      else
        this.add(
          i,
          expected?.bits[origin] ?? 0,
          this.now - baselineTick + lag,
          isUrgent || isUneven || state !== DIFFERS,
        )
    }
    return i
  }

  /** Compares the owner and flags of a visible entity with those in the baseline, as the client gets them. */
  private looksChanged({ plan, first }: InterestTable, i: number, k: number, memory: Int32Array): boolean {
    const row = (this.place[i] ?? 0) - first
    const baseRow = (this.basePlace[k] ?? 0) - first
    if (this.current[plan.owners + row] !== memory[plan.owners + baseRow]) return true
    const flags = shiftedFlags(this.current[plan.flags + row] ?? 0, this.shifts[i] ?? 0)
    return flags !== shiftedFlags(memory[plan.flags + baseRow] ?? 0, this.baseShift[k] ?? 0)
  }

  /**
   * Returns whether the client has had this player's inputs since its baseline. If not, it may have moved the player's
   * entities differently than other clients. The same is true of entities whose owner has changed.
   */
  private knows({ since }: ClientInterest, seat: number): boolean {
    const { seatBase, seatRows } = this.setup.game
    const from = since[seat] ?? -1
    return from >= 0 && from <= this.baselineTick && this.current[seatBase + SEAT_PRESENT * seatRows + seat] !== 0
  }

  /** Counts the update of a visible entity. `eighths` is its estimated size, in eighths of a bit. */
  private add(i: number, eighths: number, age: number, isRequired: boolean): void {
    const { maxStaleTicks, game } = this.setup
    if (isRequired || age > maxStaleTicks - game.ticksPerSnapshot) {
      this.rowBits += eighths / 8
      return
    }
    this.optional[this.optionalCount++] = i
    this.optionalBits += eighths / 8
    this.costs[i] = eighths / 8
    this.ages[i] = age
  }

  /** Updates the most important of the optional entities until the budget is used up, and leaves out the others. */
  private chooseOptional(viewer: ClientInterest): void {
    const { queue, optional, optionalCount, told } = this
    queue.size = 0
    this.findUnderWay(viewer)
    for (let n = 0; n < optionalCount; n++) {
      const i = optional[n] ?? 0
      const at = this.place[i] ?? 0
      if (((this.base[i] ?? -1) < 0 && hasBit(this.underWay, at)) || this.finder.isPredicted(at, viewer.seat)) {
        this.rowBits += this.costs[i] ?? 0
        continue
      }
      told[i] = 0
      this.score(viewer, i)
      queue.push(i)
    }
    while (queue.size > 0 && this.rowBits < viewer.allowedBits) {
      const i = queue.pop()
      this.rowBits += this.costs[i] ?? 0
      told[i] = 1
    }
    this.isPartial = queue.size > 0
  }

  /** With datagrams, the client may have entities that its baseline lacks. Leaving those out would remove them again. */
  private findUnderWay({ sent }: ClientInterest): void {
    this.underWay.fill(0)
    const map = sent.newest === this.baselineTick ? undefined : this.deadReckoningCache.mapFrom(sent.newest)
    const record = sent.find(sent.newest)
    for (let n = sent.start(record); map !== undefined && n < sent.end(record); n++) {
      const at = sent.isThere(n) ? (map[sent.rows[n] ?? 0] ?? -1) : -1
      if (at >= 0) addBit(this.underWay, at)
    }
  }

  /**
   * Sets the score of a visible entity: its importance, multiplied by the age of the state that the client has. The
   * game's `priority` function returns the importance. Without that function it is 1, and up to 2 for near entities.
   */
  private score(viewer: ClientInterest, i: number): void {
    const { rule, leaveRadius, tables, typeOf } = this.setup
    const { finder } = this
    const place = this.place[i] ?? 0
    const table = tables[typeOf[place] ?? 0]
    if (table === undefined) return
    const { index, first, x, y, extent } = table
    let weight = 1
    if (rule.priority !== undefined && table.plan.type.grid === undefined) {
      const said = rule.priority(finder.rulesRoom, viewer.forRules as object, finder.viewAt(index, place - first))
      if (said > 0) weight = said
    } else if (leaveRadius > 0 && ((x !== undefined && y !== undefined) || extent !== undefined)) {
      finder.measure(place)
      const share = (finder.centres.squared[0] ?? 0) / (leaveRadius * leaveRadius)
      if (share < 1) weight = 2 - share
    }
    this.scores[i] = ((this.base[i] ?? -1) < 0 ? weight * ENTER_WEIGHT : weight) * ((this.ages[i] ?? 0) + 1)
  }
}

/** Estimates the size of an entity that the client does not have yet, in eighths of a bit. */
function freshEighths(
  { plan, columns, blocks }: InterestTable,
  row: number,
  current: Int32Array,
  store: CollectionBlockStore | undefined,
): number {
  let bits = FRESH_ROW_BITS
  for (let b = 0; b < blocks.length && store !== undefined; b++) {
    const { offset, type } = blocks[b] as InterestTable['blocks'][number]
    bits += 8 * bytesBetween(type.blank, store.read(current[offset + row] ?? 0, type))
  }
  for (let c = 0; c < plan.fields.length; c++) {
    const difference = (current[(columns[c] ?? 0) + row] ?? 0) - (plan.fields[c]?.initial ?? 0)
    bits += FRESH_FIELD_BITS + 32 - Math.clz32(difference < 0 ? -difference : difference)
  }
  return 8 * bits
}
