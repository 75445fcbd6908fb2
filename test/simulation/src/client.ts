/**
 * A simple simulated client. It creates rooms, asks any shard where a room runs, and receives the room's state from
 * there. A room's owner may change, and each new owner has a greater number, its *epoch*. The client ignores owners
 * with an older epoch. Two owners with the same epoch are a bug.
 */
import { compareEpochs, type LocateAnswer, type RoomEpoch } from '@tickmesh/server/cluster'
import type { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import { epochText, type Invariants } from './invariants.ts'

export interface Gate {
  readonly count: number
  /** Asks a shard to create or find a room. Calls `done` with the answer, or with undefined if none came in time. */
  ask(shard: number, request: ClientRequest, done: (answer: LocateAnswer | undefined, shardId: string) => void): void
  /** Tells the shard to send the room's state to this client from now on, if the room runs there. */
  subscribe(shard: number, room: string, client: SimClient): void
  shardOf(url: string): number
  /** Tells the shard's lobby about a change, such as a chat line or a ban. */
  tell(shard: number, news: LobbyNews): void
}

export interface ClientRequest {
  readonly kind: 'create' | 'locate'
  readonly id: string | undefined
}

export interface LobbyNews {
  readonly kind: 'line' | 'setting' | 'ban' | 'unban' | 'here' | 'gone'
  readonly subject: string
  readonly value: number
}

export interface Frame {
  readonly room: string
  readonly epoch: RoomEpoch
  readonly shardId: string
}

interface Followed {
  epoch: RoomEpoch
  shardId: string
}

const NAMES = ['alpha', 'beta', 'gamma', 'delta', 'epsilon', 'zeta', 'eta', 'theta']
const NEWS = ['line', 'setting', 'ban', 'unban', 'here', 'gone'] as const
const MAX_FOLLOWED = 24

export class SimClient {
  frames = 0
  refused = 0
  readonly answers = { here: 0, there: 0, none: 0, lost: 0, unknown: 0, silent: 0 }
  readonly #time: VirtualScheduler
  readonly #random: SeededRandom
  readonly #gate: Gate
  readonly #invariants: Invariants
  readonly #rooms = new Map<string, Followed>()
  #stopped = false

  constructor(time: VirtualScheduler, random: SeededRandom, gate: Gate, invariants: Invariants) {
    this.#time = time
    this.#random = random
    this.#gate = gate
    this.#invariants = invariants
  }

  start(): void {
    this.#time.at(this.#time.now() + 200 + 1000 * this.#random.next(), () => this.#act())
  }

  /** Stops creating and looking for rooms. The client still receives the state of the rooms that it knows. */
  stop(): void {
    this.#stopped = true
  }

  receive({ room, epoch, shardId }: Frame): void {
    const known = this.#rooms.get(room)
    if (known === undefined) {
      this.#learn(room, epoch, shardId)
      this.frames++
      return
    }
    const order = compareEpochs(epoch, known.epoch)
    if (order < 0) {
      this.refused++
      return
    }
    if (order === 0 && shardId !== known.shardId) {
      this.#invariants.accuse(
        'client got frames of two owners',
        `${room} ${epochText(epoch)}: ${known.shardId} and ${shardId}`,
      )
    }
    known.epoch = epoch
    known.shardId = shardId
    this.frames++
  }

  #act(): void {
    if (this.#stopped) return
    this.#time.at(this.#time.now() + 50 + 350 * this.#random.next(), () => this.#act())
    const shard = this.#random.int(0, this.#gate.count - 1)
    const dice = this.#random.next()
    const name = NAMES[this.#random.int(0, NAMES.length - 1)]
    if (dice < 0.5) this.#ask(shard, { kind: 'create', id: name })
    else if (dice < 0.58) this.#ask(shard, { kind: 'create', id: undefined })
    else if (dice < 0.7) this.#ask(shard, { kind: 'locate', id: name })
    else if (dice < 0.85) this.#ask(shard, { kind: 'locate', id: this.#someRoom() ?? name })
    else this.#gate.tell(shard, this.#drawNews())
  }

  #drawNews(): LobbyNews {
    const kind = NEWS[this.#random.int(0, NEWS.length - 1)] ?? 'line'
    return { kind, subject: `s${this.#random.int(0, 3)}`, value: this.#random.int(0, 99) }
  }

  #someRoom(): string | undefined {
    const at = this.#random.int(0, Math.max(0, this.#rooms.size - 1))
    let index = 0
    for (const id of this.#rooms.keys()) if (index++ === at) return id
    return undefined
  }

  #ask(shard: number, request: ClientRequest): void {
    this.#gate.ask(shard, request, (answer, shardId) => {
      if (answer === undefined) {
        this.answers.silent++
        return
      }
      this.answers[answer.kind]++
      if (answer.kind === 'there') {
        const { id, owner, url, epoch } = answer.place
        if (this.#learn(id, epoch, owner)) this.#gate.subscribe(this.#gate.shardOf(url), id, this)
      } else if (answer.kind === 'here' && request.id !== undefined) {
        if (this.#learn(request.id, answer.epoch, shardId)) this.#gate.subscribe(shard, request.id, this)
      }
    })
  }

  /** Remembers which shard owns a room. Returns false if the client already knows a newer owner. */
  #learn(room: string, epoch: RoomEpoch, shardId: string): boolean {
    const known = this.#rooms.get(room)
    if (known !== undefined) {
      const order = compareEpochs(epoch, known.epoch)
      if (order < 0) return false
      if (order === 0 && known.shardId !== shardId) {
        this.#invariants.accuse(
          'client was sent to two owners',
          `${room} ${epochText(epoch)}: ${known.shardId} and ${shardId}`,
        )
      }
    }
    this.#rooms.delete(room)
    this.#rooms.set(room, { epoch, shardId })
    for (const oldest of this.#rooms.keys()) {
      if (this.#rooms.size <= MAX_FOLLOWED) break
      this.#rooms.delete(oldest)
    }
    return true
  }
}
