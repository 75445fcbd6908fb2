/** Replaces a game's effects for tools that play it, so that no random player or recording causes a real payout. */
import { NetError } from '@tickmesh/shared'

interface WithEffects {
  readonly effects?: object | undefined
  readonly answers?: object | undefined
}

const REFUSAL = 'This is a test run, which calls no effects.'

/**
 * Each effect succeeds at once. One that answers is refused instead: only the author knows what its result looks like,
 * but every handler gets the same kind of refusal.
 */
export function withStandInEffects<Rules extends WithEffects>(rules: Rules, onEffect?: (name: string) => void): Rules {
  const names = functionsIn(rules?.effects)
  if (names.length === 0) return rules
  const answering = answeringEffectsOf(rules)
  const standIn = (name: string) => (): void => {
    onEffect?.(name)
    if (answering.includes(name)) throw new NetError('REQUEST_REFUSED', REFUSAL)
  }
  const effects = { ...rules.effects, ...Object.fromEntries(names.map((name) => [name, standIn(name)])) }
  return Object.assign(Object.create(Object.getPrototypeOf(rules)), rules, { effects })
}

/** What a tool prints about the stand-ins. Undefined if these games have no effects. */
export function standInNotice(games: readonly { readonly rules: WithEffects }[]): string | undefined {
  const effects = [...new Set(games.flatMap(({ rules }) => functionsIn(rules.effects)))]
  const answers = [...new Set(games.flatMap(({ rules }) => answeringEffectsOf(rules)))]
  if (effects.length === 0) return undefined
  const refused = answers.length === 0 ? '' : ` These handlers in rules.answers get a refusal: ${answers.join(', ')}.`
  return `No effect is called. Stand-ins replace: ${effects.join(', ')}.${refused}`
}

/** The other handlers in `answers` are for deliveries. */
function answeringEffectsOf({ effects, answers }: WithEffects): string[] {
  return functionsIn(answers).filter((name) => functionsIn(effects).includes(name))
}

/** Other values stay, so that the server reports them. */
function functionsIn(table: object | undefined): string[] {
  return Object.getOwnPropertyNames(table ?? {}).filter(
    (name) => typeof Reflect.get(Object(table), name) === 'function',
  )
}
