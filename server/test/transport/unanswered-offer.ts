import { MAX_CHANNEL_MESSAGE_BYTES } from '@tickmesh/shared/internal'
import { writeOffer } from '../../src/transport/rtc-offer.ts'

/** An offer of a client that never comes. */
export const UNANSWERED_OFFER = writeOffer(
  {
    mid: '0',
    ufrag: 'none',
    password: 'none'.repeat(6),
    fingerprint: Array.from({ length: 32 }, () => '00').join(':'),
    sctpPort: 5_000,
    maxMessageBytes: MAX_CHANNEL_MESSAGE_BYTES,
    candidates: [],
  },
  false,
)
