/**
 * Makes a call of the game's code all or nothing. Whatever the rules can change records here how it is undone, or
 * waits here until the call has ended. Transactions nest: the commit of an inner one hands its entries to the outer.
 */
import type { World } from '@tickmesh/shared/internal'
import { WorldUndoLog } from './world-undo-log.ts'

type Action = () => void

interface Listeners {
  /** Called when the rules change an entity with this owner. It is 0 for a grid and the room's attributes, too. */
  onWorldWrite?: ((owner: number) => void) | undefined
  /** Set while `async` functions wait. It opens the transaction of the one that goes on, or throws. */
  beforeChange?: Action | undefined
  /** Gets the error if an undo or a held action throws. The call is then neither done nor undone, so the room must fail. */
  onFault?: ((error: unknown) => void) | undefined
  /** Called when a call changes saved data or queues an effect. Both outlast the match. */
  onLastingChange?: Action | undefined
}

export class Transaction {
  readonly listeners: Listeners = {}
  readonly world: WorldUndoLog
  /** Counts the changes, so that a call can tell whether it has made any. */
  changes = 0
  /** Numbers the transactions, so that a part can record in which one it has changed. */
  serial = 0
  /** True if saved data has changed since this was reset, or since the rules began to wait for `room.save()`. */
  hasUnsavedChange = false
  readonly #undos: Action[] = []
  readonly #held: Action[] = []
  readonly #finishers: Action[] = []
  readonly #flushers: Action[] = []
  /** For each open transaction: the lengths of `#undos`, of `#held` and of the world's log at its start. */
  readonly #starts: number[] = []
  #depth = 0
  /** What an undo or a held action writes belongs to no call. */
  #isEnding = false

  constructor(world: World) {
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

  /** Call this before a change. Returns false if it belongs to no call, and so counts at once. */
  enter(): boolean {
    if (this.#isEnding) return false
    this.listeners.beforeChange?.()
    this.changes++
    return this.#depth > 0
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

  changedSavedData(): void {
    if (this.#depth === 0 || this.#isEnding) return
    this.hasUnsavedChange = true
    this.listeners.onLastingChange?.()
  }

  queuedEffect(): void {
    if (this.#depth > 0 && !this.#isEnding) this.listeners.onLastingChange?.()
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

  rollBack(): void {
    const at = 3 * --this.#depth
    const [undos = 0, held = 0, world = 0] = this.#starts.slice(at)
    this.#finishers.length = 0
    this.#flushers.length = 0
    this.#held.length = held
    this.#end([() => this.world.undoTo(world), ...this.#undos.splice(undos).reverse()])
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
