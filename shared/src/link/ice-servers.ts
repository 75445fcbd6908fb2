/**
 * STUN and TURN servers, as authors name them, and as the library `node-datachannel` takes them. Browsers take them
 * almost as they are.
 */
import { NetError } from '../errors/error.ts'

/** A STUN or TURN server, in the form that `RTCPeerConnection` has for it. */
export interface IceServer {
  /** Such as `turn:turn.example.com:3478`, or several of them. */
  readonly urls: string | readonly string[]
  readonly username?: string
  readonly credential?: string
}

/** STUN and TURN servers. A string can include the credentials: `turn:user:password@host:port`. */
export type IceServers = readonly (string | IceServer)[]

/** A function is called again for each connection, because credentials expire. */
export type IceServersOption = IceServers | (() => IceServers | Promise<IceServers>)

/** A server as `node-datachannel` takes it. */
export interface NativeIceServer {
  readonly hostname: string
  readonly port: number
  readonly username?: string
  readonly password?: string
  readonly relayType?: 'TurnUdp'
}

const URL_FORM = /^(stun|turns?):(\[[\da-f:.]+\]|[\w.-]+)(?::(\d{1,5}))?(?:\?transport=(udp|tcp))?$/i
const USUAL_PORT = 3_478

/**
 * Leaves out what the library cannot use: TURN over TCP or TLS. Throws BAD_ARGUMENT for a URL that is neither of a STUN
 * nor of a TURN server.
 */
export function nativeIceServers(servers: IceServers): (string | NativeIceServer)[] {
  return servers.flatMap((server): (string | NativeIceServer)[] => {
    if (typeof server === 'string') return [server]
    const urls = typeof server.urls === 'string' ? [server.urls] : server.urls
    return urls.flatMap((url) => nativeIceServer(url, server))
  })
}

function nativeIceServer(url: string, { username = '', credential = '' }: IceServer): NativeIceServer[] {
  const found = URL_FORM.exec(url)
  if (found === null) {
    const remedy =
      'Write it like stun:stun.example.com:3478 or turn:turn.example.com:3478, and put credentials into username and credential.'
    // Errors get into logs, so they show no credentials.
    const shown = url.replace(/:.*@/, ':[redacted]@')
    throw new NetError('BAD_ARGUMENT', `"${shown}" is not the URL of a STUN or TURN server.`, remedy)
  }
  const [, scheme = '', host = '', port = USUAL_PORT, transport = 'udp'] = found
  const where = { hostname: host.replace(/^\[|\]$/g, ''), port: Number(port) }
  if (scheme.toLowerCase() === 'stun') return [where]
  if (scheme.toLowerCase() === 'turns' || transport.toLowerCase() === 'tcp') return []
  return [{ ...where, username, password: credential, relayType: 'TurnUdp' }]
}
