/**
 * Holds the matches of a single server to the promises of `keepMatches`:
 *
 * - After a deploy, a match resumes with the tick at which it stopped. After a kill, it loses at most a second.
 * - A kill undoes no act whose answer has reached a player, and the database fences no match unless it has faults.
 * - A match is lost only with its volume, or if the new build need not continue it.
 */
import type { LogLine } from '@tickmesh/server'
import type { RoomEpoch } from '@tickmesh/server/cluster'
import { TICK_RATE } from '../game/schema.ts'
import type { Play } from '../play/play.ts'
import type { KeptRoom, Restoring, TickRecord } from '../play/play-ground.ts'

const MAX_LOST_TICKS = TICK_RATE
const DATABASE_EVENTS = ['run-lost', 'handover-failed', 'saves-unfinished', 'work-unfinished']

export class KeptMatches {
  readonly counts = { resumedAfterStop: 0, resumedAfterKill: 0, refused: 0, lostWithVolume: 0 }
  /** Whether the newest server has a build that need not continue the matches. */
  mayRefuse = false
  readonly #play: Play
  readonly #hasDatabaseFaults: boolean
  readonly #rooms = new Map<string, { readonly core: KeptRoom; isStopped: boolean; lastActiveTick: number }>()
  readonly #endedRuns: string[] = []

  constructor(play: Play, hasDatabaseFaults: boolean) {
    this.#play = play
    this.#hasDatabaseFaults = hasDatabaseFaults
  }

  opened(core: KeptRoom, epoch: RoomEpoch): void {
    this.#play.witness.opened(core, epoch)
    this.#runs(core, epoch)
  }

  resume(id: string, epoch: RoomEpoch, replica: Restoring['replica'], restore: () => KeptRoom): KeptRoom {
    const { witness, stage } = this.#play
    const { isStopped = false, lastActiveTick = 0 } = this.#rooms.get(id) ?? {}
    if (replica.tick < lastActiveTick - MAX_LOST_TICKS)
      stage.accuse('match lost over a second', `${id} resumes after tick ${replica.tick}, but ran ${lastActiveTick}`)
    const excused = new Set(stage.matches.runsSetBack)
    const core = witness.restore({ epoch, replica, how: isStopped ? 'deploy' : 'restart' }, restore)
    // Unlike a cluster without standbys, a single server writes its journal before it answers or saves.
    for (const run of stage.matches.runsSetBack) if (!excused.has(run)) stage.matches.runsSetBack.delete(run)
    this.counts[isStopped ? 'resumedAfterStop' : 'resumedAfterKill']++
    this.#runs(core, epoch)
    return core
  }

  recorded(id: string, epoch: RoomEpoch, record: TickRecord): void {
    const room = this.#rooms.get(id)
    if (room === undefined) return
    if (record.stillTicks === undefined) room.lastActiveTick = record.tick
    this.#play.witness.recorded(room.core, epoch, record)
    // A room that wakes from the database begins a new record.
    this.#play.witness.committed(id, epoch, Number.POSITIVE_INFINITY, false)
  }

  /** Like `recorded`, for the tick that the room has just run. */
  copied(id: string, epoch: RoomEpoch, journal: Uint8Array, session: Uint8Array): void {
    this.recorded(id, epoch, { tick: this.#rooms.get(id)?.core.match.tick ?? 0, journal, session })
  }

  stopped(id: string): void {
    const room = this.#rooms.get(id)
    if (room !== undefined) room.isStopped = true
    this.#commit(id)
  }

  ended(id: string): void {
    this.#commit(id)
    this.#play.witness.ended(id)
    this.#endedRuns.push(this.#runOf(id))
  }

  volumeLost(ids: Iterable<string>): void {
    for (const id of ids) {
      this.counts.lostWithVolume++
      this.#lose(id, true)
    }
  }

  logged(line: LogLine): void {
    const { event, level, room = '' } = line
    // A room that has ended has no journal, so its last save is lost if the database is away during the stop.
    if (event === 'saves-unfinished') for (const run of this.#endedRuns) this.#play.stage.matches.runsSetBack.add(run)
    if (event === 'match-not-resumed' && this.mayRefuse) {
      this.counts.refused++
      this.#lose(room, this.#hasDatabaseFaults || this.#rooms.get(room)?.isStopped !== true)
    } else if (!this.#isExpected(event, level))
      this.#play.stage.accuse('error in a room', JSON.stringify(line).slice(0, 600))
  }

  /** Call this at the end, so that the last replay covers the matches that still run. */
  finish(): void {
    for (const { id } of this.#play.stage.running()) this.#commit(id)
  }

  #isExpected(event: string, level: LogLine['level']): boolean {
    if (DATABASE_EVENTS.includes(event)) return this.#hasDatabaseFaults
    if (event === 'effects-given-up') return this.mayRefuse
    return event !== 'match-not-resumed' && (level !== 'error' || this.#play.expectedErrors.includes(event))
  }

  #runs(core: KeptRoom, epoch: RoomEpoch): void {
    this.#rooms.set(core.id, { core, isStopped: false, lastActiveTick: 0 })
    this.#play.witness.committed(core.id, epoch, Number.POSITIVE_INFINITY, false)
  }

  #commit(id: string): void {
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
