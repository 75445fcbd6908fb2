/** The messages with which shards compare their clocks: one question and one answer, each a datagram. */
import { kindsOf, listOf, readerOf, type Validated, where } from '@tickmesh/shared/internal'
import { FINITE, SHARD_ID, whole } from '../../core/message-field-validators.ts'

export type ClockMessage = Validated<typeof MESSAGE>
export type ClockAnswer = Extract<ClockMessage, { readonly kind: 'answer' }>

/** The stratum of a shard that has no cluster time yet. NTP uses the same number. */
export const UNSYNCHRONISED = 16
export const MAX_FOLLOWED = 4

const ID = whole(0, 0xffff_ffff)
const MESSAGE = kindsOf('kind', {
  /** The answer has the same id. */
  ask: { id: ID },
  answer: {
    id: ID,
    /** The answering shard's cluster time when the question arrived. */
    receivedMs: FINITE,
    sentMs: FINITE,
    /** 1 for the shard whose time all others follow, 2 for its direct followers. `UNSYNCHRONISED`: has no time yet. */
    stratum: whole(1, UNSYNCHRONISED),
    /** How far the answering shard's time may be from that of the oldest shard, in ms. */
    rootErrorMs: where(FINITE, (errorMs) => errorMs >= 0),
    /**
     * The shards whose time the sender follows. These shards must not follow the sender: two such clocks drift away
     * together.
     */
    follows: listOf(SHARD_ID, MAX_FOLLOWED),
  },
})

export const parseClockMessage = readerOf(MESSAGE)
