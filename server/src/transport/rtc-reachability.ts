/**
 * Whether a player can reach the addresses that it would get for WebRTC. On a rented machine these are often private
 * addresses, and every player would keep trying a connection that cannot open.
 */
import { networkInterfaces } from 'node:os'
import type { RequestSource } from '../connections/connection-guard.ts'
import { LOOPBACK, PRIVATE_ADDRESSES, parseAddress } from '../connections/ip-range-set.ts'
import { publicAddresses, type WebRtcOptions } from './rtc-options.ts'

/** Returns the addresses that players get. With ICE servers there are more, which only the library knows. */
export function namedAddresses(options: WebRtcOptions, own?: readonly string[]): readonly string[] {
  const chosen = publicAddresses(options)
  if (chosen.length > 0) return chosen
  const { bindAddress = '::' } = options
  if (bindAddress !== '::' && bindAddress !== '0.0.0.0') return [bindAddress]
  return (own ?? ownAddresses(false)).filter((address) => bindAddress === '::' || !address.includes(':'))
}

/** Empty if the system does not tell them, as with `RestrictAddressFamilies` of systemd. Node throws in that case. */
export function ownAddresses(withLoopback: boolean): readonly string[] {
  try {
    const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses)
    return own.filter(({ internal }) => withLoopback || !internal).map(({ address }) => address)
  } catch {
    return []
  }
}

/** The player's address, or that of the farthest proxy that is known to be a proxy. Empty if a proxy hides it. */
export function playerAddress({ peer, forwardedFor }: Pick<RequestSource, 'peer' | 'forwardedFor'>): string {
  return forwardedFor?.split(',').at(-1)?.trim() ?? peer
}

export function canReach(addresses: readonly string[], player: string): boolean {
  const from = parseAddress(player)
  return addresses.some((address) => {
    const to = parseAddress(address) ?? []
    if (LOOPBACK.has(to)) return from !== undefined && LOOPBACK.has(from)
    return from === undefined || PRIVATE_ADDRESSES.has(from) || !PRIVATE_ADDRESSES.has(to)
  })
}
