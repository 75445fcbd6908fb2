/** `testSecret`: plays matches that differ only in a secret, and compares all that the server sends to some clients. */
import type { Rules } from '@tickmesh/server'
import type { Game, Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import { TestMatch, type TestMatchOptions } from '../test-match.ts'
import { describeLeak, describePackets, show } from './describe-leak.ts'
import { firstDifference, type LabOverrides, MatchTrace, type Period } from './match-trace.ts'
import { type Observer, type Observers, observersOf } from './observers.ts'

export interface SecretTestOptions<S extends Shape, Secret> extends Omit<TestMatchOptions<S>, 'database' | 'record'> {
  /** Two or more values of the secret, such as `['wolf', 'seer']`. Each gets a match of its own. */
  readonly secrets: readonly Secret[]
  /**
   * Plays one match with this secret, and returns the players or spectators who must not learn it: one, an array, or an
   * object that names them, such as `{ ann, bob }`.
   */
  readonly play: (match: TestMatch<S>, secret: Secret) => Promise<Observers>
}

interface Run {
  readonly secret: unknown
  readonly trace: MatchTrace
  readonly observers: readonly Observer[]
  /** When `play` returned. */
  readonly scriptMs: number
  /** Plays the match again. The clients note what they know during `period`. */
  replay(untilMs: number, period?: Period): Promise<Run>
}

/** A match runs this long after its script, so that the effects of the script's last line reach the clients. */
const TAIL_MS = 1_000
/** A client shows what a packet has told it within this time. */
const SHOWN_WITHIN_MS = 2_000
/** A running match advances its time within this many turns of the microtask queue. */
const TURNS_PER_STEP = 20

/**
 * Tests that some clients cannot learn a secret, even if they are modified. It plays a match for each value of the
 * secret, with the same seed, and one second longer than `play` does. It throws unless the server sends those clients
 * the same bytes at the same times. The error says who learned what, and when.
 *
 *     await testSecret(game, rules, {
 *       secrets: [3, 7],
 *       async play(match, card) {
 *         const [ann, bob] = [await match.join(), await match.join()]
 *         ann.send('pick', { card })
 *         return { bob }
 *       },
 *     })
 */
export async function testSecret<S extends Shape, const Secret>(
  game: Game<S>,
  rules: Rules<S>,
  options: SecretTestOptions<S, Secret>,
): Promise<void> {
  // Vitest checks no types, and an import that a file does not export is undefined there.
  if (!game || !rules) throw new TypeError(`testSecret got no ${game ? 'rules' : 'game'}. Check the import.`)
  checkOptions('testSecret', options)
  if (!Array.isArray(options?.secrets) || options.secrets.length < 2)
    throw new TypeError(
      "testSecret needs an array of two or more `secrets`, as in { secrets: ['wolf', 'seer'], play }.",
    )
  if (typeof options.play !== 'function')
    throw new TypeError('testSecret needs a function `play`, as in { secrets, async play(match, secret) { … } }.')
  if (Reflect.get(options, 'database') !== undefined)
    throw new TypeError('testSecret takes no `database`, as each match would change it. Set up characters in `play`.')
  await compareMatches(game, rules, options)
}

/** `testSecret`, on a server with options that authors do not have. */
export async function compareMatches<S extends Shape, Secret>(
  game: Game<S>,
  rules: Rules<S>,
  { secrets, play, ...options }: SecretTestOptions<S, Secret>,
  overrides: LabOverrides = {},
): Promise<void> {
  async function runWith(secret: Secret, untilMs = 0, period?: Period): Promise<Run> {
    const trace = new MatchTrace(overrides, period)
    const match = new TestMatch(game, rules, options, trace)
    const observers = observersOf(await play(match, secret), trace)
    const scriptMs = await timeAtRest(trace)
    const delayMs = Math.max(...observers.map(({ client }) => client.delayMs))
    await match.run(Math.max(0, untilMs - scriptMs) + TAIL_MS + delayMs)
    return { secret, trace, observers, scriptMs, replay: (...times) => runWith(secret, ...times) }
  }

  const played: Run[] = []
  for (const secret of secrets) played.push(await runWith(secret))
  // One match ends before the next begins, because an author's rules may read a variable that `play` sets.
  const endMs = Math.max(...played.map(({ scriptMs }) => scriptMs))
  let first: Run | undefined
  for (const short of played) {
    const run = short.scriptMs < endMs ? await short.replay(endMs) : short
    if (first === undefined) first = run
    else await compare(first, run, endMs)
  }
}

/** Returns the match's time, and throws if something still advances it. */
async function timeAtRest(trace: MatchTrace): Promise<number> {
  const { nowMs } = trace
  for (let turn = 0; turn < TURNS_PER_STEP; turn++) await undefined
  if (trace.nowMs === nowMs) return nowMs
  throw new Error(
    'the match still ran when `play` returned. Write `await` before each call that returns a promise, such as `match.run`, `request` or `leave`.',
  )
}

async function compare(one: Run, other: Run, endMs: number): Promise<void> {
  const secrets = `${show(one.secret)} and ${show(other.secret)}`
  const [ours, theirs] = [one, other].map(({ observers }) => observers.map(({ client }) => client.index).join())
  if (ours !== theirs)
    throw new Error(`\`play\` returned other clients for ${secrets}. Return those who must not tell the two apart.`)

  const [leak] = leaksBetween(one, other, endMs)
  if (leak !== undefined) {
    const { observer, difference } = leak
    const period = { fromMs: difference.atMs, toMs: difference.atMs + SHOWN_WITHIN_MS }
    const sideOf = async (run: Run) => {
      const { trace } = await repeat(run, endMs, period)
      return {
        secret: run.secret,
        scriptMs: run.scriptMs,
        samples: trace.clients[observer.client.index]?.samples ?? [],
      }
    }
    throw new Error(describeLeak(observer.name, difference, await sideOf(one), await sideOf(other)))
  }

  const partedMs = one.trace.firstDifferenceMs(other.trace)
  if (partedMs === undefined)
    throw new Error(
      `the secrets ${secrets} gave the same match, so nothing was tested: no entity, team, private state or message to any client differed. Check that \`play\` uses its second argument, and that the rules accept it. If the secret is elsewhere, as in a character, also send it to a player who may know it.`,
    )
  for (const { name, client } of one.observers)
    if (!client.listensAfter(partedMs))
      throw new Error(
        `${name} was not connected once the secrets ${secrets} made a difference, so nothing was tested. Let it stay, or reconnect it.`,
      )
}

/** The first difference of each observer that has one, the earliest first. */
function leaksBetween(one: Run, other: Run, endMs: number) {
  const leaks = one.observers.flatMap((observer) => {
    const { packets, index, delayMs } = observer.client
    const difference = firstDifference(packets, other.trace.clients[index]?.packets ?? [])
    // The match may have run longer, for a spectator with a delay.
    return difference !== undefined && difference.atMs <= endMs + TAIL_MS + delayMs ? [{ observer, difference }] : []
  })
  return leaks.sort((a, b) => a.difference.atMs - b.difference.atMs)
}

/** Plays a match again, and throws unless its observers get the same. Only then is a difference due to the secret. */
async function repeat(run: Run, endMs: number, period: Period): Promise<Run> {
  const again = await run.replay(endMs, period)
  const [change] = leaksBetween(run, again, endMs)
  if (change === undefined) return again
  const [first, second] = describePackets(change.difference)
  throw new Error(
    `the match is not repeatable, so testSecret cannot compare it. With the secret ${show(run.secret)}, ${change.observer.name} got ${first}, but the next time ${second}. Look for Math.random, Date.now, real I/O or a variable that outlives a match, in the rules and in \`play\`.`,
  )
}
