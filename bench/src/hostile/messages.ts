/** What the attack run and its child processes agree on. */
import type { ServeOptions } from '@tickmesh/server'

export type Transport = NonNullable<ServeOptions['transport']>

export interface ServerSetup {
  readonly transport: Transport
  readonly webrtc: boolean
  /**
   * A fault that a test adds on purpose, shortly after the measurement begins: the server exits, throws an error, or
   * blocks for 400 ms.
   */
  readonly fault?: 'exit' | 'throw' | 'stall'
}

/**
 * What the server measured since the last `start`. Memory, rooms and connections are the current values.
 * Dropped peers, log lines and errors are counted since the server started.
 */
export interface ServerFigures {
  /** How late each tick of the honest players' room started. */
  readonly honestLatenessMs: readonly number[]
  /**
   * How late each tick of the honest players' room started, not counting the time that the server waited for a CPU core
   * that other processes used.
   */
  readonly honestOwnLatenessMs: readonly number[]
  /** The 99th percentile of how late ticks started, in all rooms, including those of the attackers. */
  readonly tickLatenessP99Ms: number
  readonly ticks: number
  readonly wallMs: number
  readonly cpuMicros: number
  /** Memory of the whole process, measured after garbage collection. */
  readonly rssMb: number
  readonly heapMb: number
  readonly rooms: number
  readonly connections: number
  readonly peersDropped: number
  readonly logLines: number
  readonly errors: number
  readonly firstErrors: readonly string[]
}

export interface HonestSetup {
  readonly url: string
  readonly seed: number
  readonly players: number
}

export interface HonestFigures {
  readonly connected: number
  readonly disconnects: number
  readonly reasons: readonly string[]
  /**
   * The ticks that the players have played since `start`. Each has an input that can be late, also if several
   * share a message. Clients leave out unchanged inputs, but these players turn their aim all the time.
   */
  readonly inputs: number
  readonly lateInputs: number
  readonly drawnFrames: number
  readonly starvedFrames: number
  readonly stalls: number
  readonly cpuMicros: number
  readonly wallMs: number
}

/** The most that all attackers together may send per second. */
export interface Intensity {
  readonly kiloBytes: number
  readonly messages: number
  readonly connects: number
}

export interface AttackerSetup {
  readonly port: number
  readonly path: string
  readonly seed: number
  readonly attacks: readonly string[]
  readonly intensity: Intensity
}
