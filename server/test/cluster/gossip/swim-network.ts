/** Gossip members on the simulated network. The rig records their packets, and what they think of each other. */
import { SeededRandom } from '@tickmesh/shared'
import { SimulatedNetwork } from '../../../../shared/test/network/simulated-network.ts'
import { SimulatedProcess } from '../../../../shared/test/network/simulated-process.ts'
import { Swim } from '../../../src/cluster/gossip/swim.ts'
import type { GossipMember, SwimOptions } from '../../../src/cluster/gossip/swim-api.ts'
import { ALL_OF_LIFEGUARD, LAN_TIMES } from '../../../src/cluster/gossip/swim-timing.ts'
import type { ClusterAddress } from '../../../src/core/shard-id.ts'

export interface Change {
  readonly atMs: number
  readonly observer: string
  readonly member: string
  readonly state: GossipMember['state']
  readonly before: GossipMember['state'] | undefined
}

export interface Sent {
  readonly atMs: number
  readonly from: ClusterAddress
  readonly to: ClusterAddress
  readonly packet: Uint8Array
}

export function addressOf(index: number): ClusterAddress {
  return `10.0.${index >> 8}.${index & 255}:7946`
}

class Member extends SimulatedProcess {
  readonly address: ClusterAddress
  readonly swim: Swim

  constructor(network: SwimNetwork, options: SwimOptions) {
    super(network)
    const { address: from, name } = options
    this.address = from
    this.swim = new Swim(options, {
      sendPacket: (to, packet) => {
        network.sent.push({ atMs: this.nowMs, from, to, packet })
        const other = network.memberAt(to)
        this.send(other, 'datagram', (nowMs) => other?.swim.received(from, packet, nowMs))
      },
      exchange: (to, request, id) => {
        network.exchanges++
        const other = network.memberAt(to)
        this.exchange(
          other,
          (nowMs) => other?.swim.asked(from, request, nowMs),
          (bytes, nowMs) => this.swim.answered(id, bytes, nowMs),
        )
      },
      memberChanged: ({ name: member, state }, before) =>
        network.changes.push({ atMs: this.nowMs, observer: name, member, state, before: before?.state }),
      note: (event, message) => network.notes.push(`${name} ${event}: ${message}`),
    })
    this.start(this.swim)
  }
}

export class SwimNetwork extends SimulatedNetwork<Member> {
  readonly changes: Change[] = []
  readonly notes: string[] = []
  readonly sent: Sent[] = []
  /** How many requests were sent over TCP. */
  exchanges = 0

  constructor(seed = 1) {
    super({ seed, weather: { delayMs: 1, spreadMs: 1 } })
  }

  add(index: number, options: Partial<SwimOptions> = {}): Swim {
    const draw = new SeededRandom(this.random.uint32())
    return new Member(this, {
      name: `shard-${index}`,
      address: addressOf(index),
      tags: { role: 'tickmesh', cluster: 'test' },
      times: LAN_TIMES,
      lifeguard: ALL_OF_LIFEGUARD,
      random: () => draw.uint32(),
      incarnation: 1,
      ...options,
    }).swim
  }

  /** Starts `count` members, and runs until all know each other. */
  cluster(count: number, options: Partial<SwimOptions> = {}): Swim[] {
    const swims = Array.from({ length: count }, (_, index) => this.add(index, options))
    for (const swim of swims) swim.setSeeds([addressOf(0)], this.nowMs)
    this.run(5_000 + count * 20)
    return swims
  }

  /** The member that was started last at this address. */
  memberAt(address: ClusterAddress): Member | undefined {
    return this.endpoints.findLast((member) => member.address === address)
  }

  kill(address: ClusterAddress): void {
    this.memberAt(address)?.kill()
  }

  /** Hands a packet to a member at once. */
  deliver(from: ClusterAddress, to: ClusterAddress, packet: Uint8Array): void {
    const member = this.memberAt(to)
    member?.accept((nowMs) => member.swim.received(from, packet, nowMs))
  }
}

export function stateOf(observer: Swim, name: string): GossipMember['state'] | undefined {
  return observer.members.get(name)?.state
}
