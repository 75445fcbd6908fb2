import { Impairment } from '@tickmesh/shared/internal'

/** The simulated network between the players and the in-browser server. By default it has no latency or loss. */
export interface LocalNetwork {
  /** Round trip time in ms, without jitter. */
  readonly rttMs?: number
  /** Each message takes a random additional time from 0 to half of this, in each direction. */
  readonly jitterMs?: number
  /** The share of lost packets, such as 0.05. As with a WebSocket, what they carried arrives late. */
  readonly loss?: number
}

/** Models one direction of the network. */
export function directionOf({ rttMs = 0, jitterMs = 0, loss = 0 }: LocalNetwork, seed: number): Impairment {
  return new Impairment({
    seed,
    delayMs: rttMs / 2,
    jitterMs: jitterMs / 4,
    jitterShape: 'uniform',
    loss,
    lossBurst: 3,
  })
}
