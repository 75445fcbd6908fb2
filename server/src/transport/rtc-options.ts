/** The option `webrtc` of `serve`: what it may contain, and how `node-datachannel` is configured by it. */
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { NetError } from '@tickmesh/shared'
import { type IceServersOption, MAX_CHANNEL_MESSAGE_BYTES, type NativeIceServer } from '@tickmesh/shared/internal'
import { checkedIceServers } from './rtc-ice-servers.ts'
import type { NativePeerConfig } from './rtc-native.ts'

export interface WebRtcOptions {
  /**
   * STUN and TURN servers for the server's own end, as `stun:host:port`, `turn:user:password@host:port` or
   * `{ urls, username, credential }`. None by default: a server that players can reach needs none. A function is called
   * for each player, such as `() => turnCredentials({ secret, urls })`.
   */
  readonly iceServers?: IceServersOption
  /**
   * The range of UDP ports to use. By default the operating system chooses. If `begin` and `end` are equal, all peers
   * share that port.
   */
  readonly portRange?: { readonly begin: number; readonly end: number }
  /**
   * The IP address at which players reach this machine, if it is not the machine's own: behind a one-to-one NAT, or in
   * a container. If there are several, such as one for IPv4 and one for IPv6, name them all.
   */
  readonly publicAddress?: string | readonly string[]
  /**
   * The UDP port at which players reach this server, if a container or router passes it on under another number. Needs
   * `publicAddress`, and a `portRange` of one port.
   */
  readonly publicPort?: number
  /**
   * The local IP address for the UDP ports, or a host name, which is resolved to IPv4 at the start. Default: the address
   * in the server option `host`, or all addresses except loopback if `host` is not set. If `host` is 127.0.0.1 because
   * a proxy runs on this machine, set this to 0.0.0.0.
   */
  readonly bindAddress?: string
  /** The most peers at a time, open or not; 1,000 by default. Further players connect by WebSocket. */
  readonly maxPeers?: number
}

/** If the server listens on one address only, WebRTC must not open ports on others. */
export function boundTo(host: string, webrtc: true | 'auto' | WebRtcOptions): WebRtcOptions {
  const bound = isIP(host) === 0 || host === '0.0.0.0' || host === '::' ? {} : { bindAddress: host }
  return { ...bound, ...(typeof webrtc === 'object' ? webrtc : {}) }
}

/** Replaces a host name in `bindAddress` by its address. Rejects with BAD_ARGUMENT if it has none. */
export async function withResolvedBind(options: WebRtcOptions): Promise<WebRtcOptions> {
  const { bindAddress } = options
  if (bindAddress === undefined || isIP(bindAddress) !== 0) return options
  const { address } = await lookup(bindAddress, 4).catch(() => {
    const problem = `webrtc.bindAddress is "${bindAddress}", but that name has no IPv4 address.`
    throw new NetError('BAD_ARGUMENT', problem, 'Use an IP address or a host name of this machine.')
  })
  return { ...options, bindAddress: address }
}

/** Throws BAD_ARGUMENT for options that cannot work. */
export function checkRtcOptions(options: WebRtcOptions): void {
  const { iceServers = [], portRange, publicPort, bindAddress, maxPeers } = options
  const wrong = (name: string, value: unknown, remedy: string): NetError =>
    new NetError('BAD_ARGUMENT', `webrtc.${name} is ${JSON.stringify(value)}, which is not valid.`, remedy)
  if (
    portRange !== undefined &&
    !(isPort(portRange.begin) && isPort(portRange.end) && portRange.begin <= portRange.end)
  )
    throw wrong('portRange', portRange, 'Use ports from 1 to 65,535, with begin not above end.')
  const addresses = publicAddresses(options)
  if (!addresses.every((address) => isIP(address) !== 0))
    throw wrong('publicAddress', options.publicAddress, 'Use an IP address; host names are not supported.')
  if (bindAddress !== undefined && isIP(bindAddress) === 0 && !/^[\w.-]+$/.test(bindAddress))
    throw wrong('bindAddress', bindAddress, 'Use an IP address or a host name, without a port.')
  if (publicPort !== undefined) {
    if (!isPort(publicPort)) throw wrong('publicPort', publicPort, 'Use a port from 1 to 65,535.')
    if (addresses.length === 0 || portRange === undefined || portRange.begin !== portRange.end) {
      const remedy = 'Set webrtc.publicAddress, too, and a webrtc.portRange of one port.'
      throw new NetError('BAD_ARGUMENT', `webrtc.publicPort is ${publicPort}, which has no effect alone.`, remedy)
    }
  }
  if (maxPeers !== undefined && !(maxPeers >= 0)) throw wrong('maxPeers', maxPeers, 'Use 0 or more.')
  if (typeof iceServers !== 'function') checkedIceServers(iceServers)
}

/** The addresses that the operator set. If there are none, players get those of the machine. */
export function publicAddresses({ publicAddress = [] }: WebRtcOptions): readonly string[] {
  return typeof publicAddress === 'string' ? [publicAddress] : publicAddress
}

export function nativeConfig(
  { portRange, bindAddress }: WebRtcOptions,
  iceServers: readonly (string | NativeIceServer)[],
): NativePeerConfig {
  return {
    iceServers: [...iceServers],
    maxMessageSize: MAX_CHANNEL_MESSAGE_BYTES,
    ...(bindAddress === undefined ? {} : { bindAddress }),
    ...(portRange === undefined ? {} : { portRangeBegin: portRange.begin, portRangeEnd: portRange.end }),
    ...(portRange?.begin !== undefined && portRange.begin === portRange.end ? { enableIceUdpMux: true } : {}),
  }
}

function isPort(port: number): boolean {
  return Number.isInteger(port) && port >= 1 && port <= 65_535
}
