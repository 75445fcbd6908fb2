import { NetError } from '@tickmesh/shared'
import type { Limits } from '../connections/limits.ts'
import type { Log } from '../log/log-line.ts'
import { boundTo, type WebRtcOptions } from './rtc-options.ts'
import { type RtcRouteOptions, RtcSignallingRoute } from './rtc-signalling-route.ts'
import { RtcTransport } from './rtc-transport.ts'

export interface RtcOptions {
  /** If this is undefined, WebRTC is off, and clients that ask for it are told to use a WebSocket. */
  readonly webrtc?: true | 'auto' | WebRtcOptions
  readonly host?: string
  readonly udpHost?: string
  readonly isRtcOptional?: boolean
}

export interface RtcSettings extends Omit<RtcRouteOptions, 'bodyTimeoutMs' | 'transport'> {
  readonly limits: Limits
  readonly onDefect: (error: unknown) => void
  readonly log: Log
}

/** Rejects with BAD_ARGUMENT for wrong options, and with BAD_STATE if `node-datachannel` is required but does not load. */
export async function setUpRtc(options: RtcOptions, settings: RtcSettings): Promise<RtcSignallingRoute> {
  const { webrtc, host = '', udpHost = host } = options
  const { limits, onDefect, log } = settings
  if (typeof webrtc === 'string' && webrtc !== 'auto')
    throw new NetError('BAD_ARGUMENT', `webrtc is "${webrtc}", which is not valid.`, 'Use true, "auto" or an object.')
  const isOptional = webrtc === 'auto' || (typeof webrtc === 'object' && options.isRtcOptional === true)
  const warn = (message: string) => log({ level: 'warn', event: 'webrtc-failed', message })
  const transport =
    webrtc === undefined
      ? undefined
      : await RtcTransport.load({
          webrtc: boundTo(udpHost, webrtc),
          maxMessageBytes: limits.maxMessageBytes,
          maxBufferedBytes: limits.maxBufferedBytes,
          openTimeoutMs: limits.handshakeMs,
          onDefect,
          reportsOnce: isOptional,
          onTrouble: isOptional ? warn : (message) => log({ level: 'error', event: 'webrtc-failed', message }),
          onUnreached: warn,
        }).catch((error: unknown) => {
          if (!isOptional || !(error instanceof NetError)) throw error
          return void warn(`Players connect by WebSocket, because ${error.text}`)
        })
  return new RtcSignallingRoute({ ...settings, bodyTimeoutMs: limits.handshakeMs, transport, isOptional })
}
