/**
 * Undoes the effects and character changes of a message handler or an `onJoin` that throws, so that it cannot deliver an item
 * without its price.
 *
 * Entities, attributes and timers cannot be undone, and may be the other half of a trade. So a hook that has changed any of
 * them keeps everything, with a warning. So do all other hooks, because their occasion does not return: a timer has fired, a
 * backend has charged, or a player has left.
 */
import type { UntypedRules } from '../api/check-rules.ts'
import type { Stay } from '../api/departed-player-guard.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { WorldWriteWatch } from './world-write-watch.ts'

/** An effect that a hook has queued, or its change of a character. */
export interface Undoable {
  /** The changed character. */
  readonly target?: object
  /** False if other code has built on it since the hook returned. */
  isLatest?(): boolean
  undo(): void
}

const OUTCOMES = {
  undone: 'They are undone. To keep them, return instead of throwing.',
  bound:
    'They stay, so a player may have an item without its price, or the reverse. They cannot be undone here. Validate first, and call change before room.effect.',
}

export class HookTransactions {
  /** The effects of this tick and later ones must not start yet, because an `async` hook may have thrown. */
  undecidedTick: number | undefined = undefined
  /** Set while a `change` writes saved fields, which its own undo covers. */
  isWritingCharacter = false
  readonly #match: Match
  readonly #watch: WorldWriteWatch
  readonly #options: Pick<RoomOptions, 'id' | 'log'>
  readonly #isOn: boolean
  readonly #warned = new Set<string>()
  /** `bound`: the running hook has changed something that cannot be undone. */
  #state: 'none' | 'undoable' | 'bound' = 'none'
  #done: Undoable[] | undefined
  #undecided = 0

  constructor(match: Match, rules: UntypedRules, watch: WorldWriteWatch, options: RoomOptions) {
    this.#match = match
    this.#watch = watch
    this.#options = options
    this.#isOn = rules.effects !== undefined || rules.character !== undefined
  }

  /** Call this or `beginFinal` before a hook, and `returned` or `threw` after it. */
  begin(): void {
    this.beginFinal()
    if (!this.#isOn) return
    this.#watch.start()
    if (this.#watch.isOn) this.#state = 'undoable'
  }

  /** For a hook that is never undone. */
  beginFinal(): void {
    if (this.#isOn) this.#state = 'bound'
    this.#done = undefined
  }

  add(undoable: Undoable): void {
    if (this.#state === 'none') return
    this.#done ??= []
    this.#done.push(undoable)
  }

  /** Call this when the rules have changed something that cannot be undone. */
  bind(): void {
    if (this.#state === 'undoable' && !this.isWritingCharacter) this.#state = 'bound'
  }

  /** `group` and `name` together name the hook, as in `messages.` and `buy`. */
  returned(result: unknown, group: string, name: string, stay?: Stay): void {
    const isUndoable = this.#state === 'undoable'
    const done = this.#end()
    if (done !== undefined && result instanceof Promise) this.#decideLater(result, group + name, done, isUndoable, stay)
  }

  threw(group: string, name: string): void {
    const isUndoable = this.#state === 'undoable'
    const done = this.#end()
    if (done !== undefined) this.#settle(group + name, done, isUndoable)
  }

  #end(): Undoable[] | undefined {
    const done = this.#done
    this.#state = 'none'
    this.#done = undefined
    return done
  }

  /** A hook that threw before its first `await` has a rejected promise, whose reaction precedes the next microtask. */
  #decideLater(result: Promise<unknown>, hook: string, done: Undoable[], isUndoable: boolean, stay?: Stay): void {
    let hasThrown = false
    result.then(undefined, () => {
      hasThrown = true
    })
    if (isUndoable && this.#undecided++ === 0) this.undecidedTick = this.#match.openTick
    void Promise.resolve().then(() => {
      if (isUndoable && --this.#undecided === 0) this.undecidedTick = undefined
      if (!hasThrown) return
      // The save of a leaver or of an ended match has begun.
      const isOpen = !this.#match.isOver && (stay === undefined || stay.state === 'here')
      const lastChanges = new Map(done.map((one) => [one.target, one]))
      const isLatest = () => [...lastChanges.values()].every((one) => one.isLatest?.() !== false)
      this.#settle(hook, done, isUndoable && isOpen && isLatest())
    })
  }

  #settle(hook: string, done: Undoable[], isUndoable: boolean): void {
    if (isUndoable) for (const one of done.toReversed()) one.undo()
    this.report(hook, isUndoable ? 'undone' : 'bound')
  }

  report(hook: string, outcome: keyof typeof OUTCOMES): void {
    if (this.#warned.has(`${hook} ${outcome}`)) return
    this.#warned.add(`${hook} ${outcome}`)
    const { id: room, log } = this.#options
    const message = `rules.${hook} threw after it had queued effects or changed characters. ${OUTCOMES[outcome]} This is logged once in a room.`
    if (outcome === 'undone') log({ level: 'info', event: 'hook-undone', message, room })
    else log({ level: 'warn', event: 'hook-half-done', message, room })
  }
}
