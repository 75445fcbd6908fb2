/** Many members of a gossip cluster on the simulated network. They know each other from the start. */
import {
  encodeTags,
  type GossipMember,
  type Lifeguard,
  type NodeState,
  OUR_VERSIONS,
  parseAddress,
  Swim,
  type SwimTimes,
} from '@tickmesh/server/cluster'
import { SeededRandom } from '@tickmesh/shared'
import { SimulatedNetwork } from '../../../shared/test/network/simulated-network.ts'
import { SimulatedProcess } from '../../../shared/test/network/simulated-process.ts'

const TCP_GIVES_UP_MS = 10_000

export interface GossipSettings {
  readonly members: number
  readonly times: SwimTimes
  readonly lifeguard: Lifeguard
  readonly seed: number
  readonly changed: (observer: number, member: GossipMember, before: GossipMember | undefined) => void
}

export function nameOf(index: number): string {
  return `member-${index}`
}

function addressOf(index: number): string {
  return `10.${index >> 16}.${(index >> 8) & 255}.${index & 255}:7946`
}

type Task = (nowMs: number) => void

class Member extends SimulatedProcess {
  readonly swim: Swim
  readonly #address = addressOf(this.index)
  readonly #network: GossipNetwork
  /** What waits to be sent and to be read while the member is overloaded. */
  #delayed: Record<'out' | 'in', Task[]> | undefined

  constructor(network: GossipNetwork, { times, lifeguard, changed }: GossipSettings) {
    super(network)
    this.#network = network
    const draw = new SeededRandom(network.random.uint32())
    const self = { name: nameOf(this.index), address: this.#address, tags: TAGS, incarnation: 1 }
    this.swim = new Swim(
      { ...self, times, lifeguard, random: () => draw.uint32() },
      {
        sendPacket: (to, packet) => this.#sendPacket(network.byAddress.get(to), packet),
        exchange: (to, request, id) => this.#exchange(network.byAddress.get(to), request, id),
        memberChanged: (member, before) => changed(this.index, member, before),
        note: () => {},
      },
    )
  }

  /** Overloads the member as the Lifeguard paper does: all messages to and from it wait, but its timers still run. */
  hold(): void {
    this.#delayed ??= { out: [], in: [] }
  }

  release(): void {
    const delayed = this.#delayed
    this.#delayed = undefined
    if (delayed !== undefined) for (const task of [...delayed.out, ...delayed.in]) this.accept(task)
  }

  #pass(way: 'out' | 'in', task: Task): void {
    if (this.#delayed === undefined) task(this.nowMs)
    else this.#delayed[way].push(task)
  }

  #sendPacket(to: Member | undefined, packet: Uint8Array): void {
    if (to === undefined) return
    const receive = () => to.#pass('in', (nowMs) => to.swim.received(this.#address, packet, nowMs))
    this.#pass('out', () => this.send(to, 'datagram', receive))
  }

  #exchange(to: Member | undefined, request: Uint8Array, id: number): void {
    const endMs = this.nowMs + TCP_GIVES_UP_MS
    const serve = (reply: (bytes: Uint8Array | undefined) => void) =>
      to?.accept(() =>
        to.#pass('in', (nowMs) => {
          const bytes = to.swim.asked(this.#address, request, nowMs)
          reply(bytes instanceof Uint8Array && nowMs < endMs ? bytes : undefined)
        }),
      )
    const done = (bytes: Uint8Array | undefined) =>
      this.accept(() => this.#pass('in', (nowMs) => this.swim.answered(id, bytes, nowMs)))
    this.#pass('out', () => this.#network.exchange(this.index, to?.index, serve, done))
  }
}

export class GossipNetwork extends SimulatedNetwork<Member> {
  readonly byAddress = new Map<string, Member>()

  constructor(settings: GossipSettings) {
    super({ seed: settings.seed, weather: { delayMs: 0.2, spreadMs: 0.8 } })
    const states = Array.from({ length: settings.members }, (_, index) => stateOf(index))
    for (let index = 0; index < settings.members; index++) {
      const member = new Member(this, settings)
      member.swim.remember(states, 0)
      member.start(member.swim)
      this.byAddress.set(addressOf(index), member)
    }
  }
}

const TAGS = { role: 'tickmesh', cluster: 'bench', url: 'wss://shard.example:8080', zone: 'a' }
const META = encodeTags(TAGS)
const VERSIONS = Uint8Array.from(OUR_VERSIONS)

function stateOf(index: number): NodeState {
  const address = parseAddress(addressOf(index))
  if (address === undefined) throw new RangeError(`member ${index} has no valid address. Simulate fewer members.`)
  return { name: nameOf(index), address, meta: META, incarnation: 1, state: 'alive', versions: VERSIONS }
}
