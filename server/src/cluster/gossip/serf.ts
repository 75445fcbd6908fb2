/**
 * The few Serf messages that a shard needs. Serf agents exchange them over memberlist. Each join, leave, event and query
 * is passed on once. A shard that leaves announces that, so that `serf members` shows it as `left` and not as `failed`.
 */
import { dropOldest } from '../../core/bounded-map.ts'
import { MessageFieldReader } from './message-field-reader.ts'
import { PACKET_LIMITS, SerfMsgpackReader, writeSerfMsgpack } from './msgpack-serf.ts'
import type { Outbox } from './outbox.ts'

export interface SerfMessage {
  /** Serf has more kinds, which this shard ignores (`other`). */
  readonly kind: 'leave' | 'join' | 'event' | 'query' | 'other'
  /** The Lamport time, which orders Serf's messages in the whole cluster. 0 if the message has none. */
  readonly lTime: number
  /** The member that joins or leaves. */
  readonly node?: string
  /** If true, Serf deletes the member from its list instead of showing it as `left`. */
  readonly prune?: boolean
}

/** Serf's counters, which are sent along with every member list. */
export interface SerfState {
  readonly lTime: number
  readonly eventLTime: number
  readonly queryLTime: number
}

const LEAVE = 0
const JOIN = 1
const PUSH_PULL = 2
const EVENT = 3
const QUERY = 4
/** Serf's counters have 64 bits, but no real counter gets above what JavaScript can represent exactly. */
const MAX_L_TIME = Number.MAX_SAFE_INTEGER
const STATE_LIMITS = { maxDepth: 8, maxItems: 262_144, maxRawBytes: 65_536 }
const MAX_SEEN = 1_024
const MAX_USER_BYTES = 1_024

export class SerfGossip {
  readonly #outbox: Outbox
  /** The last messages, oldest first. An even older one may be passed on again. */
  readonly #seen = new Set<string>()
  /** The highest Lamport time seen in Serf's messages. */
  #lTime = 0

  constructor(outbox: Outbox) {
    this.#outbox = outbox
  }

  /** Passes the message on, if it is new. */
  receive(bytes: Uint8Array, nowMs: number): void {
    if (bytes.length > MAX_USER_BYTES) return
    const message = decodeSerfMessage(bytes)
    if (message === undefined || message.kind === 'other') return
    if (message.kind === 'leave' || message.kind === 'join') this.#lTime = Math.max(this.#lTime, message.lTime)
    if (!this.#seen.has(String.fromCharCode(...bytes))) this.#broadcast(bytes, nowMs)
  }

  receiveState(userState: Uint8Array): void {
    this.#lTime = Math.max(this.#lTime, decodeSerfState(userState)?.lTime ?? 0)
  }

  /** Announces that the member `node` leaves on purpose. */
  leave(node: string, nowMs: number): void {
    this.#broadcast(encodeLeaveIntent({ lTime: ++this.#lTime, node, prune: false }), nowMs)
  }

  #broadcast(bytes: Uint8Array, nowMs: number): void {
    this.#seen.add(String.fromCharCode(...bytes))
    dropOldest(this.#seen, MAX_SEEN)
    this.#outbox.broadcastUser(bytes, nowMs)
  }
}

export function encodeLeaveIntent({ lTime, node, prune }: Required<Omit<SerfMessage, 'kind'>>): Uint8Array {
  const out: number[] = [LEAVE]
  writeSerfMsgpack(out, { LTime: lTime, Node: node, Prune: prune })
  return Uint8Array.from(out)
}

export function decodeSerfMessage(bytes: Uint8Array): SerfMessage | undefined {
  const type = bytes[0]
  if (type === undefined) return undefined
  if (type > QUERY || type === PUSH_PULL) return { kind: 'other', lTime: 0 }
  const map = new SerfMsgpackReader(bytes, 1, PACKET_LIMITS).map()
  if (map === undefined) return undefined
  const fields = new MessageFieldReader(map)
  const lTime = fields.uint('LTime', MAX_L_TIME)
  let message: SerfMessage
  if (type === LEAVE) message = { kind: 'leave', lTime, node: fields.name('Node'), prune: fields.flag('Prune') }
  else if (type === JOIN) message = { kind: 'join', lTime, node: fields.name('Node') }
  else message = { kind: type === EVENT ? 'event' : 'query', lTime }
  return fields.sound ? message : undefined
}

/** Returns undefined if the bytes are malformed, or not from Serf. */
export function decodeSerfState(bytes: Uint8Array): SerfState | undefined {
  if (bytes[0] !== PUSH_PULL) return undefined
  const map = new SerfMsgpackReader(bytes, 1, STATE_LIMITS).map()
  if (map === undefined) return undefined
  const fields = new MessageFieldReader(map)
  const state = {
    lTime: fields.uint('LTime', MAX_L_TIME),
    eventLTime: fields.uint('EventLTime', MAX_L_TIME),
    queryLTime: fields.uint('QueryLTime', MAX_L_TIME),
  }
  return fields.sound ? state : undefined
}
