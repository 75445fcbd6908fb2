/** Cuts the identities in a crash file down to what the replay needs. `authenticate` may have returned a token. */
import { NetError } from '@tickmesh/shared'
import { isRecord } from '@tickmesh/shared/internal'
import type { IdentityNote } from '../../room/players/session-state.ts'

/** The server's own properties of `Identity`. The replay finds a player's character by its `id`. */
const OWN_PROPERTIES = ['id', 'isGuest', 'hasLogin']

/** Throws BAD_ARGUMENT. */
export function checkCrashIdentity(names: unknown = []): void {
  if (Array.isArray(names) && names.every((name) => typeof name === 'string')) return
  const remedy = "List properties of player.identity, such as ['role', 'claims.name']."
  throw new NetError('BAD_ARGUMENT', `crashIdentity is ${JSON.stringify(names)}.`, remedy)
}

export class CrashIdentities {
  /** The properties that `cut` has left out. */
  readonly leftOut = new Set<string>()
  readonly #kept: readonly string[]

  constructor(declared: readonly string[] = []) {
    this.#kept = [...OWN_PROPERTIES, ...declared]
  }

  /** A string or a number is the account's id, and stays. */
  cut({ identity, ticketId: _ticketId, travelId: _travelId, ...who }: IdentityNote): IdentityNote {
    if (identity === undefined) return who
    return { ...who, identity: typeof identity === 'object' && identity !== null ? this.#pick(identity, '') : identity }
  }

  #pick(from: object, prefix: string): object {
    const entries = Object.entries(from).flatMap(([name, value]: [string, unknown]) => {
      const path = prefix + name
      if (this.#kept.includes(path)) return [[name, value]]
      if (isRecord(value) && this.#kept.some((kept) => kept.startsWith(`${path}.`)))
        return [[name, this.#pick(value, `${path}.`)]]
      this.leftOut.add(path)
      return []
    })
    return Object.fromEntries(entries)
  }
}
