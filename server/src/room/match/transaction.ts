/**
 * Makes a call of the game's code all or nothing. Whatever the rules can change records here how it is undone, or
 * waits here until the call has ended. Transactions nest: the commit of an inner one hands its entries to the outer.
 */
import { NetError } from '@tickmesh/shared'
import { phase, type World } from '@tickmesh/shared/internal'
import { Editor } from '../drafts/editor.ts'
import { WorldUndoLog } from './world-undo-log.ts'

type Action = () => void

interface Listeners {
  /** Called when `hasWritten` becomes true. */
  onFirstWrite?: Action | undefined
  /** Called before a call writes to an entity of this owner. It may throw. */
  onEntityWrite?: ((owner: number) => void) | undefined
  /** Gets the error if an undo or a held action throws. The call is then neither done nor undone, so the room must fail. */
  onFault?: ((error: unknown) => void) | undefined
  /** Called when a call changes saved data or queues an effect. Both outlast the match. */
  onDurableChange?: Action | undefined
}

export class Transaction {
  readonly listeners: Listeners = {}
  readonly world: WorldUndoLog
  readonly editor: Editor = new Editor(this)
  /** Each write sets this. A call clears it, to learn whether it has written. It starts as true, so `onFirstWrite` fires only within rules. */
  hasWritten = true
  /** Numbers the transactions, so that a part can record in which one it has changed. */
  serial = 0
  readonly #undos: Action[] = []
  readonly #held: Action[] = []
  readonly #finishers: Action[] = []
  readonly #flushers: Action[] = []
  /** For each open transaction: the lengths of `#undos`, of `#held` and of the world's log at its start. */
  readonly #starts: number[] = []
  #depth = 0
  /** What an undo or a held action writes belongs to no call. */
  #isEnding = false
  #isServerWriting = false
  readonly #isTicking: () => boolean

  constructor(world: World, isTicking: () => boolean) {
    this.#isTicking = isTicking
    this.world = new WorldUndoLog(world, this)
  }

  /** How many transactions are open. */
  get depth(): number {
    return this.#depth
  }

  begin(): void {
    this.finish()
    this.serial = (this.serial + 1) % 2 ** 30
    const at = 3 * this.#depth++
    this.#starts[at] = this.#undos.length
    this.#starts[at + 1] = this.#held.length
    this.#starts[at + 2] = this.world.mark()
  }

  /** Call this before a write that only the rules make. Throws outside a call. */
  beforeWrite(): void {
    if (phase.isInInterest) throw inInterest()
    if (this.#depth === 0) throw outsideCall()
    if (!this.hasWritten) this.listeners.onFirstWrite?.()
    this.hasWritten = true
  }

  /** Like `beforeWrite`, for a write to the world. Returns false if it is the server's own, and so needs no undo. */
  beforeWorldWrite(): boolean {
    if (phase.isInInterest) throw inInterest()
    if (this.#isEnding || (this.#depth === 0 && (this.#isServerWriting || this.#isTicking()))) return false
    this.beforeWrite()
    return true
  }

  /** Lets the server's own code write to the world between ticks, as when a room resumes or ends. */
  asServer<Result>(run: () => Result): Result {
    const wasWriting = this.#isServerWriting
    this.#isServerWriting = true
    try {
      return run()
    } finally {
      this.#isServerWriting = wasWriting
    }
  }

  /** A rollback restores the world first, and then calls these functions, newest first. */
  onUndo(undo: Action): void {
    if (this.#depth > 0 && !this.#isEnding) this.#undos.push(undo)
  }

  /** Holds output until the outermost commit. */
  onCommit(action: Action): void {
    if (this.#depth > 0 && !this.#isEnding) this.#held.push(action)
    else action()
  }

  /** Runs `finisher` before the open transaction commits, or an inner one begins. If it throws, the call fails. */
  beforeEnd(finisher: Action): void {
    this.#finishers.push(finisher)
  }

  /** Runs `flusher` once, if the call sends a message before it ends. */
  beforeMessage(flusher: Action): void {
    this.#flushers.push(flusher)
  }

  /** Like `onCommit`, for a message to clients. They get it with the attributes of this moment. */
  holdMessage(send: Action): void {
    while (this.#flushers.length > 0) this.#flushers.pop()?.()
    this.onCommit(send)
  }

  /** Call this when the rules change saved data or queue an effect. */
  madeDurableChange(): void {
    if (this.#depth > 0 && !this.#isEnding) this.listeners.onDurableChange?.()
  }

  /** Runs the functions of `beforeEnd`. */
  finish(): void {
    while (this.#finishers.length > 0) this.#finishers.shift()?.()
    if (this.#flushers.length > 0) this.#flushers.length = 0
  }

  /** If this throws, the transaction is still open. Call `rollBack` then. */
  commit(): void {
    this.finish()
    if (--this.#depth > 0) return void this.world.mark()
    this.world.clear()
    if (this.#undos.length > 0) this.#undos.length = 0
    if (this.#held.length > 0) this.#end(this.#held.splice(0))
  }

  /** Like `commit`, for a call of the rules. Only they can have written to an object that they had assigned earlier. */
  commitCall(): void {
    this.finish()
    if (this.#depth === 1) this.editor.assigned.refuseChanged()
    this.commit()
  }

  rollBack(): void {
    const at = 3 * --this.#depth
    const [undos = 0, held = 0, world = 0] = this.#starts.slice(at)
    this.#finishers.length = 0
    this.#flushers.length = 0
    this.#held.length = held
    this.#end([() => this.world.undoTo(world), ...this.#undos.splice(undos).reverse()])
    // What this call has written to the rules' own objects must not fail the next one.
    if (this.#depth === 0) this.editor.assigned.forgetChanged()
  }

  #end(actions: readonly Action[]): void {
    const wasEnding = this.#isEnding
    this.#isEnding = true
    try {
      for (const action of actions) action()
    } catch (error) {
      this.listeners.onFault?.(error)
    }
    this.#isEnding = wasEnding
  }
}

function inInterest(): NetError {
  return new NetError('BAD_STATE', 'a function of `rules.interest` changed the room.', 'Change it in a rule or a step.')
}

function outsideCall(): NetError {
  return new NetError(
    'BAD_STATE',
    'the room was changed outside a call of its rules, as after an `await`, or in a callback, a route or a test.',
    'In an `async` rule, return the function that writes: `await load(id); return () => room.spawn(…)`. Elsewhere, write inside `room.call(() => { … })`.',
  )
}
