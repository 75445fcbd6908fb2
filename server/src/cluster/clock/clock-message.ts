/** The messages with which shards compare their clocks: one question and one answer, each a datagram. */
import { is, isWhole, kindsOf, listOf, readerOf, where } from '@tickmesh/shared/internal'
import { SHARD_ID } from '../message-fields.ts'
import type { ShardId } from '../shard-id.ts'

export interface ClockAsk {
  readonly kind: 'ask'
  /** The answer has the same id. */
  readonly id: number
}

export interface ClockAnswer {
  readonly kind: 'answer'
  readonly id: number
  /** The answering shard's cluster time when the question arrived. */
  readonly receivedMs: number
  readonly sentMs: number
  /** 1 for the shard whose time all others follow, 2 for its direct followers. `UNSYNCHRONISED`: has no time yet. */
  readonly stratum: number
  /** How far the answering shard's time may be from that of the oldest shard, in ms. */
  readonly rootErrorMs: number
  /** The shards whose time the sender follows. They must not follow it: two such clocks drift away together. */
  readonly follows: readonly ShardId[]
}

export type ClockMessage = ClockAsk | ClockAnswer

/** The stratum of a shard that has no cluster time yet. NTP uses the same number. */
export const UNSYNCHRONISED = 16
export const MAX_FOLLOWED = 4

const ID = is((value): value is number => isWhole(value, 0, 0xffff_ffff))
const MS = is((value): value is number => Number.isFinite(value))

export const parseClockMessage = readerOf(
  kindsOf<ClockMessage, 'kind'>('kind', {
    ask: { id: ID },
    answer: {
      id: ID,
      receivedMs: MS,
      sentMs: MS,
      stratum: is((value): value is number => isWhole(value, 1, UNSYNCHRONISED)),
      rootErrorMs: where(MS, (errorMs) => errorMs >= 0),
      follows: listOf(SHARD_ID, MAX_FOLLOWED),
    },
  }),
)
