/** Replays recordings that measure one value now and then: the round trip, or the bandwidth. */
import { SeededRandom } from '@tickmesh/shared'
import type { DelayTrace } from '@tickmesh/shared/internal'
import { BASE_MS } from './mahimahi-link.ts'

/** A value that holds from the end of the previous sample, or from 0. The samples repeat after the last one. */
export interface Sample {
  readonly endMs: number
  readonly value: number
}

export interface RoundTrips {
  /** In ms. Infinity is an outage. */
  readonly samples: readonly Sample[]
  /** The share of round trips that fail outside of outages. */
  readonly loss: number
}

/** One direction, with half of each round trip and of the loss. Retransmissions ask for times out of order. */
export function roundTripLink({ samples, loss }: RoundTrips, startMs: number, seed: number): DelayTrace {
  const random = new SeededRandom(seed)
  const loopMs = samples.at(-1)?.endMs ?? 1
  return (timeMs) => {
    if (random.next() >= Math.sqrt(1 - loss)) return Number.POSITIVE_INFINITY
    let low = 0
    for (let high = samples.length - 1; low < high;) {
      const middle = (low + high) >> 1
      if ((samples[middle]?.endMs ?? 0) > (timeMs - startMs) % loopMs) high = middle
      else low = middle + 1
    }
    return (samples[low]?.value ?? 0) / 2
  }
}

/** One direction, whose samples are in bytes per ms. Packets queue, and must be passed in the order of their times. */
export function bandwidthLink(samples: readonly Sample[], startMs: number): DelayTrace {
  const { length } = samples
  const loopMs = samples.at(-1)?.endMs ?? 1
  let index = 0
  let freeAtMs = startMs
  return (timeMs, byteLength) => {
    freeAtMs = Math.max(freeAtMs, timeMs)
    for (let bytes = byteLength; ; index++) {
      const { endMs, value } = samples[index % length] as Sample
      const leftMs = Math.max(0, startMs + Math.floor(index / length) * loopMs + endMs - freeAtMs)
      if (bytes < leftMs * value) {
        freeAtMs += bytes / value
        return freeAtMs - timeMs + BASE_MS
      }
      bytes -= leftMs * value
      freeAtMs += leftMs
    }
  }
}
