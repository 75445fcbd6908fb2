import type { MatchCriteria } from '../../../src/lobby/matchmaking/criteria.ts'
import { Matchmaker, SEATS } from '../../../src/lobby/matchmaking/matchmaker.ts'
import type { RoomList } from '../../../src/lobby/matchmaking/open-rooms.ts'
import { type Answer, PeerRpc } from '../../../src/lobby/matchmaking/peer-rpc.ts'
import type { RpcMessage } from '../../../src/lobby/matchmaking/rpc-messages.ts'
import type { ListedRoom } from '../../../src/lobby/state/lobby-api.ts'

export const [A, B] = ['aaaaaaaaaaaaaaaa', 'bbbbbbbbbbbbbbbb']
export const SEATS_IN_ROOM = 4

interface Sent {
  readonly from: string
  readonly to: string
  readonly message: RpcMessage
}

/**
 * Two shards on a network whose messages the test delivers by hand. Shard A makes the matches, shard B runs the rooms.
 * The lobby lists a room only when the test says so.
 */
export class Rig {
  nowMs = 0
  readonly network: Sent[] = []
  readonly calls = new Map<string, PeerRpc>()
  readonly listed = new Map<string, ListedRoom>()
  /** For each room, how many seats are taken according to its owner. */
  readonly rooms = new Map<string, number>()
  readonly makers = new Map<string, Matchmaker>()
  singleton: string | undefined = A
  /** The schema of the game that each shard runs. */
  readonly schemas = new Map<string, string>()
  created = 0
  readonly creating: (() => void)[] = []

  /** How many entries of the room list the matchmakers have read. */
  reads = 0
  private readonly changes: string[] = []
  private readonly lobby: RoomList

  constructor() {
    const { listed, changes } = this
    this.lobby = {
      rooms: () => {
        this.reads += listed.size
        return listed.values()
      },
      room: (id) => {
        this.reads++
        return listed.get(id)
      },
      get version() {
        return changes.length
      },
      changedSince: (version) => changes.slice(version),
    }
    for (const shardId of [A, B]) this.addShard(shardId)
  }

  private addShard(shardId: string): void {
    let seed = 1
    const calls = new PeerRpc(
      { shardId, random: () => seed++ },
      { send: (to, message) => this.network.push({ from: shardId, to, message }) },
    )
    calls.handle(SEATS, (body, _from, _nowMs, answer) =>
      answer(this.seats(body as { room: string; players: unknown[] })),
    )
    this.calls.set(shardId, calls)
    this.makers.set(
      shardId,
      new Matchmaker({
        shardId,
        maxPlayers: SEATS_IN_ROOM,
        calls,
        lobby: this.lobby,
        shardCount: () => 2,
        isSingleton: () => this.singleton === shardId,
        singleton: () => this.singleton,
        versionOf: (of) => this.schemas.get(of),
        create: ({ version = 'new' }, _nowMs, done) => {
          this.creating.push(() => {
            if (version !== 'new') return done({ kind: 'unknown', why: 'outdated', code: 'SCHEMA_MISMATCH' })
            const id = `made-${++this.created}`
            this.rooms.set(id, 0)
            done({ kind: 'there', place: { id, owner: B, url: 'ws://b', epoch: { generation: 1, view: 1, k: 1 } } })
          })
        },
        urlOf: (of) => (of === B ? 'ws://b' : 'ws://a'),
      }),
    )
  }

  private seats({ room, players }: { readonly room: string; readonly players: readonly unknown[] }): Answer {
    const taken = this.rooms.get(room)
    if (taken === undefined) return { ok: false, code: 'ROOM_NOT_FOUND', message: 'gone' }
    if (taken + players.length > SEATS_IN_ROOM) return { ok: false, code: 'ROOM_FULL', message: 'full' }
    this.rooms.set(room, taken + players.length)
    return {
      ok: true,
      body: { tickets: players.map((_, at) => `ticket-${room}-${taken + at}`) },
    }
  }

  list(id: string, players: number, attributes: ListedRoom['attributes'] = {}): void {
    const epoch = { generation: 1, view: 1, k: 1 }
    this.rooms.set(id, players)
    this.changes.push(id)
    this.listed.set(id, {
      id,
      owner: B,
      url: 'ws://b',
      epoch,
      state: 'open',
      players,
      maxPlayers: SEATS_IN_ROOM,
      attributes,
    })
  }

  /** Lets time pass, without delivering any message. */
  wait(ms: number): void {
    this.nowMs += ms
    for (const calls of this.calls.values()) calls.tick(this.nowMs)
    for (const maker of this.makers.values()) maker.tick(this.nowMs)
  }

  /** Delivers the messages that were sent so far, each one `copies` times. */
  deliver(copies = 1): void {
    for (const { from, to, message } of this.network.splice(0))
      for (let copy = 0; copy < copies; copy++) this.calls.get(to)?.receive(from, message, this.nowMs)
  }

  /** Finishes the rooms that are being created, and delivers all messages, each one `copies` times. */
  settle(copies = 1): void {
    while (this.creating.length + this.network.length > 0) {
      for (const make of this.creating.splice(0)) make()
      this.deliver(copies)
    }
  }

  seek(shardId: string, seeker: Partial<MatchCriteria> = {}): Answer[] {
    const answers: Answer[] = []
    const whole = {
      players: [{ id: 'p', identity: undefined }],
      attributes: {},
      skill: undefined,
      skillRange: 300,
      ...seeker,
    }
    this.makers.get(shardId)?.seek(whole, this.nowMs, (answer) => answers.push(answer))
    return answers
  }
}

export const roomOf = ([answer]: readonly Answer[]): unknown =>
  answer?.ok === true ? (answer.body as { readonly room: string }).room : answer?.code

export const party = (count: number): MatchCriteria['players'] =>
  Array.from({ length: count }, (_, at) => ({ id: `p${at}`, identity: undefined }))
