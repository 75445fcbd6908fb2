/**
 * Wraps a game's functions, to see what they do in a match. An error is noted, and the server undoes its call as in
 * production. No error ends the match or keeps its players out, so that one match finds many mistakes.
 */
import type { Room, Rules } from '@tickmesh/server/host'
import type { Game, NetErrorCode, Shape } from '@tickmesh/shared'
import { RowView, requestOf } from '@tickmesh/shared/internal'
import { wrapRuleTables } from '../wrap-rule-tables.ts'
import type { ProblemCollector, Verdict } from './problem.ts'

type AnyFunction = (...args: never[]) => unknown
type Motion = (entity: object, held: object, dt: number, level?: unknown) => void
type Step = (entity: object, input: object, ctx: object) => void

const HOOKS = [
  ...['onCreate', 'onRestore', 'onTick', 'onDrain', 'onDispose', 'onUnload', 'onRankedStart', 'onForfeit'],
  ...['onJoin', 'onLeave', 'onDisconnect', 'onReconnect', 'onSuspicion', 'onCharacterEdit'],
]
const NEEDED_TO_PLAY = new Set(['rules.onCreate', 'rules.onRestore', 'rules.onJoin'])
const MEND: Verdict = { level: 'error', remedy: 'Fix the code that threw this error.' }

export class InstrumentedGame {
  readonly game: Game
  readonly rules: Rules
  /** For each input that was read, the types whose step or motion read it. '' stands for `ctx.inputOf`, which needs no owner. */
  readonly readers = new Map<string, Set<string>>()
  /** The types that `ctx.move` has moved. */
  readonly moved = new Set<string>()
  afterOnTick: ((room: Room<Shape>) => void) | undefined
  /** How long the steps and rules have taken on the server, in ms. */
  serverMs = 0
  /** How to report errors that do not say themselves what to do. */
  verdict: Verdict = MEND
  readonly #problemCollector: ProblemCollector
  readonly #requests: ReadonlySet<string>
  // In a step, `performance.now` throws.
  readonly #now = performance.now.bind(performance)

  constructor(game: Game, rules: Rules, problemCollector: ProblemCollector) {
    this.#problemCollector = problemCollector
    this.#requests = new Set(game.toServer.filter(requestOf).map(({ name }) => name))
    const entities = game.entities.map((entity) => ({
      ...entity,
      step: entity.step && this.#step(entity.name, entity.step),
      motion: entity.motion && entity.linear.length === 0 ? this.#motion(entity.name, entity.motion) : entity.motion,
    }))
    const { step } = game
    this.game = {
      ...game,
      entities,
      step:
        step &&
        ((world, ctx) =>
          this.#timedStep(ctx as Context, () =>
            this.#note('step', isOnServer(ctx as Context), () => step(world, this.#instrumentContext(ctx as Context))),
          )),
    }
    this.rules = this.#instrumentRules(rules)
  }

  #step(type: string, step: Step): Step {
    const where = `entities.${type}.step`
    return (entity, input, ctx) =>
      this.#timedStep(ctx as Context, () =>
        this.#note(where, isOnServer(ctx as Context), () =>
          step(entity, this.#instrumentInput(input, type), this.#instrumentContext(ctx as Context)),
        ),
      )
  }

  #instrumentRules(rules: Rules): Rules {
    // The hooks may be methods of a class.
    const watched: Record<string, unknown> = Object.assign(Object.create(Object.getPrototypeOf(rules)), rules)
    for (const name of HOOKS) {
      const hook = watched[name]
      if (typeof hook === 'function')
        watched[name] = this.#instrumentedRule(
          `rules.${name}`,
          hook.bind(rules),
          name === 'onJoin' ? 'JOIN_REFUSED' : undefined,
        )
    }
    const { onTick } = watched as Rules
    if (typeof onTick === 'function')
      watched.onTick = (room: Room<Shape>) => {
        const result = onTick(room)
        this.afterOnTick?.(room)
        return result
      }
    const tables = wrapRuleTables(rules, (table, name, run) => {
      const refusal = table === 'messages' && this.#requests.has(name) ? 'REQUEST_REFUSED' : undefined
      return table === 'effects' ? run : this.#instrumentedRule(`rules.${table}.${name}`, run, refusal)
    })
    Object.assign(watched, tables)
    return watched as Rules
  }

  #motion(type: string, motion: Motion): Motion {
    const where = `entities.${type}.motion`
    return (entity, held, dt, level) => {
      // The server also tries motions with sample values, and expects an error from one that reads the level.
      if (!(entity instanceof RowView)) return motion(entity, held, dt, level)
      this.#note(where, false, () => motion(entity, this.#instrumentInput(held, type), dt, level))
    }
  }

  /** The function may throw an error with the code `refusal`, which is no mistake. */
  #instrumentedRule(where: string, run: AnyFunction, refusal?: NetErrorCode): AnyFunction {
    const isRefusal = (error: unknown) => refusal !== undefined && Reflect.get(Object(error), 'code') === refusal
    const fail = (error: unknown): undefined => {
      if (!isRefusal(error)) this.#threw(where, error, outcomeOf(where, refusal))
      if (isRefusal(error) || !NEEDED_TO_PLAY.has(where)) throw error
    }
    const instrumentWriter = (value: unknown) =>
      typeof value === 'function' ? this.#instrumentedRule(where, () => value(), refusal) : value
    return (...args) => {
      const startMs = this.#now()
      try {
        const result = run(...args)
        return result instanceof Promise ? result.then(instrumentWriter, fail) : result
      } catch (error) {
        return fail(error)
      } finally {
        this.serverMs += this.#now() - startMs
      }
    }
  }

  /** Calls a step or motion. Only the server can undo it. */
  #note(where: string, mayThrow: boolean, run: () => unknown): void {
    try {
      const result = run()
      if (!(result instanceof Promise)) return
      result.catch(() => {})
      this.#problemCollector.warn(
        'ASYNC',
        where,
        'This function returns a promise, but a tick never waits.',
        `Remove \`async\`. ${where.endsWith('.motion') ? 'A step' : 'It'} can ask the rules by \`ctx.command\`, and their functions may be async.`,
      )
    } catch (error) {
      if (endsGuess(error)) throw error
      this.#threw(where, error, UNDONE)
      if (mayThrow) throw error
    }
  }

  #threw(where: string, error: unknown, outcome: string): void {
    const remedy = `${MEND.remedy} In a match, this error ${outcome}`
    this.#problemCollector.thrown.add(Object(error))
    this.#problemCollector.threw(where, error, this.verdict === MEND ? { ...MEND, remedy } : this.verdict)
  }

  /** In this match, the server computes each step twice. */
  #timedStep({ predicting }: Context, run: () => void): void {
    const startMs = this.#now()
    run()
    if (!predicting) this.serverMs += (this.#now() - startMs) / 2
  }

  #instrumentInput(input: object, type: string): object {
    return new Proxy(input, {
      get: (target, name) => {
        this.readers.getOrInsert(String(name), new Set()).add(type)
        return Reflect.get(target, name, target)
      },
    })
  }

  #instrumentContext(ctx: Context): object {
    return new Proxy(ctx, {
      get: (target, name) => {
        if (name === 'inputOf') return (seat: number) => this.#instrumentInput(target.inputOf(seat), '')
        if (name === 'move')
          return (entity: { readonly type: string }) => {
            target.move(entity)
            this.moved.add(entity.type)
          }
        const value: unknown = Reflect.get(target, name, target)
        return typeof value === 'function' ? value.bind(target) : value
      },
    })
  }
}

/** While its input is missing, the server ends a step before its first effect, by an error that it catches itself. */
function endsGuess(error: unknown): boolean {
  return error instanceof Error && error.message.startsWith('Tickmesh ends this step')
}

function isOnServer({ predicting }: Context): boolean {
  return !predicting
}

const UNDONE = 'undoes its call, and the match goes on.'

/** What the server does about an error of the rules: see the table in docs/manual/hook-timing.md. */
function outcomeOf(where: string, refusal: NetErrorCode | undefined): string {
  if (refusal !== undefined)
    return `${refusal === 'JOIN_REFUSED' ? 'keeps the player out' : 'fails the request'}. To refuse on purpose, throw new NetError('${refusal}', why).`
  if (where === 'rules.onCreate') return 'closes the room.'
  return where === 'rules.onRestore' ? 'rewinds the room, and ends it if it keeps failing.' : UNDONE
}

interface Context {
  readonly predicting: boolean
  inputOf(seat: number): object
  move(entity: object): void
}
