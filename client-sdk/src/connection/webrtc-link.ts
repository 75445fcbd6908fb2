/** Opens a WebRTC link, for tools that import it directly. Pages load `webrtc-dial.ts` on demand instead. */
import type { DataChannelLink } from '@tickmesh/shared/internal'
import { type ConnectWebRtcOptions, connectWebRtc as connect } from './webrtc-dial.ts'
import { WEBRTC_PARTS } from './webrtc-parts.ts'

export function connectWebRtc(url: string, options: ConnectWebRtcOptions): Promise<DataChannelLink> {
  return connect(url, options, WEBRTC_PARTS)
}
