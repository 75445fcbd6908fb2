/** What the bench and its process of real clients agree on, and functions that fill the rooms. */
import type { Timing } from '../client.ts'
import type { ActionMonitor, SeenActs } from './action-monitor.ts'

export type WorkloadId = 'waiting' | 'defaults' | 'keyboard'

/**
 * What a group of players measures. `server`: the full load, with different round trips. `clients`: their own CPU time and
 * latency, on loopback, with so few that they do not delay each other. `both`: all of that, at the full load on loopback.
 */
export type Pass = 'server' | 'clients' | 'both'

/** Passed to the process as JSON. */
export interface PlayersSetup {
  readonly workload: WorkloadId
  readonly pass: Pass
  /** The URL of the compiled module with the framework's client. */
  readonly client: string
  /** A cluster has one port for each shard. */
  readonly ports: readonly number[]
  readonly rooms: number
  /** Earlier players of this server have used the rooms with lower numbers. */
  readonly firstRoom: number
  readonly hz: number
  readonly link: 'webrtc' | undefined
  /** The time between two rolls in a room of the waiting players. */
  readonly rollMs: number
}

/** Players who have joined, and play. */
export interface Players {
  readonly watches: readonly ActionMonitor[]
  /** Ends the hurry of the warm-up, if the workload has one. */
  calmDown?(): void
  timings?(): readonly Timing[]
  onWebRtc?(): number
  leave?(): void
}

/** What all players did since `start`. Bytes are those of TCP's payload, and NaN on WebRTC. */
export interface PlayersFigures extends SeenActs {
  readonly wallMs: number
  readonly cpuMicros: number
  /** The share of the time in which the process was busy. */
  readonly busyShare: number
  /** The most players who used WebRTC, at the start or at the end. */
  readonly onWebRtc: number
  readonly bytesDown: number
  readonly bytesUp: number
  readonly states: number
  readonly lateInputs: number
  /** The timing of each client that reports one, taken at the start and at the end. */
  readonly timings: readonly Timing[]
  /** Why the first connection that ended did so. */
  readonly failure: string | undefined
}

const ROOMS_AT_ONCE = 4

export function roomId({ firstRoom }: PlayersSetup, number: number): string {
  return `room-${firstRoom + number}`
}

/** Fills a few rooms at a time, so that no server refuses the players as too many at once. */
export async function inBatches<Room>(
  rooms: number,
  fill: (number: number) => Promise<Room>,
  atOnce = ROOMS_AT_ONCE,
): Promise<Room[]> {
  const filled: Room[] = []
  while (filled.length < rooms) {
    const length = Math.min(atOnce, rooms - filled.length)
    filled.push(...(await Promise.all(Array.from({ length }, (_, index) => fill(filled.length + index)))))
  }
  return filled
}
