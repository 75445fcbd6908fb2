/**
 * Finds the players who see one entity, for `room.sendToViewers`. It follows the same rules as `VisibleSetFinder`, but reads
 * the world as it is at the moment of the call. So it also knows entities and players that no snapshot has yet.
 */
import { findRow, HEADER_COUNTS, type SnapshotSource, type View, type World } from '@tickmesh/shared/internal'
import type { ClientInterest } from './client-interest.ts'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'
import { EntityBoundsReader, readNumber } from './entity-bounds.ts'
import { Viewpoints } from './viewpoints.ts'

interface OnlookerSources {
  readonly history: SnapshotSource
  readonly world: World
  room(): object
  warn(problem: string): void
}

interface Onlooker {
  readonly seat: number
  readonly forRules: object
}

export class EntityViewers {
  private readonly setup: CompiledInterest
  private readonly sources: OnlookerSources
  private readonly viewers: readonly (ClientInterest | undefined)[]
  private readonly viewpoints: Viewpoints
  private readonly reader = new EntityBoundsReader()
  /** For each seat: the squared distance to the nearest of its own entities. */
  private readonly nearest: Float64Array
  private readonly x = new Float64Array(1)
  private readonly y = new Float64Array(1)

  constructor(setup: CompiledInterest, sources: OnlookerSources, viewers: readonly (ClientInterest | undefined)[]) {
    this.setup = setup
    this.sources = sources
    this.viewers = viewers
    this.viewpoints = new Viewpoints(setup, sources.warn)
    this.nearest = new Float64Array(setup.game.seatRows)
  }

  /** Returns the players who see the entity. `type` is the index of its type. */
  among<P extends Onlooker>(players: readonly P[], type: number, entity: View): readonly P[] {
    const { world } = this.sources
    const { attachments, entities } = world.game
    if (attachments === undefined) return this.byRule(players, type, entity)
    // As in hierarchy-visibility.ts: a child is visible while its parent is, and a player sees what its entities are attached to.
    const lines = world.tables.flatMap((table) =>
      table.type.grid !== undefined
        ? []
        : [...table]
            .filter(({ owner, row }) => owner !== 0 && attachments.hasParent(table.type, world.ints, row))
            .map((child) => ({ seat: child.owner, line: attachments.lineOf(child) })),
    )
    let seeing: readonly P[] | undefined
    for (const member of attachments.lineOf(entity)) {
      const index = entities.findIndex(({ name }) => name === member.type)
      const allowed = new Set(this.byRule(players, index, member, seeing))
      const attached = new Set(lines.filter(({ line }) => line.includes(member)).map(({ seat }) => seat))
      seeing = players.filter((player) => allowed.has(player) || attached.has(player.seat))
    }
    return seeing ?? []
  }

  /** For a child, `ofParent` has the players who see its parent. They count instead of the distance. */
  private byRule<P extends Onlooker>(
    players: readonly P[],
    type: number,
    entity: View,
    ofParent?: readonly P[],
  ): readonly P[] {
    const { rule, tables } = this.setup
    const table = tables[type]
    if (table === undefined || table.always) return players
    const teams = table.teamColumns.length > 0 ? this.setup.game.teams : undefined
    const room = this.sources.room()
    const isMeasured = rule.grid !== undefined && ofParent === undefined
    if (isMeasured) {
      this.reader.read(table, entity)
      this.viewpoints.target.set(this.reader.box)
      if (rule.center === undefined) this.measureFromOwned()
    }
    return players.filter((player) => {
      const { seat, forRules } = player
      if (entity.owner === seat || teams?.together(this.sources.world.ints, seat, entity.owner)) return true
      if (ofParent?.includes(player) === false) return false
      if (isMeasured && !this.isNear(seat, forRules, table, entity.id)) return false
      return rule.visible === undefined || rule.visible(room, forRules, entity) === true
    })
  }

  /** Entities that were despawned in this tick still count: a player who has just died sees what has killed it. */
  private measureFromOwned(): void {
    const { viewpoints, nearest } = this
    const { world } = this.sources
    nearest.fill(Number.POSITIVE_INFINITY)
    for (const { x, y, index, plan, sees } of this.setup.tables) {
      if (!sees || x === undefined || y === undefined) continue
      const table = world.table(index)
      for (let row = 0; row < table.count; row++) {
        const seat = world.ints[plan.owners + row] ?? 0
        if (seat === 0) continue
        readNumber(x, table.viewAt(row), this.x, 0)
        readNumber(y, table.viewAt(row), this.y, 0)
        viewpoints.clear()
        viewpoints.addFrom(this.x, this.y, 0)
        viewpoints.measureBox()
        nearest[seat] = Math.min(nearest[seat] ?? 0, viewpoints.squared[0] ?? 0)
      }
    }
  }

  private isNear(seat: number, forRules: object, table: InterestTable, id: number): boolean {
    const { viewpoints, nearest } = this
    const { rule, radius, leaveRadius } = this.setup
    if (rule.center !== undefined) {
      viewpoints.ask(this.sources.room(), forRules)
      viewpoints.measureBox()
      nearest[seat] = viewpoints.squared[0] ?? 0
    }
    const squared = nearest[seat] ?? 0
    if (squared <= radius * radius) return true
    const viewer = this.viewers[seat]
    // The server may still remember what the seat's previous player saw.
    return squared <= leaveRadius * leaveRadius && viewer?.forRules === forRules && this.saw(viewer, table, id)
  }

  /** Returns whether the entity was in view in the client's newest snapshot. */
  private saw({ sent }: ClientInterest, { plan, index, first }: InterestTable, id: number): boolean {
    const memory = this.sources.history.find(sent.newest)
    const row = memory === undefined ? -1 : findRow(plan.type, memory, memory[HEADER_COUNTS + index] ?? 0, id)
    return row >= 0 && sent.findNewest(first + row) >= 0
  }
}
