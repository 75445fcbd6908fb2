/**
 * A twin is a run that differs from another only in secrets. Pages that may not see them must get the same bytes in both,
 * at the same moments.
 */
import { crc32 } from '@tickmesh/shared/internal'
import { teamOf } from './game/schema.ts'

/** `other`: the secrets of team 1, and those that no player sees, have other values. `unwritten`: they never change. */
export type Secrets = 'usual' | 'other' | 'unwritten'

export class SecretLeakCheck {
  /** The names of the pages that must not see the secrets. The key is a page's network address. */
  readonly outsiders = new Map<number, string>()
  readonly #secrets: Secrets
  /** What the server has sent, in one list for each page: a page cannot see whether others were served before it. */
  readonly #sent: string[][] = []

  constructor(secrets: Secrets) {
    this.#secrets = secrets
  }

  /** What the rules write as the `number`th secret of a player, or of no player. Undefined: they write nothing. */
  secret(number: number, index = 0): number | undefined {
    const secrets = teamOf(index) === 1 ? this.#secrets : 'usual'
    return secrets === 'unwritten' ? undefined : 512 + ((number * (secrets === 'usual' ? 37 : 201)) % 512)
  }

  sends(nowMs: number, to: number, bytes: Uint8Array): void {
    const name = this.outsiders.get(to)
    if (name === undefined) return
    this.#sent[to] ??= []
    this.#sent[to].push(`${bytes.length} bytes (${crc32(bytes, 0, bytes.length)}) to ${name} at ${nowMs} ms`)
  }

  differenceTo(other: SecretLeakCheck): string | undefined {
    const [own, others] = [this.#sent.flat(), other.#sent.flat()]
    for (let at = 0; at < Math.max(own.length, others.length); at++)
      if (own[at] !== others[at]) return `${own[at]}, but with ${other.#secrets} secrets ${others[at]}`
    return undefined
  }
}
