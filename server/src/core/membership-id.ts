/** Names one membership of a cluster. Messages of several protocols carry it. */

export interface MembershipId {
  readonly generation: number
  readonly number: number
}
