/**
 * The parts of the client that the code for WebRTC gets passed in. That code is loaded on demand. If it imported them,
 * bundlers would move them into a chunk of their own, and every client would download more.
 */
import { NetError } from '@tickmesh/shared'
import { fromWebSocketClose, messageOf, toWebSocketClose, truncateUtf8 } from '@tickmesh/shared/internal'
import { remedyFor } from './connect-error-hints.ts'
import { withDefaultPath } from './default-path.ts'

export const WEBRTC_PARTS = {
  NetError,
  messageOf,
  remedyFor,
  withDefaultPath,
  toWebSocketClose,
  fromWebSocketClose,
  truncateUtf8,
}

export type WebRtcParts = typeof WEBRTC_PARTS
