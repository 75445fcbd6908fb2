/** What `checkGame` says about a game. */
import type { NetErrorCode } from '@tickmesh/shared'
import type { FindingCode } from './finding-codes.ts'

export interface Problem {
  /**
   * `error`: players would notice it, or the game does not run. `warning`: probably a mistake. `note`: no mistake, but
   * good to know.
   */
  readonly level: 'error' | 'warning' | 'note'
  /** A short, stable name, such as `OUT_OF_RANGE` or `UNUSED_INPUT`. */
  readonly code: string
  /** The part of the game that it is about, such as `entities.dot.step` or `rules.onTick`. */
  readonly where: string
  readonly message: string
  readonly remedy: string
  /** The stack of the error that the game's code threw, if it threw one. */
  readonly stack?: string
}

export interface PlacedProblem extends Problem {
  /** The author's file, line and column. */
  readonly place?: string
}

export type Verdict = Pick<Problem, 'level' | 'remedy'>

const MAX = 100
/** How many error texts to remember. The stack of a remembered error is not read again, because that is slow. */
const MAX_KNOWN = 10_000
const LEVELS = ['error', 'warning', 'note']

export function errorsFirst(a: Pick<Problem, 'level'>, b: Pick<Problem, 'level'>): number {
  return LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level)
}

/** Collects problems, each kind of them once for each place in the game. */
export class ProblemCollector {
  /** The errors that were noted where the game threw them. The server logs them, too. */
  readonly thrown = new WeakSet<object>()
  readonly #found = new Map<string, Problem>()
  /** Errors that were thrown before, by their texts. */
  readonly #known = new Set<string>()
  /** The lines of the game whose own errors are in the list. */
  readonly #places = new Set<string>()

  get list(): readonly Problem[] {
    const all = [...this.#found.values()]
    // A motion that throws also disagrees between server and clients.
    const follows = ({ level, code, where, stack }: Problem) =>
      level === 'error' &&
      code === 'NON_DETERMINISTIC' &&
      stack === undefined &&
      all.some((cause) => cause.where === where && cause.stack !== undefined)
    return all.filter((problem) => !follows(problem)).sort(errorsFirst)
  }

  get hasErrors(): boolean {
    return [...this.#found.values()].some(({ level }) => level === 'error')
  }

  add(problem: Problem): void {
    const key = keyOf(problem)
    if (this.#found.size < MAX && !this.#found.has(key)) this.#found.set(key, problem)
  }

  /** Adds what a player's client has found. Each client finds the same, with other values. */
  readonly report = (finding: Omit<Problem, 'level'>): void => {
    // The command compares the screens itself, and `checkGame` leaves that out.
    if (finding.code === 'DRAWN_APART') return
    const isKnown = this.list.some(({ code, where }) => code === finding.code && where === finding.where)
    if (!isKnown) this.add({ level: 'warning', ...finding })
  }

  has(code: string): boolean {
    return this.list.some((problem) => problem.code === code)
  }

  warn(code: FindingCode | NetErrorCode, where: string, message: string, remedy: string): void {
    this.add({ level: 'warning', code, where, message, remedy })
  }

  /** Adds what the game's code threw. The verdict's remedy is used if the error has none. */
  threw(where: string, error: unknown, { level, remedy }: Verdict): void {
    const { code, text, remedy: known } = thrown(error)
    const message = text.endsWith(known) ? text.slice(0, text.length - known.length).trimEnd() : text
    const problem = { level, code, where, message, remedy: known === '' ? remedy : known }
    // The same line may fail in each tick, and reading a stack is slow.
    const key = keyOf(problem)
    if (this.#known.has(key)) return
    if (this.#known.size < MAX_KNOWN) this.#known.add(key)
    const stack = error instanceof Error ? error.stack : undefined
    if (stack === undefined) return this.add(problem)
    // JavaScript's own errors quote the values, so one mistake has many texts. The errors of Tickmesh name what is wrong.
    const place = code === 'ERROR' ? placeIn(stack) : undefined
    if (place !== undefined && this.#places.has(place)) return
    if (place !== undefined) this.#places.add(place)
    this.add({ ...problem, stack })
  }
}

/** Numbers are left out, because they differ each time the same line fails. */
function keyOf({ code, where, message }: Problem): string {
  return `${code} ${where} ${message.replace(/-?\d[\d.e-]*/g, '0')}`
}

/** The innermost line of the stack that is in a file of the game; undefined if there is none. */
function placeIn(stack: string): string | undefined {
  return stack.split('\n').find((line) => /^\s+at .*:\d+:\d+\)?$/.test(line) && !/node_modules|node:/.test(line))
}

interface Thrown {
  readonly code: string
  readonly text: string
  readonly remedy: string
}

/** The game may have loaded its own copy of Tickmesh, so its errors are recognised by their properties. */
function thrown(error: unknown): Thrown {
  if (!(error instanceof Error)) return { code: 'ERROR', text: `threw ${String(error)}`, remedy: '' }
  const { code, text, remedy } = error as Partial<Thrown>
  if (code !== undefined && text !== undefined && remedy !== undefined) return { code, text, remedy }
  return { code: 'ERROR', text: `${error.name}: ${error.message}`, remedy: '' }
}
