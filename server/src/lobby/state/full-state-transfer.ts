/**
 * Splits the whole shared state into parts, sends a few at a time, and puts them together again. Only one state is
 * received at a time, and its size is limited.
 */
import type { ProtocolHost } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { StampedLine } from './chat.ts'
import type { FullState } from './crdt/crdt-state.ts'
import type { DotEntry } from './crdt/dot-store.ts'
import { dotsOf, vectorOf } from './crdt/version-vector.ts'
import type { FullStateMessage } from './lobby-messages.ts'
import { packedSize } from './validate-plain-data.ts'

const ITEM_OVERHEAD = 220
const DOT_SIZE = 48
/** While a shard sends its state, another shard can begin only if the first has been silent for this long. */
const SILENT_MS = 2_000
const PARTS_AT_ONCE = 2
const PAUSE_MS = 5

export function splitFullState(
  state: FullState,
  head: Pick<FullStateMessage, 'view' | 'id'>,
  budget: number,
): readonly FullStateMessage[] {
  const vector = dotsOf(state.vector)
  const perPart = Math.max(budget - vector.length * DOT_SIZE, budget / 4)
  let part: { entries: DotEntry[]; lines: StampedLine[] } = { entries: [], lines: [] }
  let left = perPart
  const parts = [part]
  const makeRoom = (size: number): void => {
    if (size > left && left < perPart) {
      part = { entries: [], lines: [] }
      left = perPart
      parts.push(part)
    }
    left -= size
  }
  for (const entry of state.entries) {
    makeRoom(ITEM_OVERHEAD + packedSize(entry.key) + packedSize(entry.value))
    part.entries.push(entry)
  }
  for (const line of state.lines) {
    makeRoom(ITEM_OVERHEAD + packedSize([line.channel, line.from, line.text, line.key ?? '']))
    part.lines.push(line)
  }
  const about = { type: 'whole', ...head, parts: parts.length } as const
  return parts.map((items, index) => ({ ...about, part: index, vector: index === 0 ? vector : [], ...items }))
}

/** Sends parts with pauses, because packing a large state in one call would delay the ticks of rooms. */
export class FullStateSender {
  nextMs = Number.POSITIVE_INFINITY
  readonly #host: ProtocolHost<FullStateMessage>
  readonly #unsent = new Map<ShardId, FullStateMessage[]>()

  constructor(host: ProtocolHost<FullStateMessage>) {
    this.#host = host
  }

  isSendingTo(shardId: ShardId): boolean {
    return this.#unsent.has(shardId)
  }

  start(to: ShardId, parts: readonly FullStateMessage[], nowMs: number): void {
    this.#unsent.set(to, [...parts])
    if (this.#unsent.size === 1) this.#sendSome(nowMs)
  }

  tick(nowMs: number): void {
    if (nowMs >= this.nextMs) this.#sendSome(nowMs)
  }

  #sendSome(nowMs: number): void {
    const [first] = this.#unsent
    if (first === undefined) return
    const [to, parts] = first
    for (const part of parts.splice(0, PARTS_AT_ONCE)) this.#host.send(to, part, 'stream')
    if (parts.length === 0) this.#unsent.delete(to)
    this.nextMs = this.#unsent.size === 0 ? Number.POSITIVE_INFINITY : nowMs + PAUSE_MS
  }
}

export class FullStateAssembler {
  readonly #maxParts: number
  #from: ShardId = ''
  #parts: FullStateMessage[] = []
  #lastMs = Number.NEGATIVE_INFINITY

  constructor(maxParts: number) {
    this.#maxParts = maxParts
  }

  /** Whether the parts of a state are arriving. */
  isBusy(nowMs: number): boolean {
    return this.#parts.length > 0 && nowMs < this.#lastMs + SILENT_MS
  }

  /**
   * Takes one part of a state, and returns the whole state after its last part. Parts of different shards are never
   * mixed: while one shard sends its state, parts from others are ignored.
   */
  take(from: ShardId, message: FullStateMessage, nowMs: number): FullState | undefined {
    if (message.parts > this.#maxParts) return undefined
    const [first] = this.#parts
    if (first !== undefined && this.#from === from && first.id === message.id) {
      if (message.part !== this.#parts.length || message.parts !== first.parts) return undefined
    } else {
      if (message.part !== 0 || (this.#from !== from && this.isBusy(nowMs))) return undefined
      this.#parts = []
      this.#from = from
    }
    this.#parts.push(message)
    this.#lastMs = nowMs
    if (this.#parts.length < message.parts) return undefined
    const whole = this.#parts
    this.#parts = []
    return {
      entries: whole.flatMap(({ entries }) => entries),
      lines: whole.flatMap(({ lines }) => lines),
      vector: vectorOf(whole[0]?.vector ?? []),
    }
  }
}
