/**
 * Sends the saves of one save session to the database, and chooses how a large world is stored.
 *
 * - While its room runs, the world goes ahead of the save, as pieces. The save then only names them.
 * - The last save first tries the whole world, so a sleeping world has no patches. If that is slow, the same save also
 *   goes out with pieces. Both have the same id and the same world, so it does not matter which arrives first.
 */
import { type IncrementalWork, runToCompletion } from '@tickmesh/shared/internal'
import { isWorldKey } from '../../store/row-key.ts'
import type { Answer, Content, Eviction, RowChange, Save, Store } from '../../store/store-api.ts'
import { PIECE_LETTERS, piecesOf, rowOf } from '../../store/world-pieces.ts'
import type { TimeSlicedJobs } from '../../tick/time-sliced-jobs.ts'
import { SeatErasures } from '../worlds/seat-erasures.ts'
import { lineOf, MAX_WHOLE_LETTERS, type PackedWorld, WHOLE, wakeOfText } from '../worlds/stored-world.ts'
import { WorldChain } from '../worlds/world-chain.ts'
import type { SaveSessionHost } from './save-session-api.ts'

/** Undefined: the save has to be sent again. */
export type SaveOutcome = 'saved' | 'lost' | Eviction | undefined

interface Attempt {
  readonly save: Save
  readonly row: RowChange
  world: PackedWorld
  /** The accounts that have a seat or a kick in `world`. */
  accounts: readonly string[]
  wake?: Content['wake']
  readonly isLast: boolean
  done(outcome: SaveOutcome): void
}

/** Half of the time that a stopping server waits for its saves. */
const WHOLE_MS = 2_000

export class SaveSender {
  readonly #host: SaveSessionHost
  readonly #jobs: TimeSlicedJobs | undefined
  readonly #erasures: SeatErasures
  /** Only a save with a world has one. */
  #attempt: Attempt | undefined
  #job: { cancel(): void } | undefined
  /** `world` is the one that the chain ends with. `accounts` have a seat or a kick in any of its lines. */
  #written: { readonly chain: WorldChain; readonly world: PackedWorld; readonly accounts: Set<string> } | undefined
  /** Kept while a save is repeated. */
  #line: { readonly world: PackedWorld; readonly text: string } | undefined

  /** Without `jobs`, a world is encoded at once. */
  constructor(host: SaveSessionHost, jobs?: TimeSlicedJobs, erasures = new SeatErasures()) {
    this.#erasures = erasures
    this.#host = host
    this.#jobs = jobs
  }

  /** Replaces the save that is under way. Calls `done` at most once. */
  send(save: Save, isLast: boolean, done: Attempt['done']): void {
    this.cancel()
    const row = save.rows.find(({ key }) => isWorldKey(key))
    const world = row?.content as PackedWorld | undefined
    if (row === undefined || world === undefined)
      return this.#host.database.ask('save', save, (answer) => done(outcomeOf(answer)))
    const attempt = { save, row, world, accounts: [], isLast, done }
    this.#attempt = attempt
    this.#run(attempt, this.#prepared(world), (prepared) => this.#sendWorld(Object.assign(attempt, prepared)))
  }

  *#prepared(world: PackedWorld): IncrementalWork<Pick<Attempt, 'world' | 'accounts' | 'wake'>> {
    const wake = world.tickAtMs === undefined ? yield* wakeOfText(world.data) : world.wake
    return { ...(yield* this.#erasures.cleaned(world)), wake }
  }

  #sendWorld(attempt: Attempt): void {
    const { world, isLast } = attempt
    if (world.bytes === undefined && world.data.length <= PIECE_LETTERS) this.#save(attempt, this.#host.database, world)
    else if (isLast && (world.bytes === undefined ? world.data.length : world.bytes.length / 0.75) <= MAX_WHOLE_LETTERS)
      this.#tryWhole(attempt)
    else this.#sendInPieces(attempt)
  }

  /** Sends nothing more of the save that is under way. */
  cancel(): void {
    this.#attempt = undefined
    this.#job?.cancel()
  }

  #tryWhole(attempt: Attempt): void {
    let isWaiting = true
    const giveUp = (): void => {
      if (!isWaiting) return
      isWaiting = false
      this.#sendInPieces(attempt)
    }
    this.#run(attempt, this.#textOf(attempt.world), (data) => {
      this.#host.after(WHOLE_MS, giveUp)
      this.#save(attempt, this.#host.quietDatabase ?? this.#host.database, { version: WHOLE, data }, giveUp)
    })
  }

  #sendInPieces(attempt: Attempt): void {
    this.#run(attempt, this.#chainTo(attempt), (chain) => this.#sendNextPiece(attempt, chain))
  }

  *#chainTo({ world, isLast, accounts }: Attempt): IncrementalWork<WorldChain> {
    const written = this.#written
    if (written?.world === world) return written.chain
    // A last save has no time for a new chain.
    const open = written?.chain.isFull === true && !isLast ? undefined : written?.chain
    const isExtended = open !== undefined && world.bytes !== undefined && (yield* open.extendTo(world.bytes))
    const chain = isExtended ? open : new WorldChain(this.#host.drawId(), yield* this.#textOf(world), world.bytes)
    const before = isExtended ? (written?.accounts ?? []) : []
    this.#written = { chain, world, accounts: new Set([...before, ...accounts]) }
    return chain
  }

  *#textOf(world: PackedWorld): IncrementalWork<string> {
    if (world.bytes === undefined) return world.data
    if (this.#line?.world !== world) this.#line = { world, text: yield* lineOf(world.bytes) }
    return this.#line.text
  }

  #sendNextPiece(attempt: Attempt, chain: WorldChain): void {
    const { database } = this.#host
    const [text] = chain.unsent
    if (text === undefined) return this.#save(attempt, database, rowOf(chain))
    const { key, hold } = attempt.row
    const at = chain.count - chain.unsent.length
    database.ask('addPiece', { key, hold, chain: chain.chain, at, text }, (answer) => {
      if (this.#attempt !== attempt) return
      if (!answer.ok) return this.#end(attempt, undefined)
      chain.unsent.shift()
      this.#sendNextPiece(attempt, chain)
    })
  }

  #save(attempt: Attempt, database: Store, stored: Content, failed = () => this.#end(attempt, undefined)): void {
    // Encoding and pieces take time, in which the lease may have ended.
    if (!this.#host.mayAct()) return this.#end(attempt, undefined)
    const { region = '' } = this.#host
    const nowMs = this.#host.nowMs()
    const { bytes: _bytes, people: _people, tickAtMs = nowMs, ...world } = { ...attempt.world, ...stored }
    // A save may have been repeated for long.
    const content = { ...world, wake: attempt.wake && { ...attempt.wake, ageMs: nowMs - tickAtMs, region } }
    const rows = attempt.save.rows.map((row) => (row === attempt.row ? { ...row, content } : row))
    const accounts = (piecesOf(stored) && this.#written?.accounts) ?? new Set(attempt.accounts)
    const seated = accounts.size > 0 && { seated: this.#erasures.seated(accounts) }
    database.ask('save', { ...attempt.save, rows, ...seated }, (answer) => {
      if (this.#attempt !== attempt) return
      if (!answer.ok) return failed()
      if (typeof answer.result === 'object' && 'erasures' in answer.result) {
        this.#erasures.learn(answer.result.erasures)
        // The lines of the chain may have such a seat or kick.
        this.#written = undefined
        return this.send(attempt.save, attempt.isLast, attempt.done)
      }
      if (answer.result === 'incomplete') this.#written = undefined
      if (answer.result === 'saved') this.#line = undefined
      this.#end(attempt, outcomeOf(answer))
    })
  }

  #run<Result>(attempt: Attempt, work: IncrementalWork<Result>, then: (result: Result) => void): void {
    if (this.#attempt !== attempt) return
    if (this.#jobs === undefined) return then(runToCompletion(work))
    const job = this.#jobs.start(work, ({ result }) => then(result()))
    // A job that was done at once may have started the next one.
    if (!job.isDone) this.#job = job
  }

  #end(attempt: Attempt, outcome: SaveOutcome): void {
    if (this.#attempt !== attempt) return
    this.cancel()
    attempt.done(outcome)
  }
}

function outcomeOf(answer: Answer<'save'>): SaveOutcome {
  if (!answer.ok || answer.result === 'incomplete') return undefined
  return typeof answer.result === 'object' && 'erasures' in answer.result ? undefined : answer.result
}
