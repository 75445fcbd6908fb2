/** A scenario is a room's setting, and the calls of the game's code that happen in it. */
import * as fc from 'fast-check'
import type { StepPlace } from './game.ts'
import { IN_RULES, IN_STEPS, IN_WORLD } from './operations.ts'

interface KindOfCall {
  /** The member of `Rules` that runs. Undefined for a step. */
  readonly rule?: string
  /** The step that runs, or that sends the command. */
  readonly place?: StepPlace
  /** True if the manual gives a throw a consequence, such as a refusal or a retry. The twin then throws at once. */
  readonly isNoticed?: true
  readonly isNeverAsync?: true
}

const KINDS = {
  message: { rule: 'messages' },
  request: { rule: 'messages', isNoticed: true },
  timer: { rule: 'timers', isNoticed: true },
  'repeating timer': { rule: 'timers', isNoticed: true },
  answer: { rule: 'answers', isNoticed: true, isNeverAsync: true },
  "character's answer": { rule: 'answers', isNoticed: true, isNeverAsync: true },
  command: { rule: 'commands', place: 'step', isNoticed: true },
  "press's command": { rule: 'commands', place: 'press', isNoticed: true },
  "contact's command": { rule: 'commands', place: 'contact', isNoticed: true },
  step: { place: 'step', isNoticed: true, isNeverAsync: true },
  press: { place: 'press', isNoticed: true, isNeverAsync: true },
  'game step': { place: 'game step', isNoticed: true, isNeverAsync: true },
  contact: { place: 'contact', isNoticed: true, isNeverAsync: true },
  onTick: { rule: 'onTick', isNoticed: true },
  onJoin: { rule: 'onJoin', isNoticed: true },
  onLeave: { rule: 'onLeave' },
  onDisconnect: { rule: 'onDisconnect' },
  onReconnect: { rule: 'onReconnect' },
  onSuspicion: { rule: 'onSuspicion' },
  onCharacterEdit: { rule: 'onCharacterEdit', isNoticed: true, isNeverAsync: true },
  onDrain: { rule: 'onDrain' },
  onRankedStart: { rule: 'onRankedStart' },
  onForfeit: { rule: 'onForfeit' },
  onCreate: { rule: 'onCreate', isNoticed: true },
  onRestore: { rule: 'onRestore', isNoticed: true },
  onDispose: { rule: 'onDispose' },
  onUnload: { rule: 'onUnload' },
} as const satisfies Record<string, KindOfCall>

export type Kind = keyof typeof KINDS
export const ALL_KINDS = Object.keys(KINDS) as Kind[]
export const kindOf = (kind: Kind): KindOfCall => KINDS[kind]

/** The members of `Rules` that get no room to change. */
export const OTHER_RULES =
  'character effects groupsTicks homeRegion interest keepEntities lasting rests savedFields state upgrade'

export type Operation = readonly [name: string, n: number]

/**
 * How a rule gets to its operations. Only the first three are allowed, and the others must change nothing.
 * - `async`: it waits, and returns the function that has them. `async twice`: that function does the same.
 * - `wrapped`: an `async` function calls it. `helper`: a plain function returns the promise of an `async` helper.
 * - `late`: it runs them after an `await`.
 */
export const FORMS = ['synchronous', 'async', 'async twice', 'wrapped', 'helper', 'late'] as const
export type Form = (typeof FORMS)[number]

/** An answer may not wait at all, and a step cannot. */
export function formsOf(kind: Kind): readonly Form[] {
  const { rule, isNeverAsync } = kindOf(kind)
  if (rule === undefined) return ['synchronous']
  return isNeverAsync ? ['synchronous', 'helper'] : FORMS
}

export interface Call {
  readonly kind: Kind
  /** What the step does that sends a command. */
  readonly before?: readonly Operation[]
  readonly operations: readonly Operation[]
  /** `synchronous` by default. */
  readonly form?: Form
  /** What follows the last operation. */
  readonly ending: 'returns' | 'throws'
  /** If true, the call goes on after an operation has thrown. */
  readonly catches?: boolean
  /** Picks the client that causes the call. */
  readonly by?: number
  /** How many ticks pass before the next call is caused. */
  readonly pauseTicks?: number
}

export interface Scenario {
  readonly room: 'ordinary' | 'persistent' | 'ranked'
  readonly hasInterest: boolean
  readonly development: boolean
  readonly calls: readonly Call[]
}

export const STEP_OPERATIONS = Object.keys({ ...IN_WORLD, ...IN_STEPS })
export const RULES_OPERATIONS = Object.keys({ ...IN_WORLD, ...IN_RULES })

/** The room in which a call of this kind can happen. */
function roomFor(kind: Kind): Scenario['room'] | undefined {
  if (kind === 'onRestore') return 'persistent'
  return kind === 'onRankedStart' || kind === 'onForfeit' ? 'ranked' : undefined
}

function operations(names: readonly string[]): fc.Arbitrary<Operation[]> {
  return fc.array(fc.tuple(fc.constantFrom(...names), fc.nat(99)), { maxLength: 8, size: 'max' })
}

function callOf(kind: Kind): fc.Arbitrary<Call> {
  const { rule, place } = kindOf(kind)
  return fc.record({
    kind: fc.constant(kind),
    before: rule !== undefined && place !== undefined ? operations(STEP_OPERATIONS) : fc.constant([]),
    operations: operations(rule === undefined ? STEP_OPERATIONS : RULES_OPERATIONS),
    form: fc.constantFrom<Form>('synchronous', ...formsOf(kind)),
    ending: fc.constantFrom<Call['ending']>('returns', 'throws'),
    catches: fc.boolean(),
    by: fc.nat(3),
    pauseTicks: fc.constantFrom(0, 0, 1, 2, 5),
  })
}

export const scenarios: fc.Arbitrary<Scenario> = fc.record({
  room: fc.constantFrom('ordinary', 'persistent', 'ranked'),
  hasInterest: fc.boolean(),
  development: fc.boolean(),
  calls: fc.array(fc.oneof(...ALL_KINDS.map(callOf)), { minLength: 1, maxLength: 10, size: 'max' }),
})

/** One call that runs every operation, and throws. Another call follows, and commits. */
export function everything(kind: Kind): Scenario {
  const { rule, place } = kindOf(kind)
  const all = (names: readonly string[]) => names.map((name, at): Operation => [name, at % 100])
  const before = rule !== undefined && place !== undefined ? all(STEP_OPERATIONS) : []
  const operations = all(rule === undefined ? STEP_OPERATIONS : RULES_OPERATIONS)
  const next = all(['Room.spawn', 'Room.schedule', 'Room.effect', 'Character.change', 'List.push', 'Room.attributes'])
  const calls: Call[] = [
    { kind, before, operations, ending: 'throws', catches: true, pauseTicks: 4 },
    { kind: 'message', operations: next, ending: 'returns', by: 1 },
  ]
  return { room: roomFor(kind) ?? 'ordinary', hasInterest: false, development: false, calls }
}
