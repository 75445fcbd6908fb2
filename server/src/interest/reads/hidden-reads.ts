/**
 * In development, finds predicted steps that need what their page lacks. It computes a tick as the page would, once with
 * the whole world and once with the page's part. Only a difference in the player's own entities or cells counts, so a
 * loop in which distant entities have no effect is fine.
 */
import { type CompiledEntity, type CompiledGame, copyWorld } from '@tickmesh/shared/internal'
import type { InterestGame } from '../interest-game.ts'
import { firstDifference } from './first-difference.ts'
import { type HiddenPart, hiddenPartsOf, hide, type Sight } from './hidden-parts.ts'
import { type HiddenRead, hiddenReadText } from './hidden-read-text.ts'
import type { Rehearsal } from './rehearsal.ts'
import type { WorldReads } from './world-reads.ts'

export class HiddenReads {
  /** The parts that were not reported yet. Entities come before fields, because hiding entities moves rows. */
  private parts: readonly HiddenPart[]
  private readonly game: CompiledGame
  private readonly interest: InterestGame | undefined
  private readonly warn: (message: string) => void
  private worlds: { readonly whole: Int32Array; readonly page: Int32Array; readonly part: Int32Array } | undefined

  constructor(game: CompiledGame, interest: InterestGame | undefined, warn: (message: string) => void) {
    this.game = game
    this.interest = interest
    this.warn = warn
    this.parts = hiddenPartsOf(game, interest)
  }

  get types(): readonly CompiledEntity[] {
    return this.parts.map(({ type }) => type)
  }

  /** Call this after the steps of a tick. `withBodies` also looks for hidden bodies that no step has read. */
  examine(sight: Sight, reads: WorldReads, rehearsal: Rehearsal, withBodies: boolean): void {
    const { game } = this
    const { seat } = sight
    const { before } = rehearsal
    const suspects = this.parts.filter((part) => reads.has(seat, part.type.index) || (withBodies && this.isBody(part)))
    if (suspects.length === 0) return
    const { length } = before
    this.worlds ??= { whole: new Int32Array(length), page: new Int32Array(length), part: new Int32Array(length) }
    const { whole, page, part: partial } = this.worlds
    copyWorld(game, before, page)
    const lacking = suspects.filter((part) => hide(game, part, sight, page))
    if (lacking.length === 0) return
    rehearsal.playAs(seat, page, 'real')
    const result = rehearsal.run(before)
    if (result === undefined) return
    copyWorld(game, result, whole)
    const effectOf = (from: Int32Array): HiddenRead['effect'] | undefined => {
      const other = rehearsal.run(from)
      return other === undefined ? 'throws' : firstDifference(game, (_, owner) => owner === seat, whole, other)
    }
    // If the same world gives two results, the step is not deterministic, which the sync test reports.
    if (effectOf(page) === undefined || effectOf(before) !== undefined) return
    const traced = rehearsal.trace(before)
    for (const part of lacking) {
      copyWorld(game, before, partial)
      hide(game, part, sight, partial)
      const effect = effectOf(partial)
      const ofPart = traced.filter(
        ({ type, field }) => type === part.type && (part.kind === 'entities' || field === part.field.name),
      )
      if (effect === undefined || (ofPart.length === 0 && !this.isBody(part))) continue
      this.parts = this.parts.filter((other) => other !== part)
      this.warn(hiddenReadText({ part, reads: ofPart, effect }, this.interest))
    }
  }

  private isBody({ kind, type }: HiddenPart): boolean {
    return kind === 'entities' && this.game.physics?.bodies[type.index] !== undefined
  }
}
