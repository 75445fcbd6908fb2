/** Opens a WebRTC link at once, without loading its code on demand. */
import { type ConnectWebRtcOptions, connectWebRtc as connect } from '../src/connection/webrtc-dial.ts'
import { WEBRTC_PARTS } from '../src/connection/webrtc-parts.ts'

export const connectWebRtc = (url: string, options: ConnectWebRtcOptions) => connect(url, options, WEBRTC_PARTS)
