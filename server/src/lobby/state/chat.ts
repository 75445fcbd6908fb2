/**
 * The newest chat lines of each channel, in the same order on all shards. An answer never comes before the line that it
 * answers.
 */

import type { LobbyLimits } from './convergence-rules.ts'
import { compareStamps, type Stamp } from './crdt/hybrid-clock.ts'
import type { Leaf, MerkleTree } from './crdt/merkle-tree.ts'
import type { ChatLine } from './lobby-api.ts'
import { canonical } from './validate-plain-data.ts'

export interface StampedLine extends ChatLine {
  readonly stamp: Stamp
}

export class ChatLines {
  readonly #tree: MerkleTree
  readonly #limits: Pick<LobbyLimits, 'maxLines' | 'maxLinesPerChannel'>
  readonly #channels = new Map<string, StampedLine[]>()
  #count = 0

  /** `tree` has the hashes of all lines. */
  constructor(tree: MerkleTree, limits: Pick<LobbyLimits, 'maxLines' | 'maxLinesPerChannel'>) {
    this.#tree = tree
    this.#limits = limits
  }

  get isEmpty(): boolean {
    return this.#count === 0
  }

  of(channel: string): readonly StampedLine[] {
    return this.#channels.get(channel) ?? []
  }

  all(): StampedLine[] {
    return [...this.#channels.values()].flat()
  }

  /** Adds a line, unless it is already here or too old. */
  add(line: StampedLine): void {
    const lines = this.#channels.get(line.channel) ?? []
    const { maxLines, maxLinesPerChannel } = this.#limits
    const at = lines.findLastIndex(({ stamp }) => compareStamps(stamp, line.stamp) <= 0) + 1
    const previous = lines[at - 1]
    if (previous === undefined && lines.length >= maxLinesPerChannel) return
    if (previous !== undefined && compareStamps(previous.stamp, line.stamp) === 0) return
    lines.splice(at, 0, line)
    this.#channels.set(line.channel, lines)
    this.#count++
    this.#tree.add(this.#leafOf(line))
    if (lines.length > maxLinesPerChannel) this.#dropFirst(line.channel)
    else if (this.#count > maxLines) this.#dropOldest()
  }

  clear(): void {
    for (const line of this.all()) this.#tree.remove(this.#leafOf(line))
    this.#channels.clear()
    this.#count = 0
  }

  #dropOldest(): void {
    let oldest: StampedLine | undefined
    for (const [first] of this.#channels.values())
      if (first !== undefined && (oldest === undefined || compareStamps(first.stamp, oldest.stamp) < 0)) oldest = first
    if (oldest !== undefined) this.#dropFirst(oldest.channel)
  }

  #dropFirst(channel: string): void {
    const lines = this.#channels.get(channel)
    const line = lines?.shift()
    if (line === undefined) return
    if (lines?.length === 0) this.#channels.delete(channel)
    this.#count--
    this.#tree.remove(this.#leafOf(line))
  }

  #leafOf(line: StampedLine): Leaf {
    return this.#tree.leafOf(line.id, lineText(line))
  }
}

/** All shards must hash the same text, or they would keep repairing each other. */
export function lineText({ id, channel, from, text, stamp }: StampedLine): string {
  return canonical(['line', channel, id, stamp.wallMs, stamp.count, from, text])
}
