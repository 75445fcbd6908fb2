/**
 * In development, finds predicted steps that need what their client lacks. It computes a tick as the client would, once with
 * the whole world and once with the client's part. Only a difference in the player's own entities or cells counts, so a
 * loop in which distant entities have no effect is fine.
 *
 * Two differences are right, because a client must not know what is hidden: a hit on a hidden target, and what happens to
 * an entity far from the player, such as a bullet that leaves the view.
 */
import { COLUMN_ID, type CompiledEntity, type CompiledGame, copyWorld } from '@tickmesh/shared/internal'
import type { CompiledInterest } from '../compiled-interest.ts'
import { targetTypesOf } from '../culled-hit-targets.ts'
import { type Counts, firstDifference, rowsOf } from './diff-predicted-state.ts'
import type { PredictionDryRun } from './prediction-dry-run.ts'
import { PrivateStateReadDetector } from './private-state-read-detector.ts'
import { type HiddenRead, hiddenReadWarning } from './unreplicated-read-warning.ts'
import { type HiddenPart, hiddenPartsOf, hide, type Sight } from './unreplicated-state.ts'
import type { WorldReadTracker } from './world-read-tracker.ts'

type Warn = (event: 'hidden-read' | 'hidden-guess', message: string) => void

export class UnreplicatedReadDetector {
  readonly guesses: PrivateStateReadDetector
  /** The types whose hidden entities `ctx.seenBy` has on the server. */
  readonly targets: readonly CompiledEntity[]
  /** The parts that were not reported yet. Entities come before fields, because hiding entities moves rows. */
  private parts: readonly HiddenPart[]
  private readonly game: CompiledGame
  private readonly interest: CompiledInterest | undefined
  private readonly warn: Warn
  private worlds: { readonly whole: Int32Array; readonly page: Int32Array; readonly part: Int32Array } | undefined

  constructor(game: CompiledGame, interest: CompiledInterest | undefined, warn: Warn) {
    this.game = game
    this.interest = interest
    this.warn = warn
    this.targets = interest === undefined ? [] : targetTypesOf(interest)
    this.parts = hiddenPartsOf(game, interest)
    this.guesses = new PrivateStateReadDetector(game, this.parts, (message) => warn('hidden-guess', message))
  }

  get types(): readonly CompiledEntity[] {
    return this.parts.map(({ type }) => type)
  }

  /** Call this after the steps of a tick. `withBodies` also looks for hidden bodies that no step has read. */
  examine(sight: Sight, reads: WorldReadTracker, predictionDryRun: PredictionDryRun, withBodies: boolean): void {
    const { game } = this
    const { seat } = sight
    const { before } = predictionDryRun
    const suspects = this.parts.filter((part) => reads.has(seat, part.type.index) || (withBodies && this.isBody(part)))
    if (suspects.length === 0) return
    const { length } = before
    this.worlds ??= { whole: new Int32Array(length), page: new Int32Array(length), part: new Int32Array(length) }
    const { whole, page, part: partial } = this.worlds
    copyWorld(game, before, page)
    const lacking = suspects.filter((part) => hide(game, part, sight, page))
    if (lacking.length === 0) return
    predictionDryRun.playAs(seat)
    const result = predictionDryRun.run(before)
    if (result === undefined) return
    copyWorld(game, result, whole)
    const { commands } = predictionDryRun
    const isOwn: Counts = (_, owner) => owner === seat
    // Without hidden targets, `ctx.seenBy` is the same on both sides.
    const { hitsHidden = true } = this.interest?.rule ?? {}
    const effectOf = (from: Int32Array, isTarget = false): HiddenRead['effect'] | undefined => {
      const other = predictionDryRun.run(from, hitsHidden ? from : before)
      if (other === undefined) return 'throws'
      if (!isTarget) return firstDifference(game, isOwn, whole, other)
      const isHit =
        commands > predictionDryRun.commands ||
        this.survivors(isOwn, before, whole) < this.survivors(isOwn, before, other)
      return isHit ? undefined : firstDifference(game, this.nearOwn(sight, before), whole, other)
    }
    // Only global state is compared for unowned entities, because those at the edge of the view always lack neighbours.
    const globalEffectOf = (part: HiddenPart): HiddenRead['effect'] | undefined => {
      if (!this.isUndeclaredGlobal(part)) return undefined
      const isUnowned: Counts = (type, owner) => owner === 0 && type !== part.type
      copyWorld(game, before, partial)
      hide(game, part, sight, partial)
      const other = predictionDryRun.run(partial)
      const effect = other && firstDifference(game, isUnowned, whole, other)
      const again = effect && predictionDryRun.run(before)
      return again && firstDifference(game, isUnowned, whole, again) === undefined ? effect : undefined
    }
    const matters = effectOf(page) !== undefined
    // If the same world gives two results, the step is not deterministic, which the sync test reports.
    if ((!matters && !lacking.some(globalEffectOf)) || effectOf(before) !== undefined) return
    const traced = predictionDryRun.trace(hitsHidden ? this.targets : [])
    for (const part of lacking) {
      copyWorld(game, before, partial)
      hide(game, part, sight, partial)
      const isTarget = part.kind === 'entities' && this.targets.includes(part.type)
      const effect = (matters ? effectOf(partial, isTarget) : undefined) ?? globalEffectOf(part)
      const ofPart = traced.filter(
        ({ type, field }) => type === part.type && (part.kind === 'entities' || field === part.field.name),
      )
      if (effect === undefined || (ofPart.length === 0 && !this.isBody(part))) continue
      this.parts = this.parts.filter((other) => other !== part)
      this.guesses.forget(part)
      this.warn('hidden-read', hiddenReadWarning({ part, reads: ofPart, effect }, this.interest))
    }
  }

  /** Counts the entities of the world `before` that the tick has not despawned. */
  private survivors(counts: Counts, before: Int32Array, after: Int32Array): number {
    const idsIn = (ints: Int32Array) =>
      this.game.entities.flatMap((type) =>
        rowsOf(type, counts, ints).map((row) => ints[type.base + COLUMN_ID * type.rows + row]),
      )
    const old = new Set(idsIn(before))
    return idsIn(after).filter((id) => old.has(id)).length
  }

  /** Chooses the player's near entities. If none is near, `center` looks at the wrong place, and all count. */
  private nearOwn({ seat, isFar }: Sight, before: Int32Array): Counts {
    const isNear: Counts = (type, owner, ints, row) => owner === seat && isFar?.(type, ints, row) !== true
    const hasNear = this.game.entities.some((type) => rowsOf(type, isNear, before).length > 0)
    return hasNear ? isNear : (_, owner) => owner === seat
  }

  /** True if the part holds the state of the room, and clients may step unowned entities that read it. */
  private isUndeclaredGlobal(part: HiddenPart): boolean {
    return this.game.predict !== 'own' && part.kind === 'entities' && part.table.isRoomState
  }

  private isBody({ kind, type }: HiddenPart): boolean {
    return kind === 'entities' && this.game.physics?.bodies[type.index] !== undefined
  }
}
