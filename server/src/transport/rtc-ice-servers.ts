/** Keeps the list of ICE servers for new peers. If the option is a function, it is called again for each of them. */

import { NetError } from '@tickmesh/shared'
import {
  type IceServers,
  type IceServersOption,
  type NativeIceServer,
  nativeIceServers,
} from '@tickmesh/shared/internal'
import pTimeout from 'p-timeout'

/** A function that takes longer than this does not delay the player any more. */
const PATIENCE_MS = 1_000

/** Translates a list for the native library. Throws BAD_ARGUMENT for a server that the library would refuse. */
export function checkedIceServers(servers: IceServers): readonly (string | NativeIceServer)[] {
  const wrong = servers.findIndex((server) => typeof server === 'string' && !/^(stun|turns?):./.test(server))
  if (wrong === -1) return nativeIceServers(servers)
  // The message does not show the server, which may contain a password.
  const remedy = 'Write ICE servers as stun:host:port, turn:user:password@host:port or { urls, username, credential }.'
  throw new NetError('BAD_ARGUMENT', `webrtc.iceServers has a wrong server at index ${wrong}.`, remedy)
}

/** Says why the native library would use none of the list's TURN servers. Undefined if it uses one, or none is listed. */
export function unusedTurn(servers: IceServers, portRange?: { readonly begin: number; readonly end: number }) {
  const urls = servers.flatMap((server) => (typeof server === 'string' ? server : server.urls))
  const relays = urls.filter((url) => /^turns?:/i.test(url))
  if (relays.length === 0) return undefined
  const ignores = 'The server ignores the TURN servers of webrtc.iceServers, because'
  if (relays.every((url) => /^turns:|\?transport=(tcp|tls)$/i.test(url)))
    return { problem: `${ignores} it can reach them only over UDP.`, remedy: 'Add a turn: URL without ?transport=tcp.' }
  if (portRange === undefined || portRange.begin !== portRange.end) return undefined
  return {
    problem: `${ignores} all players share UDP port ${portRange.begin}.`,
    remedy: 'If players cannot reach that port, remove webrtc.portRange, or give it a port for each player.',
  }
}

export class RtcIceServers {
  readonly #option: IceServersOption
  readonly #onFailure: (error: unknown) => unknown
  current: readonly (string | NativeIceServer)[] = []
  /** The same list, as the option has named it. */
  named: IceServers = []

  /** `onFailure` gets errors of the function. */
  constructor(option: IceServersOption, onFailure: (error: unknown) => unknown) {
    this.#option = option
    this.#onFailure = onFailure
    if (typeof option !== 'function') this.#use(option)
  }

  #use(servers: IceServers): void {
    this.current = checkedIceServers(servers)
    this.named = servers
  }

  /** Asks the function again. If it fails or takes too long, the servers that it named before are kept. */
  async refresh(): Promise<void> {
    const option = this.#option
    if (typeof option !== 'function') return
    const limit = { milliseconds: PATIENCE_MS, message: `it took longer than ${PATIENCE_MS} ms` }
    try {
      this.#use(await pTimeout(Promise.resolve(option()), limit))
    } catch (error) {
      this.#onFailure(error)
    }
  }
}
