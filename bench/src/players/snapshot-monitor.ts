/** Records when the snapshots of one client arrive, over all its connections. */
import {
  type CompiledGame,
  createFrameHead,
  type FrameHead,
  type Link,
  PROVISIONAL_SNAPSHOT,
} from '@tickmesh/shared/internal'
import { LinkSniffer } from '../../../tickmesh/src/commands/bench/link-sniffer.ts'
import { machineMs } from '../shards/machine-ms.ts'
import { isSnapshot, readHead } from './snapshot-head.ts'

/**
 * A pause in play, as one client saw it: the time between the last snapshot over one connection and the first over the
 * next. Usually the reason is that the match moved to another shard.
 */
export interface Gap {
  /** When the last snapshot over the old connection arrived. */
  readonly fromMs: number
  /** When the first snapshot over the new connection arrived. */
  readonly toMs: number
  readonly lastTick: number
  readonly firstTick: number
  /** The newest tick that the old shard had declared final to the client. Only later ticks may be lost. */
  readonly finalTick: number
  /** The longest time between two snapshots in normal play, just before the pause. */
  readonly usualMs: number
  /** True if the connection was lost. False if the match was moved on purpose. */
  readonly afterLoss: boolean
}

/** How many ticks that the client knew as final were lost, if the new shard resumed the match at `resumedTick`. */
export function rolledBackTicks({ finalTick }: Gap, resumedTick: number | undefined): number {
  return resumedTick === undefined ? 0 : Math.max(0, finalTick + 1 - resumedTick)
}

const USUAL_MS = 1_000

export class SnapshotMonitor {
  readonly gaps: Gap[] = []
  /** Snapshots that still came over an old connection after the client had a new one. Should be 0. */
  stale = 0
  /** Set this when the connection is lost. The first snapshot over a new one clears it. */
  isCutOff = false
  /** The connection of the newest snapshot. Connections are numbered in the order of their opening. */
  current: { readonly link: Link; readonly number: number } | undefined
  /** For each snapshot of the last second: when it arrived, and how long after the one before. */
  readonly #recent: { readonly atMs: number; readonly afterMs: number }[] = []
  readonly #head = createFrameHead()
  #opened = 0
  #arrivedMs = machineMs()
  #silenceMs = 0
  #finalTick = 0

  /** For the option `wrapLink`. `onHandled` runs after the client has handled a snapshot. */
  wrap(game: CompiledGame, link: Link, onHandled?: (head: FrameHead) => void): Link {
    const connection = { link, number: ++this.#opened }
    return new LinkSniffer(link, {
      onArrive: (bytes) => {
        if (!isSnapshot(bytes[0])) return
        const previous = this.current ?? connection
        if (connection.number < previous.number) return void this.stale++
        this.current = connection
        this.#arrived(game, bytes, connection !== previous)
      },
      afterArrive: (bytes) => isSnapshot(bytes[0]) && this.current === connection && onHandled?.(this.#head),
    })
  }

  /** Returns the longest time without a snapshot since the last call. A silence that still lasts counts too. */
  takeSilenceMs(): number {
    const longestMs = Math.max(this.#silenceMs, machineMs() - this.#arrivedMs)
    this.#silenceMs = 0
    return longestMs
  }

  #arrived(game: CompiledGame, bytes: Uint8Array, isNewConnection: boolean): void {
    const [fromMs, toMs, lastTick] = [this.#arrivedMs, machineMs(), this.#head.tick]
    this.#arrivedMs = toMs
    this.#silenceMs = Math.max(this.#silenceMs, toMs - fromMs)
    readHead(game, this.#head, bytes)
    const { tick } = this.#head
    if (isNewConnection) {
      const usualMs = Math.max(0, ...this.#recent.map(({ afterMs }) => afterMs))
      const ticks = { lastTick, firstTick: tick, finalTick: this.#finalTick }
      this.gaps.push({ fromMs, toMs, ...ticks, usualMs, afterLoss: this.isCutOff })
      this.isCutOff = false
      this.#finalTick = 0
    } else this.#recent.push({ atMs: toMs, afterMs: toMs - fromMs })
    while ((this.#recent[0]?.atMs ?? toMs) < toMs - USUAL_MS) this.#recent.shift()
    const provisionalTicks = bytes[0] === PROVISIONAL_SNAPSHOT ? (bytes[2] ?? 0) : 0
    this.#finalTick = Math.max(this.#finalTick, tick - provisionalTicks)
  }
}
