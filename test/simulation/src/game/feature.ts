/** What a feature adds to the simulated game, and how the additions of all features become one game. */
import type { LogLine, Player, Room, Rules } from '@tickmesh/server'
import type { StepContext, ViewOf } from '@tickmesh/shared'
import type { InputView } from '../../../../shared/src/game/inferred-types.ts'
import type { TrialServers } from '../bank-trials.ts'
import type { ClientSession, Visitor } from '../play/client-session.ts'
import type { HostGround, KeptRoom } from '../play/gameplay-api.ts'
import type { FeatureContext } from './feature-context.ts'
import type { Sim, SimWorld } from './schema.ts'
import type { Row } from './world-rows.ts'

/** The simulation has one for each run. Its rules keep no state of the match in variables: they may only observe. */
export interface Feature {
  readonly steps?: Steps
  rules?(
    shard: HostGround,
  ): Partial<Omit<Rules<Sim>, 'commands'>> & { readonly commands?: Partial<Rules<Sim>['commands']> }
  /** Makes a call of these hooks `async`, by returning a promise. The hooks of all features then run after it. */
  waits?(shard: HostGround): Waits
  /** Further options of a shard's host. */
  host?(shard: HostGround): Partial<HostGround['options']>
  /** Events that the feature causes on purpose. Any other error in a shard's log is a violation. */
  readonly expectedErrors?: readonly string[]
  /** Whether the feature has caused this error on purpose. */
  expects?(line: LogLine): boolean
  /** Called when a player or spectator has got into a room. */
  play?(page: ClientSession): void
  /** Called when a join has failed. */
  refused?(player: Visitor, code: string): void
  /** Called for each new room object: when a match opens, resumes, or goes back to its last good tick. */
  began?(room: KeptRoom): void
  /** Called after each tick of a room. */
  ticked?(room: KeptRoom): void
  /** Lists what is wrong with a world. It is asked a few times a second in pages, and at the end in rooms. */
  checkWorld?(world: SimWorld, page: ClientSession | undefined): string[]
  /** Changes a row of the server's world into what the page must have of it. */
  project?(row: Row, page: ClientSession, world: SimWorld): void
  /** Lists what is not well yet. It is asked after the faults, until the list stays empty. */
  whatIsWrong?(): string[]
  /** A fixed scenario after all others, if no invariant is violated yet. It need not leave the players in their rooms. */
  tryLast?(servers: TrialServers): Promise<void>
  /** Called once, at the end of the run. */
  finish?(): void
  /** A scenario that destroys what `finish` checks. */
  tryAfterChecks?(): Promise<void>
  /** Figures for the JSON, under the name of the feature. */
  counts?(): Record<string, number>
}

export type MakeFeature = (stage: FeatureContext) => Feature

interface Waits {
  onCreate(room: Room<Sim>): Promise<void> | undefined
  onJoin(room: Room<Sim>, player: Player<Sim>): Promise<void> | undefined
}

type Steps = {
  readonly [Name in keyof Sim['entities'] & string]?: {
    step(entity: ViewOf<Sim, Name>, input: InputView<Sim['inputs']>, ctx: StepContext<Sim>): void
  }
}

/** Merges objects at all depths. Functions with the same name are called one after the other, and the last result counts. */
export function merge(parts: readonly unknown[]): unknown {
  return parts.reduce((first, next) => {
    if (first === undefined || next === undefined) return first ?? next
    if (typeof first === 'function' && typeof next === 'function')
      return (...given: unknown[]) => {
        const result: unknown = first(...given)
        return next(...given) ?? result
      }
    if (Array.isArray(first) && Array.isArray(next)) return first.concat(next)
    if (typeof first !== 'object' || typeof next !== 'object') return next
    const [a, b] = [first, next] as Record<string, unknown>[]
    return Object.fromEntries(Object.keys({ ...a, ...b }).map((name) => [name, merge([a?.[name], b?.[name]])]))
  }, undefined)
}

/** Merges the rules of all features. */
export function rulesOf(features: readonly Feature[], shard: HostGround): Rules<Sim> {
  const rules = merge(features.map((feature) => feature.rules?.(shard))) as Rules<Sim>
  const waits = merge(features.map((feature) => feature.waits?.(shard))) as Waits | undefined
  if (waits === undefined) return rules
  return {
    ...rules,
    onCreate: (room) => after(waits.onCreate(room), () => void rules.onCreate?.(room)),
    onJoin: (room, player) => after(waits.onJoin(room, player), () => void rules.onJoin?.(room, player)),
  }
}

function after(wait: Promise<void> | undefined, write: () => undefined) {
  return wait === undefined ? write() : wait.then(() => write)
}

/** Describes a difference, or returns nothing. */
export function differs(what: string, found: unknown, expected: unknown): string[] {
  const [a, b] = [JSON.stringify(found), JSON.stringify(expected)]
  return a === b ? [] : [`${what} is ${a}, but must be ${b}`]
}
