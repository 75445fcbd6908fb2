/** Checks whether players can connect by WebRTC, if that is on. */
import { messageOf } from '@tickmesh/shared/internal'
import { PRIVATE_ADDRESSES, parseAddress } from '../connections/ip-range-set.ts'
import { addCommand } from '../platform/package-manager.ts'
import type { ServeOptions } from '../settings/serve-options.ts'
import { unusedTurn } from '../transport/rtc-ice-servers.ts'
import { loadRtcNative } from '../transport/rtc-native.ts'
import { boundTo, type WebRtcOptions, withResolvedBind } from '../transport/rtc-options.ts'
import { namedAddresses, ownAddresses } from '../transport/rtc-reachability.ts'
import { findPortFault } from '../transport/udp-diagnosis.ts'
import { type Finding, ok, problem, warning } from './finding.ts'

export interface WebRtcInfo {
  /** Why `node-datachannel` cannot be loaded. */
  readonly libraryFault?: string | undefined
  /** Why no UDP port can be opened. */
  readonly portFault?: string | undefined
  /** The addresses of this machine, without loopback ones. */
  readonly ownAddresses: readonly string[]
}

const BY_WEBSOCKET = 'Players connect by WebSocket instead, where each lost packet delays all later ones.'

export async function inspectWebRtc({ webrtc, host = '0.0.0.0' }: ServeOptions, isRunning: boolean): Promise<Finding> {
  const given = boundTo(host, webrtc ?? true)
  // A name without an address shows as a fault of the port.
  const options = await withResolvedBind(given).catch(() => given)
  const libraryFault = await loadRtcNative().then((native) => native.release(), messageOf)
  // A running server may have taken all ports itself.
  const portFault = isRunning ? undefined : await findPortFault(options)
  const seen = { libraryFault: libraryFault ?? undefined, portFault, ownAddresses: ownAddresses(false) }
  return checkWebRtc(options, seen, webrtc === 'auto')
}

export function checkWebRtc(options: WebRtcOptions, seen: WebRtcInfo, isOptional = false): Finding {
  const fault = isOptional ? warning : problem
  const { libraryFault, portFault, ownAddresses } = seen
  const { iceServers = [], portRange } = options
  if (libraryFault !== undefined)
    return fault(
      'WEBRTC_LIBRARY',
      `--webrtc is on, but node-datachannel cannot be loaded: ${libraryFault}.`,
      BY_WEBSOCKET,
      `Run "${addCommand('node-datachannel')}", or set --no-webrtc.`,
    )
  if (portFault !== undefined) {
    const remedy =
      'Set --webrtc-port-range to ports that are free, and --webrtc-bind-address to an address of this machine.'
    return fault('WEBRTC_PORTS', `No UDP port is free for WebRTC: ${portFault}.`, BY_WEBSOCKET, remedy)
  }
  const unused = typeof iceServers === 'function' ? undefined : unusedTurn(iceServers, portRange)
  if (unused !== undefined)
    return warning('WEBRTC_TURN', unused.problem, 'Players who need the relay stay on a WebSocket.', unused.remedy)
  const addresses = namedAddresses(options, ownAddresses)
  const isPublic = addresses.some((address) => !PRIVATE_ADDRESSES.has(parseAddress(address) ?? []))
  const ports = portRange === undefined ? 'all UDP ports' : `UDP ports ${portRange.begin} to ${portRange.end}`
  if (isPublic || typeof iceServers === 'function' || iceServers.length > 0)
    return ok('WEBRTC', `Players can connect by WebRTC, if the firewall opens ${ports}.`)
  return warning(
    'WEBRTC_PRIVATE',
    `WebRTC offers players only private addresses: ${addresses.join(', ') || 'none'}.`,
    `Players outside of this network cannot reach them. ${BY_WEBSOCKET}`,
    'Set --webrtc-public-address to the address at which players reach this machine.',
  )
}
