/**
 * An authority is a store outside of the cluster, such as etcd, that keeps one short text. Shards use it as one more
 * vote. All that shards rely on is compare-and-set: they never use the store's clock, or its leases.
 */

/** The stored string, as read at one moment. */
export interface Stored {
  /** Undefined if nothing is stored. */
  readonly value: string | undefined
  /** Changes with every write, even one that stores the same string. Only the store interprets it. */
  readonly revision: string
}

export type AuthorityRequest =
  { readonly kind: 'read' } | { readonly kind: 'replace'; readonly before: Stored; readonly value: string }

export type AuthorityAnswer =
  | { readonly kind: 'stored'; readonly stored: Stored }
  | { readonly kind: 'replaced' }
  | { readonly kind: 'conflict' }
  | { readonly kind: 'failed'; readonly problem: string }

/** How pure code reaches the authority. */
export interface AuthorityLink {
  readonly name: string
  /** No shard outlives the store's data. So an empty record proves that no cluster runs, and one can start at once. */
  readonly isLossless?: boolean
  /** Sends a request. `done` gets the answer later, within `ClusterNode.call`. It is called once, or never. */
  ask(request: AuthorityRequest, done: (answer: AuthorityAnswer, nowMs: number) => void): void
}

/** A request has failed if there is no answer after this long. */
export const AUTHORITY_TIMEOUT_MS = 2_000

/** What operators see of a shard's authority. */
export interface AuthorityStatus {
  readonly name: string
  /** For how long the authority has not answered, in ms; 0 if it answers. */
  readonly awayMs: number
  /** Why the authority could not vote now, in words. Undefined if it could. */
  readonly problem?: string | undefined
  /** How many requests this shard has sent since it last joined, and how many of them failed. */
  readonly requests: number
  readonly failures: number
}
