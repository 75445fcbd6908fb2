/**
 * A room after its last hooks. The end is a tick: what `onLeave` and `onDispose` have done goes to the room's copies in
 * one more record. Their messages, their effects and the last save wait until that is committed. So a copy either knows
 * that the match has ended, or nothing of the end has left the server.
 *
 * The copies stay until that work is done or in the database's outbox, so that another process can finish it.
 * This object outlives the room, and keeps it in memory only for as long as it has copies.
 */
import type { CloseReason } from '@tickmesh/shared'
import { HAS_SHARDS } from '#shards'
import type { Log } from '../../log/log-line.ts'
import type { TickTimer } from '../../tick/tick-timer.ts'
import { MAX_END_WAIT_MS } from '../connection/held-output.ts'
import type { EffectHandover } from '../effects/effect-outbox.ts'
import { unprotectedLine } from '../effects/side-effect-errors.ts'
import type { SideEffectQueue, TableChange } from '../effects/side-effect-queue.ts'
import type { LastSaveControl, SaveStatus } from '../extension/room-feature.ts'

/** The room's standbys and journal. */
export interface EndCopies {
  /** Who finishes the work if this server stops now. A journal does so even after the copies are released. */
  heir?(): 'journal' | 'standbys' | undefined
  /** Sends them what has changed since the last record. Nothing waits for a record that only drops an effect. */
  record(what: 'added' | 'dropped'): void
  /** Whether they have all records. */
  isCommitted(): boolean
  /** Sends the clients what has waited. With a reason, it only disconnects them. */
  endOutput(reason?: CloseReason): void
  /** Sends or drops the answers that `endOutput` has kept back for the last save, and disconnects their clients. */
  endAnswers?(areSaved: boolean): void
}

export interface EndingParts {
  readonly id: string
  readonly effects: SideEffectQueue
  readonly save: SaveStatus | undefined
  readonly lastSave?: LastSaveControl | undefined
  readonly timer: TickTimer | undefined
  readonly log: Log
  /** Called once, when the copies may be deleted. */
  released(): void
}

/** How long the copies keep unfinished work, unless they are all that protects its effects. */
const KEEP_MS = 60_000
/** The same, if players wait for a new room with this id. A cluster creates it only after the standbys let go. */
const SHORT_KEEP_MS = 5_000
/** How long a journal waits for the last save. For effects, it waits without limit. */
const MAX_MS = 600_000
/** Most effects are done by then, so the outbox file exists only in times of trouble. */
const FILE_AFTER_MS = 1_000
const POLL = { firstMs: 20, forMs: 1_000, laterMs: 500 }

export class RoomEnding {
  /**
   * - `committing`: the copies lack the end, so nothing of it leaves.
   * - `finishing`: effects and the last save run, and the copies could repeat them.
   * - `released`: the room's id is free. What is unfinished runs on.
   * - `over`: all is done, or left to another process.
   */
  state: 'committing' | 'finishing' | 'released' | 'over' = 'committing'
  /** Resolves when the state is `committing` no longer. */
  readonly whenCommitted: Promise<void>
  /** Resolves when all work is done, but never if it is left to another process. */
  readonly whenFinished: Promise<void>
  readonly #parts: EndingParts
  /** When the room closed, and then when its end was committed. */
  #sinceMs: number
  readonly #commitWithinMs: number
  readonly #hadCopies: boolean
  #copies: EndCopies | undefined
  #handover: EffectHandover | undefined
  #fileHandover: EffectHandover | undefined
  #isJournaled: boolean
  /** The effects that `onUnload` has added since the copies were let go. */
  readonly #unrecorded = new Set<string>()
  #committed = () => {}
  #finished = () => {}
  #cancelPoll: (() => void) | undefined

  /** After `commitWithinMs`, the end counts as committed anyway. */
  constructor(parts: EndingParts, copies?: EndCopies, commitWithinMs = Number.POSITIVE_INFINITY) {
    this.#parts = parts
    this.#copies = copies
    this.#hadCopies = copies !== undefined
    this.#isJournaled = copies?.heir?.() === 'journal'
    this.#commitWithinMs = commitWithinMs
    this.#sinceMs = parts.timer?.nowMs() ?? 0
    this.whenCommitted = new Promise((resolve) => {
      this.#committed = resolve
    })
    this.whenFinished = new Promise((resolve) => {
      this.#finished = resolve
    })
  }

  start(): void {
    const { effects, save, lastSave } = this.#parts
    this.#handover = effects.outlive((change) => this.#changed(change))
    const handover = this.#handover
    if (handover !== undefined)
      lastSave?.carry({
        forSave() {
          effects.dropAfter(save?.ticks.reverted)
          return handover.forSave()
        },
        awaitTurn: (send) => handover.awaitTurn(send),
        saved: () => handover.saved(),
        cancel: () => handover.cancel(),
      })
    this.advance()
  }

  #changed(change: TableChange): void {
    if (change.is === 'emptied') return this.#settle()
    if (change.is === 'dropped') return this.#copies?.record('dropped')
    if (change.is === 'added' && this.#copies === undefined) this.#unrecorded.add(change.id)
    if (change.is === 'added') this.#copies?.record('added')
    this.#runEffects()
  }

  /** Runs the effects that are due, moves those that no save carries into the outbox, and sets the timer. */
  #runEffects(): void {
    const { effects, save, timer } = this.#parts
    const committedTick = () => (this.#mayRunEffects ? (save?.ticks.saved ?? Number.POSITIVE_INFINITY) : -1)
    const nowMs = timer?.nowMs() ?? 0
    effects.run(committedTick(), nowMs)
    if (save?.state !== 'ending' || !save.isUnsaved) this.#handover?.advance(committedTick())
    if (effects.size > 0 && this.#ageMs >= FILE_AFTER_MS && this.#isUnprotected) {
      this.#fileHandover ??= effects.handoverTo('file')
      this.#fileHandover?.advance(committedTick())
    }
    if (this.#cancelPoll !== undefined || (this.state === 'over' && effects.size === 0)) return
    const waitMs = this.#ageMs < POLL.forMs ? POLL.firstMs : POLL.laterMs
    this.#cancelPoll = timer?.wakeAt(nowMs + waitMs, () => this.advance(), false, true)
  }

  /** Whether a crash would lose the effects, and no database is going to take them. */
  get #isUnprotected(): boolean {
    const { save } = this.#parts
    if (this.awaitsOutbox || (save?.state === 'ending' && save.isUnsaved)) return false
    return !this.#isJournaled && this.#copies?.heir?.() === undefined
  }

  #stopPolling(): void {
    this.#cancelPoll?.()
    this.#cancelPoll = undefined
  }

  /** Call this if the room has ended from a stored journal, which stays until its work is done. */
  comesFromJournal(): void {
    this.#isJournaled = true
  }

  /** Whether the effects only wait for the database to take them. */
  get awaitsOutbox(): boolean {
    return this.#handover?.isPossible === true
  }

  /** Call this when the copies have got another record. */
  advance(): void {
    const { effects, save, lastSave } = this.#parts
    this.#stopPolling()
    if (this.state === 'over') return this.#runEffects()
    const commits = this.state === 'committing' && this.#isRecorded
    if (commits) {
      this.state = 'finishing'
      if (this.#ageMs < this.#commitWithinMs) this.#sinceMs += this.#ageMs
      this.#copies?.endOutput()
      this.#committed()
      lastSave?.start()
    }
    const mayBeSaved = save?.state === 'ending' && save.isUnsaved && lastSave?.isDropping !== true
    if (!mayBeSaved || this.#ageMs >= MAX_END_WAIT_MS) this.#endAnswers()
    effects.dropAfter(save?.ticks.reverted)
    this.#runEffects()
    this.#settle()
  }

  /** Call this when a player wants to join a new room with this room's id. */
  makeWay(): void {
    if (!this.hasDurableWork || this.#ageMs >= SHORT_KEEP_MS) this.release()
  }

  /** Whether the effects have neither an outbox nor a journal, so that only the standbys protect them. */
  get needsStandbys(): boolean {
    if (this.awaitsOutbox || this.#isJournaled) return false
    return this.#parts.effects.size > 0 && this.#copies?.heir?.() === 'standbys'
  }

  /** Lets the copies go, unless they lack the end. */
  release(why = 'a new room needs its id'): void {
    const { id, effects, log } = this.#parts
    if (this.state !== 'finishing') return
    if (this.needsStandbys) log(unprotectedLine(id, effects.size, why))
    this.#endAnswers()
    this.state = 'released'
    this.#copies = undefined
    this.#parts.released()
  }

  /** The copies belong to another process from now on. If they may lack the end, nothing of it ever leaves this one. */
  abandon(reason: CloseReason): void {
    const { effects, save, lastSave } = this.#parts
    const [copies, isCommitted] = [this.#copies, this.state !== 'committing']
    this.#leave()
    if (isCommitted) return lastSave?.copiesLeft('kept')
    copies?.endOutput(reason)
    effects.stop()
    save?.stop('over')
    this.#committed()
  }

  /** Call this when the server can wait no longer. The log says what becomes of each effect. */
  stop(reason: CloseReason): void {
    const { effects, save } = this.#parts
    // A server in a page has no next process.
    if (!HAS_SHARDS) {
      this.abandon(reason)
      return effects.leave()
    }
    const copy = this.#isJournaled ? 'journal' : this.#copies?.heir?.()
    this.abandon(reason)
    effects.leave(({ id, tick }) => {
      const heir = this.#unrecorded.has(id) ? undefined : copy
      if (heir === 'journal') return heir
      if (save !== undefined && tick > save.ticks.saved) return 'save'
      return heir ?? (this.awaitsOutbox ? 'outbox' : undefined)
    })
  }

  get #ageMs(): number {
    return (this.#parts.timer?.nowMs() ?? 0) - this.#sinceMs
  }

  get #isRecorded(): boolean {
    return this.#copies?.isCommitted() !== false || this.#ageMs >= this.#commitWithinMs
  }

  /** `onUnload` may have added another record. */
  get #mayRunEffects(): boolean {
    return this.state !== 'committing' && this.#isRecorded
  }

  /** Whether there is work that a copy could finish. */
  get hasDurableWork(): boolean {
    const { effects, save } = this.#parts
    return effects.size > 0 || (this.#hadCopies && save?.state === 'ending' && save.isUnsaved)
  }

  #settle(): void {
    const { effects, lastSave } = this.#parts
    if (this.state === 'over' && effects.size === 0) this.#stopPolling()
    if (this.state === 'committing' || this.state === 'over') return
    const { hasDurableWork } = this
    if (!hasDurableWork || (this.#ageMs >= KEEP_MS && !this.needsStandbys)) this.release()
    if (effects.size > 0 || (hasDurableWork && this.#ageMs < MAX_MS)) return
    this.#leave()
    lastSave?.copiesLeft('deleted')
    this.#finished()
  }

  #endAnswers(): void {
    const { lastSave } = this.#parts
    if (this.state === 'finishing') this.#copies?.endAnswers?.(lastSave?.isConfirmed === true && !lastSave.isDropping)
  }

  #leave(): void {
    this.#endAnswers()
    this.state = 'over'
    this.#copies = undefined
    if (this.#parts.effects.size === 0) this.#stopPolling()
  }
}
