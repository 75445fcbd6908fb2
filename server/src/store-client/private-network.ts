/** Tells whether a connection stays in a private network. The connected address decides, because a name can point anywhere. */
import { BlockList, isIPv6, type Socket } from 'node:net'

const RANGES = [
  ...['127.0.0.0/8', '::1/128', '169.254.0.0/16', 'fe80::/10'],
  ...['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7'],
  // The shared address space is not routed on the internet. Tailscale and some Kubernetes clusters use it.
  '100.64.0.0/10',
  // Google Kubernetes Engine gives these addresses to the Services within a cluster.
  '34.118.224.0/20',
]

const familyOf = (address: string) => (isIPv6(address) ? 'ipv6' : 'ipv4')

const PRIVATE = new BlockList()
for (const range of RANGES) {
  const [address = '', bits] = range.split('/')
  PRIVATE.addSubnet(address, Number(bits), familyOf(address))
}

/** False for a socket that is not connected. */
export function isInPrivateNetwork({ remoteAddress = '' }: Pick<Socket, 'remoteAddress'>): boolean {
  const [address = ''] = remoteAddress.split('%')
  return PRIVATE.check(address, familyOf(address))
}

/** Destroys a new socket before it sends a byte, if it connects to a public address. */
export function keepInPrivateNetwork(socket: Socket, refusal: () => Error): Socket {
  return socket.prependOnceListener('connect', () => {
    if (!isInPrivateNetwork(socket)) socket.destroy(refusal())
  })
}
