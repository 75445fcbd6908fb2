/**
 * Lobbies on the simulated network. Each message is sent as a datagram of JSON, and parsed again. Shards can install a
 * membership at different moments.
 */
import { SeededRandom } from '@tickmesh/shared'
import { expect } from 'vitest'
import { SimulatedNetwork, type Weather } from '../../../../shared/test/network/simulated-network.ts'
import { SimulatedProcess } from '../../../../shared/test/network/simulated-process.ts'
import type { Membership } from '../../../src/core/membership.ts'
import type { ShardId } from '../../../src/core/shard-id.ts'
import {
  LOBBY_LIMITS,
  LOBBY_RULES,
  type LobbyLimits,
  type LobbyRules,
} from '../../../src/lobby/state/convergence-rules.ts'
import { Lobby } from '../../../src/lobby/state/lobby.ts'
import type { OwnRoom } from '../../../src/lobby/state/lobby-api.ts'
import { type LobbyMessage, parseLobbyMessage } from '../../../src/lobby/state/lobby-messages.ts'

/** FNV-1a with a final mixing step, good enough to tell texts apart in tests. */
export function testHash(text: string): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d)
  hash = Math.imul(hash ^ (hash >>> 12), 0x297a2d39)
  return (hash ^ (hash >>> 15)) >>> 0
}

export function lifeOf(index: number): ShardId {
  return index.toString(16).padStart(16, '0')
}

export function membershipOf(number: number, shardIds: readonly ShardId[]): Membership {
  const members = [...shardIds].sort().map((shardId) => ({
    life: shardId,
    name: shardId,
    address: '127.0.0.1:1',
    url: `ws://${shardId}`,
    zone: '',
    weight: 10,
    draining: false,
    since: Number.parseInt(shardId, 16),
  }))
  return {
    cluster: 'test',
    generation: 1,
    number,
    members,
    voters: members.map(({ life: shardId }) => shardId).slice(0, 7),
  }
}

export function roomOf(id: string, k = 0, attributes: OwnRoom['attributes'] = {}): OwnRoom {
  return { id, epoch: { generation: 1, view: 1, k }, state: 'open', players: k % 8, maxPlayers: 8, attributes }
}

const GOOD: Weather = { delayMs: 1 }

/** Methods name a shard by the number that `add` got. */
export class LobbyNet extends SimulatedNetwork {
  readonly lobbies = new Map<ShardId, Lobby>()
  bytes = 0
  largest = 0
  /** Sees each message that is sent, and returns the one to deliver. */
  tap: (message: LobbyMessage, from: ShardId, to: ShardId) => object = (message) => message
  samplePresence = true
  readonly #processes = new Map<ShardId, SimulatedProcess>()
  readonly #limits: LobbyLimits
  readonly #rules: LobbyRules

  constructor(seed: number, limits: Partial<LobbyLimits> = {}, rules: Partial<LobbyRules> = {}) {
    super({ seed, weather: GOOD })
    this.#limits = { ...LOBBY_LIMITS, ...limits }
    this.#rules = { ...LOBBY_RULES, ...rules }
  }

  chance(share: number): boolean {
    return this.random.next() < share
  }

  below(count: number): number {
    return this.random.int(0, count - 1)
  }

  lobby(index: number): Lobby {
    return found(this.lobbies, index)
  }

  add(index: number): Lobby {
    const shardId = lifeOf(index)
    const random = new SeededRandom(this.random.uint32())
    const lobby = new Lobby(
      {
        life: shardId,
        hash: testHash,
        random: () => random.uint32(),
        // The cluster clocks of the shards differ by a few ms, as in reality.
        clusterNowMs: () => 1_000_000 + this.nowMs + (index % 5),
        limits: this.#limits,
        rules: this.#rules,
        samplePresence: this.samplePresence,
      },
      { send: (to, message) => this.#send(shardId, to, JSON.stringify(this.tap(message, shardId, to))) },
    )
    const process = new SimulatedProcess(this)
    process.start(lobby)
    this.#processes.set(shardId, process)
    this.lobbies.set(shardId, lobby)
    return lobby
  }

  /** Installs the membership on each of its members, at a random moment within `spreadMs`. */
  install(membership: Membership, spreadMs = 0): void {
    for (const { life } of membership.members)
      this.#processes
        .get(life)
        ?.at(this.nowMs + spreadMs * this.random.next(), (nowMs) =>
          this.lobbies.get(life)?.viewInstalled(membership, undefined, nowMs),
        )
  }

  remove(index: number): void {
    found(this.#processes, index).kill()
    this.lobbies.delete(lifeOf(index))
  }

  override cut(from: number, to: number): void {
    super.cut(found(this.#processes, from).index, found(this.#processes, to).index)
  }

  override heal(): void {
    super.heal()
    this.weather = GOOD
  }

  /** Calls `each` every millisecond. */
  override run(ms: number, each?: () => void): void {
    if (each === undefined) return super.run(ms)
    for (let passed = 0; passed < ms; passed++) {
      each()
      super.run(1)
    }
  }

  #send(from: ShardId, to: ShardId, text: string): void {
    this.bytes += text.length
    this.largest = Math.max(this.largest, text.length)
    this.#processes.get(from)?.send(this.#processes.get(to), 'datagram', (nowMs) => {
      const message = parseLobbyMessage(JSON.parse(text))
      if (message === undefined) throw new Error(`the parser refuses a message that the lobby sent: ${text}`)
      this.lobbies.get(to)?.receive(from, message, nowMs)
    })
  }
}

function found<Part>(parts: ReadonlyMap<ShardId, Part>, index: number): Part {
  const part = parts.get(lifeOf(index))
  if (part === undefined) throw new Error(`there is no lobby ${index}. Call add(${index}) first.`)
  return part
}

/** Checks that all lobbies have the same data. */
export function expectEqual(net: LobbyNet): void {
  const lobbies = [...net.lobbies.values()]
  const [first] = lobbies
  for (const lobby of lobbies) {
    // If the data differ, show only the lines that do.
    const lines = new Set(first?.dump().split('\n'))
    expect(
      lobby
        .dump()
        .split('\n')
        .filter((line) => !lines.has(line))
        .map((line) => line.slice(0, 80)),
    ).toEqual([])
    expect(lobby.dump() === first?.dump()).toBe(true)
    expect(lobby.root).toBe(first?.root)
    expect(lobby.status().waiting).toBe(0)
    expect(lobby.status().alarms).toBe(0)
  }
}
