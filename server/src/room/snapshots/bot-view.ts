/**
 * What a server bot sees, copied from the room's snapshots. As on a client's screen, predicted entities are in the present,
 * all others a little in the past, and what the bot may not know is missing.
 */
import {
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  clearRows,
  copyRow,
  FRACTION_ONE,
  HEADER_COUNTS,
  HEADER_TICK,
  LOCKED_SHOWN,
  makePastWorld,
  predictsAll,
  World,
  worldAtStamp,
} from '@tickmesh/shared/internal'
import type { Interest } from '../../interest/interest.ts'
import type { Match } from '../match/match.ts'
import type { ServerPlayer } from '../players/player.ts'

/** Higher than any entity's id. */
const NO_MORE = 0x7fff_ffff

/** Memory that `update` needs only while it runs, so all bots of a game share it. */
interface Scratch {
  readonly past: World
  readonly composed: Int32Array
}
const scratches = new WeakMap<CompiledGame, Scratch>()

export class BotView {
  readonly world: World
  /** The view stamp by which the bot's shots are judged. `older` is -1 if the bot sees the present. */
  readonly stamp = { older: -1, newer: -1, fraction: 0 }
  readonly #match: Match
  readonly #player: ServerPlayer
  readonly #interest: Interest | undefined
  readonly #scratch: Scratch
  /** For each entity type, the fields that are not public. */
  readonly #secrets: readonly (readonly CompiledField[])[]

  constructor(match: Match, player: ServerPlayer, interest: Interest | undefined) {
    const { game, sim } = match
    this.#match = match
    this.#player = player
    this.#interest = interest
    this.world = new World(game, { viewsLocked: LOCKED_SHOWN, blocks: sim.world.blocks })
    this.world.level = sim.world.level
    this.#secrets = game.entities.map(({ fields }) => fields.filter(({ field }) => field.visibility !== 'public'))
    this.#scratch = scratches.get(game) ?? {
      past: makePastWorld(game, false, true),
      composed: new Int32Array(game.worldInts),
    }
    scratches.set(game, this.#scratch)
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
    const past = this.#findPast()
    if (past === undefined || predictsAll(game)) this.#setStamp(-1, -1, 0)
    if (past === undefined) return false
    const { composed } = this.#scratch
    composed[HEADER_TICK] = tick
    for (let index = 0; index < game.entities.length; index++)
      this.#mergeTable(game.entities[index] as CompiledEntity, past, composed)
    this.world.load(composed)
    game.attachments?.putAll(this.world, this.#player.seat, past, this.#match.sim.world.ints)
    return true
  }

  /** The delay is that of a client on a perfect network: one snapshot interval. */
  #findPast(): Int32Array | undefined {
    const { game, tick, history, window } = this.#match
    const { seat, snapshots } = this.#player
    const delayTicks = predictsAll(game) ? 0 : game.ticksPerSnapshot
    const viewTick = Math.min(tick, Math.max(tick - delayTicks, window.oldestView + 1, snapshots.firstTick))
    if (this.#interest === undefined) {
      this.#setStamp(viewTick, viewTick, 0)
      return history.find(viewTick)
    }
    // Interest management decides what the bot sees only in the ticks of its snapshots.
    const before = snapshots.sent.atOrBefore(viewTick)
    const newer = Math.max(before, snapshots.sent.after(viewTick))
    if (newer < 0) return undefined
    const older = before < 0 ? newer : before
    const fraction = older === newer ? 0 : Math.floor(((viewTick - older) * FRACTION_ONE) / (newer - older))
    this.#setStamp(older, newer, fraction)
    const { past } = this.#scratch
    return worldAtStamp(this.#interest.of(seat), older, newer, fraction, past) ? past.ints : undefined
  }

  #setStamp(older: number, newer: number, fraction: number): void {
    this.stamp.older = older
    this.stamp.newer = newer
    this.stamp.fraction = fraction
  }

  /** Takes each entity from the present or from the past. Both tables are sorted by id. */
  #mergeTable(type: CompiledEntity, past: Int32Array, out: Int32Array): void {
    const present = this.#match.sim.world.ints
    const { seat } = this.#player
    const ids = type.base + COLUMN_ID * type.rows
    const owners = type.base + COLUMN_OWNER * type.rows
    const countAt = HEADER_COUNTS + type.index
    let to = 0
    for (let then = 0, now = 0; to < type.max; ) {
      const idThen = then < (past[countAt] ?? 0) ? (past[ids + then] ?? 0) : NO_MORE
      const idNow = now < (present[countAt] ?? 0) ? (present[ids + now] ?? 0) : NO_MORE
      if (idThen === NO_MORE && idNow === NO_MORE) break
      const was = idThen <= idNow
      const is = idNow <= idThen
      const isVisible = was || this.#interest === undefined || present[owners + now] === seat
      if (is && isVisible && this.#predicts(type, now)) this.#show(type, present, now, out, to++)
      else if (was && (is || !(predictsAll(this.#match.game) || past[owners + then] === seat)))
        this.#show(type, past, then, out, to++)
      if (was) then++
      if (is) now++
    }
    clearRows(type, out, to, out[countAt] ?? 0)
    out[countAt] = to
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

  #show(type: CompiledEntity, from: Int32Array, row: number, out: Int32Array, to: number): void {
    copyRow(type, from, row, out, to)
    const secrets = this.#secrets[type.index] as readonly CompiledField[]
    const owner = from[type.base + COLUMN_OWNER * type.rows + row] ?? 0
    for (let i = 0; i < secrets.length; i++) {
      const { field, offset } = secrets[i] as CompiledField
      const isTold = owner === this.#player.seat || (field.visibility === 'team' && this.isTeammate(owner))
      if (field.visibility === 'server' || !isTold) out[offset + to] = field.initial
    }
  }
}
