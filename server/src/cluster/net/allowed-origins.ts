/**
 * Knows from which hosts web pages may connect to this shard: those of all members of the cluster, and of former members
 * for two days. A page stays open when its shard ends, and its player goes on at another shard.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const KEPT_MS = 2 * 86_400_000
/** If there are more former hosts, the host that left first is forgotten. */
const MAX_FORMER = 256

export class AllowedOrigins {
  readonly #path: string | undefined
  #isStored: boolean
  /** Undefined until this shard has been in the cluster. */
  #present: ReadonlySet<string> | undefined
  /** Hosts of former members, and until when their clients may connect. The oldest come first. */
  readonly #former = new Map<string, number>()

  /** In `folder`, a file keeps the hosts over a restart. The shard can do without it, so errors of the disk are ignored. */
  constructor(folder: string | undefined, cluster: string, nowMs: number) {
    this.#path = folder && join(folder, `${cluster}.pages.json`)
    const stored = this.#path === undefined ? undefined : read(this.#path)
    this.#isStored = stored !== undefined
    for (const [host, leftMs] of stored ?? []) this.#former.set(host, nowMs + Math.min(leftMs, KEPT_MS))
  }

  /** `urls` are those at which players reach the members. */
  membersChanged(urls: readonly string[], nowMs: number): void {
    const before = this.#present ?? []
    const present = new Set(urls.flatMap((url) => (URL.canParse(url) ? new URL(url).host : [])))
    for (const host of before) if (!present.has(host)) this.#former.set(host, nowMs + KEPT_MS)
    for (const [host, untilMs] of this.#former)
      if (present.has(host) || untilMs <= nowMs || this.#former.size > MAX_FORMER) this.#former.delete(host)
    this.#present = present
    const left = [...this.#former].map(([host, untilMs]): [string, number] => [host, untilMs - nowMs])
    // How long, not until when: the clock of the machine may be wrong at its next start.
    const hosts = [...left, ...[...present].map((host) => [host, KEPT_MS])]
    // A shard that never had others knows its own host without a file.
    if (this.#path === undefined || (hosts.length < 2 && !this.#isStored)) return
    this.#isStored = true
    try {
      writeFileSync(`${this.#path}.next`, JSON.stringify(hosts), { mode: 0o600 })
      renameSync(`${this.#path}.next`, this.#path)
    } catch {
      // The hosts are written again with the next change of the membership.
    }
  }

  /** `host` has the port, unless that is the default port. Returns undefined if this shard does not know its cluster yet. */
  has(host: string, nowMs: number): boolean | undefined {
    if (this.#present?.has(host) === true || (this.#former.get(host) ?? 0) > nowMs) return true
    return this.#present === undefined ? undefined : false
  }
}

/** Returns undefined if there is no file, or if it is damaged. */
function read(path: string): readonly [string, number][] | undefined {
  try {
    const entries: unknown = JSON.parse(readFileSync(path, 'utf8'))
    return Array.isArray(entries) ? entries.filter(isEntry).slice(-MAX_FORMER) : []
  } catch {
    return undefined
  }
}

function isEntry(entry: unknown): entry is [string, number] {
  return Array.isArray(entry) && typeof entry[0] === 'string' && Number.isFinite(entry[1])
}
