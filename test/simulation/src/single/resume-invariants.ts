/**
 * Holds the matches of a single server to the promises of `keepMatches`:
 *
 * - After a deploy, a match resumes with the tick at which it stopped. After a kill, it loses at most a second.
 * - A kill undoes no act whose answer has reached a player, and the database fences no match unless it has faults.
 * - A match is lost only with its volume, or if the new build need not continue it.
 * - A match goes back further only to a restored disk, or to its last handover if its volume is lost.
 */
import type { LogLine } from '@tickmesh/server'
import type { RoomEpoch } from '@tickmesh/server/cluster'
import { TICK_RATE } from '../game/schema.ts'
import type { KeptRoom, Restoring, TickRecord } from '../play/gameplay-api.ts'
import type { GameplayDriver } from '../play/gameplay-driver.ts'

const MAX_LOST_TICKS = TICK_RATE
/** The errors that a troubled disk explains. A hook stays unfinished if it awaits `room.save()`, which waits for the disk. */
const DISK_EVENTS = ['journal-failed', 'matches-stored', 'work-unfinished']
const DATABASE_EVENTS = ['run-lost', 'handover-failed', 'saves-unfinished', 'work-unfinished']

export class ResumeInvariants {
  readonly counts = { resumedAfterStop: 0, resumedAfterKill: 0, refused: 0, lostWithVolume: 0, resumedFromOlderCopy: 0 }
  /** Whether the newest server has a build that need not continue the matches. */
  mayRefuse = false
  /** Whether a journal or the database has gone back. The feature `saves` checks that the fence hits only such runs. */
  mayFence = false
  readonly #play: GameplayDriver
  readonly #hasDatabaseFaults: boolean
  readonly #rooms = new Map<
    string,
    { core: KeptRoom; isStopped: boolean; mayLackSaves: boolean; readonly activeTicks: number[] }
  >()
  #mayBeDamaged = false
  readonly #killedUnderOtherBuild = new Set<string>()
  /** The rooms that have not resumed since they were opened. */
  readonly #opened = new Set<string>()
  /** The tick after which each room was last stopped for a deploy. */
  readonly #stoppedTicks = new Map<string, number>()
  /** The rooms whose newest copy is gone, and where an older one may be. */
  readonly #olderCopies = new Map<string, 'handover' | 'backup'>()

  constructor(play: GameplayDriver, hasDatabaseFaults: boolean) {
    this.#play = play
    this.#hasDatabaseFaults = hasDatabaseFaults
  }

  opened(core: KeptRoom, epoch: RoomEpoch): void {
    this.#play.witness.opened(core, epoch)
    this.#runs(core, epoch)
    this.#opened.add(core.id)
  }

  resume(id: string, epoch: RoomEpoch, replica: Restoring['replica'], restore: () => KeptRoom): KeptRoom {
    const { witness, stage } = this.#play
    const { isStopped = false, activeTicks = [] } = this.#rooms.get(id) ?? {}
    const older = this.#olderCopies.get(id)
    if (older === 'backup' || (older === 'handover' && replica.tick === this.#stoppedTicks.get(id))) {
      const core = witness.restore({ epoch, replica, how: 'restart' }, restore)
      this.counts.resumedFromOlderCopy++
      this.mayFence = true
      this.#runs(core, epoch)
      return core
    }
    // A room that wakes from the database jumps from tick 0 to that of its world.
    const match = stage.matches.of(id)
    const keptTick = replica.tick === 0 && match?.continued.wake === 1 ? match.first.base.tick : replica.tick
    // The ticks that an idle room has skipped are no play.
    if (new Set(activeTicks.filter((tick) => tick > keptTick)).size > MAX_LOST_TICKS)
      stage.accuse(
        'match lost over a second',
        `${id} resumes after tick ${replica.tick}, but ran ${activeTicks.at(-1)}`,
      )
    const excused = new Set(stage.matches.runsSetBack)
    const core = witness.restore({ epoch, replica, how: isStopped ? 'deploy' : 'restart' }, restore)
    // Unlike a cluster without standbys, a single server writes its journal before it answers or saves.
    for (const run of stage.matches.runsSetBack) if (!excused.has(run)) stage.matches.runsSetBack.delete(run)
    // A handover also has ended matches, which no server has stopped.
    if (core.closePolicy.haveHooksRun) this.#stoppedTicks.set(id, core.match.tick)
    this.counts[isStopped ? 'resumedAfterStop' : 'resumedAfterKill']++
    this.#runs(core, epoch)
    return core
  }

  rewound(core: KeptRoom): void {
    const room = this.#rooms.get(core.id)
    if (room !== undefined) room.core = core
    this.#play.witness.rewound(core)
  }

  recorded(id: string, epoch: RoomEpoch, record: TickRecord): void {
    const room = this.#rooms.get(id)
    if (room === undefined) return
    // Movement goes on while the disk is behind, but the players have no confirmation of it.
    if (record.stillTicks === undefined && !this.#play.diskTrouble.isRecent) room.activeTicks.push(record.tick)
    this.#play.witness.recorded(room.core, epoch, record)
    // A room that wakes from the database begins a new record.
    this.#play.witness.committed(id, epoch, Number.POSITIVE_INFINITY, false)
  }

  /** A tick has run without a record. The last replay fails if no later record stands for it. */
  deferred(id: string, epoch: RoomEpoch, tick: number): void {
    this.recorded(id, epoch, { tick, journal: new Uint8Array(0), session: new Uint8Array(0) })
  }

  recordedLater(id: string, journal: Uint8Array): void {
    this.#play.stage.matches.of(id)?.records.addDeferred(journal)
  }

  /** Call this for each new build. It may refuse a killed match that no server has resumed yet, as during a database outage. */
  released(takesAll: boolean): void {
    const { stage } = this.#play
    this.mayRefuse = !takesAll
    for (const [id, { isStopped }] of this.#rooms)
      if (!isStopped && stage.matches.of(id)?.over === undefined && stage.roomOf(id) === undefined)
        this.#killedUnderOtherBuild.add(id)
  }

  /** A stop on a full disk is like a kill. */
  notStored(id: string): void {
    this.diedUnwritten(id)
    this.mayRefuse ||= this.#play.has('versions')
  }

  stopped(id: string): void {
    const room = this.#rooms.get(id)
    if (room === undefined) return
    room.isStopped = true
    // A stop leaves the saves to the next server if the database or the disk is slow, or if the room is suspended.
    room.mayLackSaves = this.#hasDatabaseFaults || this.#play.diskTrouble.isRecent || room.core.lifecycle.isHeld
    this.#stoppedTicks.set(id, room.core.match.tick)
    this.#commit(id)
  }

  ended(id: string): void {
    this.#commit(id)
    this.#play.witness.ended(id)
  }

  volumeLost(ids: Iterable<string>): void {
    this.#play.stage.matches.excuseAll('lost volume')
    for (const id of ids) {
      this.counts.lostWithVolume++
      this.#lose(id, true)
    }
    // Only this volume has recorded that a stopped match was refused, so the handover may still have that one, too.
    for (const [id, { isStopped }] of this.#rooms)
      if (!isStopped || this.#play.stage.matches.of(id)?.over === 'lost') this.#olderCopies.set(id, 'handover')
  }

  /** A new room may die before its first write, as long as it has welcomed no player. */
  diedUnwritten(id: string): void {
    const { stage } = this.#play
    const match = stage.matches.of(id)
    if (this.#opened.has(id) && !stage.pages().some((page) => page.match === match)) this.#lose(id, false)
  }

  diskWentBack(why: 'restored volume' | 'power cut'): void {
    this.#play.stage.matches.excuseAll(why)
    this.#mayBeDamaged ||= why === 'power cut'
    for (const id of this.#rooms.keys()) {
      this.#lose(id, true)
      this.#olderCopies.set(id, 'backup')
    }
  }

  /** The handover outranks an older disk's journals, except those of matches that had ended, which it does not list. */
  diskWentBackAfterHandover(): void {
    const { matches } = this.#play.stage
    for (const id of this.#rooms.keys()) {
      if (matches.of(id)?.over === undefined) continue
      for (const { room, key } of matches.all) if (room === id) matches.excuses.add(key, 'restored volume')
      this.#olderCopies.set(id, 'backup')
    }
  }

  logged(line: LogLine): void {
    const { event, room = '' } = line
    const { matches } = this.#play.stage
    const isExcused =
      this.#killedUnderOtherBuild.has(room) || matches.excuses.for(matches.of(room)?.key ?? '', 'match') !== undefined
    // An older copy may be of any earlier build.
    const mayRefuse = this.mayRefuse || isExcused || (this.#olderCopies.has(room) && this.#play.has('versions'))
    // This line is about an earlier match in the room. The ledger and the saves show whether that has lost anything.
    if (line.message.startsWith('the ended match') && (this.#mayBeDamaged || this.#play.has('versions'))) return
    if (event === 'match-not-resumed' && mayRefuse) {
      this.counts.refused++
      this.#lose(room, this.#rooms.get(room)?.mayLackSaves !== false)
    } else if (!this.#isExpected(line, mayRefuse))
      this.#play.stage.accuse('error in a room', JSON.stringify(line).slice(0, 600))
  }

  /** Call this at the end, so that the last replay covers the matches that still run. */
  finish(): void {
    for (const { id } of this.#play.stage.running()) this.#commit(id)
  }

  #isExpected(line: LogLine, mayRefuse: boolean): boolean {
    const { event, level, message } = line
    if (this.#mayBeDamaged && (event === 'journal-damaged' || event === 'journal-unreadable')) return true
    if (DISK_EVENTS.includes(event) && this.#play.diskTrouble.isRecent) return true
    if (event === 'handover-failed' && message.includes('the disk has not taken'))
      return this.#play.diskTrouble.isRecent
    if (event === 'run-lost' && this.mayFence) return true
    // A kill can cut the last record short. `resume` checks what the match has lost.
    if (event === 'journal-damaged') return message.includes('cannot be read after tick')
    if (DATABASE_EVENTS.includes(event)) return this.#hasDatabaseFaults
    if (event === 'effects-given-up' && mayRefuse) return true
    return event !== 'match-not-resumed' && (level !== 'error' || this.#play.expects(line))
  }

  #runs(core: KeptRoom, epoch: RoomEpoch): void {
    this.#olderCopies.delete(core.id)
    this.#opened.delete(core.id)
    this.#killedUnderOtherBuild.delete(core.id)
    this.#rooms.set(core.id, { core, isStopped: false, mayLackSaves: true, activeTicks: [] })
    this.#play.witness.committed(core.id, epoch, Number.POSITIVE_INFINITY, false)
  }

  #commit(id: string): void {
    this.#rooms.get(id)?.core.backup.recordDeferred()
    const match = this.#play.stage.matches.of(id)
    match?.committed(match.epoch, match.newestTick, true)
  }

  #lose(id: string, mayLackSaves: boolean): void {
    const { matches } = this.#play.stage
    matches.ended(id, 'lost')
    if (mayLackSaves) matches.runsSetBack.add(this.#runOf(id))
  }

  #runOf(id: string): string {
    return this.#rooms.get(id)?.core.saves?.run.id ?? ''
  }
}
