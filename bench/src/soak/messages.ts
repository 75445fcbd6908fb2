/** What the soak bench and its child processes agree on. */
import type { Transport } from '../hostile/messages.ts'
import type { IdleFigures } from './idle-figures.ts'

/**
 * How long the server keeps the seat of a player that vanished. This time is short, so that the server becomes idle
 * after each cycle.
 */
export const GRACE_MS = 1_500

export const LEAKS = ['heap', 'crumb', 'timer', 'listener'] as const

/**
 * Leaks that a test can add on purpose, and that the soak bench must find. Per join, `heap` leaks 2,000 objects and
 * `crumb` about 100 bytes.
 */
export type Leak = (typeof LEAKS)[number]

export interface SoakServerSetup {
  readonly transport: Transport
  readonly webrtc: boolean
  /** Leaks to add to each join on purpose, to test the soak itself. */
  readonly leaks: readonly Leak[]
}

export interface ServerHoldings extends IdleFigures {
  readonly rooms: number
  readonly sessions: number
  readonly peerConnections: number
  readonly roomsMade: number
  readonly resumes: number
  readonly resumesRefused: number
  /** False if the server was still busy when the wait timed out. */
  readonly cameToRest: boolean
}

export interface SoakCrowdSetup {
  readonly port: number
  readonly path: string
  readonly seed: number
  readonly webrtc: boolean
}

export interface CrowdCounts {
  readonly joins: number
  readonly spectators: number
  readonly leaves: number
  readonly kills: number
  readonly resumes: number
  readonly wrongSecrets: number
  readonly wrongSecretsRefused: number
  readonly webrtcJoins: number
  readonly failures: number
}
