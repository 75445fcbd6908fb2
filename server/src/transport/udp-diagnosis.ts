/** Finds out whether a UDP port can be opened, and why not, by trying it. The native WebRTC library only says that it failed. */
import { createSocket } from 'node:dgram'
import { isIP } from 'node:net'
import type { WebRtcOptions } from './rtc-options.ts'

/** Returns what is wrong and what to do, as two sentences for the server's log. */
export async function udpProblem(options: WebRtcOptions): Promise<string> {
  return explainUdpError(await findPortFault(options), options)
}

/** Opens one UDP port of the range for a moment. Returns the code of the error if that is impossible. */
export async function findPortFault({ portRange, bindAddress }: WebRtcOptions): Promise<string | undefined> {
  const { begin, end } = portRange ?? { begin: 0, end: 0 }
  for (let port = begin; ; port++) {
    const fault = await tryToBind(port, bindAddress)
    const mayTryNext = port < end && (fault === 'EADDRINUSE' || fault === 'EACCES')
    if (!mayTryNext) return fault
  }
}

/** `code` is undefined if a port could be opened. */
export function explainUdpError(code: string | undefined, { bindAddress, portRange }: WebRtcOptions): string {
  const { begin = 0, end = 0 } = portRange ?? {}
  switch (code) {
    case 'EADDRINUSE':
      return begin === end
        ? `UDP port ${begin} is taken by another program. Stop it, or choose another port in webrtc.portRange.`
        : `All UDP ports from ${begin} to ${end} are taken. Let webrtc.portRange have more ports, or only one, which all players share.`
    case 'EADDRNOTAVAIL':
      return `${bindAddress} is no address of this machine. Set webrtc.bindAddress to one that it has, and webrtc.publicAddress to the one that players reach.`
    case 'EMFILE':
    case 'ENFILE':
      return `This process may not open more files and sockets (${code}). Raise its limit, such as LimitNOFILE of systemd or ulimit -n.`
    case 'EACCES':
      return `This process may not open UDP port ${begin} (EACCES). Choose ports from 1024 in webrtc.portRange.`
    case undefined:
      return 'A moment later there was a free port again. If this comes back, let webrtc.portRange have more ports, or only one, which all players share.'
    default:
      return `The operating system says ${code}. Look at webrtc.bindAddress and webrtc.portRange.`
  }
}

/** Opens a UDP port for a moment. Returns the code of the error, or undefined if that worked. */
function tryToBind(port: number, address: string | undefined): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket(isIP(address ?? '') === 6 ? 'udp6' : 'udp4')
    socket.once('error', (error: NodeJS.ErrnoException) => {
      socket.close()
      resolve(error.code ?? error.message)
    })
    socket.bind({ port, exclusive: true, ...(address === undefined ? {} : { address }) }, () => {
      socket.close(() => resolve(undefined))
    })
  })
}
