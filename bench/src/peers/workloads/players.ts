/** What the bench and its process of real clients agree on. */
import type { ClientsSetup } from '../../harness/clients.ts'
import type { Timing } from '../client.ts'
import type { ActionMonitor, SeenActs } from './action-monitor.ts'

export type WorkloadId = 'waiting' | 'defaults'

/**
 * What a group of players measures. `server`: the full load, with different round trips. `clients`: their own CPU time and
 * latency, on loopback, with so few that they do not delay each other. `both`: all of that, at the full load on loopback.
 */
export type Pass = 'server' | 'clients' | 'both'

export type PlayersSetup = PlayersPlan & ClientsSetup

export interface PlayersPlan {
  readonly workload: WorkloadId
  readonly pass: Pass
  readonly rooms: number
  /** Earlier players have used the rooms with lower numbers. */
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

export function roomId({ firstRoom }: PlayersSetup, number: number): string {
  return `room-${firstRoom + number}`
}
