/** The figures of one measurement of one server, and the check that is the same for all servers. */
import { MAX_BUSY_SHARE } from '../../../tickmesh/src/commands/bench/client-load.ts'
import { percentile } from '../figures.ts'
import type { ServerFigures } from '../harness/measured-process.ts'
import type { SeenMoves } from './movement-monitor.ts'

/** A move is in time if the other players have it this long after it was sent. */
export const IN_TIME_MS = 250
/** This leaves room for a server whose timer is `setInterval`, which drifts by about a millisecond a tick. */
export const MIN_SHARE = 0.95

/** What the process with the simulated players counted during a measurement. */
export interface Played {
  readonly players: number
  readonly wallMs: number
  readonly cpuMicros: number
  readonly clientsBusyShare: number
  readonly states: number
  readonly inputs: number
  /** The mean of the real clients. */
  readonly bytesPerClient: number
  readonly moves: readonly SeenMoves[]
}

export type Turn = ReturnType<typeof turnOf>

export function turnOf(hz: number, server: ServerFigures, played: Played) {
  const { players, wallMs, moves } = played
  const due = (players * hz * wallMs) / 1000
  const agesMs = moves.flatMap((room) => room.agesMs)
  return {
    players,
    /** CPU time of the server, as a share of one core. */
    cpuShare: server.cpuMicros / 1000 / server.wallMs,
    microsPerClientTick: server.cpuMicros / server.clientTicks,
    bytesPerClientPerSecond: played.bytesPerClient / (wallMs / 1000),
    rssMb: server.rssMb,
    tickLatenessP99Ms: server.tickLatenessP99Ms,
    moveAgeP50Ms: percentile(agesMs, 0.5),
    moveAgeP99Ms: percentile(agesMs, 0.99),
    movesSeen: agesMs.length,
    movesUnseen: moves.reduce((total, room) => total + room.unseen, 0),
    sawNoMotion: moves.reduce((total, room) => total + room.sawNoMotion, 0),
    /** Ticks that ran, states that arrived and inputs that were sent, each divided by the number that was due. */
    ticksShare: server.clientTicks / ((players * hz * server.wallMs) / 1000),
    statesShare: played.states / due,
    inputsShare: played.inputs / due,
    /** CPU time of the process with the simulated players, as a share of one core. */
    loadCpuShare: played.cpuMicros / 1000 / wallMs,
    clientsBusyShare: played.clientsBusyShare,
  }
}

/** Returns why a measurement fails the check, or undefined if it passes. */
export function problemOf(turn: Turn): string | undefined {
  // This comes first, because simulated players who are too slow also cause most of the other problems.
  if (turn.inputsShare < MIN_SHARE || turn.clientsBusyShare > MAX_BUSY_SHARE) return 'load process full'
  if (turn.movesUnseen > 0 || turn.movesSeen === 0) return 'moves not seen'
  if (turn.sawNoMotion > 0) return 'no motion seen'
  if (turn.moveAgeP99Ms > IN_TIME_MS) return 'moves late'
  if (turn.ticksShare < MIN_SHARE) return 'ticks missing'
  if (turn.statesShare < MIN_SHARE) return 'states missing'
  return undefined
}
