/**
 * What a server bot sees, copied from the room's snapshots. As on a client's screen, predicted entities are in the present,
 * all others a little in the past, and what the bot may not know is missing.
 *
 * A complete client for each bot would cost far more CPU time. The server's own world would show hidden state, without
 * delay.
 */
import {
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  FRACTION_ONE,
  HEADER_COUNTS,
  LOCKED_SHOWN,
  makePastWorld,
  predictsAll,
  tablesBase,
  type View,
  World,
  worldAtStamp,
} from '@tickmesh/shared/internal'
import type { Interest } from '../../interest/interest.ts'
import type { Match } from '../match/match.ts'
import type { ServerPlayer } from '../players/player.ts'
import { EntityTableMerger } from './entity-table-merger.ts'
import { copyShownTable, type SharedBotTables, sharedBotTablesOf } from './shared-bot-tables.ts'

/** Higher than any entity's id. */
const NO_MORE = 0x7fff_ffff

/** Memory that `update` needs only while it runs, so all bots of a game share it. */
interface Scratch {
  readonly past: World
  readonly plan: EntityTableMerger
}
const scratches = new WeakMap<CompiledGame, Scratch>()

export class BotView {
  /** Lacks the entities of shared tables. */
  readonly world: World
  /** What `play` gets as `view`: the tables by name, and `find`. */
  readonly frame: Record<string, unknown>
  /** The view stamp by which the bot's shots are judged. `older` is -1 if the bot sees the present. */
  readonly stamp = { older: -1, newer: -1, fraction: 0 }
  readonly #match: Match
  readonly #player: ServerPlayer
  readonly #interest: Interest | undefined
  readonly #scratch: Scratch
  /** For each entity type, the fields that are not public. */
  readonly #secrets: readonly (readonly CompiledField[])[]
  /** For each type: 1 if its table has just the entities of the stamp's two snapshots. Then only smooth fields change. */
  readonly #isPlayback: Uint8Array
  readonly #shared: SharedBotTables | undefined
  /** For each type: 1 while the bot sees the room's shared table. Once it owns such an entity, it gets its own for good. */
  readonly #isShared: Uint8Array

  constructor(match: Match, player: ServerPlayer, interest: Interest | undefined) {
    const { game, sim } = match
    this.#match = match
    this.#player = player
    this.#interest = interest
    this.world = new World(game, { viewsLocked: LOCKED_SHOWN, blocks: sim.world.blocks })
    this.world.ints.fill(0, 0, tablesBase(game))
    this.#isPlayback = new Uint8Array(game.entities.length)
    this.world.level = sim.world.level
    this.#secrets = game.entities.map(({ fields }) => fields.filter(({ field }) => field.visibility !== 'public'))
    this.#scratch = scratches.get(game) ?? {
      past: makePastWorld(game, false, true),
      plan: new EntityTableMerger(game),
    }
    scratches.set(game, this.#scratch)
    this.frame = { ...this.world.byName, find: (id: number) => this.world.find(id) ?? this.#findShared(id) }
    this.#isShared = new Uint8Array(game.entities.length)
    this.#shared = interest === undefined ? sharedBotTablesOf(match) : undefined
    for (const { name, index } of this.#shared?.types ?? []) {
      this.frame[name] = this.#shared?.world.table(index)
      this.#isShared[index] = 1
    }
  }

  #findShared(id: number): View | undefined {
    const view = this.#shared?.world.find(id)
    return view?._type && this.#isShared[view._type.index] === 1 ? view : undefined
  }

  get team(): number {
    const { game, sim } = this.#match
    return game.teams?.of(sim.world.ints, this.#player.seat) ?? 0
  }

  /** A new teammate counts once the view has reached that moment. A former one stops counting at once. */
  isTeammate(other: number): boolean {
    const { game, sim, history } = this.#match
    const { seat } = this.#player
    const shown = history.find(this.stamp.older) ?? sim.world.ints
    return game.teams?.together(sim.world.ints, seat, other) === true && game.teams.together(shown, seat, other)
  }

  /** Call this when the tick's snapshot is stored. Returns false if there is nothing to see yet. */
  update(): boolean {
    const { game, tick } = this.#match
    const { world, stamp } = this
    const { older, newer } = stamp
    this.#shared?.update(this.#player.snapshots.firstTick)
    const hasPast = this.#findPast()
    if (!hasPast || predictsAll(game)) this.#setStamp(-1, -1, 0)
    if (!hasPast) return false
    const isSamePair = older >= 0 && stamp.older === older && stamp.newer === newer && !game.attachments
    if (!isSamePair) for (let index = 0; index < game.entities.length; index++) this.#isPlayback[index] = 0
    world.tick = tick
    try {
      for (let index = 0; index < game.entities.length; index++)
        this.#updateTable(game.entities[index] as CompiledEntity)
    } finally {
      world.adopt()
    }
    game.attachments?.putAll(world, this.#player.seat, this.#scratch.plan.a, this.#match.sim.world.ints)
    return true
  }

  /** The delay is that of a client on a perfect network: one snapshot interval. */
  #findPast(): boolean {
    const { past, plan } = this.#scratch
    const { game, tick, history, window } = this.#match
    const { seat, snapshots } = this.#player
    const delayTicks = predictsAll(game) ? 0 : game.ticksPerSnapshot
    const viewTick = Math.min(tick, Math.max(tick - delayTicks, window.oldestView + 1, snapshots.firstTick))
    if (this.#interest === undefined) {
      this.#setStamp(viewTick, viewTick, 0)
      const snapshot = history.find(viewTick)
      return plan.use(snapshot, snapshot, 0)
    }
    // Interest management decides what the bot sees only in the ticks of its snapshots.
    const before = snapshots.sent.atOrBefore(viewTick)
    const newer = Math.max(before, snapshots.sent.after(viewTick))
    if (newer < 0) return false
    const older = before < 0 ? newer : before
    const fraction = older === newer ? 0 : Math.floor(((viewTick - older) * FRACTION_ONE) / (newer - older))
    this.#setStamp(older, newer, fraction)
    const source = this.#interest.of(seat)
    if (!game.attachments) return plan.use(source.find(older), source.find(newer), fraction)
    return worldAtStamp(source, older, newer, fraction, past) && plan.use(past.ints, past.ints, 0)
  }

  #setStamp(older: number, newer: number, fraction: number): void {
    this.stamp.older = older
    this.stamp.newer = newer
    this.stamp.fraction = fraction
  }

  #updateTable(type: CompiledEntity): void {
    if (this.#isShared[type.index] === 1) {
      if (!this.#shared?.differsFor(this.#player.seat, type)) return
      this.#isShared[type.index] = 0
      this.frame[type.name] = this.world.table(type.index)
    }
    const { plan } = this.#scratch
    const source = this.#onlySource(type)
    if (source !== undefined) {
      copyShownTable(type, source, this.world)
      this.#hideSecrets(type)
      this.#isPlayback[type.index] = 0
      return
    }
    const isPlayback = this.#chooseRows(type)
    if (!isPlayback || this.#isPlayback[type.index] === 0) {
      plan.copy(type, this.#match.sim.world.ints, this.world)
      plan.interpolate(type, this.world.ints)
      this.#isPlayback[type.index] = this.#hideSecrets(type) && isPlayback ? 1 : 0
    } else plan.interpolate(type, this.world.ints)
  }

  /**
   * Takes each entity from the present or from the past. All tables are sorted by id. Returns true if the present has
   * made no difference.
   */
  #chooseRows(type: CompiledEntity): boolean {
    const { plan } = this.#scratch
    const { a, b } = plan
    const { game, ints: present } = this.#match.sim.world
    const { seat } = this.#player
    const ids = type.base + COLUMN_ID * type.rows
    const owners = type.base + COLUMN_OWNER * type.rows
    const countA = a[HEADER_COUNTS + type.index] as number
    const countB = b[HEADER_COUNTS + type.index] as number
    const countNow = this.#needsPresent(type) ? (present[HEADER_COUNTS + type.index] as number) : 0
    const isAllPresent = predictsAll(game)
    let isPlayback = true
    plan.begin(type)
    for (let rowA = 0, rowB = 0, then = 0, now = 0; plan.count < type.max;) {
      const idA = rowA < countA ? (a[ids + rowA] as number) : NO_MORE
      const idB = rowB < countB ? (b[ids + rowB] as number) : NO_MORE
      const idThen = then < type.max ? Math.min(idA, idB) : NO_MORE
      const idNow = now < countNow ? (present[ids + now] as number) : NO_MORE
      if (idThen === NO_MORE && idNow === NO_MORE) break
      const was = idThen <= idNow
      const is = idNow <= idThen
      if (is && (was || this.#interest === undefined || present[owners + now] === seat) && this.#predicts(type, now)) {
        plan.addPresent(idNow, now)
        isPlayback = false
      } else if (was) {
        if (!is && (isAllPresent || (idA <= idB ? a[owners + rowA] : b[owners + rowB]) === seat)) isPlayback = false
        else if (idB < idA) plan.addNewer(idB, rowB)
        else plan.addOlder(idA, rowA, idA === idB ? rowB : -1)
      }
      if (is) now++
      if (!was) continue
      then++
      if (idA <= idB) rowA++
      if (idB <= idA) rowB++
    }
    return isPlayback
  }

  /** Without interest, most tables come whole from the present or from the past. */
  #onlySource(type: CompiledEntity): Int32Array | undefined {
    const { game, ints } = this.#match.sim.world
    if (this.#interest !== undefined) return undefined
    if (predictsAll(game) || type.grid?.predict === true) return ints
    return type.grid !== undefined || !this.#needsPresent(type) ? this.#scratch.plan.a : undefined
  }

  #needsPresent(type: CompiledEntity): boolean {
    const { game, ints } = this.#match.sim.world
    const { a, b } = this.#scratch.plan
    const { seat } = this.#player
    if (game.predict !== 'own' || type.grid !== undefined) return true
    if (ownsAny(seat, type, ints)) return true
    return ownsAny(seat, type, a) || (a !== b && ownsAny(seat, type, b))
  }

  #predicts(type: CompiledEntity, row: number): boolean {
    const { world, game } = this.#match.sim
    const { seat } = this.#player
    const { predict } = game
    if (type.grid !== undefined) return type.grid.predict === true || predictsAll(game)
    if (predict === 'own') return world.ints[type.base + COLUMN_OWNER * type.rows + row] === seat
    return (
      typeof predict !== 'function' || predict(world.table(type.index).viewAt(row), seat, world.byName, world.level)
    )
  }

  /** Returns true if the result holds for as long as the table has the same rows. */
  #hideSecrets(type: CompiledEntity): boolean {
    const { ints } = this.world
    const { seat } = this.#player
    const secrets = this.#secrets[type.index] as readonly CompiledField[]
    const owners = type.base + COLUMN_OWNER * type.rows
    const count = ints[HEADER_COUNTS + type.index] as number
    let holds = true
    for (let i = 0; i < secrets.length; i++) {
      const { field, offset } = secrets[i] as CompiledField
      const { initial, visibility, smooth } = field
      const isForServer = visibility === 'server'
      const isForTeam = visibility === 'team'
      if (isForTeam || field.timer || (smooth && !isForServer)) holds = false
      for (let row = 0; row < count; row++) {
        const owner = ints[owners + row] as number
        if (isForServer || !(owner === seat || (isForTeam && this.isTeammate(owner)))) ints[offset + row] = initial
      }
    }
    return holds
  }
}

function ownsAny(seat: number, type: CompiledEntity, ints: Int32Array): boolean {
  const owners = type.base + COLUMN_OWNER * type.rows
  for (let at = owners, end = owners + (ints[HEADER_COUNTS + type.index] as number); at < end; at++)
    if (ints[at] === seat) return true
  return false
}
