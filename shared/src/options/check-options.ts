/**
 * Warns of unknown names in what authors write. Only `serve` refuses them, in its options, games and rules. This is
 * the only file of the package that writes to the console: a function such as `int` has no log. Import it as
 * `#check-options`.
 */

import { UNKNOWN_OPTIONS } from './kept-unknown-options.ts'
import { adviceForKey } from './key-code-hints.ts'
import { type GameCode, lintHooks, timersInSteps } from './lint-hooks.ts'
import { HABITS, PAGE_HABITS, PLAYER_HABITS } from './other-framework-hints.ts'
import { type Call, unknownOptions } from './unknown-options.ts'
import type { Advice } from './usage-warning.ts'

export { adviceForKey, unknownOptions }

type Warn = (advice: Advice) => void

/** A game may load its own copy of Tickmesh, so `tickmesh check` puts its listeners where all copies find them. */
const LISTENERS = Symbol.for('tickmesh.adviceListeners')
const globals = globalThis as { [LISTENERS]?: Set<Warn>; console?: { warn(text: string): void } }
const MAX_WARNINGS = 100
const warned = new Set<string>()
/** A function may pass its options on to another function, which knows fewer of them. Only the first function checks. */
const checkedBy = new WeakMap<object, Call>()

/** Each public function with options calls this. `npm run names` reads their names from the types. */
export function checkOptions(call: Call, options: unknown, warn?: Warn): void {
  if (typeof options !== 'object' || options === null || (checkedBy.get(options) ?? call) !== call) return
  checkedBy.set(options, call)
  for (const advice of unknownOptions(call, options)) advise(advice, warn)
}

/** Stores the unknown names in the field, input or grid that `call` has made, so that `serve` can refuse its game. */
export function keepUnknownOptions(call: Call, options: object | undefined, made: object): void {
  const unknown = options && checkedBy.get(options) === call ? unknownOptions(call, options) : []
  if (unknown.length > 0) Object.assign(made, { [UNKNOWN_OPTIONS]: unknown })
}

/** For what a step calls. It does not remember `options`, which may be a new object in every tick. */
export function checkStepOptions(call: Call, options: unknown): void {
  for (const advice of unknownOptions(call, options)) advise(advice)
}

export function checkKeyCode(where: string, key: unknown): void {
  const advice = adviceForKey(where, key)
  if (advice !== undefined) advise(advice)
}

/** Call this when a server starts. It does not run the rules. */
export function checkNamesOf(
  { game, rules }: { readonly game: GameCode & { readonly advice?: readonly Advice[] }; readonly rules: object },
  development: boolean | undefined,
  warn: Warn,
): void {
  const ofGame = (game.advice ?? []).filter(({ code }) => code === 'UNKNOWN_OPTION')
  const habits = development ? [...lintHooks(rules), ...timersInSteps(game)] : []
  for (const advice of [...ofGame, ...unknownOptions('defineRules', rules), ...habits]) advise(advice, warn)
}

/** While there is a listener, it gets all advice, and there are no warnings. Returns a function that removes it. */
export function listenToAdvice(listener: Warn): () => void {
  globals[LISTENERS] ??= new Set()
  globals[LISTENERS].add(listener)
  return () => void globals[LISTENERS]?.delete(listener)
}

export function advise(advice: Advice, warn: Warn = warnOnce): void {
  const listeners = globals[LISTENERS]
  for (const listener of listeners?.size ? listeners : [warn]) listener(advice)
}

function warnOnce({ code, where, problem, remedy }: Advice): void {
  // Without the place, because the name may be passed on to further functions.
  const key = code === 'AMBIGUOUS_FILE' ? problem : where.slice(where.lastIndexOf('.') + 1)
  if (warned.has(key) || warned.size === MAX_WARNINGS) return
  warned.add(key)
  const print = () => globals.console?.warn(`[tickmesh] ${problem} ${remedy}`)
  // A console may read the clock, which throws until the step has ended.
  if ('isGuard' in globalThis.Date.now) void Promise.resolve().then(print)
  else print()
}

/** Makes the names of other frameworks warn on the objects of a class. They stay undefined, and can still be set. */
export function nameHabits(prototype: object, of: 'the rules' | 'a client', owner: 'room' | 'player'): void {
  const habits = owner === 'player' ? PLAYER_HABITS : { ...HABITS, ...(of === 'a client' && PAGE_HABITS) }
  for (const [name, remedy] of Object.entries(habits)) {
    if (name in prototype) continue
    const where = `${owner}.${name}`
    const warn = () => advise({ code: 'UNKNOWN_OPTION', where, problem: `${where} does not exist in ${of}.`, remedy })
    Object.defineProperty(prototype, name, {
      get: warn,
      set(value) {
        warn()
        Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true })
      },
    })
  }
}
