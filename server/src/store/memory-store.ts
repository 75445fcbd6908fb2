/** A store in memory, for tests and for a server in a page. It answers at once. */

import type { OperatorOperations } from './admin-api.ts'
import type { GuestOperations } from './guest-api.ts'
import { retainedStates } from './history-retention.ts'
import { MemoryDeliveries } from './memory-deliveries.ts'
import { MemoryOutbox } from './memory-outbox.ts'
import { LIFTED, MAX_BLAME_LENGTH } from './row-blame.ts'
import { causeOf, isWorldKey, splitKey } from './row-key.ts'
import {
  type Answer,
  type Ban,
  type BoardEntry,
  type EarlierState,
  EDIT_WAIT_MS,
  type Given,
  type HandoverOperations,
  isConversion,
  KEEP_EVERY_MS,
  NOTED,
  type Operation,
  type Operations,
  type Rating,
  type Result,
  type Save,
  type Score,
  SILENT_MS,
  type Silence,
  type Store,
  WORLDS_PER_READ,
  type Written,
} from './store-api.ts'
import { MAX_WAKE_DOUBLINGS, WAKE_RETRY_MS, type WorldWake } from './wake-api.ts'
import { PIECE_LETTERS, piecesOf } from './world-pieces.ts'

interface Row {
  readonly account: string | undefined
  run: string | undefined
  isWanted: boolean
  /** When an operator has last asked for the row in vain. */
  editMs?: number | undefined
  /** Its account is being erased. */
  isErased?: boolean
  hold: number
  version: number
  data: string | null
  name?: string | undefined
  room?: string | undefined
  home?: string | undefined
  alarm?: { region: string; readonly tickMs: number; dueMs: number; attempts: number } | undefined
  /** The pieces of a world, by their chain. */
  chains?: Map<string, string[]> | undefined
  blame?: string
  earlier?: readonly (EarlierState & Readonly<{ hold: number; data: string; scores: Score[]; edit: string }>)[]
}

/** `reached` orders equal scores. `source` is the row of the character that gave the score, or the board whose season it has ended. */
type Entry = BoardEntry &
  Partial<Rating> &
  Readonly<{ reached: number; source?: Row | string; base?: number; isRemoved?: boolean }>

/** Adds what only operators need, so that a server in a page loads none of it. */
export type MemoryOperators = (tables: {
  readonly rows: ReadonlyMap<string, Row>
  readonly boards: Map<string, Map<string, Entry>>
  logins(): readonly { readonly subject: string; readonly account: string }[]
  isBanned(subject: string): boolean
  nowMs(): number
}) => OperatorOperations & {
  /** What to take off a character's score in this season. Undefined if it gets no entry yet. */
  baseOf(board: string, account: string, score: number): number | undefined
  erased(account: string): void
}

export class MemoryStore implements Store {
  #nowMs: () => number
  readonly #runs = new Map<string, { save: string; seenMs: number }>()
  /** The last save of each evicted run. */
  readonly #evicted = new Map<string, string>()
  readonly #rows = new Map<string, Row>()
  readonly #boards = new Map<string, Map<string, Entry>>()
  readonly #results = new Set<string>()
  readonly #bans = new Map<string, { readonly untilMs: number; readonly reason: string }>()
  readonly #erasedMs = new Map<string, number>()
  readonly #outbox = new MemoryOutbox(
    () => this.#nowMs(),
    (key) => this.#isInUse(key),
  )
  readonly #deliveries = new MemoryDeliveries({
    nowMs: () => this.#nowMs(),
    addRow: (key, account) => void this.#rowOf(key, account),
    holderOf: (key) => this.#rows.get(key)?.run,
  })
  #logins: { readonly issuer: string; readonly subject: string; readonly account: string }[] = []
  #banRevision = 0
  #serial = 0
  #scoreSerial = 0
  readonly #operators: ReturnType<MemoryOperators> | undefined

  constructor(nowMs: () => number, operators?: MemoryOperators) {
    this.#nowMs = nowMs
    this.#operators = operators?.({
      rows: this.#rows,
      boards: this.#boards,
      logins: () => this.#logins,
      isBanned: (subject) => this.#activeBans().some((ban) => ban.subject === subject),
      nowMs: () => this.#nowMs(),
    })
  }

  /** Hands the store to a new server, and ends the save sessions of the old one. The store's time goes on by the new clock. */
  restart(nowMs: () => number): void {
    const aheadMs = this.#nowMs() - nowMs()
    this.#nowMs = () => nowMs() + aheadMs
    this.#evicted.clear()
    this.#outbox.restart()
    for (const run of this.#runs.keys()) this.#deleteRun(run)
  }

  ask<Name extends Operation>(name: Name, given: Given<Name>, done: (answer: Answer<Name>) => void): void {
    const all: Partial<Operations> | undefined = name in this.#operations ? this.#operations : this.#operators
    const run = all?.[name]
    done(run ? { ok: true, result: run(given as never) as Result<Name> } : { ok: false, problem: `it has no ${name}` })
  }

  readonly #operations: OwnOperations = {
    ...this.#outbox.operations,
    ...this.#deliveries.operations,
    openRun: () => {
      const run = `run-${++this.#serial}`
      this.#runs.set(run, { save: '', seenMs: this.#nowMs() })
      return run
    },
    take: ({ run, key, account, name, room, isEdit, isQuiet, region, movesHome, mayCut, ...silence }) => {
      const own = this.#runs.get(run)
      if (own === undefined) return { kind: 'lost' }
      own.seenMs = this.#nowMs()
      const row = this.#rowOf(key, account)
      if (region !== undefined && row.home !== undefined && row.home !== region && !movesHome)
        return { kind: 'elsewhere', region: row.home }
      const { isWanted } = row
      const isBusy = row.run !== run && !this.#claim(row, silence)
      if (isBusy && isQuiet) row.isWanted = isWanted
      else if (isEdit) row.editMs = isBusy ? this.#nowMs() : undefined
      if (row.editMs !== undefined && Math.abs(this.#nowMs() - row.editMs) >= EDIT_WAIT_MS) row.editMs = undefined
      if (isBusy || (row.run !== run && row.editMs !== undefined)) return { kind: 'busy' }
      row.editMs = undefined
      if (row.run !== run) row.hold = ++this.#serial
      row.run = run
      row.isWanted = false
      row.isErased = false
      row.name = name ?? row.name
      row.room = room
      row.home = region ?? row.home
      if (isEdit) this.#liftBlame(row)
      const [scores, effects] = [this.#scoresOf(row), this.#outbox.ownedBy(key)]
      return {
        kind: 'taken',
        hold: row.hold,
        version: row.version,
        data: row.data,
        ...(mayCut && row.alarm && { sleptMs: Math.max(0, this.#nowMs() - row.alarm.tickMs) }),
        ...(scores.length > 0 && { scores }),
        ...(effects.length > 0 && { effects }),
        ...(this.#deliveries.pendingOf([key]).length > 0 && { hasDeliveries: true as const }),
        ...(row.blame !== undefined && { blame: { text: row.blame, nowMs: this.#nowMs() } }),
      }
    },
    blameRow: ({ key, entry }) => {
      const row = this.#rows.get(key)
      if (row !== undefined) this.#blame(row, entry)
      return null
    },
    save: (save) => {
      const { run, id, known, rows, seated = [] } = save
      const answer = this.#reclaim(save)
      if (answer !== undefined) return answer
      const state = this.#runs.get(run)
      if (state?.save === id) return 'saved'
      const changes = rows.map((change) => {
        const row = this.#rows.get(change.key)
        return { ...change, row: row?.run === run && row.hold === change.hold ? row : undefined }
      })
      if (changes.some(({ key, row, content }) => row && content && isWorldKey(key) && lacksPieces(row, content)))
        return 'incomplete'
      const erasures = seated.flatMap(({ account, erasedMs }) =>
        this.#operations.erasures({ accounts: [account] }).filter(({ atMs }) => atMs !== erasedMs),
      )
      if (erasures.length > 0) return { erasures }
      if (state === undefined || !known.includes(state.save)) return 'lost'
      if (changes.some(({ row, mayBeFree, heldAfter }) => !row && (!mayBeFree || heldAfter === state.save)))
        return 'lost'
      state.save = id
      for (const { key, row, content, frees } of changes) {
        if (row === undefined) continue
        if (frees) row.run = undefined
        if (content !== undefined) this.#write(key, row, content)
        if (content?.outbox !== undefined) this.#outbox.change(content.outbox)
        for (const settled of content?.settled ?? []) this.#deliveries.settle(settled)
        if (content?.receipt !== undefined) this.#deliveries.addReceipt(content.receipt)
      }
      this.#outbox.operations.addEffects({ effects: save.effects ?? [] })
      return 'saved'
    },
    endRun: ({ run, save }) => {
      if (this.#runs.get(run)?.save === save) this.#deleteRun(run)
      if (this.#evicted.get(run) === save) this.#evicted.delete(run)
      return null
    },
    renew: ({ runs, listsRows }) => {
      for (const [run, state] of this.#runs) if (runs.includes(run)) state.seenMs = this.#nowMs()
      const wanted = [...this.#rows].flatMap(([key, { run, hold, isWanted, editMs, isErased }]) =>
        isWanted && run !== undefined && runs.includes(run)
          ? [{ run, key, hold, ...(editMs !== undefined && { isEdit: true }), ...(isErased && { isErased }) }]
          : [],
      )
      const rows = [...(listsRows ? this.#rows : [])].flatMap(([key, { run = '', hold }]) =>
        runs.includes(run) ? { run, key, hold } : [],
      )
      const missing = runs.filter((run) => !this.#runs.has(run))
      const deliveries = this.#deliveries.waitingFor(runs)
      return {
        missing,
        wanted,
        clockMs: this.#nowMs(),
        ...(rows.length > 0 && { rows }),
        ...(deliveries.length > 0 && { deliveries }),
      }
    },
    worldStates: ({ after }) =>
      [...this.#rows]
        .filter(([key, { data }]) => key > after && isWorldKey(key) && data !== null)
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .slice(0, WORLDS_PER_READ)
        .flatMap(([key, row]) =>
          [{ ...row, serial: 0 }, ...(row.earlier ?? [])].map(({ serial, version, data }) => ({
            key,
            serial,
            version,
            data: data ?? '',
          })),
        ),
    worldPiece: ({ key, chain, at }) => this.#rows.get(key)?.chains?.get(chain)?.[at] ?? null,
    replaceWorld: ({ key, serial, version, data, content }) => {
      const row = this.#rows.get(key)
      const state = serial === 0 ? row : row?.earlier?.find((one) => one.serial === serial)
      if (row === undefined || state?.data !== data) return false
      Object.assign(state, { version: content.version, data: content.data })
      const chain = piecesOf({ version, data })?.chain ?? ''
      if (![row, ...(row.earlier ?? [])].some((one) => piecesOf(one)?.chain === chain)) row.chains?.delete(chain)
      return true
    },
    hasWorld: ({ key }) => typeof this.#rows.get(key)?.data === 'string',
    deleteWorld: ({ key, ...silence }) => {
      const row = this.#rows.get(key)
      if (row !== undefined && !this.#claim(row, silence)) return 'busy'
      if (row !== undefined)
        Object.assign(row, {
          version: 0,
          data: null,
          earlier: [],
          home: undefined,
          chains: undefined,
          alarm: undefined,
        })
      if (row !== undefined) this.#liftBlame(row)
      return 'deleted'
    },
    claimWakes: ({ game, region, limit }) => {
      const nowMs = this.#nowMs()
      const queue = [...this.#rows]
        .flatMap(([key, { alarm: wake }]) =>
          wake?.region === region && splitKey(key).name === game ? { key, wake } : [],
        )
        .sort((a, b) => a.wake.dueMs - b.wake.dueMs)
      const due = queue.filter(({ key, wake }) => wake.dueMs <= nowMs && !this.#isInUse(key)).slice(0, limit)
      for (const { wake } of due)
        wake.dueMs = nowMs + WAKE_RETRY_MS * 2 ** Math.min(MAX_WAKE_DOUBLINGS, wake.attempts++)
      const nextMs = queue.reduce((ms, { wake }) => Math.min(ms, wake.dueMs), Number.POSITIVE_INFINITY)
      const worlds = due.map(({ key, wake }) => ({ key, attempts: wake.attempts }))
      return { worlds, nextInMs: queue.length > 0 ? nextMs - nowMs : null }
    },
    moveWake: ({ key, region }) => {
      const wake = this.#rows.get(key)?.alarm
      if (wake !== undefined) wake.region = region
      return null
    },
    addPiece: ({ key, hold, chain, at, text }) => {
      const row = this.#rows.get(key)
      if (row?.hold !== hold || (row.run ?? row.data) === null) return null
      row.chains ??= new Map()
      const pieces = row.chains.get(chain) ?? []
      if (pieces.length === at) row.chains.set(chain, [...pieces, text])
      return null
    },
    readPieces: ({ key, hold, chain, head = '', from, count }) => {
      const row = this.#rows.get(key)
      if (row?.hold !== hold || row.run === undefined || !(row.data ?? '').startsWith(head)) return null
      if (chain === undefined) return [row.data?.slice(from * PIECE_LETTERS, (from + 1) * PIECE_LETTERS) ?? '']
      let letters = 0
      return (row.chains?.get(chain) ?? []).slice(from, from + count).filter(({ length }) => {
        letters += length
        return letters <= PIECE_LETTERS
      })
    },
    history: ({ key }) => {
      const { version = 0, data = null, earlier = [], run } = this.#rows.get(key) ?? {}
      const states = earlier.map(({ key: _key, hold, scores, ...state }) => state)
      const isHeld = run !== undefined
      return data === null && !isHeld ? null : { now: { version, data }, isHeld, states }
    },
    earlierStates: ({ from, limit }) =>
      [...this.#rows]
        .filter(([key, { earlier = [] }]) => key >= from && earlier.some(isConversion))
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .slice(0, limit)
        .flatMap(([, { earlier = [] }]) =>
          earlier.filter(isConversion).map(({ hold, data, scores, edit, ...state }) => state),
        ),
    earlierContent: ({ key, serial }) => {
      const state = this.#rows.get(key)?.earlier?.find((one) => one.serial === serial)
      return state === undefined ? null : { version: state.version, data: state.data, scores: state.scores }
    },
    logIn: ({ issuer, subject, guest, fresh, isAnonymous }) => {
      const known = this.#logins.find((login) => login.issuer === issuer && login.subject === subject)
      if (known !== undefined) return known.account
      const isFree = (account?: string | null): account is string =>
        typeof account === 'string' && !this.#operations.isAdopted({ account })
      const note = this.#logins.find((login) => login.issuer === NOTED + issuer && login.subject === subject)
      const account = [note?.account.slice(NOTED.length), guest].find(isFree) ?? fresh
      this.#logins = this.#logins.filter((login) => login !== note && login.account !== NOTED + account)
      if (!isAnonymous) this.#logins.push({ issuer, subject, account })
      else if (account !== fresh) this.#logins.push({ issuer: NOTED + issuer, subject, account: NOTED + account })
      return account
    },
    issuers: () => [...new Set(this.#logins.map(({ issuer }) => issuer))].filter((issuer) => !issuer.startsWith(NOTED)),
    isAdopted: ({ account }) => this.#logins.some((login) => login.account === account),
    exportAccount: ({ account }) => ({
      characters: this.#rowsOf(account).flatMap(([key, { version, data }]) =>
        data === null ? [] : [{ key, version, data }],
      ),
      scores: [...this.#boards].flatMap(([board, entries]) => {
        const entry = entries.get(account)
        return entry === undefined
          ? []
          : [
              {
                board,
                name: entry.name,
                score: entry.score,
                ...ratingOf(entry),
                ...(entry.isRemoved && { isRemoved: true as const }),
              },
            ]
      }),
      logins: this.#logins
        .filter((login) => [account, NOTED + account].includes(login.account))
        .map(({ issuer, subject }) => ({ issuer, subject })),
      ban: this.#activeBans().find(({ subject }) => subject === account) ?? null,
      ...this.#earlierOf(account),
      ...this.#placesOf(account),
    }),
    deleteAccount: ({ account, ...silence }) => {
      const rows = this.#rowsOf(account)
      for (const [, row] of rows) Object.assign(row, { editMs: undefined, isErased: true })
      if (rows.map(([, row]) => this.#claim(row, silence)).includes(false)) return 'busy'
      for (const [key] of rows) this.#rows.delete(key)
      for (const [key] of rows) this.#outbox.disown(key)
      this.#deliveries.erase(account)
      for (const entries of this.#boards.values()) entries.delete(account)
      this.#logins = this.#logins.filter((login) => ![account, NOTED + account].includes(login.account))
      this.#operators?.erased(account)
      this.#erasedMs.set(account, this.#nowMs())
      this.#banRevision++
      return 'deleted'
    },
    erasures: ({ accounts }) =>
      accounts.flatMap((account) => {
        const atMs = this.#erasedMs.get(account)
        return atMs === undefined ? [] : { account, atMs, agoMs: this.#nowMs() - atMs }
      }),
    ban: ({ subject, ms, reason }) => {
      this.#bans.set(subject, { untilMs: this.#nowMs() + (ms ?? Number.POSITIVE_INFINITY), reason })
      this.#banRevision++
      return null
    },
    bans: (given) => {
      const revision = String(this.#banRevision)
      return { nowMs: this.#nowMs(), revision, ...(given.revision !== revision && { bans: this.#activeBans() }) }
    },
    board: ({ board, limit, account }) => {
      const banned = new Set(this.#activeBans().map(({ subject }) => subject))
      const all = [...(this.#boards.get(board)?.values() ?? [])]
        .filter((entry) => !banned.has(entry.account) && !entry.isRemoved)
        .sort((a, b) => b.score - a.score || a.reached - b.reached || (a.account < b.account ? -1 : 1))
        .map((entry) => ({ account: entry.account, name: entry.name, score: entry.score }))
      return { top: all.slice(0, limit), own: all.find((entry) => entry.account === account) ?? null }
    },
    ratings: ({ board, accounts }) => accounts.map((account) => ratingOf(this.#boards.get(board)?.get(account))),
    rate: ({ match, board, initial, changes }) => {
      if (this.#results.has(match)) return false
      this.#results.add(match)
      const reached = ++this.#scoreSerial
      for (const { account, name, ...change } of changes) {
        const before = ratingOf(this.#boards.get(board)?.get(account)) ?? initial
        const [mu, sigma] = [before.mu + change.mu, Math.max(0.1, before.sigma + change.sigma)]
        this.#enter(board, { account, name, mu, sigma, score: mu - 3 * sigma, reached })
      }
      return true
    },
  }

  /** Gives an evicted run its rows back. Returns the save's answer, if that is settled already. */
  #reclaim({ run, id, known, reclaims }: Save): Result<'save'> | undefined {
    const lastSave = this.#evicted.get(run)
    if (reclaims === undefined || lastSave === undefined) return undefined
    if (!known.includes(lastSave)) return lastSave === id ? 'saved' : 'lost'
    const gone = reclaims.flatMap(({ key, hold }) => {
      const row = this.#rows.get(key)
      return row?.hold === hold && (row.account ?? row.data) !== null ? [] : key
    })
    if (gone.length > 0) return { lastSave, gone }
    this.#evicted.delete(run)
    this.#runs.set(run, { save: lastSave, seenMs: this.#nowMs() })
    for (const { key } of reclaims) Object.assign(this.#rows.get(key) ?? {}, { run, isWanted: false })
    return undefined
  }

  /** Whether a living save session holds the row. */
  #isInUse(key: string): boolean {
    return this.#nowMs() - (this.#runs.get(this.#rows.get(key)?.run ?? '')?.seenMs ?? -Infinity) < SILENT_MS
  }

  #wakeOf({ alarm: wake, home = '' }: Row, { ageMs, inMs, region = home }: WorldWake): Row['alarm'] {
    const tickMs = this.#nowMs() - ageMs
    // A world that is saved with overdue work has not got on, so its claim stays.
    if (inMs <= 0 && wake !== undefined && wake.attempts > 0) return { ...wake, region, tickMs }
    return { region, tickMs, dueMs: tickMs + inMs, attempts: 0 }
  }

  #blame(row: Row, entry: string): void {
    row.blame = `${Math.floor(this.#nowMs())} ${entry};${row.blame ?? ''}`.slice(0, MAX_BLAME_LENGTH)
  }

  #liftBlame(row: Row): void {
    if (row.blame !== undefined) this.#blame(row, `${row.hold} ${LIFTED}`)
  }

  /** Returns whether the row is free now. If it is not, marks it as wanted. */
  #claim(row: Row, { silentMs = Number.POSITIVE_INFINITY, clockMs }: Silence): boolean {
    const { run = '' } = row
    const holder = this.#runs.get(run)
    const nowMs = this.#nowMs()
    // The clock may have stepped back.
    if (holder !== undefined) holder.seenMs = Math.min(holder.seenMs, nowMs)
    if (holder !== undefined && Math.min(nowMs, clockMs ?? nowMs) - holder.seenMs >= silentMs) {
      this.#evicted.set(run, holder.save)
      this.#deleteRun(run)
    }
    row.isWanted = row.run !== undefined
    return !row.isWanted
  }

  #deleteRun(run: string): void {
    this.#runs.delete(run)
    for (const row of this.#rows.values()) if (row.run === run) row.run = undefined
  }

  #rowOf(key: string, account: string | undefined): Row {
    const row = this.#rows.get(key) ?? { account, run: undefined, isWanted: false, hold: 0, version: 0, data: null }
    this.#rows.set(key, row)
    return row
  }

  #rowsOf(account: string): [string, Row][] {
    return [...this.#rows].filter(([, row]) => row.account === account)
  }

  #write(key: string, row: Row, content: Written): void {
    const { account = '', hold, version, data, earlier = [] } = row
    const [atMs, newest, before] = [this.#nowMs(), earlier.at(-1), this.#scoresOf(row)]
    const { conversion, edit = '' } = content
    const isDue = account !== '' && (newest === undefined || Math.abs(atMs - newest.atMs) >= KEEP_EVERY_MS)
    const converted = conversion !== undefined || content.version !== version ? causeOf(key, content) : undefined
    const cause = converted ?? (edit !== '' ? 'edit' : isDue ? 'save' : undefined)
    const isKept = newest !== undefined && newest.cause === cause && newest.hold === hold && newest.edit === edit
    if (cause !== undefined && data !== null && (!isKept || cause === 'save')) {
      const serial = (newest?.serial ?? 0) + 1
      row.earlier = retainedStates([
        ...earlier,
        { key, serial, cause, atMs, version, hold, data, scores: before, edit },
      ])
    }
    Object.assign(row, { version: content.version, data: content.data })
    if (content.wake !== undefined) row.alarm = content.wake === null ? undefined : this.#wakeOf(row, content.wake)
    for (const chain of row.chains?.keys() ?? [])
      if (![row, ...(row.earlier ?? [])].some((state) => piecesOf(state)?.chain === chain)) row.chains?.delete(chain)
    if (content.boards === undefined) return
    const { name, scores, deleted } = content.boards
    row.name = name || row.name
    for (const { board } of before) {
      const entries = this.#boards.get(board)
      const isDeleted = deleted?.includes(board) ?? !Object.hasOwn(scores, board)
      if (isDeleted && !entries?.get(account)?.isRemoved) entries?.delete(account)
    }
    for (const [board, value] of Object.entries(scores)) {
      const base = this.#operators ? this.#operators.baseOf(board, account, value) : 0
      if (base === undefined) continue
      const score = value - base
      const entry = this.#boards.get(board)?.get(account)
      const reached = entry?.score === score ? entry.reached : ++this.#scoreSerial
      this.#enter(board, { account, name, score, base, reached, source: row })
    }
  }

  #scoresOf(row: Row): Score[] {
    return [...this.#boards].flatMap(([board, entries]) => {
      const entry = entries.get(row.account ?? '')
      return entry?.source === row && entry.mu === undefined
        ? { board, name: entry.name, score: entry.score + (entry.base ?? 0) }
        : []
    })
  }

  #placesOf(account: string) {
    const names = [...new Set(this.#rowsOf(account).flatMap(([, { name }]) => name ?? []))]
    const rooms = this.#rowsOf(account).flatMap(([, { run, room }]) => (run && room) ?? [])
    return { ...(names.length > 0 && { names }), ...(rooms.length > 0 && { rooms }) }
  }

  #earlierOf(account: string) {
    const states = this.#rowsOf(account).flatMap(([, { earlier = [] }]) => earlier)
    return states.length > 0 && { earlier: states.map(({ serial, hold, scores, edit, ...state }) => state) }
  }

  #enter(board: string, entry: Entry): void {
    const entries = this.#boards.get(board) ?? new Map<string, Entry>()
    this.#boards.set(board, entries.set(entry.account, { ...entries.get(entry.account), ...entry }))
  }

  #activeBans(): Ban[] {
    return [...this.#bans].flatMap(([subject, { untilMs, reason }]) => {
      const ms = untilMs - this.#nowMs()
      return ms > 0 ? [{ subject, ms: Number.isFinite(ms) ? ms : null, reason }] : []
    })
  }
}

function lacksPieces({ chains }: Row, content: Written): boolean {
  const pieces = piecesOf(content)
  return pieces !== undefined && (chains?.get(pieces.chain)?.length ?? 0) < pieces.count
}

function ratingOf({ mu, sigma }: Partial<Rating> = {}): Rating | null {
  return mu === undefined || sigma === undefined ? null : { mu, sigma }
}

type OwnOperations = Omit<
  Operations,
  keyof OperatorOperations | keyof HandoverOperations | keyof GuestOperations | 'swapShards'
>
