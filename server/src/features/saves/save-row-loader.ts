/** Takes rows for a save session. If another room holds a row, it asks again until that room has saved and freed it. */
import { NetError } from '@tickmesh/shared'
import type { IncrementalWork } from '@tickmesh/shared/internal'
import { inRegion } from '../../store/row-key.ts'
import { databaseUnavailable, type Silence, type Take, type Taken, type Wanted } from '../../store/store-api.ts'
import type { BlamedRows } from './blamed-rows.ts'
import type { SaveSession } from './save-session.ts'
import type { SaveSessionHost } from './save-session-api.ts'

export interface LoadHost extends SaveSessionHost {
  readonly blamed: BlamedRows
  silence(): Silence
  /** Returns the id of an empty save session that the caller may keep, if one is ready. */
  spareRun?(): string | undefined
  /** Called when a row is busy. A room of this server then learns at once that it is wanted. */
  wants(key: string): void
}

export interface RowRequest
  extends Pick<Take, 'key' | 'account' | 'name' | 'room' | 'region' | 'movesHome' | 'mayCut'> {
  /** No save of the room's previous server can free this row, because its rules had no characters. */
  readonly isFirst?: boolean
  /** Must add the row to the save session. */
  taken(row: Extract<Taken, { kind: 'taken' }>): void
  failed(error: NetError): void
  /** Only for a request with a `region`: the world's home is another one. */
  elsewhere?(home: string): void
}

interface Load extends RowRequest {
  isAsking: boolean
  /** Whether the newest answer said that another room has the row. */
  isBusy: boolean
  waitMs: number
}

const LOAD_MS = 4_000
const FIRST_WAIT_MS = 10
const MAX_WAIT_MS = 250
const SETTLE_MS = 1_000

export class SaveRowLoader {
  /** False if the save session may hold a row unawares: an answer may have got lost, here or on the room's previous server. */
  isChecked = false
  readonly #run: SaveSession
  readonly #host: LoadHost
  readonly #loads = new Map<string, Load>()
  #isOpening = false
  /** How many requests for rows are under way, also for loads that were cancelled. */
  #taking = 0

  constructor(run: SaveSession, host: LoadHost) {
    this.#run = run
    this.#host = host
  }

  get size(): number {
    return this.#loads.size
  }

  get isIdle(): boolean {
    return this.#loads.size === 0 && this.#taking === 0
  }

  has(key: string): boolean {
    return this.#loads.has(key)
  }

  /** Replaces an earlier request for the same row. */
  start(request: RowRequest): void {
    const load = { ...request, isAsking: false, isBusy: false, waitMs: FIRST_WAIT_MS }
    this.#loads.set(load.key, load)
    this.#host.after(LOAD_MS, () => {
      if (this.#isCurrent(load) && this.#loads.delete(load.key))
        load.failed(load.isBusy ? stillLocked() : databaseUnavailable())
    })
    this.#ask(load)
  }

  cancel(key: string): void {
    this.#loads.delete(key)
  }

  /** Makes `region` the home of a world that the save session holds already. Tries until the database has answered. */
  settle(key: string, region: string): void {
    const { id, state } = this.#run
    const again = () => this.#host.after(SETTLE_MS, () => this.settle(key, region))
    if (state === 'inherited' || state === 'doubted') return again()
    if (state !== 'open' || id === undefined) return
    this.#host.database.ask('take', { run: id, key, region }, ({ ok }) => ok || again())
  }

  /** Call this when a save is confirmed, because loads may wait for it. */
  goOn(): void {
    if (this.#loads.size > 0) for (const load of [...this.#loads.values()]) this.#ask(load)
  }

  /** A row that is being loaded must not be freed: the answer with this hold may be on its way. */
  wanted(hold: Omit<Wanted, 'run'>): void {
    if (!this.#loads.has(hold.key) && this.#run.state === 'open') this.#run.wanted(hold)
    // A world stays marked as wanted for as long as its room keeps it, so that mark may be old.
    if (this.#run.state === 'inherited' && hold.key !== this.#run.world?.key) this.#run.room.onWantedEarly?.()
  }

  #isCurrent(load: Load): boolean {
    return this.#loads.get(load.key) === load
  }

  #mayTake({ isFirst }: Load): boolean {
    return this.#run.state === 'open' || (this.#run.state === 'inherited' && isFirst === true)
  }

  #ask(load: Load): void {
    const [run, host] = [this.#run, this.#host]
    const { key, account, name, region, movesHome, mayCut } = load
    const room = load.room && inRegion(load.room, host.region)
    // A player who has just left gets its row from the database again, because another room may have had it since.
    if (!this.#isCurrent(load) || load.isAsking || !this.#mayTake(load) || run.rows.has(key)) return
    if (run.id === undefined) return this.open()
    load.isAsking = true
    this.#taking++
    this.isChecked = false
    const take = { run: run.id, key, account, name, room, region, movesHome, mayCut, ...host.silence() }
    host.database.ask('take', take, (answer) => {
      this.#taking--
      const taken = answer.ok ? answer.result : undefined
      if (taken?.kind === 'lost') run.doubt()
      // Only a save settles that, and the room does not tick during this load.
      if (taken?.kind === 'lost' && load.isFirst === true && this.#isCurrent(load) && this.#loads.delete(key))
        return load.failed(new NetError('ROOM_LOST', 'the database does not know the save session.', ''))
      if (!this.#mayTake(load)) return this.#askLater(load, false)
      if (taken?.kind === 'elsewhere' && this.#isCurrent(load) && this.#loads.delete(key))
        return load.elsewhere?.(taken.region)
      if (taken?.kind !== 'taken') return this.#askLater(load, taken !== undefined)
      if (this.#isCurrent(load) && this.#loads.delete(key)) this.#deliver(load, taken)
      else if (!run.rows.has(key)) this.wanted({ key, hold: taken.hold })
    })
  }

  #deliver(load: Load, taken: Extract<Taken, { kind: 'taken' }>): void {
    const { blamed } = this.#host
    const row = { key: load.key, hold: taken.hold }
    const refusal = blamed.refusalOf(row.key, taken)
    // This runs a character's migrations.
    if (refusal === undefined) return blamed.during(row, () => load.taken(taken))
    this.wanted(row)
    load.failed(refusal)
  }

  /** Returns work that converts a loaded row. If it crashes the process, the row is blamed. */
  converting<Result>(key: string, work: IncrementalWork<Result>): IncrementalWork<Result> {
    const row = this.#run.rows.get(key)
    return row === undefined ? work : this.#host.blamed.duringSteps({ key, hold: row.hold }, work)
  }

  #askLater(load: Load, isBusy: boolean): void {
    if (isBusy && !load.isBusy) this.#host.wants(load.key)
    load.isBusy = isBusy
    this.#host.after(load.waitMs, () => {
      load.isAsking = false
      this.#ask(load)
    })
    load.waitMs = Math.min(MAX_WAIT_MS, load.waitMs * 2)
  }

  /** Asks the database for a save session, unless there is one. */
  open(): void {
    if (this.#isOpening || this.#run.id !== undefined) return
    const spare = this.#host.spareRun?.()
    if (spare !== undefined) {
      this.#run.id = spare
      return this.goOn()
    }
    this.#isOpening = true
    const goOn = (): void => {
      this.#isOpening = false
      this.goOn()
    }
    this.#host.database.ask('openRun', null, (answer) => {
      if (!answer.ok) return this.#host.after(MAX_WAIT_MS, goOn)
      if (this.#run.state === 'open') this.#run.id = answer.result
      else this.#host.database.ask('endRun', { run: answer.result, save: '' }, () => {})
      goOn()
    })
  }
}

function stillLocked(): NetError {
  return new NetError(
    'NOT_READY',
    'another room still has the saved data.',
    'Try again. After a crash, this takes 15 s, or until the server with that match is back.',
  )
}
