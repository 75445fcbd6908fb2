/**
 * Decides which entities one client's snapshot message updates.
 *
 * Some are always updated, such as the client's own entities, those whose owner or flags have changed, and those whose
 * state would become too old. An entity that is exactly as the client expects takes no space. The others follow in
 * order of importance, until the client's byte budget is used up.
 */
import { SEAT_PRESENT, type SnapshotSource } from '@tickmesh/shared/internal'
import { addBit } from './bit-set.ts'
import { CLEAN, DIFFERS, type Expectations } from './expectations.ts'
import type { InterestGame, InterestTable } from './interest-game.ts'
import { RowQueue } from './row-queue.ts'
import { WAITING } from './sent-views.ts'
import type { ViewFinder } from './view-finder.ts'
import type { Viewer } from './viewer.ts'

/** Sending an entity to a client for the first time is this many times as important as an update. */
const ENTER_WEIGHT = 4
/** Estimated bits for a new entity's id, owner and flags, and for each of its fields without the bits of its value. */
const ROW_BITS = 12
const FIELD_BITS = 2

export class ViewList {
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
  /** How many entities the client may see now. */
  count = 0
  /** For each visible entity: its index in the server's current snapshot. */
  readonly place: Int32Array
  /** For each visible entity: its index in the four `base...` arrays above. -1: it is not in the baseline. */
  readonly base: Int32Array
  /** For each visible entity: 1 if this message updates it. */
  readonly told: Uint8Array
  /** For each visible entity that is not in the baseline: how many ticks it has waited to be sent. */
  readonly waits: Uint16Array
  /** The set of entities of the current snapshot that the client has after this message. */
  readonly has: Int32Array
  /**
   * True if this client may have moved some entities differently than other clients. The message is then computed from
   * exactly what this client shows.
   */
  exact = false
  /** Estimated size of all updates in this message, in bits. */
  rowBits = 0
  private readonly setup: InterestGame
  private readonly finder: ViewFinder
  private readonly expectations: Expectations
  private readonly history: SnapshotSource
  /** For each visible entity: how important it is to update it, and the estimated size of the update in bits. */
  private readonly scores: Float64Array
  private readonly costs: Float64Array
  private readonly queue: RowQueue
  /** For each entity of the current snapshot that was never sent to this client: how many ticks it has waited. */
  private readonly waited: Uint16Array
  private readonly uneven: Uint8Array

  constructor(setup: InterestGame, finder: ViewFinder, expectations: Expectations, history: SnapshotSource) {
    const { total } = setup
    this.setup = setup
    this.finder = finder
    this.expectations = expectations
    this.history = history
    this.scores = new Float64Array(total)
    this.costs = new Float64Array(total)
    this.queue = new RowQueue(this.scores)
    this.basePlace = new Int32Array(total)
    this.baseLag = new Int32Array(total)
    this.baseOrigin = new Int32Array(total)
    this.baseNow = new Int32Array(total)
    this.place = new Int32Array(total)
    this.base = new Int32Array(total)
    this.told = new Uint8Array(total)
    this.waits = new Uint16Array(total)
    this.has = new Int32Array((total + 31) >> 5)
    this.waited = new Uint16Array(total)
    this.uneven = new Uint8Array(total)
  }

  /**
   * Decides which entities a client's snapshot message updates. `baselineTick` is below 0 for a full snapshot. If
   * `exact` is true, every visible entity is updated.
   */
  fill(viewer: Viewer, baselineTick: number, now: number, current: Int32Array, exact: boolean): void {
    const { sent } = viewer
    const newest = sent.newest < 0 ? undefined : this.expectations.mapFrom(sent.newest)
    this.finder.find(viewer, newest)
    this.takeBaseline(viewer, baselineTick)
    this.merge()
    const memory = baselineTick < 0 ? undefined : this.history.find(baselineTick)
    const isUneven = memory !== undefined && this.markUneven(viewer, baselineTick, memory, current)
    const all = memory === undefined || exact || this.expectations.turnedPlainAfter(baselineTick)
    this.exact = exact || isUneven || (all && memory !== undefined)
    this.noteWaiting(viewer, newest, now)
    this.choose(viewer, baselineTick, now, current, all)
  }

  private takeBaseline({ sent }: Viewer, baselineTick: number): void {
    this.baseCount = 0
    const record = baselineTick < 0 ? -1 : sent.find(baselineTick)
    const map = record < 0 ? undefined : this.expectations.mapFrom(baselineTick)
    if (map === undefined) return
    const end = sent.end(record)
    let kept = 0
    for (let n = sent.start(record); n < end; n++) {
      if (!sent.isThere(n)) continue
      const place = sent.rows[n] ?? 0
      this.basePlace[kept] = place
      this.baseLag[kept] = sent.lags[n] ?? 0
      this.baseOrigin[kept] = sent.origins[n] ?? 0
      this.baseNow[kept] = map[place] ?? -1
      kept++
    }
    this.baseCount = kept
  }

  /**
   * Lists the visible entities in the order of the current snapshot, and looks up each of them in the client's
   * baseline.
   */
  private merge(): void {
    const { seen } = this.finder
    const { baseNow, baseCount } = this
    let count = 0
    let k = 0
    for (let word = 0; word < seen.length; word++) {
      let bits = seen[word] ?? 0
      while (bits !== 0) {
        const low = bits & -bits
        bits ^= low
        const at = word * 32 + (31 - Math.clz32(low))
        while (k < baseCount && (baseNow[k] ?? 0) < at) k++
        this.place[count] = at
        this.base[count] = k < baseCount && baseNow[k] === at ? k : -1
        count++
      }
    }
    this.count = count
  }

  /**
   * Marks in `uneven` the entities that this client may have moved differently than other clients, because their owner
   * has changed, has left, or was hidden from the client for a while. Returns true if there are any.
   */
  private markUneven({ since }: Viewer, baselineTick: number, memory: Int32Array, current: Int32Array): boolean {
    const { tables, typeOf, game } = this.setup
    const present = game.seatBase + SEAT_PRESENT * game.seatRows
    let any = false
    for (let i = 0; i < this.count; i++) {
      this.uneven[i] = 0
      const k = this.base[i] ?? -1
      const place = this.place[i] ?? 0
      const table = tables[typeOf[place] ?? 0]
      if (k < 0 || table === undefined) continue
      const owners = table.plan.owners - table.first
      const owner = memory[owners + (this.basePlace[k] ?? 0)] ?? 0
      const from = owner === 0 ? 0 : (since[owner] ?? -1)
      const stays = current[owners + place] === owner
      if (stays && from >= 0 && from <= baselineTick && (owner === 0 || current[present + owner] !== 0)) continue
      this.uneven[i] = 1
      any = true
    }
    return any
  }

  private noteWaiting({ sent }: Viewer, map: Int32Array | undefined, now: number): void {
    this.waited.fill(0)
    if (map === undefined) return
    const record = sent.find(sent.newest)
    const end = sent.end(record)
    for (let n = sent.start(record); n < end; n++) {
      const at = sent.isThere(n) ? -1 : (map[sent.rows[n] ?? 0] ?? -1)
      if (at >= 0) this.waited[at] = Math.min(WAITING, (sent.origins[n] ?? 0) + now - sent.newest)
    }
  }

  private choose(viewer: Viewer, baselineTick: number, now: number, current: Int32Array, all: boolean): void {
    const { queue, setup } = this
    const { tables, typeOf } = setup
    const bound = setup.maxStaleTicks - setup.game.ticksPerSnapshot
    queue.size = 0
    this.rowBits = 0
    this.has.fill(0)
    let expectedOf = -1
    let expected: ReturnType<Expectations['from']>
    for (let i = 0; i < this.count; i++) {
      const place = this.place[i] ?? 0
      const table = tables[typeOf[place] ?? 0]
      if (table === undefined) return
      const k = this.base[i] ?? -1
      let state = DIFFERS
      let age = 0
      let cost = 0
      if (k >= 0) {
        const asOf = baselineTick - (this.baseLag[k] ?? 0)
        if (asOf !== expectedOf) expected = this.expectations.from(asOf)
        expectedOf = asOf
        const origin = this.baseOrigin[k] ?? 0
        age = now - asOf
        state = expected?.state[origin] ?? DIFFERS
        cost = (expected?.bits[origin] ?? 0) / 8
      } else {
        age = this.waited[place] ?? 0
        this.waits[i] = age
        cost = freshBits(table, place - table.first, current)
      }
      const own = current[table.plan.owners + place - table.first] === viewer.seat
      if (all || own || state !== DIFFERS || age > bound || (k >= 0 && this.uneven[i] === 1)) {
        if (state !== CLEAN) this.rowBits += cost
        this.tell(i, place)
        continue
      }
      this.told[i] = 0
      this.costs[i] = cost
      if (k >= 0) addBit(this.has, place)
      this.score(viewer, table, i, age)
      queue.push(i)
    }
    while (queue.size > 0 && this.rowBits < viewer.allowedBits) {
      const i = queue.pop()
      this.rowBits += this.costs[i] ?? 0
      this.tell(i, this.place[i] ?? 0)
    }
  }

  private tell(i: number, place: number): void {
    this.told[i] = 1
    addBit(this.has, place)
  }

  /**
   * Sets the score of a visible entity: its importance, multiplied by the age of the state that the client has. The
   * game's `priority` function returns the importance. Without that function it is 1, and up to 2 for near entities.
   */
  private score(viewer: Viewer, { index, first, x, y }: InterestTable, i: number, age: number): void {
    const { rule, leaveRadius } = this.setup
    const { finder } = this
    const place = this.place[i] ?? 0
    let weight = 1
    if (rule.priority !== undefined) {
      const said = rule.priority(finder.rulesRoom, viewer.forRules, finder.viewAt(index, place - first))
      if (said > 0) weight = said
    } else if (leaveRadius > 0 && x !== undefined && y !== undefined) {
      finder.measure(place)
      const share = (finder.squared[0] ?? 0) / (leaveRadius * leaveRadius)
      if (share < 1) weight = 2 - share
    }
    this.scores[i] = ((this.base[i] ?? -1) < 0 ? weight * ENTER_WEIGHT : weight) * (age + 1)
  }
}

/** Estimates how many bits it takes to send an entity that the client does not have yet. */
function freshBits({ plan, columns }: InterestTable, row: number, current: Int32Array): number {
  let bits = ROW_BITS
  for (let c = 0; c < columns.length; c++) {
    const difference = (current[(columns[c] ?? 0) + row] ?? 0) - (plan.fields[c]?.initial ?? 0)
    bits += FIELD_BITS + 32 - Math.clz32(difference < 0 ? -difference : difference)
  }
  return bits
}
