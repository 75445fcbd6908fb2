/**
 * Finds who sees one entity. It follows the same rules as `VisibleSetFinder`, but reads the world as it is at the moment of
 * the call, even within a step. So it also knows entities and players that no snapshot has yet.
 *
 * A set of viewers has one bit for each seat, and bit 0 for the spectators. Only `among` allocates memory.
 */
import {
  type CompiledField,
  findRow,
  HEADER_COUNTS,
  type ParentField,
  type SnapshotSource,
  type Table,
  type View,
  type World,
} from '@tickmesh/shared/internal'
import { addBit, hasBit, removeBit } from './bit-set.ts'
import type { ClientInterest } from './client-interest.ts'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'
import { EntityBoundsReader } from './entity-bounds.ts'
import { Viewpoints } from './viewpoints.ts'

export interface Onlooker {
  readonly seat: number
  readonly forRules: object | undefined
  /** False while `onJoin` has not accepted the player. */
  readonly hasSat: boolean
  readonly seated: boolean
}

/** All spectators of a room count as one viewer. */
export const SPECTATORS: Onlooker = { seat: 0, forRules: undefined, hasSat: true, seated: true }

export interface OnlookerSources {
  readonly history: SnapshotSource
  readonly world: World
  readonly players: readonly Onlooker[]
  /** The tick to which changes of the world belong now. */
  openTick(): number
  room(): object
  warn(problem: string): void
}

/** An answer of `center` with more points holds for its whole tick. Otherwise each shot of an army would list all its soldiers. */
const MAX_FRESH_POINTS = 32

/** The latest answer of `center` for a seat. */
interface Centres {
  readonly points: Viewpoints
  tick: number
  forRules: object | undefined
}

export class EntityViewers {
  /** How many integers a set of viewers takes. */
  readonly words: number
  /** True if the room keeps a past for spectators, even while none watches. */
  hasSpectators = false
  /** The x and y for `keepNearPoint`. As arguments, they would allocate memory. */
  readonly point = new Float64Array(2)
  private readonly setup: CompiledInterest
  private readonly sources: OnlookerSources
  private readonly viewers: readonly (ClientInterest | undefined)[]
  private readonly reader = new EntityBoundsReader()
  /** For each seat: the squared distance from its nearest viewpoint to `reader.box`. */
  private readonly nearest: Float64Array
  private readonly centres: (Centres | undefined)[]
  /** The types that have a `parentRef`. */
  private readonly attachable: readonly Table[]
  /** The entity and its ancestors, up to the root. Only the first `lineLength` are valid. */
  private readonly line: View[] = []
  private lineLength = 0
  /** For each seat: the first index in `line` to which one of its entities is attached, directly or not. */
  private readonly attachedFrom: Int32Array
  /** The viewers who see the last entity that `judge` has tested. `judge` goes from parent to child. */
  private readonly ofParent: Int32Array

  constructor(setup: CompiledInterest, sources: OnlookerSources, viewers: readonly (ClientInterest | undefined)[]) {
    const { seatRows } = setup.game
    this.setup = setup
    this.sources = sources
    this.viewers = viewers
    this.words = (seatRows + 31) >> 5
    this.nearest = new Float64Array(seatRows)
    this.centres = Array.from({ length: seatRows }, () => undefined)
    this.attachable = sources.world.tables.filter(({ type }) =>
      type.fields.some(({ field }) => (field as ParentField).parent),
    )
    this.attachedFrom = new Int32Array(seatRows)
    this.ofParent = new Int32Array(this.words)
  }

  /** How many viewers `at` has. */
  get count(): number {
    return this.sources.players.length + (this.hasSpectators ? 1 : 0)
  }

  /** The players, and then the spectators. */
  at(index: number): Onlooker {
    const { players } = this.sources
    return index < players.length ? (players[index] as Onlooker) : SPECTATORS
  }

  /** Returns those who see the entity. */
  among<P extends Pick<Onlooker, 'seat'>>(players: readonly P[], entity: View): readonly P[] {
    const seats = new Int32Array(this.words)
    for (const { seat } of players) addBit(seats, seat)
    this.keepViewers(seats, entity)
    return players.filter(({ seat }) => hasBit(seats, seat))
  }

  /** Fills the set with every viewer. It leaves out players whose `onJoin` is running, because `visible` may need their entities. */
  fillWithAll(seats: Int32Array): void {
    for (let word = 0; word < seats.length; word++) seats[word] = 0
    for (let i = 0; i < this.count; i++) {
      const { seat, seated, hasSat } = this.at(i)
      if (seated && hasSat) addBit(seats, seat)
    }
  }

  /** True for an entity of the room that has no position, such as a referee. It is out of every view, but not hiding. */
  isPlaceless(entity: View): boolean {
    const { isPlaceless, always } = this.tableOf(entity)
    return isPlaceless && !always && entity.owner === 0 && this.parentOf(entity) === undefined
  }

  /** Removes those from the set who do not see the entity. As in hierarchy-visibility.ts, a child is visible while its parent is. */
  keepViewers(seats: Int32Array, entity: View): void {
    const { ofParent, words } = this
    this.findLine(entity)
    for (let index = this.lineLength - 1; index >= 0; index--) this.judge(seats, index)
    for (let word = 0; word < words; word++) seats[word] = (seats[word] ?? 0) & (ofParent[word] ?? 0)
  }

  /** Removes those from the set who are further from `point` than the grid's `radius` divided by `divisor`. */
  keepNearPoint(seats: Int32Array, divisor: number): void {
    const { box } = this.reader
    const radius = this.setup.radius / divisor
    box[0] = box[2] = this.point[0] ?? 0
    box[1] = box[3] = this.point[1] ?? 0
    this.measure(seats)
    for (let seat = 0; seat < this.nearest.length; seat++)
      if (!((this.nearest[seat] ?? 0) <= radius * radius)) removeBit(seats, seat)
  }

  /** Replaces `ofParent` by those of `seats` who see the entity at this index of `line`. */
  private judge(seats: Int32Array, index: number): void {
    const { ofParent, attachedFrom } = this
    const { rule, game } = this.setup
    const { world } = this.sources
    const entity = this.line[index] as View
    const table = this.tableOf(entity)
    if (table.always) return ofParent.set(seats)
    const { owner, id } = entity
    const teams = table.teamColumns.length > 0 ? game.teams : undefined
    const isRoot = index === this.lineLength - 1
    const hasLinks = this.attachable.length > 0
    if (isRoot && rule.grid !== undefined) {
      this.reader.read(table, entity)
      this.measure(seats)
    }
    for (let i = 0; i < this.count; i++) {
      const player = this.at(i)
      const { seat } = player
      if (!player.seated || !hasBit(seats, seat)) continue
      // The room's entities have the owner 0, but they are not the spectators'.
      const isOwn = (seat !== 0 && owner === seat) || (hasLinks && (attachedFrom[seat] ?? 0) <= index)
      let sees = isOwn || teams?.together(world.ints, seat, owner) === true
      if (!sees && (isRoot ? rule.grid === undefined || this.isNear(player, table, id) : hasBit(ofParent, seat)))
        sees = rule.visible === undefined || rule.visible(this.sources.room(), player.forRules, entity) === true
      if (sees) addBit(ofParent, seat)
      else removeBit(ofParent, seat)
    }
  }

  private tableOf({ type }: View): InterestTable {
    return this.setup.tables[(this.sources.world.byName[type] as Table).type.index] as InterestTable
  }

  private parentOf(entity: View): View | undefined {
    const { attachments } = this.setup.game
    if (attachments === undefined) return undefined
    return this.sources.world.find(attachments.parentIdAt(this.tableOf(entity).plan.type, entity.ints, entity.row))
  }

  private findLine(entity: View): void {
    const { line, attachedFrom } = this
    this.lineLength = 0
    // Until the world settles, the parents may form a cycle.
    for (let at: View | undefined = entity; at !== undefined && !this.isInLine(at); at = this.parentOf(at))
      line[this.lineLength++] = at
    if (this.attachable.length === 0) return
    for (let seat = 0; seat < attachedFrom.length; seat++) attachedFrom[seat] = this.lineLength
    this.markAttached((line[this.lineLength - 1] as View).id, this.lineLength - 1)
  }

  private isInLine(entity: View): boolean {
    for (let index = 0; index < this.lineLength; index++) if (this.line[index] === entity) return true
    return false
  }

  /** Fills `attachedFrom` for the descendants of an entity. `index` is that of its nearest ancestor in `line`, or its own. */
  private markAttached(id: number, index: number): void {
    const { attachable, attachedFrom, line } = this
    const { ints, game } = this.sources.world
    for (let t = 0; t < attachable.length; t++) {
      const table = attachable[t] as Table
      for (let row = 0, { count } = table; row < count; row++) {
        if (game.attachments?.parentIdAt(table.type, ints, row) !== id || !table.livesAt(row)) continue
        const child = table.viewAt(row)
        const from = index > 0 && child === line[index - 1] ? index - 1 : index
        if (child.owner !== 0) attachedFrom[child.owner] = Math.min(attachedFrom[child.owner] ?? 0, from)
        // The root is a child only in a cycle.
        if (child !== line[this.lineLength - 1]) this.markAttached(child.id, from)
      }
    }
  }

  /** Fills `nearest`, at least for these seats. */
  private measure(seats: Int32Array): void {
    const { nearest } = this
    const { rule, tables } = this.setup
    for (let seat = 0; seat < nearest.length; seat++) nearest[seat] = Number.POSITIVE_INFINITY
    if (rule.center === undefined) {
      for (let t = 0; t < tables.length; t++) if (tables[t]?.sees) this.measureFromOwned(tables[t] as InterestTable)
    }
    // Spectators own nothing to see around.
    for (let i = rule.center === undefined ? this.sources.players.length : 0; i < this.count; i++) {
      const player = this.at(i)
      if (!player.seated || !hasBit(seats, player.seat)) continue
      const centres = this.centresOf(player)
      for (let n = 0; n < centres.target.length; n++) centres.target[n] = this.reader.box[n] ?? 0
      centres.measureBox()
      nearest[player.seat] = centres.squared[0] ?? 0
    }
  }

  private centresOf({ seat, forRules }: Onlooker): Viewpoints {
    const tick = this.sources.openTick()
    this.centres[seat] ??= { points: new Viewpoints(this.setup, this.sources.warn), tick: -1, forRules }
    const known = this.centres[seat]
    const { points } = known
    if (points.count > MAX_FRESH_POINTS && known.tick === tick && known.forRules === forRules) {
      if (points.tree === undefined) points.index()
      return points
    }
    points.ask(this.sources.room(), forRules)
    known.tick = tick
    known.forRules = forRules
    return points
  }

  /** Entities that were despawned in this tick still count: a player who has just died sees what has killed it. */
  private measureFromOwned({ x, y, index, plan }: InterestTable): void {
    const { nearest } = this
    const { box } = this.reader
    const { ints, floats } = this.sources.world
    const { offset: atX, field: fieldX } = x as CompiledField
    const { offset: atY, field: fieldY } = y as CompiledField
    const isFloatX = fieldX.kind === 'float32'
    const isFloatY = fieldY.kind === 'float32'
    const count = ints[HEADER_COUNTS + index] ?? 0
    for (let row = 0; row < count; row++) {
      const seat = ints[plan.owners + row] ?? 0
      if (seat === 0) continue
      const fromX = isFloatX ? (floats[atX + row] ?? 0) : (ints[atX + row] ?? 0) * fieldX.step
      const fromY = isFloatY ? (floats[atY + row] ?? 0) : (ints[atY + row] ?? 0) * fieldY.step
      const dx = Math.max((box[0] ?? 0) - fromX, 0, fromX - (box[2] ?? 0))
      const dy = Math.max((box[1] ?? 0) - fromY, 0, fromY - (box[3] ?? 0))
      const squared = dx * dx + dy * dy
      if (squared < (nearest[seat] ?? 0)) nearest[seat] = squared
    }
  }

  private isNear({ seat, forRules }: Onlooker, table: InterestTable, id: number): boolean {
    const { radius, leaveRadius } = this.setup
    const squared = this.nearest[seat] ?? 0
    if (!(squared <= leaveRadius * leaveRadius)) return false
    if (squared <= radius * radius) return true
    const viewer = this.viewers[seat]
    // The server may still remember what the seat's previous player saw.
    return viewer !== undefined && viewer.forRules === forRules && this.saw(viewer, table, id)
  }

  /** Returns whether the entity was in view in the client's newest snapshot. */
  private saw({ sent }: ClientInterest, { plan, index, first }: InterestTable, id: number): boolean {
    const memory = this.sources.history.find(sent.newest)
    const row = memory === undefined ? -1 : findRow(plan.type, memory, memory[HEADER_COUNTS + index] ?? 0, id)
    return row >= 0 && sent.findNewest(first + row) >= 0
  }
}
