/** A generated game is a hero with some traits. Each trait adds inputs, fields, entities and rules. */
import type {
  EntityDefinition,
  EntityId,
  Field,
  LevelMesh,
  List,
  Rules,
  SeededRandom,
  Shape,
  TimerSeconds,
} from 'tickmesh'
import type { HeldInput, Press, PressWithValues } from '../../../shared/src/game/input.ts'

type Of<Value, Name extends string> = Record<Name, Field<Value, 'public'>>
type Placed = Of<number, 'x' | 'y' | 'z' | 'vx' | 'vy' | 'vz'>
type Body = Placed & Of<number, 'angle' | 'spin' | 'calm' | 'qx' | 'qy' | 'qz' | 'qw' | 'spinX' | 'spinY' | 'spinZ'>

/** All that any trait declares. A trait uses only its own part of it, and the hero's position. */
export interface Generated extends Shape {
  readonly inputs: Record<'jump' | 'throw' | 'grab' | 'roll' | 'wave' | 'offer', Press> & {
    move: HeldInput<{ x: number; y: number }, false>
    fire: PressWithValues<Of<number, 'aim'>>
  }
  readonly entities: {
    hero: Body &
      Of<number, 'tick' | 'bumps' | 'chestX' | 'chestY' | 'range' | 'viewTick' | 'near' | 'gold' | 'gems' | 'bangs'> &
      Of<number, 'tickRoll' | 'earlyRoll' | 'pressRoll' | 'secretRoll' | 'whole' | 'coarse' | 'turn' | 'real'> &
      Of<TimerSeconds, 'fuse'> &
      Of<boolean, 'grounded' | 'isOn'> &
      Of<string, 'mood' | 'label'> &
      Of<Record<'wet' | 'warm', boolean>, 'state'> &
      Of<List<number>, 'trail'>
    crate: Body
    link: Body & Of<EntityId, 'previous'>
    drone: Placed
    dart: Placed & Of<number, 'age'>
    pot: Placed & Of<EntityId, 'carrier'>
    midge: Placed
  }
  readonly events: { shot: Of<number, 'x' | 'y' | 'distance'> & Of<string, 'part'>; waved: Of<number, 'whole'> }
  readonly commands: Record<'hit' | 'fell' | 'offered', Of<EntityId, 'id'>>
  readonly toServer: { choose: Of<boolean, 'yes'> }
  readonly toClient: { told: Of<number, 'gold'> }
  readonly level: LevelMesh
  readonly state: { hands: Record<number, number[]> }
  readonly view: { hand: number[] }
}

type Entity<Name extends keyof Generated['entities']> = EntityDefinition<Name, Generated['entities'][Name], Generated>
type WithAnyFields<Definition> = Omit<Definition, 'fields' | 'body'> & { fields: object; body?: object }

export interface Trait {
  readonly game?: { readonly up?: 'y' } & Partial<
    Record<'level' | 'input' | 'events' | 'commands' | 'messages' | 'watch' | 'state', object>
  >
  /** Its `step` runs after the steps of earlier traits. */
  readonly hero?: Partial<WithAnyFields<Entity<'hero'>>>
  readonly entities?: { readonly [Name in keyof Generated['entities']]?: WithAnyFields<Entity<Name>> }
  /** Its hooks run after those of earlier traits. */
  readonly rules?: Partial<Omit<Rules<Generated>, 'commands'>> & { commands?: Partial<Rules<Generated>['commands']> }
}

/** What a trait is made from. */
export interface Setting {
  /** Draws the trait's numbers. */
  readonly random: SeededRandom
  readonly has: (trait: string) => boolean
  readonly is3d: boolean
  /** The position fields of anything but a body. */
  readonly position: object
  /** A position on the ground, or in 3D at a height above it. */
  readonly at: (x: number, across: number, height?: number) => { x: number; y: number; z?: number }
}

export function oneOf<Choice>(random: SeededRandom, choices: readonly Choice[]): Choice {
  return choices[random.int(0, choices.length - 1)] as Choice
}

/** Two functions run one after the other, and two objects are merged. */
export function merge<Part>(first: Part, second: Part): Part {
  if (typeof first === 'function' && typeof second === 'function')
    return ((...given: unknown[]) => void [first(...given), second(...given)]) as Part
  if (typeof first !== 'object' || first === null) return second
  const merged: Record<string, unknown> = { ...(first as object) }
  for (const [name, part] of Object.entries(second as object)) merged[name] = merge(merged[name], part)
  return merged as Part
}
