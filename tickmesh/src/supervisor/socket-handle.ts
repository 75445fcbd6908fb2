import type { Socket } from 'node:net'

/** What Node has inside a socket. Handing a connection to another process needs these two functions of it. */
export interface SocketHandle {
  readStop(): void
  /** Does nothing if it is closed already. */
  close(): void
}

export function handleOf(socket: Socket | undefined): SocketHandle | undefined {
  return (socket as { readonly _handle?: SocketHandle | null } | undefined)?._handle ?? undefined
}
