/** A compared server in its own process, and the measurement of it under load. */
import { setTimeout as wait } from 'node:timers/promises'
import { busyMeter } from '../../../tickmesh/src/commands/bench/client-load.ts'
import { type ServerChild, startServerChild } from '../child.ts'
import { stopwatch } from '../cpu-time.ts'
import { sum } from '../figures.ts'
import { Crowd } from '../load/crowd.ts'
import { PLAYERS_PER_ROOM } from '../load/load-game.ts'
import type { MeasuredServer } from '../load/measured-process.ts'
import { settle, type WarmUp, warmUp } from '../load/warm-up.ts'
import type { Contender } from './contenders.ts'
import { type Turn, turnOf } from './measurement.ts'
import { MovementMonitor } from './movement-monitor.ts'
import { PeerPlayer } from './peer-player.ts'

export interface Load {
  readonly rooms: number
  /** The least time that all play before the measurement begins. */
  readonly settleMs: number
  readonly measureMs: number
}

/** This many rooms have real clients, whose moves are checked. */
export const WATCHED_ROOMS = 2
/** A move that a player has not seen this long after the measurement counts as lost. */
const LAST_MOVES_MS = 5000
/** How long to wait until a server has closed its empty rooms. */
const ROOMS_END_MS = 700
/** The players are counted from this long after the server has begun to measure. */
const SERVER_BEGINS_MS = 150

interface WatchedRoom {
  readonly watch: MovementMonitor
  readonly crowd: Crowd
}

export class RunningServer {
  private readonly contender: Contender
  private readonly child: ServerChild<MeasuredServer>
  private crowds = 0

  private constructor(contender: Contender, child: ServerChild<MeasuredServer>) {
    this.contender = contender
    this.child = child
  }

  static async start(contender: Contender): Promise<RunningServer> {
    return new RunningServer(contender, await startServerChild<MeasuredServer>(contender.script, contender.setup))
  }

  get pid(): number {
    return this.child.pid
  }

  /** The players join, play until the server is warm, and leave. Throws if a player cannot join. */
  warmUp(rooms: number, fixedSeconds: number | undefined): Promise<WarmUp> {
    return this.withPlayers(rooms, () => warmUp(() => this.child.ask('codeBytes'), fixedSeconds))
  }

  /** The players join, are measured, and leave. Throws if a player cannot join, or loses its connection. */
  measure(load: Load): Promise<Turn> {
    return this.withPlayers(load.rooms, async (crowds, watched) => {
      await settle(() => this.child.ask('codeBytes'), load.settleMs)
      return this.whilePlaying(load, crowds, watched)
    })
  }

  stop(): Promise<void> {
    return this.child.stop()
  }

  private async withPlayers<Result>(
    rooms: number,
    use: (crowds: readonly Crowd[], watched: readonly WatchedRoom[]) => Promise<Result>,
  ): Promise<Result> {
    const { contender } = this
    const { port } = this.child
    const { hz } = contender.setup
    const first = this.watchedRoom(0)
    const last = this.watchedRoom(1)
    const light = new Crowd(this.nextName(), hz, (room, seed) => contender.lightPlayer({ port, room, hz }, seed))
    const crowds = [first.crowd, light, last.crowd]
    try {
      // A server may send to its players in the order of their joining. So the first and the last room are watched.
      await first.crowd.resize(1)
      await light.resize(rooms - WATCHED_ROOMS)
      await last.crowd.resize(1)
      return await use(crowds, [first, last])
    } finally {
      for (const crowd of crowds) crowd.end()
      await wait(ROOMS_END_MS)
    }
  }

  /**
   * A crowd spreads its inputs over the tick. So each watched room is a crowd of its own: otherwise its players would
   * all send at one moment of the server's tick, and the age of their moves would depend on that moment.
   */
  private watchedRoom(number: number): WatchedRoom {
    const { contender } = this
    const { port } = this.child
    const { hz } = contender.setup
    const watch = new MovementMonitor(PLAYERS_PER_ROOM)
    let players = 0
    const crowd = new Crowd(this.nextName(), hz, (room) => {
      const index = players++
      return new PeerPlayer(contender.connect, { port, room, hz }, number * PLAYERS_PER_ROOM + index, { watch, index })
    })
    return { watch, crowd }
  }

  private nextName(): string {
    return `${this.contender.setup.kind}-${this.crowds++}`
  }

  private async whilePlaying(load: Load, crowds: readonly Crowd[], watched: readonly WatchedRoom[]): Promise<Turn> {
    const counts = () => ({
      states: sum(crowds.map((crowd) => crowd.counts.states)),
      inputs: sum(crowds.map((crowd) => crowd.counts.inputs)),
      bytes: sum(watched.map(({ crowd }) => crowd.counts.bytesIn)),
    })
    await this.child.ask('start')
    await wait(SERVER_BEGINS_MS)
    const before = counts()
    const spent = stopwatch()
    const busyShare = busyMeter()
    const fromMs = performance.now()
    await wait(load.measureMs)
    const toMs = performance.now()
    const { cpuMicros } = spent()
    const clientsBusyShare = busyShare()
    const after = counts()
    const figures = await this.child.ask('figures')
    const seenMoves = () => watched.map(({ watch }) => watch.between(fromMs, toMs))
    do await wait(200)
    while (seenMoves().some(({ unseen }) => unseen > 0) && performance.now() < toMs + LAST_MOVES_MS)
    for (const crowd of crowds) crowd.throwFailure()
    return turnOf(this.contender.setup.hz, figures, {
      players: load.rooms * PLAYERS_PER_ROOM,
      wallMs: toMs - fromMs,
      cpuMicros,
      clientsBusyShare,
      states: after.states - before.states,
      inputs: after.inputs - before.inputs,
      bytesPerClient: (after.bytes - before.bytes) / (WATCHED_ROOMS * PLAYERS_PER_ROOM),
      moves: seenMoves(),
    })
  }
}
