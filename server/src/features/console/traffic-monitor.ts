/** Notes the messages of a room and measures some of its snapshots, but only while a console looks at the room. */
import { BandwidthProfiler, type CompiledGame, layoutOf, REQUEST_NUMBER } from '@tickmesh/shared/internal'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { ServerRoom } from '../server-room.ts'
import { truncatedJson } from './truncated-json.ts'

/** If no console has looked for this long, the room stops noting. */
const FORGET_MS = 5_000
const KEPT_MESSAGES = 30
const MESSAGE_LENGTH = 200
/** A measured snapshot counts this much less with each later one of the same player. */
const FADE = 0.95

const meters = new WeakMap<CompiledGame, BandwidthProfiler>()

export class TrafficMonitor {
  /** The newest comes first. */
  readonly messages: { tick: number; way: 'from' | 'to'; who: number | string; name: string; text: string }[] = []
  readonly #room: ServerRoom
  readonly #meter: BandwidthProfiler
  readonly #sums = new WeakMap<ServerPlayer, { frames: number; bytes: Float64Array }>()
  /** The players whose next snapshot is measured. */
  readonly #wanted = new Set<ServerPlayer>()
  #lookedMs = 0
  #turn = 0

  constructor(room: ServerRoom) {
    const { game } = room.match
    this.#room = room
    this.#meter = meters.getOrInsertComputed(game, () => new BandwidthProfiler(layoutOf(game)))
  }

  /** Call this at each look. It measures one more snapshot: the next of the `chosen` player, or else of each in turn. */
  look(chosen: ServerPlayer | undefined): void {
    const { match, time, seats, parts } = this.#room
    if (this.#isForgotten()) this.#stop()
    this.#lookedMs = time.nowMs()
    parts.hooks.tap = (way, who, name, values) => {
      if (this.#isForgotten()) return this.#stop()
      const text = values === undefined ? '' : truncatedJson(withoutNumber(values), MESSAGE_LENGTH)
      this.messages.unshift({ tick: match.openTick, way, who, name, text })
      this.messages.splice(KEPT_MESSAGES)
    }
    // Idle players get no snapshots. If all of them waited for a snapshot, a single tick would have to measure them all.
    const player = chosen ?? seats.players[this.#turn++ % seats.players.length]
    for (const old of [...this.#wanted].slice(0, -1)) this.#wanted.delete(old)
    if (player !== undefined) this.#wanted.add(player)
    parts.replication.tap = (to, body, frameBytes) => {
      if (this.#isForgotten()) return this.#stop()
      if (!this.#wanted.delete(to)) return
      const bytes = this.#meter.measure(body, to.snapshots.prior.entries, to.seat, frameBytes)
      const old = this.#sums.get(to)
      const sum = bytes.map((one, part) => one + FADE * (old?.bytes[part] ?? 0))
      this.#sums.set(to, { frames: 1 + FADE * (old?.frames ?? 0), bytes: sum })
      if (this.#wanted.size === 0) parts.replication.tap = undefined
    }
  }

  /** The mean bytes in a snapshot of these players, by what takes them. The largest part comes first. */
  bytesOf(players: readonly ServerPlayer[]): { name: string; bytes: number }[] {
    const sums = players.flatMap((player) => this.#sums.get(player) ?? [])
    const frames = sums.reduce((total, one) => total + one.frames, 0)
    return this.#meter.parts
      .map((name, part) => ({ name, bytes: sums.reduce((total, one) => total + (one.bytes[part] ?? 0), 0) / frames }))
      .filter(({ bytes }) => bytes > 0)
      .sort((a, b) => b.bytes - a.bytes)
  }

  #isForgotten(): boolean {
    return this.#room.time.nowMs() - this.#lookedMs > FORGET_MS
  }

  #stop(): void {
    const { hooks, replication } = this.#room.parts
    hooks.tap = undefined
    replication.tap = undefined
    this.#wanted.clear()
    this.messages.length = 0
  }
}

function withoutNumber(values: unknown): unknown {
  if (typeof values !== 'object' || values === null || !(REQUEST_NUMBER in values)) return values
  return Object.fromEntries(Object.entries(values).filter(([name]) => name !== REQUEST_NUMBER))
}
