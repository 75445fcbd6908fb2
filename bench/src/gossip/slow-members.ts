/**
 * Repeats the experiment of the Lifeguard paper: some members are slow, because their messages are held back again and
 * again. How many healthy members are wrongly declared dead? Source: Dadgar, Phillips, Currey: Lifeguard: Local Health
 * Awareness for More Accurate Failure Detection (2017).
 */
import { LAN_TIMES, type Lifeguard } from '@tickmesh/server/cluster'
import { SeededRandom } from '@tickmesh/shared'
import { GossipNetwork, nameOf } from './gossip-network.ts'

export interface SlowSettings {
  readonly members: number
  readonly slow: number
  /**
   * How long a slow member's messages are held back. One of these times is chosen at random. Then the member works
   * normally for one of the times in `wellMs`.
   */
  readonly heldMs: readonly number[]
  readonly wellMs: readonly number[]
  readonly seconds: number
  readonly seed: number
}

export interface SlowResult {
  /** How often a healthy member was wrongly declared dead. If several members believe it, that counts once. */
  readonly falseDeaths: number
  readonly believedByHealthy: number
  readonly slowDeaths: number
}

export function runSlowMembers(settings: SlowSettings, lifeguard: Lifeguard, onSecond: () => void): SlowResult {
  const { members, slow, heldMs, wellMs, seconds, seed } = settings
  const incidents = new Set<string>()
  const slowIncidents = new Set<string>()
  let believedByHealthy = 0
  const slowNames = new Set(Array.from({ length: slow }, (_, index) => nameOf(index)))
  const network = new GossipNetwork({
    members,
    times: LAN_TIMES,
    lifeguard,
    seed,
    changed: (observer, { name, state, incarnation }) => {
      if (state !== 'dead') return
      const incident = `${name}/${incarnation}`
      if (slowNames.has(name)) slowIncidents.add(incident)
      else {
        incidents.add(incident)
        if (observer >= slow) believedByHealthy++
      }
    },
  })
  network.run(5_000)
  const random = new SeededRandom(seed ^ 0x5eed)
  const pick = (from: readonly number[]) => from[random.int(0, from.length - 1)] ?? 0
  const slowDown = (index: number): void => {
    network.at(index).hold()
    network.after(pick(heldMs), () => {
      network.at(index).release()
      network.after(pick(wellMs), () => slowDown(index))
    })
  }
  for (let index = 0; index < slow; index++) network.after(random.next() * 1_000, () => slowDown(index))
  for (let second = 0; second < seconds; second++) {
    network.run(1_000)
    onSecond()
  }
  return { falseDeaths: incidents.size, believedByHealthy, slowDeaths: slowIncidents.size }
}
