/** A game definition without the types that depend on the game, as the code that checks and compiles it sees it. */

import type { Hitbox } from '../collision/hitbox.ts'
import type { HitboxParts } from '../collision/hitbox-parts.ts'
import type { AnyField } from '../fields/field.ts'
import type { Up } from '../fields/up-axis.ts'
import type { LevelDeclaration } from '../level/level.ts'
import type { CompiledEntity, CompiledGame, CompiledGrid, PlaceIndex, PredictRule } from './compiled-game.ts'
import type { InputDefinition } from './input.ts'
import type { WatchDeclaration } from './kill-cam-declaration.ts'
import type { MessageField } from './message-field.ts'
import type { LinearMotion } from './motion.ts'
import type { Body, CompiledPhysics, Contact } from './physics.ts'

type AnyFunction = (...args: never[]) => unknown

export interface UntypedEntity {
  readonly fields: Readonly<Record<string, AnyField>>
  readonly max?: number
  readonly position?: false | Readonly<Partial<Record<'x' | 'y' | 'z', string>>>
  readonly hitbox?: Hitbox | HitboxParts
  readonly platformRadius?: number | string
  readonly index?: PlaceIndex
  readonly motion?: LinearMotion | AnyFunction
  readonly step?: (entity: object, input: object, ctx: object) => void
  readonly body?: Body
  /** Set for the hidden type whose entities are the chunks of a grid. */
  readonly grid?: CompiledGrid
  readonly onContact?: (entity: object, contact: Contact, ctx: object) => void
}

export interface UntypedGrid extends CompiledGrid {
  readonly kind: 'grid'
  /** The hidden entity type. */
  entity(): UntypedEntity
}

export interface UntypedDefinition {
  readonly id: string
  readonly build?: string | undefined
  readonly tickRate?: number
  readonly snapshotRate?: number
  readonly maxPlayers?: number
  readonly up?: Up
  readonly input: Readonly<Record<string, InputDefinition>>
  readonly entities: Readonly<Record<string, UntypedEntity>>
  readonly grids?: Readonly<Record<string, UntypedGrid>>
  readonly events?: UntypedRecords<AnyField>
  readonly commands?: UntypedRecords<AnyField>
  readonly messages?: {
    readonly toServer?: UntypedRecords<MessageField>
    readonly toClient?: UntypedRecords<MessageField>
  }
  readonly attributes?: {
    readonly room?: Readonly<Record<string, unknown>>
    readonly player?: Readonly<Record<string, unknown>>
  }
  readonly predict?: PredictRule
  readonly inputDelayTicks?: number
  readonly step?: (world: object, ctx: object) => void
  readonly prior?: string
  readonly level?: LevelDeclaration
  readonly state?: CompiledGame['state']
  readonly watch?: WatchDeclaration
  readonly opaque?: CompiledGame['opaque']
  /** Added by `Body.prepare`. */
  readonly compilePhysics?: (entities: readonly CompiledEntity[]) => CompiledPhysics
}
export type UntypedRecords<F> = Readonly<Record<string, Readonly<Record<string, F>>>>
