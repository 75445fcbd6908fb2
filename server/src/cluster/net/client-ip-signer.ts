/**
 * When a shard proxies a client to another shard, it sends the client's IP address in a header of the WebSocket
 * handshake. Otherwise all proxied clients would seem to have the same address, and the limits for one address would
 * apply to all of them together. The header has a time limit, and a signature made with a key of the cluster.
 */
import { createHmac, timingSafeEqual } from 'node:crypto'
import type { RequestSource } from '../../connections/connection-guard.ts'
import type { Keyring } from './keyring.ts'

const GOOD_MS = 15_000
const MAX_LENGTH = 256
/** A signed address: its time limit in ms since 1970, the IP address and the signature, with spaces between them. */
const FORM = /^(\d{1,16}) (\S{1,64}) ([A-Za-z0-9_-]{43})$/
const LOOPBACK = /^(::ffff:)?127\.|^::1$/

export class ClientIpSigner {
  private readonly keyring: Pick<Keyring, 'derive' | 'encrypts'>
  private readonly wallMs: () => number

  constructor(keyring: Pick<Keyring, 'derive' | 'encrypts'>, wallMs: () => number) {
    this.keyring = keyring
    this.wallMs = wallMs
  }

  issue(address: string): string {
    const payload = `${Math.round(this.wallMs()) + GOOD_MS} ${address}`
    const [key = Buffer.alloc(0)] = this.keyring.derive('tickets', 'vouchers')
    return `${payload} ${sign(key, payload).toString('base64url')}`
  }

  /**
   * Returns the client's IP address if a shard of this cluster has signed it, otherwise undefined. In a cluster without
   * keys, anyone could forge the signature, so it is accepted only on direct connections from this machine.
   */
  addressOf(
    signedAddress: string,
    { peer, forwardedFor }: Pick<RequestSource, 'peer' | 'forwardedFor'>,
  ): string | undefined {
    if (!this.keyring.encrypts && (forwardedFor !== undefined || !LOOPBACK.test(peer))) return undefined
    const { address, untilMs } = this.read(signedAddress) ?? { untilMs: 0 }
    const leftMs = untilMs - this.wallMs()
    return leftMs > 0 && leftMs <= 2 * GOOD_MS ? address : undefined
  }

  /**
   * Signs an address again, with a time limit by this shard's own clock. Call it only if a shard has just sent the
   * address over a connection that proves who it is. The clocks of the two machines may then differ.
   */
  renewed(signedAddress: string): string | undefined {
    const known = this.read(signedAddress)
    return known && this.issue(known.address)
  }

  /** Returns undefined if no shard of this cluster has signed the text. */
  private read(signedAddress: string): { readonly address: string; readonly untilMs: number } | undefined {
    const parts = signedAddress.length > MAX_LENGTH ? null : FORM.exec(signedAddress)
    if (parts === null) return undefined
    const [, until = '', address = '', signature = ''] = parts
    const payload = `${until} ${address}`
    const given = Buffer.from(signature, 'base64url')
    const isGenuine = this.keyring.derive('tickets', 'vouchers').some((key) => {
      const right = sign(key, payload)
      return right.length === given.length && timingSafeEqual(right, given)
    })
    return isGenuine ? { address, untilMs: Number(until) } : undefined
  }
}

function sign(key: Buffer, payload: string): Buffer {
  return createHmac('sha256', key).update(payload).digest()
}
