/** A shard's journal folder, its siblings' folders on the same disk, and how the shard stops. */

import { basename, dirname, join } from 'node:path'
import { awaitHooks, quiesceRooms, UPDATING } from '../host/quiesce-rooms.ts'
import type { RoomHost } from '../host/room-host.ts'
import { describeDiskError } from '../log/disk-error.ts'
import type { Log } from '../log/log-line.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { CrashCountFile, crashNoteIn } from './crash-count-file.ts'
import { CrashLoopGuard, type CrashNote, noteUnder } from './crash-loop-guard.ts'
import { crashReporter } from './crashing-room-reporter.ts'
import { type Disk, REAL_DISK } from './file-system.ts'
import { freezeRoom } from './freeze-room-for-shutdown.ts'
import type { NoteJournal } from './journal-store.ts'
import type { MatchHistory } from './match-history.ts'
import { MatchHistoryFile } from './match-history-file.ts'
import { RestartJournals } from './restart-journals.ts'
import { hasJournals, siblingsOf } from './shard-folders.ts'
import { countUnwritten, STOP_MS } from './timeouts.ts'

export interface ShardJournalOptions {
  /** Set with `keepMatches`. */
  readonly journalDir?: string | undefined
  readonly codeHash?: string | undefined
  /** Whether all shards run on this machine. Their folders then lie side by side, and have their names. */
  readonly isOneMachine?: boolean
  /** How long a room that blocks a sibling waits for it. */
  readonly returnMs: number
  /** A simulated disk. It has no file `server`, so nothing guards against crash loops. */
  readonly disk?: Disk
  readonly timer: TickTimer
  readonly log: Log
}

type Members = readonly { readonly name: string; readonly life?: string }[]

export class ShardJournals {
  /** Undefined if the shard writes no journals. */
  readonly store: RestartJournals | undefined
  readonly crashes: CrashLoopGuard | undefined
  /** Whether other shards resume this shard's rooms from its folder. */
  readonly isShared: boolean
  readonly #options: ShardJournalOptions
  readonly #host: RoomHost
  readonly #note: NoteJournal
  readonly #crashCountFile: CrashCountFile | undefined
  readonly #historyFile: MatchHistoryFile | undefined
  readonly #lastWrites: unknown[] = []
  #siblings: Members = []
  #shardId: string | undefined
  /** The room that each absent sibling has blamed. The blame expires, because a retired sibling never returns. */
  readonly #blamed = new Map<string, { readonly room: string | undefined; readonly untilMs: number }>()

  constructor(options: ShardJournalOptions, host: RoomHost, note: NoteJournal, hasStandbys: boolean) {
    const { journalDir, isOneMachine = false, timer, disk = REAL_DISK } = options
    const isShared = journalDir !== undefined && isOneMachine
    this.isShared = isShared
    this.#options = options
    this.#host = host
    this.#note = note
    // Without `keepMatches`, only other shards keep this one's crash notes.
    if (journalDir === undefined && disk === REAL_DISK) {
      this.crashes = new CrashLoopGuard({ crashes: 0 }, () => {}, timer, crashReporter, options.codeHash)
      this.crashes.start()
    }
    if (journalDir === undefined) return
    const syncsAll = isShared && !hasStandbys
    const shard = isShared ? { id: () => this.#shardId, hasLease: host.runner.lease.mayAct } : undefined
    this.store = new RestartJournals(journalDir, note, { disk, shard, syncsAll })
    // A shared disk has one journal for each room, so none is stale.
    if (!isShared) this.#historyFile = new MatchHistoryFile(journalDir, disk, note)
    if (disk === REAL_DISK) this.#crashCountFile = new CrashCountFile(journalDir)
    this.crashes ??= this.#crashCountFile?.read(timer, options.codeHash).crashes
    host.runner.recovery?.deploys.deployed(this.#crashCountFile?.deployedMs)
    // After a crash of all shards, the first members also offer the rooms of a late sibling. Otherwise new rooms take
    // their names. After a clean stop, the supervisor admits no player until all shards are back.
    if (isShared && this.crashes?.followsCrash !== false)
      this.#siblings = siblingsOf(journalDir, disk)
        .filter((name) => hasJournals(this.#folderOf(name), disk))
        .map((name) => ({ name }))
  }

  get history(): MatchHistory | undefined {
    return this.#historyFile?.history
  }

  /** Call this with each membership, before the shard claims its copies. */
  membersChanged(members: Members): void {
    const { journalDir = '' } = this.#options
    if (!this.isShared) return
    const isAbsent = (name: string) => !members.some((member) => member.name === name)
    const shardId = members.find(({ name }) => name === basename(journalDir))?.life
    if (shardId !== this.#shardId) this.#findAbsentSiblings(isAbsent)
    this.#shardId = shardId
    const gone = this.#siblings.filter(({ name }) => isAbsent(name))
    this.#siblings = members.filter(({ name }) => name !== basename(journalDir))
    for (const { name } of this.#siblings) {
      this.store?.files.siblingJoined(this.#folderOf(name))
      // A sibling that was only blocked for a while has taken its blame back.
      if (this.#blamed.get(name)?.room !== undefined) this.crashes?.inherit(crashNoteIn(this.#folderOf(name)), name)
      this.#blamed.delete(name)
    }
    for (const { name } of gone) {
      this.store?.files.siblingLeft(this.#folderOf(name))
      const note = crashNoteIn(this.#folderOf(name))
      this.crashes?.inherit(note, name)
      this.#blame(name, note)
    }
  }

  /** A shard that joins has not seen which siblings were removed before. */
  #findAbsentSiblings(isAbsent: (name: string) => boolean): void {
    const { journalDir = '', disk = REAL_DISK } = this.#options
    try {
      for (const name of siblingsOf(journalDir, disk).filter(isAbsent)) {
        const folder = this.#folderOf(name)
        this.store?.files.siblingAbsent(folder)
        if (hasJournals(folder, disk)) this.#blame(name, crashNoteIn(folder))
      }
    } catch (error) {
      const { cause, remedy } = describeDiskError(error)
      this.#note('journal-failed', `cannot read ${dirname(journalDir)}: ${cause}. ${remedy}`)
    }
  }

  #folderOf(name: string): string {
    return join(dirname(this.#options.journalDir ?? ''), name)
  }

  #blame(sibling: string, note: CrashNote): void {
    const { timer, codeHash, returnMs } = this.#options
    // A room that has crashed another release resumes here at once. After a rollback, its shard would never return.
    const { room } = noteUnder(codeHash, note)
    this.#blamed.set(sibling, { room, untilMs: timer.nowMs() + returnMs })
  }

  /** A room that blocks its shard waits for that shard, which resumes it if it recovers, and refuses it after a restart. */
  isBlamed(id: string): boolean {
    return [...this.#blamed.values()].some(({ room, untilMs }) => room === id && this.#options.timer.nowMs() < untilMs)
  }

  /** Freezes and writes the chosen rooms. Other shards resume them once this one has left, or else the next process. */
  async release(isChosen: (id: string) => boolean, leftMs = 0): Promise<void> {
    const { timer, log } = this.#options
    const { runner } = this.#host
    const rooms = [...runner.rooms.values()].filter(({ id }) => isChosen(id))
    const hooks = awaitHooks(rooms, timer, leftMs)
    if (hooks !== undefined) await hooks
    await quiesceRooms(rooms, timer)
    for (const { id } of rooms) {
      if (!runner.rooms.has(id)) continue
      const last = freezeRoom(this.#host, id, log)
      this.#lastWrites.push(last !== undefined && this.store?.shelved(id, last))
      // Ending the room would free its saved rows, and the database would then refuse the resumed room.
      runner.dropRoom(id, UPDATING)
    }
  }

  /** Call this before the server ends its rooms. */
  stopping(leftMs = STOP_MS): Promise<void> | undefined {
    const { runner, games } = this.#host
    // On the last shard of a version, the matches that no other version can take have had their time, and end.
    if (runner.state === 'outdated') return undefined
    const keep = () => void this.#lastWrites.push(...(this.store?.keep(games.upgrader.withWayBack) ?? []))
    return this.release(() => true, leftMs).then(keep)
  }

  /** Call this before the shard leaves the cluster. A slow disk gets `withinMs`. Returns whether all rooms are stored. */
  async close(withinMs = STOP_MS): Promise<boolean> {
    const { timer, log } = this.#options
    const untilMs = timer.nowMs() + withinMs
    const unwritten = await countUnwritten(timer, untilMs, this.#lastWrites)
    await countUnwritten(timer, untilMs, [this.store?.close().then(() => this.#historyFile?.close())])
    const message = `the last state of ${unwritten} matches is not on disk. They resume from a standby or an older journal, or end.`
    if (unwritten > 0) log({ level: 'error', event: 'matches-stored', message })
    this.crashes?.stop()
    this.#crashCountFile?.close()
    return unwritten === 0
  }
}
