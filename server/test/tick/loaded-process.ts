/** The real tick loop, overload governors and CPU headroom, with rooms that only take time. */
import { TickLoadMonitor } from '../../src/room/match/tick-load-monitor.ts'
import { type TickHandle, TickLoop } from '../../src/tick/tick-loop.ts'
import type { Timeline } from '../../src/tick/tick-schedule.ts'
import { BusyMachine } from './busy-machine.ts'

/** The share of a room's work that its snapshots take, including what the sockets do for them between ticks. */
const SNAPSHOT_SHARE = 0.6
const SOCKET_SHARE = 0.2
const LOOK_EVERY_MS = 250

export interface RoomKind {
  /** The share of a core that the room takes with all its snapshots. */
  readonly share: number
  readonly rate?: number
  /** The ticks of a batch, and of a snapshot. */
  readonly batchTicks?: number
}

export class LoadedRoom {
  readonly handle: TickHandle
  readonly pace: TickLoadMonitor
  readonly batchTicks: number
  share: number
  /** After this tick, the room is idle until it is woken. */
  idlesAt = -1
  /** Since the last `watch`. */
  seen = { highestLevel: 0, ticks: 0, snapshots: 0, lateMs: 0 }
  readonly #machine: BusyMachine

  constructor({ machine, loop }: LoadedProcess, { share, rate = 60, batchTicks = 3 }: RoomKind, timeline?: Timeline) {
    this.#machine = machine
    this.share = share
    this.batchTicks = batchTicks
    this.pace = new TickLoadMonitor('room', 1000 / rate, () => {})
    this.handle = timeline ? loop.addPaused(this, rate, timeline, batchTicks) : loop.add(this, rate, 1, batchTicks)
  }

  tick(tick: number, lateMs: number, isShortOfTime: boolean): void {
    const [machine, { governor }] = [this.#machine, this.pace]
    const [startMs, tickMs] = [machine.nowMs(), (this.share * 1000) / this.handle.rate]
    machine.work(tickMs * (1 - SNAPSHOT_SHARE))
    if (tick % (this.batchTicks * governor.snapshotDivisor) === 0) {
      machine.work(this.batchTicks * tickMs * (SNAPSHOT_SHARE - SOCKET_SHARE))
      machine.wakeAt(machine.nowMs(), () => machine.work(this.batchTicks * tickMs * SOCKET_SHARE))
      this.seen.snapshots++
      this.seen.lateMs += lateMs
    }
    this.pace.measure(machine.nowMs() - startMs, lateMs, isShortOfTime)
    if (tick === this.idlesAt) this.handle.idle(tick, Number.MAX_SAFE_INTEGER)
    this.seen.ticks++
    this.seen.highestLevel = Math.max(this.seen.highestLevel, governor.level)
  }

  timelineShifted(): void {}
}

export class LoadedProcess {
  readonly machine = new BusyMachine()
  readonly loop = new TickLoop(this.machine, {
    onFailure(_room, error) {
      throw error
    },
  })
  rooms: LoadedRoom[] = []

  constructor(maxBusyShare = 0.8) {
    const look = (): void => {
      const { machine, rooms } = this
      const isDegraded = rooms.filter(({ pace }) => pace.governor.level > 0).length > rooms.length / 2
      const times = { nowMs: machine.nowMs(), idleMs: machine.waitedMs(), starvedMs: this.loop.backlog.starvedMs }
      this.loop.headroom.cpu.look({ ...times, limit: maxBusyShare, isDegraded, isCrowded: true })
      machine.wakeAt(machine.nowMs() + LOOK_EVERY_MS, look)
    }
    look()
  }

  /** Opens rooms that batch their ticks, and together take `share` of the core. */
  open(count: number, kind: RoomKind, apartMs = 0): LoadedRoom[] {
    return Array.from({ length: count }, () => {
      const room = new LoadedRoom(this, { ...kind, share: kind.share / count })
      room.handle.batch(room.batchTicks)
      this.rooms.push(room)
      this.machine.pass(apartMs)
      return room
    })
  }

  /** Lets time pass, and returns what happened to `rooms` meanwhile. */
  watch(ms: number, rooms = this.rooms) {
    for (const room of rooms) room.seen = { highestLevel: 0, ticks: 0, snapshots: 0, lateMs: 0 }
    const lostBefore = this.loop.lostPlayed.total
    this.machine.pass(ms)
    const sum = (key: keyof LoadedRoom['seen']) => rooms.reduce((all, { seen }) => all + seen[key], 0)
    return {
      highestLevel: Math.max(...rooms.map(({ seen }) => seen.highestLevel)),
      lostShare: (this.loop.lostPlayed.total - lostBefore) / sum('ticks'),
      snapshotsPerSecond: (1000 * sum('snapshots')) / ms / rooms.length,
      /** How late the average snapshot's tick started. */
      lateMs: sum('lateMs') / sum('snapshots'),
      isFull: this.loop.headroom.isFull,
    }
  }
}
