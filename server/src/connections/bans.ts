/** Refuses banned addresses and identities to enter. To remove a player who is already in a room, kick it. */
import { NetError } from '@tickmesh/shared'
import { countedAs, parseAddress } from './address.ts'

const NOBODY: ReadonlySet<string> = new Set()

export class Bans {
  private readonly source: () => ReadonlySet<string> | undefined
  private known: ReadonlySet<string> = NOBODY
  /** The banned addresses. An IPv6 address is stored as its /64 network. */
  private addresses: ReadonlySet<string> = NOBODY

  /**
   * `source` returns the banned addresses and identities: a new set object when they change, until then the same one.
   */
  constructor(source: () => ReadonlySet<string> | undefined) {
    this.source = source
  }

  /** Throws JOIN_REFUSED if the address is banned. An IPv6 address is given as its network: `2001:db8:1:2::/64`. */
  refuseAddress(address: string): void {
    const known = this.source() ?? NOBODY
    if (known !== this.known) {
      this.known = known
      this.addresses = new Set([...known].map(asCounted))
    }
    if (this.known.size > 0 && this.addresses.has(address)) throw banned()
  }

  /** Throws JOIN_REFUSED if the identity, or its `id`, is banned. Only strings and numbers can be banned. */
  refuseIdentity(identity: unknown): void {
    const subject = typeof identity === 'object' && identity !== null && 'id' in identity ? identity.id : identity
    if (typeof subject !== 'string' && typeof subject !== 'number') return
    if (this.source()?.has(String(subject)) === true) throw banned()
  }
}

/** A ban on one IPv6 address applies to its whole /64 network. */
function asCounted(subject: string): string {
  const groups = parseAddress(subject.replace(/\/64$/, ''))
  return groups === undefined ? subject : countedAs(groups)
}

function banned(): NetError {
  return new NetError('JOIN_REFUSED', 'you are banned from this game.', 'Ask its operators to lift the ban.')
}
