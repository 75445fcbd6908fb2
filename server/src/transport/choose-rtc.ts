import type { Limits } from '../connections/limits.ts'
import type { Log } from '../log/log-line.ts'
import { boundTo, type WebRtcOptions } from './rtc-options.ts'
import { RtcRoute, type RtcRouteOptions } from './rtc-route.ts'
import { RtcTransport } from './rtc-transport.ts'

export interface RtcOptions {
  /** If this is undefined, WebRTC is off, and clients that ask for it are told to use a WebSocket. */
  readonly webrtc?: true | WebRtcOptions
  readonly host?: string
}

export interface RtcSettings extends Omit<RtcRouteOptions, 'bodyTimeoutMs' | 'transport'> {
  readonly limits: Limits
  readonly onDefect: (error: unknown) => void
  readonly log: Log
}

/** Rejects with BAD_STATE if `node-datachannel` cannot be loaded, and with BAD_ARGUMENT for wrong options. */
export async function setUpRtc(options: RtcOptions, settings: RtcSettings): Promise<RtcRoute> {
  const { webrtc, host = '' } = options
  const { limits, onDefect, log } = settings

  const transport =
    webrtc === undefined
      ? undefined
      : await RtcTransport.load({
          webrtc: boundTo(host, webrtc),
          maxMessageBytes: limits.maxMessageBytes,
          maxBufferedBytes: limits.maxBufferedBytes,
          openTimeoutMs: limits.handshakeMs,
          onDefect,
          onTrouble: (message) => log({ level: 'error', event: 'webrtc-failed', message }),
        })
  return new RtcRoute({ ...settings, bodyTimeoutMs: limits.handshakeMs, transport })
}
