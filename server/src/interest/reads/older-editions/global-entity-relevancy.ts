/**
 * In editions 1 to 4, finds out which clients need an entity that holds the state of the whole room, such as the phase of a round. It has no
 * place, so it is near no player. Games also keep secrets in such entities. So a player gets such an entity only if a
 * step on its client reads a public field of it, and would predict wrongly without it.
 */
import {
  type CompiledEntity,
  type CompiledGame,
  copyWorld,
  HEADER_COUNTS,
  layoutOf,
  SEAT_LEVELS,
  type Simulation,
  serverDefaults,
} from '@tickmesh/shared/internal'
import { addBit } from '../../bit-set.ts'
import { type CompiledInterest, compileInterest, type InterestTable } from '../../compiled-interest.ts'
import type { UntypedInterest } from '../../interest-api.ts'
import { firstDifference } from '../diff-predicted-state.ts'
import type { PredictionDryRun } from '../prediction-dry-run.ts'
import type { Reader } from '../unreplicated-state.ts'
import type { WorldReadTracker } from '../world-read-tracker.ts'

/** Once in this many ticks, one player is tried again whose client did not need the state of the room. */
const RETRY_TICKS = 4

const UNTRIED = 0
/** The client has not needed the entity so far. */
const NOT_NEEDED = 1
const NEEDED = 2

/** Returns undefined if only `interest.always` decides, or if no type can hold the state of the room. */
export function inferGlobalState(setup: CompiledInterest): GlobalEntityRelevancy | undefined {
  if (!serverDefaults(setup.game).infersGlobalState) return undefined
  const relevancy = new GlobalEntityRelevancy(setup)
  return relevancy.types.length > 0 ? relevancy : undefined
}

/** Names the types that older editions may send although `always` omits them. Throws if the rule is invalid. */
export function undeclaredGlobalTypes(game: CompiledGame, rule: UntypedInterest): string[] {
  return new GlobalEntityRelevancy(compileInterest(layoutOf(game), rule)).types.map(({ name }) => name)
}

export class GlobalEntityRelevancy {
  readonly types: readonly CompiledEntity[]
  private readonly game: CompiledGame
  private readonly tables: readonly InterestTable[]
  /** UNTRIED, NOT_NEEDED or NEEDED, at `seat * tables.length + n`. Valid only for the player in `players`. */
  private readonly states: Uint8Array
  private readonly players: (object | undefined)[]
  private worlds: { readonly whole: Int32Array; readonly without: Int32Array } | undefined

  constructor({ game, tables }: CompiledInterest) {
    this.game = game
    this.tables = tables.filter(({ isRoomState, always }) => isRoomState && !always)
    this.types = this.tables.map(({ plan }) => plan.type)
    this.states = new Uint8Array(game.seatRows * this.tables.length)
    this.players = Array.from({ length: game.seatRows }, () => undefined)
  }

  /** Adds the entities of the world `ints` that the player's client needs to the set `seen`. */
  mark(reader: Reader, ints: Int32Array, seen: Int32Array): void {
    for (let n = 0; n < this.tables.length; n++) {
      const table = this.tables[n] as InterestTable
      if (this.stateOf(reader, n) === NEEDED && isOfRoom(table, ints)) addBit(seen, table.first)
    }
  }

  isNeeded(reader: Reader, table: InterestTable): boolean {
    const n = this.tables.indexOf(table)
    return n >= 0 && this.stateOf(reader, n) === NEEDED
  }

  /** True if the world `ints` has such an entity that the player does not get. */
  isLacking(reader: Reader, ints: Int32Array): boolean {
    for (let n = 0; n < this.tables.length; n++)
      if (this.stateOf(reader, n) !== NEEDED && isOfRoom(this.tables[n] as InterestTable, ints)) return true
    return false
  }

  /** Returns the index of the player to try again: the one whose turn it is, else one who presses a button, else -1. */
  retried(players: readonly Reader[], turn: number, { world, inputs }: Simulation): number {
    if (world.tick % RETRY_TICKS === 0) return (world.tick / RETRY_TICKS) % players.length
    for (let n = 0; n < players.length; n++) {
      const i = (turn + n) % players.length
      if (inputs.hasPress(players[i]?.seat ?? 0)) return i
    }
    return -1
  }

  /**
   * Call this after the steps of a tick. Returns true if the player gets one more entity from now on. A dry run takes
   * time, so an entity that the client did not need before is tried only with `again`.
   */
  learn(reader: Reader, reads: WorldReadTracker, predictionDryRun: PredictionDryRun, again: boolean): boolean {
    let hasLearnt = false
    for (let n = 0; n < this.tables.length; n++) {
      const table = this.tables[n] as InterestTable
      const state = this.stateOf(reader, n)
      if (state === NEEDED || (state === NOT_NEEDED && !again)) continue
      if (reads.has(reader.seat, table.index) && isOfRoom(table, predictionDryRun.before))
        hasLearnt = this.decide(reader, n, predictionDryRun) || hasLearnt
    }
    return hasLearnt
  }

  private decide({ seat, forRules }: Reader, n: number, predictionDryRun: PredictionDryRun): boolean {
    const { states } = this
    const { length } = this.tables
    if (this.players[seat] !== forRules) states.fill(UNTRIED, seat * length, (seat + 1) * length)
    this.players[seat] = forRules
    const type = this.types[n] as CompiledEntity
    // The second try finds the need before the player begins to move, so that even its first move is predicted.
    const isNeeded = this.matters(type, seat, predictionDryRun) || this.matters(type, seat, predictionDryRun, holdAll)
    const isNews = isNeeded && states[seat * length + n] === NOT_NEEDED
    // What has begun to matter to one player, such as the start of a round, probably matters to the others, too.
    for (let at = n; isNews && at < states.length; at += length) if (states[at] === NOT_NEEDED) states[at] = UNTRIED
    states[seat * length + n] = isNeeded ? NEEDED : NOT_NEEDED
    return isNeeded
  }

  private matters(
    type: CompiledEntity,
    seat: number,
    predictionDryRun: PredictionDryRun,
    setInputs?: (client: Simulation) => void,
  ): boolean {
    const { game } = this
    const { before } = predictionDryRun
    predictionDryRun.playAs(seat, setInputs)
    const result = predictionDryRun.run(before)
    if (result === undefined) return false
    this.worlds ??= { whole: new Int32Array(game.worldInts), without: new Int32Array(game.worldInts) }
    const { whole, without } = this.worlds
    copyWorld(game, result, whole)
    copyWorld(game, before, without)
    without[HEADER_COUNTS + type.index] = 0
    const other = predictionDryRun.run(without)
    const isPredicted = (owner: number) => owner === seat || (owner === 0 && game.predict !== 'own')
    const counts = (of: CompiledEntity, owner: number) => of !== type && isPredicted(owner)
    if (other !== undefined && firstDifference(game, counts, whole, other) === undefined) return false
    const shown = type.fields.filter(({ field }) => field.visibility === 'public').map(({ name }) => name)
    return predictionDryRun
      .trace()
      .some((read) => read.type === type && isPredicted(read.seat) && shown.includes(read.field ?? ''))
  }

  private stateOf({ seat, forRules }: Reader, n: number): number {
    return this.players[seat] === forRules ? (this.states[seat * this.tables.length + n] ?? UNTRIED) : UNTRIED
  }
}

/** As if the player also held all buttons and directions that it does not touch. */
function holdAll(client: Simulation): void {
  const { game, world, seat } = client
  const levels = Int32Array.from(game.levels, ({ field, index }) => {
    const value = world.ints[game.seatBase + (SEAT_LEVELS + index) * game.seatRows + seat] ?? 0
    return value === field.initial ? field.rawMax : value
  })
  client.setLevels(seat, levels, 0)
}

/** True if the entity exists, and belongs to no player. */
function isOfRoom({ index, plan }: InterestTable, ints: Int32Array): boolean {
  return ints[HEADER_COUNTS + index] === 1 && ints[plan.owners] === 0
}
