/** Records one match of `testSecret`: each packet that the server sends, and how the server's state changes. */
import { Buffer } from 'node:buffer'
import type { Shape } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { Lab, type LabOptions } from '../lab.ts'
import type { MultiRoomTestPlayer } from '../multi-room-test-player.ts'
import type { MatchTap } from '../test-match.ts'
import { knowledgeOf } from './client-knowledge.ts'

export interface LabOverrides extends Pick<LabOptions<Shape>, 'development' | 'groupsTicks'> {
  /** Gets the server's end of each connection, and returns the link that the server uses. */
  readonly tapServer?: (link: Link) => Link
}

export interface Period {
  readonly fromMs: number
  readonly toMs: number
}

export interface Entry {
  readonly atMs: number
  /** Equal for equal entries. */
  readonly text: string
}

/** A packet, or without `bytes` the end of a connection. */
export interface Packet extends Entry {
  readonly bytes?: Uint8Array
}

export interface Difference<Of extends Entry = Packet> {
  readonly atMs: number
  readonly entries: readonly [Of | undefined, Of | undefined]
}

export function firstDifference<Of extends Entry>(
  ours: readonly Of[],
  theirs: readonly Of[],
): Difference<Of> | undefined {
  for (let at = 0; at < Math.max(ours.length, theirs.length); at++) {
    const [our, their] = [ours[at], theirs[at]]
    if (our?.atMs === their?.atMs && our?.text === their?.text) continue
    const atMs = Math.min(our?.atMs ?? Number.POSITIVE_INFINITY, their?.atMs ?? Number.POSITIVE_INFINITY)
    return { atMs, entries: [our, their] }
  }
  return undefined
}

export class ClientTrace {
  /** Clients are numbered in the order of their joins, which identifies them across matches. */
  readonly index: number
  readonly person: MultiRoomTestPlayer
  readonly delayMs: number
  /** Includes packets that the network then loses, because another network would deliver them. */
  readonly packets: Packet[] = []
  /** What the client knew, at equal distances within the trace's period. */
  readonly samples: unknown[] = []

  constructor(index: number, person: MultiRoomTestPlayer, delayMs: number) {
    this.index = index
    this.person = person
    this.delayMs = delayMs
  }

  /** Whether the server could have told this client of a change at that time. An idle room may send nothing. */
  listensAfter(atMs: number): boolean {
    const { room } = this.person.now
    if (room.open && room.connection.state === 'connected') return true
    return this.packets.some((packet) => packet.bytes !== undefined && packet.atMs >= atMs + this.delayMs)
  }
}

const SERVER_SAMPLE_MS = 50
const CLIENT_SAMPLE_MS = 10

export class MatchTrace implements MatchTap {
  readonly clients: ClientTrace[] = []
  readonly #serverStates: Entry[] = []
  readonly #overrides: LabOverrides
  readonly #period: Period | undefined
  #now = () => 0

  /** Decoding is slow, so only a match that is played again to explain a difference has a `period`. */
  constructor(overrides: LabOverrides, period?: Period) {
    this.#overrides = overrides
    this.#period = period
  }

  get nowMs(): number {
    return this.#now()
  }

  createLab<S extends Shape>(options: LabOptions<S>): Lab<S> {
    const { tapServer: _, ...overrides } = this.#overrides
    const lab = new Lab({ ...options, ...overrides })
    const { scheduler } = lab
    this.#now = () => scheduler.now()
    const sampleServer = () => {
      const text = stateOf(lab)
      if (text !== this.#serverStates.at(-1)?.text) this.#serverStates.push({ atMs: this.nowMs, text })
      scheduler.at(this.nowMs + SERVER_SAMPLE_MS, sampleServer)
    }
    sampleServer()
    const { fromMs = 0, toMs = 0 } = this.#period ?? {}
    for (let sample = 0; fromMs + sample * CLIENT_SAMPLE_MS < toMs; sample++)
      scheduler.at(fromMs + sample * CLIENT_SAMPLE_MS, () => {
        for (const { samples, person } of this.clients) samples[sample] = knowledgeOf(person)
      })
    return lab
  }

  tapServer(person: MultiRoomTestPlayer, delayMs = 0): (link: Link) => Link {
    const client = new ClientTrace(this.clients.length, person, delayMs)
    this.clients.push(client)
    const { tapServer = (link) => link } = this.#overrides
    return (link) => tapServer(this.#recorded(link, client.packets))
  }

  /** When this match and the other first differed, on the server or for any client. Undefined if they never did. */
  firstDifferenceMs(other: MatchTrace): number | undefined {
    const differences = [
      firstDifference(this.#serverStates, other.#serverStates),
      ...this.clients.map(({ packets, index }) => firstDifference(packets, other.clients[index]?.packets ?? [])),
    ]
    const times = differences.flatMap((difference) => difference?.atMs ?? [])
    return times.length === 0 ? undefined : Math.min(...times)
  }

  #recorded(link: Link, packets: Packet[]): Link {
    return {
      ordered: link.ordered,
      get bufferedBytes() {
        return link.bufferedBytes
      },
      attach: (receiver) => link.attach(receiver),
      send: (lane, bytes) => {
        const copy = Buffer.from(bytes)
        packets.push({ atMs: this.nowMs, text: `${lane} ${copy.toString('latin1')}`, bytes: copy })
        link.send(lane, bytes)
      },
      ping: () => link.ping?.(),
      close: (reason) => {
        packets.push({ atMs: this.nowMs, text: `${reason.code}: ${reason.message}` })
        link.close(reason)
      },
    }
  }
}

/** The places where a secret can be without any client getting it. Reading them wakes no idle room. */
function stateOf<S extends Shape>(lab: Lab<S>): string {
  const rooms = [...lab.host.runner.rooms.values()].map(({ match, forRules }) => [
    match.sim.world.hash(),
    Object.hasOwn(forRules, 'state') && Reflect.get(forRules, 'state'),
    [...forRules.players.values()].map(({ team }) => team),
  ])
  return JSON.stringify(rooms)
}
