/** The `network` option of `testMatch`. */
import { isSlowDevice, type NetworkProfile } from '@tickmesh/shared/internal'
import { loadTrace } from '../traces/load-trace.ts'
import type { Path } from './lab.ts'

/** The network between a player and the server. */
export interface TestNetwork {
  /**
   * A realistic network with stalls, such as `'wifi'`, `'lte'` or `'starlink'`, or the path of a trace file. It starts
   * when the player joins. The other values add to it.
   */
  readonly profile?: NetworkProfile | (string & {}) | undefined
  /** `'slow'`: each display frame blocks the client for 30 ms. */
  readonly device?: 'slow' | undefined
  /** Round trip time in ms; 50 by default, or 0 with a `profile`. */
  readonly rttMs?: number
  /** Each packet takes up to this much longer, in ms; 0 by default. */
  readonly jitterMs?: number
  /** Share of packets that get lost, 0 to 1; 0 by default. Over a WebSocket they are only late. */
  readonly loss?: number
  /** The transport; `'websocket'` by default. */
  readonly link?: 'websocket' | 'webrtc'
}

/** The player's values override those of the match. A string is short for `{ profile }`. */
export function pathOf(match: TestNetwork | string, player: TestNetwork | string = {}): Path {
  const [first, second] = [match, player].map((one): TestNetwork => (typeof one === 'string' ? { profile: one } : one))
  const { profile, device, rttMs, jitterMs = 0, loss = 0, link = 'websocket' } = { ...first, ...second }
  return {
    rttMs: rttMs ?? (profile === undefined ? 50 : 0),
    jitterMs,
    ordered: link === 'websocket',
    ...(loss !== 0 && { loss }),
    ...(profile !== undefined && { trace: loadTrace(profile) }),
    ...(isSlowDevice(device) && { device }),
  }
}
