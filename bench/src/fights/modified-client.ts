/**
 * A changed page claims other origins for its shots: in a random direction, from 1 cm to 50 m away. Honest screens draw a
 * player on its way of the last two ticks. The gain is how far from that way the server lets a ray start, as a share of the way
 * of one tick.
 */
import { SeededRandom } from '@tickmesh/shared'
import {
  ByteReader,
  ByteWriter,
  type CompiledGame,
  createInputHead,
  INPUT,
  InputCodec,
  InputRing,
  type Link,
} from '@tickmesh/shared/internal'
import { round } from '../figures.ts'
import { DISPLAYS_HZ, type FightRow, type FightSettings, ROUND_TRIPS_MS } from './fight-row.ts'
import { PLACE_STEP, type Place, playRange } from './shooting-range.ts'

const SPEED = 15
const SECONDS = 20
const TICK_RATE = 60

/** Returns a link that sends each origin as `change` returns it. */
export function changingOrigins(link: Link, game: CompiledGame, change: (origin: readonly number[]) => number[]): Link {
  const [codec, ring, head] = [new InputCodec(game), new InputRing(game), createInputHead(game)]
  const changed = (bytes: Uint8Array): Uint8Array => {
    codec.decode(new ByteReader().start(bytes, 1), head, ring, Math.max(0, ring.newestTick))
    for (let age = 0; age < head.count; age++) {
      const slot = ring.find(head.newestTick - age)
      const origin = ring.origins[slot]
      if (origin !== undefined && (head.newMask >> age) & 1) ring.origins[slot] = change(origin)
    }
    const out = new Uint8Array(2_048)
    const writer = new ByteWriter().start(out)
    writer.u8(INPUT)
    codec.encode(writer, ring, { ...head, originBytes: 1_024, confirmedTick: head.newestTick - head.count })
    return out.subarray(0, writer.position)
  }
  return {
    ordered: link.ordered,
    bufferedBytes: 0,
    attach: (receiver) => link.attach(receiver),
    send: (lane, bytes) => link.send(lane, bytes[0] === INPUT ? changed(bytes) : bytes),
    close: (reason) => link.close(reason),
  }
}

/** Players move only along z. */
function distanceToWay(origin: Place, way: readonly Place[]): number {
  const [{ x, y } = origin, zs] = [way[0], way.map(({ z }) => z)]
  const along = Math.max(0, Math.min(...zs) - origin.z, origin.z - Math.max(...zs))
  return Math.hypot(origin.x - x, origin.y - y, along)
}

export async function measure({ seed, isQuick }: FightSettings): Promise<FightRow[]> {
  const random = new SeededRandom(seed)
  const lie = (origin: readonly number[]): number[] => {
    const steps = (0.01 * 5_000 ** random.next()) / PLACE_STEP
    return origin.map((int, at) => (at % 2 === 0 ? int : Math.round(int + steps * (2 * random.next() - 1))))
  }
  const gains: number[] = []
  const matches = ROUND_TRIPS_MS.flatMap((rttMs) => DISPLAYS_HZ.map((displayHz) => ({ rttMs, displayHz })))
  for (const { rttMs, displayHz } of isQuick ? matches.slice(-1) : matches) {
    const ways: Place[][] = []
    await playRange({
      condition: { rttMs, jitterMs: 0, lossPct: 0, link: 'ordered' },
      displayHz,
      speed: SPEED,
      weapon: 'held',
      seconds: isQuick ? 3 : SECONDS,
      seed,
      tap: (link, game) => changingOrigins(link, game, lie),
      onStep(seat, { x, y, z }, origin) {
        const way = [...(ways[seat] ?? []), { x, y, z }].slice(-3)
        ways[seat] = way
        if (origin !== undefined) gains.push(distanceToWay(origin, way) / (SPEED / TICK_RATE))
      },
    })
  }
  const value = round(Math.max(...gains), 2)
  return [{ what: 'the greatest gain of a changed page', value, unit: 'ways of a tick', atMost: 1, of: gains.length }]
}
